/**
 * V8 flags of a node, which apply to all its threads. Each is set when it is first needed, and not on the command line: with any
 * of them, V8 rejects the compiled code of Node's own modules, and each thread that starts from then on takes 30 ms longer.
 */
import { setFlagsFromString } from "node:v8";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

const KEPT = "archive-node/engine-flags-kept";

/** The threads that every node needs are running by then. */
const STARTED_MS = 5_000;

/**
 * V8 counts buffers as heap. By default it goes through all objects for every few megabytes of a large file. Each time, it
 * also forgets the classes that have no instance at that moment, and compiles all code that uses them again.
 */
export function tuneEngineForFiles(): void {
  setTimeout(() => setFlagsFromString("--heap-growing-percent=50 --retain-maps-for-n-gc=1000"), STARTED_MS).unref();
}

/**
 * The long loops of a search have functions of their own. Maglev would inline them into their callers, where TurboFan never
 * reaches them, and a search for a common word would take a third longer.
 */
export function tuneEngineForSearch(): void {
  if (getEnvironmentData(KEPT) !== true) setFlagsFromString("--no-maglev-inlining");
}

/** For a process that runs many short-lived nodes: their search threads must not slow down the start of all later threads. */
export function keepEngineFlags(): void {
  setEnvironmentData(KEPT, true);
}
