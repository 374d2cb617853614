/** Whose certificates a node accepts while bundles change, are lost, and are read by a process that never saw them. */
import { API_VERSION, type ArchiveNode } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { DOCUMENT_FILES } from "@archivestream/node/contract";
import { beforeAll, expect, test } from "vitest";
import { makeAuthority, periodFrom } from "../../controllers/node-identity/certificates.ts";
import { type BundleObject, CaBundles } from "./ca-bundles.ts";

const NAMESPACE = "archives";
const SIGNAL = new AbortController().signal;
const authorities: string[] = [];
const authority = (index: number) => authorities[index] ?? "";

beforeAll(async () => {
  const period = periodFrom(new Date(), 24 * 3_600_000);
  for (let made = 0; made < 9; made += 1)
    authorities.push(makeAuthority(`authority ${made}`, period).certificate.trim());
});

/** A process with these Secrets in the cluster, which it watches. */
function setUp() {
  const secrets = new Map<string, BundleObject>();
  const version = (key: ObjectKey) => secrets.get(keyText(key))?.version ?? "";
  const watch = { want: () => undefined, forget: () => undefined, version, isLive: () => true };
  const store = (name: string, texts: BundleObject["texts"]) =>
    secrets.set(keyText({ namespace: NAMESPACE, name }), { version: crypto.randomUUID(), texts });
  return {
    bundles: new CaBundles({
      read: async (_kind, key) => secrets.get(keyText(key)),
      watches: { Secret: watch, ConfigMap: watch },
    }),
    remove: (name: string) => secrets.delete(keyText({ namespace: NAMESPACE, name })),
    bundle: (name: string, ...certificates: readonly string[]) => store(name, { "ca.crt": certificates.join("\n") }),
    /** The text of the node's trust document in the cluster. */
    enforced: (text: string) => store("alpha-trust", { [DOCUMENT_FILES.trust]: text }),
  };
}

function trustDocument(...names: readonly string[]): string {
  const issued = { sequence: 1, issuedAt: "2026-11-24T00:00:00Z", digest: `sha256:${"0".repeat(64)}` };
  const document = { node: "alpha", mode: "Private", require: "CA", entries: [], revoked: [], authorities: names };
  return JSON.stringify({ ...issued, ...document });
}

function node(...bundles: readonly string[]): ArchiveNode {
  const metadata = { namespace: NAMESPACE, name: "alpha", uid: "alpha" };
  const spec = { trust: { caBundleRefs: bundles.map((name) => ({ name })) } };
  return { apiVersion: API_VERSION, kind: "ArchiveNode", metadata, spec } as ArchiveNode;
}

test("an authority taken out of a bundle goes, although another bundle is lost", async () => {
  const { bundles, bundle, enforced } = setUp();
  enforced(trustDocument(authority(0), authority(1)));
  bundle("kept", authority(0));
  const of = () => bundles.of(node("lost", "kept"), [], SIGNAL);
  expect(await of()).toMatchObject({
    general: [authority(0), authority(1)].sort(),
    problem: { reason: "SecretNotFound" },
  });
  bundle("kept", authority(2));
  expect((await of()).general).toEqual([authority(1), authority(2)].sort());
});

test("a trust document that is damaged does not keep the next one from being made", async () => {
  const { bundles, enforced } = setUp();
  enforced("{");
  expect(await bundles.of(node("lost"), [], SIGNAL)).toMatchObject({ general: [], problem: {} });
});

/** As SPIRE publishes a trust domain: its X.509 authorities, and a key that signs tokens. */
function keySet(format: "spiffe" | "jwks", sequence: number, ...certificates: readonly string[]): string {
  const use = (name: string) => (format === "spiffe" ? { use: name } : {});
  const x509 = certificates.map((pem) => ({
    ...use("x509-svid"),
    kty: "EC",
    x5c: [pem.replace(/-----[^-]+-----|\s/g, "")],
  }));
  const token = { ...use("jwt-svid"), kty: "EC", kid: "a", crv: "P-256", x: "AA", y: "AA" };
  const members = format === "spiffe" ? { spiffe_sequence: sequence, spiffe_refresh_hint: 300 } : {};
  return JSON.stringify({ keys: [...x509, token], ...members }, null, 4);
}

test("a SPIFFE bundle is read in both forms that SPIRE writes, and an older or broken one changes nothing", async () => {
  const { bundles, bundle, remove } = setUp();
  const of = () => bundles.of(node("domain"), [], SIGNAL);
  bundle("domain", keySet("jwks", 0, authority(0)));
  expect(await of()).toEqual({ general: [authority(0)], byPeerRef: new Map(), problem: undefined });
  bundle("domain", keySet("spiffe", 12, authority(1), authority(2)));
  const both = [authority(1), authority(2)].sort();
  expect(await of()).toEqual({ general: both, byPeerRef: new Map(), problem: undefined });
  for (const [broken, problem] of [
    [keySet("spiffe", 11, authority(0)), "went back from 12 to 11"],
    [keySet("spiffe", 13), "none of its keys has a certificate"],
    ['{ "keys": [', "no JSON"],
    [keySet("spiffe", 13, "AAAA"), "damaged"],
    [keySet("spiffe", 11, authority(0)), "went back from 12 to 11"],
  ] as const) {
    bundle("domain", broken);
    const message = expect.stringContaining(problem) as string;
    expect(await of()).toMatchObject({ general: both, problem: { reason: "SecretInvalid", message } });
  }
  remove("domain");
  expect(await of()).toMatchObject({ general: both, problem: { reason: "SecretNotFound" } });
  bundle("domain", keySet("spiffe", 1, authority(3)));
  expect((await of()).general).toEqual([authority(3)]);
});

test("authorities of a peer that do not fit are reported", async () => {
  const { bundles, bundle } = setUp();
  bundle("partner", ...authorities.slice(1));
  expect((await bundles.of(node(), ["partner"], SIGNAL)).problem).toBeUndefined();
  bundle("partner", ...authorities);
  expect((await bundles.of(node(), ["partner"], SIGNAL)).problem?.message).toContain("partner holds 9 authorities");
});
