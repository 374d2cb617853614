/** Installs the program of a released version, and caches it. */
import { execFile } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { CACHE } from "../cluster/cache-folder.mjs";
import { once } from "../cluster/once.mjs";

const ROOT = resolve(import.meta.dirname, "../..");
const run = promisify(execFile);

/** @param commit - of this repository @returns path of its `archive-node` */
export async function releasedProgram(commit: string): Promise<string> {
  // Installed releases have no bundle, and d9011c4e would look for one in the processes that this test starts.
  process.env["ARCHIVE_TEST_BUNDLE"] = "0";
  const folder = join(CACHE, "released", commit);
  await once(`released-${commit}`, commit, async () => {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const archive = `${folder}.tar`;
    await run("git", ["archive", "--output", archive, commit], { cwd: ROOT });
    await run("tar", ["-xf", archive, "-C", folder]);
    rmSync(archive);
    // Some lock files of that time lack packages for other machines, which `npm ci` refuses.
    await run("npm", ["install", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: folder });
  });
  return join(folder, "node/bin/archive-node");
}
