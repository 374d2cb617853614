/**
 * The thresholds and durations of the alerts, with hand-written series. `test/alerts` causes the real faults, in
 * `npm run test:full`.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { stringify } from "yaml";
import { failureOf, mistakesIn, renderedRules } from "../../test/alerts/promtool.ts";
import { SCENARIOS } from "../../test/alerts/scenarios/all.ts";
import { render } from "../../test/testkit/api-server/chart.ts";

interface Case {
  /** Series and their values, one a minute, as promtool writes them. */
  readonly fault: Readonly<Record<string, string>>;
  /** The same while nothing is wrong. */
  readonly healthy: Readonly<Record<string, string>>;
  /** Minutes after which the alert fires. */
  readonly after: number;
}

const OPERATOR = 'pod="operator-0",namespace="archive-system"';
const POD = 'pod="alpha-0",namespace="archives"';
const trouble = (type: string, after: number): Case => ({
  fault: { [`archivestream_node_trouble{node="archives/alpha",type="${type}",${OPERATOR}}`]: "1x300" },
  healthy: { [`archivestream_node_trouble{node="archives/alpha",type="Other",${OPERATOR}}`]: "1x300" },
  after,
});
const over = (series: string, fault: string, healthy: string, after: number): Case => ({
  fault: { [series]: fault },
  healthy: { [series]: healthy },
  after,
});
const ofObject = (kind: string, type: string) =>
  `archivestream_object_trouble{kind="${kind}",object="archives/one",node="archives/alpha",type="${type}",${OPERATOR}}`;
const unready = (kind: string, after: number): Case => ({
  fault: { [ofObject(kind, "Ready")]: "1x90" },
  healthy: { [ofObject("Other", "Ready")]: "1x90" },
  after,
});
const failingPeers = (reason: string) => ofObject("SyncPolicy", "PeersFailing").replace("{", `{reason="${reason}",`);
const rollout = (state: string, reason: string) =>
  `archivestream_rollout_archives{wave="canary",state="${state}",reason="${reason}",${OPERATOR}}`;
const inState = (state: string) => `archivestream_node_info{node="archives/alpha",state="${state}",${OPERATOR}}`;
const requests = (code: string, failed: string) => ({
  [`archivestream_http_failures_total{code="${code}",${POD}}`]: failed,
  [`archivestream_http_request_duration_seconds_count{listener="web",${POD}}`]: "0+100x60",
  [`archivestream_http_request_duration_seconds_count{listener="metrics",${POD}}`]: "0+100x60",
});
const leader = (namespace: string) =>
  `leader_election_master_status{name="archive-operator",pod="operator-0",namespace="${namespace}"}`;
const volume = (state: string) => `archivestream_volume_bytes{state="${state}",${POD}}`;
const missing = (reason: string) => `archivestream_sync_missing_files{reason="${reason}",${POD}}`;
const collection = (metric: string) => `archivestream_node_collection_${metric}{collection="news",${POD}}`;
const problems = (code: string, severity: string) =>
  `archivestream_node_problems{code="${code}",severity="${severity}",${POD}}`;
const controller = (metric: string, name: string) => `${metric}{controller="${name}",${OPERATOR}}`;
const reconciles = (failed: string, all: string) => ({
  [controller("controller_runtime_reconcile_errors_total", "archive-node")]: failed,
  [controller("controller_runtime_reconcile_total", "archive-node")]: all,
});

const CASES: Readonly<Record<string, Case>> = {
  // Another installation of the operator, which has a leader, does not hide that this one has none.
  ArchiveOperatorDown: {
    fault: { [leader("archive-system")]: "0x60", [leader("another")]: "1x60" },
    healthy: { [leader("archive-system")]: "1x60", [leader("another")]: "0x60" },
    after: 6,
  },
  // A restart of four minutes is no fault.
  ArchiveDown: {
    fault: { [inState("Down")]: "1x60" },
    healthy: {
      [inState("Down")]: "_ _ 1x4",
      ...Object.fromEntries(["Hibernated", "Suspended", "New", "NotReady"].map((state) => [inState(state), "1x60"])),
    },
    after: 6,
  },
  ArchiveHttpErrors: {
    fault: requests("internal", "0+6x60"),
    healthy: { ...requests("internal", "0+4x60"), ...requests("quota-reached", "0+50x60") },
    after: 12,
  },
  ArchiveQuotaNearlyFull: over(collection("quota_used_ratio"), "0.91x60", "0.89x60", 16),
  ArchivePeerUnhealthy: unready("FederationPeer", 61),
  ArchiveSyncPolicyNotReady: unready("SyncPolicy", 61),
  ArchiveSyncPolicyStale: {
    fault: { [failingPeers("Stale")]: "1x60" },
    healthy: { [failingPeers("Failing")]: "1x60", [ofObject("SyncPolicy", "Ready")]: "1x60" },
    after: 16,
  },
  ArchiveCollectionNotReady: unready("ArchiveCollection", 16),
  ArchiveCrawlUnhealthy: unready("Crawl", 31),
  ArchiveOperatorsOfOneClass: over(`archivestream_rival_operators{${OPERATOR}}`, "1x60", "0x60", 3),
  ArchiveRolloutStopped: {
    fault: { [rollout("Failed", "")]: "1x60" },
    healthy: { [rollout("Failed", "")]: "0x60", [rollout("Waiting", "RolloutPaused")]: "9x60" },
    after: 6,
  },
  ArchiveNodesStalled: trouble("Stalled", 11),
  ArchiveNodesUnavailable: trouble("Available", 11),
  ArchiveNodesNotReady: trouble("Ready", 31),
  ArchiveCertificatesInvalid: trouble("CertificateValid", 16),
  ArchiveBackupFailed: trouble("BackupHealthy", 181),
  ArchiveObjectStoreFailed: trouble("ObjectStoreHealthy", 16),
  ArchiveRedisUnhealthy: trouble("RedisHealthy", 6),
  ArchiveOpenSearchFailed: trouble("OpenSearchHealthy", 11),
  ArchiveReplicasNotFollowing: trouble("ReplicasSynced", 16),
  ArchiveGroupUnhealthy: {
    fault: { [ofObject("FederationGroup", "CopiesSufficient")]: "1x300" },
    healthy: { [ofObject("FederationGroup", "DecisionPending")]: "1x300" },
    after: 61,
  },
  ArchiveVolumeNearlyFull: {
    fault: { [volume("free")]: "9x60", [volume("used")]: "91x60" },
    healthy: { [volume("free")]: "11x60", [volume("used")]: "89x60" },
    after: 16,
  },
  ArchiveTrustLagging: {
    fault: {
      [`archivestream_trust_sequence{node="archives/alpha",${OPERATOR}}`]: "5x60",
      [`archivestream_trust_observed_sequence{node="archives/alpha",${OPERATOR}}`]: "4x60",
    },
    healthy: {
      [`archivestream_trust_sequence{node="archives/alpha",${OPERATOR}}`]: "5x60",
      [`archivestream_trust_observed_sequence{node="archives/alpha",${OPERATOR}}`]: "5x60",
    },
    after: 11,
  },
  ArchivePeersWaitForApproval: over(
    `archivestream_peers{origin="Discovered",admission="Pending",ready="False",${OPERATOR}}`,
    "1x120",
    "0x120",
    61,
  ),
  ArchivePeerIsNotWhoItShouldBe: over(
    `archivestream_handshakes_total{direction="out",result="pin_mismatch",${POD}}`,
    "0 0 1 2 3 4 5 6",
    "0x10",
    7,
  ),
  ArchiveFilesNotCopied: over(missing("refused"), "3x60", "0x60", 31),
  ArchiveFilesDamaged: over(`archivestream_damaged_files{${POD}}`, "1x60", "0x60", 6),
  // Where files arrive all the time, some wait for their next copy at any moment.
  ArchiveCopiesTooFew: {
    fault: { [`archivestream_sync_late_copies{${POD}}`]: "3x60", [missing("standing-by")]: "3x60" },
    healthy: { [`archivestream_sync_late_copies{${POD}}`]: "0x60", [missing("standing-by")]: "3x60" },
    after: 16,
  },
  // Without enough holders, the next alert applies instead.
  ArchiveCollectionAtRisk: {
    fault: { [collection("files_at_risk")]: "3x90", [collection("copies_unreachable")]: "0x90" },
    healthy: { [collection("files_at_risk")]: "3x90", [collection("copies_unreachable")]: "1x90" },
    after: 61,
  },
  ArchiveCollectionLacksHolders: over(collection("copies_unreachable"), "1x60", "0x60", 31),
  ArchiveCopyingStopped: trouble("CopyingStopped", 31),
  ArchiveMirrorAwaitsConsent: trouble("ConsentPending", 61),
  ArchiveSourceFails: over(`archivestream_source_up{source="crawler",${POD}}`, "0x200", "1x200", 121),
  ArchiveSourceFilesUnavailable: trouble("SourcesAvailable", 16),
  ArchiveCrawlsFailed: trouble("CrawlsFailed", 16),
  // Both metrics report the problem, and there is one alert.
  ArchiveNeedsAttention: {
    fault: { [problems("crawl-failed", "error")]: "2x90", ...trouble("ProblemFree", 61).fault },
    healthy: { [problems("crawl-failed", "error")]: "0x90", [problems("watch-failing", "warning")]: "1x90" },
    after: 61,
  },
  ArchiveOperatorHotLoop: over(controller("archivestream_hotloop_total", "archive-node"), "0 0 1 2 3 4", "0x10", 5),
  // One failure in five minutes: alone, and among many successful reconciles.
  ArchiveOperatorReconcileErrors: {
    fault: reconciles("0+0.2x60", "0+0.2x60"),
    healthy: reconciles("0+0.2x60", "0+10x60"),
    after: 26,
  },
  ArchiveOperatorPanics: over(
    controller("controller_runtime_reconcile_panics_total", "archive-node"),
    "0 0 1 2 3 4",
    "0x10",
    5,
  ),
  ArchiveOperatorWatchStale: over(
    `archivestream_reflector_last_event_age_seconds{kind="Pod",${OPERATOR}}`,
    "1000x60",
    "100x60",
    6,
  ),
  ArchiveOperatorMissedEvents: over(
    `archivestream_cache_missed_events_total{kind="Pod",${OPERATOR}}`,
    "0+60x60",
    "0x60",
    10,
  ),
  ArchiveOperatorEventLoopSlow: over(
    `nodejs_eventloop_delay_seconds{quantile="0.99",${OPERATOR}}`,
    "0.5x60",
    "0.01x60",
    16,
  ),
};

it("each alert has a scenario in test/alerts/scenarios that causes its fault", async () => {
  const rules = await renderedRules("archive-system");
  expect(Object.keys(SCENARIOS).sort()).toEqual(rules.map(({ alert }) => alert).sort());
});

it("each alert fires beyond its threshold, and not below it", async () => {
  const rules = await renderedRules("archive-system");
  expect(Object.keys(CASES).sort()).toEqual(rules.map(({ alert }) => alert).sort());
  const suites = Object.entries(CASES).map(([alert, { fault, healthy, after }]) => ({
    rules: rules.filter((rule) => rule.alert === alert),
    tests: [fault, healthy].map((series, index) => ({
      name: `${alert} ${index === 0 ? "fires" : "stays silent"}`,
      interval: "1m",
      input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
      promql_expr_test: [
        {
          expr: `count(ALERTS{alertname="${alert}",alertstate="firing"}) or vector(0)`,
          eval_time: `${after}m`,
          exp_samples: [{ labels: "{}", value: index === 0 ? 1 : 0 }],
        },
      ],
    })),
  }));
  expect(await failureOf(...suites)).toBeUndefined();
});

it("an operator that is not scraped at all is reported", async () => {
  const alerts = {
    expr: 'count(ALERTS{alertstate="firing"})',
    eval_time: "6m",
    exp_samples: [{ labels: "{}", value: 1 }],
  };
  expect(
    await failureOf({ rules: await renderedRules("archive-system"), tests: [{ promql_expr_test: [alerts] }] }),
  ).toBeUndefined();
});

it("the file is a rule file of Prometheus, and watches every installation", async () => {
  const file = await readFile(new URL("../archive-operator/files/alerts.yaml", import.meta.url), "utf8");
  expect(await mistakesIn(file)).toBeUndefined();
  expect(await mistakesIn(file.replace("absent(", "absent(("))).toContain("ArchiveOperatorDown");
  expect(file).toContain('{name=~"archive-operator.*"}');
});

it("so is the spec of the PrometheusRule", async () => {
  const rule = (await render("metrics.alerts.enabled=true")).find(({ kind }) => kind === "PrometheusRule");
  expect(await mistakesIn(stringify((rule as { readonly spec?: object }).spec))).toBeUndefined();
});
