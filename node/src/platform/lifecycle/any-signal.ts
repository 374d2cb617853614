/** Combines abort signals. */

const ignore = (): void => {};

/**
 * Use it instead of `AbortSignal.any`. Until its first listener, such a signal only looks at its sources when it is read,
 * and refers to them weakly (Node 24.21). If a source aborts and is collected before that, as an expired
 * `AbortSignal.timeout` can be, the signal never aborts. After one listener, the sources notify it.
 */
export function anySignal(sources: AbortSignal[]): AbortSignal {
  const signal = AbortSignal.any(sources);
  signal.addEventListener("abort", ignore);
  signal.removeEventListener("abort", ignore);
  return signal;
}
