/**
 * Ed25519 signatures of a domain followed by a JSON value in its RFC 8785 form. Everything that ASFP signs as JSON is
 * signed like this.
 */
import { createPublicKey, type KeyObject, sign, verify } from "node:crypto";
import { canonicalJson } from "./canonical-json.ts";
import type { Domain } from "./domains.ts";

function signedBytes(domain: Domain, value: unknown): Buffer {
  return Buffer.from(domain + canonicalJson(value), "utf8");
}

const guards = new WeakMap<KeyObject, (domain: Domain) => void>();

/** @param guard - runs before each signature with this key object, and throws to prevent it */
export function guardKey(key: KeyObject, guard: (domain: Domain) => void): void {
  guards.set(key, guard);
}

/** @returns the signature, base64url @throws what the key's guard throws */
export function signValue(domain: Domain, value: unknown, key: KeyObject): string {
  guards.get(key)?.(domain);
  return sign(null, signedBytes(domain, value), key).toString("base64url");
}

/** @param sig - base64url */
export function isSignedBy(domain: Domain, value: unknown, sig: string, key: KeyObject): boolean {
  return verify(null, signedBytes(domain, value), key, Buffer.from(sig, "base64url"));
}

/** Parses an Ed25519 public key from SPKI DER. Returns `undefined` for anything else. */
export function ed25519Key(spki: Uint8Array): KeyObject | undefined {
  try {
    const key = createPublicKey({ key: Buffer.from(spki), format: "der", type: "spki" });
    return key.asymmetricKeyType === "ed25519" ? key : undefined;
  } catch {
    return undefined;
  }
}
