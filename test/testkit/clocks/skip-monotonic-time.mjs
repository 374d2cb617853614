/** Preloaded into a node. Each SIGUSR2 advances its monotonic clock by eleven minutes; timers and dates are not affected. */
const now = performance.now.bind(performance);
let skippedMs = 0;
performance.now = () => now() + skippedMs;
process.on("SIGUSR2", () => {
  skippedMs += 11 * 60_000;
});
