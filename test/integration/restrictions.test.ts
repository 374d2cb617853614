/**
 * Restrictions take effect whatever else is wrong with an ArchiveNode, and mistakes that do not stop its pods are
 * reported. The tests build on each other.
 *
 * @module-tag system
 */
import type { FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type FederationObjects, federationObjects } from "../testkit/operator/federation-objects.ts";
import { reportHealthy } from "../testkit/operator/healthy-federation.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const NAMESPACE = freshName("restricting");
const idOf = (digit: string) => digit.repeat(64);
const ENDPOINTS = [{ name: "main", url: "https://archive.example.org" }];
const MISTAKE = { endpoint: { publicURL: "https://archive.example.org:99999" } };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let objects: FederationObjects;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  objects = federationObjects(world);
  operator = await world.startOperator({ remount: false });
  reportHealthy(operator.standIn);
  for (const digit of "abcd") await objects.peer(digit, { nodeID: idOf(digit), endpoints: ENDPOINTS });
  await objects.policy("copy", { nodeSelector: {}, peerSelector: {}, direction: "Pull", interval: "1h" });
  await world.create("alpha", { collections: [{ name: "news", access: "Public" }] });
  await world.ready("alpha");
});
afterAll(() => cleanUp.disposeAsync());

const edit = (spec: object) => world.edit("ArchiveNode", "alpha", { spec });
const collectionsAtPod = () => operator.standIn.settingsOf(`${NAMESPACE}/alpha-0`)?.entries.collections;
const block = (name: string) => world.edit("FederationPeer", name, { spec: { admission: "Blocked" } });

function peerSays(name: string, reason: string): Promise<unknown> {
  const says = async () => {
    const { status } = (await world.get<FederationPeer & KubeObject>("FederationPeer", name)) ?? {};
    return ["Trusted", "Ready"].every(
      (type) => status?.conditions?.find((one) => one.type === type)?.reason === reason,
    );
  };
  return waitUntil(`peer ${name} to be ${reason}`, says, WAIT);
}

async function expectEnforcedBlock(name: string): Promise<void> {
  await peerSays(name, "Blocked");
  const isEnforced = async () => {
    const { sequence, revoked } = await objects.trust("alpha");
    return revoked.includes(idOf(name)) && (await world.node("alpha"))?.status?.trust?.observedSequence === sequence;
  };
  await waitUntil("the pod to have the block", isEnforced, WAIT);
}

/** Waits for a condition that describes the current spec. */
function says(type: "ConfigSynced" | "Ready", text: string): Promise<unknown> {
  const isSaid = async () => {
    const { metadata, status } = (await world.node("alpha")) ?? {};
    const found = status?.conditions?.find((one) => one.type === type);
    return found?.observedGeneration === metadata?.generation && found?.message.includes(text);
  };
  return waitUntil(`${type} to say ${text}`, isSaid, WAIT);
}

test("a block and the removal of a policy reach the pods despite an invalid spec, and only then are reported", async () => {
  await edit(MISTAKE);
  await world.reason("alpha", "Stalled", "InvalidSpec");
  await operator.restart();
  operator.standIn.held.add(`${NAMESPACE}/alpha-0`);
  await block("a");
  await world.until("alpha", "TrustSynced", "False");
  await peerSays("a", "BlockPending");
  operator.standIn.held.clear();
  await expectEnforcedBlock("a");
  await world.remove("SyncPolicy", "copy");
  await waitUntil("no policy", async () => (await objects.federation("alpha")).policies.length === 0, WAIT);
});

test("restrictions of collections take effect despite an invalid spec without a restart", async () => {
  const pod = (await world.get("Pod", "alpha-0"))?.metadata.uid;
  await edit({ collections: [{ name: "news", access: "Private", exclude: ["example.net"] }] });
  await says("ConfigSynced", "with the restrictions of spec.collections");
  expect(collectionsAtPod()).toMatchObject([{ access: "Private", exclude: ["example.net"] }]);
  expect((await world.get("Pod", "alpha-0"))?.metadata.uid).toBe(pod);
  expect(JSON.stringify(await world.get("ConfigMap", "alpha-config"))).not.toContain("publicUrl");
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
});

test("so they do if the API server rejects the StatefulSet, as does a block", async () => {
  const resources = { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } };
  await edit({ endpoint: null, resources, collections: [{ name: "news", access: "Private", embargo: "1h" }] });
  await says("Ready", "resources.requests");
  await block("b");
  await expectEnforcedBlock("b");
  await expect.poll(collectionsAtPod, { timeout: WAIT.deadlineMs }).toMatchObject([{ embargoSeconds: 3_600 }]);
  await edit({ resources: null });
  await world.ready("alpha");
});

test("a rejected change that restricts nothing restarts no pod, and changes nothing when it is retried", async () => {
  const pod = (await world.get("Pod", "alpha-0"))?.metadata.uid;
  await edit({
    endpoint: { trustedProxies: ["192.0.2.0/24"] },
    resources: { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } },
  });
  await world.reason("alpha", "ConfigSynced", "SpecNotApplied");
  // Each reconcile tries the rejected StatefulSet again, so requests cannot be counted.
  const versions = async () => {
    await world.quiet();
    const children = await Promise.all([world.get("StatefulSet", "alpha"), world.get("ConfigMap", "alpha-config")]);
    return children.map((child) => child?.metadata.resourceVersion);
  };
  const before = await versions();
  await world.nudge("alpha");
  expect(await versions()).toEqual(before);
  expect((await world.get("Pod", "alpha-0"))?.metadata.uid).toBe(pod);
  await edit({ resources: null });
  await world.ready("alpha");
});

test("a block applies although an older object approves the same archive", async () => {
  await objects.peer("second", { nodeID: idOf("d"), endpoints: ENDPOINTS, admission: "Blocked" });
  await waitUntil("the block", async () => (await objects.trust("alpha")).revoked.includes(idOf("d")), WAIT);
});

test("a suspended archive says that a block is not in effect", async () => {
  await edit({ suspend: true });
  await world.until("alpha", "Suspended", "True");
  await block("c");
  await world.reason("alpha", "TrustSynced", "Suspended");
  await peerSays("c", "BlockPending");
  await edit({ suspend: null });
  await expectEnforcedBlock("c");
});

test("missing Secrets and keys are reported until they exist", async () => {
  const secret = (name: string, stringData: object) =>
    put(
      world.admin,
      { apiVersion: "v1", kind: "Secret", metadata: { namespace: NAMESPACE, name }, stringData } as KubeObject,
      world.signal,
    );
  await edit({
    login: {
      issuer: "https://login.example.org",
      clientID: "archive",
      secretRef: { name: "login" },
      roles: [{ group: "staff", role: "administrator" }],
    },
    notifications: { webhook: { secretRef: { name: "hook" } } },
  });
  await says("Ready", "Secret login, which spec.login.secretRef names, does not exist; create it; Secret hook,");
  await secret("login", { "client-secret": "secret" });
  await secret("hook", { address: "https://hook.example.org" });
  await says("Ready", "Secret hook, which spec.notifications.webhook.secretRef names, lacks a key; add url");
  await secret("hook", { url: "https://hook.example.org" });
  await world.ready("alpha");
});
