/** A node and a peer that has only the five calls of the original protocol. */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { addPeer, peersOf } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type PlainClient, type PlainPeer, plainPeer } from "../../testkit/federation/plain-peer.ts";

const [ours, theirs] = [sampleFile({ name: "ours", pages: 1 }), sampleFile({ name: "theirs", pages: 1 })];
const SOON = { timeout: 30_000 };
const cleanUp = new AsyncDisposableStack();
let archive: MirrorArchive;
let peer: PlainPeer;
let stranger: PlainPeer;
let client: PlainClient;

beforeAll(async () => {
  ({ archive } = await MirrorArchive.startPublic(cleanUp, "archive"));
  await archive.upload("default", ours);
  [peer, stranger] = [cleanUp.use(await plainPeer([theirs])), cleanUp.use(await plainPeer())];
  peer.known.push(...stranger.known);
  await addPeer(archive.node, { url: peer.endpoint, nodeId: peer.nodeId });
  client = cleanUp.use(peer.clientOf(archive.node.url));
  await client.handshake();
  await archive.api.searchable(ours.sha256);
});
afterAll(() => cleanUp.disposeAsync());

async function federatedSearch(query: string): Promise<readonly string[]> {
  const { json } = await archive.api.get(`/api/v1/search?q=${encodeURIComponent(query)}&timeout_ms=5000`);
  return (json as FederatedResponse).hits.map(({ url }) => url);
}

test("with the short handshake alone, a peer lists, searches and downloads what is public", async () => {
  using anonymous = stranger.clientOf(archive.node.url);
  expect(await anonymous.shortHandshake()).toMatchObject({
    status: "accepted",
    challenge: expect.any(String) as string,
  });
  expect(await anonymous.peers()).toContainEqual(expect.objectContaining({ node_id: archive.id, version: "1.0" }));
  expect(await anonymous.search(ours.word)).toEqual(ours.urls);
  expect(await anonymous.blob(ours.sha256)).toEqual(ours.bytes);
  expect(await anonymous.sync([theirs.sha256])).toEqual([]);
});

test("each searches the other", async () => {
  expect(await client.search(ours.word)).toEqual(ours.urls);
  await expect.poll(() => federatedSearch(theirs.word), SOON).toEqual(theirs.urls);
  expect(await federatedSearch(`"${theirs.word}"`)).toEqual(theirs.urls);
  expect(peer.queries.at(-1)).toBe(`"${theirs.word}"`);
});

test("each copies the files that the other announces", async () => {
  await archive.place.ask("policy-add", {
    name: "both",
    peers: [peer.nodeId],
    direction: "Both",
    intervalSeconds: 3_600,
  });
  await expect.poll(() => [...peer.wanted], SOON).toEqual([ours.sha256]);
  expect(await client.blob(ours.sha256)).toEqual(ours.bytes);

  await expect.poll(() => client.sync([ours.sha256, theirs.sha256]), SOON).toEqual([theirs.sha256]);
  await expect.poll(() => archive.stores(theirs), SOON).toBe(true);
  await archive.untilShown("default", theirs.urls[0]);
});

test("the node learns of a peer from the plain peer's list, and passes both on", async () => {
  const ids = [peer.nodeId, stranger.nodeId];
  await expect
    .poll(async () => (await peersOf(archive.node)).map(({ node_id }) => node_id), SOON)
    .toEqual(expect.arrayContaining(ids));
  await expect
    .poll(async () => (await client.peers()).map(({ node_id }) => node_id), SOON)
    .toEqual(expect.arrayContaining(ids));
});

test("it gets neither the record nor the files of a collection that names it as a custodian", async () => {
  const secret = sampleFile({ name: "secret", pages: 1 });
  await archive.declare({ name: "dark", access: "Private", custodians: [peer.nodeId] });
  await archive.upload("dark", secret);
  expect((await client.send(`/blob/${secret.sha256}`)).status).toBe(404);
  const { status, bytes } = await client.send(`/mirrors/record?owner=${archive.id}&collection=dark`);
  expect([status, JSON.parse(bytes.toString())]).toMatchObject([426, { code: "version-unsupported" }]);
});
