/** Fills a collection with the files of several crawlers. Each has a page with a word that no other page has. */
import { readFile } from "node:fs/promises";
import { expect } from "vitest";
import type { MirrorArchive } from "../federation/mirror-archives.ts";
import { startWebsite } from "../servers/website.ts";
import { fixturePath } from "./fixtures.ts";
import { waczFile } from "./wacz-builder.ts";
import { exchangeRecords, gzipEach, warcinfo, warcRecord } from "./warc-builder.ts";

export interface PageToErase {
  readonly url: string;
  readonly word: string;
}

const WORD = "zqxjkvw";
const TEXTS = { ann: `Ann Miller ${WORD}`, bob: "Bob grows ferns" };
/** Written by Heritrix, and by Webrecorder's software. They are left out if the fixtures are missing. */
const REAL_FILES = [
  { name: "jwat/1-1-20110922131213-00000-svc-VirtualBox.arc", url: "http://www.rebels.dk/modules", word: "whammermod" },
  { name: "browsertrix/example-2.wacz", url: "http://example.com/*", word: "illustrativ" },
];

const pagesOf = (host: string) =>
  Object.entries(TEXTS).map(([name, text]) => ({ url: `https://${host}/${name}`, text }));
const exchangeOf = (url: string, text: string) => exchangeRecords({ uri: url, body: `<p>${text} at ${url}</p>` }, {});

/** Heritrix adds a record with the links of each page. */
function likeHeritrix(): Buffer {
  const contentType = "application/warc-fields";
  const records = pagesOf("heritrix.example.org").flatMap(({ url, text }) => [
    ...exchangeOf(url, text),
    warcRecord({
      type: "metadata",
      uri: url,
      contentType,
      block: `outlink: ${url}?q=${encodeURI(text)} L a/@href\r\n`,
    }),
  ]);
  return gzipEach([warcinfo(), ...records]);
}

/** Browsertrix Crawler writes texts and screenshots into files of their own, and repeats the texts in the list of pages. */
function likeBrowsertrix(): Promise<Buffer> {
  const pages = pagesOf("browsertrix.example.org");
  const derived = (...names: readonly string[]) =>
    pages.flatMap(({ url, text }) =>
      names.map((name) => warcRecord({ type: "resource", uri: `urn:${name}:${url}`, block: text })),
    );
  const list = pages.map((page) => `${JSON.stringify({ ...page, ts: "2026-01-02T03:04:05Z" })}\n`);
  return waczFile({
    "archive/rec.warc.gz": gzipEach([
      warcinfo(),
      ...pages.flatMap(({ url, text }) => exchangeOf(url, text)),
      ...derived("pageinfo"),
    ]),
    "archive/text.warc.gz": gzipEach([warcinfo(), ...derived("text", "textFinal")]),
    "archive/screenshots.warc.gz": gzipEach([warcinfo(), ...derived("view", "thumbnail")]),
    "pages/pages.jsonl": Buffer.from(list.join("")),
  });
}

/** @param collection - empty */
export async function addPagesToErase(archive: MirrorArchive, collection: string): Promise<readonly PageToErase[]> {
  const upload = async (bytes: Buffer) => expect((await archive.api.upload(bytes, collection)).status).toBe(201);
  await using site = await startWebsite({
    "/": '<a href="/ann">one</a> <a href="/bob">two</a>',
    "/ann": `<p>${TEXTS.ann}</p>`,
    "/bob": `<p>${TEXTS.bob}</p>`,
  });
  // The second crawl stores revisits.
  for (const files of [1, 2]) {
    await archive.place.ask("crawl-start", { seed: `${site.url}/`, collection, scope: "Host", delayMs: 500 });
    await archive.until("the crawl", async () => (await archive.api.hashes(collection)).length === files);
  }
  await upload(likeHeritrix());
  await upload(await likeBrowsertrix());
  const real = REAL_FILES.filter(({ name }) => fixturePath(name) !== undefined);
  for (const { name } of real) await upload(await readFile(fixturePath(name) ?? ""));
  const origins = [site.url, "https://heritrix.example.org", "https://browsertrix.example.org"];
  return [...origins.map((origin) => ({ url: `${origin}/ann`, word: WORD })), ...real];
}
