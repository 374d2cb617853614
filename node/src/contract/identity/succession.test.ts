import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { checkPeerRecord } from "../../protocol/peer-record.ts";
import { flawOfSuccession, signSuccession } from "./succession.ts";

const key = () => generateKeyPairSync("ed25519").privateKey;

test("a succession is valid only if both keys have signed it", () => {
  const old = key();
  const fresh = key();
  const otherKey = key();
  const signed = signSuccession(old, fresh, 1_000);
  expect(flawOfSuccession(signed)).toBeUndefined();
  const stolen = signSuccession(otherKey, fresh, 1_000);
  expect(flawOfSuccession({ ...signed, old_sig: stolen.old_sig })).toContain("old identity");
  expect(flawOfSuccession({ ...signed, new_sig: signed.old_sig })).toContain("new identity");
  const moved = { ...signed.succession, old: stolen.succession.old };
  expect(flawOfSuccession({ ...signed, succession: moved })).toContain("old identity");
  expect(flawOfSuccession(signSuccession(old, old, 1_000))).toContain("itself");
});

test("a record with another node's succession is rejected", () => {
  const nowMs = Date.now();
  const signer = recordSigner(nowMs);
  const succession = signSuccession(key(), key(), nowMs);
  expect(checkPeerRecord(signer.record(1, { succession }), nowMs)).toEqual({
    refused: "its succession: it leads to another node",
  });
});
