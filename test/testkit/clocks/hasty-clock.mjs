/**
 * Preloaded into a node that cannot run in the simulation, such as a released program. Each SIGUSR2 advances its clocks by
 * the seconds in this module's query, `?date=61` or `?monotonic=660`, and prints a confirmation. Timers are not affected.
 */
const { searchParams } = new URL(import.meta.url);
let signals = 0;
const aheadMs = (clock) => signals * Number(searchParams.get(clock)) * 1_000;

const real = { date: Date.now, monotonic: performance.now.bind(performance) };
performance.now = () => real.monotonic() + aheadMs("monotonic");
Date.now = () => real.date() + aheadMs("date");
globalThis.Date = new Proxy(Date, {
  construct: (RealDate, given) => new RealDate(...(given.length === 0 ? [RealDate.now()] : given)),
});
process.on("SIGUSR2", () => {
  signals += 1;
  process.stderr.write("clock ahead\n");
});
