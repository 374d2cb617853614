/** Prepares this process for simulations, once. It must be loaded before the modules that run in them. */
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { useBackgroundClock } from "../../../node/src/platform/scheduling/background.ts";
import { useThreadLookup } from "../../../node/src/platform/threads/this-thread.ts";
import { shareCompiledCode } from "./builtins/compiled-code.ts";
import { simulateFiles } from "./builtins/files.ts";
import { simulateGarbageCollection } from "./builtins/garbage-collection.ts";
import { simulateHttpClients } from "./builtins/http-clients.ts";
import { simulateCompression, simulateHttpServerClock } from "./builtins/internals.ts";
import { simulateMachine } from "./builtins/machine.ts";
import { simulateNetwork } from "./builtins/network.ts";
import { simulateProcesses } from "./builtins/processes.ts";
import { simulateRandomness } from "./builtins/random.ts";
import { simulateSqlite } from "./builtins/sqlite.ts";
import { SIMULATED_BACKGROUND, simulateTime } from "./builtins/time.ts";
import { simulateTls } from "./builtins/tls.ts";
import { simulateWorkers } from "./builtins/workers.ts";
import { beginSimulation, currentThread, endSimulation, isSimulated } from "./core/simulation.ts";

const PROGRAM = join(import.meta.dirname, "../../../node/bin/archive-node");

simulateTime();
simulateRandomness();
simulateMachine();
simulateGarbageCollection();
simulateFiles();
simulateSqlite();
simulateCompression();
simulateWorkers();
simulateProcesses({ path: PROGRAM, run: (args) => runCommandLine(args) });
simulateNetwork();
simulateTls();
simulateHttpServerClock();
simulateHttpClients();
shareCompiledCode();
syncBuiltinESMExports();
useThreadLookup(() => (isSimulated() ? currentThread().identity : undefined));
useBackgroundClock(SIMULATED_BACKGROUND);

beginSimulation(0).loop.start();
const { runCommandLine } = await import("../../../node/src/cli/command-line.ts");
const { warmUp } = await import("./warm-up.ts");
await warmUp();
endSimulation();
