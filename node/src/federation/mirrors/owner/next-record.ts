/** Decides whether a collection needs a new record, and which versions that has. Pure. */

import { isDeepStrictEqual } from "node:util";
import { type CollectionRecord, rulesVersionOf } from "../../../protocol/collection-record.ts";
import { ASFP_LIMITS } from "../../../protocol/limits.ts";
import { extended, knows, type Lineage, markOf } from "../../../protocol/record-lineage.ts";
import { isAhead, needsNewVersion, nextVersion } from "../../../protocol/signed-versions.ts";

export interface RecordFacts {
  /** The record that was signed last. */
  readonly before: CollectionRecord | undefined;
  /** It came from a backup or a holder, so later ones may be lost. */
  readonly isRestored?: boolean;
  readonly draft: Omit<CollectionRecord, "version" | "rules_version" | "delegation" | "lineage">;
  /** Whether withdrawals were added or ended since `before`. */
  readonly hasWithdrawals: boolean;
  /** The versions that the next one may have to exceed. */
  readonly earlier: readonly number[];
  /** All marks whose restrictions the draft has, or has ended. */
  readonly known: Lineage;
  /** See `extended`. */
  readonly run: number | undefined;
  readonly delegation: CollectionRecord["delegation"];
  readonly isForced: boolean;
  readonly nowMs: number;
}

/** Besides rules and withdrawals, these members restrict who gets the content. */
const MARKED = ["custodians", "holders", "networks", "trashed", "deleted", "undeclared"] as const;

/** @returns `undefined` if the last record stays */
export function nextRecord(facts: RecordFacts): CollectionRecord | undefined {
  const { before, draft, delegation } = facts;
  const version = nextVersion([...facts.earlier, lostVersionLimit(facts)], facts.nowMs);
  const next = { ...draft, version, delegation, lineage: extended(facts.known, facts.run, version) };
  // A holder with a replaced version may lack the rules of a lower one, so all must confirm them again.
  if (before === undefined || isMisdated(before, facts)) return next;
  const { version: _version, rules_version: _rulesVersion, delegation: _delegation, lineage, ...signedBefore } = before;
  const isComplete = markOf(before) !== undefined && facts.known.every((mark) => knows(lineage, mark));
  if (isComplete && isDeepStrictEqual(draft, signedBefore) && !facts.isForced) return undefined;
  const hasSameRules = !facts.hasWithdrawals && isDeepStrictEqual(before.rules, draft.rules);
  if (!hasSameRules) return next;
  const keepsMark = isComplete && MARKED.every((member) => isDeepStrictEqual(before[member], draft[member]));
  return { ...next, rules_version: rulesVersionOf(before), ...(keepsMark && lineage && { lineage }) };
}

/** Versions that are ahead of the clock only count up, so after a restore they would repeat those that were lost. */
function lostVersionLimit({ before, isRestored, nowMs }: RecordFacts): number {
  if (isRestored !== true || before === undefined || before.version <= nowMs || isAhead(before.version, nowMs))
    return 0;
  // The gap grows with time, so that a second restore of the same record exceeds the first.
  return before.version + Math.ceil((nowMs + ASFP_LIMITS.clockSlackMs - before.version) / 100);
}

function isMisdated(last: CollectionRecord, facts: RecordFacts): boolean {
  // After a jump of the clock, it may have been signed before the keys were renewed.
  const isExpired = ({ delegation }: CollectionRecord["delegation"]) => isAhead(last.version, delegation.not_after);
  if (isExpired(last.delegation) && !isExpired(facts.delegation)) return true;
  return needsNewVersion(last.version, facts.earlier, facts.nowMs);
}
