/** `kubectl archive` as it is released, with a node on this machine as the archive `library`. Build the program `kubectl` first. */
import { type ChildProcess, execFile } from "node:child_process";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { TestNode } from "../nodes/test-node.ts";
import { tempDir } from "../temp-dir.ts";
import { type CommandResult, PROGRAM } from "./node-command.ts";

export const PLUGIN = join(import.meta.dirname, "../../../kubectl/dist/main.js");
const STAND_IN = join(import.meta.dirname, "kubectl-stand-in.mjs");
const COMMAND_MS = 60_000;

interface Settings {
  /** Verbs and kinds of kubectl, such as `exec` and `secret`. */
  readonly forbidden?: readonly string[];
  readonly spec?: object;
  readonly status?: object;
  readonly env?: Readonly<Record<string, string>>;
  /** What runs in the pod. */
  readonly program?: string;
}

interface KubectlCall {
  readonly args: readonly string[];
  /** Of a port-forward. */
  readonly port?: number;
  readonly pid?: number;
}

export async function pluginAt(node: Pick<TestNode, "webUrl" | "token" | "dataDir">, settings: Settings = {}) {
  const { forbidden = [], spec = {}, status = {}, env = {}, program = PROGRAM } = settings;
  const temporary = await tempDir("plugin");
  const folder = temporary.path;
  const archive = { kind: "ArchiveNode", metadata: { name: "library", namespace: "web" }, spec, status };
  const { token, dataDir } = node;
  const webPort = Number(new URL(node.webUrl ?? "").port);
  await writeFile(
    join(folder, "cluster.json"),
    JSON.stringify({ archive, token, webPort, program, dataDir, forbidden }),
  );
  const script = `#!/bin/sh\nexec "${process.execPath}" "${STAND_IN}" "${folder}" "$@"\n`;
  await writeFile(join(folder, "kubectl"), script, { mode: 0o755 });
  await writeFile(join(folder, "calls"), "");
  // Alone in a folder, as users have it.
  await copyFile(PLUGIN, join(folder, "kubectl-archive"));
  const options = {
    cwd: folder,
    timeout: COMMAND_MS,
    env: { ...process.env, PATH: `${folder}:${process.env["PATH"]}`, ARCHIVE_CACHE: folder, ...env },
  };
  const start = (...args: readonly string[]) => {
    const { promise: ended, resolve } = Promise.withResolvers<CommandResult>();
    const child: ChildProcess = execFile(process.execPath, ["kubectl-archive", ...args], options, (_, stdout, stderr) =>
      resolve({ exitCode: child.exitCode ?? -1, stdout, stderr }),
    );
    return { child, ended };
  };
  return {
    folder,
    start,
    run: (...args: readonly string[]) => start(...args).ended,
    async calls(verb: string): Promise<readonly KubectlCall[]> {
      const lines = (await readFile(join(folder, "calls"), "utf8")).split("\n").filter(Boolean);
      return lines.map((line) => JSON.parse(line) as KubectlCall).filter(({ args }) => args[0] === verb);
    },
    [Symbol.asyncDispose]: () => temporary.remove(),
  };
}
