/**
 * Requests from clients that were written for earlier versions or use their responses.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { type NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { openFolder } from "../../testkit/components/archive-in-process.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const FILES = ["first", "second", "third"].map((name) => sampleFile({ name, pages: 1 }));
let dir: TempDir;
let archive: NodeArchive;

beforeAll(async () => {
  dir = await tempDir("released");
  archive = await openFolder(dir.path);
  for (const { bytes } of FILES) expect((await archive.upload(bytes)).status).toBe(201);
}, 60_000);
afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await dir.remove();
});

test("a file list continues after a hash, and refuses a number", async () => {
  const list = async (query: string) => {
    const { json } = await archive.get(`/api/v1/collections/default/warcs?${query}`);
    return (json as { blobs: { hash: string }[] }).blobs.map(({ hash }) => hash);
  };
  const all = await list("");
  expect(all).toHaveLength(FILES.length);
  expect(await list(`after=${all[0]}&limit=1`)).toEqual(all.slice(1, 2));
  expect((await archive.get("/api/v1/collections/default/warcs?after=3")).status).toBe(400);
});

test("unknown parameters of a capture list are ignored", async () => {
  const path = "/default/cdx?url=example.org&matchType=domain&output=json";
  const plain = await archive.get(path);
  expect(plain.status).toBe(200);
  expect((await archive.get(`${path}&collapse=digest&offset=1&sort=newest&_=1700000000`)).text).toBe(plain.text);
});

test("HEAD returns the size of the whole file, also with a range", async () => {
  const [{ bytes, sha256 } = { bytes: Buffer.of(), sha256: "" }] = FILES;
  const answer = await archive.head(`/api/v1/collections/default/warcs/${sha256}/content`, { range: "bytes=0-9" });
  expect(answer).toMatchObject({ status: 200, headers: { "content-length": String(bytes.length) } });
  expect(answer.headers["content-range"]).toBeUndefined();
});

test("cross-origin scripts may request a capture time", async () => {
  const { headers } = await archive.get("/default/timegate/http://example.org/");
  expect(headers["access-control-allow-headers"]).toContain("Accept-Datetime");
});
