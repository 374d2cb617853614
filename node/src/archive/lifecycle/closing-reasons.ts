/** Why a collection can be closed, what each reason does to its rules, and the step that reopens it. Pure. */

/**
 * How a reason for closing a collection takes effect:
 *
 * - `private`: only staff can read the collection, and the archive signs no collection record for it.
 * - `hidden`: the mirror shows nothing to anyone. Its stored rules are kept, and apply again when the reason ends.
 * - `stored`: the stored rules themselves already hide everything, so nothing has to override them.
 */
type Effect = "private" | "hidden" | "stored";

interface Reason {
  readonly effect: Effect;
  /** Set if the collection is closed only while the archive completes some work, and reopens without an administrator. */
  readonly isBrief?: true;
  readonly step: (name: string) => string;
}

const reopen = (name: string): string => `check its settings and run archive-node collection reopen ${name}`;
const upgrade = (): string => "upgrade this archive";

const REASONS = {
  /** After a restore or a failover, holders may have later rules than the owner. */
  rollback: { effect: "private", step: reopen },
  /** This archive has signed a later collection record than the one that it has now, so it may have lost the latest rules. */
  "lost-record": { effect: "private", step: reopen },
  /**
   * The mirrored collection has a new owner, whose rules hide more than those of the former owner. The mirror still follows the
   * former owner, so it shows nothing until the holder consents to following the new one.
   */
  overtaken: { effect: "hidden", step: () => "consent to following it" },
  /** The mirror's owner is no longer in a group with this archive, nor its peer, so the owner's takedowns would not arrive. */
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
  /**
   * The stored rules hide everything, and no other reason explains why. For example, merging two diverged journals leaves such
   * rules if one has deleted the collection without knowing of files that the other has added to it.
   */
  unknown: { effect: "stored", step: () => "set its rules again; for a mirror, check its owner and pending consents" },
} as const satisfies Record<string, Reason>;

export type ClosingReason = keyof typeof REASONS;

/**
 * What an administrator must do to reopen a collection that is closed for this reason, such as "upgrade this archive". The text
 * is meant to be inserted into a message.
 */
export function reopeningStep(reason: ClosingReason, collection: string): string {
  return REASONS[reason].step(collection);
}

/**
 * Whether this archive may have lost the latest rules of its own collection, as after a restore. Only staff can then read the
 * collection, and no collection record may be signed for it.
 */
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
