/** Keeps a pause of this process, such as a suspended machine or a frozen container, from counting against others. */

const TICK_MS = 1_000;
/** Below the shortest time after which a page in a browser is given up. */
const PAUSE_MS = 8_000;
const MAX_ATTEMPTS = 3;

/** Not `performance.now`, which a test network advances while requests run. */
export const uptimeMs = (): number => process.uptime() * 1_000;

/** Like `AbortSignal.timeout`, but a pause of any length counts as a second at most. */
export function timeoutWithoutPauses(limitMs: number): Disposable & { readonly signal: AbortSignal } {
  const limit = new AbortController();
  let leftTicks = Math.max(1, Math.ceil(limitMs / TICK_MS));
  const timer = setInterval(() => {
    leftTicks -= 1;
    if (leftTicks === 0) limit.abort(new DOMException(`no result within ${limitMs} ms`, "TimeoutError"));
  }, limitMs / leftTicks).unref();
  return { signal: limit.signal, [Symbol.dispose]: () => clearInterval(timer) };
}

/** For work whose deadlines must follow real time, as in a browser. An attempt that a pause has cut short does not count. */
export async function repeatAfterPause<T>(work: () => Promise<T>, pauseMs = PAUSE_MS): Promise<T> {
  for (let attempt = 1; attempt < MAX_ATTEMPTS; attempt += 1) {
    using gaps = watchGaps();
    const result = work();
    await Promise.allSettled([result]);
    if (gaps.longestMs() < pauseMs) return await result;
  }
  return work();
}

/** Measures the times between the ticks of a timer. */
function watchGaps(): Disposable & { readonly longestMs: () => number } {
  let lastMs = uptimeMs();
  let longestMs = 0;
  const tick = (): number => {
    longestMs = Math.max(longestMs, uptimeMs() - lastMs);
    lastMs = uptimeMs();
    return longestMs;
  };
  const timer = setInterval(tick, TICK_MS).unref();
  return { longestMs: tick, [Symbol.dispose]: () => clearInterval(timer) };
}
