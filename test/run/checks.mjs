/**
 * The checks of format, lint, types, layers, unused code, generated files, suites, and paths and commands in the documentation. All of them
 * run even after a failure, so one run shows every problem. No dependencies.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT, toolEnv } from "../../tools/scripts/dependencies.mjs";
import { missingLinks, missingMapPaths } from "../../tools/scripts/map-paths.mjs";
import { pasteProblemsOfPage } from "../../tools/scripts/pasted-commands.mjs";
import { PlainError, startBeside, step } from "../../tools/scripts/steps.mjs";
import { generatedFilesAreCurrent } from "./generated-files.mjs";
import { layersHold } from "./layers.mjs";
import { suitesAreComplete } from "./suite-files.mjs";

/** The types take 2.3 GB, and nearly all of it stays in use, so collecting garbage earlier only costs time. */
const TYPE_CHECKER_ENV = { GOGC: "400", GOMEMLIMIT: "3500MiB" };

function tool(program, args, env = {}) {
  return async () => {
    // Most tools report on standard output, and a failure quotes only standard error.
    await output("sh", ["-c", '"$@" >&2', "sh", program, ...args], { cwd: ROOT, env: { ...toolEnv(), ...env } }).catch(
      ({ message }) => {
        throw new PlainError(message.replace(/.*/, `${program} reported problems:`));
      },
    );
  };
}

/** How code names a page of the manual. */
const PAGE_IN_CODE = "docs/[a-z]+/[a-z/-]+[.]md";
/** Pages whose code spans name files and folders. */
const MAPS = ["architecture", "main-paths", "histories", "find-code", "add-a-feature", "add-a-field"].map(
  (page) => `docs/internals/${page}.md`,
);

async function documentationIsRight() {
  const read = (path) => readFileSync(join(ROOT, path), "utf8");
  const listed = await output("git", ["ls-files", "--cached", "--others", "--exclude-standard", "*.md"], { cwd: ROOT });
  const pages = listed.split("\n").filter((path) => existsSync(join(ROOT, path)));
  // Also those that the product prints.
  const named = await output("git", ["grep", "-hoE", PAGE_IN_CODE, "--", "*.ts", "*.mjs", "*.yaml"], { cwd: ROOT });
  const problems = [
    ...named.split("\n").filter((path) => !existsSync(join(ROOT, path))),
    ...MAPS.flatMap((page) => missingMapPaths(read(page), ROOT).map((path) => `${page} -> ${path}`)),
    ...pages.flatMap((path) => missingLinks(read(path), path, ROOT)),
    ...pages.flatMap((path) => pasteProblemsOfPage(read(path), path)),
  ];
  if (problems.length > 0)
    throw new PlainError(`Broken references or commands in the documentation:\n${problems.join("\n")}`);
  return `${pages.length} pages`;
}

const ANYTHING = /./;
const CODE = /\.(ts|mjs|js|json|jsonc)$/;

/** Each with the files that it checks. The slowest come first. */
const CHECKS = [
  // It reports the errors of the compiler too, and so computes the types only once.
  ["types and typed lint", CODE, tool("oxlint", ["--type-aware", "--type-check"], TYPE_CHECKER_ENV)],
  ["layers", CODE, () => layersHold(ROOT, toolEnv())],
  ["unused code", CODE, tool("knip", ["--cache"])],
  ["format and lint", ANYTHING, tool("biome", ["check", "--error-on-warnings", "."])],
  ["types of browser scripts", CODE, tool("tsc", ["-b", "node/script-types"], TYPE_CHECKER_ENV)],
  ["documentation", ANYTHING, documentationIsRight],
  ["suites", CODE, () => suitesAreComplete(toolEnv())],
];
/** Comes before the others, which read what it may write. */
const GENERATED = [
  "generated files",
  /^(crds|charts|docs|node|operator|test\/docs)\//,
  () => generatedFilesAreCurrent(ROOT, toolEnv()),
];

/** @returns {Promise<string[]>} names of those that failed */
async function run(checks) {
  const failed = [];
  for (let next = checks.shift(); next !== undefined; next = checks.shift()) {
    const [name, , check] = next;
    await step(`check: ${name}`, check).catch((error) => {
      process.stderr.write(`${error.message}\n`);
      failed.push(name);
    });
  }
  return failed;
}

/**
 * @param {string[]} changed only checks that these files affect run; all of them if it is empty
 * @throws {PlainError} some failed, and have printed why
 */
export async function runChecks(changed) {
  const isConcerned = ([, concerns]) => changed.length === 0 || changed.some((path) => concerns.test(path));
  const failed = await startBeside(() => run([GENERATED].filter(isConcerned)));
  // Two at a time: some of them use only one core.
  const checks = CHECKS.filter(isConcerned);
  const lanes = await Promise.all([startBeside(() => run(checks)), startBeside(() => run(checks))]);
  failed.push(...lanes.flat());
  if (failed.length > 0) throw new PlainError(`Failed checks: ${failed.join(", ")}`);
}
