/** A pywb installation that its own tools have made, and its server. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readdir, utimes, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import type { PythonEnv } from "../../interop/python-env.ts";
import { freePort } from "../free-port.ts";
import { gzipEach, httpResponse, warcRecord } from "../samples/warc-builder.ts";
import { waitUntil } from "../wait-until.ts";

/** One process, because each takes seconds to load pywb. */
const MANAGE = `
import json, sys
from pywb.manager.manager import main
for args in json.loads(sys.argv[1]):
    main(args)
`;

/** The body of each capture names it. @param captures - `URL DATE` */
export function warcOf(label: string, captures: readonly string[]): Buffer {
  const records = captures.map((capture) => {
    const [uri = "", date = ""] = capture.split(" ");
    const body = `<html><title>${label}</title><body>[${label} ${capture}]</body></html>`;
    return warcRecord({ uri, date, block: httpResponse({ body }) });
  });
  return gzipEach(records);
}

/** @param files - by relative path */
export async function writeFiles(folder: string, files: Readonly<Record<string, string | Uint8Array>>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), content);
  }
}

/** Sources wait for files that have just been changed. */
export async function backdate(folder: string): Promise<void> {
  const earlier = new Date(Date.now() - 3_600_000);
  for (const name of await readdir(folder, { recursive: true })) await utimes(join(folder, name), earlier, earlier);
}

/** Runs commands of `wb-manager`. */
export async function manage({ python }: PythonEnv, folder: string, commands: readonly string[]): Promise<void> {
  const args = JSON.stringify(commands.map((command) => command.split(" ")));
  await promisify(execFile)(python, ["-c", MANAGE, args], { cwd: folder });
}

export interface PywbServer extends AsyncDisposable {
  readonly url: string;
}

export async function startPywb({ bin }: PythonEnv, folder: string): Promise<PywbServer> {
  const port = await freePort();
  const args = ["--bind", "127.0.0.1", "--port", String(port)];
  const child = spawn(join(bin, "wayback"), args, { cwd: folder, stdio: "ignore", timeout: 600_000 });
  const exited = once(child, "exit");
  const url = `http://127.0.0.1:${port}`;
  const answers = () =>
    fetch(`${url}/collinfo.json`).then(
      async (response) => (await response.text()) !== "",
      () => false,
    );
  await waitUntil("pywb answers", answers, { deadlineMs: 90_000 });
  return {
    url,
    [Symbol.asyncDispose]: async () => {
      child.kill("SIGKILL");
      await exited;
    },
  };
}
