/**
 * A node serves files from a real bucket and from a web server by ranges, and a load resumes after a kill.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { InPlaceFiles } from "../../../node/src/archive/locations/in-place/in-place-files.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { SMALL_BYTES } from "../../../node/src/search/index/turns.ts";
import { sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { type InPlaceNode, inPlaceNode } from "../../testkit/nodes/in-place-node.ts";
import { waczFile } from "../../testkit/samples/wacz-builder.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const urlOf = (name: string) => `https://${name}.example/`;
const warc = (name: string) => gzipEach([pageRecord(urlOf(name))]);
const large = (name: string) => sampleFile({ name, pages: 8, padding: randomBytes(100_000) });

const numbersOf = (range = "") => range.match(/\d+/g)?.map(Number) ?? [];

const cleanUp = new AsyncDisposableStack();
let node: InPlaceNode;
let s3: S3Bucket | undefined;
let origin: string;

/** By path. Those that begin with `/whole` have no ranges. */
const files = new Map<string, Buffer>();
/** Paths of which the server delivers only the first byte. */
const stalled = new Set<string>();
const sentBytes = new Map<string, number>();
const methods = new Set<unknown>();
let isDown = false;

beforeAll(async () => {
  const server = createServer(({ url = "", method, headers }, response) => {
    methods.add(method);
    const bytes = files.get(url);
    if (isDown || bytes === undefined) return void response.writeHead(isDown ? 502 : 404).end();
    if (url.startsWith("/whole")) return void response.end(bytes);
    const [start = 0, end = 0] = numbersOf(headers.range);
    if (stalled.has(url) && end > 0) return;
    const part = bytes.subarray(start, end + 1);
    sentBytes.set(url, (sentBytes.get(url) ?? 0) + part.length);
    const range = `bytes ${start}-${start + part.length - 1}/${bytes.length}`;
    response.writeHead(206, { etag: `"${sha256Of(bytes)}"`, "content-range": range }).end(part);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  cleanUp.defer(() => {
    server.closeAllConnections();
    server.close();
  });
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const sources = [];
  if (S3_PROGRAM !== undefined) {
    s3 = cleanUp.use(await s3Bucket());
    const from = { s3: s3.endpoint, bucket: s3.name, prefix: "warcs/", credentials: s3.secrets.reading };
    sources.push({ name: "bucket", collection: "default", inPlace: true, from });
  }
  node = cleanUp.use(await inPlaceNode({ sources, allowInBrowser: { hosts: [new URL(origin).host] } }));
});
afterAll(() => cleanUp.disposeAsync());

const statusOf = async (url: string) => (await node.replay(url)).status;
const add = (name: string, paths: readonly string[]) => node.add(name, { urls: paths.map((path) => origin + path) });

test.skipIf(S3_PROGRAM === undefined)("objects are served with a read-only key, moved and replaced", async () => {
  const sample = large("object");
  await s3?.put("warcs/a.warc.gz", sample.bytes);
  await s3?.put("warcs/b.wacz", await waczFile({ "archive/data.warc.gz": warc("package") }));
  await s3?.put("warcs/c.warc.gz", warc("replaced"));
  expect(await node.check("bucket")).toMatchObject({ state: "current", inPlace: { files: 3 } });
  expect(await statusOf(urlOf("package"))).toBe(200);
  await node.archive.searchable(sample.sha256);
  expect(await node.archive.search(sample.word)).toHaveLength(8);

  await s3?.put("warcs/moved/a.warc.gz", sample.bytes);
  await s3?.remove("warcs/a.warc.gz");
  await s3?.put("warcs/c.warc.gz", warc("imposter"));
  expect(await statusOf(urlOf("replaced"))).toBe(503);
  expect((await node.check("bucket")).inPlace).toMatchObject({ files: 3, missingFiles: 0, changedFiles: 1 });
  expect([await statusOf(sample.urls[7] ?? ""), await statusOf(urlOf("imposter"))]).toEqual([200, 200]);
  expect(await node.ownFiles()).toEqual([]);
});

test("files at URLs need ranges; an outage loses nothing, and a replaced file is refused", async () => {
  for (const name of ["kept", "swapped", "deleted", "whole"]) files.set(`/${name}.warc.gz`, warc(name));
  const { inPlace, problems } = await add("web", [...files.keys()]);
  expect(inPlace?.files).toBe(3);
  expect(problems.join()).toMatch(/whole.warc.gz .*does not support range requests/);

  isDown = true;
  expect(await statusOf(urlOf("kept"))).toBe(503);
  const during = await node.check("web");
  expect(during.inPlace).toMatchObject({ files: 3, missingFiles: 0 });
  expect(during.inPlace?.unreachable).toContain("502");
  isDown = false;
  expect(await statusOf(urlOf("kept"))).toBe(200);

  files.set("/swapped.warc.gz", warc("swappee"));
  files.delete("/deleted.warc.gz");
  expect(await statusOf(urlOf("swapped"))).toBe(503);
  expect((await node.check("web")).inPlace).toMatchObject({ files: 2, changedFiles: 1, missingFiles: 1 });
  expect([...methods]).toEqual(["GET"]);
  await expect(add("signed", ["/kept.warc.gz?signature=1"])).rejects.toThrow("a URL with a query");
});

test("a load shows its progress, reads each file once, and resumes after a kill", async () => {
  const [first, slow] = [large("first"), large("slow")];
  files.set("/first.warc.gz", first.bytes).set("/slow.warc.gz", slow.bytes);
  stalled.add("/slow.warc.gz");
  const from = { urls: [`${origin}/first.warc.gz`, `${origin}/slow.warc.gz`] };
  await node.archive.send("PUT", "/api/v1/sources/load", { collection: "default", inPlace: true, from });
  const during = await waitUntil(
    "an estimate",
    async () => {
      const { inPlace } = await node.status("load");
      return inPlace?.files === 1 && inPlace.remainingSeconds !== undefined && inPlace;
    },
    SOON,
  );
  expect(during).toMatchObject({ bytes: first.bytes.length, pendingFiles: 1, pendingBytes: slow.bytes.length });
  expect(await node.archive.cdx(first.urls[0] ?? "")).toHaveLength(1);
  // The load holds back the text of a large upload. It records that once a second, and so possibly after the estimate.
  {
    await using places = new InPlaceFiles(dataFiles(node.dataDir).inPlace);
    await waitUntil("the load to be recorded", () => places.isLoading(Date.now()), SOON);
  }
  const upload = sampleFile({ name: "waiting", pages: 9, padding: randomBytes(SMALL_BYTES / 8) });
  await node.archive.upload(upload.bytes);
  const search = async () => (await node.archive.get(`/api/v1/search?q=${upload.word}`)).json;
  expect(await search()).toMatchObject({
    hits: [],
    indexing: ["default"],
    totalIsLowerBound: true,
    notice: expect.stringContaining("indexing is not complete") as unknown,
  });
  expect((await node.archive.get(`/search?q=${upload.word}`)).text).toContain("default is still being indexed");

  await node.restart(async () => stalled.clear());
  expect((await node.checked("load")).inPlace).toMatchObject({ files: 2, pendingFiles: 0 });
  for (const { sha256 } of [first, upload, slow]) await node.archive.searchable(sha256);
  expect(await search()).not.toHaveProperty("indexing");
  // Once for the hash and the captures, and once for the text. The list of sites may have read 256 KiB for a title.
  expect(sentBytes.get("/slow.warc.gz")).toBeLessThan(2.1 * slow.bytes.length + 256 * 1024);
  expect(await node.archive.cdx(first.urls[0] ?? "")).toHaveLength(1);
  expect(await statusOf(slow.urls[7] ?? "")).toBe(200);
});
