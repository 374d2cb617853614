import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { signSuccession } from "../../contract/identity/succession.ts";
import { firstFederationDocument, firstTrustDocument } from "../identity/first-documents.ts";
import { PeerTable } from "./peer-table.ts";
import { Successions, type SuccessionsParts } from "./successions.ts";
import { admission } from "./trust.ts";

const NOW_MS = Date.UTC(2026, 11, 1);

/** A record of a node that had the identity of `oldKey` before. */
function moveFrom(oldKey = generateKeyPairSync("ed25519").privateKey) {
  const signer = recordSigner(NOW_MS);
  const succession = signSuccession(oldKey, signer.identityKey, NOW_MS);
  return { old: succession.succession.old, signed: signer.record(1, { succession }), nodeId: signer.nodeId };
}

function follower(parts: Partial<SuccessionsParts> & Pick<SuccessionsParts, "table">): Successions {
  return new Successions({
    isWritten: () => true,
    isRevoked: () => false,
    keep: () => {},
    moved: () => {},
    own: () => [],
    ...parts,
  });
}

test("a node that a document trusts, dials or revokes is followed to its new id, and the old id is refused", () => {
  const table = new PeerTable(() => true);
  const { old, signed, nodeId } = moveFrom();
  const revoked = new Set<string>();
  const successions = follower({ table, isWritten: (id) => id === old, isRevoked: (id) => revoked.has(id) });
  const trust = {
    ...firstTrustDocument("n", new Date(NOW_MS)),
    entries: [{ nodeID: old, pins: [], source: "FederationPeer/x" }],
  } as never;
  const copying = [{ name: "copies", peers: [old], intervalSeconds: 60 }];
  const federation = {
    ...firstFederationDocument("n", new Date(NOW_MS)),
    peers: [{ nodeID: old, endpoints: [] }],
    policies: copying,
    dryRuns: copying,
    announcements: copying,
  };
  expect(successions.trust(trust)).toBe(trust);
  const announced: (string | undefined)[] = [];
  successions.onChange(() => announced.push(successions.federation(federation)?.peers[0]?.nodeID));
  table.learn(signed, "proven", "handshake");
  expect(announced).toEqual([nodeId]);
  expect(admission(successions.trust(trust), nodeId, NOW_MS).kind).toBe("trusted");
  expect(admission(successions.trust(trust), old, NOW_MS)).toMatchObject({ kind: "refused" });
  const { peers, policies, dryRuns, announcements } = successions.federation(federation) ?? {};
  expect(peers).toEqual([{ nodeID: nodeId, endpoints: [] }]);
  const followed = [{ ...copying[0], peers: [nodeId] }];
  expect([policies, dryRuns, announcements]).toEqual([followed, followed, followed]);
  expect(successions.writtenAs(nodeId, (id) => id === old)).toBe(old);
  // When the owner revokes the old id, the trust inherited from it ends.
  revoked.add(old);
  successions.reconsider();
  expect(admission(successions.trust(trust), nodeId, NOW_MS).kind).toBe("pending");
  expect(admission(successions.trust(trust), old, NOW_MS).kind).toBe("refused");
});

test("moves of nodes that no document names are not remembered, until one does", () => {
  const table = new PeerTable(() => true);
  const known = moveFrom();
  const unknownPeer = moveFrom();
  const written = new Set([known.old]);
  const successions = follower({ table, isWritten: (id) => written.has(id) });
  for (const { signed } of [known, unknownPeer]) table.learn(signed, "proven", "gossip");
  expect([known, unknownPeer].map(({ old }) => successions.current(old))).toEqual([known.nodeId, unknownPeer.old]);
  written.add(unknownPeer.old);
  successions.reconsider();
  expect(successions.current(unknownPeer.old)).toBe(unknownPeer.nodeId);
});

test("the first successor is kept even if another is presented later", () => {
  const table = new PeerTable(() => true);
  const successions = follower({ table });
  const stolen = generateKeyPairSync("ed25519").privateKey;
  const first = moveFrom(stolen);
  const second = moveFrom(stolen);
  table.learn(first.signed, "proven", "handshake");
  table.learn(second.signed, "proven", "handshake");
  expect(successions.current(first.old)).toBe(first.nodeId);
});

test("this node's former id leads to its present one, which a revocation of the former does not affect", () => {
  const { identityKey, nodeId } = recordSigner(NOW_MS);
  const move = signSuccession(generateKeyPairSync("ed25519").privateKey, identityKey, NOW_MS);
  const { old } = move.succession;
  const successions = follower({ table: new PeerTable(() => true), own: () => [move] });
  expect(successions.current(old)).toBe(nodeId);
  expect(successions.trust({ ...firstTrustDocument("n", new Date(NOW_MS)), revoked: [old] })?.revoked).toEqual([old]);
});
