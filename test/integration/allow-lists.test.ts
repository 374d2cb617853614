/**
 * From allow lists to FederationPeers and addresses, against a real API server. The tests build on each other.
 *
 * @module-tag system
 */
import { type FederationPeer, LABELS, type SyncPolicy } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import {
  ADMIN_PATHS,
  type AdminDiscoveries,
  type AdminPeers,
  type FederationDocument,
} from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serviceUrl } from "../../operator/src/cluster/peer-address.ts";
import { discoveredName } from "../../operator/src/model/generated-names.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { type FederationObjects, federationObjects } from "../testkit/operator/federation-objects.ts";
import { peersReached, reportHealthy } from "../testkit/operator/healthy-federation.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";

const SOON = { timeout: 30_000, interval: 200 };
/** An archive outside the cluster that only gossip knows. */
const OUTSIDE = "a".repeat(64);
const PRIVATE_ADDRESS = "https://198.18.7.7:8443/api/v1/federation";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let other: ArchiveNamespace;
let objects: FederationObjects;
let operator: RunningOperator;
const ids = { alpha: "", beta: "", far: "" };

/** What the pods report about peers that have changed their keys. */
const formerIDs = new Map<string, string[]>();

const listing = (name: string) => ({ trust: { allowListRefs: [{ name }] }, discovery: { mode: "Propose" as const } });
const list = (name: string, ...lines: string[]) => objects.allowList(name, lines.join("\n"), "Opaque");
const listFar = (text: string) => federationObjects({ ...world, ...other }).allowList("far", text);
const peer = (id: string) => world.get<FederationPeer & KubeObject>("FederationPeer", discoveredName(id));
const admission = async (id: string) => (await peer(id))?.spec.admission;
const trusted = async (node: string) => {
  const { entries, conditional = [] } = await objects.trust(node);
  return [...entries, ...conditional].map(({ nodeID }) => nodeID);
};
const addresses = async (node: string, id: string) =>
  (await objects.federation(node)).peers.find(({ nodeID }) => nodeID === id)?.endpoints;
const copiedFrom = async (node: string) => (await objects.federation(node)).policies[0]?.peers;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("listing") }));
  other = await world.beside(freshName("far"));
  objects = federationObjects(world);
  operator = await world.startOperator();
  reportHealthy(operator.standIn);
  // Every pod reports it, whether or not its archive lists it.
  const outside: AdminPeers["peers"][number] = {
    ...{ nodeID: OUTSIDE, name: "City", state: "dead", trust: "proven" },
    failure: { reason: "AddressForbidden", message: "198.18.7.7 is not public" },
    advertised: { capabilities: [], endpoints: [PRIVATE_ADDRESS] },
  };
  operator.standIn.reports.set(ADMIN_PATHS.peers, (document: FederationDocument) => ({
    peers: [...peersReached(document).peers.filter(({ nodeID }) => nodeID !== OUTSIDE), outside].map((one) => ({
      ...one,
      formerIDs: formerIDs.get(one.nodeID) ?? [],
    })),
    addresses: [],
  }));
  await Promise.all([list("alpha"), list("beta"), listFar("")]);
  await world.create("alpha", listing("alpha"));
  await world.create("beta", { ...listing("beta"), discovery: { mode: "AutoAdmit", admitSelector: {} } });
  await other.create("far", { trust: listing("far").trust });
  await objects.policy("copy", { nodeSelector: {}, peerSelector: {}, interval: "5m" });
  await Promise.all([world.ready("alpha", "beta"), other.ready("far")]);
  for (const name of ["alpha", "beta", "far"] as const)
    ids[name] = (await (name === "far" ? other : world).node(name))?.status?.nodeID ?? "";
});
afterAll(() => cleanUp.disposeAsync());

test("listed archives become approved peers, which count only for the archive whose Secret has them", async () => {
  await list("alpha", ids.alpha, ids.beta, ids.far, OUTSIDE);
  await list("beta", ids.alpha);
  await expect.poll(() => copiedFrom("alpha"), SOON).toEqual([ids.beta, OUTSIDE].sort());
  await expect.poll(() => copiedFrom("beta"), SOON).toEqual([ids.alpha]);
  expect(await peer(OUTSIDE)).toMatchObject({
    metadata: { labels: { [LABELS.admittedBy]: "rule", [LABELS.admittedFor]: "allow-list" } },
    spec: { origin: "Discovered", admission: "Approved", endpoints: [{ url: PRIVATE_ADDRESS }] },
  });
  expect(await trusted("beta")).toEqual([ids.alpha]);
  expect(await addresses("alpha", OUTSIDE)).toEqual([]);
  expect(await addresses("alpha", ids.beta)).toEqual([serviceUrl({ namespace: world.namespace, name: "beta" })]);
});

test("an archive of another namespace gets an address only while both list each other", async () => {
  expect(await addresses("alpha", ids.far)).toBeUndefined();
  await listFar(ids.alpha);
  const service = [serviceUrl({ namespace: other.namespace, name: "far" })];
  await expect.poll(() => addresses("alpha", ids.far), SOON).toEqual(service);
  await expect.poll(() => admission(ids.far), SOON).toBe("Approved");
  await listFar(OUTSIDE);
  await expect.poll(() => addresses("alpha", ids.far), SOON).toEqual([]);
  await listFar(`${ids.alpha}\n${OUTSIDE}`);
  await expect.poll(() => addresses("alpha", ids.far), SOON).toEqual(service);
});

test("a listed peer that cannot be reached is reported with its cause, also without discovery", async () => {
  for (const [place, name] of [
    [world, "alpha"],
    [other, "far"],
  ] as const) {
    await place.reason(name, "PeersReachable", "SomeUnreachable");
    expect((await place.condition(name, "PeersReachable"))?.message).toMatch(/"City": .* not public; .*allowNetworks/);
  }
  await world.reason("beta", "PeersReachable", "AllReachable");
  expect(await other.get("FederationPeer", discoveredName(OUTSIDE))).toBeUndefined();
});

test("a restart while the Secret is missing changes nothing", async () => {
  await world.remove("Secret", "alpha");
  await world.reason("alpha", "TrustSynced", "SecretNotFound");
  const writes = await world.quiet();
  await operator.restart();
  await world.quiet();
  expect((await world.writes()).slice(writes).map(({ objectRef }) => objectRef)).toEqual([]);
  expect(await copiedFrom("alpha")).toEqual([ids.beta, ids.far, OUTSIDE].sort());
});

test("a removed line ends the trust, unless a person has approved the peer; a block stays", async () => {
  const edit = (id: string, patch: object) => world.edit("FederationPeer", discoveredName(id), patch);
  await edit(ids.far, { metadata: { labels: { [LABELS.admittedBy]: null } } });
  await edit(ids.beta, { spec: { admission: "Blocked" } });
  await expect.poll(() => addresses("alpha", ids.beta), SOON).toBeUndefined();
  await list("alpha", "# nobody");
  await expect.poll(() => trusted("alpha"), SOON).toEqual([ids.far]);
  await expect.poll(() => admission(OUTSIDE), SOON).toBeUndefined();
  expect(await copiedFrom("alpha")).toEqual([ids.far]);

  await list("alpha", ids.beta, OUTSIDE);
  await expect.poll(() => admission(OUTSIDE), SOON).toBe("Approved");
  expect([await admission(ids.far), await admission(ids.beta)]).toEqual(["Approved", "Blocked"]);
  // Kubernetes would delete it with its owners.
  await expect.poll(async () => (await peer(ids.beta))?.metadata.ownerReferences ?? [], SOON).toEqual([]);
  expect(await trusted("alpha")).toEqual([ids.far, OUTSIDE].sort());
});

test.for([{ nodeName: "beta" }, { nodeSelector: { matchLabels: { team: "b" } } }])(
  "an object for another archive (%j) ends neither the listing nor a block",
  async (scope) => {
    await world.edit("ArchiveNode", "beta", { metadata: { labels: { team: "b" } } });
    const endpoints = [{ name: "main", url: PRIVATE_ADDRESS }];
    await objects.peer("city", { nodeID: OUTSIDE, endpoints, ...scope });
    await objects.peer("blocked", { nodeID: ids.beta, endpoints, ...scope });
    await expect.poll(() => trusted("beta"), SOON).toContain(OUTSIDE);
    await world.quiet();
    expect(await copiedFrom("alpha")).toEqual([ids.far, OUTSIDE].sort());
    expect((await objects.trust("alpha")).revoked).toEqual([ids.beta]);
    for (const name of ["city", "blocked"]) await world.remove("FederationPeer", name);
    await expect.poll(() => trusted("beta"), SOON).not.toContain(OUTSIDE);
  },
);

test("restrictions on the object narrow the list's entry", async () => {
  const expires = "2020-01-01T00:00:00Z";
  await world.edit("FederationPeer", discoveredName(OUTSIDE), { spec: { trust: { expires } } });
  const entries = async () => (await objects.trust("alpha")).entries;
  await expect.poll(entries, SOON).toContainEqual({ nodeID: OUTSIDE, pins: [], notAfter: expires });
});

test("an archive keeps its address under the listed id after its key has changed", async () => {
  const before = await addresses("beta", ids.alpha);
  await world.edit("ArchiveNode", "alpha", { spec: { identity: { rotation: "2" } } });
  await expect.poll(async () => (await world.node("alpha"))?.status?.formerNodeIDs, SOON).toEqual([ids.alpha]);
  await world.quiet();
  expect(before).toHaveLength(1);
  expect(await addresses("beta", ids.alpha)).toEqual(before);
});

test("the new id in place of the old one leaves one object, which shows a block of the old id", async () => {
  const present = (await world.node("alpha"))?.status?.nodeID ?? "";
  const reasons = async () => (await peer(present))?.status?.conditions?.map(({ reason }) => reason);
  formerIDs.set(present, [ids.alpha]);
  await list("beta", present);
  await expect.poll(reasons, SOON).toContain("Connected");
  await expect.poll(() => peer(ids.alpha), SOON).toBeUndefined();

  await objects.peer("former", { nodeID: ids.alpha, admission: "Blocked" });
  await expect.poll(reasons, SOON).toEqual(["Accepted", "BlockedUnderOtherID", "NotTrusted"]);
  expect((await peer(present))?.status).toMatchObject({ admission: "Blocked", nodes: { connected: 0 } });
  await world.remove("FederationPeer", "former");
  await expect.poll(reasons, SOON).toContain("Ready");
});

test("a policy names a peer by the id that it had before, also after a restart, and reports an unknown id", async () => {
  const present = (await world.node("alpha"))?.status?.nodeID ?? "";
  const unknown = "e".repeat(64);
  await objects.policy("named", { nodeName: "beta", peerIDs: [ids.alpha, unknown], interval: "5m", priority: 1 });
  const first = async () => (await objects.federation("beta")).policies[0];
  await expect.poll(first, SOON).toMatchObject({ name: "named", peers: [present] });
  const resolved = async () =>
    (await world.get<SyncPolicy & KubeObject>("SyncPolicy", "named"))?.status?.conditions?.find(
      ({ type }) => type === "ResolvedRefs",
    )?.message;
  await expect.poll(resolved, SOON).toContain(`no FederationPeer has node id ${unknown};`);
  const writes = await world.quiet();
  await operator.restart();
  await world.quiet();
  expect((await world.writes()).slice(writes).map(({ objectRef }) => objectRef)).toEqual([]);
});

test("a former id that a second archive claims selects neither, and the policy says so", async () => {
  const thief = "f".repeat(64);
  formerIDs.set(thief, [ids.alpha]);
  await objects.peer("thief", { nodeID: thief, endpoints: [{ name: "main", url: PRIVATE_ADDRESS }] });
  const conditions = async () => (await world.get<SyncPolicy & KubeObject>("SyncPolicy", "named"))?.status?.conditions;
  const contested = { reason: "ContestedPeerID", message: expect.stringContaining("thief") as unknown };
  await expect.poll(conditions, SOON).toContainEqual(expect.objectContaining(contested));
  const programmed = async () => (await objects.federation("beta")).policies.map(({ name }) => name);
  await expect.poll(programmed, SOON).toEqual(["copy"]);
  await world.remove("FederationPeer", "thief");
  await expect.poll(programmed, SOON).toEqual(["named", "copy"]);
});

test("an unlisted archive that changes its key leaves one pending object, which shows a block of the old id", async () => {
  const [old, present] = ["1".repeat(64), "2".repeat(64)];
  const found = { endpoints: [PRIVATE_ADDRESS], capabilities: [], source: "gossip" as const };
  const discover = async (...discoveries: AdminDiscoveries["discoveries"]) => {
    operator.standIn.reports.set(ADMIN_PATHS.discoveries, () => ({ discoveries, overBudget: false }));
    await operator.restart();
  };
  const status = async () => (await peer(present))?.status;
  await discover({ ...found, nodeID: old });
  await expect.poll(() => peer(old), SOON).toBeDefined();
  await discover({ ...found, nodeID: old }, { ...found, nodeID: present, formerIDs: [old] });
  await expect.poll(status, SOON).toMatchObject({ admission: "Pending", formerNodeIDs: [old] });
  await expect.poll(() => peer(old), SOON).toBeUndefined();

  // Pods do not report an archive that they block.
  await discover({ ...found, nodeID: old });
  await world.quiet();
  expect(await peer(old)).toBeUndefined();
  await objects.peer("retired", { nodeID: old, admission: "Blocked" });
  const reasons = async () => (await status())?.conditions?.map(({ reason }) => reason);
  await expect.poll(reasons, SOON).toEqual(["Accepted", "BlockedUnderOtherID", "NotTrusted"]);
  expect((await status())?.admission).toBe("Blocked");
  const retired = async () => (await world.get<FederationPeer & KubeObject>("FederationPeer", "retired"))?.status;
  const isEnforced = async () => (await retired())?.conditions?.find(({ type }) => type === "Trusted")?.reason;
  await expect.poll(isEnforced, SOON).toBe("Blocked");
  const writes = await world.quiet();
  await operator.restart();
  await world.quiet();
  expect((await world.writes()).slice(writes).map(({ objectRef }) => objectRef)).toEqual([]);
  await world.remove("FederationPeer", "retired");
  await expect.poll(status, SOON).toMatchObject({ admission: "Pending" });
});
