/**
 * All nodes learn of a revocation soon after one node has received it.
 *
 * @module-tag system
 */
import { generateKeyPairSync } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { signRevocation } from "../../node/src/protocol/revocation.ts";
import { testSeed } from "../testkit/seeded-random.ts";
import { Federation, type SimulatedNode } from "./federation.ts";

test("a revocation reaches all nodes within 90 seconds; a forged one, or one of an unknown node, reaches none", async () => {
  const federation = new Federation({ nodes: 12, seed: testSeed(), loss: 0.2 });
  federation.start();
  await delay(30_000);
  const [first, revoked] = federation.nodes as [SimulatedNode, SimulatedNode];
  const signed = signRevocation(revoked.signer.identityKey, Date.now());
  const ofUnknownPeer = signRevocation(generateKeyPairSync("ed25519").privateKey, Date.now());
  const forged = { ...signed, sig: ofUnknownPeer.sig };
  const hear = (revocation: typeof signed) => first.gossip.receive("nobody", { peers: [], revocations: [revocation] });
  hear(forged);
  hear(ofUnknownPeer);
  expect(first.revocations.toRelay).toEqual([]);
  hear(signed);
  await delay(90_000);
  const knowing = federation.nodes.filter(({ revocations }) => revocations.toRelay.length === 1);
  // It receives its own revocation from others and ignores it: a node is never its own peer.
  expect(knowing.length).toBeGreaterThanOrEqual(11);
  await federation.stop();
}, 600_000);
