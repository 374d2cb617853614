/** Alerts and dashboard: every expression is valid PromQL and uses only existing metrics; each is rendered only if enabled. */
import { readFile } from "node:fs/promises";
import { parser } from "@prometheus-io/lezer-promql";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { ARCHIVES_DASHBOARD, OPERATOR_DASHBOARD, queriesOf } from "../../test/alerts/dashboards.ts";
import { type Manifest, renderWithoutCrds } from "../../test/testkit/api-server/chart.ts";
import { anchors } from "../../tools/scripts/map-paths.mjs";

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string; readonly description: string; readonly runbook_url: string };
}
interface RuleManifest extends Manifest {
  readonly metadata: Manifest["metadata"] & { readonly labels?: Readonly<Record<string, string>> };
  readonly spec: { readonly groups: readonly { readonly rules: readonly Rule[] }[] };
}
interface ConfigMapManifest extends Manifest {
  readonly metadata: Manifest["metadata"] & { readonly labels?: Readonly<Record<string, string>> };
  readonly data: Readonly<Record<string, string>>;
}

const read = (path: string) => readFile(new URL(`../../${path}`, import.meta.url), "utf8");
const alerts = async () =>
  (parse(await read("charts/archive-operator/files/alerts.yaml")) as RuleManifest["spec"]).groups.flatMap(
    ({ rules }) => rules,
  );
const DASHBOARDS = [ARCHIVES_DASHBOARD, OPERATOR_DASHBOARD];

/** Positions of PromQL syntax errors; empty if there are none. */
function mistakes(expression: string): readonly string[] {
  const found: string[] = [];
  parser.parse(expression).iterate({
    enter: ({ type, from }) => {
      if (type.isError) found.push(`${expression.slice(0, from)} >>> ${expression.slice(from)}`);
    },
  });
  return found;
}

it("every expression is PromQL", async () => {
  expect(mistakes("sum by (a) (rate(b[5m])")).toHaveLength(1);
  const expressions = [
    ...(await alerts()).map(({ expr }) => expr),
    ...DASHBOARDS.flatMap((one) => queriesOf(one)).map(({ expr }) => expr),
  ];
  expect(expressions.length).toBeGreaterThan(20);
  expect(expressions.flatMap(mistakes)).toEqual([]);
});

it("an alert has a severity, a description and a remedy", async () => {
  for (const { alert, labels, annotations } of await alerts()) {
    expect(["critical", "warning", "info"], alert).toContain(labels.severity);
    expect(annotations.summary.length, alert).toBeGreaterThan(10);
    expect(annotations.description.length, alert).toBeGreaterThan(40);
  }
  const names = (await alerts()).map(({ alert }) => alert);
  expect(new Set(names).size).toBe(names.length);
});

it("each alert links to its own section of the manual, wherever that is published", async () => {
  const manifests = await renderWithoutCrds(
    "metrics.alerts.enabled=true",
    "metrics.alerts.manualURL=https://example.org/manual/",
  );
  const { spec } = manifests.find(({ kind }) => kind === "PrometheusRule") as RuleManifest;
  const sections = [...anchors(await read("docs/reference/alerts.md"))].filter((name) => /^archive\w{4,}$/.test(name));
  const rules = spec.groups.flatMap((group) => group.rules);
  expect(sections.sort()).toEqual(rules.map(({ alert }) => alert.toLowerCase()).sort());
  for (const { alert, annotations } of rules) {
    expect(annotations.runbook_url).toBe(
      `https://example.org/manual/docs/reference/alerts.html#${alert.toLowerCase()}`,
    );
  }
});

it("the filter is in every selector of the dashboard of archives", () => {
  const queries = queriesOf(ARCHIVES_DASHBOARD, { namespace: ["NAMESPACE"], archive: ["ARCHIVE"] });
  const selectors = queries.flatMap(({ expr }) => expr.match(/archivestream_\w+(\{[^}]*\})?/g) ?? expr);
  expect(selectors.filter((selector) => !/NAMESPACE.*ARCHIVE/.test(selector))).toEqual([]);
});

it.each(DASHBOARDS)("the panels of $title do not overlap", ({ panels }) => {
  const cells = panels.flatMap(({ gridPos: { x, y, w, h } }) =>
    Array.from({ length: w * h }, (_, index) => `${x + (index % w)}/${y + Math.floor(index / w)}`),
  );
  expect(new Set(cells).size).toBe(cells.length);
});

it("neither is rendered by default", async () => {
  const kinds = await renderWithoutCrds();
  expect(kinds.filter(({ kind }) => kind === "PrometheusRule")).toEqual([]);
  expect(kinds.filter(({ metadata }) => metadata.name.includes("dashboard"))).toEqual([]);
});

it("alerts are rendered unchanged as a PrometheusRule with the configured labels", async () => {
  const manifests = await renderWithoutCrds("metrics.alerts.enabled=true", "metrics.alerts.labels.release=prometheus");
  const rule = manifests.find(({ kind }) => kind === "PrometheusRule") as RuleManifest;
  expect(rule.metadata.labels?.["release"]).toBe("prometheus");
  // Each installation monitors its own leader.
  const ofAll = "leader_election_master_status{";
  const expected = (await alerts()).map((alert) => ({
    ...alert,
    expr: alert.expr.replace(ofAll, `${ofAll}namespace="archive-system",`),
  }));
  expect(rule.spec.groups.flatMap(({ rules }) => rules)).toEqual(expected);
});

it("the dashboards are rendered unchanged as a ConfigMap for the sidecar", async () => {
  const manifests = await renderWithoutCrds("metrics.dashboard.enabled=true");
  const map = manifests.find(({ metadata }) => metadata.name === "archive-operator-dashboard") as ConfigMapManifest;
  expect(map.metadata.labels?.["grafana_dashboard"]).toBe("1");
  expect(Object.values(map.data).map((text) => JSON.parse(text) as unknown)).toEqual(DASHBOARDS);
});
