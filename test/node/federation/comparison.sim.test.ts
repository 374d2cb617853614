/**
 * When its cursor in a peer's list is lost, a puller reconciles both collections or reads the whole list.
 *
 * @module-tag system
 */
import type { ServerResponse } from "node:http";
import { afterEach, expect, test, vi } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  holder,
  puller,
  scriptedServer,
  sendJson,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";

afterEach(stopArchives);

test("after an index rebuild only the difference is transferred, with the names of the files", async () => {
  const [both, ours, theirs] = ["both", "ours", "theirs"].map((name) => sampleFile({ name, pages: 1 }));
  const a = await holder();
  const other = await holder();
  await storeFile(a.archive, "default", both?.bytes ?? Buffer.alloc(0));
  let address = a.url;
  const b = await puller({ address: () => address });
  await storeFile(b.archive, "default", ours?.bytes ?? Buffer.alloc(0));
  await untilPolicyLine(b, ({ held }) => held === 1);
  for (const file of [both, theirs])
    await storeFile(other.archive, "default", file?.bytes ?? Buffer.alloc(0), "späte 1.warc.gz");
  const before = b.calls.made.length;
  address = other.url;
  expect(await untilPolicyLine(b, ({ held }) => held === 2)).toMatchObject({ wanted: 2, missing: [] });
  const calls = b.calls.made.slice(before);
  expect(calls.filter((call) => call.startsWith("POST /sync/reconcile"))).toHaveLength(1);
  expect(calls.filter((call) => call.startsWith("GET /blob"))).toEqual([`GET /blob/${theirs?.sha256}`]);
  expect(calls).not.toContain("GET /sync/changes?collection=default&limit=1000");
  const signal = AbortSignal.timeout(DEADLINE_MS);
  const copy = await b.archive.services.blobs.blob("default", theirs?.sha256 ?? "", signal);
  expect(copy).toMatchObject({ filename: "späte 1.warc.gz" });
  expect(await b.registry.metrics()).toContain('archivestream_sync_lists_total{way="comparison"} 1');
});

test("a copy that is withdrawn here no longer counts as held", async () => {
  const files = ["kept", "gone"].map((name) => sampleFile({ name, pages: 1 }));
  const a = await holder();
  for (const { bytes } of files) await storeFile(a.archive, "default", bytes);
  const b = await puller({ address: () => a.url });
  await untilPolicyLine(b, ({ held }) => held === 2);
  await b.archive.services.withdrawals.withdraw("default", files[1]?.sha256 ?? "", AbortSignal.timeout(DEADLINE_MS), {
    cause: "takedown",
  });
  expect(await untilPolicyLine(b, ({ held }) => held === 1)).toMatchObject({ wanted: 1, missing: [] });
});

test("a file that arrives during a comparison is counted as held", async () => {
  const { bytes } = sampleFile({ name: "meanwhile", pages: 1 });
  const [a, other] = [await holder(), await holder()];
  await storeFile(other.archive, "default", bytes);
  let address = a.url;
  const b = await puller({ address: () => address });
  await untilPolicyLine(b, ({ held }) => held === 0);
  const stream = b.calls.stream.bind(b.calls);
  vi.spyOn(b.calls, "stream").mockImplementation(async (...request) => {
    if (request[1].path.startsWith("/sync/reconcile")) await storeFile(b.archive, "default", bytes);
    return stream(...request);
  });
  address = other.url;
  expect(await untilPolicyLine(b, ({ held }) => held === 1)).toMatchObject({ wanted: 1, missing: [] });
  expect(b.calls.made.filter((made) => made.startsWith("GET /blob"))).toEqual([]);
});

test("a peer without reconciliation is asked for its whole list", async () => {
  const file = sampleFile({ name: "listed", pages: 1 });
  const { sha256: hash, bytes } = file;
  let epoch = "first";
  const item = { seq: 1, op: "have", hash, size: bytes.length, t: 0, media: "application/gzip" };
  const changes = (path: string, response: ServerResponse) => {
    const since = /since=(\w+)/.exec(path)?.[1];
    if (since !== undefined && since !== epoch) return response.writeHead(410).end();
    const items = epoch === "first" || since !== undefined ? [] : [item];
    return sendJson(response, { epoch, items, next: `${epoch}:1`, more: false });
  };
  const url = await scriptedServer((path, response) => {
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path === `/blob/${hash}`) response.writeHead(200, { "content-length": bytes.length }).end(bytes);
    else if (path.startsWith("/sync/changes")) changes(path, response);
    else response.writeHead(404).end();
  });
  const b = await puller({ address: () => url });
  await untilPolicyLine(b, ({ wanted }) => wanted === 0);
  epoch = "second";
  await untilPolicyLine(b, ({ held }) => held === 1);
  expect(b.calls.made).toContain("POST /sync/reconcile?collection=default");
  expect(await b.registry.metrics()).toContain('archivestream_sync_lists_total{way="whole-list"} 2');
});
