/** Debian's registry for container images, on a folder that several processes can serve at once. */
import { spawn } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BIN } from "../../../tools/cluster/cache-folder.mjs";
import { copyFromPackage } from "../../../tools/cluster/debian-package.mjs";
import { waitUntil } from "../wait-until.ts";

const PROGRAM = "docker-registry";
const START_MS = 10_000;

/**
 * @param within - command prefix that starts it elsewhere, such as in a container's network
 * @returns a function that stops it
 */
export async function startRegistry(
  folder: string,
  port: number,
  within: readonly string[] = [],
): Promise<AsyncDisposable> {
  if (!existsSync(join(BIN, PROGRAM))) await copyFromPackage({ packageName: PROGRAM, program: PROGRAM });
  const config = join(folder, "config.json");
  const storage = { filesystem: { rootdirectory: join(folder, "images") } };
  writeFileSync(config, JSON.stringify({ version: "0.1", storage, http: { addr: `127.0.0.1:${port}` } }));
  const command = [...within, join(BIN, PROGRAM), "serve", config];
  const child = spawn("env", command, { stdio: "ignore" });
  const ended = new Promise((resolve) => child.once("exit", resolve));
  if (within.length === 0) {
    const answers = () =>
      fetch(`http://127.0.0.1:${port}/v2/`).then(
        ({ ok }) => ok,
        () => false,
      );
    await waitUntil("the registry to answer", answers, { deadlineMs: START_MS });
  }
  return {
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await ended;
    },
  };
}
