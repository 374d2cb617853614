/** A record relayed by a peer is accepted only if its owner signed it and it is newer than the known one. */
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { checkPeerRecord } from "../../protocol/peer-record.ts";
import { PeerTable } from "../peers/peer-table.ts";
import { RelayedRecords } from "./relayed-records.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

test("an entry without a record is ignored, however the absence is encoded", () => {
  const table = new PeerTable(() => false);
  const relayedRecords = new RelayedRecords({ table, ownNodeId: () => "own", checkRecord: checkPeerRecord });
  const peers = [undefined, null].map((record) => ({ node_id: "ab".repeat(32), record }));
  expect(relayedRecords.take("source", peers, 0)).toEqual({ learnt: 0, refused: 0, leftOut: 0 });
});

test("a forgotten peer is restored by a newer record, but not by old records from others", () => {
  const table = new PeerTable(() => false);
  const relayedRecords = new RelayedRecords({ table, ownNodeId: () => "own", checkRecord: checkPeerRecord });
  const peer = recordSigner(0);
  const relay = (seq: number, nowMs: number) => {
    const { record, sig } = peer.record(seq);
    return relayedRecords.take("source", [{ node_id: peer.nodeId, record, sig }], nowMs).learnt;
  };
  expect(relay(5, 0)).toBe(1);
  relayedRecords.addTombstone(peer.nodeId, 5, 0);
  table.forget(peer.nodeId);
  expect([relay(4, 1), relay(5, GOSSIP_LIMITS.tombstoneMs - 1), relay(6, 1)]).toEqual([0, 0, 1]);
});
