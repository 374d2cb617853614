/** Evaluates the chart's rules over recorded scrapes, in the engine of Prometheus. */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { stringify } from "yaml";
import { prometheusPrograms } from "../../tools/cluster/prometheus-programs.mjs";
import { type Manifest, renderIn } from "../testkit/api-server/chart.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import type { Samples } from "./scrape.ts";

/** Each call of `prometheusPrograms` takes a lock. */
let programs: ReturnType<typeof prometheusPrograms> | undefined;

export interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly annotations: Readonly<Record<string, string>>;
}

/** A scrape that is repeated once a minute. */
export interface Period {
  readonly samples: Samples;
  readonly minutes: number;
}

export interface Expectation {
  readonly query: string;
  /** How many series the query returns at the end of the last period. */
  readonly series: number;
}

/** The alerts as the chart renders them for an installation in this namespace. */
export async function renderedRules(namespace: string): Promise<readonly Rule[]> {
  const manifests = await renderIn(namespace, ["metrics.alerts.enabled=true"]);
  const { spec } = manifests.find(({ kind }) => kind === "PrometheusRule") as Manifest & {
    readonly spec: { readonly groups: readonly { readonly rules: readonly Rule[] }[] };
  };
  return spec.groups.flatMap(({ rules }) => rules);
}

/** The samples of the metrics that these expressions name. Others would only take time. */
export function samplesFor(expressions: readonly string[], samples: Samples): Samples {
  const names = new Set(expressions.join(" ").match(/\w+/g));
  return new Map([...samples].filter(([series]) => names.has(series.slice(0, series.indexOf("{")))));
}

/** @returns the report of promtool if an expectation is not met */
export async function unmet(
  rules: readonly Rule[],
  periods: readonly Period[],
  expectations: readonly Expectation[],
): Promise<string | undefined> {
  const names = new Set(periods.flatMap(({ samples }) => [...samples.keys()]));
  const lastMinute = periods.reduce((sum, { minutes }) => sum + minutes, -1);
  const test = {
    interval: "1m",
    input_series: [...names].map((series) => ({ series, values: valuesOf(series, periods) })),
    promql_expr_test: expectations.map(({ query, series }) => ({
      expr: `count(${query}) or vector(0)`,
      eval_time: `${lastMinute}m`,
      exp_samples: [{ labels: "{}", value: series }],
    })),
  };
  return failureOf({ rules, tests: [test] });
}

interface Suite {
  /** Each test evaluates all of them. */
  readonly rules: readonly Rule[];
  readonly tests: readonly object[];
}

/** Runs `promtool test rules`. @returns its report if a test fails */
export async function failureOf(...suites: readonly Suite[]): Promise<string | undefined> {
  await using folder = await tempDir("alerts");
  const write = (name: string, content: object) => writeFile(join(folder.path, name), stringify(content));
  for (const [at, { rules, tests }] of suites.entries()) {
    await write(`rules-${at}.yaml`, { groups: [{ name: "archive-operator", rules }] });
    await write(`tests-${at}.yaml`, { rule_files: [`rules-${at}.yaml`], evaluation_interval: "1m", tests });
  }
  return await promtool(["test", "rules", ...suites.map((_suite, at) => `tests-${at}.yaml`)], folder.path);
}

/** Runs `promtool check rules`. @returns its report if it finds a mistake */
export async function mistakesIn(ruleFile: string): Promise<string | undefined> {
  await using folder = await tempDir("alerts");
  await writeFile(join(folder.path, "rules.yaml"), ruleFile);
  return await promtool(["check", "rules", "--lint-fatal", "rules.yaml"], folder.path);
}

async function promtool(args: readonly string[], cwd: string): Promise<string | undefined> {
  programs ??= prometheusPrograms();
  return promisify(execFile)((await programs).promtool, args, { cwd }).then(
    () => undefined,
    (error: Error & { readonly stdout: string }) => `${error.message}${error.stdout}`,
  );
}

/** Prometheus marks a series as stale when a scrape lacks it. */
function valuesOf(series: string, periods: readonly Period[]): string {
  const values = periods.flatMap(({ samples, minutes }) => Array<string>(minutes).fill(samples.get(series) ?? "stale"));
  return values.join(" ");
}
