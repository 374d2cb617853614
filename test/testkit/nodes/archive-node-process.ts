/** A real `archive-node serve` as a process, for tests that need kills, signals, an environment, limits or another program. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { noteOtherProgram, watchLog } from "./malformed-requests.ts";
import { prepareNode, type TestNode, type TestNodeOptions } from "./test-node.ts";

const PROGRAM = resolve(import.meta.dirname, "../../../node/bin/archive-node");
const READY_MS = 120_000;
/** The termination grace period of pods. */
const STOP_MS = 60_000;

export interface ArchiveNodeOptions extends TestNodeOptions {
  /** Path of an installed `archive-node`; otherwise that of this checkout. */
  readonly program?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Precedes the command, such as `nsenter` with its options. It must `exec` the command. */
  readonly launcher?: readonly string[];
  /** Kills the process with SIGKILL when it aborts, also before it is ready. */
  readonly killed?: AbortSignal;
  /** Default: two minutes. */
  readonly readyMs?: number;
}

export interface ArchiveNodeProcess extends TestNode {
  readonly pid: number;
  /** SIGKILL; the data folder stays unless it was temporary. */
  readonly kill: () => Promise<void>;
  /** Resolves with the exit code when the process ends by itself. */
  readonly exited: Promise<number | null>;
}

/**
 * Starts a node and waits until it reports that it is ready.
 *
 * @throws {Error} with its standard error if it exits first, or is not ready in time
 */
export async function startArchiveNode(options: ArchiveNodeOptions = {}): Promise<ArchiveNodeProcess> {
  const { args, temporary, describe } = await prepareNode(options);
  const [command, ...leading] = [...(options.launcher ?? []), process.execPath];
  const child = spawn(command, [...leading, options.program ?? PROGRAM, ...args], {
    env: { ...process.env, ...options.env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  options.killed?.addEventListener("abort", () => child.kill("SIGKILL"));
  let log = "";
  const watch = watchLog();
  child.stderr.on("data", (chunk: Buffer) => {
    log += chunk.toString();
    watch(chunk.toString());
  });
  // "close" fires after all output was read, so `log` is complete; "exit" may fire earlier.
  const exited = once(child, "close").then(([code]) => code as number | null);
  if (options.program !== undefined) noteOtherProgram(exited);
  const announcement = await untilReady(child, exited, () => log, options.readyMs ?? READY_MS);
  const end = async (signal: NodeJS.Signals) => {
    if (child.exitCode === null && child.signalCode === null) child.kill(signal);
    const timer = setTimeout(() => {
      console.warn(`archive-node did not stop within ${STOP_MS} ms. Its log:\n${log}`);
      child.kill("SIGKILL");
    }, STOP_MS);
    const code = await exited;
    clearTimeout(timer);
    await temporary?.remove();
    return code;
  };
  return {
    ...(await describe(announcement)),
    pid: child.pid ?? 0,
    log: () => log,
    stop: () => end("SIGTERM"),
    kill: async () => void (await end("SIGKILL")),
    exited,
    [Symbol.asyncDispose]: async () => void (await end("SIGTERM")),
  };
}

async function untilReady(child: ChildProcess, exited: Promise<number | null>, log: () => string, readyMs: number) {
  if (child.stdout === null) throw new Error("standard output is piped");
  const lines = createInterface({ input: child.stdout });
  const ready = (async () => {
    let announcement = "";
    for await (const line of lines) {
      announcement += `${line}\n`;
      if (line.startsWith("archive-node ready")) return announcement;
    }
    throw new Error(`archive-node ended with ${await exited} before it was ready:\n${log()}`);
  })();
  const late = setTimeout(() => child.kill("SIGKILL"), readyMs);
  try {
    return await ready;
  } finally {
    clearTimeout(late);
  }
}

/** Paths of the token and keys that a node generated. */
export function localFiles(dataDir: string) {
  return { token: join(dataDir, "access-token"), keys: join(dataDir, "keys"), trust: join(dataDir, "trust.json") };
}
