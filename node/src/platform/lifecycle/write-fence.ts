/**
 * The write fence keeps two primaries from writing at once. A primary that a replica could replace may write only for a short
 * time after each confirmation of its role, by the operator or by that replica (its successor). Without one, it changes nothing
 * that others see: it acknowledges no change, signs no record, and writes to no bucket or shared index. See
 * docs/internals/fencing.md.
 */
import { errorKind } from "../../contract/coded-error.ts";

const CAUSE = "this primary reaches neither the operator nor its successor, so it may have been replaced";

interface Change {
  /**
   * Whether the request may have been meant to hide pages, in which case the error message warns that they can still be
   * visible. True for all changes that need an administrator, because many of them can hide pages.
   */
  readonly mayRestrict: boolean;
}

export const FenceError = errorKind(
  "FenceError",
  {
    NOT_CONFIRMED: () => CAUSE,
    CHANGE_REFUSED: ({ mayRestrict }: Change) =>
      `this request changed nothing${mayRestrict ? ", and any page that it would withdraw or restrict is still visible" : ""}: ${CAUSE}; try again soon`,
    /** The primary was allowed to write when the change began, but that permission expired before it could respond. */
    CHANGE_UNACKNOWLEDGED: ({ mayRestrict }: Change) =>
      `the change may be stored here, but cannot be acknowledged${mayRestrict ? ", and any page that it withdraws or restricts may still be visible" : ""}: ${CAUSE}; check the result when changes resume, and repeat it if necessary`,
  },
  {
    NOT_CONFIRMED: "primary-unconfirmed",
    CHANGE_REFUSED: "primary-unconfirmed",
    CHANGE_UNACKNOWLEDGED: "change-unacknowledged",
  },
);

export interface WriteFence {
  /**
   * Whether the primary may write now, because its role was confirmed recently enough. Each call reads the clock instead of
   * relying on a timer, so the result is right even directly after the process was frozen.
   */
  readonly mayWrite: () => boolean;
  /** Fails at once if the primary may not write. Use this for work that somebody waits for. @throws {FenceError} */
  readonly check: () => void;
  /**
   * Resolves as soon as the primary may write. Use this for background work, which can pause.
   *
   * @throws the signal's reason, or {@link FenceError} when the node stops
   */
  readonly whenWritable: (signal?: AbortSignal) => Promise<void>;
  /**
   * Waits until the operator or a replica confirms anew that this process is the primary. The successor is asked at once, and the
   * operator takes some seconds. This proves that no replica had taken over at the time of the call. `mayWrite` is weaker: if
   * the machine was paused and its clocks stood still, an old confirmation still looks recent.
   *
   * @throws the signal's reason
   */
  readonly whenConfirmedAgain: (signal: AbortSignal) => Promise<void>;
}

/**
 * A fence that always allows writing, for processes that no other primary can replace: an archive with one process, a command
 * that opens a stopped archive, and a read replica, which has no primary role to lose.
 */
export const NO_FENCE: WriteFence = {
  mayWrite: () => true,
  check: () => {},
  whenWritable: async () => {},
  whenConfirmedAgain: async () => {},
};
