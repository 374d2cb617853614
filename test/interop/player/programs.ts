/**
 * Puts ReplayWeb.page and Heritrix into the cache. The player is under the AGPL: it runs only in the browser of a test, and
 * nothing of it is shipped. Run directly, this downloads both.
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { CACHE } from "../../../tools/cluster/cache-folder.mjs";
import { locked } from "../../../tools/scripts/lock.mjs";
import { needNetwork } from "../../testkit/networks/closed-network.ts";

const run = promisify(execFile);

const PLAYER = "2.6.1";
const HERITRIX = "3.13.0";
const COPY = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy";

/** @returns the folder with `ui.js` and `sw.js` */
export const playerProgram = (): Promise<string> =>
  unpacked(`replaywebpage-${PLAYER}`, ".tgz", ["npm", "pack", "--ignore-scripts", `replaywebpage@${PLAYER}`]);

/** @returns the folder with `lib` */
export function heritrixProgram(): Promise<string> {
  const artifact = `-Dartifact=org.archive.heritrix:heritrix:${HERITRIX}:tar.gz:dist`;
  return unpacked(`heritrix-${HERITRIX}`, "-dist.tar.gz", ["mvn", "-B", COPY, artifact, "-DoutputDirectory=."]);
}

/** @param download - a command that writes the file `name` + `ending` */
async function unpacked(name: string, ending: string, [program, ...args]: [string, ...string[]]): Promise<string> {
  const home = join(CACHE, name);
  await locked(name, async () => {
    if (existsSync(home)) return;
    needNetwork(name, "node test/interop/player/programs.ts");
    const cwd = `${home}.partial`;
    await rm(cwd, { recursive: true, force: true });
    await mkdir(cwd, { recursive: true });
    await run(program, args, { cwd });
    await run("tar", ["-xzf", name + ending, "--strip-components=1"], { cwd });
    await rm(join(cwd, name + ending));
    await rename(cwd, home);
  });
  return home;
}

if (import.meta.main) await Promise.all([playerProgram(), heritrixProgram()]);
