import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import type { TrustDocument } from "../../contract/documents/documents.ts";
import { firstFederationDocument, firstTrustDocument } from "../identity/first-documents.ts";
import { PeerTable } from "../peers/peer-table.ts";
import { Trust } from "../peers/trust.ts";
import { SettledMembers } from "./settled-members.ts";

const NOW = new Date("2026-12-01T00:00:00Z");
const reached = recordSigner(NOW.getTime());
const relayed = recordSigner(NOW.getTime());
const OPEN = firstTrustDocument("n", NOW, "Public");

function following(first: TrustDocument) {
  const now = { trust: first, federation: firstFederationDocument("n", NOW), ownNodeId: "own", ms: NOW.getTime() };
  const table = new PeerTable(() => false);
  const trust = new Trust(
    () => now.trust,
    () => now.ownNodeId,
    () => now.ms,
  );
  const settled = new SettledMembers({
    table,
    documents: () => now,
    ownNodeId: () => now.ownNodeId,
    mayDial: (nodeId) => trust.mayDial(nodeId),
  });
  return { now, table, members: () => settled.current };
}

test("the set stays the same until a peer, a document or the node's own identity changes", () => {
  const { now, table, members } = following(OPEN);
  const none = members();
  expect([none.size, members()]).toEqual([0, none]);
  table.restore([{ ...unreached, nodeId: reached.nodeId, signed: reached.record(1) }]);
  expect([...members()]).toEqual([reached.nodeId]);
  table.learn(relayed.record(1), "proven", "gossip");
  const both = members();
  expect([...both]).toEqual([reached.nodeId, relayed.nodeId]);
  table.worked(relayed.nodeId, "https://heard.example");
  expect(members()).toBe(both);
  now.trust = { ...OPEN, revoked: [reached.nodeId] };
  expect([...members()]).toEqual([relayed.nodeId]);
  now.ownNodeId = relayed.nodeId;
  expect([...members()]).toEqual([]);
  now.ownNodeId = "own";
  now.trust = OPEN;
  const suspended = { nodeID: reached.nodeId, endpoints: ["https://met.example"], suspend: true };
  now.federation = { ...now.federation, peers: [suspended] };
  expect([...members()]).toEqual([relayed.nodeId]);
  table.forget(relayed.nodeId);
  expect([...members()]).toEqual([]);
});

test("a peer is removed when its trust expires", () => {
  const entry = { nodeID: reached.nodeId, pins: [], notAfter: new Date(NOW.getTime() + 1_000).toISOString() };
  const { now, table, members } = following({ ...OPEN, entries: [entry] });
  table.learn(reached.record(1), "proven", "gossip");
  expect([...members()]).toEqual([reached.nodeId]);
  now.ms += 1_000;
  expect([...members()]).toEqual([]);
});

const unreached = { lastWorked: undefined, level: "proven", failure: undefined, source: "gossip" } as const;
