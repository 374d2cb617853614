/**
 * Real nodes: the read replica of an index archive searches its index-only mirror, and replays through the primary.
 * The replica of a mirror without full text says that its results lack the mirror.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DOCUMENT_FILES } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";

const SOON = { timeout: 120_000, interval: 250 };

function issue(path: string, content: object): Promise<void> {
  const named = { node: "library", ...content };
  const issued = { sequence: 1, issuedAt: "2026-01-01T00:00:00Z", digest: documentDigest(named) };
  return writeFile(path, JSON.stringify({ ...named, ...issued }));
}

const KINDS = [
  { kind: "the index", setting: { indexOnly: true } },
  { kind: "no index of a mirror without full text", setting: { fullText: false } },
];

test.for(KINDS)("a read replica has $kind, also without its primary", { tags: "full" }, async ({ setting }) => {
  const { bytes, urls, word } = sampleFile({ name: "indexed", pages: 1 });
  const [url = ""] = urls;
  await using owner = await startTestNode();
  await using atOwner = new NodeArchive(owner);
  await atOwner.upload(bytes);
  const nodeID = owner.nodeId;
  const mirror = { name: "news", peer: nodeID, collection: "default", ...setting };
  await using members = await archiveMembers(2, { mirrors: [mirror] });
  const trusted = { mode: "Public", require: "Key", entries: [{ nodeID, pins: [] }], revoked: [] };
  await issue(join(members.federation, "../trust", DOCUMENT_FILES.trust), trusted);
  const peers = [{ nodeID, endpoints: [federationUrl(owner.url)] }];
  await issue(join(members.federation, DOCUMENT_FILES.federation), { peers, policies: [] });
  const primary = await members.startNewPrimary();
  await addPeer(owner, primary);
  const replica = (await members.places[1]?.start()) ?? primary;
  await using client = nodeClient(replica.url, { ca: replica.caPem });
  const textOf = (path: string) => async () => (await client.call(path)).text;
  const search = textOf(`/api/v1/search?collection=news&scope=local&q=${word}`);
  const result = "indexOnly" in setting ? url : '"unindexed":[{"value":"news"';

  await expect.poll(search, SOON).toContain(result);
  await expect.poll(textOf(`/news/2030id_/${url}`), SOON).toContain(word);
  await members.places[0]?.kill();
  await expect.poll(search, SOON).toContain(result);
});
