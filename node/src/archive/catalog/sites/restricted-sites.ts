/**
 * Finds the sites of which this archive may withhold captures of peers (`withheld.ts`). A peer's totals for such a site
 * cannot be shown as they are. In doubt a site counts as restricted, which only costs time.
 */

import type { DatabaseSync } from "node:sqlite";
import { TRASH_GLOB } from "../../history/stored-names.ts";
import { prepared } from "../../storage/database.ts";
import type { KeyRange } from "../key-ranges.ts";
import { NO_COLLECTION } from "../withdrawal.ts";
import { rangesOfSite } from "./site-keys.ts";

export interface RestrictedSitesInput {
  readonly keys: readonly string[];
  /** What the rules and page withdrawals of all collections hide. */
  readonly hidden: readonly KeyRange[];
  /** Collections whose files the audience may not see in full. */
  readonly closed: readonly string[];
}

const IS_WITHDRAWN = "SELECT 1 FROM withdrawn_captures WHERE urlkey >= ? AND urlkey < ? LIMIT 1";
const IS_HELD = `SELECT 1 FROM captures INDEXED BY captures_by_key
  WHERE collection = (SELECT id FROM collections WHERE name = ?) AND urlkey >= ? AND urlkey < ? LIMIT 1`;
const WITHDRAWALS = "SELECT max(sequence) AS last FROM withdrawn";
const OF_UNKNOWN_CONTENT = `SELECT 1 FROM withdrawn WHERE sequence NOT IN (SELECT withdrawal FROM withdrawn_keys)
  AND collection <> ${NO_COLLECTION} AND collection NOT IN (SELECT id FROM collections WHERE name GLOB '${TRASH_GLOB}') LIMIT 1`;

export function restrictedSites(database: DatabaseSync): (input: RestrictedSitesInput) => readonly boolean[] {
  let known = { withdrawals: "", hasUnknown: false };
  /** A file that was withdrawn without being held here may have pages of any site. */
  const hasUnknownWithdrawals = (): boolean => {
    const withdrawals = JSON.stringify(prepared(database, WITHDRAWALS).get());
    if (withdrawals !== known.withdrawals) {
      known = { withdrawals, hasUnknown: prepared(database, OF_UNKNOWN_CONTENT).get() !== undefined };
    }
    return known.hasUnknown;
  };
  return ({ keys, hidden, closed }) => {
    if (hasUnknownWithdrawals()) return keys.map(() => true);
    const isHidden = overlapping(hidden);
    const isRestricted = ({ keyFrom, keyTo }: KeyRange) =>
      isHidden({ keyFrom, keyTo }) ||
      prepared(database, IS_WITHDRAWN).get(keyFrom, keyTo) !== undefined ||
      closed.some((name) => prepared(database, IS_HELD).get(name, keyFrom, keyTo) !== undefined);
    return keys.map((key) => rangesOfSite(key).some(isRestricted));
  };
}

/** @returns a function that tells in logarithmic time whether a range overlaps any of these */
function overlapping(ranges: readonly KeyRange[]): (range: KeyRange) => boolean {
  const sorted = ranges.toSorted((a, b) => Number(a.keyFrom > b.keyFrom) - Number(a.keyFrom < b.keyFrom));
  let reach = "";
  const reaches = sorted.map(({ keyTo }) => {
    if (keyTo > reach) reach = keyTo;
    return reach;
  });
  return ({ keyFrom, keyTo }) => {
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sorted[middle]?.keyFrom ?? "") < keyTo) low = middle + 1;
      else high = middle;
    }
    return (reaches[low - 1] ?? "") > keyFrom;
  };
}
