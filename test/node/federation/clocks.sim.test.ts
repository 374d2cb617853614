/**
 * Nodes with wrong clocks sync and gossip like any other node.
 *
 * @module-tag system
 */
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type SyncNode, startSyncNode, stopNodes, untilCopied, upload } from "../../testkit/federation/sync-nodes.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const EXCHANGED = ["changed", "unchanged"];

afterEach(stopNodes);

async function copiesAndExchanges(holder: SyncNode, aheadMs: number): Promise<void> {
  const wrong = await startSyncNode([], {}, (node) => world.setClockOffset(node, `${aheadMs / 1_000}s`));
  await holder.addPeer(wrong);
  await wrong.addPeer(holder);
  await wrong.command("policy", "add", "copies", "--peer", holder.node.nodeId, "--interval", "1s");
  await untilCopied(wrong, 1);
  const pulls = (result: string) => wrong.metric(`archivestream_gossip_pulls_total{result="${result}"}`);
  const areExchanged = async () => (await Promise.all(EXCHANGED.map(pulls))).some((count) => count > 0);
  await waitUntil(`news to be exchanged by a clock that is ahead by ${aheadMs} ms`, areExchanged, {
    deadlineMs: 2 * MINUTE_MS,
  });
  expect(await pulls("refused")).toBe(0);
}

test("nodes that are minutes or a day behind or ahead sync and gossip with a peer", async () => {
  const holder = await startSyncNode();
  await upload(holder, sampleFile({ name: "clocks", pages: 1 }), "clocks.warc.gz");
  const wrong = [-DAY_MS, -10 * MINUTE_MS, 10 * MINUTE_MS, DAY_MS];
  await Promise.all(wrong.map((aheadMs) => copiesAndExchanges(holder, aheadMs)));
});
