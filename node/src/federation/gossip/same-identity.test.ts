import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { checkPeerRecord } from "../../protocol/peer-record.ts";
import { SameIdentity } from "./same-identity.ts";

test("a newer record that this node did not issue is reported once; an older one and its own are not", async () => {
  const startedMs = Date.now();
  const signer = recordSigner(startedMs);
  const mine = signer.record(startedMs + 10);
  const notes: (string | undefined)[] = [];
  const watch = new SameIdentity({
    own: { current: async () => mine },
    checkRecord: checkPeerRecord,
    nowMs: () => startedMs,
    logger: { error: () => {} },
    note: (message) => notes.push(message),
  });
  const receive = async (seq: number) => {
    const { record, sig } = signer.record(seq);
    watch.onOwnRecord({ node_id: signer.nodeId, record, sig });
    await new Promise((resolve) => setImmediate(resolve));
  };
  await receive(startedMs + 5);
  await receive(startedMs + 10);
  expect(notes).toEqual([]);
  await receive(startedMs + 20);
  await receive(startedMs + 30);
  expect(notes).toEqual([expect.stringContaining("another node runs with the same identity")]);
});
