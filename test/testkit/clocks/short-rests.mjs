/** Preloaded into a released program. Work that waits for ten minutes after a start, such as the fixity pass, waits for seconds. */
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";

const REST_MS = 600_000;
const SHORT_MS = 15_000;

const { setTimeout } = timers;
timers.setTimeout = (ms, ...rest) => setTimeout(ms === REST_MS ? SHORT_MS : ms, ...rest);
syncBuiltinESMExports();
