/** Combines abort signals. */

const ignore = (): void => {};

/**
 * Use it instead of `AbortSignal.any`. In some releases of Node, such a signal refers to its sources weakly until its first
 * listener, and only looks at them when it is read. If a source aborts and is collected before that, as an expired
 * `AbortSignal.timeout` can be, the signal never aborts. After one listener, the sources notify it.
 */
export function anySignal(sources: AbortSignal[]): AbortSignal {
  const signal = AbortSignal.any(sources);
  signal.addEventListener("abort", ignore);
  signal.removeEventListener("abort", ignore);
  return signal;
}
