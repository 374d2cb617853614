import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { signDelegation } from "../contract/identity/delegation.ts";
import { nodeIdOf } from "../contract/identity/node-id.ts";
import { sameId } from "../contract/identity/present-id.ts";
import { handoverBetween, isStanding, type SignedHandover, signHandover } from "./collection-handover.ts";

const NOW = 1_764_000_000_000;

function archive(collection: string) {
  const [identity, service] = [generateKeyPairSync("ed25519").privateKey, generateKeyPairSync("ed25519")];
  const delegation = signDelegation(identity, service.publicKey, { notBefore: NOW, notAfter: NOW + 86_400_000 });
  return { ref: { owner: nodeIdOf(createPublicKey(identity)), collection }, delegation, key: service.privateKey };
}

const [a, b, c] = [archive("news"), archive("town-news"), archive("news")];
type Archive = typeof a;

const handOver = (from: Archive, to: Archive, step: number, by = from) =>
  signHandover({ ...from.ref, version: NOW + step, delegation: by.delegation, to: to.ref }, by.key);
const between = (chain: readonly SignedHandover[], from: Archive, to: Archive) =>
  handoverBetween(chain, { from: from.ref, to: to.ref }, sameId, NOW);

test("handovers lead from each former owner to the present one", () => {
  const chain = [handOver(a, b, 1), handOver(b, c, 2)];
  expect([between(chain, a, c), between(chain, b, c)]).toEqual(chain);
  expect(between(chain, a, b)).toBeUndefined();
  expect(between([handOver(a, b, 1), handOver(b, a, 2)], a, a)).toBeUndefined();
});

test("a handover that another archive has signed, a gap, and an earlier one out of order lead nowhere", () => {
  expect(between([handOver(a, b, 1, b)], a, b)).toBeUndefined();
  expect(between([handOver(a, b, 1)], a, c)).toBeUndefined();
  expect(between([handOver(a, b, 2), handOver(b, c, 1)], a, c)).toBeUndefined();
});

test("a handover ends when its signer, or the successor of its key, signs as the owner again", () => {
  const signed = handOver(a, b, 1);
  const { owner } = a.ref;
  const offer = { to: b.ref.owner, since: NOW, signed };
  expect(isStanding(signed, { owner, version: NOW }, sameId)).toBe(true);
  expect(isStanding(signed, { owner, version: NOW + 2, offer }, sameId)).toBe(true);
  expect(isStanding(signed, { owner, version: NOW + 2 }, sameId)).toBe(false);
  const moved = (nodeId: string) => (nodeId === owner ? c.ref.owner : nodeId);
  expect(isStanding(signed, { owner: c.ref.owner, version: NOW }, moved)).toBe(false);
});
