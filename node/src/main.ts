/** `archive-node`: checks the runtime, hands the command line to `cli/`, sets the exit code. */

/** The same as in `bin/archive-node`. Images start this file without that launcher. */
const MINIMUM_NODE = 26;
/** `EXIT_CODES.usage`. Nothing is imported before the check, because an older Node may not be able to parse it. */
const USAGE = 2;

if (Number.parseInt(process.versions.node, 10) < MINIMUM_NODE) {
  process.stderr.write(`archive-node needs Node ${MINIMUM_NODE} or newer, and this is ${process.version}.\n`);
  process.exitCode = USAGE;
} else {
  // A reader such as `head` closes the pipe when it has enough.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
  const { runCommandLine } = await import("./cli/command-line.ts");
  process.exitCode = await runCommandLine(process.argv.slice(2));
}
