/** Filters and sorts the table of sites. Pure. */

import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import { SITE_STATES } from "../../../../model/sites/site-history.ts";
import { shownAddress } from "../../../read/site-list/site-items.ts";
import type { TableRow, TableView } from "./schemas.ts";

export interface RecordRow {
  readonly record: SiteRecord;
  readonly row: TableRow;
}

/** A site on trial has no state of its own yet. */
const stateOf = ({ status, trial }: { readonly status: TableRow["status"]; readonly trial: TableRow["trial"] }) =>
  (trial?.isOnTrial ? trial.state : undefined) ?? status.state;

const folded = (text: string): string =>
  text
    .normalize("NFKD")
    .replace(/[\u0300-\u036f]/g, "")
    .toLowerCase();

/**
 * For each column by which the table can be sorted: a function that gives a row its rank. Lower ranks come first, and rows with
 * equal ranks are sorted by title.
 */
const RANKS: Readonly<Record<NonNullable<TableView["sort"]>, (row: TableRow) => number>> = {
  state: ({ status, frequency, trial }) => {
    const isOpen = status.cause !== undefined && !status.isAccepted && frequency !== "never";
    const urgency = Number(status.needsPerson) + Number(isOpen);
    return -(urgency * SITE_STATES.length + SITE_STATES.indexOf(stateOf({ status, trial })));
  },
  title: () => 0,
  frequency: ({ frequency }) => SITE_FREQUENCIES.indexOf(frequency),
  "last-good": ({ status }) => status.lastGoodMs ?? 0,
  "next-crawl": ({ status }) => status.nextCrawlMs ?? Number.MAX_SAFE_INTEGER,
  bytes: ({ bytes = 0 }) => -bytes,
};

export function viewedRows(
  all: readonly RecordRow[],
  { q = "", state, frequency, sort = "state", reverse }: TableView,
): TableRow[] {
  const words = folded(q)
    .split(/\s+/)
    .flatMap((word) => word.replace(/^(?:https?:\/\/)?(?:www\.)?|\/$/g, "") || []);
  const { compare } = new Intl.Collator("en", { numeric: true });
  const rows = all
    .filter(({ row }) => frequency === undefined || row.frequency === frequency)
    .filter(
      ({ row: { status, trial } }) =>
        state === undefined || (state === "attention" ? status.needsPerson : stateOf({ status, trial }) === state),
    )
    .filter(({ record }) => words.length === 0 || hasWords(record, words))
    .map(({ row }) => ({ row, rank: RANKS[sort](row), name: row.title || row.address }))
    .sort((one, other) => one.rank - other.rank || compare(one.name, other.name))
    .map(({ row }) => row);
  return reverse === true ? rows.reverse() : rows;
}

function hasWords(record: SiteRecord, words: readonly string[]): boolean {
  const { address, title, description, creator, subjects = [], language, rights, privateNote } = record;
  const text = folded(
    [address, shownAddress(record), title, description, creator, ...subjects, language, rights, privateNote].join(" "),
  );
  return words.every((word) => text.includes(word));
}
