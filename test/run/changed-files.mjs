/** Which files differ from the main branch, and which tests they affect. No dependencies. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { output } from "../../tools/scripts/command.mjs";

const git = async (root, ...args) =>
  (await output("git", args, { cwd: root })).split("\n").filter((line) => line !== "");

/** Files that changed since the branch left the main branch, committed or not; deleted ones too. */
export async function changedFiles(root) {
  const leftAt = (branch) => git(root, "merge-base", "HEAD", branch);
  const [base] = await leftAt("main").catch(() => leftAt("origin/main").catch(() => ["HEAD"]));
  const changed = await git(root, "diff", "--name-only", "--no-renames", base);
  return [...new Set([...changed, ...(await git(root, "ls-files", "--others", "--exclude-standard"))])];
}

const CODE = /\.(ts|mjs|js)$/;
const TEST = /\.test\.ts$/;
/** String literals that can be paths: of imports, threads, programs, and files that are read. */
const QUOTED_PATH = /["'`]([\w@.-]*\/[\w@./-]*\w\/?)["'`]/g;
/** Imports between our packages. */
const OUR_PACKAGE = /^@archivestream\/([\w-]+)(.*)/;
const OF_EVERY_TEST = ["vitest.config.ts", "package-lock.json"];
/** Tests start the node as a bundle, so a change of the bundler is a change of the program. */
const BUNDLER = /^build\/[^/]+$/;
const NODE_PROGRAM = "node/bin/archive-node";

/** The ancestor folders of a file, except those that hold nearly everything. */
function foldersOf(path) {
  const above = dirname(path);
  return /^[\w-]+\/(?!src$)/.test(above) ? [above, ...foldersOf(above)] : [];
}

/** The paths that a string in a file can refer to. */
function placesOf(quoted, path) {
  const imported = OUR_PACKAGE.exec(quoted);
  if (imported !== null) return [join(imported[1], "src", imported[2], "index.ts")];
  return [join(dirname(path), quoted), normalize(quoted)].map((place) => place.replace(/\/$/, ""));
}

/**
 * @param {Map<string, string>} texts of all code by path
 * @param {Set<string>} paths of all files and folders
 * @returns {Map<string, Set<string>>} by the path of a file or folder: the files that name it
 */
function whoNames(texts, paths) {
  const namedBy = new Map();
  for (const [path, text] of texts) {
    for (const [, quoted] of text.matchAll(QUOTED_PATH)) {
      const found = placesOf(quoted, path).find((place) => paths.has(place));
      if (found === undefined) continue;
      if (!namedBy.has(found)) namedBy.set(found, new Set());
      namedBy.get(found).add(path);
    }
  }
  return namedBy;
}

/** The files themselves, and all that depend on them. A file that names a folder depends on everything in it. */
function dependents(changed, namedBy) {
  const reached = new Set(changed.flatMap((path) => [path, ...foldersOf(path)]));
  for (const path of reached) for (const other of namedBy.get(path) ?? []) reached.add(other);
  return reached;
}

/**
 * The tests that changes affect, except the cluster tests.
 *
 * Nearly all code of the node is part of each test in `test/node`, since they run whole nodes, most of them as
 * processes. After a change in `node/src/NAME` those in `test/node/NAME` run.
 *
 * @param {string[]} edited
 * @param {string[]} paths of all files, the changed ones too
 * @param {Map<string, string>} texts of all code by path
 * @returns {string[]}
 */
export function affectedTests(edited, paths, texts) {
  const tests = [...texts.keys()].filter((path) => TEST.test(path) && !/^test\/(e2e|machines)\//.test(path));
  if (edited.some((path) => OF_EVERY_TEST.includes(path))) return tests;
  const changed = edited.some((path) => BUNDLER.test(path)) ? [...edited, NODE_PROGRAM] : edited;
  const namedBy = whoNames(texts, new Set(paths.flatMap((path) => [path, ...foldersOf(path)])));
  const ofNode = /^node\/src\/([\w-]+)\//;
  const folders = changed.map((path) => ofNode.exec(path)?.[1]).filter((name) => name !== undefined);
  const reached = dependents(changed, namedBy);
  const reachedOutside = dependents(
    changed.filter((path) => !ofNode.test(path)),
    namedBy,
  );
  const isAffected = (path) => {
    if (!path.startsWith("test/node/")) return reached.has(path);
    return reachedOutside.has(path) || folders.some((name) => path.startsWith(`test/node/${name}/`));
  };
  return tests.filter(isAffected);
}

/** The same for the files below `root`. */
export async function affectedTestsIn(root, changed) {
  const listed = await git(root, "ls-files", "--cached", "--others", "--exclude-standard");
  const code = listed.filter((path) => CODE.test(path) && existsSync(join(root, path)));
  const texts = new Map(code.map((path) => [path, readFileSync(join(root, path), "utf8")]));
  return affectedTests(changed, [...listed, ...changed], texts);
}
