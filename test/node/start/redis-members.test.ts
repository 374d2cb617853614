/**
 * A primary and a read replica as processes that share a real Redis.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { storedRules } from "../../../node/src/contract/collections/collection-rules.ts";
import { DOCUMENT_FILES } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { returnCollection } from "../../testkit/clients/made-collection.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startRedis } from "../../testkit/servers/redis-server.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };

test("members share the rate limit of an address, and cached responses without withdrawn or excluded pages", async () => {
  await using redis = await startRedis({ rights: "+incr" });
  const { urlFile, caFile } = redis;
  await using members = await archiveMembers(2, { coordination: { redis: { urlFile, caFile } } });
  const content = { node: "library", peers: [], policies: [], search: { cacheMs: 600_000, timeoutMs: 10_000 } };
  const document = { sequence: 1, issuedAt: "2026-01-01T00:00:00Z", ...content, digest: documentDigest(content) };
  await writeFile(join(members.federation, DOCUMENT_FILES.federation), JSON.stringify(document));
  const [first, second] = members.places;
  if (first === undefined || second === undefined) throw new Error("there are two members");
  await using primary = new NodeArchive(await first.start());
  await using replica = new NodeArchive(await second.start());
  const kept = sampleFile({ name: "kept", pages: 1 });
  const secret = sampleFile({ name: "secret", pages: 1 });
  for (const { bytes } of [kept, secret]) expect((await primary.upload(bytes)).status).toBe(201);
  for (const member of [primary, replica]) await member.searchable(secret.sha256);

  await using atPrimary = nodeClient(first.node.url, { ca: first.node.caPem });
  await using atReplica = nodeClient(second.node.url, { ca: second.node.caPem });
  const isLimited = async () => {
    await atPrimary.call("/default/cdx?url=a");
    for (const key of (await redis.admin("KEYS", "*:count:*")).split("\n")) await redis.admin("INCRBY", key, "3000");
    return (await atReplica.call("/default/cdx?url=a")).status === 429;
  };
  await waitUntil("the requests at the primary to count at the replica", isLimited, SOON);

  const search = async (member: NodeArchive, word: string) =>
    (await member.get(`/api/v1/search?q=${word}`)).json as { readonly total: number; readonly notice?: string };
  const cached = async () => (await redis.admin("KEYS", "*:kept:*")).split("\n").filter((key) => key !== "");
  expect((await search(primary, secret.word)).total).toBe(1);
  await waitUntil("the cached response", async () => (await cached()).length === 1, SOON);
  expect((await primary.withdraw(secret.sha256)).status).toBe(204);
  const isGone = async () => (await search(replica, `${secret.word}&scope=local`)).total === 0;
  await waitUntil("the withdrawal at the replica", isGone, SOON);

  const open = { access: "Public" as const, embargoSeconds: 0, exclude: [] };
  const ruled = sampleFile({ name: "ruled", pages: 1 });
  await returnCollection(first.node, "news", open);
  await primary.upload(ruled.bytes, "news");
  await primary.searchable(ruled.sha256, "news");
  expect((await search(primary, ruled.word)).total).toBe(1);
  await waitUntil("the cached response", async () => (await cached()).length === 2, SOON);
  await returnCollection(
    first.node,
    "news",
    storedRules({ ...open, visibilityRules: ["exclude *", "allow example.net"] }),
  );
  expect((await search(primary, ruled.word)).total).toBe(0);

  // Shortly after a withdrawal, each member uses its own cache keys.
  const isShared = async () => {
    await search(primary, kept.word);
    await first.kill();
    if ((await search(replica, kept.word)).notice === undefined) return true;
    await first.start();
    return false;
  };
  await waitUntil("the replica to give the primary's response", isShared, SOON);
  expect(await search(replica, kept.word)).toMatchObject({ total: 1 });
  expect(await search(replica, ruled.word)).toMatchObject({ total: 0 });
  expect(await search(replica, secret.word)).toMatchObject({
    total: 0,
    notice: expect.stringContaining("its primary") as string,
  });
});
