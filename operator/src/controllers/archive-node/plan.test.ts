import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { NEW_NODE_FACTS, SETTINGS } from "../../../../test/testkit/operator/archive-node-status.ts";
import type { Child } from "../../cluster/ownership.ts";
import { DocumentIssuer } from "./documents.ts";
import { effectiveNode } from "./effective.ts";
import type { ObservedState } from "./observed.ts";
import { plan } from "./plan.ts";
import { entriesOf } from "./settings/entries.ts";

function setUp({ observed = {}, ...parts }: ArchiveNodeParts & { observed?: Partial<ObservedState> } = {}) {
  const object = archiveNode(parts);
  const node = effectiveNode(object, SETTINGS);
  const documents = new DocumentIssuer().issue({
    node,
    stored: { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
    createdAt: object.metadata.creationTimestamp ?? "",
    now: new Date("2026-11-24T00:00:00Z"),
  });
  const planned = plan({ node, observed: { ...NEW_NODE_FACTS, ...observed }, documents, settings: SETTINGS });
  // In the order in which they are applied.
  return {
    ...planned,
    problem: documents.problem,
    entries: entriesOf(node, { sites: "ab" }),
    apply: [...planned.apply, ...(planned.pods === undefined ? [] : [planned.pods])],
  };
}

const names = (children: readonly Child[]) => children.map((child) => `${child.kind}/${child.metadata.name}`);
/** The file that the pods read at their start. */
function configIn(children: readonly Child[]): Readonly<Record<string, unknown>> {
  const data = children.find(({ metadata }) => metadata.name === "alpha-config")?.["data"];
  return JSON.parse(Object.values(data as Record<string, string>)[0] ?? "") as Readonly<Record<string, unknown>>;
}

const statefulSetOf = (children: readonly Child[]) => {
  const found = children.find((child) => child.kind === "StatefulSet");
  return found as
    | (Child & {
        spec: {
          replicas: number;
          template: {
            metadata: { labels: Record<string, string>; annotations: Record<string, string> };
            spec: Record<string, unknown>;
          };
        };
      })
    | undefined;
};

const BROWSER_POD = [
  "ServiceAccount/alpha-browser",
  "Service/alpha-browser",
  ...[1, 2, 3, 4, 5, 6, 7].map((ordinal) => `Service/alpha-browser-${ordinal}`),
  "NetworkPolicy/alpha-browser",
  "StatefulSet/alpha-browser",
];

test("an empty spec gives every child but the optional ones, pods last", () => {
  const { apply, remove, growth } = setUp();
  expect(names(apply)).toEqual([
    "ServiceAccount/alpha",
    "NetworkPolicy/alpha",
    "ConfigMap/alpha-config",
    "ConfigMap/alpha-federation",
    "Secret/alpha-trust",
    "Service/alpha-headless",
    "Service/alpha",
    "Service/alpha-read",
    "StatefulSet/alpha",
  ]);
  expect(names(remove)).toEqual(["PodDisruptionBudget/alpha", ...BROWSER_POD]);
  expect(growth).toEqual({ step: "none" });
});

test("children of an empty spec are as recorded", () => {
  expect(setUp().apply).toMatchSnapshot();
});

test("pods avoid each other's machines even without zones, unless the spec decides about that", () => {
  const affinityOf = (parts: ArchiveNodeParts) => statefulSetOf(setUp(parts).apply)?.spec.template.spec["affinity"];
  expect(JSON.stringify(affinityOf({}))).toMatch(/podAntiAffinity.*preferred.*kubernetes.io\/hostname/);
  expect(affinityOf({ spec: { scheduling: { topologySpread: { mode: "Disabled" } } } })).toBeUndefined();
  const affinity = { podAntiAffinity: {} };
  expect(affinityOf({ spec: { podTemplate: { affinity } } })).toEqual(affinity);
});

test("port 8445 is in the configuration, the pod, the Services and the NetworkPolicy where it is asked for, and nowhere else", () => {
  const naming = (mode: "Enabled" | "Disabled") => {
    const { apply } = setUp({ spec: { endpoint: { mtls: { mode } } } });
    return names(apply.filter((child) => JSON.stringify(child).includes("8445")));
  };
  const asked = ["NetworkPolicy/alpha", "ConfigMap/alpha-config", "Service/alpha-headless", "Service/alpha"];
  expect(naming("Enabled")).toEqual([...asked, "StatefulSet/alpha"]);
  // Peers are called on this port all the same.
  expect(naming("Disabled")).toEqual(["NetworkPolicy/alpha"]);
});

test("nothing of the ArchiveNode's own annotations reaches a child", () => {
  const text = JSON.stringify(setUp({ annotations: { "argocd.example/tracking-id": "mine" } }).apply);
  expect(text).not.toContain("argocd");
});

test("pod labels and annotations come from spec.podTemplate alone and never replace the selector", () => {
  const { apply } = setUp({
    spec: {
      podTemplate: { metadata: { labels: { team: "web", "app.kubernetes.io/name": "x" }, annotations: { note: "1" } } },
    },
  });
  const { labels, annotations } = statefulSetOf(apply)?.spec.template.metadata ?? { labels: {}, annotations: {} };
  expect(labels).toMatchObject({ team: "web", "app.kubernetes.io/name": "archive-node" });
  expect(annotations).toMatchObject({ note: "1" });
});

test("a ServiceMonitor is wanted only where that kind exists, and goes when monitoring is disabled", () => {
  const observed = { optionalKinds: new Set(["ServiceMonitor"] as const) };
  expect(names(setUp({ observed }).apply)).toContain("ServiceMonitor/alpha");
  expect(names(setUp({ observed, spec: { monitoring: { mode: "Disabled" } } }).remove)).toContain(
    "ServiceMonitor/alpha",
  );
});

test("a Certificate is wanted only where that kind exists, for the host that peers are told", () => {
  const tls = { certManager: { issuerRef: { name: "ca" } } };
  const observed = { optionalKinds: new Set(["Certificate"] as const) };
  expect(names(setUp({ spec: { tls } }).apply)).not.toContain("Certificate/alpha-certificate");
  expect(names(setUp({ observed }).remove)).toContain("Certificate/alpha-certificate");
  const specOf = (advertised: string | undefined) => {
    const endpoint = advertised === undefined ? {} : { endpoint: { advertised } };
    return setUp({ observed, spec: { tls, ...endpoint } }).apply.find(({ kind }) => kind === "Certificate")?.["spec"];
  };
  const inCluster = ["alpha", "alpha-read"].flatMap((name) => [name, `${name}.archives`, `${name}.archives.svc`]);
  expect(specOf(undefined)).toMatchObject({ dnsNames: inCluster });
  expect(specOf("https://archive.example.org:30443")).toMatchObject({ dnsNames: ["archive.example.org"] });
  expect(specOf("https://[2001:db8::1]")).toMatchObject({ ipAddresses: ["2001:db8::1"] });
});

test("routes are wanted only where their kinds exist, that for peers only with a host name, and go with the Gateway", () => {
  const gateway = { parentRefs: [{ name: "public" }] };
  const advertised = "https://archive.example.org:8443";
  const observed = { optionalKinds: new Set(["TLSRoute", "HTTPRoute"] as const) };
  const routes = (children: readonly Child[]) => names(children).filter((name) => name.includes("Route"));
  expect(routes(setUp({ spec: { endpoint: { gateway, advertised } } }).apply)).toEqual([]);
  const { apply } = setUp({ observed, spec: { endpoint: { gateway, advertised } } });
  expect(routes(apply)).toEqual(["HTTPRoute/alpha", "TLSRoute/alpha"]);
  expect(apply.find(({ kind }) => kind === "TLSRoute")?.["spec"]).toEqual({
    parentRefs: [{ name: "public" }],
    hostnames: ["archive.example.org"],
    rules: [{ backendRefs: [{ name: "alpha", port: 8443 }] }],
  });
  expect(apply.find(({ kind }) => kind === "HTTPRoute")?.["spec"]).toMatchObject({
    rules: [{ backendRefs: [{ name: "alpha-read", port: 8080 }] }],
  });
  const archivedSites = { url: "https://*.pages.example.net", archive: "https://archive.example.org" };
  const sites = setUp({ observed, spec: { endpoint: { gateway, advertised, archivedSites } } }).apply;
  expect(configIn(sites)["archivedSites"]).toEqual(archivedSites);
  const hosts = ["archive.example.org", "*.pages.example.net"];
  expect(sites.find(({ kind }) => kind === "HTTPRoute")?.["spec"]).toMatchObject({ hostnames: hosts });
  const webOnly = setUp({ observed, spec: { endpoint: { gateway, publicURL: "https://www.example.org" } } }).apply;
  expect(routes(webOnly)).toEqual(["HTTPRoute/alpha"]);
  expect(webOnly.find(({ kind }) => kind === "HTTPRoute")?.["spec"]).toMatchObject({ hostnames: ["www.example.org"] });
  const byAddress = setUp({ observed, spec: { endpoint: { gateway, advertised: "https://192.0.2.1" } } });
  const all = ["HTTPRoute/alpha", "HTTPRoute/alpha-sites", "TLSRoute/alpha"];
  expect([routes(byAddress.apply), routes(byAddress.remove)]).toEqual([[], all]);
  expect(routes(setUp({ observed }).remove)).toEqual(all);
  const publicURL = "https://archive.example.org/wayback/";
  const prefixed = setUp({ observed, spec: { endpoint: { gateway, advertised, archivedSites, publicURL } } }).apply;
  expect(prefixed.filter(({ kind }) => kind === "HTTPRoute").map((route) => route["spec"])).toMatchObject([
    { hostnames: ["archive.example.org"], rules: [{ matches: [{ path: { type: "PathPrefix", value: "/wayback" } }] }] },
    {
      hostnames: ["*.pages.example.net"],
      rules: [expect.not.objectContaining({ matches: expect.anything() as unknown })],
    },
  ]);
});

test("the replay host is configured, and routed with all its paths", () => {
  const replayHost = "https://replay.example.org";
  const planned = (publicURL: string) =>
    setUp({
      observed: { optionalKinds: new Set(["HTTPRoute"] as const) },
      spec: { endpoint: { gateway: { parentRefs: [{ name: "public" }] }, publicURL, replayHost } },
    }).apply;
  const hosts = (children: readonly Child[]) =>
    children.filter(({ kind }) => kind === "HTTPRoute").map((route) => route["spec"]);
  expect(configIn(planned("https://www.example.org"))["replayHost"]).toBe(replayHost);
  expect(hosts(planned("https://www.example.org"))).toMatchObject([
    { hostnames: ["www.example.org", "replay.example.org"] },
  ]);
  expect(hosts(planned("https://www.example.org/wayback/"))).toMatchObject([
    { hostnames: ["www.example.org"] },
    {
      hostnames: ["replay.example.org"],
      rules: [expect.not.objectContaining({ matches: expect.anything() as unknown })],
    },
  ]);
});

test("a node behind a proxy that ends TLS is told so, and no other node is", () => {
  const endsAt = (endpoint: object) => configIn(setUp({ spec: { endpoint } }).apply)["tlsEndsAt"];
  expect([endsAt({ termination: "Proxy" }), endsAt({ termination: "Node" }), endsAt({})]).toEqual([
    "proxy",
    undefined,
    undefined,
  ]);
});

test("crawls go into the entries with their defaults, and the ports of their seeds may be called", () => {
  const crawl = [
    {
      name: "manual",
      seeds: ["http://docs.example:8081/"],
      limits: { bytes: "1Gi", duration: "90m" },
      schedule: "@daily",
    },
  ];
  const { apply, entries } = setUp({ spec: { crawl } });
  expect(entries.crawls).toEqual([
    {
      name: "manual",
      collection: "default",
      seeds: ["http://docs.example:8081/"],
      scope: "Prefix",
      limits: { pages: 10_000, bytes: 1024 ** 3, seconds: 5_400 },
      schedule: "@daily",
      delayMs: 1_000,
      perHost: 1,
    },
  ]);
  const policy = apply.find(({ kind }) => kind === "NetworkPolicy");
  expect(JSON.stringify(policy?.["spec"])).toContain('"port":8081');
});

test("what a crawl leaves out, and how it introduces itself, go into its entry", () => {
  const settings = {
    exclude: ["[.]zip$"],
    ignoreRobots: ["*.example.org"],
    readOnlyPosts: ["https://docs.example/search"],
    userAgent: "museum-bot/2.0",
    contact: "https://example.org/crawler",
  };
  const crawl = [{ name: "manual", seeds: ["https://docs.example/"], ...settings, hostLimits: { bytes: "1Mi" } }];
  expect(setUp({ spec: { crawl } }).entries.crawls).toMatchObject([{ ...settings, hostLimits: { bytes: 1024 ** 2 } }]);
});

test("a long list of seeds is named by its hash", () => {
  const headers = { "Accept-Language": "de" };
  const crawl = [{ name: "deposit", seeds: ["https://docs.example/"], seedsRef: { name: "sites" }, headers }];
  const seedsFile = expect.stringMatching(/^\/var\/lib\/archive-node\/.*\/ab$/) as unknown;
  expect(setUp({ spec: { crawl } }).entries.crawls).toMatchObject([{ seedsFile, headers }]);
});

test("pods of a Service are reached whatever port they listen on", () => {
  const objectStore = { endpoint: "https://minio.storage.svc", bucket: "warcs" };
  const { apply } = setUp({ spec: { storage: { objectStore } } });
  const policy = apply.find(({ kind }) => kind === "NetworkPolicy")?.["spec"] as { egress: readonly object[] };
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": "storage" } };
  expect(policy.egress).toContainEqual({ to: [{ namespaceSelector }] });
});

test("sources name the folders of their claims and Secrets", () => {
  const ingest = [
    { name: "scans", volume: { claimName: "scans", path: "../Été 2026//./?#%20/x/../" } },
    { name: "institution", wasapi: { url: "https://wasapi.example/webdata", credentialsRef: { name: "login" } } },
    {
      name: "bucket",
      s3: { endpoint: "https://s3.example:9000", bucket: "abc", prefix: "in/", credentialsRef: { name: "keys" } },
    },
  ];
  const { apply, entries } = setUp({ spec: { ingest } });
  const folder = "/run/archive-node/credentials";
  expect(entries.sources).toEqual([
    { name: "scans", collection: "default", from: { folder: "/etc/archive-node/volumes/scans/Été 2026/?#%20" } },
    {
      name: "institution",
      collection: "default",
      from: { wasapi: "https://wasapi.example/webdata", credentials: `${folder}/login` },
    },
    {
      name: "bucket",
      collection: "default",
      from: { s3: "https://s3.example:9000", bucket: "abc", prefix: "in/", credentials: `${folder}/keys` },
    },
  ]);
  expect(JSON.stringify(apply.find(({ kind }) => kind === "NetworkPolicy"))).toContain('"port":9000');
});

test("the file has one closed collection that is not one of the spec, and no other entries", () => {
  const crawl = [{ name: "manual", seeds: ["https://docs.example/"] }];
  const config = configIn(setUp({ spec: { collections: [{ name: "default", access: "Public" }], crawl } }).apply);
  expect(config["collections"]).toMatchObject([{ name: "settings-document-missing", access: "Private", networks: [] }]);
  expect(config).toEqual(configIn(setUp().apply));
});

test("pods get the Secrets of their Redis as files, and start without them", () => {
  const spec = { coordination: { redis: { urlRef: { name: "shop" }, caRef: { name: "company", key: "root.pem" } } } };
  const { apply } = setUp({ spec });
  const pod = statefulSetOf(apply)?.spec.template.spec;
  expect(pod?.["volumes"]).toContainEqual({
    name: "redis",
    projected: {
      defaultMode: 0o440,
      sources: [
        { secret: { name: "shop", items: [{ key: "url", path: "url" }], optional: true } },
        { secret: { name: "company", items: [{ key: "root.pem", path: "ca.crt" }], optional: true } },
      ],
    },
  });
  const urlFile = "/etc/archive-node/redis/url";
  const caFile = "/etc/archive-node/redis/ca.crt";
  expect(configIn(apply)).toMatchObject({
    coordination: { redis: { urlFile, caFile } },
  });
});

test("pods get the Secrets of their backups as folders, and the configuration names these", () => {
  const spec = {
    backup: { schedule: "@daily", destinationRef: { name: "bucket" }, retention: { copies: 7, age: "48h" } },
    restoreFrom: { backupRef: { name: "former" } },
  };
  const { apply } = setUp({ spec });
  const folder = "/etc/archive-node";
  expect(configIn(apply)).toMatchObject({
    backup: { destination: `${folder}/backup`, schedule: "@daily", copies: 7, ageSeconds: 172_800 },
    restoreFrom: `${folder}/restore`,
  });
  const pod = statefulSetOf(apply)?.spec.template.spec;
  const items = expect.arrayContaining([{ key: "endpoint", path: "endpoint" }]) as object[];
  const secret = (secretName: string) => ({ secretName, items, defaultMode: 0o440, optional: true });
  expect(pod?.["volumes"]).toEqual(
    expect.arrayContaining([
      { name: "backup", secret: secret("bucket") },
      { name: "restore", secret: secret("former") },
    ]),
  );
  expect(JSON.stringify(pod?.["containers"])).toContain(`{"name":"backup","mountPath":"${folder}/backup"`);
});

test("volumes without room for anything are not made; pods that have such ones keep running", () => {
  const spec = { storage: { size: "100Mi" } };
  expect(statefulSetOf(setUp({ spec }).apply)).toBeUndefined();
  const statefulSet = {
    uid: "u",
    resourceVersion: "7",
    terminating: false,
    claim: { size: "100Mi", className: undefined, accessMode: "ReadWriteOnce" },
    image: "node:1.2.3",
    upToDate: true,
    specReplicas: 1,
    replicas: 1,
    readyReplicas: 1,
    updateRevision: "",
    updatedReplicas: 1,
  };
  expect(statefulSetOf(setUp({ spec, observed: { statefulSet } }).apply)?.spec.replicas).toBe(1);
});

const templateOf = (spec: NonNullable<ArchiveNodeParts["spec"]>) => statefulSetOf(setUp({ spec }).apply)?.spec.template;
const LOGIN = { issuer: "https://login.example", clientID: "archive", roles: [{ role: "reader" }] } as const;
const SCANS = { name: "scans", volume: { claimName: "scans" } };
const BUCKET = {
  name: "bucket",
  s3: { endpoint: "https://s3.example", bucket: "abc", credentialsRef: { name: "keys" } },
};

test.each<NonNullable<ArchiveNodeParts["spec"]>>([
  { collections: [{ name: "news", access: "Private", exclude: ["example.net"] }] },
  { crawl: [{ name: "site", seeds: ["https://docs.example/"], seedsRef: { name: "sites" }, browser: true }] },
  { ingest: [BUCKET, SCANS, { name: "more", volume: { claimName: "scans", path: "more" } }] },
  { notifications: { webhook: { secretRef: { name: "chat" } } } },
  { login: { ...LOGIN, roles: [{ group: "staff", role: "administrator" }] } },
  { login: { issuer: LOGIN.issuer, clientID: LOGIN.clientID } },
  { logLevel: "debug" },
  { allowInBrowser: { hosts: ["minio.storage.svc:9000"] } },
  { backup: { destinationRef: { name: "bucket" }, schedule: "0 4 * * *", retention: { copies: 3, age: "24h" } } },
])("%j restarts no pod", (change) => {
  const before = { login: LOGIN, ingest: [SCANS], backup: { destinationRef: { name: "bucket" } } };
  expect(templateOf({ ...before, ...change })).toEqual(templateOf(before));
});

test("a newly mounted claim changes the pod, a change of trust does not", () => {
  expect(templateOf({ trust: { mode: "Public" } })).toEqual(templateOf({}));
  expect(templateOf({ ingest: [SCANS] })?.spec["volumes"]).toContainEqual({
    name: "claim-0",
    persistentVolumeClaim: { claimName: "scans", readOnly: true },
  });
});

test("what a pod needs at least is reserved, unless the spec says how much", () => {
  const resourcesOf = (spec: ArchiveNodeParts["spec"] = {}) => {
    const pod = statefulSetOf(setUp({ spec }).apply)?.spec.template.spec;
    const [container] = (pod?.["containers"] ?? []) as readonly { readonly resources?: object }[];
    return container?.resources;
  };
  expect(resourcesOf()).toEqual({ requests: { cpu: "100m", memory: "512Mi" } });
  const limits = { limits: { memory: "2Gi" } };
  expect(resourcesOf({ resources: limits })).toEqual(limits);
});

test("a tag wins over the version, in the pod and in what is said of it", () => {
  const spec = { version: "9.9.9", image: { tag: "9.9.9-fix" } };
  expect(JSON.stringify(statefulSetOf(setUp({ spec }).apply))).toContain("example.test/archive-node:9.9.9-fix");
  expect(effectiveNode(archiveNode({ spec }), SETTINGS).version).toBe("9.9.9-fix");
});

test("a digest wins over every tag", () => {
  const digest = `sha256:${"a".repeat(64)}`;
  const { apply } = setUp({ spec: { version: "9.9.9", image: { digest } } });
  expect(JSON.stringify(statefulSetOf(apply))).toContain(`example.test/archive-node@${digest}`);
});
