/** Finds the files of the suites in the checkout. Node 20, no dependencies. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { LEVELS, mayHaveTests } from "./levels.mjs";
import { filesByProject } from "./projects.mjs";
import { suiteProblems, suitesOf } from "./suites.mjs";

/** @returns {Promise<import("./suites.mjs").TestFile[]>} */
async function systemTestFiles() {
  const listed = await output("git", ["ls-files", "--cached", "--others", "--exclude-standard", "*.test.ts"], {
    cwd: ROOT,
  });
  return listed
    .split("\n")
    .filter((path) => existsSync(join(ROOT, path)))
    .map((path) => ({ path, source: readFileSync(join(ROOT, path), "utf8") }))
    .filter(({ source }) => mayHaveTests(source, "system"));
}

/**
 * @returns {Promise<string>} what was checked
 * @throws {PlainError} a system test would never run in continuous integration, or would run twice
 */
export async function suitesAreComplete() {
  const files = await systemTestFiles();
  const problems = suiteProblems(files);
  if (problems.length > 0) throw new PlainError(`${problems.join("\n")}\nThe suites are in test/run/suites.mjs.`);
  return `${files.length} files`;
}

/**
 * @param {string} name of the gate or a suite
 * @param {Record<string, string>} env
 * @returns {Promise<Map<string, string[]>>} by project
 * @throws {PlainError} no project would run one of them
 */
export async function filesOfSuite(name, env) {
  const paths = (await systemTestFiles())
    .filter((file) => suitesOf(file).includes(name))
    .map(({ path }) => join(ROOT, path));
  const files = await filesByProject(LEVELS.system, paths, env);
  const found = new Set([...files.values()].flat());
  const lost = paths.filter((path) => !found.has(path));
  if (lost.length > 0) throw new PlainError(`No project of vitest.config.ts includes ${lost.join(", ")}.`);
  return files;
}
