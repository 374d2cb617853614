/** Prepares this process for simulations, once. It must be loaded before the modules that run in them. */
import { globSync, readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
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

const SOURCES = join(import.meta.dirname, "../../../node/src");
/** Modules of the node that it loads on demand, or starts as threads. */
const LATE_MODULE = /(?<=(?:import|new URL)\(\s*")\.[^"]+\.ts(?=")/g;
/** They take long to load, and need a browser or an outside server. */
const UNUSED = /\/(?:azure|opensearch)\/|login-window|(?:render|compare)\.worker/;

/**
 * The first `import()` of a module takes more steps than later ones, and its code may draw random numbers. Neither may
 * depend on the tests that the process has run before.
 */
async function loadAllModules(): Promise<void> {
  const files = globSync(join(SOURCES, "**/*.ts")).filter((file) => !file.endsWith(".test.ts"));
  const urls = files.sort().flatMap((file) => {
    const paths = readFileSync(file, "latin1").match(LATE_MODULE) ?? [];
    return paths.map((path) => new URL(path, pathToFileURL(file)).href);
  });
  for (const url of new Set(urls)) if (!UNUSED.test(url)) await import(url);
}

simulateTime();
simulateRandomness();
simulateMachine();
simulateGarbageCollection();
simulateFiles();
simulateSqlite();
simulateCompression();
simulateWorkers();
simulateProcesses({ path: join(SOURCES, "../bin/archive-node"), run: (args) => runCommandLine(args) });
simulateNetwork();
simulateTls();
simulateHttpServerClock();
simulateHttpClients();
shareCompiledCode();
syncBuiltinESMExports();
useThreadLookup(() => (isSimulated() ? currentThread().identity : undefined));
useBackgroundClock(SIMULATED_BACKGROUND);

beginSimulation(0);
const { runCommandLine } = await import("../../../node/src/cli/command-line.ts");
await loadAllModules();
endSimulation();
