/**
 * FederationGroups reach the settings of their ArchiveNodes, and show what the pods report. The tests build on each other.
 *
 * @module-tag system
 */
import { API_VERSION, type Crawl, type FederationGroup, type FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { type AdminGroup, type CrawlConfig, formatInvitation, newInvitationSecret } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { groupEntriesOf, healthyGroup } from "../testkit/operator/simulated-groups.ts";

type Peer = FederationPeer & KubeObject;

const POLL = { timeout: 40_000 };
const [OUTSIDE, LATER, INVITER] = ["a".repeat(64), "b".repeat(64), "c".repeat(64)];
const GIB = 1024 ** 3;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let city: ArchiveNamespace;
let operator: RunningOperator;
/** Changes what the pods of an ArchiveNode report, by its name. */
const changes = new Map<string, (group: AdminGroup) => AdminGroup>();

const placeOf = (node: string): ArchiveNamespace => (node === "records" ? city : world);
const objectsIn = (place: ArchiveNamespace) => federationObjects({ ...world, ...place });
const idOf = async (node: string) => (await placeOf(node).node(node))?.status?.nodeID ?? "";
const documentOf = (node: string) => operator.standIn.settingsOf(`${placeOf(node).namespace}/${node}-0`);
const entryOf = (node: string, group = "heritage") =>
  groupEntriesOf(documentOf(node)).find(({ name }) => name === group);
const groupIn = (place: ArchiveNamespace, name = "heritage") =>
  place.get<FederationGroup & KubeObject>("FederationGroup", name);
const untilCondition = (
  read: () => Promise<FederationGroup | Peer | Crawl | undefined>,
  type: string,
  expected: object,
) =>
  expect
    .poll(async () => (await read())?.status?.conditions?.find((one) => one.type === type), POLL)
    .toMatchObject(expected);
const memberAt = (node: string, nodeID: string) =>
  placeOf(node).get<Peer>("FederationPeer", `${node}-member-${nodeID.slice(0, 16)}`);
const containing = (text: string): unknown => expect.stringContaining(text);
const withMember = (nodeID: string, fields: object) => (group: AdminGroup) => ({
  ...group,
  members: group.members.map((one) => (one.nodeID === nodeID ? { ...one, ...fields } : one)),
});
const members = (...more: readonly object[]) => [
  { nodeRef: { name: "museum" }, space: "1Gi", site: "North" },
  { nodeRef: { namespace: city.namespace, name: "records" } },
  { nodeID: OUTSIDE.toUpperCase(), addresses: ["https://outside.example:9443"] },
  ...more,
];

async function eventReasons(kind: string): Promise<readonly string[]> {
  type Event = KubeObject & { readonly reason: string; readonly regarding: { readonly kind: string } };
  const { items } = await world.admin.list<Event>(EVENTS, { namespace: world.namespace }, world.signal);
  return items.filter(({ regarding }) => regarding.kind === kind).map(({ reason }) => reason);
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("groups"), deadlineMs: 90_000 }));
  city = await world.beside(freshName("city"));
  operator = await world.startOperator({ remount: false });
  operator.standIn.groups = (document, node) => ({
    groups: groupEntriesOf(document)
      .map(healthyGroup)
      .map((group) => changes.get(node)?.(group) ?? group),
  });
});
afterAll(() => cleanUp.disposeAsync());

test("a group may come before its archives, and nothing crosses a namespace without agreement", async () => {
  const spec = { nodeRef: { name: "library" }, space: "2Gi", gracePeriod: "1h", members: members() };
  await objectsIn(world).group("heritage", spec);
  await untilCondition(() => groupIn(world), "Accepted", { status: "False", reason: "NodeNotFound" });
  await untilCondition(() => groupIn(world), "Reconciling", { status: "True" });
  await world.create("library", { collections: [{ name: "news", access: "Public", group: "heritage", quota: "1Gi" }] });
  await world.create("museum");
  await city.create("records");
  await Promise.all([world.ready("library", "museum"), city.ready("records")]);
  await untilCondition(() => groupIn(world), "Ready", { status: "True", reason: "Member" });
  await untilCondition(() => groupIn(world), "MembersReady", { status: "False", reason: "NotMutual" });
  const [library, museum, records] = await Promise.all(["library", "museum", "records"].map(idOf));
  const outside = { nodeID: OUTSIDE, endpoints: ["https://outside.example:9443/api/v1/federation"] };
  await expect
    .poll(() => entryOf("library"), POLL)
    .toMatchObject({
      ...{ space: 2 * GIB, graceSeconds: 3_600, approve: [museum, OUTSIDE].map(String).sort() },
      members: [{ nodeID: museum }, outside],
    });
  await expect
    .poll(() => entryOf("museum"), POLL)
    .toMatchObject({
      ...{
        space: GIB,
        graceSeconds: 3_600,
        site: "North",
        approve: [library, OUTSIDE].map(String).sort(),
        members: [outside],
      },
      joins: { nodeID: library, group: "heritage", endpoints: [containing(`library.${world.namespace}.svc`)] },
    });
  expect(documentOf("library")?.entries.collections).toMatchObject([{ group: "heritage", quota: GIB }]);
  expect(entryOf("records")).toBeUndefined();
  expect(JSON.stringify(await groupIn(world))).not.toContain(records);
  expect(JSON.stringify(await world.get("NetworkPolicy", "museum"))).toContain("9443");
});

test("an archive of another namespace joins with its own object, and no pod restarts", async () => {
  const pod = await city.get("Pod", "records-0");
  const join = { groupRef: { namespace: world.namespace, name: "heritage" } };
  await objectsIn(city).group("heritage", { nodeRef: { name: "records" }, space: "3Gi", join });
  await untilCondition(() => groupIn(city), "Ready", { status: "True" });
  await untilCondition(() => groupIn(world), "MembersReady", { status: "True" });
  const [library, museum, records] = await Promise.all(["library", "museum", "records"].map(idOf));
  expect(entryOf("records")).toMatchObject({
    joins: { nodeID: library },
    approve: [library, museum, OUTSIDE].map(String).sort(),
  });
  for (const node of ["library", "museum"]) await expect.poll(() => entryOf(node)?.approve, POLL).toContain(records);
  // Another namespace chooses no address for it.
  expect(JSON.stringify([entryOf("records"), await city.get("NetworkPolicy", "records")])).not.toContain("9443");
  expect((await groupIn(world))?.status).toMatchObject({ state: "Member", members: { summary: "4/4" } });
  expect((await city.get("Pod", "records-0"))?.metadata.uid).toBe(pod?.metadata.uid);
});

test("a later member gives no trust and matches no policy until it is approved", async () => {
  const objects = objectsIn(city);
  const copiedFrom = async () => (await objects.federation("records")).policies.flatMap(({ peers }) => peers);
  const later = { nodeID: LATER, name: "Later", health: "connected", isSelf: false } as const;
  changes.set("records", (group) => {
    const isApproved = entryOf("records")?.approve?.includes(LATER) === true;
    return { ...group, members: [...group.members, { ...later, isApproved }] };
  });
  await objects.policy("all", { nodeSelector: {}, peerSelector: {}, interval: "1h" });
  await world.edit("FederationGroup", "heritage", { spec: { members: members({ nodeID: LATER }) } });
  await expect.poll(() => entryOf("museum")?.approve, POLL).toContain(LATER);
  await untilCondition(() => groupIn(city), "DecisionPending", {
    reason: "ApprovalNeeded",
    message: containing(LATER),
  });
  await untilCondition(() => memberAt("records", LATER), "Ready", { status: "False", reason: "NotApproved" });
  await untilCondition(() => memberAt("records", OUTSIDE), "Ready", { status: "True" });
  await expect.poll(copiedFrom, POLL).toContain(OUTSIDE);
  expect(await copiedFrom()).not.toContain(LATER);

  await city.edit("FederationGroup", "heritage", { spec: { approve: [LATER] } });
  await expect.poll(copiedFrom, POLL).toContain(LATER);
  await expect.poll(async () => (await memberAt("records", LATER))?.status?.admission, POLL).toBe("Approved");
  expect((await memberAt("records", LATER))?.metadata.labels).toMatchObject({
    "group.archivestream.io/heritage": "true",
  });
  expect((await objects.trust("records")).entries).toEqual([]);
  expect((await objects.federation("records")).peers).toEqual([]);
});

test("nothing is written at rest, not even by a new operator process", async () => {
  await untilCondition(() => groupIn(city), "Ready", { status: "True", observedGeneration: 2 });
  for (const node of ["library", "museum"])
    await untilCondition(() => memberAt(node, LATER), "Ready", { status: "True" });
  const writes = await world.quiet();
  await operator.restart();
  await world.quiet();
  const later = (await world.writes()).slice(writes);
  expect(later.filter((one) => /federationgroups|federationpeers|-settings/.test(JSON.stringify(one)))).toEqual([]);
});

test("a user's own FederationPeer replaces that of the member, which returns after it", async () => {
  await objectsIn(city).peer("blocked", { nodeID: LATER, admission: "Blocked" });
  await expect.poll(() => memberAt("records", LATER), POLL).toBeUndefined();
  await expect.poll(async () => (await objectsIn(city).trust("records")).revoked, POLL).toEqual([LATER]);
  await city.remove("FederationPeer", "blocked");
  await expect.poll(() => memberAt("records", LATER), POLL).toBeDefined();
});

test("a Crawl invites a group that its owner allows and is in, and lists the members that are invited", async () => {
  const [library, museum] = await Promise.all([idOf("library"), idOf("museum")]);
  const participants = [
    { nodeID: library, state: "Active", sites: 1 },
    { nodeID: museum, state: "Invited", sites: 0 },
  ] as const;
  const campaign = { definition: 1, sites: { total: 1, done: 0, refused: 0 }, refusedSites: [] };
  const running = { phase: "Running", pages: 0, bytes: 0, failures: 0 } as const;
  operator.standIn.crawls = ({ crawlVersions = {} }) => ({
    crawls: Object.entries(crawlVersions).map(([name, version]) => ({
      ...{ name, version, ...running },
      campaign: { ...campaign, participants: [...participants] },
    })),
  });
  const crawl = () => world.get<Crawl & KubeObject>("Crawl", "joint");
  const entry = () => documentOf("library")?.entries.crawls[0] as CrawlConfig | undefined;
  const allow = (...groups: string[]) =>
    world.edit("ArchiveNode", "library", { spec: { allowInCrawls: { collections: ["news"], groups } } });
  await allow("maps");
  const spec = { nodes: [{ name: "library" }], collection: "news", seeds: ["https://example.org/"], group: "heritage" };
  const metadata = { namespace: world.namespace, name: "joint" };
  await put(world.admin, { apiVersion: API_VERSION, kind: "Crawl", metadata, spec } as KubeObject, world.signal);
  await untilCondition(crawl, "ParticipantsReady", { message: containing("allowInCrawls.groups") });
  await expect.poll(() => entry()?.campaign, POLL).toEqual({ invite: [] });

  await allow("maps", "heritage");
  await expect.poll(() => entry()?.campaign, POLL).toEqual({ invite: [], group: "heritage" });
  const member = `library-member-${museum.slice(0, 16)}`;
  await untilCondition(crawl, "ParticipantsReady", { message: `${member} has not joined yet` });

  // A Crawl that is paused for a mistake keeps its last entry, but not a group that it no longer names.
  await world.edit("Crawl", "joint", { spec: { group: "maps", exclude: ["(?=a)"] } });
  await expect.poll(() => [entry()?.suspend, entry()?.campaign], POLL).toEqual([true, { invite: [] }]);
  await untilCondition(crawl, "ParticipantsReady", { message: containing("not a member of a group maps") });
  await world.remove("Crawl", "joint");
});

test("the offer of a collection or of a successor is a pending decision, with its command", async () => {
  const museum = await idOf("museum");
  changes.set("library", (group) => ({ ...group, offeredBy: [museum] }));
  const accept = containing("kubectl archive group library accept heritage");
  await untilCondition(() => groupIn(world), "DecisionPending", { reason: "HandoverOffered", message: accept });
  changes.set("library", (group) => ({ ...group, successors: [museum] }));
  const follow = containing(`kubectl archive group library coordinator heritage ${museum}`);
  await untilCondition(() => groupIn(world), "DecisionPending", { reason: "SuccessorOffered", message: follow });
});

test("lost members, missing space and removals are conditions and Events", async () => {
  changes.set("library", (group) => ({
    ...withMember(LATER, { departure: "removed" })(withMember(OUTSIDE, { health: "lost" })(group)),
    space: { ...group.space, missing: 3e9 },
    collections: { total: 2, atRisk: 1, examples: ["news"] },
  }));
  await untilCondition(() => groupIn(world), "CopiesSufficient", { reason: "NoSpace", message: containing("3 GB") });
  await untilCondition(() => memberAt("library", OUTSIDE), "Reachable", { status: "False", reason: "Lost" });
  await untilCondition(() => groupIn(world), "Ready", { status: "True" });
  await expect
    .poll(() => eventReasons("FederationGroup"), POLL)
    .toEqual(expect.arrayContaining(["Member", "Lost", "NoSpace", "RemovalUnconfirmed"]));
  changes.clear();
  await world.edit("FederationGroup", "heritage", { spec: { members: members() } });
  await expect.poll(() => memberAt("library", LATER), POLL).toBeUndefined();
});

test("an invitation is delivered as a credential, and the membership outlasts its Secret", async () => {
  changes.set("museum", (group) => (group.name === "maps" ? { ...group, state: "Joining" } : group));
  const spec = { nodeRef: { name: "museum" }, groupName: "maps", space: 0, invitationRef: { name: "invitation" } };
  await objectsIn(world).group("invited", spec);
  const invited = () => groupIn(world, "invited");
  await untilCondition(invited, "Accepted", { status: "False", reason: "SecretNotFound" });
  const store = (invitation: string) => {
    const metadata = { namespace: world.namespace, name: "invitation" };
    return put(
      world.admin,
      { apiVersion: "v1", kind: "Secret", metadata, stringData: { invitation } } as KubeObject,
      world.signal,
    );
  };
  const inviter = { node_id: INVITER, name: "Maps", addresses: ["https://maps.example:7443"], expires_at: 0 };
  const text = formatInvitation({
    ...inviter,
    group: { id: "1".repeat(32), name: "maps" },
    secret: newInvitationSecret(),
  });
  await store(text.slice(0, -4));
  await untilCondition(invited, "Stalled", { status: "True", message: containing("cut off") });
  await store(text);
  await expect.poll(() => documentOf("museum")?.credentials, POLL).toEqual({ invitation: { invitation: btoa(text) } });
  expect(entryOf("museum", "maps")?.invitationFile).toMatch(/\/invitation\/invitation$/);
  await expect.poll(async () => JSON.stringify(await world.get("NetworkPolicy", "museum")), POLL).toContain("7443");
  changes.clear();
  await untilCondition(invited, "Ready", { status: "True" });
  await world.remove("Secret", "invitation");
  await expect.poll(() => documentOf("museum")?.credentials["invitation"], POLL).toEqual({});
  await untilCondition(invited, "Ready", { status: "True" });
  expect(JSON.stringify(await invited())).not.toContain("asfp-invite");
});

test("an archive that has left is ready, and its members disappear", async () => {
  const library = await idOf("library");
  const leave = { collections: "HandOver", to: { nodeRef: { namespace: world.namespace, name: "library" } } };
  const leaving = { collections: 2, remaining: 1, remainingBytes: 10 };
  changes.set("records", (group) => ({ ...group, state: "Leaving", leaving }));
  await city.edit("FederationGroup", "heritage", { spec: { leave } });
  await expect.poll(() => entryOf("records")?.leave, POLL).toEqual({ collections: "HandOver", to: library });
  await untilCondition(() => groupIn(city), "Ready", { status: "False", reason: "Leaving" });
  expect((await groupIn(city))?.status?.leaving).toEqual(leaving);
  changes.set("records", (group) => ({ ...group, state: "Left" }));
  await untilCondition(() => groupIn(city), "Ready", { status: "True", reason: "Left" });
  const peers = async () => (await world.admin.list(RESOURCES.FederationPeer, city, world.signal)).items;
  await expect.poll(peers, POLL).toEqual([]);
  changes.clear();
  await city.edit("FederationGroup", "heritage", { spec: { leave: null } });
});

test("the members go on without the founder's archive and object, whose deletion is immediate and warned of", async () => {
  const library = await idOf("library");
  await world.remove("ArchiveNode", "library");
  await untilCondition(() => groupIn(world), "Accepted", { status: "False", reason: "NodeNotFound" });
  await untilCondition(() => groupIn(world), "CopiesSufficient", { status: "True" });
  expect(entryOf("museum")?.joins?.nodeID).toBe(library);

  await world.remove("FederationGroup", "heritage");
  expect(await groupIn(world)).toBeUndefined();
  await expect.poll(() => entryOf("museum"), POLL).toBeUndefined();
  await expect.poll(() => memberAt("museum", library), POLL).toBeUndefined();
  await expect.poll(() => eventReasons("ArchiveNode"), POLL).toContain("GroupAbandoned");
  await untilCondition(() => groupIn(city), "Ready", { status: "True", reason: "Member" });
  expect(entryOf("records")).toMatchObject({
    joins: { nodeID: library },
    approve: expect.arrayContaining([OUTSIDE]) as unknown,
  });
});
