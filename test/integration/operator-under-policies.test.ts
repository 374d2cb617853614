/**
 * The operator does its work while the chart's admission policies bind it, as they do where the chart is installed.
 *
 * @module-tag system
 */
import type { FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type ApiUser, apiUser } from "../testkit/api-server/api-user.ts";
import { applyPolicies, renderPolicies } from "../testkit/api-server/chart-policies.ts";
import { pathOf } from "../testkit/api-server/kinds-in-cluster.ts";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
/** The operator's account, used by hand. */
let account: ApiUser;
let person: ApiUser;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("archives"), ...DEADLINE }));
  person = cleanUp.use(await apiUser(world.server.kubeconfigPath));
  const { user, namespace } = world.installation;
  const values = [`admissionPolicies.otherOperators={${user}}`, `watchNamespaces={${world.namespace}}`];
  await applyPolicies(person, await renderPolicies(namespace, values));
  account = cleanUp.use(await apiUser(await world.server.userKubeconfig(user, [])));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const isReady = async () => {
  const ready = await world.condition("bound", "Ready");
  return ready?.status === "True" && ready.observedGeneration === (await world.node("bound"))?.metadata.generation;
};

it("makes a node ready, grows its volume, and may still not touch its spec", async () => {
  const growing = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "growing" } };
  const storageClass = { ...growing, provisioner: "example.test/none", allowVolumeExpansion: true };
  await put(world.admin, storageClass, world.signal);
  await world.create("bound", { storage: { size: "1Gi", className: "growing" } });
  await waitUntil("the node to be ready", isReady, DEADLINE);

  const path = `${pathOf("ArchiveNode", world.namespace, "bound")}?dryRun=All`;
  const refused = await waitUntil(
    "the policies to refuse a changed spec",
    async () => {
      const answer = await account.ask({ method: "PATCH", path, body: { spec: { suspend: true } } });
      return answer.status === 403 ? answer : undefined;
    },
    DEADLINE,
  );
  expect(refused.body.message).toContain("spec belongs to the user who wrote it");

  await world.edit("ArchiveNode", "bound", { spec: { storage: { size: "2Gi" } } });
  await waitUntil(
    "the volume to have grown",
    async () => (await world.node("bound"))?.status?.storage?.capacity === "2Gi" && isReady(),
    DEADLINE,
  );
  expect((await world.node("bound"))?.metadata.annotations).toBeUndefined();
});

const INVITEE = "d".repeat(64);
const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: DEADLINE.deadlineMs, interval: 100 });
const trustedBy = async (node: string) =>
  (await federationObjects(world).trust(node)).entries.map(({ nodeID }) => nodeID);

async function peers(): Promise<readonly (FederationPeer & KubeObject)[]> {
  const { body } = await person.ask({ method: "GET", path: pathOf("FederationPeer", world.namespace) });
  return body["items"] as readonly (FederationPeer & KubeObject)[];
}

it("writes back a peer that used an invitation, for the inviting node only, and only once", async () => {
  await world.ready("beside");
  const invited = [{ id: "accepted01", nodeID: INVITEE, name: "Town museum", endpoints: [] }];
  operator.standIn.overrides.set("bound-0", () => ({ invitations: { waiting: true } }));
  operator.standIn.reports.set(ADMIN_PATHS.peers, ({ node }) => ({
    peers: [],
    addresses: [],
    invited: node === "bound" ? invited : [],
  }));
  operator.skip(60_000);
  await poll(() => federationObjects(world).federation("bound")).toMatchObject({
    peers: [{ nodeID: INVITEE, name: "Town museum" }],
    takenOver: ["accepted01"],
  });
  await poll(() => trustedBy("bound")).toEqual([INVITEE]);
  await poll(peers).toMatchObject([{ status: { displayName: "Town museum", nodes: { matched: 1 } } }]);
  const { metadata, status } = (await world.node("bound")) ?? {};
  const [peer] = await peers();
  expect(peer?.spec).toEqual({
    origin: "Invited",
    admission: "Approved",
    nodeID: INVITEE,
    displayName: "Town museum",
    invitedBy: { name: "bound", nodeID: status?.nodeID, uid: metadata?.uid },
  });
  expect(await trustedBy("beside")).toEqual([]);

  // The pod still reports it, as after a restore of its volume.
  await world.remove("FederationPeer", peer?.metadata.name ?? "");
  await poll(() => trustedBy("bound")).toEqual([]);
  await operator.restart();
  await world.quiet();
  expect(await peers()).toEqual([]);
});

it("an invited peer from another cluster applies only to a node with the same identity", async () => {
  const nodeID = (await world.node("bound"))?.status?.nodeID ?? "";
  const restored = (name: string) =>
    ({ origin: "Invited", admission: "Approved", nodeID: INVITEE, invitedBy: { name, nodeID, uid: "gone" } }) as const;
  await federationObjects(world).peer("other-identity", restored("beside"));
  await federationObjects(world).peer("same-identity", restored("bound"));
  await poll(() => trustedBy("bound")).toEqual([INVITEE]);
  await poll(peers).toMatchObject([{ status: { nodes: { matched: 0 } } }, { status: { nodes: { matched: 1 } } }]);
  expect(await trustedBy("beside")).toEqual([]);
});
