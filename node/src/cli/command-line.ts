/** Runs the command that the arguments name, and reports its failure. `commands/` declares the commands. */

import packageJson from "../../package.json" with { type: "json" };
import { EXIT_CODES } from "../contract/config/exit-codes.ts";
import { type Io, jsonLine, processIo, warn } from "./command-io.ts";
import type { Command } from "./declaration.ts";
import { errorDocument, exitCodeOf, messageOf } from "./exit-code.ts";
import { loadCommands } from "./groups.ts";
import { OVERVIEW } from "./overview.ts";
import { helpText, parse } from "./program.ts";
import type { Server } from "./server-client.ts";

/** @returns the exit code */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  const options = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  const json = options.includes("--json");
  try {
    const [first] = args;
    if (first === "--version") {
      const { version } = packageJson;
      process.stdout.write(json ? jsonLine({ version }) : `archive-node ${version}\n`);
      return EXIT_CODES.ok;
    }
    if (first === undefined || first === "help" || options.includes("--help") || options.includes("-h")) {
      process.stdout.write(await helpFor(args));
      return first === undefined ? EXIT_CODES.usage : EXIT_CODES.ok;
    }
    const commands = await loadCommands(first);
    const { name, input } = parse(commands, args);
    return await runDeclared(commands[name] as Command, input, (signal) => processIo(json, signal));
  } catch (error) {
    warn(json ? jsonLine(await errorDocument(error)) : `archive-node: ${messageOf(error)}`);
    return exitCodeOf(error);
  }
}

/** @returns the exit code */
export function runDeclared(command: Command, input: object, ioOf: (signal: AbortSignal) => Io, server?: Server) {
  const run = (signal: AbortSignal): Promise<number> => command.run(input as never, ioOf(signal), server);
  return command.isInterruptible ? interruptibly(run) : run(new AbortController().signal);
}

async function helpFor(args: readonly string[]): Promise<string> {
  const word = args.find((arg) => arg !== "help" && !arg.startsWith("-"));
  return word === undefined && !args.includes("--all") ? OVERVIEW : helpText(await loadCommands(word), args);
}

/**
 * The first Ctrl-C stops a command after the current record, without a message. The second one stops it immediately.
 * A reader that closes the pipe, such as `head`, has the effect of the first.
 */
async function interruptibly(run: (signal: AbortSignal) => Promise<number>): Promise<number> {
  const interrupted = new AbortController();
  const onInterrupt = () => interrupted.abort();
  process.once("SIGINT", onInterrupt);
  const onOutputError = (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    interrupted.abort();
  };
  process.stdout.on("error", onOutputError);
  try {
    return await run(interrupted.signal);
  } catch (error) {
    if (!interrupted.signal.aborted) throw error;
    return EXIT_CODES.interrupted;
  } finally {
    process.off("SIGINT", onInterrupt);
    if (!interrupted.signal.aborted) process.stdout.off("error", onOutputError);
  }
}
