/**
 * Stops a primary that may have been replaced from changing anything that others see: it acknowledges no change, signs no
 * record, and writes to no bucket or shared index. See docs/internals/fencing.md.
 */
import { errorKind } from "../../contract/coded-error.ts";

const CAUSE = "this primary reaches neither the operator nor its successor, so it may have been replaced";

interface Change {
  /** True for the changes of administrators, many of which can hide pages. */
  readonly mayRestrict: boolean;
}

export const FenceError = errorKind(
  "FenceError",
  {
    NOT_CONFIRMED: () => CAUSE,
    CHANGE_REFUSED: ({ mayRestrict }: Change) =>
      `this request changed nothing${mayRestrict ? ", and any page that it would withdraw or restrict is still visible" : ""}: ${CAUSE}; try again soon`,
    /** The primary's confirmation ran out while the change was being made. */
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
   * Whether the primary may write now. Each call reads the clock, so the result is right even directly after the process
   * was frozen.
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
   * Waits for a new confirmation, which takes some seconds. This proves that no successor had taken over at the time of the
   * call. `mayWrite` does not prove that if the machine's clocks have stood still.
   *
   * @throws the signal's reason
   */
  readonly whenConfirmedAgain: (signal: AbortSignal) => Promise<void>;
}

/** For a read replica, a stopped archive, and an archive with one process. */
export const NO_FENCE: WriteFence = {
  mayWrite: () => true,
  check: () => {},
  whenWritable: async () => {},
  whenConfirmedAgain: async () => {},
};
