/**
 * Which peers a node trusts, against a real API server: allow lists in Secrets and approved peers become the entries of its trust
 * document, in seconds; a lost list removes no peer; a lagging pod is reported.
 *
 * Here the operator resyncs only every 30 minutes, and the pods' volumes are not updated. So a document that
 * arrives within seconds came through the watch of the Secret and the admin port.
 *
 * @module-tag system
 */
import type { FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { TrustDocument } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type FederationObjects, federationObjects } from "../testkit/operator/federation-objects.ts";
import { reportHealthy } from "../testkit/operator/healthy-federation.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { testAuthority } from "../testkit/servers/certificate-authority.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
/** Seconds, not the minute in which a kubelet brings a changed Secret, and not the next resync. */
const SOON = { deadlineMs: 20_000 };
const NAMESPACE = freshName("trusting");
const A = "a".repeat(64);
const B = "b".repeat(64);
const C = "c".repeat(64);
const D = "d".repeat(64);
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let objects: FederationObjects;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  objects = federationObjects(world);
  operator = await world.startOperator({ remount: false });
  reportHealthy(operator.standIn);
  await objects.allowList("partners", `# agreed in May\n${A}\n${B} # the library\n`);
  await objects.allowList("friends", `${B}\n${C}\n`);
  await world.create("alpha", {
    trust: { mode: "Private", allowListRefs: [{ name: "partners" }, { name: "friends" }] },
  });
  await world.ready("alpha");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const entries = async () => (await objects.trust("alpha")).entries.map(({ nodeID }) => nodeID);
const trustStatus = async () => (await world.node("alpha"))?.status?.trust;

/** Waits until the pods of alpha enforce exactly these ids, by the status. */
async function enforced(...ids: readonly string[]): Promise<void> {
  const isEnforced = async () => {
    const { sequence } = await objects.trust("alpha");
    const status = await trustStatus();
    return (await entries()).join() === ids.join() && status?.observedSequence === sequence;
  };
  await waitUntil(`${ids.length} ids to be enforced`, isEnforced, SOON);
}

/** Waits for a reason of TrustSynced, and returns the message. */
async function trustMessage(reason: string): Promise<string> {
  await world.reason("alpha", "TrustSynced", reason);
  return (await world.condition("alpha", "TrustSynced"))?.message ?? "";
}

test("lists that overlap become one entry for each id", async () => {
  await enforced(A, B, C);
  expect((await trustStatus())?.entries).toBe(3);
  expect(await trustMessage("Synced")).toMatch(/^all pods have sequence \d+$/);
});

test("a change in a Secret reaches the pods in seconds; an id is removed when no list has it any more", async () => {
  await objects.allowList("partners", A);
  await world.quiet();
  expect(await entries()).toEqual([A, B, C]);
  await objects.allowList("friends", C);
  await enforced(A, C);
  await objects.allowList("friends", `${C}\n${D}`);
  await enforced(A, C, D);
});

test("an approved peer's object narrows what a list says of the same id; a blocked one revokes it", async () => {
  const pins = [`sha256:${"1".repeat(64)}`];
  const endpoints = [{ name: "main", url: "https://archive.example.org" }];
  await objects.peer("partner", { nodeID: A, endpoints, trust: { pins } });
  const pinned = async () => (await objects.trust("alpha")).entries.find(({ nodeID }) => nodeID === A);
  await waitUntil("the pins", async () => ((await pinned())?.pins.length ?? 0) > 0, SOON);
  const uid = (await world.get<FederationPeer & KubeObject>("FederationPeer", "partner"))?.metadata.uid;
  expect(await pinned()).toEqual({ nodeID: A, pins, peerUID: uid });
  // A pin that is replaced stays valid for a day alongside the new one.
  const next = [`sha256:${"2".repeat(64)}`];
  await world.edit("FederationPeer", "partner", { spec: { trust: { pins: next } } });
  const both = async () => (await objects.trust("alpha")).entries.filter(({ nodeID }) => nodeID === A);
  await waitUntil("the new pin", async () => (await both()).length === 2, SOON);
  const ending = { pins: [...pins, ...next], notAfter: expect.stringMatching(/Z$/) as string };
  expect(await both()).toMatchObject([ending, { pins: next }]);
  await world.edit("FederationPeer", "partner", { spec: { admission: "Blocked" } });
  await enforced(C, D);
  expect((await objects.trust("alpha")).revoked).toEqual([A]);
  await world.remove("FederationPeer", "partner");
  await enforced(A, C, D);
});

test("a block and a denial in upper case revoke the ids", async () => {
  await objects.peer("pasted", { nodeID: A.toUpperCase(), admission: "Blocked" });
  await world.edit("ArchiveNode", "alpha", { spec: { discovery: { deny: [D.toUpperCase()] } } });
  await enforced(C);
  expect((await objects.trust("alpha")).revoked).toEqual([A, D]);
  await world.remove("FederationPeer", "pasted");
  await world.edit("ArchiveNode", "alpha", { spec: { discovery: null } });
  await enforced(A, C, D);
});

test("an id is removed from a list that has a mistake in another line", async () => {
  await objects.allowList("friends", `${C}\nnot a node id\n`);
  await enforced(A, C);
  expect(await trustMessage("SecretInvalid")).toContain("only its other lines apply");
  await objects.allowList("friends", `${C}\n${D}`);
  await enforced(A, C, D);
  await trustMessage("Synced");
});

test("a list that is damaged or gone is reported, and removes no peer", async () => {
  await objects.allowList("friends", "# friends\nnot a node id\n");
  expect(await trustMessage("SecretInvalid")).toContain("friends: line 2 is not a node id");
  await world.remove("Secret", "friends");
  expect(await trustMessage("SecretNotFound")).toContain("friends is not there; create it");
  await objects.allowList("friends", "a password", "Opaque");
  expect(await trustMessage("SecretInvalid")).not.toContain("password");
  expect(await entries()).toEqual([A, C, D]);
  expect((await world.condition("alpha", "Ready"))?.reason).toBe("TrustNotSynced");
});

test("after a restart a lost list still removes no peer, and an id is removed through the intact list", async () => {
  const writes = await world.quiet();
  await operator.restart();
  expect(await world.quiet()).toBe(writes);
  expect(await entries()).toEqual([A, C, D]);
  await objects.allowList("partners", B);
  await enforced(B, C, D);
  await world.remove("Secret", "friends");
  await objects.allowList("friends", D);
  await enforced(B, D);
  expect(await trustMessage("Synced")).toContain("all pods");
  await world.until("alpha", "Ready", "True");
});

test("a pod that does not load the document is reported until it does", async () => {
  operator.standIn.heldStatus = 409;
  operator.standIn.held.add(`${NAMESPACE}/alpha-0`);
  await objects.peer("newcomer", { nodeID: C, endpoints: [{ name: "main", url: "https://new.example.org" }] });
  const { sequence } = (await waitUntil(
    "the entry",
    async () => {
      const document = await objects.trust("alpha");
      return document.entries.some(({ nodeID }) => nodeID === C) ? document : undefined;
    },
    SOON,
  )) as { sequence: number };
  const lag = `pod alpha-0 has sequence ${sequence - 1} of ${sequence}`;
  expect(await trustMessage("Propagating")).toContain(lag);
  expect(await trustStatus()).toMatchObject({ sequence, observedSequence: sequence - 1 });
  expect((await world.condition("alpha", "Ready"))?.message).toContain(lag);
  const trusted = async () => {
    const peer = await world.get<FederationPeer & KubeObject>("FederationPeer", "newcomer");
    return peer?.status?.conditions?.find(({ type }) => type === "Trusted")?.reason;
  };
  await waitUntil("the peer to tell it", async () => (await trusted()) === "Propagating", SOON);
  operator.standIn.held.clear();
  await enforced(B, C, D);
  await world.until("alpha", "Ready", "True");
  await waitUntil("the peer to be trusted", async () => (await trusted()) === "Trusted", SOON);
});

/** Puts certificates where `spec.trust` may name them. */
async function bundle(kind: "Secret" | "ConfigMap", name: string, pem: string): Promise<void> {
  const text = kind === "Secret" ? Buffer.from(pem).toString("base64") : pem;
  const object = { apiVersion: "v1", kind, metadata: { namespace: NAMESPACE, name }, data: { "ca.crt": text } };
  await put(world.admin, object as KubeObject, world.signal);
}

const document = (isSo: (document: TrustDocument) => boolean, what: string) =>
  waitUntil(
    what,
    async () => {
      const found = await objects.trust("alpha");
      return isSo(found) ? found : undefined;
    },
    SOON,
  );

test("authorities of a bundle reach the document at once, and so does each change of them", async () => {
  const first = (await testAuthority("first")).ca.trim();
  const second = (await testAuthority("second")).ca.trim();
  await world.edit("ArchiveNode", "alpha", { spec: { trust: { require: "KeyAndCA" } } });
  expect(await trustMessage("NoAuthority")).toContain("add one to spec.trust.caBundleRefs");
  const caBundleRefs = [{ name: "roots", kind: "ConfigMap" }];
  await world.edit("ArchiveNode", "alpha", { spec: { trust: { caBundleRefs } } });
  expect(await trustMessage("SecretNotFound")).toContain("CA bundle ConfigMap roots is not there");
  await bundle("ConfigMap", "roots", first);
  await document(({ authorities }) => authorities?.join() === first, "the authority");
  await world.reason("alpha", "TrustSynced", "Synced");
  await bundle("ConfigMap", "roots", `# of the company\n${second}\n${first}\n`);
  await document(({ authorities }) => authorities?.length === 2, "both authorities");
  await bundle("ConfigMap", "roots", "nothing");
  expect(await trustMessage("SecretInvalid")).toContain("it holds no PEM certificate");
  expect((await objects.trust("alpha")).authorities).toHaveLength(2);
  await bundle("ConfigMap", "roots", second);
  await document(({ authorities }) => authorities?.join() === second, "the second alone");
});

test("a peer whose CA is missing is not admitted, and has an entry that older nodes ignore", async () => {
  const endpoints = [{ name: "main", url: "https://new.example.org" }];
  await objects.peer("newcomer", { nodeID: C, endpoints, trust: { caRef: { name: "theirs" }, minVersion: "1.0" } });
  const narrowed = await document(({ conditional }) => conditional !== undefined, "the entry with conditions");
  expect(narrowed.conditional).toMatchObject([{ nodeID: C, authorities: [], minVersion: "1.0" }]);
  expect(narrowed.entries.map(({ nodeID }) => nodeID)).not.toContain(C);
  expect(await trustMessage("SecretNotFound")).toContain("CA bundle Secret theirs is not there");
  const { ca } = await testAuthority("theirs");
  await bundle("Secret", "theirs", ca);
  const vouched = await document(({ peerAuthorities }) => peerAuthorities !== undefined, "its authority");
  expect(vouched.peerAuthorities).toEqual([ca.trim()]);
  expect(vouched.conditional?.[0]?.authorities).toHaveLength(1);
  expect(vouched.authorities).toHaveLength(1);
  await world.reason("alpha", "TrustSynced", "Synced");
  await waitUntil(
    "the pods to enforce it",
    async () => (await trustStatus())?.observedSequence === vouched.sequence,
    SOON,
  );
  const writes = await world.quiet();
  await operator.restart();
  expect(await world.quiet()).toBe(writes);
});
