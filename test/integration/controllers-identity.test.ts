/**
 * A node's identity is generated once, outlives the operator and the ArchiveNode, and is never replaced.
 *
 * @module-tag system
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync } from "node:crypto";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeIdOf } from "../../node/src/contract/identity/node-id.ts";
import { signRecovery } from "../../node/src/contract/identity/recovery.ts";
import { flawOfSuccession, type SignedSuccession } from "../../node/src/contract/identity/succession.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("identities"), ...DEADLINE }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test("a changed identity is reported and never replaced", async () => {
  await world.ready("alpha", "beta");
  const stolen = (await world.get<KubeObject & { data: object }>("Secret", "alpha-identity"))?.data;
  const own = (await world.get<KubeObject & { data: object }>("Secret", "beta-identity"))?.data;
  await world.edit("Secret", "beta-identity", { data: stolen });
  await world.reason("beta", "Stalled", "IdentityLost");
  await world.edit("Secret", "beta-identity", { data: { "identity.key": Buffer.from("garbage").toString("base64") } });
  await world.quiet();
  expect(await world.condition("beta", "Ready")).toMatchObject({ status: "False", reason: "Stalled" });
  await world.edit("Secret", "beta-identity", { data: own });
  await world.ready("beta");
});

test("a new rotation moves the node to a key that the old one signed for, once, and its pods get the signed move", async () => {
  const before = (await world.node("alpha"))?.status?.nodeID;
  await world.edit("ArchiveNode", "alpha", { spec: { identity: { rotation: "first" } } });
  const moved = async () => {
    const nodeID = (await world.node("alpha"))?.status?.nodeID;
    return nodeID === before ? undefined : nodeID;
  };
  const after = await waitUntil("another node id in the status", moved, DEADLINE);
  await world.ready("alpha");
  const secret = async (name: string) =>
    (await world.get<KubeObject & { data: Record<string, string> }>("Secret", name))?.data;
  const told = Buffer.from((await secret("alpha-keys"))?.["succession.json"] ?? "", "base64").toString();
  const [signed, ...others] = JSON.parse(told) as SignedSuccession[];
  expect([signed === undefined || flawOfSuccession(signed), others]).toEqual([undefined, []]);
  expect(signed?.succession).toMatchObject({ old: before, new: after });
  const settled = await secret("alpha-identity");
  await operator.restart();
  await world.quiet();
  expect(await secret("alpha-identity")).toEqual(settled);
  // A backup holds the two keys alone; a node that is restored from it keeps its identity.
  await world.remove("Secret", "alpha-identity");
  await world.reason("alpha", "Stalled", "IdentityLost");
  const { "identity.key": key, "recovery.pub": recovery } = settled ?? {};
  const metadata = { namespace: world.namespace, name: "alpha-identity" };
  const data = { "identity.key": key, "recovery.pub": recovery };
  await put(world.admin, { apiVersion: "v1", kind: "Secret", metadata, data } as KubeObject, world.signal);
  await world.ready("alpha");
  expect((await world.node("alpha"))?.status?.nodeID).toBe(after);
});

test("a rotation that an immutable Secret blocks is reported with a remedy, and completes after the remedy", async () => {
  await world.ready("gamma");
  const key = await world.get<KubeObject & { data: object }>("Secret", "gamma-identity");
  const before = (await world.node("gamma"))?.status?.nodeID;
  await world.edit("Secret", "gamma-identity", { immutable: true });
  await world.edit("ArchiveNode", "gamma", { spec: { identity: { rotation: "first" } } });
  await world.reason("gamma", "Stalled", "RotationRefused");
  expect((await world.condition("gamma", "Stalled"))?.message).toContain("recreate the Secret with the same data");
  expect((await world.node("gamma"))?.status?.nodeID).toBe(before);
  // As the message says.
  await world.remove("Secret", "gamma-identity");
  const metadata = { namespace: world.namespace, name: "gamma-identity" };
  await put(world.admin, { apiVersion: "v1", kind: "Secret", metadata, data: key?.data } as KubeObject, world.signal);
  const moved = async () => (await world.node("gamma"))?.status?.nodeID !== before;
  await waitUntil("another node id in the status", moved, DEADLINE);
  await world.ready("gamma");
});

test("an identity that was moved by its recovery key is adopted, with new service keys", async () => {
  type Secret = KubeObject & { data: Record<string, string> };
  const textIn = async (name: string, field: string) =>
    Buffer.from((await world.get<Secret>("Secret", name))?.data[field] ?? "", "base64").toString();
  const before = String((await world.node("alpha"))?.status?.nodeID);
  const serviceKey = await textIn("alpha-keys", "service.key");
  const recoveryKey = createPrivateKey(await textIn("alpha-recovery", "recovery.key"));
  const { privateKey } = generateKeyPairSync("ed25519");
  const encoded = (text: string | Buffer) => Buffer.from(text).toString("base64");
  const data = {
    "identity.key": encoded(privateKey.export({ type: "pkcs8", format: "pem" })),
    "succession.json": encoded(JSON.stringify([signRecovery(before, recoveryKey, privateKey, Date.now())])),
  };
  await world.edit("Secret", "alpha-identity", { data });
  const recovered = nodeIdOf(createPublicKey(privateKey));
  const isTaken = async () => (await world.node("alpha"))?.status?.nodeID === recovered;
  await waitUntil("the recovered node id in the status", isTaken, DEADLINE);
  await world.ready("alpha");
  expect(await textIn("alpha-keys", "service.key")).not.toBe(serviceKey);
});

test("a lost identity is reported and never replaced", async () => {
  const nodeID = (await world.node("beta"))?.status?.nodeID;
  await world.remove("Secret", "beta-identity");
  await world.reason("beta", "Stalled", "IdentityLost");
  await operator.restart();
  await world.quiet();
  expect(await world.get("Secret", "beta-identity")).toBeUndefined();
  expect((await world.node("beta"))?.status?.nodeID).toBe(nodeID);
  expect((await world.condition("beta", "Stalled"))?.message).toContain("restore the Secret");
});

test("with Retain, an ArchiveNode of the same name reuses the identity", async () => {
  await world.ready("gamma");
  const nodeID = (await world.node("gamma"))?.status?.nodeID;
  const uid = (await world.node("gamma"))?.metadata.uid;
  await world.remove("ArchiveNode", "gamma");
  await waitUntil(
    "the StatefulSet to be collected",
    async () => (await world.get("StatefulSet", "gamma")) === undefined,
    DEADLINE,
  );
  expect(await world.get("Secret", "gamma-identity")).toBeDefined();
  await world.ready("gamma");
  expect((await world.node("gamma"))?.metadata.uid).not.toBe(uid);
  expect((await world.node("gamma"))?.status?.nodeID).toBe(nodeID);
});

test("with Delete, the identity is deleted with the node", async () => {
  await world.create("delta", { storage: { retention: "Delete" } });
  await world.ready("delta");
  await world.remove("ArchiveNode", "delta");
  await waitUntil(
    "the identity to be collected",
    async () => (await world.get("Secret", "delta-identity")) === undefined,
    DEADLINE,
  );
});
