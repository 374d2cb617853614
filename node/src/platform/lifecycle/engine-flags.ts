/**
 * V8 flags for a node that serves. They are set after the start and not on the command line: with any of them, V8 rejects the
 * compiled code of Node's own modules, and each thread takes 30 ms longer to start.
 */
import { setFlagsFromString } from "node:v8";

const SERVING_FLAGS = [
  // V8 counts buffers as heap. By default it goes through all objects for every few megabytes of a large file.
  "--heap-growing-percent=50",
  // The long loops of a search have functions of their own. Maglev would inline them into their callers, where TurboFan
  // never reaches them, and a search for a common word would take a third longer.
  "--no-maglev-inlining",
];

/** Applies to all threads, also to those that are running. */
export function tuneEngineForServing(): void {
  for (const flag of SERVING_FLAGS) setFlagsFromString(flag);
}
