/** When a node moves to another key or another CA, and when its Secrets stay as they are. */
import { API_VERSION, type ArchiveNode } from "@archivestream/crds";
import type { CacheState } from "@archivestream/kube-runtime/client/last-responses.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { KEY_FILES } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import type { IdentityFact } from "../../model/facts.ts";
import { decode, IDENTITY_FILES, readIdentity, type SecretData } from "./identity-key.ts";
import { type OperatorAuthority, readAuthority, renewAuthority } from "./operator-ca.ts";
import { OtherAuthorities } from "./other-authorities.ts";
import { createNodeIdentityReconciler } from "./reconciler.ts";

const KEY = { namespace: "n", name: "alpha" };
const SIGNAL = new AbortController().signal;

/** A cluster with one node, whose status is as old as a test wants. */
async function setUp() {
  const secrets = new Map<string, SecretObject>();
  let nowMs = Date.parse("2026-11-24T00:00:00Z");
  let node = { apiVersion: API_VERSION, kind: "ArchiveNode", metadata: { ...KEY, uid: "a" }, spec: {} } as ArchiveNode;
  const store = (object: SecretObject) => {
    const metadata = { ...object.metadata, uid: "u", resourceVersion: crypto.randomUUID() };
    const stored = { ...object, metadata };
    secrets.set(keyText(metadata as ObjectKey), stored);
    return stored;
  };
  const said: IdentityFact[] = [];
  const newAuthority = async () => readAuthority(renewAuthority(undefined, new Date(nowMs)));
  let authority: OperatorAuthority = await newAuthority();
  const others = new OtherAuthorities(createFakeClock());
  let isRefusing = false;
  let shown: CacheState = "same";
  const reconcile = createNodeIdentityReconciler({
    balancerHosts: () => [],
    isManagedByOtherOperator: (metadata, bundle, ours) => others.shouldYield(metadata, bundle, ours),
    adminTlsWritten: (metadata) => others.replaced(metadata),
    archiveNodes: { get: () => node },
    authority: () => authority,
    watch: { want: () => {}, forget: () => {}, version: () => "", isLive: () => true },
    putIdentity: (_node, fact) => void said.push(fact),
    now: () => new Date(nowMs),
    secrets: {
      read: async (key) => secrets.get(keyText(key)),
      create: async (secret) => {
        const { metadata } = secret as SecretObject;
        return secrets.has(keyText(metadata as ObjectKey)) ? "exists" : store(secret as SecretObject);
      },
      replaceData: async (secret, data: SecretData) => {
        if (isRefusing) throw new Error("failed calling webhook");
        if (secret.immutable === true) throw new Error("field is immutable when `immutable` is set");
        return store({ ...secret, data: { ...secret.data, ...data } });
      },
      patchMetadata: async () => undefined,
      cachedMetadata: (key) => secrets.get(keyText(key))?.metadata,
      freshness: () => shown,
      forget: () => {},
    },
  });
  const identity = () => secrets.get("n/alpha-identity") as SecretObject;
  return {
    store,
    identity,
    said: () => said,
    nodeID: () => readIdentity("s", identity().data ?? {}).nodeID,
    /** A write of the spec, as the API server counts them. */
    ask: (rotation: string) => {
      const metadata = { ...node.metadata, generation: (node.metadata.generation ?? 1) + 1 };
      node = { ...node, metadata, spec: { ...node.spec, identity: { rotation } } };
    },
    shows: (nodeID: string) => {
      node = { ...node, status: { ...node.status, nodeID } } as ArchiveNode;
    },
    /** As when the operator's namespace was deleted, and the operator installed again. */
    replaceAuthority: async () => {
      authority = await newAuthority();
    },
    refuseWrites: (isOn: boolean) => {
      isRefusing = isOn;
    },
    cachesShow: (now: CacheState) => {
      shown = now;
    },
    adminTls: () => secrets.get("n/alpha-admin-tls") as SecretObject,
    hasOurAuthority: () => decode(secrets.get("n/alpha-admin-tls")?.data ?? {}, KEY_FILES.adminCa) === authority.bundle,
    reconcile: () => reconcile(KEY, SIGNAL),
    passes: (ms: number) => {
      nowMs += ms;
    },
  };
}

test("a rotation that is requested while the status still shows the previous key is carried out soon after", async () => {
  const world = await setUp();
  await world.reconcile();
  const first = world.nodeID();
  world.shows(first);
  world.ask("a");
  await world.reconcile();
  const second = world.nodeID();
  world.ask("b");
  const waits = await world.reconcile();
  expect([first === second, world.nodeID()]).toEqual([false, second]);
  world.shows(second);
  world.passes((waits as { readonly delayMs: number }).delayMs);
  expect(waits).toMatchObject({ delayMs: 5_000 });
  await world.reconcile();
  expect(world.nodeID()).not.toBe(second);
});

test("keys are renewed and the old identity stays while its Secret cannot be updated", async () => {
  const world = await setUp();
  await world.reconcile();
  const first = world.nodeID();
  world.shows(first);
  const { immutable: _none, ...free } = world.store({ ...world.identity(), immutable: true });
  world.ask("a");
  world.passes(100 * 24 * 3_600_000);
  await world.reconcile();
  expect(world.nodeID()).toBe(first);
  expect(world.said().at(-1)).toMatchObject({
    state: "present",
    nodeID: first,
    rotationRefused: expect.stringContaining("without `immutable: true`") as string,
    certificate: { notAfter: expect.stringMatching(/^2027-06-/) as string },
  });
  world.store(free);
  world.passes(60_000);
  await world.reconcile();
  expect(world.nodeID()).not.toBe(first);
  expect(world.said().at(-1)).not.toHaveProperty("rotationRefused");
});

test("a Secret of an older operator that a user has made immutable is left alone", async () => {
  const world = await setUp();
  await world.reconcile();
  const { [IDENTITY_FILES.rotation]: _rotation, ...data } = world.identity().data ?? {};
  const old = world.store({ ...world.identity(), data, immutable: true });
  world.passes(100 * 24 * 3_600_000);
  await world.reconcile();
  expect(world.identity()).toBe(old);
});

test("a new CA replaces the one before it after writes that failed", async () => {
  const world = await setUp();
  await world.reconcile();
  world.passes(1_000);
  await world.replaceAuthority();
  world.refuseWrites(true);
  for (let attempt = 0; attempt < 5; attempt++) await expect(world.reconcile()).rejects.toThrow("webhook");
  world.refuseWrites(false);
  await world.reconcile();
  expect(world.hasOurAuthority()).toBe(true);
});

test("an older CA that keeps being restored is left in place", async () => {
  const world = await setUp();
  await world.reconcile();
  const ofOther = world.adminTls();
  world.passes(1_000);
  await world.replaceAuthority();
  world.cachesShow("changed");
  const replaced: boolean[] = [];
  for (let round = 0; round < 3; round++) {
    world.store(ofOther);
    await world.reconcile();
    replaced.push(world.hasOurAuthority());
  }
  expect(replaced).toEqual([true, true, false]);
});
