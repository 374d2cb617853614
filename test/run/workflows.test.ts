/** Finds the mistakes in the GitHub workflows that actionlint cannot know, and that would otherwise show only on GitHub. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { LEVELS, projectsOf } from "./levels.mjs";

interface Step {
  readonly uses?: string;
  readonly run?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, unknown>>;
}

interface Job {
  readonly "runs-on"?: string;
  readonly "timeout-minutes"?: number;
  readonly strategy?: { readonly matrix: Readonly<Record<string, unknown>> };
  readonly steps?: readonly Step[];
}

interface Workflow {
  readonly permissions?: unknown;
  readonly jobs: Readonly<Record<string, Job>>;
}

const read = (...path: readonly string[]): unknown => parse(readFileSync(join(ROOT, ...path), "utf8"));
const workflowOf = (file: string) => read(".github/workflows", file) as Workflow;

const FILES = readdirSync(join(ROOT, ".github/workflows"));
const JOBS = FILES.flatMap((file) =>
  Object.entries(workflowOf(file).jobs).map(([name, job]) => [`${file}: ${name}`, job] as const),
);
const { scripts: SCRIPTS } = read("package.json") as { readonly scripts: Readonly<Record<string, string>> };
/** Of GitHub's hosted runners. */
const MAX_JOB_MINUTES = 360;

/** Those in `.mjs` files install what they need. */
const installsItself = (script: string) => /^node \S+\.mjs\b/.test(SCRIPTS[script] ?? "");

function scriptsWithoutDependencies(steps: readonly Step[]): string[] {
  const [beforeInstall = ""] = steps
    .map(({ run }) => run)
    .join("\n")
    .split(/\bnpm (?:ci|install)\b/);
  return [...beforeInstall.matchAll(/\bnpm run (\S+)/g)]
    .map(([, script = ""]) => script)
    .filter((script) => !installsItself(script));
}

/** With the steps of this repository's own actions. */
function allSteps(steps: readonly Step[]): Step[] {
  return steps.flatMap((step) => {
    if (step.uses?.startsWith("./") !== true) return [step];
    return (read(step.uses, "action.yaml") as { readonly runs: { readonly steps: Step[] } }).runs.steps;
  });
}

test.each([
  [["npm run docs"], ["docs"]],
  [["as-root npm run release -- --registry x", "npm ci"], ["release"]],
  [["npm run misspelt"], ["misspelt"]],
  [["npm ci", "npm run docs"], []],
  [["npm run test:full -- unit"], []],
])("the commands %j lack the dependencies of %j", (commands, expected) => {
  expect(scriptsWithoutDependencies(commands.map((run) => ({ run })))).toEqual(expected);
});

test.each(FILES)("%s gives its jobs no permission by default", (file) => {
  expect(workflowOf(file).permissions).toEqual({});
});

describe.each(JOBS.filter(([, job]) => job.steps !== undefined))("%s", (_name, job) => {
  const steps = allSteps(job.steps ?? []);

  test("installs the dependencies before a script needs them", () => {
    expect(scriptsWithoutDependencies(steps)).toEqual([]);
  });

  test("has a timeout that GitHub allows", () => {
    expect(job["timeout-minutes"]).toBeLessThanOrEqual(MAX_JOB_MINUTES);
  });

  test("names actions by commit", () => {
    expect(steps.filter(({ uses }) => uses !== undefined && !/@[0-9a-f]{40}$/.test(uses))).toEqual([]);
  });

  test("leaves no token in the checkout", () => {
    const checkouts = steps.filter(({ uses }) => uses?.startsWith("actions/checkout@"));
    expect(checkouts.filter((step) => step.with?.["persist-credentials"] !== false)).toEqual([]);
  });

  test("fails on Linux if a test lacks a tool", () => {
    const onLinux = job["runs-on"]?.startsWith("ubuntu") ? steps : [];
    const tests = onLinux.filter(({ run = "" }) => /\bnpm (run )?test\b/.test(run));
    expect(tests.filter(({ env }) => env?.["ARCHIVE_TEST_COMPLETE"] !== "1")).toEqual([]);
  });
});

test("a release runs every project of test:full", () => {
  expect(workflowOf("release.yaml").jobs["full"]?.strategy?.matrix["project"]).toEqual(projectsOf(LEVELS.full));
});
