/**
 * Waits for a promise or an AbortSignal, whichever comes first, without leaving a listener behind. All waiting in the
 * node uses this.
 */
import { addAbortListener, once } from "node:events";

/**
 * The result of the work, unless the signal aborts first. The work then continues, and a later failure is ignored.
 *
 * @throws whatever the work throws, or the signal's reason
 */
export async function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  using _listening = addAbortListener(signal, () => reject(signal.reason as Error));
  return await Promise.race([work, promise]);
}

/** Like `unlessAborted`, but resolves to `undefined` when the signal aborts. @throws whatever the work throws */
export async function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  using _listening = addAbortListener(signal, () => resolve(undefined));
  return await Promise.race([work, promise]);
}

export async function aborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, "abort");
}

/** False for a failure that only coincides with the abort. */
export function isCausedBy(signal: AbortSignal, error: unknown): boolean {
  return signal.aborted && error instanceof Error && (error.name === "AbortError" || isCausedBy(signal, error.cause));
}
