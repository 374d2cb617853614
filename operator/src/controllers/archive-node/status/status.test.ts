import type { ArchiveNodeConditionType } from "@archivestream/crds";
import { expect, test } from "vitest";
import {
  condition,
  NODE_ID,
  NOW,
  nodeFacts,
  POD,
  POD_STATUS,
  RUNNING,
  type StatusParts,
  statusOf,
} from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { ObservedState } from "../observed.ts";

test("a node whose pods are healthy and up to date is ready and not reconciling", () => {
  const status = statusOf();
  expect(condition(status, "Ready")).toMatchObject({ status: "True", reason: "Ready" });
  expect(condition(status, "Reconciling")).toBeUndefined();
  expect(condition(status, "Stalled")).toBeUndefined();
  expect(status).toMatchObject({
    observedGeneration: 1,
    nodeID: NODE_ID,
    readyReplicas: 1,
    version: { current: "1.2.3", target: "1.2.3", updatedReplicas: 1 },
    trust: { sequence: 1, observedSequence: 1, lastPropagatedTime: "2026-11-24T00:00:00Z" },
    storage: { requested: "10Gi", capacity: "10Gi", resizing: false },
  });
});

test("a time zone that does not exist is named", () => {
  const crawl = [{ name: "a", seeds: ["https://a.example/"], schedule: "@daily", timeZone: "posix/Asia/Tokyo" }];
  expect(condition(statusOf({ spec: { crawl } }), "Accepted")?.message).toContain("spec.crawl[a].timeZone");
});

test("the replay mode is the one that the pods report, with what the next better one needs", () => {
  const replayOf = (replayMode: string) => statusOf({ observed: { facts: nodeFacts({ replayMode }) } }).replay;
  expect(replayOf("Rewriting")).toEqual({
    mode: "Rewriting",
    message: expect.stringContaining("replayHost") as unknown,
  });
  expect(replayOf("ReplayHost")?.mode).toBe("ReplayHost");
  expect(replayOf("OfANewerRelease")).toBeUndefined();
});

test("a new object is reconciling, and says what it waits for", () => {
  const status = statusOf({ observed: { statefulSet: undefined, pods: [], claims: [], facts: { pods: new Map() } } });
  expect(condition(status, "Reconciling")?.status).toBe("True");
  expect(condition(status, "Available")).toMatchObject({ status: "Unknown", reason: "Pending" });
  expect(condition(status, "StorageReady")?.message).toContain("data-alpha-0");
});

test("a restarted operator that has not polled any pod yet leaves the status as it was", () => {
  const stored = statusOf();
  const status = statusOf({ status: stored, observed: { facts: { pods: new Map() } } });
  expect(status).toEqual(stored);
});

test("the same facts later give the same status", () => {
  const stored = statusOf();
  expect(statusOf({ status: stored, input: { now: new Date("2026-11-25T00:00:00Z") } })).toEqual(stored);
});

test("a transition time moves only with the status", () => {
  const stored = statusOf();
  const later = { now: new Date("2026-11-25T00:00:00Z") };
  const waiting = statusOf({
    status: stored,
    input: later,
    observed: { pods: [], statefulSet: { ...RUNNING.statefulSet!, readyReplicas: 0 } },
  });
  expect(condition(waiting, "Available")?.lastTransitionTime).toBe("2026-11-25T00:00:00Z");
  expect(condition(waiting, "StorageReady")?.lastTransitionTime).toBe("2026-11-24T00:00:00Z");
});

test.each<[string, StatusParts, ArchiveNodeConditionType, string, string]>([
  [
    "a pod that does not start",
    {
      observed: {
        statefulSet: { ...RUNNING.statefulSet!, readyReplicas: 0 },
        pods: [{ ...POD, ready: false, problem: "ImagePullBackOff" }],
      },
    },
    "Available",
    "MinimumReplicasUnavailable",
    "NotAvailable",
  ],
  [
    "a full disk",
    { observed: { facts: nodeFacts({ phase: "Degraded", message: "disk is full" }) } },
    "Available",
    "PodsDegraded",
    "NotAvailable",
  ],
  [
    "an old trust document",
    { observed: { facts: nodeFacts({ trust: { sequence: 0, digest: "" } }) } },
    "TrustSynced",
    "Propagating",
    "TrustNotSynced",
  ],
  [
    "an old configuration",
    { observed: { facts: nodeFacts({ configDigest: "sha256:old" }) } },
    "ConfigSynced",
    "Propagating",
    "ConfigNotSynced",
  ],
  [
    "a claim that lost its volume",
    {
      observed: {
        claims: [
          {
            name: "data-alpha-0",
            bound: false,
            lost: true,
            requested: "10Gi",
            className: "fast",
            accessModes: ["ReadWriteOnce"],
            capacity: "10Gi",
          },
        ],
      },
    },
    "StorageReady",
    "VolumeLost",
    "StorageNotReady",
  ],
  ["an unbound claim", { observed: { claims: [] } }, "StorageReady", "Pending", "StorageNotReady"],
  [
    "an ended certificate",
    { input: { now: new Date("2027-03-01T00:00:00Z") } },
    "CertificateValid",
    "Expired",
    "CertificateInvalid",
  ],
])("%s makes Ready false and says why", (_name, parts, type, reason, readyReason) => {
  const status = statusOf(parts);
  expect(condition(status, type)).toMatchObject({ status: "False", reason });
  expect(condition(status, "Ready")).toMatchObject({ status: "False", reason: readyReason });
  expect(condition(status, "Reconciling")?.status).toBe("True");
});

test("an archive that is stalled is not ready, although its pods serve", () => {
  const status = statusOf({ input: { growth: { step: "rejected", current: "20Gi" } } });
  expect(condition(status, "Available")?.status).toBe("True");
  expect(condition(status, "Ready")).toMatchObject({ status: "False", reason: "Stalled" });
});

test("a lost identity stalls and keeps the id that peers know", () => {
  const lost = { state: "lost", message: "Secret alpha-identity is gone; restore it" } as const;
  const status = statusOf({ status: { nodeID: NODE_ID }, observed: { facts: { identity: lost, pods: new Map() } } });
  expect(condition(status, "Stalled")).toMatchObject({ reason: "IdentityLost" });
  expect(condition(status, "Reconciling")).toBeUndefined();
  expect(status.nodeID).toBe(NODE_ID);
});

test("a node keeps the id that peers know until no pod has it any more", () => {
  const stored = { ...statusOf(), nodeID: "b".repeat(64) };
  const idWhenPodsSay = (nodeID: string) =>
    statusOf({ status: stored, observed: { facts: nodeFacts({ nodeID }) } }).nodeID;
  expect([stored.nodeID, NODE_ID].map(idWhenPodsSay)).toEqual([stored.nodeID, NODE_ID]);
  const unasked = { facts: { ...nodeFacts(), pods: new Map() } };
  expect(statusOf({ status: stored, observed: unasked }).nodeID).toBe(stored.nodeID);
  expect(statusOf({ observed: unasked }).nodeID).toBe(NODE_ID);
});

test("an unreachable pod is distinguished from one that was not polled yet", () => {
  const pods = new Map([["alpha-0", { state: "unreachable", podUid: "p", message: "is silent; do this" } as const]]);
  const status = statusOf({ observed: { facts: { ...nodeFacts(), pods } } });
  const message = "the admin port of pod alpha-0 is silent; do this";
  expect(condition(status, "TrustSynced")).toMatchObject({ status: "Unknown", reason: "PodsUnreachable", message });
  expect(condition(status, "Ready")).toMatchObject({ status: "Unknown", message });
});

test("a report of an earlier pod of that name does not count", () => {
  const status = statusOf({ observed: { pods: [{ ...POD, uid: "new" }] } });
  expect(condition(status, "TrustSynced")).toMatchObject({ status: "Unknown", reason: "Pending" });
});

test("a hibernated node is ready", () => {
  const set = { ...RUNNING.statefulSet!, specReplicas: 0, replicas: 0, readyReplicas: 0, updatedReplicas: 0 };
  const status = statusOf({ spec: { replicas: 0 }, observed: { statefulSet: set, pods: [] } });
  expect(condition(status, "Ready")).toMatchObject({ status: "True", reason: "Hibernated" });
});

test("fields without effect are named", () => {
  const status = statusOf({ spec: { updateStrategy: { maxUnavailable: 2 } } });
  expect(condition(status, "Accepted")).toMatchObject({ status: "True", reason: "ValuesAdjusted" });
  expect(condition(status, "Accepted")?.message).toContain("spec.updateStrategy.maxUnavailable has no effect");
});

test("a missing user Secret is awaited, and is reported before the pods that wait for it", () => {
  const message = "Secret mine, which spec.identity.secretRef names, does not exist; create it";
  const status = statusOf({
    observed: {
      facts: { identity: { state: "awaited", reason: "SecretNotFound", message }, pods: new Map() },
      pods: [{ ...POD, ready: false, problem: "ContainerCreating" }],
    },
  });
  expect(condition(status, "CertificateValid")).toMatchObject({ status: "False", reason: "SecretNotFound", message });
  expect(condition(status, "Ready")).toMatchObject({ status: "False", reason: "CertificateInvalid", message });
  expect(condition(status, "Reconciling")).toMatchObject({ status: "True" });
  expect(condition(status, "Stalled")).toBeUndefined();
});

test("a node that is not ready and suspended says that the user has to resume it", () => {
  const status = statusOf({ spec: { suspend: true }, observed: { statefulSet: undefined, pods: [], claims: [] } });
  expect(condition(status, "Ready")?.message).toContain("spec.suspend is true: set it to false to resume");
  expect(condition(status, "Reconciling")).toBeUndefined();
});

test("a node that is not ready for a minute reports TakesLong, until it is ready", () => {
  const unready = { statefulSet: { ...RUNNING.statefulSet, readyReplicas: 0 } as ObservedState["statefulSet"] };
  const first = statusOf({ observed: unready });
  expect(condition(first, "Reconciling")?.reason).toBe("Progressing");
  const at = (ms: number, observed: Partial<ObservedState>) =>
    condition(statusOf({ status: first, observed, input: { now: new Date(NOW.getTime() + ms) } }), "Reconciling")
      ?.reason;
  expect([at(59_000, unready), at(60_000, unready), at(60_000, {})]).toEqual(["Progressing", "TakesLong", undefined]);
});

test("a recovery key that is still in the cluster is mentioned without making anything False", () => {
  const status = statusOf({ observed: { recoveryKeyInCluster: true } });
  expect(condition(status, "CertificateValid")?.status).toBe("True");
  expect(condition(status, "CertificateValid")?.message).toContain("save it outside the cluster, then delete that");
  expect(condition(status, "Ready")?.status).toBe("True");
  expect(condition(statusOf(), "CertificateValid")?.message).not.toContain("recovery");
});

test("a node is not Ready until its load balancer has an address, which is then reported", () => {
  const spec = { endpoint: { service: { type: "LoadBalancer" } } } as const;
  const waiting = statusOf({ spec });
  expect(condition(waiting, "Ready")).toMatchObject({ status: "False", reason: "AddressPending" });
  expect(condition(waiting, "Ready")?.message).toContain("kubectl describe service alpha");
  expect(condition(waiting, "Reconciling")?.status).toBe("True");
  const status = statusOf({ spec, observed: { balancerHosts: ["203.0.113.7", "203.0.113.8"] } });
  expect(condition(status, "Ready")?.status).toBe("True");
  expect(status.endpoints).toContainEqual({ name: "advertised", url: "https://203.0.113.7:8443" });
  expect(statusOf().endpoints?.map(({ name }) => name)).toEqual(["federation", "web", "replay"]);
});

test.each(["0", "100Mi"])("a volume of %s is not accepted, and the message gives the minimum", (size) => {
  const status = statusOf({ spec: { storage: { size } }, observed: { statefulSet: undefined, claims: [], pods: [] } });
  expect(condition(status, "Accepted")).toMatchObject({ status: "False", reason: "InvalidSpec" });
  expect(condition(status, "Accepted")?.message).toContain("set spec.storage.size to 512Mi or more");
});

test.each([
  ["a tag that is no version", { tag: "main-1a2b" }, "main-1a2b"],
  ["a digest", { digest: `sha256:${"ef".repeat(32)}` }, "sha256:efefefefefef"],
])("%s is what the pods run, once they are rolled out", (_name, image, version) => {
  const stored = statusOf();
  const set = { ...RUNNING.statefulSet!, updatedReplicas: 0 };
  const under = statusOf({ spec: { image }, status: stored, observed: { statefulSet: set } });
  expect(under.version).toMatchObject({ current: "1.2.3", target: version });
  // The StatefulSet is still the one before.
  expect(statusOf({ spec: { image }, status: under }).version).toMatchObject({ current: "1.2.3", target: version });
  const statefulSet = { ...RUNNING.statefulSet!, image: under.effective?.image ?? "" };
  const after = statusOf({ spec: { image }, status: under, observed: { statefulSet } });
  expect(after.version).toMatchObject({ current: version, target: version });
});

test("a document that a pod refuses is not reported as propagating", () => {
  const pod = { state: "answered", podUid: "p", refused: ["trust"] } as const;
  const old = { ...POD_STATUS, trust: { sequence: 0, digest: "" } };
  const status = statusOf({
    observed: { facts: { ...nodeFacts(), pods: new Map([["alpha-0", { ...pod, status: old }]]) } },
  });
  expect(condition(status, "TrustSynced")).toMatchObject({ status: "False", reason: "DocumentRefused" });
  expect(condition(status, "TrustSynced")?.message).toContain("kubectl logs alpha-0");
  expect(condition(status, "ConfigSynced")?.status).toBe("True");
});

test("a program that keeps changing a child is named, and the node stays ready", () => {
  const contest = {
    what: "scaler keeps changing spec.replicas of StatefulSet alpha",
    isSecuritySetting: false,
    retryMs: 1,
  };
  const status = statusOf({ input: { contested: [contest] } });
  expect(condition(status, "Reconciling")).toMatchObject({ reason: "FieldContested" });
  expect(condition(status, "Reconciling")?.message).toMatch(/^scaler keeps changing spec.replicas/);
  expect(condition(status, "Ready")?.status).toBe("True");
});

test("crawls that no capability allows are named", () => {
  const crawl = [{ name: "manual", seeds: ["https://docs.example/"] }];
  const accepted = (spec: NonNullable<StatusParts["spec"]>) => condition(statusOf({ spec }), "Accepted");
  expect(accepted({ crawl, capabilities: ["store", "search"] })).toMatchObject({ status: "True", reason: "CrawlsOff" });
  expect(accepted({ crawl })?.reason).toBe("Accepted");
});

test.each([
  ["ConfigSynced", "SecretNotFound", "Pending"],
  ["ConfigSynced", "ClaimNotFound", "Pending"],
  ["ConfigSynced", "Suspended", "Pending"],
  ["ConfigSynced", "DocumentRefused", "DocumentRefused"],
  ["TrustSynced", "SecretInvalid", "Pending"],
  ["TrustSynced", "NoAuthority", "Pending"],
  ["TrustSynced", "Propagating", "Propagating"],
] as const)("while no pod reports and the spec is in order, %s with %s becomes %s", (type, reason, expected) => {
  const ready = statusOf();
  const conditions = (ready.conditions ?? []).map((one) => (one.type === type ? { ...one, reason } : one));
  const status = statusOf({ status: { ...ready, conditions }, observed: { facts: { pods: new Map() } } });
  expect(condition(status, type)?.reason).toBe(expected);
});
