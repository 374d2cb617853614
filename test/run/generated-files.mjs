/** Checks that the committed generated files are up to date, and marked in `.gitattributes`. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { locked } from "../../tools/scripts/lock.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { FEWER_COLLECTIONS } from "./engine-flags.mjs";

const GENERATOR = "test/docs/write-pages.ts";
/** Where it writes. */
const FOLDERS = ["crds", "charts", "deploy", "docs", "node/src/client"];

/** Content hashes of every YAML, JSON, Markdown and generated TypeScript file in `FOLDERS`. */
function snapshot(root) {
  const hashes = new Map();
  for (const folder of FOLDERS) {
    for (const entry of readdirSync(join(root, folder), { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath ?? entry.path, entry.name);
      if (!entry.isFile() || path.includes("node_modules") || !/\.(ya?ml|json|md|generated\.ts)$/.test(path)) continue;
      hashes.set(path, createHash("sha256").update(readFileSync(path)).digest("hex"));
    }
  }
  return hashes;
}

async function checkMarked(root, paths) {
  const lines = (await output("git", ["check-attr", "linguist-generated", "--", ...paths], { cwd: root })).split("\n");
  const unmarked = paths.filter((path) => !lines.includes(`${path}: linguist-generated: set`));
  if (unmarked.length > 0)
    throw new PlainError(`Mark these files as generated in .gitattributes: ${unmarked.join(", ")}`);
}

/** @throws {PlainError} a file is not marked, or it changed and now has its new content, to be reviewed and committed */
export async function generatedFilesAreCurrent(root, env) {
  if (!existsSync(join(root, GENERATOR))) throw new PlainError(`${GENERATOR} does not exist.`);
  const before = snapshot(root);
  // The generator starts a node. The tests reuse its bundle, and the modules that it has compiled with their flags.
  await locked("bundle of the node", () => output("node", ["build/programs.mjs", "node"], { cwd: root, env }));
  const reused = { ARCHIVE_TEST_BUNDLE: "1", NODE_COMPILE_CACHE: join(CACHE, "compiled") };
  const written = await output("node", [...FEWER_COLLECTIONS, GENERATOR], { cwd: root, env: { ...env, ...reused } });
  const after = snapshot(root);
  const changed = [...after]
    .filter(([path, hash]) => before.get(path) !== hash)
    .map(([path]) => path.slice(root.length));
  if (changed.length > 0) throw new PlainError(`Regenerated outdated files; commit them: ${changed.join(", ")}`);
  await checkMarked(root, written.trim().split("\n"));
}
