/**
 * From a discovery that a pod reports to a FederationPeer that a user decides on, against a real API server.
 *
 * @module-tag system
 */
import type { FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { discoveredName } from "../../operator/src/model/generated-names.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import { OPERATOR_CLOCK_SPEED, type RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const NAMESPACE = freshName("archives");
const FOUND = "a".repeat(64);
const DENIED = "b".repeat(64);
const UNSEEN = "c".repeat(64);
/** More than the burst limit for creations. */
const MANY = Array.from({ length: 30 }, (_, index) => `${index + 10}`.repeat(32));
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  operator = await world.startOperator();
  await world.create("alpha", { discovery: { mode: "Propose", deny: [DENIED] } });
  await world.ready("alpha");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

type StoredPeer = FederationPeer & KubeObject;

const peer = (nodeID: string) => world.get<StoredPeer>("FederationPeer", discoveredName(nodeID));
const discovered = async () =>
  (await world.admin.list<StoredPeer>(RESOURCES.FederationPeer, { namespace: NAMESPACE }, world.signal)).items.filter(
    ({ spec }) => spec.origin === "Discovered",
  );
const discovery = (change: object) => world.edit("ArchiveNode", "alpha", { spec: { discovery: change } });

function report(url: string, ...nodeIDs: readonly string[]): void {
  operator.standIn.reports.set(ADMIN_PATHS.discoveries, {
    discoveries: nodeIDs.map((nodeID) => ({ nodeID, endpoints: [url], capabilities: [], source: "gossip" })),
    overBudget: false,
  });
}

/** Waits until the pod was polled again and the operator is idle. */
async function looked(): Promise<number> {
  const asked = () => operator.standIn.calls.get(`GET ${ADMIN_PATHS.discoveries}`) ?? 0;
  const before = asked();
  await waitUntil("the pod to be asked", () => asked() > before, DEADLINE);
  return world.quiet();
}

test("a reported peer becomes a Pending object, a denied one does not, and another poll writes nothing", async () => {
  report("https://one.example", FOUND, DENIED);
  const found = await waitUntil("the object", () => peer(FOUND), DEADLINE);
  const uid = (await world.node("alpha"))?.metadata.uid;
  expect(found.spec).toEqual({
    nodeID: FOUND,
    origin: "Discovered",
    endpoints: [{ name: "e1", url: "https://one.example" }],
  });
  expect(found.metadata.labels).toEqual({ "archivestream.io/origin": "discovered" });
  expect(found.metadata.ownerReferences).toMatchObject([{ kind: "ArchiveNode", uid, blockOwnerDeletion: true }]);
  const writes = await looked();
  expect(await peer(DENIED)).toBeUndefined();
  expect(await looked()).toBe(writes);
  await operator.restart();
  expect(await looked()).toBe(writes);
});

test("a new address is written while the peer is Pending", async () => {
  report("https://two.example", FOUND);
  const isMoved = async () => (await peer(FOUND))?.spec.endpoints?.[0]?.url === "https://two.example";
  await waitUntil("the new address", isMoved, DEADLINE);
});

test("an approval survives the next write, reaches the trust document, and stays when pods no longer report the peer", async () => {
  await world.edit("FederationPeer", discoveredName(FOUND), { spec: { admission: "Approved" } });
  await world.edit("FederationPeer", discoveredName(FOUND), {
    metadata: { labels: { "archivestream.io/origin": null } },
  });
  report("https://three.example", FOUND);
  const isLabelled = async () => (await peer(FOUND))?.metadata.labels?.["archivestream.io/origin"] === "discovered";
  await waitUntil("the label to be back", isLabelled, DEADLINE);
  await looked();
  expect((await peer(FOUND))?.spec).toMatchObject({
    admission: "Approved",
    endpoints: [{ url: "https://two.example" }],
  });
  const trusted = async () => {
    const secret = await world.get<KubeObject & { data: Record<string, string> }>("Secret", "alpha-trust");
    return Buffer.from(secret?.data["allowlist.json"] ?? "", "base64")
      .toString()
      .includes(FOUND);
  };
  await waitUntil("the id in the trust document", trusted, DEADLINE);
  report("https://three.example");
  await looked();
  expect((await peer(FOUND))?.spec.admission).toBe("Approved");
});

test("the discovery and the admission have one Event each, although the operator has restarted", async () => {
  type Event = KubeObject & { readonly reason: string; readonly series?: object };
  const { items } = await world.admin.list<Event>(EVENTS, { namespace: NAMESPACE }, world.signal);
  const ofTrust = items.filter(({ reason }) => reason.startsWith("Peer"));
  expect(ofTrust.map(({ reason }) => reason).sort()).toEqual(["PeerAdmitted", "PeerDiscovered"]);
  expect(ofTrust.filter(({ series }) => series !== undefined)).toEqual([]);
});

test("an accepted authored object for the same archive removes the discovered one", async () => {
  const authored = {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "FederationPeer",
    metadata: { namespace: NAMESPACE, name: "friend" },
    spec: { nodeID: FOUND, endpoints: [{ name: "main", url: "https://two.example" }] },
  };
  await put(world.admin, authored, world.signal);
  await waitUntil("the discovered one to go", async () => (await peer(FOUND)) === undefined, DEADLINE);
});

test("a node keeps exactly maxPeers discovered peers, reports that there are more, and stays ready", async () => {
  await discovery({ maxPeers: 2 });
  report("https://one.example", FOUND, ...MANY.slice(0, 4));
  await world.reason("alpha", "DiscoveryLimited", "DiscoveryBudgetExceeded");
  await looked();
  expect(await discovered()).toHaveLength(2);
  expect((await world.condition("alpha", "DiscoveryLimited"))?.message).toMatch(
    /maxPeers \(2\).*raise it, or list .*deny/,
  );
  expect((await world.condition("alpha", "Ready"))?.status).toBe("True");
  const isTold = async () => {
    const { items } = await world.admin.list<KubeObject>(EVENTS, { namespace: NAMESPACE }, world.signal);
    return items.some((one) => JSON.stringify(one).includes("DiscoveryBudgetExceeded"));
  };
  await waitUntil("the Event", isTold, DEADLINE);
  const writes = await world.quiet();
  await operator.restart();
  expect(await looked()).toBe(writes);
});

test("a higher limit takes effect immediately", async () => {
  await discovery({ maxPeers: 4 });
  await waitUntil("all four", async () => (await discovered()).length === 4, DEADLINE);
  const isOver = async () => (await world.condition("alpha", "DiscoveryLimited")) !== undefined;
  await waitUntil("the condition to go", async () => !(await isOver()), DEADLINE);
});

test("an empty report removes nothing, a denied peer is deleted immediately, and another takes its place", async () => {
  report("https://one.example");
  const writes = await looked();
  expect(await discovered()).toHaveLength(4);
  expect(await looked()).toBe(writes);
  report("https://one.example", ...MANY.slice(0, 5));
  await world.reason("alpha", "DiscoveryLimited", "DiscoveryBudgetExceeded");
  await discovery({ deny: [DENIED, MANY[0]] });
  await waitUntil("the denied one to go", async () => (await peer(MANY[0] ?? "")) === undefined, DEADLINE);
  await waitUntil("another one instead", () => peer(MANY[4] ?? ""), DEADLINE);
  expect(await discovered()).toHaveLength(4);
});

test("a burst of discovered peers is created at a limited rate", async () => {
  const before = await world.quiet();
  await discovery({ maxPeers: 100, deny: [DENIED] });
  report("https://one.example", ...MANY);
  await waitUntil("all of them", async () => (await discovered()).length === MANY.length, DEADLINE);
  const made = (await world.writes())
    .slice(before)
    .filter((one) => one.objectRef?.resource === "federationpeers" && one.responseStatus?.code === 201);
  expect(made.length).toBeGreaterThan(20);
  const times = made.map(({ requestReceivedTimestamp }) => Date.parse(requestReceivedTimestamp));
  // Twenty at once, then one each second of the operator's clock.
  const tookMs = OPERATOR_CLOCK_SPEED * (Math.max(...times) - Math.min(...times));
  expect(tookMs).toBeGreaterThanOrEqual((made.length - 20 - 1) * 1_000);
});

test("a node that only observes writes nothing, and forgets nothing", async () => {
  await discovery({ mode: "Observe" });
  report("https://three.example", UNSEEN);
  await looked();
  expect(await peer(UNSEEN)).toBeUndefined();
  expect(await discovered()).toHaveLength(MANY.length);
});
