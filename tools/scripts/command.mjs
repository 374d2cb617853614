/** Runs programs for the entry scripts: output into a log, and the end of the log in the error. No dependencies. */
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../cluster/cache-folder.mjs";
import { signalChild, startChild } from "./children.mjs";
import { PlainError } from "./steps.mjs";

const LOGS = join(CACHE, "log");
const QUOTED_LINES = 25;

/** @param {"exit" | "close"} event `close` also waits for the end of its output */
function ended(child, event = "exit") {
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once(event, (code, signal) => resolve(code ?? `killed by ${signal}`));
  });
}

/**
 * Runs a program to its end with its output in `~/.cache/archive-operator/log/NAME.log`.
 *
 * @throws {PlainError} it failed; the message ends with the end of the log
 */
export async function logged(name, program, args, { cwd, env } = {}) {
  mkdirSync(LOGS, { recursive: true });
  const path = join(LOGS, `${name}.log`);
  const log = openSync(path, "w");
  const child = startChild(program, args, { cwd, env: { ...process.env, ...env }, stdio: ["ignore", log, log] });
  const code = await ended(child).finally(() => closeSync(log));
  if (code === 0) return;
  const tail = readFileSync(path, "utf8").trimEnd().split("\n").slice(-QUOTED_LINES).join("\n");
  throw new PlainError(`${name} failed (${code}). The end of ${path}:\n${tail}`);
}

/** Grace period after a program is asked to exit. */
const GRACE_MS = 20_000;

/**
 * Runs a program and resolves with its exit code. Its output is inherited, or goes to the file descriptor `to`. `signal` terminates
 * it and its descendants.
 */
export async function shown(program, args, { cwd, env, signal, to = "inherit" } = {}) {
  const stdio = ["ignore", to, to];
  const child = startChild(program, args, { cwd, env: { ...process.env, ...env }, stdio });
  let kill;
  const stop = () => {
    signalChild(child, "SIGTERM");
    kill = setTimeout(() => signalChild(child, "SIGKILL"), GRACE_MS);
  };
  signal?.addEventListener("abort", stop, { once: true });
  if (signal?.aborted) stop();
  return await ended(child).finally(() => {
    clearTimeout(kill);
    signal?.removeEventListener("abort", stop);
  });
}

/**
 * Runs a program and returns what it printed, without the last line break.
 *
 * @throws {Error} it failed; the message carries its error output
 */
export async function output(program, args, { cwd, env, input } = {}) {
  const child = startChild(program, args, { cwd, env: { ...process.env, ...env }, stdio: ["pipe", "pipe", "pipe"] });
  const chunks = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"]) child[name].setEncoding("utf8").on("data", (text) => (chunks[name] += text));
  child.stdin.on("error", () => {}); // it may exit without reading; its exit code shows whether that is a failure
  child.stdin.end(input);
  const code = await ended(child, "close");
  if (code !== 0) throw new Error(`${program} ${args.join(" ")}: ${code}\n${chunks.stderr.trim()}`);
  return chunks.stdout.trimEnd();
}

/** True if the program exists and succeeds. */
export async function succeeds(program, args, options) {
  return await output(program, args, options).then(
    () => true,
    () => false,
  );
}
