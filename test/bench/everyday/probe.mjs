/**
 * Preloaded into a node whose jobs are measured, so that all its reads are counted and belong to the right job.
 *
 * - Databases are not mapped into memory, where reads need no system call. SIGUSR2 empties their page caches.
 * - Small databases are neither checked at a start nor rewritten after a withdrawal. Large ones never are, so these bytes would hide growth.
 * - Long timers of background work wait until time is skipped: SIGALRM skips 90 seconds, and SIGVTALRM a day.
 */
import { syncBuiltinESMExports } from "node:module";
import { DatabaseSync } from "node:sqlite";
import timers from "node:timers/promises";
import { getCallSites } from "node:util";
import { isMainThread } from "node:worker_threads";

const HELD_FROM_MS = 20_000;
const SKIPS_MS = { SIGALRM: 90_000, SIGVTALRM: 24 * 3_600_000 };

const connections = new Set();
const { exec, prepare } = DatabaseSync.prototype;
DatabaseSync.prototype.exec = function (sql) {
  if (sql.includes("PRAGMA")) connections.add(this);
  exec.call(this, sql.replace(/mmap_size = \d+/, "mmap_size = 0").replace(/; VACUUM$/, ""));
};
DatabaseSync.prototype.prepare = function (sql, ...more) {
  return prepare.call(this, sql.startsWith("PRAGMA quick_check") ? "SELECT 'ok' AS quick_check" : sql, ...more);
};

function emptyCaches() {
  for (const database of connections) {
    if (database.isOpen) exec.call(database, "PRAGMA shrink_memory");
    else connections.delete(database);
  }
}

const threads = new BroadcastChannel("empty the page caches");
threads.addEventListener("message", emptyCaches);
threads.unref();

if (isMainThread) {
  process.on("SIGUSR2", () => {
    emptyCaches();
    threads.postMessage(null);
  });
  controlTime(Number(new URL(import.meta.url).searchParams.get("aheadMs")));
}

/** @param {number} aheadMs - what earlier runs on the same folder have skipped */
function controlTime(aheadMs) {
  const real = { date: Date.now, monotonic: performance.now.bind(performance), setTimeout, clearTimeout };
  let skippedMs = 0;
  performance.now = () => real.monotonic() + skippedMs;
  Date.now = () => real.date() + aheadMs + skippedMs;
  globalThis.Date = new Proxy(Date, {
    construct: (RealDate, given) => new RealDate(...(given.length === 0 ? [RealDate.now()] : given)),
  });

  const pending = new Map();
  const fire = (timer) => {
    const { task } = pending.get(timer);
    clearTimeout(timer);
    task();
  };
  const after = (task, delayMs) => {
    const timer = real.setTimeout(() => fire(timer), delayMs < HELD_FROM_MS ? delayMs : 2 ** 31 - 1);
    pending.set(timer, { task, dueMs: performance.now() + delayMs });
    return timer;
  };
  // The bundle does not export the clock of `platform/scheduling/background.ts`, so its calls are told by their names.
  const isCalledBy = (name) => getCallSites(3)[2]?.functionName === name;
  globalThis.setTimeout = (task, delayMs, ...more) =>
    delayMs >= 1_000 && isCalledBy("after") ? after(task, delayMs) : real.setTimeout(task, delayMs, ...more);
  globalThis.clearTimeout = (timer) => {
    pending.delete(timer);
    real.clearTimeout(timer);
  };
  const delay = timers.setTimeout;
  timers.setTimeout = (delayMs, value, options = {}) => {
    if (!(delayMs >= 1_000 && isCalledBy("pause"))) return delay(delayMs, value, options);
    const due = new AbortController();
    const timer = after(() => due.abort(), delayMs).unref();
    const signal = AbortSignal.any([due.signal, ...(options.signal ? [options.signal] : [])]);
    return delay(2 ** 31 - 1, value, { ...options, signal }).catch((error) => {
      clearTimeout(timer);
      if (options.signal?.aborted) throw error;
    });
  };
  syncBuiltinESMExports();

  for (const [signal, ms] of Object.entries(SKIPS_MS)) {
    process.on(signal, () => {
      skippedMs += ms;
      for (const [timer, { dueMs }] of Array.from(pending))
        if (dueMs <= performance.now() && pending.has(timer)) fire(timer);
    });
  }
}
