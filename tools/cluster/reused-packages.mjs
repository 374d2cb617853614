/**
 * Fills the `node_modules` of another commit with the packages that this checkout has in the same versions, which is much
 * cheaper than unpacking them again. No dependencies.
 */
import { copyFileSync, existsSync, linkSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { ROOT } from "../scripts/dependencies.mjs";

/**
 * @param {string} folder has a lock file, and no `node_modules` yet
 * @returns {boolean} whether it is complete; otherwise npm must install the rest
 */
export function reusePackages(folder) {
  const { packages } = JSON.parse(readFileSync(join(folder, "package-lock.json"), "utf8"));
  let isComplete = true;
  for (const [path, { version, link, resolved, optional }] of Object.entries(packages)) {
    if (!path.includes("node_modules/")) continue;
    const [from, to] = [join(ROOT, path), join(folder, path)];
    if (link) {
      mkdirSync(dirname(to), { recursive: true });
      symlinkSync(relative(dirname(to), join(folder, resolved)), to);
      continue;
    }
    const installed = versionAt(from);
    if (installed === version) linkFiles(from, to);
    // An optional package that the checkout lacks is for another platform.
    else if (installed !== undefined || !optional) isComplete = false;
  }
  return isComplete;
}

/**
 * @param {string} folder of a package
 * @returns {string | undefined}
 */
function versionAt(folder) {
  const manifest = join(folder, "package.json");
  return existsSync(manifest) ? JSON.parse(readFileSync(manifest, "utf8")).version : undefined;
}

/** Nested packages have their own entries in the lock file. No program loads declarations or source maps. */
const LEFT_OUT = /^node_modules$|\.d\.[cm]?ts$|\.[cm]?[jt]s\.map$/;

/**
 * @param {string} from
 * @param {string} to
 */
function linkFiles(from, to) {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (LEFT_OUT.test(entry.name)) continue;
    (entry.isDirectory() ? linkFiles : linkOrCopy)(join(from, entry.name), join(to, entry.name));
  }
}

/**
 * @param {string} from
 * @param {string} to
 */
function linkOrCopy(from, to) {
  try {
    linkSync(from, to);
  } catch {
    // The cache is on another file system, or the file belongs to another user.
    copyFileSync(from, to);
  }
}
