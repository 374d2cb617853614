/** Skips a build whose inputs are unchanged. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../", import.meta.url));
/** In the folder of a build: its output files, and the digests of its inputs. */
export const LIST = "build.json";

/**
 * @param {string} folder that the build writes to
 * @param {() => Promise<{readonly inputs: readonly string[], readonly files: readonly string[]}>} build resolves with the paths of its
 *   inputs, and the names of its output files
 */
export async function buildOnce(folder, build) {
  const list = join(folder, LIST);
  if (existsSync(list) && isCurrent(JSON.parse(readFileSync(list, "utf8")).digests)) return;
  const { inputs, files } = await build();
  const ours = inputs.map((path) => relative(ROOT, path)).filter((path) => !path.includes("node_modules/"));
  const beside = readdirSync(dirname(fileURLToPath(import.meta.url)), { withFileTypes: true });
  const tools = beside.filter((entry) => entry.isFile()).map(({ name }) => `build/${name}`);
  // The lock file stands in for the dependencies.
  const digests = [...ours, ...tools, "package-lock.json"].map((path) => [path, digestOf(path)]);
  writeFileSync(list, JSON.stringify({ files, digests: Object.fromEntries(digests) }));
}

function isCurrent(digests) {
  return Object.entries(digests).every(([path, digest]) => existsSync(join(ROOT, path)) && digestOf(path) === digest);
}

function digestOf(path) {
  return createHash("sha256")
    .update(readFileSync(join(ROOT, path)))
    .digest("hex")
    .slice(0, 16);
}
