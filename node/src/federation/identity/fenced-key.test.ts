import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { DOMAINS } from "../../contract/cryptography/domains.ts";
import { isSignedBy, signValue } from "../../contract/cryptography/signature.ts";
import { FenceError, NO_FENCE } from "../../platform/lifecycle/write-fence.ts";
import { fenceKey } from "./fenced-key.ts";

test("the key of an unconfirmed primary signs handshakes, but no records or promises", () => {
  const { privateKey, publicKey } = generateKeyPairSync("ed25519");
  const check = () => {
    throw new FenceError("NOT_CONFIRMED", {});
  };
  fenceKey(privateKey, { ...NO_FENCE, check });
  for (const domain of [DOMAINS.collectionRecord, DOMAINS.receipt, DOMAINS.groupList, DOMAINS.campaign])
    expect(() => signValue(domain, {}, privateKey)).toThrow("may have been replaced");
  const { handshakeProof } = DOMAINS;
  expect(isSignedBy(handshakeProof, {}, signValue(handshakeProof, {}, privateKey), publicKey)).toBe(true);
});
