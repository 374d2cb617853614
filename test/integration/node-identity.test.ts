/**
 * Identities that users provide, lose, replace and restore, against a real API server.
 *
 * @module-tag system
 */
import { generateKeyPairSync } from "node:crypto";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { setQuota, untilAdmitted } from "../testkit/api-server/quota.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { waitUntil } from "../testkit/wait-until.ts";

/** Shorter than any recheck or resync of the operator, which is a minute: only a watch is as quick. */
const AT_ONCE = { deadlineMs: 40_000 };
const DEADLINE = { deadlineMs: 60_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
/** The same namespace, with a short deadline. */
let atOnce: ArchiveNamespace;
/** Another one, in which no node references a Secret. */
let plain: ArchiveNamespace;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("own-keys"), ...DEADLINE }));
  atOnce = world.within(AT_ONCE.deadlineMs);
  plain = await world.beside(freshName("plain"));
  await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

type Data = Readonly<Record<string, string>>;

const secret = (name: string) => world.get<KubeObject & { readonly data?: Data }>("Secret", name);
/** As `kubectl create secret generic` creates it: data, and no labels. */
const createSecret = (name: string, data: Data) =>
  world.admin.create<KubeObject & { readonly data: Data }>(
    RESOURCES.Secret,
    { apiVersion: "v1", kind: "Secret", metadata: { namespace: world.namespace, name }, data },
    world.signal,
  );

function newKey(): Readonly<Record<string, string>> {
  const pem = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
  return { "identity.key": Buffer.from(pem).toString("base64") };
}

const MINE = newKey();

test("a named Secret that is created later is noticed at once", async () => {
  await world.create("named", { identity: { secretRef: { name: "mine" } } });
  await world.reason("named", "CertificateValid", "SecretNotFound");
  const unready = await world.condition("named", "Ready");
  expect(unready?.status).toBe("False");
  expect(unready?.message).toMatch(/Secret mine, which spec\.identity\.secretRef names, does not exist; create it/);
  expect(await world.condition("named", "Stalled")).toBeUndefined();

  await createSecret("mine", { "identity.key": Buffer.from("garbage").toString("base64") });
  await atOnce.reason("named", "CertificateValid", "SecretInvalid");
  await world.edit("Secret", "mine", { data: MINE });
  await atOnce.ready("named");
  expect((await world.node("named"))?.status?.nodeID).toMatch(/^[0-9a-f]{64}$/);
});

test("a named Secret is left as its owner wrote it", async () => {
  const { metadata, data } = (await secret("mine")) ?? {};
  expect(data).toEqual(MINE);
  expect(metadata?.labels).toBeUndefined();
  expect(metadata?.["ownerReferences" as keyof typeof metadata]).toBeUndefined();
  expect(await secret("named-identity")).toBeUndefined();
  expect(await secret("named-recovery")).toBeUndefined();
});

test("a named Secret with another key is reported at once, and so is its return", async () => {
  await world.edit("Secret", "mine", { data: newKey() });
  await atOnce.reason("named", "Stalled", "IdentityLost");
  expect((await world.condition("named", "Stalled"))?.message).toContain("holds the key of another node");
  await world.edit("Secret", "mine", { data: MINE });
  await atOnce.ready("named");
});

test("a named Secret that is deleted is reported at once and never replaced", async () => {
  const nodeID = (await world.node("named"))?.status?.nodeID;
  await world.remove("Secret", "mine");
  await atOnce.reason("named", "Stalled", "IdentityLost");
  expect((await world.condition("named", "Stalled"))?.message).toContain("restore the Secret from a backup");
  expect(await secret("mine")).toBeUndefined();
  await createSecret("mine", MINE);
  await atOnce.ready("named");
  expect((await world.node("named"))?.status?.nodeID).toBe(nodeID);
});

test("an identity restored by hand is noticed at once, and labelled so that it is watched", async () => {
  await world.create("own");
  await world.ready("own");
  const nodeID = (await world.node("own"))?.status?.nodeID;
  const saved = (await secret("own-identity"))?.data ?? {};
  await world.remove("Secret", "own-identity");
  await atOnce.reason("own", "Stalled", "IdentityLost");
  await createSecret("own-identity", saved);
  await atOnce.ready("own");
  expect((await world.node("own"))?.status?.nodeID).toBe(nodeID);
  expect((await secret("own-identity"))?.metadata.labels).toMatchObject({ "archivestream.io/node": "own" });
  await world.remove("Secret", "own-identity");
  await atOnce.reason("own", "Stalled", "IdentityLost");
  await createSecret("own-identity", saved);
  await atOnce.ready("own");
});

test("a node that is deleted with everything gets its node id back from a saved identity", async () => {
  await world.create("moved", { storage: { retention: "Delete" } });
  await world.ready("moved");
  const nodeID = (await world.node("moved"))?.status?.nodeID;
  const { "identity.key": identityKey = "" } = (await secret("moved-identity"))?.data ?? {};
  await world.remove("ArchiveNode", "moved");
  for (const name of ["moved-identity", "moved-recovery", "moved-keys"])
    await waitUntil(`${name} to be collected`, async () => (await secret(name)) === undefined, DEADLINE);
  await createSecret("moved-identity", { "identity.key": identityKey });
  await world.create("moved");
  await world.ready("moved");
  expect((await world.node("moved"))?.status?.nodeID).toBe(nodeID);
  expect((await secret("moved-identity"))?.data).toMatchObject({ "identity.key": identityKey });
});

test("the recovery key can be taken out of the cluster and does not come back", async () => {
  await world.create("offline");
  await world.ready("offline");
  const identity = (await secret("offline-identity"))?.data ?? {};
  const recovery = (await secret("offline-recovery"))?.data ?? {};
  expect(Object.keys(identity).sort()).toEqual(["identity.key", "recovery.pub", "rotation"]);
  expect(Object.keys(recovery).sort()).toEqual(["recovery.key", "recovery.pub"]);
  expect(identity["recovery.pub"]).toBe(recovery["recovery.pub"]);
  const hint = async () => (await world.condition("offline", "CertificateValid"))?.message.includes("offline-recovery");
  await waitUntil("the node to ask for its recovery key to be taken out", hint, AT_ONCE);
  await world.remove("Secret", "offline-recovery");
  await waitUntil("the node to have taken note", async () => (await hint()) === false, AT_ONCE);
  expect(await secret("offline-recovery")).toBeUndefined();
});

test("a recovery key whose private half was never in the cluster is accepted", async () => {
  const pem = generateKeyPairSync("ed25519").publicKey.export({ type: "spki", format: "pem" });
  const data = { "recovery.pub": Buffer.from(pem).toString("base64") };
  await createSecret("vault-recovery", data);
  await world.create("vault");
  await world.ready("vault");
  expect((await secret("vault-identity"))?.data).toMatchObject(data);
  expect((await secret("vault-recovery"))?.data).toEqual(data);
});

test("an invalid recovery key is reported until it is fixed", async () => {
  await createSecret("odd-recovery", { "recovery.pub": Buffer.from("garbage").toString("base64") });
  await world.create("odd");
  await world.reason("odd", "Stalled", "SecretInvalid");
  expect((await world.condition("odd", "Stalled"))?.message).toContain(
    "Secret odd-recovery: recovery.pub is not a PEM",
  );
  await world.remove("Secret", "odd-recovery");
  await world.ready("odd");
});

test("a quota that blocks the key Secrets is reported, and they are created once it allows them", async () => {
  const { admin, signal } = world;
  const { namespace } = plain;
  const quota = await setQuota(admin, { namespace, name: "few", hard: { secrets: "0" } }, signal);
  await untilAdmitted(admin, { kind: "Secret", namespace, admitted: false }, signal);
  await plain.create("tight");
  const stalled = await plain.until("tight", "Stalled", "True");
  expect(stalled).toMatchObject({ reason: "Forbidden" });
  expect(stalled.message).toMatch(/exceeded quota: few.*raise that quota/);
  await quota.remove();
  await untilAdmitted(admin, { kind: "Secret", namespace, admitted: true }, signal);
  await plain.nudge("tight"); // removing a quota fires no event
  const isMade = async () => (await plain.get("Secret", "tight-admin-tls")) !== undefined;
  await waitUntil("the keys to be made", isMade, DEADLINE);
});

test("Secrets without our label are watched only in namespaces where a node references one", async () => {
  await plain.create("plain");
  const isMade = async () => (await plain.get("Secret", "plain-admin-tls")) !== undefined;
  await waitUntil("a node in another namespace", isMade, DEADLINE);
  const watches = (await world.requests()).filter(
    ({ verb, objectRef }) => verb === "watch" && objectRef?.resource === "secrets",
  );
  const unlabelled = watches.filter(({ requestURI }) => !requestURI.includes("labelSelector=archivestream.io%2Fnode"));
  expect(unlabelled.length).toBeGreaterThan(0);
  expect(new Set(unlabelled.map(({ objectRef }) => objectRef?.namespace))).toEqual(new Set([world.namespace]));
});

test("an unusable token is reported within seconds, and so is its correction", async () => {
  await world.create("guarded");
  await world.ready("guarded");
  await world.edit("Secret", "guarded-access", { stringData: { token: "too-short" } });
  await atOnce.reason("guarded", "Stalled", "SecretInvalid");
  expect((await world.condition("guarded", "Stalled"))?.message).toBe(
    "Secret guarded-access: token has fewer than 16 characters; correct or delete it",
  );
  expect((await world.condition("guarded", "Ready"))?.status).toBe("False");
  await world.edit("Secret", "guarded-access", { stringData: { token: "long-enough-to-be-one" } });
  await atOnce.ready("guarded");
});
