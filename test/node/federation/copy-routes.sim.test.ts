/**
 * The routes that syncing peers use: paged lists, range requests, offers, and their errors.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { PUBLIC } from "../../testkit/components/pulling-archive.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const BASE = "/api/v1/federation";
let dir: TempDir;
let archive: Archive;
const config = () => configOf(dir.path, PUBLIC);
const first = sampleFile({ name: "first", pages: 1 });
const second = sampleFile({ name: "second", pages: 1 });

beforeAll(async () => {
  dir = await tempDir("federation-routes");
  archive = await startedArchive(config());
  await storeFile(archive, "default", first.bytes, "first.warc.gz");
  await storeFile(archive, "default", second.bytes);
});
afterAll(async () => {
  await archive.stop(AbortSignal.timeout(30_000));
  await dir.remove();
});

async function appIn(mode: "Public" | "Private", hasStore = true) {
  const offers = { offered: async () => [first.sha256] };
  const sent = { blob: () => {}, bytes: () => {} };
  const keeping = { findings: () => ({ passed: 0, faults: [] }), retain: async () => undefined };
  const copies = { keeping, hasStore, monotonicMs: () => 0 };
  return federationApp(archive, config(), { isPrivate: () => mode === "Private", hasStore, offers, sent }, copies);
}

test.each([
  { caller: "anonymous", mode: "Public", answer: [200, []] },
  { caller: "token", mode: "Public", answer: [200, []] },
  { caller: "stranger", mode: "Public", answer: [200, [first.sha256]] },
  { caller: "trusted", mode: "Private", answer: [200, [first.sha256]] },
  { caller: "anonymous", mode: "Private", answer: [401, undefined] },
  { caller: "stranger", mode: "Private", answer: [401, undefined] },
] as const)(
  "offers are accepted only from a peer that proved its key: $caller, $mode",
  async ({ caller, mode, answer }) => {
    const app = await appIn(mode);
    const offer = { collection: "default", have: [`sha256:${"a".repeat(64)}`] };
    const sync = await app.inject({ method: "POST", url: `${BASE}/sync`, headers: CALLERS[caller], payload: offer });
    expect([sync.statusCode, sync.json<{ want?: string[] }>().want]).toEqual(answer);
    await app.close();
  },
);

test("a list of changes is read in pages; a cursor of another index is refused with the epoch of this one", async () => {
  const app = await appIn("Public");
  const get = (query: string) => app.inject(`${BASE}/sync/changes?collection=default&limit=1${query}`);
  const page = (await get("")).json<{ epoch: string; items: object[]; next: string; more: boolean }>();
  const { epoch } = page;
  expect(page).toMatchObject({ more: true, next: `${epoch}:1` });
  const { bytes, sha256: hash } = first;
  const media = "application/gzip";
  // Of the first record, so it is the same for every holder of these bytes.
  const t = Date.UTC(2026, 0, 2, 3, 4, 5) / 1000;
  expect(page.items).toEqual([{ seq: 1, op: "have", hash, size: bytes.length, t, media, filename: "first.warc.gz" }]);
  const rest = (await get(`&since=${page.next}`)).json<typeof page>();
  expect(rest).toMatchObject({ more: false, items: [{ hash: second.sha256, seq: 2 }], next: `${epoch}:2` });
  expect((await get(`&since=${rest.next}`)).json()).toMatchObject({ items: [], more: false, next: rest.next });
  for (const since of ["other:1", `${epoch}:3`]) {
    const gone = await get(`&since=${since}`);
    expect([gone.statusCode, gone.json()]).toMatchObject([410, { code: "cursor-expired", epoch }]);
  }
  await app.close();
});

test("a file is served by ranges, with its digest and a strong ETag, and not resent to a client that has it", async () => {
  const app = await appIn("Public");
  const { bytes, sha256: hash } = first;
  const get = (headers: Record<string, string>) => app.inject({ url: `${BASE}/blob/${hash}`, headers });
  const etag = `"${hash}"`;
  const whole = await get({ "accept-encoding": "gzip" });
  expect(whole.headers).toMatchObject({
    etag,
    "accept-ranges": "bytes",
    "content-length": String(bytes.length),
    "repr-digest": `sha-256=:${Buffer.from(hash, "hex").toString("base64")}:`,
    "cache-control": expect.stringMatching(/immutable, no-transform/) as string,
  });
  expect(whole.headers["content-encoding"]).toBeUndefined();
  const part = await get({ range: "bytes=10-", "if-range": etag });
  expect([part.statusCode, part.headers["content-range"]]).toEqual([
    206,
    `bytes 10-${bytes.length - 1}/${bytes.length}`,
  ]);
  expect(part.rawPayload).toEqual(bytes.subarray(10));
  expect((await get({ range: "bytes=10-", "if-range": '"other"' })).statusCode).toBe(200);
  expect((await get({ range: `bytes=${bytes.length}-` })).statusCode).toBe(416);
  expect((await get({ "if-none-match": etag })).statusCode).toBe(304);
  await app.close();
});

test("a list that is too long, a body that is too large and a node that keeps no files are refused", async () => {
  const app = await appIn("Public");
  const offer = (have: readonly string[]) =>
    app.inject({ method: "POST", url: `${BASE}/sync`, payload: { collection: "default", have } });
  const hashes = Array.from({ length: 1_001 }, () => randomBytes(32).toString("hex"));
  expect((await offer(hashes.slice(1))).statusCode).toBe(200);
  expect((await offer(hashes)).json()).toMatchObject({ code: "too-many-items", limit: 1_000 });
  expect((await offer([...hashes, ...hashes])).json()).toMatchObject({ code: "payload-too-large" });
  await app.close();
  const bare = await appIn("Public", false);
  for (const path of ["/collections", "/sync/changes?collection=default", `/blob/${first.sha256}`]) {
    expect((await bare.inject(`${BASE}${path}`)).statusCode).toBe(501);
  }
  for (const path of ["/audit", `/blob/${first.sha256}/retain`]) {
    expect((await bare.inject({ method: "POST", url: `${BASE}${path}`, payload: {} })).statusCode).toBe(501);
  }
  const unknown = await bare.inject(`${BASE}/collections/none`);
  expect([unknown.statusCode, unknown.json<{ detail: string }>().detail]).toEqual([
    404,
    expect.stringContaining("openapi"),
  ]);
  await bare.close();
});
