/** Which certificate a node's pods get while `spec.tls` changes, and the Secret that it names is created, changed and deleted. */
import { X509Certificate } from "node:crypto";
import { API_VERSION, type ArchiveNode, type ArchiveNodeSpec } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { KEY_FILES } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { issueServer, makeAuthority, periodFrom } from "./certificates.ts";
import { ensureServiceKeys } from "./ensure-service-keys.ts";
import {
  decode,
  encode,
  generateIdentity,
  generateRecovery,
  readIdentity,
  recoveryPublic,
  rotateIdentity,
  type SecretData,
} from "./identity-key.ts";

const START = Date.parse("2026-11-24T00:00:00Z");
const DAY_MS = 24 * 3_600_000;
const SIGNAL = new AbortController().signal;
const identity = readIdentity("s", generateIdentity(recoveryPublic("r", generateRecovery())));

/** A cluster with Secrets, and a clock. */
function setUp() {
  const secrets = new Map<string, SecretObject>();
  let nowMs = START;
  const store = (object: SecretObject) => {
    const metadata = { ...object.metadata, uid: "u", resourceVersion: crypto.randomUUID() };
    secrets.set(keyText(metadata as ObjectKey), { ...object, metadata } as SecretObject);
    return secrets.get(keyText(metadata as ObjectKey)) as SecretObject;
  };
  let balancer: readonly string[] = [];
  const deps = {
    balancerHosts: () => balancer,
    now: () => new Date(nowMs),
    secrets: {
      read: async (key: ObjectKey) => secrets.get(keyText(key)),
      create: async (secret: object) => store(secret as SecretObject),
      patchMetadata: async () => undefined,
      cachedMetadata: (key: ObjectKey) => secrets.get(keyText(key))?.metadata,
      freshness: () => "same" as const,
      replaceData: async (secret: SecretObject, data: SecretData) =>
        store({ ...secret, data: { ...secret.data, ...data } }),
    },
  };
  const ensure = async (tls?: ArchiveNodeSpec["tls"], advertised?: string) => {
    const metadata = { namespace: "n", name: "alpha", uid: "alpha" };
    const node = {
      apiVersion: API_VERSION,
      kind: "ArchiveNode",
      metadata,
      spec: { tls, endpoint: { advertised } },
    } as ArchiveNode;
    const ensured = await ensureServiceKeys(deps, node, identity, SIGNAL);
    const served = secrets.get("n/alpha-keys")?.data ?? {};
    return { ...ensured, served, cert: decode(served, KEY_FILES.tlsCert), service: served[KEY_FILES.serviceKey] };
  };
  return {
    ensure,
    balance: (...hosts: readonly string[]) => {
      balancer = hosts;
    },
    give: (name: string, data: SecretData) => store({ metadata: { namespace: "n", name }, data } as SecretObject),
    lose: (name: string) => secrets.delete(`n/${name}`),
    pass: (days: number) => {
      nowMs += days * DAY_MS;
    },
  };
}

const authority = makeAuthority("ca", periodFrom(new Date(START), 365 * DAY_MS));

function issued(): SecretData {
  const pair = issueServer(authority, ["archive.example.org"], periodFrom(new Date(START), 365 * DAY_MS));
  return { [KEY_FILES.tlsKey]: encode(pair.key), [KEY_FILES.tlsCert]: encode(pair.certificate) };
}

const NAMED = { secretRef: { name: "mine" } };

test("the Secret of an earlier release gets the sealing key, and keeps all else", async () => {
  const { ensure, give } = setUp();
  const { served } = await ensure();
  const { [KEY_FILES.sealingKeys]: _added, ...released } = served;
  give("alpha-keys", released);
  expect((await ensure()).served).toEqual(served);
  expect(decode(served, KEY_FILES.sealingKeys)).toMatch(/^[0-9a-f]{64}\n$/);
});

test("a rotated identity has a new sealing key, followed by the earlier one", () => {
  const rotated = readIdentity("alpha-identity", rotateIdentity(identity, "next", new Date(START)));
  expect(rotated.sealingKeys).toMatch(new RegExp(`^[0-9a-f]{64}\n${identity.sealingKeys}$`));
});

test("the named certificate is served, and each one that follows it, while the service key stays", async () => {
  const { ensure, give } = setUp();
  const own = await ensure();
  expect(own.certificate.source).toBeUndefined();
  const first = issued();
  const second = issued();
  give("mine", first);
  const given = await ensure(NAMED);
  expect(given.served).toMatchObject(first);
  expect(given.certificate).toMatchObject({ source: "mine" });
  expect(given.certificate.serial).not.toBe(own.certificate.serial);
  give("mine", second);
  expect((await ensure(NAMED)).served).toMatchObject(second);
  const again = await ensure();
  expect(again.cert).not.toBe(decode(second, KEY_FILES.tlsCert));
  expect(again.service).toBe(own.service);
  expect(again.certificate.source).toBeUndefined();
});

test("a certificate that is lost or damaged is still served, also when the service key is renewed", async () => {
  const { ensure, give, lose, pass } = setUp();
  const pair = issued();
  give("mine", pair);
  const before = await ensure(NAMED);
  lose("mine");
  const lost = await ensure(NAMED);
  expect(lost.certificate.problem?.reason).toBe("SecretNotFound");
  expect(lost.certificate.problem?.message).toContain("Secret mine");
  expect(lost.service).toBe(before.service);
  pass(61);
  const renewed = await ensure(NAMED);
  expect(renewed.service).not.toBe(before.service);
  expect(renewed.served).toMatchObject(pair);
  give("mine", { ...issued(), [KEY_FILES.tlsKey]: pair[KEY_FILES.tlsKey] ?? "" });
  const damaged = await ensure(NAMED);
  expect(damaged.certificate.problem?.message).toContain("tls.crt does not match the key in tls.key");
  expect(damaged.served).toMatchObject(pair);
});

test("a node whose certificate does not exist yet starts with a self-signed one", async () => {
  const { ensure, give } = setUp();
  const waiting = await ensure({ certManager: { issuerRef: { name: "ca" } } });
  expect(waiting.cert).toContain("BEGIN CERTIFICATE");
  expect(waiting.certificate.problem?.message).toContain("kubectl describe certificate alpha-certificate");
  const pair = issued();
  give("alpha-certificate", pair);
  const given = await ensure({ certManager: { issuerRef: { name: "ca" } } });
  expect([given.served, given.service]).toEqual([expect.objectContaining(pair), waiting.service]);
});

test("the certificate includes the node's public addresses as soon as they are known, while the service key stays", async () => {
  const world = setUp();
  const first = await world.ensure();
  world.balance("203.0.113.7", "2001:db8::7");
  const balanced = await world.ensure();
  const certificate = new X509Certificate(balanced.cert);
  expect([certificate.checkIP("203.0.113.7"), certificate.checkIP("2001:db8::7")]).not.toContain(undefined);
  expect(certificate.checkHost("alpha.n.svc")).toBeDefined();
  expect(new X509Certificate(first.cert).checkIP("203.0.113.7")).toBeUndefined();
  expect(balanced.service).toBe(first.service);
  expect((await world.ensure()).cert).toBe(balanced.cert);
  const advertised = await world.ensure(undefined, "https://archive.example.org:8443");
  expect(new X509Certificate(advertised.cert).checkHost("archive.example.org")).toBeDefined();
  // Removing an address does not cause a new certificate.
  world.balance();
  expect((await world.ensure(undefined, "https://archive.example.org:8443")).cert).toBe(advertised.cert);
});
