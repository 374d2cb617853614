/** Release f827afeb indexes stems. The current version replaces each of its documents by one with written forms. */
import { once } from "node:events";
import { globSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { expect, vi } from "vitest";
import type { OpenSearchConfig } from "../../../node/src/contract/config/opensearch.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { pdfFile } from "../../testkit/samples/document-builder.ts";
import { officeSample } from "../../testkit/samples/office-samples.ts";
import { pdfOfPlacedText } from "../../testkit/samples/placed-glyphs.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { setOpenSearch } from "./opensearch/searching-node.ts";

export const PATIENTLY = { timeout: 240_000, interval: 500 };
const SITE = "https://town.example.org";
const PROSE = "The ferries leave the harbour at noon, and they return to the island before it is dark.";
const PDF = "application/pdf";

const digestOf = (body: string | Uint8Array) => ({ "WARC-Payload-Digest": `sha256:${sha256Of(Buffer.from(body))}` });
const record = (name: string, body: string | Uint8Array, type = "text/html", date = "2026-01-02T03:04:05Z") =>
  warcRecord({
    uri: `${SITE}/${name}`,
    date,
    fields: digestOf(body),
    block: httpResponse({ headers: { "Content-Type": type }, body }),
  });
const revisit = (name: string, original: string, body: string | Uint8Array, type: string) =>
  warcRecord({
    type: "revisit",
    uri: `${SITE}/${name}`,
    date: "2026-02-02T03:04:05Z",
    fields: {
      ...digestOf(body),
      "WARC-Profile": "http://netpreserve.org/warc/1.1/revisit/identical-payload-digest",
      "WARC-Refers-To-Target-URI": `${SITE}/${original}`,
    },
    block: httpResponse({ headers: { "Content-Type": type }, body: "" }),
  });
const rendered = (name: string, block: string) =>
  warcRecord({ type: "resource", uri: `urn:text:${SITE}/${name}`, contentType: "text/plain", block });

const REPORT = pdfFile({ pages: [[PROSE, "Education under communism"]] });
const SCHOOL = `<h1>Schools</h1><p>${PROSE} Educators of the community<p hidden>school lanterns`;
const THAI = pdfOfPlacedText([
  [
    { text: "ห", x: 0 },
    { text: "\u0e49", x: 0.53 },
    { text: "อ", x: 0.5 },
    { text: "ง", x: 1 },
  ],
]);

export const FILES = [
  gzipEach([
    record("report.pdf", REPORT, PDF),
    record("notes.txt", `${PROSE} Educated communities.`, "text/plain"),
    record("ferries.png", "no picture", "image/png"),
    record("locked.pdf", officeSample("locked.pdf"), PDF),
  ]),
  // The rendered text arrives before the page, which has all its words.
  gzipEach([rendered("early", `${PROSE} Departures`)]),
  gzipEach([
    record("early", `<p>${PROSE} Departures`),
    record("school", `${SCHOOL}<!-- 1 -->`),
    record("school", `${SCHOOL}<!-- 2 -->`, "text/html", "2026-03-02T03:04:05Z"),
    record("app", `<p>${PROSE}`),
    rendered("app", `${PROSE}\nCancelled crossings`),
    record("thai.pdf", THAI, PDF),
    record("book.pdf", pdfFile({ pages: [[PROSE]], chapters: ["Tides", "Moorings"] }), PDF),
    record("letter.doc", officeSample("letter.doc"), "application/msword"),
  ]),
  gzipEach([
    revisit("copy.pdf", "report.pdf", REPORT, PDF),
    revisit("copy", "school", `${SCHOOL}<!-- 1 -->`, "text/html"),
  ]),
];
const LOST = gzipEach([record("lost", `<h1>Lighthouses</h1><p>${PROSE} Keepers<p hidden>universities`)]);
const QUERIES = [
  ...["ferries", "communism", '"communism"', '"communities"', "educat*", '"school"', '"lanterns"', '"moorings"'],
  ...['"departures"', '"crossings"', '"ferries leave"', "letterhead", "locked", "ห้อง"],
];

export async function hitsOf(archive: NodeArchive, q: string) {
  // The first searches of an OpenSearch that has just started can time out.
  const found = await vi.waitFor(async () => {
    const response = await archive.get(`/api/v1/search?limit=50&q=${encodeURIComponent(q)}`);
    expect(response.status, response.text).toBe(200);
    return response.json;
  }, PATIENTLY);
  type Hit = Readonly<Record<"url" | "title" | "snippet" | "timestamp", string>> & { readonly captures: object };
  const { hits } = found as { hits: readonly Hit[] };
  return hits.map(({ url, title, snippet, timestamp, captures }) => ({ url, title, snippet, timestamp, captures }));
}

export const namesOf = async (archive: NodeArchive, q: string): Promise<string> =>
  (await hitsOf(archive, q))
    .map(({ url }) => url.slice(SITE.length + 1))
    .toSorted()
    .join(" ");

export async function store(archive: NodeArchive, files: readonly Buffer[]): Promise<void> {
  for (const file of files) {
    await archive.upload(file);
    await archive.searchable(sha256Of(file));
  }
}

export function rowsOf(file: string, sql: string): readonly unknown[] {
  using database = new DatabaseSync(file, { readOnly: true, timeout: 5_000 });
  return database
    .prepare(sql)
    .all()
    .map((row) => Object.values(row)[0]);
}

export async function expectUpgradeToEnd(file: string): Promise<void> {
  const state = () => rowsOf(file, "SELECT value FROM meta WHERE key = 'documents'")[0];
  await expect.poll(state, PATIENTLY).toMatch(/^8 0 0 /);
  const stemOnly = "SELECT url FROM docs WHERE id <= (SELECT value + 0 FROM meta WHERE key = 'stem_only')";
  expect(rowsOf(file, stemOnly)).toEqual([]);
}

export async function startWebhook(cleanUp: AsyncDisposableStack, file: string): Promise<readonly string[]> {
  const notifications: string[] = [];
  const webhook = createServer((request, response) => {
    void json(request).then((body) => {
      const { text } = body as { text: string };
      if (text.includes("the watch")) notifications.push(text);
      response.writeHead(204).end();
    });
  }).listen(0, "127.0.0.1");
  await once(cleanUp.use(webhook), "listening");
  await writeFile(file, `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`);
  return notifications;
}

const WATCHES = { word: "ferries", prefix: "educat*", thai: "ห้อง" };

async function feedOf(archive: NodeArchive, q = "ferries"): Promise<readonly string[] | null> {
  const { status, text } = await archive.get(`/_feed?q=${encodeURIComponent(q)}&collection=default`);
  expect(status, text).toBe(200);
  // The id of the feed itself has the port in it.
  return text.slice(text.indexOf("<entry")).match(/<(id|updated)>[^<]*/g);
}

async function freshResults(openSearch: OpenSearchConfig | undefined) {
  await using folder = await tempDir("forms-fresh");
  const dataDir = join(folder.path, "data");
  await using configured = await configuredNode({ dataDir });
  await setOpenSearch(configured.configFile, openSearch);
  await using node = await startArchiveNode({ dataDir, args: ["--config", configured.configFile] });
  await using archive = new NodeArchive(node);
  await store(archive, FILES);
  if (openSearch) await expect.poll(configured.status, PATIENTLY).toMatchObject(ONLY_OPENSEARCH);
  return await resultsOf(archive);
}

const ONLY_OPENSEARCH = { openSearch: { embeddedIndex: "Deleted" } };

async function resultsOf(archive: NodeArchive) {
  const results: Record<string, unknown> = {};
  for (const q of QUERIES) results[q] = await hitsOf(archive, q);
  return results;
}

/** @param newIndex - absent for the embedded index */
export async function upgradeForms(newIndex?: () => OpenSearchConfig): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await tempDir("forms-upgrade")).path;
  const [dataDir, webhookFile] = [join(folder, "data"), join(folder, "webhook")];
  const notifications = await startWebhook(cleanUp, webhookFile);
  const configured = cleanUp.use(await configuredNode({ dataDir, notifications: { webhookFile } }));
  await setOpenSearch(configured.configFile, newIndex?.());
  const place = { dataDir, args: ["--config", configured.configFile] };
  const index = join(dataDir, newIndex ? "opensearch.db" : "fulltext.db");
  const checkWatches = async () => {
    for (const name of Object.keys(WATCHES))
      expect(await sendNodeCommand(dataDir, "watch-check", { name })).toMatchObject({ problems: [] });
  };
  let feed: Awaited<ReturnType<typeof feedOf>>;
  {
    await using node = await startArchiveNode({ ...place, program: await releasedProgram("f827afeb") });
    await using archive = new NodeArchive(node);
    await store(archive, [...FILES, LOST]);
    if (newIndex) await expect.poll(configured.status, PATIENTLY).toMatchObject(ONLY_OPENSEARCH);
    expect([await namesOf(archive, "educat*"), await namesOf(archive, "ห้อง")]).toEqual(["", ""]);
    for (const [name, query] of Object.entries(WATCHES))
      await sendNodeCommand(dataDir, "watch-add", { name, query, pauseMinutes: 0 });
    await checkWatches();
    feed = await feedOf(archive);
    // Arrivals are compared with the upgrade in whole seconds.
    await delay(1_000);
    expect(feed?.length).toBe(20);
  }
  for (const path of globSync(`blobs/**/${sha256Of(LOST)}`, { cwd: dataDir })) await rm(join(dataDir, path));
  await using node = await startArchiveNode(place);
  await using archive = new NodeArchive(node);
  await expectUpgradeToEnd(index);
  await expect.poll(() => namesOf(archive, "educat*"), PATIENTLY).toBe("copy copy.pdf notes.txt report.pdf school");
  await expect.poll(() => namesOf(archive, '"keeper"'), PATIENTLY).toBe("");
  for (const q of ['"keepers"', "lighthouse", "universities"]) expect(await namesOf(archive, q), q).toBe("lost");
  expect(await namesOf(archive, "ห้อง")).toBe("thai.pdf");
  // A document that was made of its stored text keeps the version of its reader.
  const unread = rowsOf(index, `SELECT substr(url, ${SITE.length + 2}) FROM docs WHERE reader = 7 ORDER BY 1`);
  expect(unread).toEqual(newIndex ? [] : ["copy.pdf", "ferries.png", "locked.pdf", "notes.txt", "report.pdf"]);

  await checkWatches();
  expect({ notifications, feed: await feedOf(archive) }).toEqual({ notifications: [], feed });
  expect([await feedOf(archive, WATCHES.prefix), await feedOf(archive, WATCHES.thai)]).toEqual([null, null]);
  const later = gzipEach([record("later", `<p>${PROSE} Educational trips`)]);
  await store(archive, [later]);
  await checkWatches();
  expect(notifications).toEqual([expect.stringMatching(/^1 new page/), expect.stringMatching(/^1 new page/)]);
  // One entry, with its id and date.
  expect(await feedOf(archive, WATCHES.prefix)).toHaveLength(2);
  expect(await readFile(join(dataDir, "journal.ndjson"), "utf8")).toContain('"upgrade-time"');

  for (const file of [LOST, later]) expect((await archive.withdraw(sha256Of(file))).status).toBe(204);
  await expect.poll(() => namesOf(archive, "keepers OR trips"), PATIENTLY).toBe("");
  expect(await resultsOf(archive)).toEqual(await freshResults(newIndex?.()));
}
