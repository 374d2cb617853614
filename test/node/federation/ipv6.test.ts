/**
 * Archives without an IPv4 address.
 *
 * @module-tag system
 */
import { afterEach, expect, test } from "vitest";
import { DEFAULT_COLLECTION, NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { type SyncNode, startSyncNode, stopNodes, untilCopied } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";

afterEach(stopNodes);

interface Six {
  readonly at: SyncNode;
  readonly url: string;
}

async function six(): Promise<Six> {
  const address = `[::1]:${await freePort()}`;
  return { at: await startSyncNode(["--listen", address]), url: `https://${address}` };
}

test("peers are found at IPv6 addresses, and their files are copied", async () => {
  const [one, other] = await Promise.all([six(), six()]);
  await one.at.addPeer(other.at, other.url);
  await other.at.addPeer(one.at, one.url);
  const file = sampleFile({ name: "sixes", pages: 1 });
  await using archive = new NodeArchive({ ...one.at.node, url: one.url });
  expect((await archive.upload(file.bytes, DEFAULT_COLLECTION, "?filename=sixes.warc.gz")).status).toBe(201);
  await other.at.command("policy", "add", "copies", "--peer", one.at.node.nodeId, "--interval", "1s");
  await untilCopied(other.at, 1);
  expect(JSON.stringify(await other.at.ask("peer-list", {}))).toContain(one.url);
});
