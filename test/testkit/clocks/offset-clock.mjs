/**
 * Preloaded into a node to offset its clock by `ARCHIVE_TEST_AHEAD_MS`, which may be negative. Each SIGUSR2 advances it
 * by another 61 seconds and prints a confirmation.
 */
const now = Date.now;
let aheadMs = Number(process.env["ARCHIVE_TEST_AHEAD_MS"] ?? 0);
Date.now = () => now() + aheadMs;
globalThis.Date = new Proxy(Date, {
  construct: (RealDate, given) => new RealDate(...(given.length === 0 ? [RealDate.now()] : given)),
});
process.on("SIGUSR2", () => {
  aheadMs += 61_000;
  process.stderr.write(`clock ahead by ${aheadMs} ms\n`);
});
