import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { signRevocation } from "../../protocol/revocation.ts";
import { Revocations } from "./revocations.ts";

test("mass revocations of unlisted identities do not displace those of listed nodes", () => {
  const signed = () => signRevocation(generateKeyPairSync("ed25519").privateKey, 1);
  const named = signed();
  const parts = {
    changed: () => {},
    isKnown: () => true,
    isNamed: (nodeId: string) => nodeId === named.revocation.node_id,
  };
  const revocations = new Revocations(parts, 2);
  expect([signed(), signed(), signed()].map((one) => revocations.take(one))).toEqual([true, true, false]);
  expect(revocations.take(named)).toBe(true);
  expect(revocations.isRevoked(named.revocation.node_id)).toBe(true);
  expect([revocations.toRelay.length, revocations.take(signed())]).toEqual([2, false]);
});
