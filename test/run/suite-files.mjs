/** Finds the files of the suites in the checkout. No dependencies. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { LEVELS } from "./levels.mjs";
import { filesByProject } from "./projects.mjs";
import { hasSystemTests, suiteProblems, suitesOf } from "./suites.mjs";

/** @typedef {import("./suites.mjs").TestFile} TestFile */

/** @returns {Promise<TestFile[]>} */
async function testFiles() {
  const listed = await output("git", ["ls-files", "--cached", "--others", "--exclude-standard", "*.test.ts"], {
    cwd: ROOT,
  });
  return listed
    .split("\n")
    .filter((path) => existsSync(join(ROOT, path)))
    .map((path) => ({ path, source: readFileSync(join(ROOT, path), "utf8") }));
}

/**
 * @param {TestFile[]} files with system tests
 * @param {Record<string, string>} env
 * @returns {Promise<Map<string, string[]>>}
 * @throws {PlainError} no project would run one of them
 */
async function inProjects(files, env) {
  const paths = files.map(({ path }) => join(ROOT, path));
  const byProject = await filesByProject(LEVELS.system, paths, env);
  const found = new Set([...byProject.values()].flat());
  const lost = paths.filter((path) => !found.has(path));
  if (lost.length > 0) throw new PlainError(`No project of vitest.config.ts includes ${lost.join(", ")}.`);
  return byProject;
}

/**
 * @param {Record<string, string>} env
 * @returns {Promise<string>} what was checked
 * @throws {PlainError} a system test would never run in continuous integration, or would run twice
 */
export async function suitesAreComplete(env) {
  const files = await testFiles();
  const problems = suiteProblems(files);
  if (problems.length > 0) throw new PlainError(`${problems.join("\n")}\nThe suites are in test/run/suites.mjs.`);
  const system = files.filter(hasSystemTests);
  await inProjects(system, env);
  return `${system.length} files`;
}

/**
 * @param {string} name of the gate or a suite
 * @param {Record<string, string>} env
 * @returns {Promise<Map<string, string[]>>} by project
 */
export async function filesOfSuite(name, env) {
  const files = (await testFiles()).filter((file) => hasSystemTests(file) && suitesOf(file).includes(name));
  return await inProjects(files, env);
}
