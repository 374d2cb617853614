/** Detects when the node could do more work: no call waits for a thread, and the event loop is on time. */
import { hasQueuedCalls } from "../../platform/threads/thread-pool.ts";

const CHECK_MS = 200;
const MAX_DELAY_MS = 20;

/** Calls back at most once, and never before the first check. */
export function onSpareCapacity(monotonicMs: () => number, callback: () => void): Disposable {
  let checkedMs = monotonicMs();
  const timer = setInterval(() => {
    const delayMs = monotonicMs() - checkedMs - CHECK_MS;
    checkedMs = monotonicMs();
    if (delayMs > MAX_DELAY_MS || hasQueuedCalls()) return;
    clearInterval(timer);
    callback();
  }, CHECK_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
