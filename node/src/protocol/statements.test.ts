/** Suspicions and revocations are relayed verbatim in every exchange, so an oversized one would break them all. */
import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { signValue } from "../contract/cryptography/signature.ts";
import { isRevocationSigned, signRevocation } from "./revocation.ts";
import { isSuspicionSigned, signSuspicion } from "./suspicion.ts";

const { privateKey, publicKey } = generateKeyPairSync("ed25519");
const suspicion = { about: "ab".repeat(32), incarnation: 0, by: "cd".repeat(32), at: 1 };

test("unknown signed fields are accepted as long as they are short", () => {
  const { revocation } = signRevocation(privateKey, 1);
  for (const [note, isTaken] of [
    ["moved", true],
    ["x".repeat(300_000), false],
  ] as const) {
    const longer = { ...revocation, note };
    const signed = { revocation: longer, sig: signValue(DOMAINS.revocation, longer, privateKey) };
    expect(isRevocationSigned(signed)).toBe(isTaken);
    const said = { ...suspicion, note };
    expect(isSuspicionSigned(signSuspicion(said, privateKey), publicKey)).toBe(isTaken);
  }
});

test("unsigned fields cannot make a statement exceed its size limit", () => {
  const around = { note: "x".repeat(300_000) };
  expect(isRevocationSigned({ ...signRevocation(privateKey, 1), ...around })).toBe(false);
  expect(isSuspicionSigned({ ...signSuspicion(suspicion, privateKey), ...around }, publicKey)).toBe(false);
});

test("a lone surrogate makes a statement invalid without throwing", () => {
  const said = { ...suspicion, note: "\ud800" };
  expect(isSuspicionSigned({ suspicion: said, sig: "AAAA" }, publicKey)).toBe(false);
});
