/**
 * V8 flags for a node that serves. They are set after the start and not on the command line: with any of them, V8 rejects the
 * compiled code of Node's own modules, and each thread that starts from then on takes 30 ms longer.
 */
import { setFlagsFromString } from "node:v8";

const SERVING_FLAGS = [
  // V8 counts buffers as heap. By default it goes through all objects for every few megabytes of a large file.
  "--heap-growing-percent=50",
  // The long loops of a search have functions of their own. Maglev would inline them into their callers, where TurboFan
  // never reaches them, and a search for a common word would take a third longer.
  "--no-maglev-inlining",
];

/** A start that takes longer is probably restoring or reading files, which needs the flags too. */
const LONG_START_MS = 5_000;

/** Sets the flags for all threads when a start ends, or when it takes long. */
export async function tuneEngineAfter(starting: Promise<void>): Promise<void> {
  const timer = setTimeout(setFlags, LONG_START_MS);
  try {
    await starting;
  } finally {
    clearTimeout(timer);
    setFlags();
  }
}

function setFlags(): void {
  for (const flag of SERVING_FLAGS) setFlagsFromString(flag);
}
