/** The inputs and results of a reconciler. */
import type { ObjectKey } from "../client/objects.ts";

export type ReconcileResult =
  | { readonly kind: "done" }
  /** Reconcile again after `delayMs`. Not a failure: the backoff is reset. */
  | { readonly kind: "requeueAfter"; readonly delayMs: number };

export const DONE: ReconcileResult = { kind: "done" };

/** @param delaysMs - the shortest applies; all are undefined when only an event can bring work */
export function requeueAfter(...delaysMs: readonly (number | undefined)[]): ReconcileResult {
  const given = delaysMs.filter((delayMs) => delayMs !== undefined);
  return given.length === 0 ? DONE : { kind: "requeueAfter", delayMs: Math.min(...given) };
}

/** Level-triggered: the triggering event is not an input, and every run is idempotent. */
export type Reconciler = (key: ObjectKey, signal: AbortSignal) => Promise<ReconcileResult>;

/** An error that a retry cannot fix until the object changes. It is counted, but not retried. */
export class TerminalError extends Error {
  override readonly name = "TerminalError";
}
