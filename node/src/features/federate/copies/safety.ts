/** Decides the state of a collection. Nothing else judges whether it needs help. Pure. */
import type { Actor, Safety, SafetyCause } from "../../../contract/reports/collection-safety.ts";

/** What keeps missing copies from being made. */
export interface Obstacle {
  readonly cause: SafetyCause;
  readonly actor?: Actor;
}

export interface SafetyFacts {
  /** `single`: no second copy is wanted, and some file has none. */
  readonly copies: "unknown" | "too-few" | "single" | "enough";
  readonly isDeleted?: boolean;
  readonly isDamaged?: boolean;
  readonly lostOwner?: Actor | undefined;
  readonly isBeingAdopted?: boolean;
  /** The former owner, while a holder has not confirmed the adoption. */
  readonly followedOwner?: Actor | undefined;
  readonly obstacle?: Obstacle | undefined;
  /** For how long copies have been missing without progress. */
  readonly stalledMs?: number;
  /** The holder that has owed a confirmation for the longest time. */
  readonly takedown?: { readonly holder: Actor; readonly unconfirmedMs: number } | undefined;
  /** The archive lacks files or the identity key of its backups, so good counts prove nothing. */
  readonly isUnconfirmed?: boolean;
  readonly hasCurrentBackup?: boolean;
}

const PATIENCE_MS = 3_600_000;

export function safetyOf(facts: SafetyFacts): Safety {
  const { copies, lostOwner } = facts;
  if (facts.isDeleted) return { state: "unknown", cause: "deleted" };
  if (facts.isDamaged) return { state: "damaged" };
  if (lostOwner !== undefined)
    return { state: "orphaned", actor: lostOwner, ...(facts.isBeingAdopted && { cause: "adoption-pending" }) };
  const risk = riskOf(facts);
  if (risk !== undefined) return { state: "at-risk", ...risk };
  if (copies === "unknown" || facts.isUnconfirmed) return { state: "unknown" };
  if (copies === "too-few") return { state: "copying", ...delayOf(facts) };
  if (copies === "enough") return { state: "safe" };
  return facts.hasCurrentBackup ? { state: "safe", cause: "backup" } : { state: "single-copy" };
}

const delayOf = ({ followedOwner: actor }: SafetyFacts): Obstacle | undefined =>
  actor && { cause: "adoption-pending", actor };

function riskOf(facts: SafetyFacts): Obstacle | undefined {
  const { copies, takedown, obstacle, stalledMs = 0 } = facts;
  if (takedown !== undefined && takedown.unconfirmedMs >= PATIENCE_MS)
    return { cause: "takedown-unconfirmed", actor: takedown.holder };
  if (copies !== "too-few") return undefined;
  return obstacle ?? (stalledMs >= PATIENCE_MS ? (delayOf(facts) ?? { cause: "stalled" }) : undefined);
}
