/** When a node is reconciled again, and what is left unchanged. The API server and the caches are fakes. */
import { ANNOTATIONS, type ArchiveDefaults, type ArchiveNode, type ArchiveNodeStatus } from "@archivestream/crds";
import { KubeError, type KubeErrorCode } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient, PatchOptions } from "@archivestream/kube-runtime/client/client.ts";
import { NO_KUBE_METRICS } from "@archivestream/kube-runtime/client/metrics.ts";
import type { KubeObject, ObjectKey, ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import type { ObjectCache } from "@archivestream/kube-runtime/runtime/cache.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { DONE, TerminalError } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import type { SettingsDocument } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import { type ArchiveNodeParts, archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { nodeFacts, SETTINGS, statusOf } from "../../../../test/testkit/operator/archive-node-status.ts";
import { createCaches } from "../../cluster/caches.ts";
import type { KnownKind } from "../../cluster/resource-types.ts";
import { CollectionIndex } from "../../model/collection-index.ts";
import { CrawlIndex } from "../../model/crawl-index.ts";
import { FactBoard } from "../../model/facts.ts";
import { GroupIndex } from "../../model/group-index.ts";
import { Neighbourhoods } from "../../model/neighbourhoods.ts";
import { statusWriter } from "../../wiring/status-writer.ts";
import type { ControllerContext } from "../../wiring/wiring.ts";
import { Children } from "./children/children.ts";
import { watchCrawls } from "./crawl-objects/watch.ts";
import { DocumentIssuer } from "./documents.ts";
import { ArchiveNodeError } from "./errors.ts";
import { createArchiveNodeReconciler } from "./reconciler.ts";
import { watchReferences } from "./references/references.ts";
import { RESTARTED_AT } from "./resources/stateful-set.ts";
import type { Member } from "./rollout/fleet-rollout.ts";
import { Rollouts } from "./rollout/rollouts.ts";
import { SettingsIssuer } from "./settings/settings-issuer.ts";
import { transitionNotes } from "./status/transitions.ts";

const KEY = { namespace: "archives", name: "alpha" };
const FIVE_MINUTES_MS = 300_000;

function cachedObject(kind: KnownKind, name: string, content: object): KubeObject {
  const metadata = { namespace: KEY.namespace, name, uid: name, generation: 1 };
  return { apiVersion: "v1", kind, metadata, ...content };
}

function statefulSet(name: string, { status = {}, annotations = {}, image = "" } = {}): KubeObject {
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "10Gi" } } };
  return cachedObject("StatefulSet", name, {
    spec: {
      replicas: 1,
      template: { metadata: { annotations }, spec: { containers: [{ image }] } },
      volumeClaimTemplates: [{ spec: claim }],
    },
    status: { observedGeneration: 1, replicas: 1, readyReplicas: 1, updatedReplicas: 1, ...status },
  });
}

/** The children of an archive whose pod is ready. */
const RUNNING = [
  statefulSet("alpha"),
  cachedObject("Pod", "alpha-0", { status: { conditions: [{ type: "Ready", status: "True" }] } }),
];

interface Circumstances {
  readonly refusal?: Error;
  readonly finalizerFailure?: Error;
  readonly cached?: readonly KubeObject[];
  /** What the API server lists. */
  readonly live?: readonly KubeObject[];
  readonly awaitsFirstPoll?: boolean;
  readonly defaults?: ArchiveDefaults;
}

function setUp({
  refusal,
  finalizerFailure,
  cached = [],
  live = [],
  awaitsFirstPoll = false,
  defaults,
}: Circumstances = {}) {
  const replaced: string[] = [];
  const blockers: (string | undefined)[] = [];
  const statuses: ArchiveNodeStatus[] = [];
  const applied: string[] = [];
  const patches: unknown[] = [];
  const listed: string[] = [];
  let pods: KubeObject | undefined;
  let whileApplying = () => {};
  let stored: ArchiveNode | undefined;
  let version = 0;
  const client = {
    // The claims that a spec names exist.
    get: async ({ kind }: ResourceType, { name }: ObjectKey) =>
      kind === "PersistentVolumeClaim" ? cachedObject(kind, name, {}) : undefined,
    list: async ({ kind }: ResourceType) => {
      listed.push(kind);
      return { items: live.filter((object) => object.kind === kind) };
    },
    patch: async (_target: unknown, body: KubeObject & { status: ArchiveNodeStatus }, options: PatchOptions) => {
      if (options.subresource === "status") statuses.push(body.status);
      else {
        if (refusal !== undefined && body.kind === "StatefulSet") throw refusal;
        applied.push(body.kind);
        patches.push(body);
        if (body.kind === "StatefulSet") pods = body;
        whileApplying();
      }
      return body;
    },
    delete: async ({ key }: { readonly key: ObjectKey }) => void replaced.push(key.name),
  } as unknown as KubeClient;
  const clock = createFakeClock();
  const caches = createCaches({ client, clock, log: SILENT, namespaces: [] });
  const putInCache = (object: KubeObject) => {
    const cache = caches.reflectorsOf(object.kind as KnownKind)[0]?.cache as ObjectCache<KubeObject>;
    cache.upsert({ ...object, metadata: { ...object.metadata, resourceVersion: String(++version) } });
  };
  for (const object of cached) putInCache(object);
  const issuer = new DocumentIssuer();
  const settingsIssuer = new SettingsIssuer();
  const neighbourhoods = new Neighbourhoods(caches, () => true);
  const context: ControllerContext = {
    client,
    caches,
    clock,
    log: SILENT,
    metrics: NO_KUBE_METRICS,
    recordEvent: async () => {},
    resyncMs: FIVE_MINUTES_MS,
    facts: new FactBoard(),
    neighbourhoods,
    crawls: Object.defineProperty(
      new CrawlIndex({ caches, neighbourhoods, archiveNodes: { get: () => stored } }),
      "isComplete",
      { value: true },
    ),
    groups: Object.defineProperty(new GroupIndex(caches, "/credentials"), "isComplete", { value: true }),
    collections: Object.assign(new CollectionIndex(caches), { isComplete: () => true }),
    isOurs: () => true,
    ownNodesChanged: new Topic(),
    archiveNodes: { get: () => stored },
    issued: (uid) => issuer.issued(uid),
    now: () => new Date("2026-11-24T00:00:00Z"),
  };
  const references = watchReferences(context, { readSecret: async () => undefined, isOverBudget: () => undefined });
  const rollouts = new Rollouts(context, { ...SETTINGS, archivesAtOnce: 1, defaults }, references);
  const reconcile = createArchiveNodeReconciler({
    unfitSuccessors: new Map(),
    ...context,
    issuer,
    settingsIssuer,
    references,
    crawlObjects: watchCrawls(context).crawlObjects,
    children: new Children(context),
    rollouts,
    watchBlocker: (_node, blocked) => void blockers.push(blocked?.reason),
    awaitsFirstPoll: () => awaitsFirstPoll,
    writeStatus: statusWriter(context, "ArchiveNode", transitionNotes),
    deletion: {
      deleteData: async () => {},
      updateFinalizer: async () => {
        if (finalizerFailure !== undefined) throw finalizerFailure;
      },
      announce: async () => DONE,
      forgetInputs: () => {},
    },
  });
  return {
    /** Stores a node and reconciles it; undefined deletes the node. */
    see: (parts: ArchiveNodeParts | undefined) => {
      stored = parts === undefined ? undefined : archiveNode(parts);
      clock.advance(1_000); // status writes are at least this far apart
      return reconcile(KEY, AbortSignal.timeout(1_000));
    },
    stalled: () => statuses.at(-1)?.conditions?.find(({ type }) => type === "Stalled"),
    trust: () => issuer.issued(archiveNode().metadata.uid)?.trust,
    entries: () => (JSON.parse(settingsIssuer.issued(archiveNode().metadata)?.text ?? "") as SettingsDocument).entries,
    applied,
    patches,
    listed,
    statuses,
    /** A user restarts the pods while the other children are applied. */
    restartMeanwhile: (at: string) => {
      whileApplying = () => putInCache(statefulSet("alpha", { annotations: { [RESTARTED_AT]: at } }));
    },
    pods: () => pods,
    replaced,
    blockers,
    rollout: rollouts.fleet,
    /** The pod's first response and its report arrive while a reconcile waits for the API server. */
    respondMeanwhile: () => {
      const { ofPods } = references;
      const respond: typeof ofPods = (...all) => {
        const collections = { copies: [], copiesOmitted: 0, mirrors: [], transfers: [] };
        const response = nodeFacts({ keepsCopies: false }).pods.get("alpha-0");
        context.facts.put("pod", "archives/alpha", "alpha-0", response && { ...response, podUid: "alpha-0" });
        context.facts.put("federation", "archives/alpha", "alpha-0", { collections });
        return ofPods(...all);
      };
      Object.assign(references, { ofPods: respond });
    },
  };
}

function refused(code: KubeErrorCode, message: string): KubeError {
  return new KubeError(code, { method: "PATCH", path: "/apis/apps/v1/statefulsets/alpha", message });
}

const OF_A_POLICY = 'is forbidden: ValidatingAdmissionPolicy "small" with binding "small" denied request: too large';

test.each([
  ["a missing permission", refused("FORBIDDEN", "cannot patch resource"), "Forbidden"],
  ["a denial by an admission policy", refused("INVALID", OF_A_POLICY), "Forbidden"],
  [
    "a conflict with a foreign object",
    new ArchiveNodeError("CHILD_NOT_OWNED", { kind: "S", name: "a", owner: "b" }),
    "ChildNotOwned",
  ],
])(
  "after %s the node is rechecked soon, then less often, because the cause may end without an event",
  async (_what, refusal, reason) => {
    const { see, stalled } = setUp({ refusal });
    expect(await see({})).toEqual({ kind: "requeueAfter", delayMs: 30_000 });
    expect(stalled()).toMatchObject({ status: "True", reason });
    const conditions = [{ ...stalled()!, lastTransitionTime: "2026-11-23T00:00:00Z" }];
    expect(await see({ status: { conditions } })).toEqual({ kind: "requeueAfter", delayMs: FIVE_MINUTES_MS });
  },
);

test("a node that a quota blocks is always rechecked at the short interval", async () => {
  const message = 'services "alpha" is forbidden: exceeded quota: tight, requested: count/services=1';
  const { see, stalled } = setUp({ refusal: refused("FORBIDDEN", message) });
  await see({});
  const conditions = [{ ...stalled()!, lastTransitionTime: "2026-11-23T00:00:00Z" }];
  expect(await see({ status: { conditions } })).toEqual({ kind: "requeueAfter", delayMs: 30_000 });
});

test("a blocker is watched only while it blocks", async () => {
  const taken = new ArchiveNodeError("CHILD_NOT_OWNED", { kind: "Service", name: "alpha", owner: "b" });
  const blocked = setUp({ refusal: taken });
  await blocked.see({});
  expect(blocked.blockers).toEqual(["ChildNotOwned"]);
  const free = setUp();
  await free.see({});
  expect(free.blockers).toEqual([undefined]);
});

test("a child that the API server rejects as invalid is reported, and not retried", async () => {
  const { see, stalled } = setUp({ refusal: refused("INVALID", "spec.template: must be smaller") });
  await expect(see({})).rejects.toThrow(TerminalError);
  expect(stalled()).toMatchObject({ status: "True", reason: "InvalidSpec" });
  expect(stalled()?.message).toContain("spec.template: must be smaller");
});

test.each([
  { crawl: [{ name: "manual", seeds: ["https://docs.example/"], collection: "books" }] },
  { ingest: [{ name: "scans", volume: { claimName: "scans" }, collection: "books" }] },
])("a collection that the spec lacks may have been created in the browser: %o", async (spec) => {
  const { see, stalled, entries } = setUp();
  await see({ spec });
  expect(stalled()).toBeUndefined();
  expect([...entries().crawls, ...entries().sources]).toMatchObject([{ collection: "books" }]);
});

test("a report that arrives during a reconcile is not shown without the response that came before it", async () => {
  const { see, statuses, respondMeanwhile } = setUp({ cached: RUNNING });
  respondMeanwhile();
  await see({});
  await see({});
  expect(statuses.map(({ collections }) => collections)).toEqual([undefined, undefined]);
});

test("a promotion continues with an invalid spec, and changes only the selector of the Service", async () => {
  const owner = { apiVersion: "v1", kind: "ArchiveNode", name: "alpha", uid: archiveNode().metadata.uid };
  const service = cachedObject("Service", "alpha", { metadata: { ...KEY, uid: "alpha", ownerReferences: [owner] } });
  const { see, patches, applied } = setUp({ cached: [...RUNNING, service] });
  await see({
    annotations: { [ANNOTATIONS.primary]: JSON.stringify({ term: 1, state: "Released", ordinal: 1, successor: 1 }) },
    spec: { replicas: 2, endpoint: { publicURL: "https://archive.example.org:99999" } },
  });
  expect(applied).not.toContain("Service");
  expect(patches).toContainEqual({ spec: { selector: { "statefulset.kubernetes.io/pod-name": "alpha-1" } } });
  expect(JSON.stringify(patches.at(-1))).toContain("Starting");
});

test.each([
  ["alpha-0", true],
  ["not-cached-yet", false],
])(
  "the cached pod is recorded as uninformed of a release only if it is the present one: %s",
  async (uid, isRecorded) => {
    const pod = cachedObject("Pod", "alpha-0", { metadata: { name: "alpha-0", uid }, spec: { nodeName: "machine" } });
    const { see, patches } = setUp({ cached: RUNNING, live: [pod] });
    await see({
      annotations: { [ANNOTATIONS.primary]: JSON.stringify({ term: 0, state: "Released", ordinal: 0, successor: 1 }) },
      spec: { replicas: 2 },
    });
    expect(JSON.stringify(patches).includes("uninformedPod")).toBe(isRecorded);
  },
);

test("ReplicasSynced does not stay True while reconciles fail", async () => {
  const failure = refused("SERVER_ERROR", "failed calling webhook");
  const { see, statuses } = setUp({ cached: RUNNING, finalizerFailure: failure });
  const synced = { ...statusOf().conditions![0]!, type: "ReplicasSynced", status: "True", reason: "Synced" } as const;
  await expect(see({ status: { conditions: [synced] }, spec: { replicas: 2 } })).rejects.toBe(failure);
  expect(statuses.at(-1)?.conditions).toMatchObject([{ type: "ReplicasSynced", status: "Unknown" }]);
});

test("a transient failure is rethrown", async () => {
  const refusal = refused("TIMEOUT", "too slow");
  await expect(setUp({ refusal }).see({})).rejects.toBe(refusal);
});

test("while a node is suspended its documents are those that were issued before", async () => {
  const { see, trust, applied } = setUp();
  await see({});
  const before = trust();
  const writes = applied.length;
  await see({ spec: { suspend: true, trust: { mode: "Public" } } });
  expect([trust(), applied.length]).toEqual([before, writes]);
  await see({ spec: { trust: { mode: "Public" } } });
  expect(trust()?.sequence).toBe(2);
});

test("the documents of a deleted node are dropped", async () => {
  const { see, trust } = setUp();
  await see({});
  expect(trust()).toBeDefined();
  await see(undefined);
  expect(trust()).toBeUndefined();
});

test("a recreated node does not inherit documents", async () => {
  const { see, trust } = setUp();
  await see({});
  await see({ uid: "another" });
  expect(trust()).toBeUndefined();
});

const NEWS = { name: "news", access: "Public" } as const;
const SITE = { name: "site", seeds: ["https://example.org/"] };

test.each<[ArchiveNode["spec"], string, object]>([
  [
    { collections: [{ ...NEWS, access: "Staff" as "Public" }] },
    "spec.collections[0].access",
    { collections: [{ access: "Private" }] },
  ],
  [
    { collections: [{ ...NEWS, exclude: ["https://example.org/a", "private"] }] },
    'spec.collections[0].exclude[1]: "private" would exclude nothing',
    { collections: [{ access: "Private", exclude: ["https://example.org/a"] }] },
  ],
  [
    {
      crawl: [
        { ...SITE, headers: { Host: "example.net" } },
        { ...SITE, name: "other" },
      ],
    },
    "spec.crawl[0].headers.Host: the crawler sets this header itself",
    { crawls: [{ name: "other" }] },
  ],
  [
    { crawl: [{ ...SITE, exclude: ["\\.php\\Z"] }] },
    "spec.crawl[0].exclude[0]: use a regular expression in RE2 syntax",
    { crawls: [] },
  ],
  [
    { ingest: [{ name: "files", http: { urls: ["https://user:password@example.org/a.warc"] } }] },
    "spec.ingest[0]: use an http or https URL without a password",
    { sources: [] },
  ],
])("an invalid entry is named, pods do not get it, and the rest is applied: %j", async (spec, message, entries) => {
  const world = setUp();
  await world.see({ spec });
  expect(world.stalled()).toMatchObject({ status: "True", reason: "InvalidSpec" });
  expect(world.stalled()?.message).toContain(message);
  expect(world.entries()).toMatchObject(entries);
  expect(world.applied).toContain("StatefulSet");
});

test.each<[ArchiveNode["spec"], string]>([
  [
    {
      endpoint: {
        advertised: "https://archive.example.org",
        gateway: { parentRefs: [{ name: "public" }] },
        archivedSites: { url: "https://*.pages.example.net:99999", archive: "https://archive.example.org" },
      },
    },
    "spec.endpoint.archivedSites.url: use a URL",
  ],
  [
    { endpoint: { publicURL: "https://a.example.org", replayHost: "https://a.example.org:444" } },
    "spec.endpoint.replayHost: use another host",
  ],
  [{ endpoint: { publicURL: "https://archive.example.org:99999" } }, "spec.endpoint.publicURL: write a URL"],
])("an unusable setting is reported before pods get it: %j", async (spec, message) => {
  const world = setUp();
  await expect(world.see({ spec })).rejects.toThrow(TerminalError);
  expect(world.stalled()?.reason).toBe("InvalidSpec");
  expect(world.stalled()?.message).toContain(message);
  expect(world.applied).toEqual([]);
});

const OTHER: Member = {
  namespace: "archives",
  name: "beta",
  wave: 0,
  activity: "running",
  changes: ["image"],
  uses: [],
  verification: undefined,
  isReturning: false,
  hasNeverServed: false,
  missingSecrets: [],
};
const UPDATING: Member = { ...OTHER, changes: [], verification: "Updating" };

test("an archive that was refused before the rollout does not block others", async () => {
  const { see, stalled, rollout } = setUp({ cached: RUNNING, refusal: refused("FORBIDDEN", "exceeded quota") });
  rollout.note(UPDATING);
  await see({ status: statusOf(), generation: 2 });
  expect(stalled()?.reason).toBe("Forbidden");
  expect(rollout.note(OTHER)).toBeUndefined();
});

test("an archive that is paused while it waits for its turn leaves it to the next one", async () => {
  const { see, applied, rollout } = setUp({ cached: RUNNING });
  const told: string[] = [];
  rollout.turns.listen(({ name }) => told.push(name));
  rollout.note(UPDATING);
  await see({ status: statusOf() });
  expect(applied).not.toContain("StatefulSet");
  rollout.note({ ...OTHER, name: "gamma" });
  await see({ status: statusOf(), spec: { suspend: true } });
  rollout.forget(OTHER);
  expect(told).toEqual(["gamma"]);
});

test("an edit replaces the pods of an earlier release before their turn, but not their image", async () => {
  const image = "example.test/archive-node:1.0.0";
  const { see, pods, rollout } = setUp({ cached: [...RUNNING, statefulSet("alpha", { image })] });
  rollout.note(UPDATING);
  await see({ status: statusOf() });
  expect(pods()).toBeUndefined();
  await see({ status: statusOf(), generation: 2, spec: { collections: [{ name: "staff", access: "Private" }] } });
  expect(pods()).toMatchObject({ spec: { template: { spec: { containers: [{ image }] } } } });
});

test("a restart during a reconcile is not undone", async () => {
  const { see, restartMeanwhile, pods } = setUp();
  restartMeanwhile("2026-11-24T00:05:00Z");
  await see({});
  expect(pods()).toMatchObject({
    spec: { template: { metadata: { annotations: { [RESTARTED_AT]: "2026-11-24T00:05:00Z" } } } },
  });
});

test("a browser pod that failed before its image was corrected is replaced", async () => {
  const set = statefulSet("alpha-browser", { status: { readyReplicas: 0, updateRevision: "corrected" } });
  const containerStatuses = [{ image: "x", state: { waiting: { reason: "ErrImagePull" } } }];
  const pod = cachedObject("Pod", "alpha-browser-0", { status: { containerStatuses } });
  const { see, replaced } = setUp({ cached: [...RUNNING, set, pod] });
  await see({ status: statusOf(), spec: { browser: { mode: "Always" } } });
  expect(replaced).toEqual(["alpha-browser-0"]);
});

test.each([
  ["a quota", refused("FORBIDDEN", "exceeded quota")],
  ["a webhook that is down", refused("SERVER_ERROR", "failed calling webhook")],
])("trust is issued and stored although %s stops the reconcile at its first write", async (_what, failure) => {
  const { see, trust, applied } = setUp({ cached: RUNNING, finalizerFailure: failure });
  const denied = "a".repeat(64);
  await expect(see({ status: statusOf(), spec: { discovery: { deny: [denied] } } })).rejects.toBe(failure);
  expect(trust()?.revoked.has(denied)).toBe(true);
  expect(applied).toContain("Secret");
});

test("sources and crawls without a collection keep theirs when the collections are reordered", async () => {
  const world = setUp();
  const staff = { name: "staff", access: "Private" } as const;
  const source = (name: string) => ({ name, http: { urls: ["https://example.org/a.warc"] } });
  const crawl = [{ name: "intranet", seeds: ["https://example.org/"] }];
  await world.see({ spec: { collections: [staff, NEWS], crawl, ingest: [source("old")] } });
  await world.see({ spec: { collections: [NEWS, staff], crawl, ingest: [source("old"), source("new")] } });
  expect(world.entries()).toMatchObject({
    crawls: [{ collection: "staff" }],
    sources: [{ collection: "staff" }, { collection: "news" }],
  });
});

test.each([
  ["has not seen", {}, [], 60_000],
  ["has seen", { updateRevision: "1" }, ["Event"], 2_000],
])(
  "the search for Events about missing pods, when the controller %s the StatefulSet",
  async (_what, seen, kinds, ms) => {
    const set = statefulSet("alpha", { status: { replicas: 0, readyReplicas: 0, ...seen } });
    const { see, listed } = setUp({ cached: [set] });
    expect(await see({})).toEqual({ kind: "requeueAfter", delayMs: ms });
    expect(listed).toEqual(kinds);
  },
);

test("only a new archive that has a current status waits with the next one for its pod's first response", async () => {
  const writesFor = async (status: ArchiveNodeStatus, circumstances: Circumstances = {}) => {
    const { see, statuses } = setUp({ cached: RUNNING, awaitsFirstPoll: true, ...circumstances });
    await see({ status });
    return statuses.length;
  };
  const { generation: observedGeneration = 0 } = archiveNode().metadata;
  expect(await writesFor({ observedGeneration })).toBe(0);
  expect(await writesFor({ observedGeneration }, { awaitsFirstPoll: false })).toBe(1);
  const refusal = refused("FORBIDDEN", "cannot patch resource");
  expect(await writesFor({ observedGeneration }, { refusal, cached: [] })).toBe(1);
  expect(await writesFor({ observedGeneration: observedGeneration - 1 })).toBe(1);
  expect(await writesFor({ observedGeneration, version: { current: "1.2.3" } })).toBe(1);
});

test("a missing Secret is reported with the chart's value if the spec does not name it", async () => {
  const fields = {
    backup: { destinationRef: { name: "bucket" } },
    notifications: { webhook: { secretRef: { name: "hook" } } },
  };
  const { see, statuses } = setUp({ defaults: fields });
  const named = () => [...new Set(JSON.stringify(statuses.at(-1)?.conditions).match(/(?<=, which ).*?(?= names,)/g))];
  await see({});
  expect(named()).toEqual([
    "the chart's archiveDefaults.notifications.webhook.secretRef",
    "the chart's archiveDefaults.backup.destinationRef",
  ]);
  await see({ spec: fields });
  expect(named()).toEqual(["spec.notifications.webhook.secretRef", "spec.backup.destinationRef"]);
});
