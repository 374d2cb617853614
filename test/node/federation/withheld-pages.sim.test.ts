/**
 * Two real nodes: what an archive withdrew, excluded or restricted is not served from the copy of a peer.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../../../node/src/contract/config/config-schema.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { SYNC_TIMEOUT_MS, startSyncNode, stopNodes, upload } from "../../testkit/federation/sync-nodes.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const SOON = { timeout: SYNC_TIMEOUT_MS, interval: 250 };
const SERVED = { capture: 200, hits: 1 };
const WITHHELD = { capture: 404, hits: 0 };

afterEach(stopNodes);

test("withdrawn, excluded, private and embargoed pages are neither captures nor search results", async () => {
  const sample = (name: string) => sampleFile({ name, pages: 1 });
  const file = sample("file");
  const page = sample("page");
  const excluded = sample("excluded");
  const other = sample("other");
  // More pages than a peer sends hits.
  const closed = sampleFile({ name: "closed", pages: 200 });
  const late = sample("late");
  await using dir = await tempDir("withheld-pages");
  const config = join(dir.path, "config.json");
  const collections = [
    { name: "default", access: "Public", embargoSeconds: 0, exclude: ["excluded.example.org"] },
    { name: "late", access: "Public", embargo: "100 years" },
  ];
  const settings = { schemaVersion: 1, name: "own", capabilities: ["store", "search", "index"], logLevel: "info" };
  const listen = { federation: "127.0.0.1:8443" };
  await writeFile(
    config,
    JSON.stringify({ ...settings, dataDir: dir.path, listen, collections, limits: DEFAULT_LIMITS }),
  );
  const [own, peer] = await Promise.all([startSyncNode(["--config", config]), startSyncNode()]);
  await own.addPeer(peer);
  await peer.addPeer(own);
  await using archive = new NodeArchive(own.node);
  await using atPeer = new NodeArchive(peer.node);
  for (const one of [file, page, excluded, other, closed, late]) await upload(peer, one, `${one.word}.warc.gz`);
  for (const { sha256 } of [file, page, excluded, other, closed, late]) await atPeer.searchable(sha256);

  await using reader = nodeClient(own.node.url, { ca: own.node.caPem });
  const shown = async ({ urls: [url], word }: SampleFile) => {
    const { status } = await reader.call(`/memento/20260102030405id_/${url}`);
    const { json } = await reader.call(`/api/v1/search?q=${word}&timeout_ms=10000`);
    return { capture: status, hits: (json as { readonly hits: readonly unknown[] }).hits.length };
  };
  // Only the peer has them so far.
  for (const one of [file, page, other, late]) await expect.poll(() => shown(one), SOON).toEqual(SERVED);

  await upload(own, file, "file.warc.gz");
  expect((await archive.withdraw(file.sha256)).status).toBe(204);
  const request = { address: page.urls[0], reason: "a court order", tellReaders: false };
  expect((await archive.send("POST", "/api/v1/collections/default/withdrawn-pages", request)).status).toBe(200);
  expect(await Promise.all([file, page, excluded, other].map(shown))).toEqual([WITHHELD, WITHHELD, WITHHELD, SERVED]);

  // The peer has these files in a public collection of another name.
  const person = await logIn(own.node);
  const setAccess = (access: string) => person.send("/collection", "/collection", { name: "theses", access });
  await setAccess("Public");
  await archive.upload(closed.bytes, "theses");
  await archive.upload(late.bytes, "late");
  expect(await shown(closed)).toMatchObject({ capture: 200 });
  await setAccess("Private");
  expect(await Promise.all([closed, late, other].map(shown))).toEqual([WITHHELD, WITHHELD, SERVED]);
  const counted = await reader.call(`/api/v1/search?q=${closed.word}&timeout_ms=10000`);
  expect(counted.json).toMatchObject({ total: 0, facets: { host: [], type: [], year: [] } });
  expect(counted.text).not.toMatch(/"totalEstimate":[1-9]/);
  for (const path of ["/timemap/link/", "/timegate/", "/web/2026mp_/"]) {
    expect((await reader.call(`${path}${closed.urls[0]}`)).status, path).toBe(404);
  }
  expect((await archive.get(`/memento/2026id_/${closed.urls[0]}`)).status).toBe(200);
  expect((await archive.get(`/memento/2026id_/${late.urls[0]}`)).status).toBe(404);
  // One collection that shows the file is enough.
  await archive.upload(closed.bytes);
  const inPeersCollection = await reader.call(`/api/v1/search?q=${closed.word}&limit=1&timeout_ms=10000`);
  expect(inPeersCollection.json).toMatchObject({
    hits: [{ sources: expect.arrayContaining([peer.node.nodeId]) as unknown }],
  });
});
