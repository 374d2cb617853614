/** A node serves its files to WASAPI clients. The first client is another node. */
import { createHash } from "node:crypto";
import { appendFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { NodeArchive, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const COLLECTIONS = [
  { name: "default", access: "Public", embargoSeconds: 0, exclude: [] },
  { name: "hiding", access: "Public", embargoSeconds: 0, exclude: ["org,example,hiding)/"] },
  { name: "secret", access: "Private", embargoSeconds: 0, exclude: [] },
] as const satisfies NodeConfig["collections"];
const LIST = "/wasapi/v1/webdata";
/** The first four bytes of the SHA-256 of its name: clients keep ids. */
const DEFAULT_ID = 933_818_049;
const SOON_MS = 60_000;
const digestOf = (algorithm: string, bytes: Uint8Array) => createHash(algorithm).update(bytes).digest("hex");
const file = (name: string) => sampleFile({ name, pages: 1 }).bytes;
const OLD = gzipEach([warcRecord({ uri: "http://example.org/", date: "2019-05-06T07:08:09Z", block: httpResponse() })]);

interface Page {
  readonly count: number;
  readonly next: string | null;
  readonly previous: string | null;
  readonly files: readonly { readonly filename: string; readonly locations: readonly string[] }[];
}

let dir: TempDir;
let archive: Archive;
let app: Awaited<ReturnType<typeof federationApp>>;

beforeAll(async () => {
  dir = await tempDir("wasapi");
  const config = configOf(dir.path, COLLECTIONS);
  archive = await startedArchive(config);
  await storeFile(archive, "default", OLD, "old.warc.gz");
  await storeFile(archive, "default", file("new"), "../new.warc.gz");
  await storeFile(archive, "hiding", file("hiding"), "hiding.warc.gz");
  await storeFile(archive, "secret", file("secret"), "secret.warc.gz");
  app = await federationApp(archive, config, {
    isPrivate: () => true,
    hasStore: true,
    offers: { offered: async () => [] },
    sent: { blob: () => {}, bytes: () => {} },
  });
}, SOON_MS);
afterAll(async () => {
  await app.close();
  await archive.stop(AbortSignal.timeout(SOON_MS));
  await dir.remove();
}, SOON_MS);

async function names(query: string, caller: keyof typeof CALLERS = "token"): Promise<readonly string[]> {
  const answer = await app.inject({ url: `${LIST}?${query}`, headers: CALLERS[caller] });
  return answer.json<Page>().files.map(({ filename }) => filename);
}

test("a file is described as WASAPI specifies, with its location and checksums", async () => {
  const answer = await app.inject({ url: `${LIST}?filename=old*`, headers: { host: "archive.example" } });
  const hash = sha256Of(OLD);
  expect(answer.json()).toEqual({
    count: 1,
    next: null,
    previous: null,
    "includes-extra": false,
    files: [
      {
        filename: "old.warc.gz",
        filetype: "warc",
        size: OLD.length,
        checksums: { sha256: hash, md5: digestOf("md5", OLD), sha1: digestOf("sha1", OLD) },
        collection: DEFAULT_ID,
        "collection-name": "default",
        "crawl-time": "2019-05-06T07:08:09Z",
        locations: [`http://archive.example/api/v1/collections/default/warcs/${hash}/content`],
      },
    ],
  });
});

test("the list has only files that the caller may download, under names without path traversal", async () => {
  const plain = `${sha256Of(file("new"))}.warc.gz`;
  expect(await names("")).toEqual(["old.warc.gz", plain, "hiding.warc.gz", "secret.warc.gz"]);
  expect(await names("", "anonymous")).toEqual(["old.warc.gz", plain]);
  for (const name of ["hiding", "secret"]) {
    expect((await app.inject({ url: `${LIST}?collection=${name}` })).statusCode).toBe(401);
  }
  const token = CALLERS.token.authorization.replace("Bearer", "Token");
  const asked = { url: `${LIST}?collection=secret&collection=hiding`, headers: { authorization: token } };
  expect((await app.inject(asked)).json<Page>().count).toBe(2);
});

test.each([
  ["crawl-time-before=2026", 1],
  ["crawl-time-after=2019-05-06T07:08:09Z&collection=default", 2],
  ["crawl-time-after=2019-05-06%2009:08:10%2B0200&collection=default", 1],
  ["crawl-start-after=2020&crawl-time-before=2026-01-02", 0],
  ["filename=hiding.warc.gz", 1],
  ["filename=hiding.*;secret.*;none*", 2],
  ["collection=default;secret", 3],
  [`collection=${DEFAULT_ID}`, 2],
  [`collection=${DEFAULT_ID};hiding&collection=secret`, 4],
  ["filetype=warc;wat", 4],
  ["filetype=arc", 0],
  ["crawl=nightly", 0],
])("%s: %i files", async (query, count) => {
  expect(await names(query)).toHaveLength(count);
});

test("result pages link to each other", async () => {
  const read = async (url: string) => (await app.inject({ url, headers: CALLERS.token })).json<Page>();
  const found: string[] = [];
  let last: Page | undefined;
  for (let next: string | null = `${LIST}?page_size=3`; next !== null; next = last.next) {
    last = await read(next.replace(/^https?:\/\/[^/]+/, ""));
    found.push(...last.files.map(({ filename }) => filename));
  }
  expect(found).toEqual(await names(""));
  expect(last?.previous).toMatch(/page=1$/);
});

test("another node imports all files through its WASAPI source", { timeout: 4 * SOON_MS }, async () => {
  await using service = await startTestNode({ web: true });
  await using offering = new NodeArchive(service);
  const files = ["one", "two"].map((name) => file(name));
  for (const bytes of files) expect(await offering.upload(bytes)).toMatchObject({ status: 201 });
  await using data = await tempDir("wasapi-client");
  const from = { wasapi: `${service.webUrl}${LIST}`, sourceCollection: "default" };
  const sources = [{ name: "institution", collection: "default", from }];
  await using configured = await configuredNode({ dataDir: data.path, sources });
  await using client = await startTestNode({ dataDir: data.path, args: ["--config", configured.configFile] });
  await using taking = new NodeArchive(client);
  const hashes = files.map(sha256Of).toSorted();
  await waitUntil("both files", async () => (await taking.hashes()).length === 2, { deadlineMs: SOON_MS });
  expect((await taking.hashes()).toSorted()).toEqual(hashes);
});

test("a damaged file gets no checksums that would make it look intact", async () => {
  const bytes = file("damaged");
  await storeFile(archive, "default", bytes, "damaged.warc.gz");
  await appendFile(blobPath(dataFiles(dir.path).blobs, sha256Of(bytes)), "x");
  const answer = await app.inject({ url: `${LIST}?filename=damaged*` });
  expect(answer.json()).toMatchObject({ files: [{ checksums: { sha256: sha256Of(bytes) } }] });
  expect(answer.body).not.toContain("md5");
});
