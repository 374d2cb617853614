/**
 * Loaded into an archive node that runs as a pod. It binds listeners for all addresses to the pod's loopback address, so
 * that several pods can use the same ports. On SIGUSR2 it sets the clocks ahead by the milliseconds in the file
 * `ARCHIVE_TEST_AHEAD_FILE`, and ends the pauses that are over by then.
 */
import { readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Server } from "node:net";
import timers from "node:timers/promises";
import { isMainThread } from "node:worker_threads";

const { listen } = Server.prototype;
Server.prototype.listen = function (options, ...more) {
  const isEveryAddress = options?.host === "0.0.0.0" || options?.host === "::";
  return listen.call(this, isEveryAddress ? { ...options, host: process.env["ARCHIVE_POD_IP"] } : options, ...more);
};

if (isMainThread) {
  let aheadMs = 0;
  const wallMs = Date.now;
  const monotonicMs = performance.now.bind(performance);
  Date.now = () => wallMs() + aheadMs;
  globalThis.Date = new Proxy(Date, {
    construct: (RealDate, given) => new RealDate(...(given.length === 0 ? [RealDate.now()] : given)),
  });
  performance.now = () => monotonicMs() + aheadMs;

  const pauses = new Set();
  const { setTimeout: delay } = timers;
  timers.setTimeout = (ms, value, options) => {
    const skipped = Promise.withResolvers();
    const pause = { dueMs: performance.now() + ms, end: () => skipped.resolve(value) };
    pauses.add(pause);
    return Promise.race([delay(ms, value, options), skipped.promise]).finally(() => pauses.delete(pause));
  };
  syncBuiltinESMExports();

  process.on("SIGUSR2", () => {
    aheadMs = Number(readFileSync(process.env["ARCHIVE_TEST_AHEAD_FILE"], "utf8"));
    for (const { dueMs, end } of pauses) if (dueMs <= performance.now()) end();
  });
}
