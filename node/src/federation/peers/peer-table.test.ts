import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { PeerTable } from "./peer-table.ts";

test("a peer is plain only from a handshake without the feature until its upgrade", () => {
  const { nodeId, record } = recordSigner(Date.now());
  const old = record(1, { features: ["token", "mirrors"] });
  const [table, restarted] = [new PeerTable(() => true), new PeerTable(() => true)];
  expect(table.isPlain(nodeId)).toBe(false);
  table.learn(old, "proven", "gossip");
  expect(table.isPlain(nodeId)).toBe(false);
  table.learn(old, "proven", "handshake");
  expect(table.isPlain(nodeId)).toBe(true);

  restarted.restore(table.all());
  expect(restarted.isPlain(nodeId)).toBe(false);
  table.learn(record(2), "proven", "gossip");
  expect(table.isPlain(nodeId)).toBe(false);
});
