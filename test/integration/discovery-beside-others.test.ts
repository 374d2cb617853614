/**
 * Discovered peers with several writers: users decide, GitOps tools prune what is no longer in Git, a rule
 * approves, and the chart's admission policies apply to all of them.
 *
 * @module-tag system
 */
import type { FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type KnownKind, OPTIONAL_KINDS, RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { authorityDigest } from "../../operator/src/documents/trust/ca-bundle.ts";
import { discoveredName } from "../../operator/src/model/generated-names.ts";
import { type ApiUser, apiUser } from "../testkit/api-server/api-user.ts";
import { applyPolicies, policiesEnforced, renderPolicies } from "../testkit/api-server/chart-policies.ts";
import { pathOf } from "../testkit/api-server/kinds-in-cluster.ts";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { testAuthority } from "../testkit/servers/certificate-authority.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const NAMESPACE = freshName("archives");
/** The application of the GitOps tool is named like the archive in it, as is common. */
const ARCHIVE = "alpha";
const ids = ["a", "b", "c", "d"].map((digit) => digit.repeat(64));
const [FOUND, DECIDED, LEFT_GIT, CERTIFIED] = ids as [string, string, string, string];
const DISCOVERED = [FOUND, DECIDED, CERTIFIED];
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;
let person: ApiUser;

/** What the tools put on the objects that they apply. */
const MARKS = {
  labels: {
    "app.kubernetes.io/instance": ARCHIVE,
    "kustomize.toolkit.fluxcd.io/name": ARCHIVE,
    "kustomize.toolkit.fluxcd.io/namespace": "flux-system",
  },
  annotations: { "argocd.argoproj.io/tracking-id": `${ARCHIVE}:archivestream.io/ArchiveNode:${NAMESPACE}/${ARCHIVE}` },
};

const rule = { discovery: { mode: "AutoAdmit", admitSelector: {} }, trust: { caBundleRefs: [{ name: "partners" }] } };

function applied(kind: "ArchiveNode" | "FederationPeer", name: string, spec: object): Promise<void> {
  const metadata = { namespace: NAMESPACE, name, ...MARKS };
  return put(
    world.admin,
    { apiVersion: "archivestream.io/v1alpha1", kind, metadata, spec } as KubeObject,
    world.signal,
  );
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  person = cleanUp.use(await apiUser(world.server.kubeconfigPath));
  const { user, namespace } = world.installation;
  const values = [`admissionPolicies.otherOperators={${user}}`, `watchNamespaces={${NAMESPACE}}`];
  await applyPolicies(person, await renderPolicies(namespace, values));
  await policiesEnforced(person, NAMESPACE);
  operator = await world.startOperator();
  operator.standIn.reports.set(ADMIN_PATHS.discoveries, {
    discoveries: DISCOVERED.map((nodeID) => ({
      nodeID,
      endpoints: ["https://one.example"],
      capabilities: [],
      source: "handshake" as const,
      ...(nodeID === CERTIFIED ? { certified: true } : {}),
    })),
    overBudget: false,
  });
  await applied("ArchiveNode", ARCHIVE, { discovery: { mode: "Propose" } });
  await world.ready(ARCHIVE);
  for (const nodeID of DISCOVERED) await waitUntil("the discovered peers", () => peer(nodeID), DEADLINE);
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const peer = (nodeID: string) => world.get<FederationPeer & KubeObject>("FederationPeer", discoveredName(nodeID));
const patched = (nodeID: string, spec: object) =>
  person.ask({
    method: "PATCH",
    path: `${pathOf("FederationPeer", NAMESPACE, discoveredName(nodeID))}?fieldManager=kubectl-patch`,
    body: { spec },
  });

test("a user's patch survives later writes of discovery, which owns all other fields", async () => {
  expect((await patched(DECIDED, { admission: "Approved" })).status).toBe(200);
  expect((await patched(DECIDED, { endpoints: [] })).status).toBe(403);
  // Another archive that knows the peer becomes its second owner, which discovery writes.
  await world.create("beta", { discovery: { mode: "Propose" } });
  const hasTwoOwners = async () => (await peer(DECIDED))?.metadata.ownerReferences?.length === 2;
  await waitUntil("discovery to write again", hasTwoOwners, DEADLINE);
  expect((await peer(DECIDED))?.spec).toMatchObject({ admission: "Approved", endpoints: [{ name: "e1" }] });
  const refused = (await world.requests()).filter(
    ({ responseStatus }) => responseStatus?.code === 403 || responseStatus?.code === 422,
  );
  expect(refused).toEqual([]);
});

/** Kinds that are not served here, and pods, which their StatefulSet recreates. */
const LEFT_OUT: readonly KnownKind[] = [...OPTIONAL_KINDS, "Pod"];

async function everything(): Promise<readonly KubeObject[]> {
  const kinds = (Object.keys(RESOURCES) as KnownKind[]).filter((kind) => !LEFT_OUT.includes(kind));
  const lists = kinds.map(async (kind) => {
    const { items } = await world.admin.list<KubeObject>(RESOURCES[kind], { namespace: NAMESPACE }, world.signal);
    return items.map((item) => ({ ...item, kind }));
  });
  return (await Promise.all(lists)).flat();
}

const nameOf = ({ kind, metadata }: KubeObject) => `${kind} ${metadata.name}`;
const carries = (part: "labels" | "annotations", key: string) => (object: KubeObject) =>
  object.metadata[part]?.[key]?.split(":")[0] === ARCHIVE;

/** Stricter than the tools are: they spare what has an owner, and Flux what it has not applied. */
test.each([
  { tool: "Argo CD by label", isTracked: carries("labels", "app.kubernetes.io/instance") },
  { tool: "Argo CD by annotation", isTracked: carries("annotations", "argocd.argoproj.io/tracking-id") },
  { tool: "Flux", isTracked: carries("labels", "kustomize.toolkit.fluxcd.io/name") },
])("a prune of $tool deletes what left Git, and nothing that the operator created", async ({ isTracked }) => {
  await applied("FederationPeer", "left-git", { nodeID: LEFT_GIT });
  const git = new Set([`ArchiveNode ${ARCHIVE}`]);
  const pruned = (await everything()).filter((object) => isTracked(object) && !git.has(nameOf(object)));
  expect(pruned.map(nameOf)).toEqual(["FederationPeer left-git"]);
  for (const { kind, metadata } of pruned) await world.remove(kind as KnownKind, metadata.name);
});

test("a peer that left Git comes back as a proposal, if pods still report it", async () => {
  await applied("FederationPeer", "friend", { nodeID: FOUND });
  await waitUntil("the discovered one to go", async () => (await peer(FOUND)) === undefined, DEADLINE);
  await world.remove("FederationPeer", "friend");
  const again = await waitUntil("the proposal", () => peer(FOUND), DEADLINE);
  expect(again.spec.admission).toBeUndefined();
});

test("a rule approves a peer with a certificate, for its own archive only, and revokes only its own approvals", async () => {
  const { ca } = await testAuthority("partners");
  const partners = { apiVersion: "v1", kind: "Secret", metadata: { namespace: NAMESPACE, name: "partners" } };
  const data = { "ca.crt": Buffer.from(ca).toString("base64") };
  await put(world.admin, { ...partners, data } as KubeObject, world.signal);
  await applied("ArchiveNode", "gamma", rule);
  const approved = async () => (await peer(CERTIFIED))?.spec.admission === "Approved";
  await waitUntil("the certified peer to be approved", approved, DEADLINE);
  const objects = federationObjects(world);
  const conditional = async () =>
    (await objects.trust("gamma")).conditional?.find(({ nodeID }) => nodeID === CERTIFIED);
  const entry = await waitUntil("gamma to let it in", conditional, DEADLINE);
  expect(entry.authorities).toEqual([authorityDigest(ca)]);
  expect((await objects.federation("gamma")).peers.find(({ nodeID }) => nodeID === CERTIFIED)?.endpoints).toEqual([]);
  expect(JSON.stringify(await objects.trust(ARCHIVE))).not.toContain(CERTIFIED);
  expect((await peer(FOUND))?.spec.admission).toBeUndefined();

  // A user's decision takes precedence until it is removed.
  expect((await patched(CERTIFIED, { admission: "Blocked" })).status).toBe(200);
  const mark = async () => (await peer(CERTIFIED))?.metadata.labels?.["archivestream.io/admitted-by"];
  await waitUntil("the rule's label to go", async () => (await mark()) === undefined, DEADLINE);
  expect((await peer(CERTIFIED))?.spec.admission).toBe("Blocked");
  expect((await patched(CERTIFIED, { admission: null })).status).toBe(200);
  await waitUntil("the rule to count again", approved, DEADLINE);

  await world.edit("ArchiveNode", "gamma", { spec: { discovery: { mode: "Propose", admitSelector: null } } });
  const isPending = async () => (await peer(CERTIFIED))?.spec.admission === undefined;
  await waitUntil("the approval to be taken back", isPending, DEADLINE);
  expect((await peer(DECIDED))?.spec.admission).toBe("Approved");
});
