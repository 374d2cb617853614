/**
 * A large file is fetched from two real nodes while one of the processes is killed.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import {
  SYNC_TIMEOUT_MS,
  type SyncNode,
  startSyncNode,
  startSyncProcess,
  stopNodes,
  untilPolicy,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MIB = 1024 ** 2;

afterEach(stopNodes);

const sentBy = (at: SyncNode) => at.metric('archivestream_sync_bytes_total{direction="sent"}');

test("two senders serve one file; after the receiver and then a sender are killed, no stored piece is fetched again", {
  tags: "full",
}, async () => {
  const a = await startSyncProcess();
  const b = await startSyncProcess();
  const c = await startSyncNode();
  const file = sampleFile({ name: "several", pages: 12, padding: randomBytes(4 * MIB) });
  for (const sender of [a, c]) {
    await sender.addPeer(b);
    await b.addPeer(sender);
    await upload(sender, file, "several.warc.gz");
  }
  await b.command("policy", "add", "copies", "--interval", "1s");
  const pieces = join(b.dataDir, "transfers", `${file.sha256}.pieces`);
  const begun = () =>
    stat(pieces).then(
      ({ blocks }) => blocks * 512 > 16 * MIB,
      () => false,
    );
  await waitUntil("some pieces", begun, { deadlineMs: SYNC_TIMEOUT_MS, everyMs: 2 });
  await b.kill();
  const kept = (await stat(pieces)).blocks * 512;
  await b.start();
  await waitUntil("more of them", async () => (await b.receivedBytes()) > 0, {
    deadlineMs: SYNC_TIMEOUT_MS,
    everyMs: 2,
  });
  await a.kill();
  await untilPolicy(b, "the file", (row) => row.held === 1 && row.peer === c.node.nodeId);
  // Pieces in flight when the receiver was killed are fetched again: one for each request.
  expect(await b.receivedBytes()).toBeLessThan(file.bytes.length - kept + 10 * MIB);
  expect(await sentBy(c)).toBeGreaterThan(0);
});
