/** Runs an `archive-node` command to completion. */

import { AsyncLocalStorage } from "node:async_hooks";
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { nodeProgram } from "../nodes/node-program.ts";
import { isSimulated } from "../simulation/core/simulation.ts";

export const PROGRAM = resolve(import.meta.dirname, "../../../node/bin/archive-node");
/** Ends a command that hangs. A browser crawl with many controls takes over a minute on a busy machine. */
const COMMAND_MS = 180_000;

export interface CommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

export function runNodeCommand(...args: readonly string[]): Promise<CommandResult> {
  return new Promise((done) => {
    execFile(process.execPath, [PROGRAM, ...args], { timeout: COMMAND_MS }, (error, stdout, stderr) => {
      done({ exitCode: error === null ? 0 : Number(error.code ?? -1), stdout, stderr });
    });
  });
}

const output = new AsyncLocalStorage<{ stdout: string; stderr: string }>();
let running = 0;
let restorers: readonly (() => void)[] = [];

/** The same in this process, which saves the processor time of a start. Commands may run at the same time. */
export async function runCommandInProcess(...args: readonly string[]): Promise<CommandResult> {
  if (isSimulated()) return runNodeCommand(...args);
  const { runCommandLine } = await nodeProgram();
  const said = { stdout: "", stderr: "" };
  if (running++ === 0) restorers = [capture("stdout"), capture("stderr")];
  try {
    return { exitCode: await output.run(said, runCommandLine, args), ...said };
  } finally {
    if (--running === 0) for (const restore of restorers) restore();
  }
}

/** Gives what is written to the command that wrote it. @returns a function that restores the stream */
function capture(name: "stdout" | "stderr"): () => void {
  const write = process[name].write.bind(process[name]);
  process[name].write = (text: string | Uint8Array, ...more: readonly unknown[]): boolean => {
    const said = output.getStore();
    if (said === undefined) return write(text, ...(more as []));
    said[name] += text.toString();
    const written = more.at(-1) as (() => void) | string | undefined;
    if (typeof written === "function") written();
    return true;
  };
  return () => {
    process[name].write = write;
  };
}

/** The output of a command with `--json`. @throws {Error} with its standard error if the exit code is not 0 */
export async function nodeCommandJson<T>(...args: readonly string[]): Promise<T> {
  const { exitCode, stdout, stderr } = await runNodeCommand(...args, "--json");
  if (exitCode !== 0) throw new Error(`archive-node ${args.join(" ")} ended with ${exitCode}: ${stderr}`);
  return JSON.parse(stdout) as T;
}
