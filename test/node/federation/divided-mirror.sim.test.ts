/**
 * Real nodes: the primary and the read replica of an archive show the files that only another holder keeps.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DOCUMENT_FILES } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";

const SOON = { timeout: 120_000, interval: 250 };
const NOTE = "No answer from";
const EVERYWHERE = { cdx: true, timeMap: true, calendar: true, recorded: true, replayed: true, search: true };
const NOWHERE = Object.fromEntries(Object.keys(EVERYWHERE).map((path) => [path, false]));

const sample = (name: string) => sampleFile({ name, pages: 1 });
type Sample = ReturnType<typeof sample>;

async function shownIn(client: NodeClient, { urls: [url = ""], word }: Sample) {
  const has = async (path: string, text: string) => {
    const response = await client.call(path, { headers: { accept: "text/html" } });
    return response.status === 200 && response.text.includes(text);
  };
  return {
    cdx: await has(`/news/cdx?url=${url}`, url),
    timeMap: await has(`/news/timemap/link/${url}`, url),
    calendar: await has(`/news/*/${url}`, "1 capture"),
    recorded: await has(`/news/2026id_/${url}`, word),
    replayed: await has(`/news/2026if_/${url}`, word),
    search: await has(`/api/v1/search?collection=news&timeout_ms=10000&q=${word}`, `"replay":"/news/`),
  };
}

function issue(path: string, content: object): Promise<void> {
  const named = { node: "library", ...content };
  const issued = { sequence: 1, issuedAt: "2026-01-01T00:00:00Z", digest: documentDigest(named) };
  return writeFile(path, JSON.stringify({ ...named, ...issued }));
}

test("a divided mirror and a policy with replication are complete on both members", { tags: "full" }, async () => {
  const [kept, excluded, withdrawn] = [sample("kept"), sample("excluded"), sample("withdrawn")];
  await using owner = await startArchiveNode();
  await using atOwner = new NodeArchive(owner);
  for (const { bytes } of [kept, excluded, withdrawn]) await atOwner.upload(bytes);
  const nodeID = owner.nodeId;
  // Neither the mirror nor the policy copies a file, so all that they show comes from the owner.
  const rules = { exclude: ["excluded.example.org"] };
  const mirror = { name: "news", peer: nodeID, collection: "default", divided: true, suspend: true, rules };
  const replication = { minCopies: 1, targetCopies: 1, maxCopies: 1 };
  const policy = { name: "copies", include: ["default"], intervalSeconds: 3_600, maxItemBytes: 1, replication };
  await using members = await archiveMembers(2, { mirrors: [mirror] });
  const trusted = { mode: "Public", require: "Key", entries: [{ nodeID, pins: [] }], revoked: [] };
  await issue(join(members.federation, "../trust", DOCUMENT_FILES.trust), trusted);
  const peers = [{ nodeID, endpoints: [federationUrl(owner.url)] }];
  await issue(join(members.federation, DOCUMENT_FILES.federation), { peers, policies: [policy] });
  const primary = await members.startNewPrimary();
  await addPeer(owner, primary);
  const replica = (await members.places[1]?.start()) ?? primary;
  await using first = nodeClient(primary.url, { ca: primary.caPem });
  await using second = nodeClient(replica.url, { ca: replica.caPem });

  for (const client of [first, second]) {
    for (const file of [kept, withdrawn]) await expect.poll(() => shownIn(client, file), SOON).toEqual(EVERYWHERE);
    expect(await shownIn(client, excluded)).toEqual(NOWHERE);
    const resource = async () => (await client.call(`/default/2026oe_/${kept.urls[0]}`)).text;
    await expect.poll(resource, SOON).toContain(kept.word);
  }
  await atOwner.withdraw(withdrawn.sha256);
  for (const client of [first, second]) await expect.poll(() => shownIn(client, withdrawn), SOON).toEqual(NOWHERE);

  // The cache ends with the connection, and readers learn why the page is missing.
  await owner.kill();
  const calendar = async () =>
    (await second.call(`/news/*/${kept.urls[0]}`, { headers: { accept: "text/html" } })).text;
  await expect.poll(calendar, SOON).toContain(NOTE);
  await expect.poll(() => shownIn(first, kept), SOON).toEqual(NOWHERE);
  const { json } = await first.call(`/api/v1/search?collection=news&q=${kept.word}`);
  expect(json).toMatchObject({
    totalIsLowerBound: true,
    peers: [{ node_id: nodeID, reason: expect.any(String) as string }],
  });
  await members.places[0]?.kill();
  await expect.poll(calendar, SOON).toContain(NOTE);
});
