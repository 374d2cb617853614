import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { readPageList } from "./xml-lists.ts";

const PLACE = "https://example.org/lists/a.xml";
async function* inParts(bytes: Buffer): AsyncGenerator<Uint8Array, void> {
  for (let at = 0; at < bytes.length; at += 1_000) yield bytes.subarray(at, at + 1_000);
}
const read = (text: string | Buffer) => readPageList(inParts(Buffer.from(text)), PLACE);

const SITEMAP = `<?xml version="1.0"?><urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">
  <url><loc>https://example.org/a?x=1&amp;y=2</loc><image:image><image:loc>https://example.org/i.png</image:loc></image:image></url>
  <url><loc><![CDATA[ /b ]]></loc><xhtml:link rel="alternate" hreflang="de" href="/de/b"/></url></urlset>`;

test.each([
  ["plain", SITEMAP],
  ["compressed", gzipSync(SITEMAP)],
])("a sitemap, %s", async (_name, text) => {
  expect(await read(text)).toMatchObject({
    kind: "sitemap",
    pages: ["https://example.org/a?x=1&y=2", "https://example.org/b", "https://example.org/de/b"],
    sitemaps: [],
  });
});

test("a sitemap may be a text with a URL in each line", async () => {
  const urls = Array.from({ length: 100 }, (_, index) => `https://example.org/page-${index}`);
  expect(await read(`\uFEFF${urls.join("\r\n")}\n\n`)).toMatchObject({ kind: "sitemap", pages: urls });
});

test("a sitemap keeps an address whose path repeats, unless it is relative", async () => {
  const repeating = "https://example.org/0/0/0/0/0/0/0/0/page";
  const entries = [repeating, "a/b/a/b/a/b/a/b/a/b/"].map((url) => `<url><loc>${url}</loc></url>`);
  expect((await read(`<urlset>${entries.join("")}</urlset>`)).pages).toEqual([repeating]);
});

test("an index names sitemaps", async () => {
  const text =
    "<sitemapindex><sitemap><loc>/one.xml.gz</loc></sitemap><sitemap><loc>/two.xml</loc></sitemap></sitemapindex>";
  const { kind, pages, sitemaps } = await read(text);
  expect([kind, pages, sitemaps]).toEqual([
    "sitemap",
    [],
    ["https://example.org/one.xml.gz", "https://example.org/two.xml"],
  ]);
});

test.each([
  ["RSS", '<rss><channel><link>/home</link><item><link>/a</link><enclosure url="/a.mp3"/></item></channel></rss>'],
  ["RSS 1.0", "<rdf:RDF><channel><link>/home</link></channel><item><link>/a</link></item></rdf:RDF>"],
  ["Atom", '<feed><link href="/home"/><entry><link rel="edit" href="/edit"/><link href="/a"/></entry></feed>'],
])("%s names its entries", async (_name, text) => {
  expect(await read(text)).toMatchObject({ kind: "feed", pages: ["https://example.org/a"] });
});

test.each([
  ["another document", "<html><a href='/a'>a</a></html>", undefined],
  ["a damaged file", gzipSync(SITEMAP).subarray(0, 30), undefined],
  ["nothing", "", undefined],
])("%s is not a list", async (_name, text, kind) => {
  expect((await read(text)).kind).toBe(kind);
});

test("a file that decompresses to gigabytes, or nests endlessly, is handled quickly", {
  tags: "system",
  timeout: 60_000,
}, async () => {
  const before = process.cpuUsage();
  const bomb = gzipSync(`<urlset>${" ".repeat(60 * 1024 ** 2)}<url><loc>/a</loc></url></urlset>`, { level: 1 });
  expect((await read(bomb)).pages).toEqual([]);
  expect((await read(`<urlset>${"<a>".repeat(1_000_000)}`)).pages).toEqual([]);
  // Not by the clock: other tests run at the same time.
  const { user, system } = process.cpuUsage(before);
  expect((user + system) / 1_000).toBeLessThan(20_000);
});

test.each([
  ["plain", (text: string) => Buffer.from(text)],
  ["compressed", (text: string) => gzipSync(text)],
])("a %s file is closed as soon as it turns out not to be a list", async (_name, encode) => {
  const { promise: closed, resolve: close } = Promise.withResolvers<void>();
  async function* file() {
    try {
      yield encode("<other><a/></other>");
      for (;;) yield Buffer.from(" ");
    } finally {
      close();
    }
  }
  expect((await readPageList(file(), "https://example.org/list.xml")).kind).toBeUndefined();
  await closed;
});

const rss = (item: string, encoding = "UTF-8") =>
  `<?xml version="1.0" encoding="${encoding}"?><rss><channel><item>${item}</item></channel></rss>`;
const LINK = "<link>/müller</link>";

test.each([
  ["in Latin-1", Buffer.from(rss(LINK, "ISO-8859-1"), "latin1")],
  ["in Latin-1 that claims to be UTF-8", Buffer.from(rss(`${" ".repeat(20_000)}${LINK}`), "latin1")],
  ["in UTF-8 that claims to be Latin-2", rss(`${" ".repeat(20_000)}${LINK}`, "ISO-8859-2")],
  ["in its declared charset", Buffer.from(rss("<link>/m\x9fller</link>", "macintosh"), "latin1")],
  ["in UTF-16, compressed", gzipSync(Buffer.from(`\ufeff${rss(LINK, "UTF-16")}`, "utf16le"))],
  ["after a warning", `<br /><b>Warning</b>: line 3\n${rss(LINK)}`],
  ["with a permalink", rss('<guid isPermaLink="true">https://example.org/müller</guid>')],
  ["with a link and another id", rss(`<guid>https://example.org/?p=1</guid>${LINK}`)],
  ["with a base", '<feed xml:base="/a/b/"><entry xml:base="../../"><link href="müller"/></entry></feed>'],
  ["as JSON", JSON.stringify({ version: "https://jsonfeed.org/version/1.1", items: [{ url: "/müller" }] })],
])("a feed %s", async (_name, bytes) => {
  expect(await read(bytes)).toMatchObject({ kind: "feed", pages: ["https://example.org/m%C3%BCller"], omissions: [] });
});

test("a page that shows a feed is not a list", async () => {
  expect((await read(`<!doctype html><textarea>${rss(LINK)}</textarea>`)).kind).toBeUndefined();
});

test("a sitemap may exceed 50,000 entries, and what does not fit is counted", { tags: "system" }, async () => {
  const urls = Array.from({ length: 250_007 }, (_, index) => `https://example.org/${index}`);
  const { pages, omissions } = await read(urls.join("\n"));
  expect([pages.length, omissions]).toEqual([250_000, [{ kind: "list-entries", links: 7 }]]);
});
