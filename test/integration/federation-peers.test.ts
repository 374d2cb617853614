/** FederationPeers that users write, against a real API server: precedence, references, invitations and conditions. */
import type { FederationPeer, FederationPeerConditionType } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import {
  ADMIN_PATHS,
  type AdminOtherArchive,
  type AdminPeers,
  DOCUMENT_FILES,
  documentDigest,
  formatInvitation,
  newInvitationSecret,
} from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { apiUser } from "../testkit/api-server/api-user.ts";
import { pathOf } from "../testkit/api-server/kinds-in-cluster.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

/** Kubernetes collects the garbage of a deleted archive in seconds, and on a busy machine in minutes. */
const DEADLINE = { deadlineMs: 180_000 };
const TEST_MS = 600_000;
const NAMESPACE = freshName("archives");
const SOMEBODY = "a".repeat(64);
const CLAIMED = "b".repeat(64);
const INVITER = "c".repeat(64);
const BASE_PATH = "/api/v1/federation";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;
let other: ArchiveNamespace;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  other = await world.beside(freshName("museum"));
  operator = await world.startOperator();
  await other.create("museum");
  await world.create("beta", { storage: { retention: "Delete" } });
  await world.ready("alpha", "beta");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const write = (name: string, spec: FederationPeer["spec"]) => {
  const kind = { apiVersion: "archivestream.io/v1alpha1", kind: "FederationPeer" };
  return put(world.admin, { ...kind, metadata: { namespace: NAMESPACE, name }, spec } as KubeObject, world.signal);
};

async function condition(name: string, type: FederationPeerConditionType) {
  const stored = await world.get<FederationPeer & KubeObject>("FederationPeer", name);
  return stored?.status?.conditions?.find((one) => one.type === type);
}

const reason = (name: string, type: FederationPeerConditionType, wanted: string) =>
  waitUntil(
    `${type}/${wanted} of ${name}`,
    async () => {
      const found = await condition(name, type);
      return found?.reason === wanted ? found : undefined;
    },
    DEADLINE,
  );

const trusted = async () => {
  const secret = await world.get<KubeObject & { data: Record<string, string> }>("Secret", "alpha-trust");
  return Buffer.from(secret?.data[DOCUMENT_FILES.trust] ?? "", "base64").toString();
};
const federation = async () =>
  (await world.get<KubeObject & { data: Record<string, string> }>("ConfigMap", "alpha-federation"))?.data[
    DOCUMENT_FILES.federation
  ] ?? "";

test("of two objects for one archive the first wins; the other reports that, and takes over when the first is deleted", async () => {
  await write("first", { nodeID: SOMEBODY, endpoints: [{ name: "main", url: "https://one.example" }] });
  await write("second", { nodeID: SOMEBODY, endpoints: [{ name: "main", url: "https://two.example" }] });
  expect((await reason("second", "Shadowed", "DuplicateNodeID")).message).toMatch(/first .*delete one/);
  expect((await reason("second", "Ready", "DuplicateNodeID")).status).toBe("False");
  await waitUntil("the first one's address", async () => (await federation()).includes("one.example"), DEADLINE);
  expect(await condition("first", "Shadowed")).toBeUndefined();
  expect(await federation()).not.toContain("two.example");
  await world.remove("FederationPeer", "first");
  const isAlone = async () => (await condition("second", "Shadowed")) === undefined;
  await waitUntil("the second one to count", isAlone, DEADLINE);
  await waitUntil("the second one's address", async () => (await federation()).includes("two.example"), DEADLINE);
});

test("a suspended peer stays trusted and is not dialled, and says how to resume", async () => {
  await world.edit("FederationPeer", "second", { spec: { suspend: true } });
  expect((await reason("second", "Ready", "Suspended")).message).toContain("set spec.suspend to false");
  await reason("second", "Suspended", "SuspendedByUser");
  await waitUntil("the document to say so", async () => (await federation()).includes('"suspend":true'), DEADLINE);
  expect(await trusted()).toContain(SOMEBODY);
  await world.edit("FederationPeer", "second", { spec: { suspend: null } });
  const goesOn = async () => (await condition("second", "Suspended")) === undefined;
  await waitUntil("the condition to go", goesOn, DEADLINE);
  await waitUntil("the document to follow", async () => !(await federation()).includes('"suspend"'), DEADLINE);
});

test("a peer that is known only by its address reports the claimed node id, and is not trusted", async () => {
  await write("unknown", { admission: "Pending", endpoints: [{ name: "main", url: "https://three.example" }] });
  await waitUntil("pods to be told", async () => (await federation()).includes("three.example"), DEADLINE);
  const address = `https://three.example${BASE_PATH}`;
  operator.standIn.reports.set(ADMIN_PATHS.peers, { peers: [], addresses: [{ address, claims: CLAIMED }] });
  const says = (text: string) => async () => (await condition("unknown", "Accepted"))?.message.includes(text) === true;
  await waitUntil("the claim", says(`claims node id ${CLAIMED}; set spec.nodeID to trust it`), DEADLINE);
  expect(await condition("unknown", "Accepted")).toMatchObject({ status: "False", reason: "NodeIDRequired" });
  expect(await trusted()).not.toContain(CLAIMED);
});

test("a peer whose archive has a new identity reports that, with a manifest that the API server accepts", async () => {
  const moved = { nodeID: SOMEBODY, successor: CLAIMED, state: "alive", trust: "verified" } as const;
  operator.standIn.reports.set(ADMIN_PATHS.peers, { peers: [moved], addresses: [] });
  expect((await reason("second", "Moved", "NewIdentity")).message).toContain(CLAIMED);
  const second = await world.get<FederationPeer & KubeObject>("FederationPeer", "second");
  expect(second?.spec.nodeID).toBe(SOMEBODY);
  await using person = await apiUser(world.server.kubeconfigPath);
  const made = await person.ask({
    method: "POST",
    path: `${pathOf("FederationPeer", NAMESPACE)}?fieldValidation=Strict`,
    contentType: "application/yaml",
    body: second?.status?.successor?.manifest,
  });
  expect(made.status, made.body.message).toBe(201);
  expect(made.body["spec"]).toEqual({ ...second?.spec, nodeID: CLAIMED });
});

test("a peer that references an ArchiveNode follows its address and, when that node is recreated, its key", {
  tags: "system",
  timeout: TEST_MS,
}, async () => {
  await write("to-beta", { nodeRef: { name: "beta" } });
  const before = (await world.node("beta"))?.status?.nodeID ?? "";
  await waitUntil("beta's key", async () => (await trusted()).includes(before), DEADLINE);
  await world.edit("ArchiveNode", "beta", { spec: { endpoint: { advertised: "https://beta.example" } } });
  await waitUntil("beta's new address", async () => (await federation()).includes("beta.example"), DEADLINE);
  await world.remove("ArchiveNode", "beta");
  expect((await reason("to-beta", "Accepted", "NodeNotFound")).message).toContain("create it or correct the name");
  await waitUntil("the old key to go", async () => !(await trusted()).includes(before), DEADLINE);
  const isGone = async () => (await world.get("Secret", "beta-identity")) === undefined;
  await waitUntil("the identity to be gone", isGone, DEADLINE);
  await world.ready("beta");
  const after = (await world.node("beta"))?.status?.nodeID ?? "";
  expect(after).not.toBe(before);
  await waitUntil("beta's new key", async () => (await trusted()).includes(after), DEADLINE);
  await waitUntil("beta's Service again", async () => !(await federation()).includes("beta.example"), DEADLINE);
});

const poll = <T>(read: () => Promise<T> | T) => expect.poll(read, { timeout: DEADLINE.deadlineMs, interval: 100 });
const statusOf = async (name: string) => (await world.get<FederationPeer & KubeObject>("FederationPeer", name))?.status;
const trustedBy = async (node: string, place: ArchiveNamespace = world) =>
  (await federationObjects({ ...world, ...place }).trust(node)).entries.map(({ nodeID }) => nodeID);
const idOf = async (place: ArchiveNamespace, node: string) => (await place.node(node))?.status?.nodeID ?? "";

test("a peer that references an ArchiveNode gets its key", async () => {
  await write("to-beta", { nodeRef: { name: "beta" } });
  await poll(() => trustedBy("alpha")).toContain(await idOf(world, "beta"));
});

test("ArchiveNodes of different namespaces trust each other only while both name each other", async () => {
  await other.ready("museum");
  const [alpha, beta, museum] = await Promise.all([idOf(world, "alpha"), idOf(world, "beta"), idOf(other, "museum")]);
  await write("museum", { nodeRef: { namespace: other.namespace, name: "museum" } });
  await write("unwatched", { nodeRef: { namespace: "default", name: "museum" } });
  expect((await reason("museum", "Accepted", "NotMutual")).message).toContain(`namespace: ${NAMESPACE}`);
  await reason("unwatched", "Accepted", "NamespaceNotWatched");
  expect(await trustedBy("alpha")).not.toContain(museum);

  await federationObjects({ ...world, ...other }).peer("alpha", { nodeRef: { namespace: NAMESPACE, name: "alpha" } });
  await poll(() => trustedBy("alpha")).toContain(museum);
  await poll(() => trustedBy("museum", other)).toEqual([alpha]);
  await poll(federation).toContain(`https://museum.${other.namespace}.svc`);
  await poll(() => statusOf("museum")).toMatchObject({ nodes: { matched: 1 } });
  expect(await trustedBy("beta")).not.toContain(museum);
  expect(await trustedBy("museum", other)).not.toContain(beta);

  await other.remove("FederationPeer", "alpha");
  await reason("museum", "Accepted", "NotMutual");
  await poll(() => trustedBy("alpha")).not.toContain(museum);
});

const invitation = formatInvitation({
  node_id: INVITER,
  name: "City archive",
  addresses: ["https://city.example"],
  secret: newInvitationSecret(),
  expires_at: Date.parse("2020-01-01T00:00:00Z"),
});
const storeInvitation = (text: string) => {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace: NAMESPACE, name: "city" } };
  return put(world.admin, { ...secret, stringData: { invitation: text } } as KubeObject, world.signal);
};
const deliveredTo = (node: string) => operator.standIn.settingsOf(`${NAMESPACE}/${node}-0`)?.credentials["city"];
const reportInviter = (report: Partial<AdminPeers["peers"][number]>) =>
  operator.standIn.reports.set(ADMIN_PATHS.peers, {
    peers: [{ nodeID: INVITER, state: "alive", trust: "verified", ...report }],
    addresses: [],
  });

test("a peer with an invitation says what is wrong with the Secret, and passes it to one ArchiveNode only", async () => {
  await write("city", { invitationRef: { name: "city" } });
  await reason("city", "Accepted", "SecretNotFound");
  await storeInvitation(invitation.slice(0, -20));
  expect((await reason("city", "Accepted", "InvitationMistyped")).message).toContain("cut off");
  await storeInvitation(`${invitation}\n`);
  expect((await reason("city", "InvitationAccepted", "SeveralNodes")).message).toContain("set spec.nodeName");
  expect([deliveredTo("alpha"), deliveredTo("beta")]).toEqual([undefined, undefined]);

  await world.edit("FederationPeer", "city", { spec: { nodeName: "alpha" } });
  await poll(() => deliveredTo("alpha")).toEqual({ invitation: Buffer.from(`${invitation}\n`).toString("base64") });
  await poll(async () => (await federationObjects(world).federation("alpha")).peers).toContainEqual({
    nodeID: INVITER,
    endpoints: [`https://city.example${BASE_PATH}`],
    invitationFile: "/run/archive-node/credentials/city/invitation",
  });
  await poll(() => trustedBy("alpha")).toContain(INVITER);
  await poll(() => trustedBy("beta")).not.toContain(INVITER);
  expect(deliveredTo("beta")).toBeUndefined();
  expect(JSON.stringify([await statusOf("city"), await federation()])).not.toContain(invitation.split(".")[1]);
});

test("the inviter decides whether an invitation is valid, so that the same manifest works again", async () => {
  reportInviter({ invitation: "refused", invitationMessage: "the inviter has blocked this archive" });
  expect((await reason("city", "InvitationAccepted", "InvitationRefused")).message).toContain("has blocked");
  reportInviter({ invitation: "used" });
  await reason("city", "InvitationAccepted", "InvitationUsed");
  expect((await reason("city", "Ready", "InvitationNotAccepted")).message).toContain("ask for a new one");
  reportInviter({ invitation: "accepted", route: "tunnel" });
  await reason("city", "Ready", "Ready");
  await world.remove("FederationPeer", "city");
  await poll(() => deliveredTo("alpha")).toBeUndefined();
  await poll(() => trustedBy("alpha")).not.toContain(INVITER);
  await write("city", { invitationRef: { name: "city" }, nodeName: "alpha" });
  await reason("city", "Ready", "Ready");
  await poll(() => statusOf("city")).toMatchObject({ displayName: "City archive", route: "Tunnel" });
});

test("a local name wins over the announced one, and both ends get their names", async () => {
  const advertised = { name: "Stadtarchiv", capabilities: [], endpoints: [] };
  reportInviter({ invitation: "accepted", route: "reverse", name: "Stadtarchiv", advertised });
  await poll(() => statusOf("city")).toMatchObject({ displayName: "Stadtarchiv", route: "Reverse" });
  await world.edit("FederationPeer", "city", { spec: { displayName: "Our city" } });
  await world.edit("ArchiveNode", "alpha", { spec: { displayName: "State library" } });
  await poll(() => statusOf("city")).toMatchObject({ displayName: "Our city", advertised: { name: "Stadtarchiv" } });
  await poll(federation).toMatch(/"name":"Our city"/);
  await poll(federation).toMatch(/"displayName":"State library"/);
  await world.ready("alpha");
});

test("a restart with all these peers present writes nothing", async () => {
  const writes = await world.quiet();
  const asked = () => operator.standIn.calls.get(`GET ${ADMIN_PATHS.peers}`) ?? 0;
  const before = asked();
  await operator.restart();
  await waitUntil("both pods to be asked", () => asked() >= before + 2, DEADLINE);
  await world.quiet();
  expect((await world.writes()).slice(writes).map(({ objectRef }) => objectRef)).toEqual([]);
});

test("a Memento archive reaches the pods as a setting, is never trusted, and is ready only on their evidence", async () => {
  const { standIn } = operator;
  const entry = { id: "pywb", protocol: "memento", url: "http://pywb.example:8081/web/" } as const;
  const delivered = () => standIn.settingsOf(`${NAMESPACE}/alpha-0`)?.entries.otherArchives;
  const report = (...otherArchives: AdminOtherArchive[]) => standIn.overrides.set("alpha-0", () => ({ otherArchives }));
  const applied = { id: "pywb", digest: documentDigest(entry) };

  await write("pywb", { protocol: "memento", url: entry.url, nodeName: "alpha" });
  await expect.poll(delivered, { timeout: DEADLINE.deadlineMs }).toEqual([entry]);
  const policy = async () => JSON.stringify(await world.get("NetworkPolicy", "alpha"));
  await expect.poll(policy, { timeout: DEADLINE.deadlineMs }).toContain('"port":8081');
  await reason("pywb", "Reachable", "Pending");
  report({ ...applied, state: "failing", problem: "status 500" });
  expect((await reason("pywb", "Reachable", "RequestFailed")).message).toBe("ArchiveNode alpha: status 500");
  report({ ...applied, state: "reachable" });
  await reason("pywb", "Ready", "Ready");
  expect(await condition("pywb", "Trusted")).toBeUndefined();
  expect(`${await trusted()}${await federation()}`).not.toContain("pywb");

  await world.edit("FederationPeer", "pywb", { spec: { suspend: true } });
  await expect.poll(delivered, { timeout: DEADLINE.deadlineMs }).toBeUndefined();
  await reason("pywb", "Ready", "Pending");
  report();
  await reason("pywb", "Ready", "Suspended");
  standIn.overrides.delete("alpha-0");
});

test(
  "a peer of a hibernated archive is no problem, and is trusted when the archive wakes",
  async () => {
    await world.create("sleeper", { replicas: 0 });
    await write("of-sleeper", {
      nodeID: "d".repeat(64),
      nodeName: "sleeper",
      endpoints: [{ name: "main", url: "https://d.example" }],
    });
    expect(await reason("of-sleeper", "Ready", "Hibernated")).toMatchObject({ status: "True" });
    await world.edit("ArchiveNode", "sleeper", { spec: { replicas: 1 } });
    await reason("of-sleeper", "Trusted", "Trusted");
    expect((await condition("of-sleeper", "Ready"))?.reason).not.toBe("Hibernated");
  },
  TEST_MS,
);
