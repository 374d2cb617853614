/** The entry point for tests that run nodes and commands of the bundle in their own process. It is not a public API. */
import { COMMANDS } from "./cli/commands/serve.ts";
import { type Invocation, parse } from "./cli/program.ts";

// biome-ignore lint/performance/noBarrelFile: a bundle exports only what its entry points do
export { runCommandLine } from "./cli/command-line.ts";
export { serveUntilStopped } from "./cli/serve.ts";

/** Parses the arguments of `serve`. */
export const parseArguments = (args: readonly string[]): Invocation => parse(COMMANDS, args);
