/** `archive-node`: checks the runtime, hands the command line to `cli/`, sets the exit code. */

/** The same as in `bin/archive-node`, which gives the reasons. Images start this file without that launcher. */
const MINIMUM_NODE = { major: 24, minor: 9 };
/** `EXIT_CODES.usage`. Nothing is imported before the check, because an older Node may not be able to parse it. */
const USAGE = 2;

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (major < MINIMUM_NODE.major || (major === MINIMUM_NODE.major && minor < MINIMUM_NODE.minor)) {
  const needed = `${MINIMUM_NODE.major}.${MINIMUM_NODE.minor}`;
  process.stderr.write(`archive-node needs Node ${needed} or newer, and this is ${process.version}.\n`);
  process.exitCode = USAGE;
} else {
  const { runCommandLine } = await import("./cli/command-line.ts");
  process.exitCode = await runCommandLine(process.argv.slice(2));
}
