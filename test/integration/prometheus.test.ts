/**
 * The chart's alerts and dashboards in a real Prometheus, which scrapes a real operator and real archives with the labels
 * of their ServiceMonitors. The tests build on each other.
 *
 * @module-tag system
 */
import { beforeAll, describe, expect, test } from "vitest";
import { ARCHIVES_DASHBOARD, type Filter, OPERATOR_DASHBOARD, queriesOf, withFilter } from "../alerts/dashboards.ts";
import { DEADLINE_MS } from "../alerts/deadline.ts";
import { type MonitoredCluster, startMonitoredCluster } from "../alerts/monitored-cluster.ts";
import type { OperatorPod } from "../alerts/operator-pod.ts";
import { type Prometheus, startPrometheus } from "../alerts/prometheus.ts";
import { type Rule, renderedRules } from "../alerts/promtool.ts";
import { type ScenarioNamespace, scenarioNamespace } from "../alerts/scenario-namespace.ts";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { OPERATOR_NAMESPACE } from "../testkit/operator/operator-installation.ts";
import { s3Bucket } from "../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { startWebsite } from "../testkit/servers/website.ts";
import { canMount } from "../testkit/volumes/small-volume.ts";

/** On a busy machine a scrape can time out, and its series are then missing until the next one. */
const POLL = { timeout: 120_000, interval: 1_000 };
const FILE = sampleFile({ name: "first", pages: 1 });
const onlyAt = (name: string) => ({ matchLabels: { name } });

describe.skipIf(!canMount() || S3_PROGRAM === undefined)("in Prometheus (needs root and micromamba)", () => {
  let cluster: MonitoredCluster;
  let leader: OperatorPod;
  let place: ScenarioNamespace;
  let prometheus: Prometheus;
  let rules: readonly Rule[];

  beforeAll(async () => {
    await using stack = new AsyncDisposableStack();
    const kept = async <T extends AsyncDisposable>(starting: Promise<T>) => stack.use(await starting);
    const starting = [kept(s3Bucket()), kept(startWebsite({ "/": "<p>a page</p>" }))] as const;
    cluster = await kept(startMonitoredCluster());
    // The namespace goes with the cluster.
    [place, leader, rules] = await Promise.all([
      scenarioNamespace(cluster),
      kept(cluster.install(OPERATOR_NAMESPACE, "elected")),
      renderedRules(OPERATOR_NAMESPACE),
    ]);
    const [bucket, site] = await Promise.all(starting);
    await place.secretFrom("bucket", bucket.secrets.all);
    const s3 = { endpoint: bucket.endpoint, bucket: bucket.name, credentialsRef: { name: "bucket" } };
    await place.trust("alpha", "beta");
    await place.trust("beta", "alpha");
    await place.objects.policy("copies", {
      nodeSelector: onlyAt("beta"),
      peerSelector: onlyAt("alpha"),
      interval: "10s",
    });
    await Promise.all([
      place.archive("alpha", {
        collections: [
          { name: "default", access: "Public", copies: { minCopies: 2 }, quota: String(FILE.bytes.length) },
        ],
        storage: { objectStore: s3 },
        backup: { destinationRef: { name: "bucket" } },
        ingest: [{ name: "incoming", s3: { ...s3, prefix: "incoming/" } }],
      }),
      place.archive("beta", { crawl: [{ name: "site", seeds: [`${site.url}/`] }] }),
      place.archive("asleep", { replicas: 0 }),
    ]);
    prometheus = await kept(startPrometheus(await cluster.targets(place.namespace), rules));
    await place.upload("alpha", FILE);
    await place.objects.crawl("refused", { nodes: [{ name: "alpha" }], collection: "default", seeds: [site.url] });
    await place.objects.collection("refused", { nodeRef: { name: "alpha" }, access: "Public" });
    const started = stack.move();
    return () => started.disposeAsync();
  }, DEADLINE_MS);

  const valuesOf = async (expression: string, label: string) =>
    [...new Set((await prometheus.query(expression)).map(({ metric }) => metric[label] ?? ""))].sort();

  /** Panels of problems hide values of 0. Without that filter, they have values while all is well. */
  const seriesOf = async (expression: string) =>
    (await prometheus.query(expression.replace(/ > 0$/, ""))).filter(({ value }) => value[1] !== "NaN");

  test("each query of the dashboards has a value, and the labels of its legend", async () => {
    await using beta = await place.api("beta");
    const emptyQueries = async () => {
      // Rates need activity between two scrapes. With a prefix, the peer is asked even if its summary lacks the word.
      await beta.search(`${FILE.word}*`);
      await place.nudge("alpha");
      cluster.hurry();
      const empty: string[] = [];
      for (const { expr, legendFormat = "" } of [ARCHIVES_DASHBOARD, OPERATOR_DASHBOARD].flatMap((one) =>
        queriesOf(one),
      )) {
        const labels = [...legendFormat.matchAll(/\{\{(\w+)\}\}/g)].map(([, name = ""]) => name);
        if (!(await seriesOf(expr)).some(({ metric }) => labels.every((name) => name in metric))) empty.push(expr);
      }
      return empty;
    };
    // So that there is an unhealthy archive, without a further pod.
    await place.create("stuck", { storage: { size: "1Gi" }, tls: { secretRef: { name: "missing" } } });
    await expect.poll(emptyQueries, POLL).toEqual([]);
  });

  test("Prometheus has renamed no label", async () => {
    const names = (await prometheus.query('{__name__=~".+"}')).flatMap(({ metric }) => Object.keys(metric));
    expect([...new Set(names)].filter((name) => name.startsWith("exported_"))).toEqual([]);
  });

  test("the filter offers the namespaces and archives, and applies to each panel", async () => {
    const { namespace } = place;
    const offered = async (name: string, filter: Filter) => {
      const { query = "", regex = "" } = ARCHIVES_DASHBOARD.templating.list.find((one) => one.name === name) ?? {};
      const [, selector = "", label = ""] = /^label_values\((.+), (\w+)\)$/.exec(withFilter(query, filter)) ?? [];
      return new Set((await valuesOf(selector, label)).map((value) => new RegExp(regex.slice(1, -1)).exec(value)?.[1]));
    };
    await expect.poll(() => offered("namespace", {}), POLL).toEqual(new Set([namespace]));
    await expect
      .poll(() => offered("archive", { namespace: [namespace] }), POLL)
      .toEqual(new Set(["alpha", "asleep", "beta", "stuck"]));
    for (const filter of [{ namespace: ["another"] }, { archive: ["another", "alph"] }]) {
      for (const { expr } of queriesOf(ARCHIVES_DASHBOARD, filter)) expect(await seriesOf(expr), expr).toEqual([]);
    }
    const [states, ...figures] = queriesOf(
      { panels: ARCHIVES_DASHBOARD.panels.slice(0, 1) },
      { archive: ["alpha", "asleep"] },
    );
    await expect.poll(() => valuesOf(states?.expr ?? "", "state"), POLL).toEqual(["Hibernated", "Ready"]);
    // Grafana joins the columns of the table by this label.
    for (const { expr } of figures)
      await expect.poll(() => valuesOf(expr, "node"), { ...POLL, message: expr }).toEqual([`${namespace}/alpha`]);
  });

  test("each alert is evaluated, over metrics and labels that exist", async () => {
    expect((await prometheus.rules()).map(({ name, health, lastError }) => [name, lastError ?? health])).toEqual(
      rules.map(({ alert }) => [alert, "ok"]),
    );
    const selectors = rules.flatMap(({ expr }) => [
      ...expr.matchAll(/\b((?:archivestream|controller_runtime|leader_election|nodejs)_\w+)(?:\{([^}]*)\})?/g),
    ]);
    for (const [, metric, matchers = ""] of selectors) {
      const labels = [...matchers.matchAll(/(\w+)[=!]~?=?"/g)].map(([, name]) => `${name}!=""`);
      const selector = `${metric}{${labels.join(",")}}`;
      await expect.poll(() => prometheus.query(selector), { ...POLL, message: selector }).not.toEqual([]);
    }
  });

  test("alerts and panels about controllers cover all of them", async () => {
    const texts = [...rules, ...queriesOf(OPERATOR_DASHBOARD)].map(({ expr }) => expr).join("\n");
    const lists = new Set(texts.match(/(?<=controller=~")[^"]+/g));
    await expect
      .poll(async () => [await valuesOf("workqueue_depth", "controller")], POLL)
      .toEqual([...lists].map((list) => list.split("|").sort()));
  });

  test("faults start their alerts, unless the archive is hibernated or suspended", async () => {
    const { namespace } = place;
    const critical = async () =>
      (await prometheus.query('ALERTS{severity="critical",node!~".*/stuck"}'))
        .map(({ metric }) => [metric["alertname"], metric["namespace"], metric["node"]].join(" ").trim())
        .sort();
    await expect.poll(critical, POLL).toEqual([]);
    await expect
      .poll(() => valuesOf(`ALERTS{namespace="${namespace}"}`, "alertname"), POLL)
      .toEqual(
        expect.arrayContaining(["ArchiveQuotaNearlyFull", "ArchiveCrawlUnhealthy", "ArchiveCollectionNotReady"]),
      );

    const [alpha, beta] = [place.pod("alpha-0"), place.pod("beta-0")];
    alpha.isDown = beta.isDown = true;
    await Promise.all([alpha.stop(), beta.stop()]);
    await expect
      .poll(critical, POLL)
      .toEqual(["alpha", "beta"].map((name) => `ArchiveDown ${namespace} ${namespace}/${name}`));
    await place.change("alpha", { suspend: true });
    await place.change("beta", { replicas: 0 });
    await place.objects.peer("later", { nodeID: "a".repeat(64), nodeSelector: onlyAt("beta") });
    const lag = `archivestream_trust_sequence{node="${namespace}/beta"} > archivestream_trust_observed_sequence`;
    await expect.poll(() => prometheus.query(lag), POLL).not.toEqual([]);
    await leader[Symbol.asyncDispose]();
    await expect.poll(critical, POLL).toEqual(["ArchiveOperatorDown"]);
  });
});
