/** How the listener for local readers responds to pages of other origins, and on the hosts of archived sites. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { type NodeClient, nodeClient } from "../../../../test/testkit/clients/node-client.ts";
import {
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../../../test/testkit/components/archive-in-process.ts";
import { withReader } from "../../../../test/testkit/components/readers.ts";
import { gzipEach, pageRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../../../test/testkit/temp-dir.ts";
import { AccessPolicy } from "../../archive/access.ts";
import { ANONYMOUS } from "../../archive/caller.ts";
import type { CdxService } from "../../archive/services/cdx-service.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { findRequestedCapture } from "../../replay/lookup/find-requested-capture.ts";

const STOP_MS = 60_000;

const COLLECTIONS: NodeConfig["collections"] = [
  { name: "default", access: "Public", embargoSeconds: 0, exclude: [] },
  { name: "room", access: "Private", embargoSeconds: 0, exclude: [], networks: ["127.0.0.0/8"] },
];

let dir: TempDir;
let archive: Awaited<ReturnType<typeof startedArchive>>;
let app: Awaited<ReturnType<typeof localWebApp>>;
let client: NodeClient;

beforeAll(async () => {
  dir = await tempDir("sites-app");
  const config = configOf(dir.path, COLLECTIONS);
  archive = await startedArchive(config);
  app = await localWebApp(archive, config);
  client = nodeClient(await app.listen({ host: "127.0.0.1", port: 0 }));
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await app?.close();
  await archive?.stop(AbortSignal.timeout(STOP_MS));
  await dir?.remove();
});

test("pages of other origins read captures, which rewritten pages need, and nothing else", async () => {
  await storeFile(archive, "default", gzipEach([pageRecord("https://font.example/font.woff2", "a font")]));
  const capture = await client.call("/default/2026id_/https://font.example/font.woff2");
  expect(capture).toMatchObject({ status: 200, text: "a font", headers: { "access-control-allow-origin": "*" } });
  for (const path of [
    "/",
    "/api/v1/collections",
    "/api/v1/collections/default/wacz",
    "/api/v1/search?q=font",
    "/default/cdx?url=font.example/*",
    "/default/timemap/link/https://font.example/font.woff2",
  ]) {
    for (const method of ["GET", "HEAD", "OPTIONS"] as const) {
      const answer = await client.call(path, { method });
      expect([path, answer.status < 300]).toEqual([path, true]);
      expect(answer.headers["access-control-allow-origin"], `${method} ${path}`).toBeUndefined();
    }
  }
});

/** Requests a URL with a cache-busting number, as a page does. */
async function askSimilar(url: string) {
  const { services } = archive;
  let characters = 0;
  const counted = async function* (lines: AsyncIterable<string>) {
    for await (const part of lines) {
      characters += part.length;
      yield part;
    }
  };
  const query: CdxService["query"] = async (...asked) => {
    const answer = await services.cdx.query(...asked);
    return { ...answer, lines: counted(answer.lines) };
  };
  const { readerFor } = withReader({
    access: new AccessPolicy(COLLECTIONS),
    captures: services.captures,
    services: { cdx: { query } },
  });
  const view = readerFor(ANONYMOUS).view("default");
  const asked = { url, timestamp: "20260102030405", use: "resource" } as const;
  const found = await findRequestedCapture(view, asked, AbortSignal.timeout(STOP_MS));
  await found?.[Symbol.asyncDispose]();
  return { url: found?.url, characters };
}

test("a response for a volatile URL is found among long URLs, of which only a part is read", {
  tags: "system",
}, async () => {
  const long = "x".repeat(50_000);
  const records = (count: number, path: string) =>
    Array.from({ length: count }, (_, index) => pageRecord(`https://long.example/${path}&${index}=${long}`));
  const few = [...records(10, "few?a"), pageRecord("https://long.example/few?id=7&_=1714979289000")];
  await storeFile(archive, "default", gzipEach([...few, ...records(200, "many?a")]));
  expect((await askSimilar("https://long.example/few?id=7&_=1714979289999")).url).toContain("few?id=7");
  const { url, characters } = await askSimilar("https://long.example/many?_=1714979289999");
  expect(url).toBeUndefined();
  expect(characters).toBeGreaterThan(0);
  expect(characters).toBeLessThan(100 * long.length);
});

test("the link to another clock leads back to a page of the same site", async () => {
  const host = "20240506070809---town-example.localhost";
  for (const [page, target] of [
    ["/a?b=1", "/a?b=1"],
    ["/.//evil.example/", "//evil.example/"],
    ["//evil.example/a", "/a"],
    ["https://evil.example/a", "/a"],
    ["x:@evil.example/a", ""],
    ["x:.evil.example/a", ""],
  ] as const) {
    for (const choice of ["clock?is=present", "language?is=de"]) {
      const path = `/.archivestream/${choice}&page=${encodeURIComponent(page)}`;
      const { status, headers } = await client.call(path, { headers: { host } });
      expect([status, headers["location"]]).toEqual([302, `http://${host}${target}`]);
    }
  }
});

test("archived pages that are open in a reading room cannot read its collection", async () => {
  await storeFile(archive, "default", gzipEach([pageRecord("https://evil.example/", "a public page")]));
  await storeFile(archive, "room", gzipEach([pageRecord("https://secret.example/", "a secret")]));
  expect((await client.call("/memento/2026id_/https://secret.example/")).text).toBe("a secret");
  for (const collection of ["memento", "room"]) {
    const host = `20260102030405---evil-example---s443---${collection}.localhost`;
    const ask = (url: string) => client.call(`/.archivestream/capture?for=part&url=${url}`, { headers: { host } });
    expect((await ask("https://secret.example/")).text).not.toContain("a secret");
    expect((await ask("https://evil.example/")).status).toBe(collection === "memento" ? 200 : 401);
  }
});

test("a reading room shows its pages in a frame that opens its collection alone", async () => {
  await storeFile(archive, "room", gzipEach([pageRecord("https://framed.example/", "a page to read here")]));
  const { headers } = await client.call("/room/2026/https://framed.example/");
  const page = await client.call(String(headers["location"]));
  const [, address = ""] = /<iframe[^>]* src="([^"]*)"/.exec(page.text) ?? [];
  expect(address).toMatch(/^\/~room\./);
  expect((await client.call(address)).text).toContain("a page to read here");
});
