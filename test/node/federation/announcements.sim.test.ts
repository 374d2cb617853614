/**
 * An archive announces new files to a peer whose next poll is an hour away.
 *
 * @module-tag system
 */
import { createHash } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  eventually,
  puller,
  serveToPeers,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";

const ANNOUNCER = "a".repeat(64);
const RECEIVER = "b".repeat(64);
/** The node id under which the receiver knows the announcer's session. */
const ANNOUNCER_SEEN = createHash("sha256").update(`trusted${ANNOUNCER}`).digest("hex");
const HOURLY = { name: "copies", intervalSeconds: 3_600 };

afterEach(stopArchives);

test("a peer fetches an announced file immediately; the announcer reports whom it notified", async () => {
  const urls = new Map<string, string>();
  const address = (nodeId: string) => urls.get(nodeId);
  const announcer = await puller({
    address,
    nodeId: ANNOUNCER,
    peers: [RECEIVER],
    policies: [],
    announcements: [{ ...HOURLY, name: "told" }],
  });
  urls.set(ANNOUNCER_SEEN, (await serveToPeers(announcer)).url);
  const receiver = await puller({ address, nodeId: RECEIVER, peers: [ANNOUNCER_SEEN], policies: [HOURLY] });
  await untilPolicyLine(receiver, ({ wanted }) => wanted === 0);
  const told = () => announcer.sync.policies().policies[0]?.targets[0];
  await eventually("a failed announcement", () => told()?.state === "Failed");
  urls.set(RECEIVER, (await serveToPeers(receiver)).url);
  await eventually("the peer to be notified", () => told()?.state === "Synced");
  await storeFile(announcer.archive, "default", sampleFile({ name: "news", pages: 1 }).bytes);
  await untilPolicyLine(receiver, ({ held }) => held === 1);
  expect(await announcer.registry.metrics()).toContain("archivestream_sync_announced_files_total 1");
  expect(announcer.sync.policies().policies.map(({ name }) => name)).toEqual(["told"]);
});
