/** The entry point for tests that run nodes and commands of the bundle in their own process. It is not a public API. */

// biome-ignore lint/performance/noBarrelFile: a bundle exports only what its entry points do
export { parseArguments } from "./cli/all-commands.ts";
export { runCommandLine } from "./cli/command-line.ts";
export { serveUntilStopped } from "./cli/serve.ts";
export { useBackgroundClock } from "./platform/scheduling/background.ts";
