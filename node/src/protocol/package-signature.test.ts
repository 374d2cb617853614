import { createPublicKey, generateKeyPairSync, webcrypto } from "node:crypto";
import { expect, test } from "vitest";
import { signDelegation } from "../contract/identity/delegation.ts";
import { checkPackage, packageOwner, signPackage } from "./package-signature.ts";

const DAY_MS = 24 * 3_600_000;
const HASH = `sha256:${"ab".repeat(32)}`;
const created = new Date("2026-12-01T00:00:00Z");
const period = { notBefore: created.getTime() - DAY_MS, notAfter: created.getTime() + DAY_MS };

function signerOf() {
  const identity = generateKeyPairSync("ed25519").privateKey;
  const serviceKey = generateKeyPairSync("ed25519").privateKey;
  return { serviceKey, delegation: signDelegation(identity, createPublicKey(serviceKey), period) };
}
const signer = signerOf();
const signed = signPackage({ hash: HASH, created, software: "test" }, signer);

test("a signed package names the node whose key signed it", () => {
  const { node_id: nodeId } = signer.delegation.delegation;
  expect(checkPackage(signed, { hash: HASH, signer: packageOwner(signer) })).toEqual({
    isValid: true,
    created: "2026-12-01T00:00:00.000Z",
    publicKey: signed.publicKey,
    nodeId,
  });
  // The key is stable, so that users can compare it with earlier packages.
  expect(signPackage({ hash: HASH, created, software: "test" }, { ...signer }).publicKey).toBe(signed.publicKey);
});

test("other programs accept the signature, which they check as the specification of WACZ says", async () => {
  const { subtle } = webcrypto;
  const algorithm = { name: "ECDSA", namedCurve: "P-384" };
  const bytes = (text = "") => Buffer.from(text, "base64");
  const key = await subtle.importKey("spki", bytes(signed.publicKey), algorithm, true, ["verify"]);
  const check = { name: "ECDSA", hash: "SHA-256" };
  expect(await subtle.verify(check, key, bytes(signed.signature), Buffer.from(signed.hash))).toBe(true);
});

test("a package cannot be attributed to another archive", () => {
  const other = packageOwner(signerOf());
  const keyOfOther = { ...other, public_key: signed.publicKey };
  for (const claimed of [other, keyOfOther, undefined, "signer"]) {
    expect(checkPackage(signed, { hash: HASH, signer: claimed })).not.toHaveProperty("nodeId");
  }
  const late = signPackage({ hash: HASH, created: new Date("2027-12-01"), software: "test" }, signer);
  expect(checkPackage(late, { hash: HASH, signer: packageOwner(signer) })).not.toHaveProperty("nodeId");
});

test("a package that was changed, and a malformed signature, are not valid", () => {
  const changed = `sha256:${"cd".repeat(32)}`;
  expect(checkPackage(signed, { hash: changed, signer: undefined })).toMatchObject({
    isValid: false,
    reason: "datapackage.json was changed after it was signed",
  });
  for (const flaw of [
    { hash: changed },
    { signature: "AAAA" },
    { publicKey: "AAAA" },
    { publicKey: undefined },
    {
      publicKey: undefined,
      domain: "example.org",
      domainCert: "-----BEGIN CERTIFICATE-----AA-----END CERTIFICATE-----",
    },
    { created: 5 },
  ]) {
    expect(checkPackage({ ...signed, ...flaw }, { hash: flaw.hash ?? HASH, signer: undefined })).toMatchObject({
      isValid: false,
    });
  }
});
