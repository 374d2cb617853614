/** Statements that are sent along with peer lists, and how this node handles them. */
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { isSuspicionSigned, signSuspicion } from "../../protocol/suspicion.ts";
import { PeerTable } from "../peers/peer-table.ts";
import { Piggyback, type PiggybackParts } from "./piggyback.ts";

test("departures are relayed only for peers that this node has reached", () => {
  const table = new PeerTable(() => false);
  const piggyback = new Piggyback({
    table,
    clock: { nowMs: () => 0 },
    ownNodeId: () => "own",
  } as unknown as PiggybackParts);
  const [verified, madeUp] = [recordSigner(0), recordSigner(0)].map((signer) => signer.record(1, { leaving: true }));
  for (const [signed, level] of [
    [verified, "verified"],
    [madeUp, "proven"],
  ] as const) {
    if (signed === undefined) throw new Error("no record");
    table.learn(signed, level, "gossip");
    piggyback.departed(signed);
  }
  expect(piggyback.departures).toEqual([verified]);
});

test("a suspicion that others have is counted once, and refuted when it is about this node", () => {
  const own = recordSigner(0);
  const peer = recordSigner(0);
  const other = recordSigner(0);
  const table = new PeerTable(() => false);
  for (const signer of [peer, other]) table.learn(signer.record(1), "verified", "handshake");
  const counted: string[] = [];
  const refuted: number[] = [];
  const piggyback = new Piggyback({
    table,
    clock: { nowMs: () => 0, epochMs: () => 0 } as PiggybackParts["clock"],
    isMember: () => true,
    ownNodeId: () => own.nodeId,
    serviceKey: () => own.serviceKey,
    ownIncarnation: () => 4,
    refute: (incarnation) => refuted.push(incarnation),
    isSigned: isSuspicionSigned,
    suspected: (kind) => counted.push(kind),
  });
  const about = (nodeId: string, incarnation: number) =>
    signSuspicion({ about: nodeId, incarnation, by: peer.nodeId, at: 1 }, peer.serviceKey);
  const said = [about(own.nodeId, 4), about(other.nodeId, 0)];
  expect([piggyback.receive(said), piggyback.receive(said)]).toEqual([[other.nodeId], []]);
  piggyback.suspect(other.nodeId);
  expect([counted, refuted]).toEqual([["refuted", "heard", "made"], [4]]);
});
