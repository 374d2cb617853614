/** All invalid settings are reported together, empty counts as unset, and each variable sets its field. */
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { ConfigError, checkConfig } from "./config.ts";
import { type RawEnvironment, readEnvironment } from "./env.ts";

afterEach(() => {
  vi.unstubAllEnvs();
});

/** What the process would read with these variables and no others. */
function read(variables: Readonly<Record<string, string>>): RawEnvironment {
  for (const name of Object.keys(process.env)) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  return readEnvironment();
}

const configOf = (variables: Readonly<Record<string, string>> = {}) => checkConfig(read(variables));

function problemsOf(variables: Readonly<Record<string, string>>): readonly string[] {
  try {
    configOf(variables);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

test("without any variable the operator runs with the documented defaults", () => {
  expect(configOf()).toEqual({
    podName: "archive-operator",
    namespace: "default",
    watchNamespaces: [],
    hasClusterRights: false,
    inClusterServer: undefined,
    kubeconfigPath: undefined,
    logLevel: "info",
    metricsHost: undefined,
    metricsPort: 8080,
    leaderElection: true,
    workers: 8,
    resyncMs: 1_800_000,
    nodeImage: "ghcr.io/archivestream/archive-node",
    nodeVersion: "0.3.0",
    nodePullPolicy: "IfNotPresent",
    browserImage: "ghcr.io/archivestream/archive-browser:0.3.0",
    nodePullSecrets: [],
    podUser: "Image",
    monitorLabels: {},
    archivesAtOnce: 5,
    className: "",
  });
});

test.each([
  ["POD_NAME", "operator-7", "podName", "operator-7"],
  ["POD_NAMESPACE", "archive-system", "namespace", "archive-system"],
  ["WATCH_NAMESPACES", "a,b,,c,", "watchNamespaces", ["a", "b", "c"]],
  ["RBAC_SCOPE", "Cluster", "hasClusterRights", true],
  ["KUBECONFIG", "/some/file", "kubeconfigPath", "/some/file"],
  ["LOG_LEVEL", "debug", "logLevel", "debug"],
  ["METRICS_HOST", "127.0.0.1", "metricsHost", "127.0.0.1"],
  ["METRICS_PORT", "0", "metricsPort", 0],
  ["LEADER_ELECTION", "false", "leaderElection", false],
  ["WORKERS", "64", "workers", 64],
  ["RESYNC_SECONDS", "1", "resyncMs", 1_000],
  ["NODE_IMAGE", "example.test/node", "nodeImage", "example.test/node"],
  ["NODE_VERSION", "1.2.3", "nodeVersion", "1.2.3"],
  ["NODE_PULL_POLICY", "Always", "nodePullPolicy", "Always"],
  ["NODE_DIGEST", "sha256:ab", "nodeDigest", "sha256:ab"],
  ["BROWSER_IMAGE", "example.test/browser:7", "browserImage", "example.test/browser:7"],
  ["NODE_PULL_SECRETS", "a,b", "nodePullSecrets", ["a", "b"]],
  ["POD_USER", "Platform", "podUser", "Platform"],
  ["MONITOR_LABELS", "release=prometheus,team=web", "monitorLabels", { release: "prometheus", team: "web" }],
  ["ARCHIVES_AT_ONCE", "1", "archivesAtOnce", 1],
  ["CLASS_NAME", "blue", "className", "blue"],
] as const)("%s=%s is %s", (variable, text, setting, value) => {
  expect(configOf({ [variable]: text })[setting]).toEqual(value);
});

test("a variable that is set to nothing counts as unset, as charts render it", () => {
  const names = [
    "POD_NAME",
    "POD_NAMESPACE",
    "WATCH_NAMESPACES",
    "RBAC_SCOPE",
    "KUBECONFIG",
    "LOG_LEVEL",
    "METRICS_HOST",
    "METRICS_PORT",
    "LEADER_ELECTION",
    "WORKERS",
    "RESYNC_SECONDS",
    "NODE_IMAGE",
    "NODE_VERSION",
    "NODE_PULL_POLICY",
    "CLASS_NAME",
    "NODE_DIGEST",
    "NODE_PULL_SECRETS",
    "BROWSER_IMAGE",
    "POD_USER",
    "MONITOR_LABELS",
    "ARCHIVES_AT_ONCE",
    "KUBERNETES_SERVICE_HOST",
    "KUBERNETES_SERVICE_PORT",
  ];
  expect(configOf(Object.fromEntries(names.map((name) => [name, ""])))).toEqual(configOf());
});

test.each([
  [{ KUBERNETES_SERVICE_HOST: "198.19.0.1", KUBERNETES_SERVICE_PORT: "443" }, "https://198.19.0.1:443"],
  [{ KUBERNETES_SERVICE_HOST: "fd00::1", KUBERNETES_SERVICE_PORT: "6443" }, "https://[fd00::1]:6443"],
  [{ KUBERNETES_SERVICE_HOST: "198.19.0.1" }, undefined],
  [{ KUBERNETES_SERVICE_HOST: "198.19.0.1", KUBERNETES_SERVICE_PORT: "443", KUBECONFIG: "/some/file" }, undefined],
])("with %j the cluster's own address is %s", (variables, server) => {
  expect(configOf(variables as Record<string, string>).inClusterServer).toBe(server);
});

test("all problems are named together, with what was given", () => {
  const problems = problemsOf({
    LOG_LEVEL: "loud",
    LEADER_ELECTION: "yes",
    METRICS_PORT: "65536",
    WORKERS: "0",
    RESYNC_SECONDS: "soon",
    POD_USER: "root",
    MONITOR_LABELS: "release",
  });
  expect(problems).toHaveLength(7);
  const text = problems.join("\n");
  for (const part of [
    "LOG_LEVEL",
    "LEADER_ELECTION",
    'METRICS_PORT must be a whole number from 0 to 65535, not "65536"',
  ])
    expect(text).toContain(part);
  expect(text).toContain('not "soon"');
});

const RANGES = [
  ["METRICS_PORT", 0, 65_535],
  ["WORKERS", 1, 64],
  ["RESYNC_SECONDS", 1, 86_400],
] as const;

test.each(RANGES)("%s takes whole numbers from %d to %d, and nothing else", async (name, min, max) => {
  await fc.assert(
    fc.property(fc.oneof(fc.integer(), fc.double(), fc.integer({ min: min - 2, max: max + 2 })), (number) => {
      const isGood = Number.isInteger(number) && number >= min && number <= max;
      expect(problemsOf({ [name]: String(number) })).toHaveLength(isGood ? 0 : 1);
    }),
  );
});

test.each(["1e999", "0x1F5G", "12 34", "--1", "NaN", "Infinity", "1.5", "٣"])(
  "%s is not a valid number of workers",
  (text) => {
    expect(problemsOf({ WORKERS: text })).toHaveLength(1);
  },
);

test("any environment yields a configuration or a list of problems", async () => {
  await fc.assert(
    fc.property(
      fc.record({
        LOG_LEVEL: fc.string(),
        LEADER_ELECTION: fc.string(),
        METRICS_PORT: fc.string(),
        WATCH_NAMESPACES: fc.string(),
      }),
      (variables) => {
        const clean = Object.fromEntries(
          Object.entries(variables).map(([name, value]) => [name, value.replaceAll("\0", "")]),
        );
        for (const problem of problemsOf(clean)) expect(problem).toMatch(/^(LOG_LEVEL|LEADER_ELECTION|METRICS_PORT) /);
      },
    ),
  );
});

test("waves, lease times and defaults are read, without what Helm leaves empty", () => {
  const config = configOf({
    UPGRADE_WAVES: "canary,staging",
    UPGRADE_WAITING_TIME: "1d",
    LEASE_SECONDS: "137",
    LEASE_RENEW_DEADLINE_SECONDS: "107",
    LEASE_RETRY_SECONDS: "26",
    ARCHIVE_DEFAULTS: '{"login":{},"storage":{"size":"50Gi","className":null}}',
  });
  expect(config.upgrade).toEqual({ waves: ["canary", "staging"], waitingMs: 86_400_000, isPaused: false });
  expect(config.lease).toEqual({ leaseDurationMs: 137_000, renewDeadlineMs: 107_000, retryMs: 26_000 });
  expect(config.archiveDefaults).toEqual({ storage: { size: "50Gi" } });
});

test.each([
  ["UPGRADE_WAVES", "a,a"],
  ["UPGRADE_WAVES", "others"],
  ["UPGRADE_WAITING_TIME", "soon"],
  ["UPGRADE_PAUSED", "yes"],
  ["LEASE_SECONDS", "14"],
  ["LEASE_RETRY_SECONDS", "4"],
  ["ARCHIVE_DEFAULTS", "{"],
])("%s=%s is refused", (variable, value) => {
  expect(problemsOf({ [variable]: value })).toEqual([expect.stringContaining(variable)]);
});

const BUCKET = { destinationRef: { name: "backups" } };

test.each([
  [{ storage: { size: "50GB" } }, "archiveDefaults.storage.size must"],
  [{ storage: { size: "100Mi" } }, "archiveDefaults.storage.size must be 512Mi"],
  [{ resources: { requests: { cpu: 2 }, limits: { cpu: "500m" } } }, "archiveDefaults.resources.requests.cpu must not"],
  [{ backup: { schedule: "@daily" } }, "archiveDefaults.backup needs destinationRef"],
  [{ backup: { ...BUCKET, schedule: "61 * * * *" } }, "archiveDefaults.backup.schedule must"],
  [{ backup: { ...BUCKET, timeZone: "Mars/Base" } }, "archiveDefaults.backup.timeZone must"],
  [{ backup: { ...BUCKET, request: "now" } }, "archiveDefaults.backup.request is unknown"],
  [
    { login: { issuer: "https://a.example", clientID: "a", roles: [{ role: "boss" }] } },
    "archiveDefaults.login.roles[0].role",
  ],
  [
    { login: { issuer: "https://a.example", clientID: "a", roles: [{ role: "reader", groups: "a" }] } },
    "roles[0].groups is unknown",
  ],
])("the defaults %j are refused with the name of the value", (defaults, problem) => {
  expect(problemsOf({ ARCHIVE_DEFAULTS: JSON.stringify(defaults) }).join()).toContain(problem);
});
