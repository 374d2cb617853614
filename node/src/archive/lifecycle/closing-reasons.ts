/** Why a collection can be closed, what each reason does to its rules, and the step that reopens it. Pure. */

/**
 * - `private`: staff can still read the collection, and nothing is signed for it.
 * - `hidden`: the mirror shows nothing, and keeps its stored rules for later.
 * - `stored`: the stored rules already show nothing, so nothing has to override them.
 */
type Effect = "private" | "hidden" | "stored";

interface Reason {
  readonly effect: Effect;
  /** The archive ends the reason by itself, without an administrator. */
  readonly isBrief?: true;
  readonly step: (name: string) => string;
}

const reopen = (name: string): string => `check its settings and run archive-node collection reopen ${name}`;
const upgrade = (): string => "upgrade this archive";

const REASONS = {
  /** After a restore or a failover, holders may have later rules than the owner. */
  rollback: { effect: "private", step: reopen },
  /** This archive has signed a later record of its collection than the one that it has now. */
  "lost-record": { effect: "private", step: reopen },
  /** The collection has a new owner, which hides more than the former owner that the mirror still follows. */
  overtaken: { effect: "hidden", step: () => "consent to following it" },
  /** The owner is no longer a member or a peer, so its takedowns would not arrive. */
  parted: { effect: "hidden", step: () => "add each other as peers" },
  "taking-over": {
    effect: "hidden",
    isBrief: true,
    step: () => "wait until the files that the owner lacks are moved out",
  },
  hiding: { effect: "hidden", isBrief: true, step: () => "wait until the owner's withdrawals are applied" },
  "no-record": { effect: "stored", step: () => "wait for the owner's first record" },
  revoked: { effect: "stored", step: () => "ask the owner to admit this archive again" },
  "unknown-rule": { effect: "stored", step: upgrade },
  "unreadable-state": { effect: "stored", step: upgrade },
  /** The rules show nothing, and the cause is not stored. For example, a disputed deletion leaves such rules. */
  unknown: { effect: "stored", step: () => "set its rules again; for a mirror, check its owner and pending consents" },
} as const satisfies Record<string, Reason>;

export type ClosingReason = keyof typeof REASONS;

/** What an administrator does to end this reason, as a part of a message. */
export function reopeningStep(reason: ClosingReason, collection: string): string {
  return REASONS[reason].step(collection);
}

/** Whether the owner's latest rules may be lost. The collection is then private, and nothing may be signed for it. */
export function areRulesInDoubt(reasons: readonly ClosingReason[]): boolean {
  return reasons.some((reason) => REASONS[reason].effect === "private");
}

const hides = (reason: ClosingReason): boolean => REASONS[reason].effect === "hidden";

/** Whether a mirror must show nothing, whatever its stored rules allow. */
export const isHiddenFor = (reasons: readonly ClosingReason[]): boolean => reasons.some(hides);

/** Whether a mirror is hidden, and only for reasons that end without an administrator. */
export function isHiddenBrieflyFor(reasons: readonly ClosingReason[]): boolean {
  return isHiddenFor(reasons) && reasons.filter(hides).every((reason) => "isBrief" in REASONS[reason]);
}
