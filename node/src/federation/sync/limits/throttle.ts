/** The node's bandwidth limits for copies, repairs and serving. */
import type { FederationDocument } from "../../../contract/documents/documents.ts";
import type { NodeLimits } from "../../../contract/documents/speed-limits.ts";
import { Throttle } from "../../../platform/limits/throttle.ts";
import { speedAt, speedOf } from "./windows.ts";

/** Kinds of work, each with its own limit. */
type Work = Exclude<keyof NodeLimits, "timeZone">;

interface LimitClocks {
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly monotonicMs: () => number;
}

export type NodeThrottles = Readonly<Record<Work, Throttle>>;

/** The node's bandwidth limits by kind of work, from the current federation document. */
export function nodeThrottles(
  federation: () => FederationDocument | undefined,
  { nowMs, monotonicMs }: LimitClocks,
): NodeThrottles {
  const speedAtFor =
    (work: Work) =>
    ({ [work]: limit, timeZone }: NodeLimits, atMs: number) =>
      limit && speedAt({ ...limit, ...(timeZone === undefined ? {} : { timeZone }) }, atMs);
  const throttle = (work: Work) =>
    new Throttle(
      speedOf(() => federation()?.limits, speedAtFor(work), nowMs),
      monotonicMs,
    );
  return { replication: throttle("replication"), repair: throttle("repair"), serve: throttle("serve") };
}
