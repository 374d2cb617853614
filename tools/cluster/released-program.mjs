/** Installs a released commit with its dependencies, and keeps it in the cache. No dependencies. */
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { logged, output } from "../scripts/command.mjs";
import { ROOT } from "../scripts/dependencies.mjs";
import { CACHE } from "./cache-folder.mjs";
import { once } from "./once.mjs";
import { RELEASES } from "./releases.mjs";
import { reusePackages } from "./reused-packages.mjs";

/** These run their sources. Later commits run a bundle. */
export const UNBUNDLED = new Set(["99d930e", "70ca40c", "6c026ec4"]);
/** Some of their lock files lack packages for other machines, which `npm ci` refuses. */
const INSTALL = ["install", "--no-save", "--ignore-scripts", "--no-audit", "--no-fund"];

/**
 * @param {string} commit
 * @param {string} folder is replaced
 * @param {string[]} options of `npm install` that choose the packages; without any, all are installed
 */
export async function installCommit(commit, folder, options = []) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  await output("bash", ["-o", "pipefail", "-c", 'git archive "$1" | tar -x -C "$2"', "export", commit, folder], {
    cwd: ROOT,
  });
  if (options.length === 0 && reusePackages(folder)) return;
  await logged(`modules-${commit}`, "npm", [...INSTALL, ...options], { cwd: folder });
}

/**
 * @param {string} commit
 * @returns {Promise<string>} its folder, with the bundles of the node and the operator if it has any
 */
export async function releasedFolder(commit) {
  const folder = join(CACHE, "released", commit);
  const isBundled = !UNBUNDLED.has(commit);
  const install = async () => {
    await installCommit(commit, folder);
    for (const name of isBundled ? ["node", "operator"] : []) {
      await logged(`bundle-${commit}`, "node", ["build/programs.mjs", name], { cwd: folder });
    }
  };
  const present = () => existsSync(join(folder, isBundled ? "operator/dist" : "node_modules"));
  await once(`released-${commit}`, commit, install, { present });
  return folder;
}

/**
 * @param {string} commit
 * @returns {Promise<string>} path of its `archive-node`
 */
export async function releasedProgram(commit) {
  return join(await releasedFolder(commit), "node/bin/archive-node");
}

/** Installs every release, for tests that have no network. */
export async function installReleases() {
  for (const commit of RELEASES) await releasedFolder(commit);
}
