/** Keeps a pause of this process, such as a suspended machine or a frozen container, from counting against others. */
import { uptime } from "node:os";

const TICK_MS = 1_000;
/** Shorter gaps are usual on a busy machine. The total is below the shortest time that a browser waits for responses. */
const PAUSES = { shortestMs: 2_000, totalMs: 4_000 };
const MAX_ATTEMPTS = 3;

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

/** For work whose deadlines must follow real time, as in a browser. An attempt that pauses have cut short does not count. */
export async function repeatAfterPause<T>(work: (isRepeated: boolean) => Promise<T>, limits = PAUSES): Promise<T> {
  for (let attempt = 1; attempt < MAX_ATTEMPTS; attempt += 1) {
    using pauses = watchPauses(limits.shortestMs);
    const result = work(attempt > 1);
    await Promise.allSettled([result]);
    if (pauses.totalMs() < limits.totalMs) return await result;
  }
  return work(true);
}

/** Adds up the long gaps between the ticks of a timer. Only the system's uptime includes a suspension of the machine. */
function watchPauses(shortestMs: number): Disposable & { readonly totalMs: () => number } {
  let lastMs = uptime() * 1_000;
  let totalMs = 0;
  const tick = (): number => {
    const gapMs = uptime() * 1_000 - lastMs;
    lastMs += gapMs;
    if (gapMs >= shortestMs) totalMs += gapMs;
    return totalMs;
  };
  const timer = setInterval(tick, shortestMs / 4).unref();
  return { totalMs: tick, [Symbol.dispose]: () => clearInterval(timer) };
}
