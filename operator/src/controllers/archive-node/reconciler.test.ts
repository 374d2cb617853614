/** When a node is looked at again, and what is left alone; its children are fakes that answer as the API server would. */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import { KubeError, type KubeErrorCode } from "@archivestream/kube-runtime/client/api-errors.ts";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { TerminalError } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../test/testkit/archive-node-builder.ts";
import { NOTHING, POD, RUNNING, SETTINGS, statusOf } from "../../../../test/testkit/archive-node-status.ts";
import type { Child } from "../../cluster/ownership.ts";
import { nodeFederation } from "../../documents/federation-content.ts";
import { NO_AUTHORITIES } from "../../model/authorities.ts";
import { DocumentIssuer } from "./documents.ts";
import { ArchiveNodeError } from "./errors.ts";
import { FleetRollout } from "./fleet-rollout.ts";
import type { ObservedState } from "./observed.ts";
import { createArchiveNodeReconciler } from "./reconciler.ts";
import { RESTARTED_AT } from "./resources/annotations.ts";

const KEY = { namespace: "archives", name: "alpha" };
const FIVE_MINUTES_MS = 300_000;

function setUp({ refusal, observed = NOTHING }: { readonly refusal?: Error; readonly observed?: ObservedState } = {}) {
  const rollout = new FleetRollout({ atOnce: 1, underWay: () => [] });
  const browserRollout = new FleetRollout({ atOnce: 1, underWay: () => [] });
  const replaced: string[] = [];
  const blockers: (string | undefined)[] = [];
  const statuses: ArchiveNodeStatus[] = [];
  const applied: string[] = [];
  let pods: Child | undefined;
  let restartedAt = "2026-11-24T00:00:00Z";
  let whileApplying = () => {};
  const issuer = new DocumentIssuer();
  let stored: ArchiveNode | undefined;
  const reconcile = createArchiveNodeReconciler({
    archiveNodes: { get: () => stored },
    observe: () => observed,
    restartedAt: () => restartedAt,
    departureAnnouncement: {
      depart: async () => "no-pod",
      setFinalizers: async () => true,
      tell: async () => {},
      now: () => new Date("2026-11-24T00:00:00Z"),
    },
    refusal: async () => undefined,
    storedDocuments: () => ({ trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 }),
    issuer,
    peering: async (node) => {
      const neighbourhood = { peers: [], policies: [] };
      const allowed = { nodeIDs: [], problem: undefined };
      return {
        node,
        neighbourhood,
        federation: nodeFederation(node, neighbourhood, []),
        allowed,
        authorities: NO_AUTHORITIES,
        reports: [],
        isOverBudget: undefined,
      };
    },
    redis: async () => undefined,
    missingClaims: async () => [],
    backup: async () => undefined,
    contested: async () => [],
    apply: async (child) => {
      if (refusal !== undefined && child.kind === "StatefulSet") throw refusal;
      applied.push(child.kind);
      if (child.kind === "StatefulSet") pods = child;
      whileApplying();
    },
    followBlocker: (_node, blocked) => void blockers.push(blocked?.reason),
    remove: async () => {},
    replacePod: async (_node, { name }) => void replaced.push(name),
    resizeCaches: async () => undefined,
    primary: { record: async () => {}, copyToClaims: async () => {} },
    grow: async () => ({ growthRefused: undefined }),
    writeStatus: async (_node, status) => {
      statuses.push(status);
      return undefined;
    },
    deleteLeftData: async () => {},
    forget: () => {},
    rollout,
    browserRollout,
    digestOf: documentDigest,
    settings: SETTINGS,
    now: () => new Date("2026-11-24T00:00:00Z"),
  });
  return {
    /** Reconciles what is stored from now on; undefined: the node is gone. */
    see: (parts: ArchiveNodeParts | undefined) => {
      stored = parts === undefined ? undefined : archiveNode(parts);
      return reconcile(KEY, AbortSignal.timeout(1_000));
    },
    stalled: () => statuses.at(-1)?.conditions?.find(({ type }) => type === "Stalled"),
    trust: () => issuer.issued(archiveNode().metadata.uid)?.trust,
    applied,
    /** Somebody restarts the pods while their other objects are applied. */
    restartMeanwhile: (at: string) => {
      whileApplying = () => {
        restartedAt = at;
      };
    },
    pods: () => pods,
    replaced,
    blockers,
    rollout,
  };
}

function refused(code: KubeErrorCode, message: string): KubeError {
  return new KubeError(code, { method: "PATCH", path: "/apis/apps/v1/statefulsets/alpha", message });
}

const OF_A_POLICY = 'is forbidden: ValidatingAdmissionPolicy "small" with binding "small" denied request: too large';

test.each([
  ["a missing right", refused("FORBIDDEN", "cannot patch resource"), "Forbidden"],
  ["a policy that calls the object invalid", refused("INVALID", OF_A_POLICY), "Forbidden"],
  [
    "a stranger's object",
    new ArchiveNodeError("CHILD_NOT_OWNED", { kind: "S", name: "a", owner: "b" }),
    "ChildNotOwned",
  ],
])(
  "after %s the node is looked at again soon, and then more rarely: that may end without an event",
  async (_what, refusal, reason) => {
    const { see, stalled } = setUp({ refusal });
    expect(await see({})).toEqual({ kind: "requeueAfter", delayMs: 30_000 });
    expect(stalled()).toMatchObject({ status: "True", reason });
    const conditions = [{ ...stalled()!, lastTransitionTime: "2026-11-23T00:00:00Z" }];
    expect(await see({ status: { conditions } })).toEqual({ kind: "requeueAfter", delayMs: FIVE_MINUTES_MS });
  },
);

test("a node that a quota blocks is looked at as soon each time", async () => {
  const message = 'services "alpha" is forbidden: exceeded quota: tight, requested: count/services=1';
  const { see, stalled } = setUp({ refusal: refused("FORBIDDEN", message) });
  await see({});
  const conditions = [{ ...stalled()!, lastTransitionTime: "2026-11-23T00:00:00Z" }];
  expect(await see({ status: { conditions } })).toEqual({ kind: "requeueAfter", delayMs: 30_000 });
});

test("what blocks a node is followed until nothing does", async () => {
  const taken = new ArchiveNodeError("CHILD_NOT_OWNED", { kind: "Service", name: "alpha", owner: "b" });
  const blocked = setUp({ refusal: taken });
  await blocked.see({});
  expect(blocked.blockers).toEqual(["ChildNotOwned"]);
  const free = setUp();
  await free.see({});
  expect(free.blockers).toEqual([undefined]);
});

test("what the API server calls invalid is said, and then waits for another spec", async () => {
  const { see, stalled } = setUp({ refusal: refused("INVALID", "spec.template: must be smaller") });
  await expect(see({})).rejects.toThrow(TerminalError);
  expect(stalled()).toMatchObject({ status: "True", reason: "InvalidSpec" });
  expect(stalled()?.message).toContain("spec.template: must be smaller");
});

test("what no archive can be given is said before anything is written", async () => {
  const { see, stalled, applied } = setUp();
  const collections = [{ name: "news", access: "Staff" as "Public" }];
  await expect(see({ spec: { collections } })).rejects.toThrow(TerminalError);
  expect(stalled()?.message).toContain("spec.collections[0].access");
  expect(applied).toEqual([]);
});

test.each([
  [{ crawl: [{ name: "manual", seeds: ["https://docs.example/"], collection: "books" }] }, "spec.crawl[0].collection"],
  [{ ingest: [{ name: "scans", volume: { claimName: "scans" }, collection: "books" }] }, "spec.ingest[].collection"],
])("a collection that does not exist is named by the field of the spec: %o", async (spec, field) => {
  const { see, stalled } = setUp();
  await expect(see({ spec })).rejects.toThrow(TerminalError);
  expect(stalled()?.message).toContain(`given ${field}: there is no collection "books"`);
});

test("a failure that may pass is passed on", async () => {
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

test("of a node that is gone no document is kept", async () => {
  const { see, trust } = setUp();
  await see({});
  expect(trust()).toBeDefined();
  await see(undefined);
  expect(trust()).toBeUndefined();
});

test("of a node that was made anew only its own documents are kept", async () => {
  const { see, trust } = setUp();
  await see({});
  await see({ uid: "another" });
  expect(trust()).toBeUndefined();
});

test("an exclusion that would exclude nothing stops the roll-out and is named", async () => {
  const world = setUp();
  const collections = [{ name: "news", access: "Public" as const, exclude: ["https://example.org/a", "private"] }];
  await expect(world.see({ spec: { collections } })).rejects.toThrow(TerminalError);
  expect(world.stalled()).toMatchObject({ status: "True", reason: "InvalidSpec" });
  expect(world.stalled()?.message).toMatch(/spec\.collections\[0\]\.exclude\[1\]: "private" would exclude nothing/);
  expect(world.applied).toEqual([]);
});

test.each<[ArchiveNode["spec"], string]>([
  [
    { crawl: [{ name: "site", seeds: ["https://example.org/"], headers: { Host: "example.net" } }] },
    "spec.crawl[0].headers.Host: the crawler sets this header itself",
  ],
  [
    { crawl: [{ name: "site", seeds: ["https://example.org/"], exclude: ["\\.php\\Z"] }] },
    "spec.crawl[0].exclude[0]: use a regular expression in RE2 syntax",
  ],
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
])("what no node can use is named before pods get it: %j", async (spec, message) => {
  const world = setUp();
  await expect(world.see({ spec })).rejects.toThrow(TerminalError);
  expect(world.stalled()?.reason).toBe("InvalidSpec");
  expect(world.stalled()?.message).toContain(message);
  expect(world.applied).toEqual([]);
});

const OTHER = { namespace: "archives", name: "beta", image: "example.test/archive-node:1.2.3" };

test("an archive that cannot be given its new pods holds up no other", async () => {
  const { see, stalled, rollout } = setUp({ observed: RUNNING, refusal: refused("FORBIDDEN", "exceeded quota") });
  await see({ status: statusOf() });
  expect(stalled()?.reason).toBe("Forbidden");
  expect(rollout.begin(OTHER)).toBe(true);
});

test("an archive that is paused while it waits for its turn leaves it to the next one", async () => {
  const { see, applied, rollout } = setUp({ observed: RUNNING });
  const told: string[] = [];
  rollout.turns.listen(({ name }) => told.push(name));
  rollout.begin(OTHER);
  await see({ status: statusOf() });
  expect(applied).not.toContain("StatefulSet");
  rollout.begin({ ...OTHER, name: "gamma" });
  await see({ status: statusOf(), spec: { suspend: true } });
  rollout.note(OTHER, undefined);
  expect(told).toEqual(["gamma"]);
});

test("pods that are restarted while the archive is worked on are not restarted back", async () => {
  const { see, restartMeanwhile, pods } = setUp();
  restartMeanwhile("2026-11-24T00:05:00Z");
  await see({});
  expect(pods()).toMatchObject({
    spec: { template: { metadata: { annotations: { [RESTARTED_AT]: "2026-11-24T00:05:00Z" } } } },
  });
});

test("a browser pod that failed before its image was corrected is replaced", async () => {
  const set = { ...RUNNING.statefulSet!, readyReplicas: 0, updateRevision: "corrected" };
  const pod = { ...POD, name: "alpha-browser-0", ready: false, wasReady: false, trouble: "image x cannot be pulled" };
  const browser = { statefulSet: set, pods: [pod], leavingPods: [] };
  const { see, replaced } = setUp({ observed: { ...RUNNING, browser } });
  await see({ status: statusOf(), spec: { browser: { mode: "Always" } } });
  expect(replaced).toEqual(["alpha-browser-0"]);
});
