/**
 * Mirrors, custodians and the copy map in the documents and in the status. The tests build on each other.
 *
 * @module-tag system
 */
import type { SyncPolicy, SyncPolicyConditionType } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { ADMIN_PATHS, type AdminCollections, CLOSED_RULES } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type FederationObjects, federationObjects } from "../testkit/operator/federation-objects.ts";
import { reportHealthy } from "../testkit/operator/healthy-federation.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const POLL = { timeout: WAIT.deadlineMs };
const NAMESPACE = freshName("mirrors");
const [OWNER, OTHER] = ["a".repeat(64), "b".repeat(64)];
const MIRROR = { name: "theirs", peerRef: { name: "library" }, collection: "news" };
const ENTRY = { name: "theirs", peer: OWNER, collection: "news" };
const FOLLOWING = { name: "theirs", state: "Following", dark: true, files: 2, bytes: 30 } as const;
const IDLE: AdminCollections = {
  copies: [
    { collection: "maps", state: "Unattainable", isMirror: false, minCopies: 3, holders: 2, filesAtRisk: 4 },
    { collection: "theirs", state: "Enough", isMirror: true, minCopies: 2, holders: 2 },
  ],
  copiesOmitted: 0,
  mirrors: [{ ...FOLLOWING, pending: [], copying: { state: "Synced" } }],
  transfers: [],
};
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let objects: FederationObjects;
let operator: RunningOperator;

const addOwner = () =>
  objects.peer("library", { nodeID: OWNER, endpoints: [{ name: "main", url: "https://archive.example.org" }] });
const statusOf = async (name = "theirs") => (await world.get<SyncPolicy & KubeObject>("SyncPolicy", name))?.status;
const conditionOf = async (type: SyncPolicyConditionType, name?: string) =>
  (await statusOf(name))?.conditions?.find((one) => one.type === type);
const entries = async () => (await objects.federation("alpha")).mirrors?.map(({ entry }) => entry);
const collections = () => operator.standIn.settingsOf(`${NAMESPACE}/alpha-0`)?.entries.collections;
const report = (changed: Partial<AdminCollections>) =>
  operator.standIn.reports.set(ADMIN_PATHS.collections, { ...IDLE, ...changed });

async function warnings(): Promise<readonly string[]> {
  type Event = KubeObject & { readonly type: string; readonly reason: string };
  const { items } = await world.admin.list<Event>(EVENTS, { namespace: NAMESPACE }, world.signal);
  return items.filter(({ type }) => type === "Warning").map(({ reason }) => reason);
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  objects = federationObjects(world);
  operator = await world.startOperator();
  reportHealthy(operator.standIn);
  operator.standIn.overrides.set("alpha-0", () => ({ keepsCopies: true }));
  await world.ready("alpha");
});
afterAll(() => cleanUp.disposeAsync());

test("custodians and holders reach the pods as node ids, and an unknown peer admits nobody", async () => {
  const library = { peerRef: { name: "library" } };
  const custody = { custodians: [library, { nodeID: OTHER.toUpperCase() }], holders: [library] };
  const copies = { minCopies: 3 };
  const maps = { name: "maps", access: "Private", ...custody, copies };
  await world.edit("ArchiveNode", "alpha", { spec: { collections: [maps] } });
  await world.reason("alpha", "Accepted", "PeerNotFound");
  await expect.poll(collections, POLL).toMatchObject([{ custodians: [OTHER], holders: [], copies }]);
  await addOwner();
  await expect.poll(collections, POLL).toMatchObject([{ custodians: [OWNER, OTHER], holders: [OWNER] }]);
  await world.reason("alpha", "Accepted", "Accepted");
});

test("a mirror is not among the policies of the document, and is ready once it follows its owner", async () => {
  await objects.policy("theirs", { nodeSelector: {}, mirror: MIRROR });
  await expect.poll(() => conditionOf("Programmed"), POLL).toMatchObject({ status: "True" });
  expect(await objects.federation("alpha")).toMatchObject({ policies: [], mirrors: [{ entry: ENTRY }] });
  expect(await conditionOf("Ready")).toMatchObject({ status: "Unknown" });
  report({});
  await expect.poll(() => conditionOf("Ready"), POLL).toMatchObject({ status: "True" });
  expect(await statusOf()).toMatchObject({
    mirror: { state: "Following", owner: { peer: "library", nodeID: OWNER } },
    targets: [{ node: "alpha", state: "Synced", mirror: { files: 2, bytes: 30, dark: true } }],
  });
});

test("the owner of a collection with too few copies gets a condition and an Event, and stays ready", async () => {
  const { message } = await world.until("alpha", "CopiesSufficient", "False");
  expect(message).toContain("maps needs 3 copies, but only 2 archives hold it");
  expect((await world.node("alpha"))?.status?.collections).toMatchObject([
    { name: "maps", state: "Unattainable", filesAtRisk: 4 },
    { name: "theirs", mirror: true },
  ]);
  await expect.poll(warnings, POLL).toContain("Unattainable");
  await world.ready("alpha");
});

test("copies are unknown while the operator cannot reach a primary that is ready", async () => {
  const pod = `${NAMESPACE}/alpha-0`;
  operator.standIn.unreachable.add(pod);
  await world.until("alpha", "CopiesSufficient", "Unknown");
  operator.standIn.unreachable.delete(pod);
  await world.until("alpha", "CopiesSufficient", "False");
});

test("transfers and pending consent are shown while they last", async () => {
  const progress = { filesDone: 1, filesLeft: 1, bytesDone: 1e6, bytesLeft: 3e6, bytesPerSecond: 1e5 };
  report({
    mirrors: [{ ...FOLLOWING, pending: [{ kind: "deletions", id: "1f", summary: "delete 3 files" }] }],
    transfers: [{ kind: "mirror", name: "theirs", collection: "theirs", ...progress, remainingSeconds: 30 }],
  });
  const transfer = { summary: "1/2 files, 1 MB of 4 MB, 100 kB/s, about 30s left" };
  await expect.poll(() => statusOf(), POLL).toMatchObject({ transfer });
  expect((await conditionOf("ConsentPending"))?.message).toContain("kubectl archive mirror alpha consent theirs 1f");
  await world.until("alpha", "ConsentPending", "True");
  expect((await world.node("alpha"))?.status).toMatchObject({ transfer });
  report({});
  await waitUntil("the end at the policy", async () => (await statusOf())?.transfer === undefined, WAIT);
  await waitUntil("the end at the node", async () => !(await world.node("alpha"))?.status?.transfer, WAIT);
  expect([await conditionOf("ConsentPending"), await world.condition("alpha", "ConsentPending")]).toEqual([
    undefined,
    undefined,
  ]);
});

test("nothing is written while nothing changes, not even by a new operator process", async () => {
  const writes = await world.quiet();
  await operator.restart();
  await world.quiet();
  const later = (await world.writes()).slice(writes);
  expect(later.filter((write) => /alpha|theirs/.test(JSON.stringify(write)))).toEqual([]);
});

test("restrictions of a mirror reach the pods although its spec or that of the archive is invalid", async () => {
  const resources = { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } };
  await world.edit("ArchiveNode", "alpha", { spec: { resources } });
  await world.reason("alpha", "Stalled", "InvalidSpec");
  const rules = { access: "Private" } as const;
  await objects.policy("theirs", { nodeSelector: {}, mirror: { ...MIRROR, rules, from: "2015", to: "2014" } });
  await expect.poll(entries, POLL).toEqual([{ ...ENTRY, rules, suspend: true }]);
  await expect.poll(() => conditionOf("Accepted"), POLL).toMatchObject({ status: "False", reason: "InvalidSpec" });
  await objects.policy("theirs", { nodeSelector: {}, mirror: { ...MIRROR, rules: { exclude: ["private"] } } });
  await expect.poll(entries, POLL).toEqual([{ ...ENTRY, rules: CLOSED_RULES, suspend: true }]);
  await world.edit("ArchiveNode", "alpha", { spec: { resources: null } });
  await objects.policy("theirs", { nodeSelector: {}, mirror: MIRROR });
  await expect.poll(entries, POLL).toEqual([ENTRY]);
});

test("of two mirrors with one name, only the first applies", async () => {
  await objects.policy("twin", { nodeSelector: {}, mirror: { ...MIRROR, collection: "other" }, priority: -1 });
  await expect.poll(() => conditionOf("Programmed", "twin"), POLL).toMatchObject({ reason: "NameTaken" });
  expect(await conditionOf("Conflicted", "twin")).toMatchObject({ status: "True" });
  expect(await entries()).toEqual([ENTRY]);
  await world.remove("SyncPolicy", "twin");
});

test("a mirror outlives the FederationPeer of its owner", async () => {
  await world.remove("FederationPeer", "library");
  await expect.poll(() => objects.federation("alpha"), POLL).toMatchObject({ peers: [], mirrors: [{ entry: ENTRY }] });
  await expect.poll(() => conditionOf("ResolvedRefs"), POLL).toMatchObject({ reason: "NoMatchingPeer" });
  await addOwner();
});
