/**
 * Preloaded into a node, which then behaves as if it were paused for minutes whenever it reads a document, or an archive
 * file of 100 kB to 1 MB.
 */
import { isMainThread } from "node:worker_threads";

const { setTimeout, setInterval } = globalThis;
const now = performance.now.bind(performance);
/** How often the thread that reads a document is checked. */
const DOCUMENT_POLL_MS = 200;
let lostMs = 0;

if (isMainThread) {
  // Released versions allow a minute for a file, and a second for each megabyte.
  globalThis.setTimeout = (task, ms, ...rest) => setTimeout(task, ms > 60_100 && ms < 61_000 ? 1 : ms, ...rest);
} else {
  performance.now = () => now() + lostMs;
  globalThis.setInterval = (task, ms, ...rest) => {
    if (ms === DOCUMENT_POLL_MS) lostMs += 180_000;
    return setInterval(task, ms === DOCUMENT_POLL_MS ? 5 : ms, ...rest);
  };
}
