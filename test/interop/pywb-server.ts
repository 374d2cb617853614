/** Starts a real pywb on a free port of 127.0.0.1, with the given WARC files. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { freePort } from "../testkit/free-port.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

export interface PywbServer extends AsyncDisposable {
  /** Without a final slash. A collection is at `${url}/${name}/`, its CDX server at `${url}/${name}/cdx`. */
  readonly url: string;
  readonly pid: number;
  /** Its working folder. It serves collections that are added there later. */
  readonly folder: string;
  /** It has a line for each request. */
  readonly log: () => string;
}

const START_MS = 120_000;

/**
 * @param collections - one WARC file for each collection, with compressed records
 * @param files - further files by their path in the folder of pywb, such as `config.yaml`
 */
export async function startPywb(
  collections: Readonly<Record<string, Uint8Array>>,
  files: Readonly<Record<string, string | Uint8Array>> = {},
  pins: readonly string[] = PYTHON_PINS.pywb,
): Promise<PywbServer> {
  const { bin } = await pythonEnv(pins);
  await using open = new AsyncDisposableStack();
  const { path: cwd } = open.use(await tempDir("pywb"));
  const write = async (path: string, content: string | Uint8Array) => {
    await mkdir(join(cwd, path, ".."), { recursive: true });
    await writeFile(join(cwd, path), content);
  };
  for (const [name, warc] of Object.entries(collections)) {
    const [file, index] = [`collections/${name}/archive/${name}.warc.gz`, `collections/${name}/indexes/index.cdxj`];
    await write(file, warc);
    await write(index, "");
    await promisify(execFile)(join(bin, "cdx-indexer"), ["--cdxj", "--sort", "--output", index, file], { cwd });
  }
  for (const [path, content] of Object.entries(files)) await write(path, content);
  const port = await freePort();
  const child = spawn(join(bin, "pywb"), ["--bind", "127.0.0.1", "--port", String(port)], { cwd });
  let log = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk: Buffer) => {
      log += chunk.toString();
    });
  }
  const ended = once(child, "exit");
  open.defer(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  const url = `http://127.0.0.1:${port}`;
  await waitUntil("pywb to start", () => fetch(url), { deadlineMs: START_MS });
  const started = open.move();
  return { url, folder: cwd, pid: child.pid ?? 0, log: () => log, [Symbol.asyncDispose]: () => started.disposeAsync() };
}
