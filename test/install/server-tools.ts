/** Caddy and Docker Compose, from conda-forge. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { keyOf, once } from "../../tools/cluster/once.mjs";
import { logged } from "../../tools/scripts/command.mjs";

const PACKAGES = ["caddy=2.11.2", "docker-compose=2.40.1"];
const FOLDER = join(CACHE, "server-tools");

export const CADDY = join(FOLDER, "bin/caddy");
export const COMPOSE = join(FOLDER, "bin/docker-compose");

export async function installServerTools(): Promise<void> {
  const folders = ["--root-prefix", join(CACHE, "conda-downloads"), "--prefix", FOLDER];
  const args = [
    "create",
    "--yes",
    "--quiet",
    "--no-deps",
    ...folders,
    "--override-channels",
    "-c",
    "conda-forge",
    ...PACKAGES,
  ];
  await once("server-tools", keyOf([], ...PACKAGES), () => logged("server-tools", "micromamba", args), {
    present: () => existsSync(CADDY),
  });
}
