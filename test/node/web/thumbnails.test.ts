/**
 * Thumbnails show exactly their capture, and nothing that their collection hides.
 *
 * @module-tag system
 */
import { existsSync } from "node:fs";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import jpeg from "jpeg-js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const WAIT = { timeout: 120_000, interval: 250 };
const FULL = { tags: "full", timeout: 4 * WAIT.timeout };
const TIME = "20240506070800";
const COLLECTIONS = ["town", "files", "rules", "drawn", "staff"];

const dateAt = (seconds: number) => new Date(Date.parse("2024-05-06T07:08:00Z") + seconds * 1_000).toISOString();
const grayImage = (gray: number) => pngImage(64, 40, Buffer.alloc(64 * 40, gray));
const response = (uri: string, body: string | Buffer, seconds = 0, type = "text/html") =>
  warcRecord({ uri, date: dateAt(seconds), block: httpResponse({ body, headers: { "Content-Type": type } }) });
const note = (uri: string, block: string | Buffer, seconds = 5) =>
  warcRecord({ type: "resource", uri, date: dateAt(seconds), contentType: "application/octet-stream", block });
const crawled = (url: string, resources: readonly string[] = []) => [
  response(url, url),
  note(`urn:view:${url}`, grayImage(100)),
  note(
    `urn:pageinfo:${url}`,
    JSON.stringify({ urls: Object.fromEntries([url, ...resources].map((one) => [one, {}])) }),
  ),
];
const pathOf = (collection: string, url: string, timestamp = TIME) =>
  `/_thumbnails/${collection}/${timestamp}?url=${encodeURIComponent(url)}`;

const open = new AsyncDisposableStack();
let node: TestNode;
let archive: NodeArchive;
let configFile: string;

async function configure(renderThumbnails: string, changes: Readonly<Record<string, object>> = {}): Promise<void> {
  // Otherwise the front pages of earlier tests would be rendered too.
  const names = renderThumbnails === "Always" ? ["drawn"] : COLLECTIONS;
  const collections = names.map((name) => ({
    name,
    access: name === "staff" ? "Private" : "Public",
    ...changes[name],
  }));
  await writeFile(configFile, JSON.stringify({ collections, appearance: { renderThumbnails } }));
}

beforeAll(async () => {
  const { path } = open.use(await tempDir("thumbnails"));
  configFile = join(path, "archive.json");
  await configure("Never");
  node = open.use(await startTestNode({ dataDir: join(path, "data"), args: ["--config", configFile], metrics: true }));
  archive = open.use(new NodeArchive(node));
}, WAIT.timeout);
afterAll(() => open.disposeAsync());

async function upload(collection: string, records: readonly Buffer[]): Promise<string> {
  const bytes = gzipEach(records);
  expect((await archive.upload(bytes, collection)).status).toBeLessThan(300);
  return sha256Of(bytes);
}

async function withdrawPage(collection: string, address: string): Promise<void> {
  const body = { address, reason: "a test", tellReaders: false };
  expect((await archive.send("POST", `/api/v1/collections/${collection}/withdrawn-pages`, body)).status).toBeLessThan(
    300,
  );
}

/** What a visitor gets: the gray value in the middle, rounded to tens; `none`; or the status of an error. */
async function grayOf(answer: Response): Promise<number | string> {
  const bytes = await answer.arrayBuffer();
  if (!answer.ok) return `status ${answer.status}`;
  if (answer.headers.get("content-type") === "image/gif") return "none";
  const { width, height, data } = jpeg.decode(bytes);
  return Math.round(data.readUInt8(((height / 2) * width + width / 2) * 4) / 10) * 10;
}

const shown = async (...page: Parameters<typeof pathOf>) => grayOf(await fetch(`${node.webUrl}${pathOf(...page)}`));
const eventually = (...page: Parameters<typeof pathOf>) => expect.poll(() => shown(...page), WAIT);

async function metric(series: string): Promise<number> {
  const lines = (await (await fetch(`${node.metricsUrl}/metrics`)).text()).split("\n");
  return Number(lines.find((line) => line.startsWith(`archivestream_thumbnails_${series} `))?.split(" ")[1] ?? 0);
}

test("a screenshot belongs to the capture before it, and to no other", async () => {
  const url = "https://mill.example/";
  const thumbnail = jpeg.encode({ width: 64, height: 36, data: Buffer.alloc(64 * 36 * 4, 200) }).data;
  await upload("town", [
    response(url, "first"),
    response(url, "second", 20),
    note(`urn:view:${url}#/route`, grayImage(50), 22),
    note(`urn:view:${url}`, grayImage(100), 25),
    response(url, "third", 40),
    response(url, "of Browsertrix", 3_600),
    note(`urn:thumbnail:${url}`, thumbnail, 3_605),
  ]);
  await eventually("town", url, "20240506070820").toBe(100);
  await eventually("town", url, "20240506080800").toBe(200);
  for (const time of [TIME, "20240506070821", "20240506070840"]) expect(await shown("town", url, time)).toBe("none");
  expect(await metric("waiting")).toBe(0);
});

test("a screenshot that is no image is tried once", async () => {
  const url = "https://broken.example/";
  await upload("town", [response(url, "page"), note(`urn:view:${url}`, "<script>alert(1)</script>")]);
  const failed = () => metric('total{source="recorded",outcome="failed"}');
  const before = await failed();
  await expect.poll(() => shown("town", url).then(failed), WAIT).toBe(before + 1);
  expect(await shown("town", url)).toBe("none");
  expect(await failed()).toBe(before + 1);
});

test("a private collection has thumbnails only for its readers", async () => {
  const url = "https://staff.example/";
  await upload("staff", crawled(url));
  await expect
    .poll(async () => (await archive.get(pathOf("staff", url))).headers["content-type"], WAIT)
    .toBe("image/jpeg");
  expect(await shown("staff", url)).toBe("status 401");
});

test("a withdrawn page loses its thumbnail, also in caches, and so does a page that shows a withdrawn image", async () => {
  const [gone, portrait, other] = ["https://gone.example/", "https://portrait.example/", "https://other.example/"];
  const unlisted = "https://unlisted.example/";
  await upload("town", [
    ...crawled(gone),
    ...crawled(portrait, [`${portrait}ann.png`]),
    ...crawled(other),
    ...crawled(unlisted).slice(0, 2),
  ]);
  for (const url of [gone, portrait, other, unlisted]) await eventually("town", url).toBe(100);
  const { headers } = await archive.get(pathOf("town", gone));
  expect(headers["cache-control"]).toBe("private, no-cache");
  const revalidate = async () =>
    (await archive.get(pathOf("town", gone), { "if-none-match": String(headers["etag"]) })).status;
  expect(await revalidate()).toBe(304);
  await withdrawPage("town", gone);
  await withdrawPage("town", `${portrait}ann.png`);
  expect(await revalidate()).toBe(200);
  for (const url of [gone, portrait, unlisted]) expect(await shown("town", url)).toBe("none");
  await eventually("town", other).toBe(100);
});

test("a thumbnail goes with the file of an image that it shows", async () => {
  const url = "https://album.example/";
  await upload("files", crawled(url, [`${url}ann.png`]));
  const images = await upload("files", [response(`${url}ann.png`, grayImage(100), 1, "image/png")]);
  await eventually("files", url).toBe(100);
  await archive.withdraw(images, "files");
  expect(await shown("files", url)).toBe("none");
});

test("a thumbnail stays if another file has the withdrawn captures, as after the erasure of a page", async () => {
  const url = "https://rewritten.example/";
  const original = await upload("files", [...crawled(url), response(`${url}ann`, "Ann")]);
  await upload("files", crawled(url));
  await archive.withdraw(original, "files");
  await eventually("files", url).toBe(100);
});

test("exclusions and embargoes apply to stored thumbnails", async () => {
  const url = "https://rules.example/";
  await upload("rules", crawled(url, [`${url}private/ann.png`]));
  for (const rules of [{ exclude: [`${url}private/`] }, { embargoSeconds: 50 * 365 * 86_400 }]) {
    await eventually("rules", url).toBe(100);
    await configure("Never", { rules });
    await eventually("rules", url).toBe("none");
    await configure("Never");
  }
});

describe.skipIf(!hasBrowser())("with a browser", () => {
  test("a page is rendered from the archive alone, and again without a withdrawn image", FULL, async () => {
    await using live = await startWebsite(() => "live");
    const url = "https://drawn.example/";
    const moved = `${url}moved`;
    const body = `<body style="margin:0;background:#c8c8c8"><div style="height:100vh;background:url(ann.png) 0 0/cover"></div><img src="${live.url}/a.png"><script>history.replaceState(0, "", "/home")</script>`;
    await upload("drawn", [
      response(url, body),
      response(`${url}ann.png`, grayImage(50), 1, "image/png"),
      response(moved, '<meta http-equiv="refresh" content="0; url=/">'),
    ]);
    await configure("Always");
    await eventually("drawn", url).toBe(50);
    await withdrawPage("drawn", `${url}ann.png`);
    expect(await shown("drawn", url)).toBe("none");
    await eventually("drawn", url).toBe(200);
    expect(live.asked).toEqual([]);

    const failed = () => metric('total{source="rendered",outcome="failed"}');
    await expect.poll(() => shown("drawn", moved).then(failed), WAIT).toBe(1);
    await expect.poll(() => metric("waiting"), WAIT).toBe(0);
    expect(await shown("drawn", moved)).toBe("none");
    expect(await metric("waiting")).toBe(0);
  });

  test("a node that stops closes its browser, and removes the profile", FULL, async () => {
    const url = "https://busy.example/";
    await upload("drawn", [response(url, "<script>for (;;);</script>")]);
    await configure("Always");
    await expect.poll(() => shown("drawn", url).then(() => metric("waiting")), WAIT).toBe(1);
    const profile = join(node.dataDir, "thumbnail-browser");
    await expect.poll(() => readdir(profile), WAIT).not.toEqual([]);
    expect(await node.stop()).toBe(0);
    expect(existsSync(profile)).toBe(false);
  });
});

test("a read replica serves the thumbnails of its primary, and placeholders without it", FULL, async () => {
  const url = "https://mill.example/";
  await using members = await archiveMembers(2);
  const primary = await members.startNewPrimary();
  const replica = await (members.places[1] ?? expect.unreachable()).start();
  await using writer = new NodeArchive({ ...primary, token: (await readFile(members.tokenFile, "utf8")).trim() });
  await writer.upload(gzipEach(crawled(url)));
  await using visitor = nodeClient(replica.url, { ca: replica.caPem });
  const type = async () => (await visitor.call(pathOf("default", url))).headers["content-type"];
  await expect.poll(type, WAIT).toBe("image/jpeg");
  await members.places[0]?.kill();
  await expect.poll(type, WAIT).toBe("image/gif");
});

test.skipIf(!hasBrowser())("the first reader gets the thumbnails of front pages, also of a crawl", FULL, async () => {
  const html = (gray: number) => `<title>Front</title><body style="background:rgb(${gray},${gray},${gray})">Welcome`;
  await using live = await startWebsite(() => `${html(100)}<script>document.body.append("!")</script>`);
  await using folder = await tempDir("thumbnails");
  const file = join(folder.path, "archive.json");
  await writeFile(file, JSON.stringify({ appearance: { renderThumbnails: "Always" } }));
  await using own = await startTestNode({ args: ["--config", file], metrics: true });
  await using writer = new NodeArchive(own);
  await writer.upload(gzipEach([response("https://ahead.example/", html(50))]));
  await runNodeCommand("crawl", `${live.url}/`, "--browser", "--data", own.dataDir);
  const made = async () =>
    (await (await fetch(`${own.metricsUrl}/metrics`)).text()).match(/(?<=^archivestream_thumbnails_total).*/gm)?.sort();
  await expect
    .poll(made, { ...WAIT, timeout: 3 * WAIT.timeout })
    .toEqual(['{source="recorded",outcome="made"} 1', '{source="rendered",outcome="made"} 1']);
  const paths = (await (await fetch(`${own.webUrl}/default/`)).text()).match(/\/_thumbnails\/[^"]+/g) ?? [];
  const grays = await Promise.all(paths.map(async (path) => grayOf(await fetch(`${own.webUrl}${path}`))));
  expect(new Set(grays)).toEqual(new Set([50, 100]));
});
