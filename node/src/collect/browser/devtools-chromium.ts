/** Starts Chromium with a DevTools port on the loopback address, for a dedicated pod. */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { findChromium } from "./find-chromium.ts";

export interface DevToolsChromium extends AsyncDisposable {
  readonly port: number;
  /** Path of the DevTools connection. */
  readonly path: string;
  readonly ended: Promise<void>;
}

const START_MS = 30_000;
const SWITCHES: readonly string[] = [
  "--headless",
  // Chromium's sandbox needs user namespaces, which the default seccomp profile of pods forbids. The pod is the sandbox
  // instead.
  "--no-sandbox",
  "--remote-debugging-port=0",
];
const ANNOUNCEMENT = /^DevTools listening on ws:\/\/[^/]+:(\d+)(\/\S+)$/;

/** @throws {CrawlError} `BROWSER_MISSING`; {Error} it does not start */
export async function startDevToolsChromium(switches: readonly string[]): Promise<DevToolsChromium> {
  const program = await findChromium();
  const profile = await mkdtemp(join(tmpdir(), "chromium-"));
  const args = [...switches, ...SWITCHES, `--user-data-dir=${profile}`, "--no-startup-window"];
  const chromium = spawn(program, args, { stdio: ["ignore", "ignore", "pipe"], detached: true });
  const ended = new Promise<void>((resolve) => {
    chromium.once("error", () => resolve());
    chromium.once("close", () => resolve());
  });
  const end = async () => {
    killAll(chromium);
    await ended;
    // Its processes may still be writing.
    await rm(profile, { recursive: true, force: true, maxRetries: 10 });
  };
  try {
    const { port, path } = await devToolsOf(chromium, ended);
    return { port, path, ended, [Symbol.asyncDispose]: end };
  } catch (error) {
    await end();
    throw error;
  }
}

/** Chromium prints the DevTools address on stderr. Later output is drained so that it never blocks. */
function devToolsOf({ stderr }: ChildProcess, ended: Promise<void>): Promise<Pick<DevToolsChromium, "port" | "path">> {
  if (stderr === null) throw new TypeError("standard error is not piped");
  const { promise, resolve, reject } = Promise.withResolvers<Pick<DevToolsChromium, "port" | "path">>();
  let last = "";
  createInterface(stderr).on("line", (line) => {
    const [, port, path] = ANNOUNCEMENT.exec(line) ?? [];
    if (port !== undefined && path !== undefined) resolve({ port: Number(port), path });
    else last = line;
  });
  void ended.then(() => reject(new Error(`Chromium exited: ${last}`)));
  const timer = setTimeout(() => reject(new Error(`Chromium did not start within ${START_MS / 1_000} s`)), START_MS);
  return promise.finally(() => clearTimeout(timer));
}

/** Also kills its child processes. */
function killAll({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, "SIGKILL");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
