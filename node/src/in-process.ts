/** The entry point for tests that run nodes and commands of the bundle in their own process. It is not a public API. */
// biome-ignore lint/performance/noBarrelFile: a bundle exports only what its entry points do
export { useBackgroundClock } from "./platform/scheduling/background.ts";
export { runCommandLine } from "./start/cli/command-line.ts";
export { parseArguments } from "./start/cli/program.ts";
export { serveUntilStopped } from "./start/cli/serve.ts";
