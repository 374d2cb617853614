/** Copying continues as soon as a peer is back, however long the policy would wait after a failure. */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { SYNC_TIMEOUT_MS, startSyncNode, stopNodes, untilPolicy, upload } from "../../testkit/federation/sync-nodes.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

test("a policy does not wait for the end of its backoff when the peer responds again", async () => {
  await using _nodes = { [Symbol.asyncDispose]: stopNodes };
  const [source, copier] = [await startSyncNode(), await startSyncNode()];
  await Promise.all([source.addPeer(copier), copier.addPeer(source)]);
  await upload(source, sampleFile({ name: "waiting", pages: 1 }), "waiting.warc.gz");
  await source.end();
  await copier.ask("policy-add", {
    name: "all",
    intervalSeconds: 60,
    backoff: { minSeconds: 3_600, maxSeconds: 3_600 },
  });
  const failed = await untilPolicy(copier, "the failure", (row) => row.problem !== undefined);
  expect(failed).toMatchObject({ held: null, problem: expect.stringContaining("holder-offline") as unknown });
  await world.pass("1m");

  await source.start();
  const isCopied = async () => (await copier.ask("policy-list", {}))[0]?.held === 1;
  await waitUntil("the copy", isCopied, { deadlineMs: SYNC_TIMEOUT_MS });
}, 300_000);
