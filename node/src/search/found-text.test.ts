/** Text extraction from pages with wrong or unusual declarations of type and encoding. */

import { expect, test } from "vitest";
import { officeFile, pdfFile } from "../../../test/testkit/samples/document-builder.ts";
import { warcRecord } from "../../../test/testkit/samples/warc-builder.ts";
import { NOTHING_INDEXED } from "../../../test/testkit/search/idle-thread.ts";
import { memorySource } from "../archive/warc/byte-source.ts";
import { decodeContent, openPayload } from "../archive/warc/payload.ts";
import { readRecordAt } from "../archive/warc/record-reader.ts";
import { toEntry } from "./index/index-batch.ts";
import { queryForms } from "./text/analyzer.ts";
import { decodeText, encodeAs } from "./text/charset.ts";
import { DEFAULT_CAPS } from "./text/extraction-caps.ts";
import { beginsAsHtml } from "./text/sniff-html.ts";
import { extractText } from "./text/text-extractor.ts";

test("a byte order mark wins over the header's charset", () => {
  const bytes = Buffer.from("\ufeffPříliš", "utf8");
  expect(decodeText(bytes, "text/html; charset=windows-1250", true)).toEqual({ text: "Příliš", charset: "utf-8" });
});

/** Bytes as Python's codecs write them. */
const RARE: readonly (readonly [charset: string, hex: string, text: string])[] = [
  [
    "iso-2022-jp",
    "1b24423863475a244f472d24472422246b21234c3e4130244f245e24404c35242421231b2842",
    "吾輩は猫である。名前はまだ無い。",
  ],
  ["x-mac-cyrillic", "8ff0e8e2e5f22c20ece8f0", "Привет, мир"],
  ["iso-8859-16", "aa636f616ce320ba6920fe6172e3", "Școală și țară"],
  ["koi8-u", "f5cbd2c1a7cec1", "Україна"],
];
test.each(RARE)("%s is decoded, declared by a header", (charset, hex, text) => {
  const { text: decoded } = decodeText(Buffer.from(hex, "hex"), `text/html; charset=${charset}`, true);
  expect(decoded).toBe(text);
});

const typed = (mime: string, identified: string, body: string | Uint8Array) =>
  toEntry(
    {
      urlkey: "example,a)/",
      url: "http://a.example/",
      timestamp: "20260101000000",
      digest: "a",
      revisit: false,
      mime,
      identifiedMime: identified,
      payload: async () => ({ contentType: undefined, body: Buffer.from(body) }),
    },
    { sequence: 1, hash: "a".repeat(64), collection: "web" },
    { ...NOTHING_INDEXED, readDocument: async () => undefined },
  );

test.each([
  ["", "text/plain", "plain words", "text/plain"],
  ["application/octet-stream", "text/html", "words without a tag", "text/html"],
  ["application/octet-stream", "text/plain", "<!doctype html><p>words", "text/html"],
  ["application/octet-stream", "", "words", "application/octet-stream"],
  ["text/plain", "text/html", "words", "text/plain"],
])(
  "a body sent as %j that a crawler identified as %j is indexed by its real type",
  async (mime, identified, text, found) => {
    expect((await typed(mime, identified, text))?.document?.mime).toBe(found);
  },
);

test("a body without a type that a crawler identified as a style sheet is not indexed", async () => {
  expect(await typed("", "text/css", "a{}")).toBeUndefined();
});

test("7-bit encodings with escape sequences are detected without a declaration", () => {
  const [, hex = "", text = ""] = RARE[0] ?? [];
  const bytes = Buffer.from(hex, "hex");
  expect(decodeText(Buffer.concat([bytes, Buffer.from(" "), bytes]), undefined, false).text).toBe(`${text} ${text}`);
});

test.each(["\u00ad", "\u200b", "\u200d", "\u2060", "\ufeff"])("invisible %j does not split a word", (invisible) => {
  const body = Buffer.from(`<p>Donau${invisible}dampf${invisible}schiff`, "utf8");
  const input = { url: "http://a.example/", mime: "text/html", contentType: "text/html; charset=utf-8", body };
  expect(extractText(input, DEFAULT_CAPS, () => 0).body).toBe("Donaudampfschiff");
  expect(queryForms(`donau${invisible}dampf`, [])).toEqual([["donaudampf"]]);
});

test.each(["<!DOCTYPE html><p>", "\n <HTML>", "\ufeff<body class=a>", "<!-- a --><p>", "<title>x"])(
  "%j begins as a page",
  (text) => {
    expect(beginsAsHtml(Buffer.from(text, "utf8"))).toBe(true);
  },
);

test.each(["", "%PDF-1.4", "<?xml version='1.0'?>", "html", "<pre>", "PK\u0003\u0004"])(
  "%j is not sniffed as HTML",
  (text) => {
    expect(beginsAsHtml(Buffer.from(text))).toBe(false);
  },
);

test.each(["none", "UTF-8", "utf8", "text/html", "binary"])("Content-Encoding: %s is ignored", async (coding) => {
  const block = `HTTP/1.1 200 OK\r\nContent-Encoding: ${coding}\r\n\r\nhello`;
  const file = memorySource(warcRecord({ uri: "http://a.example/", block }));
  await using opened = await readRecordAt(file, { offset: 0, skip: 0 });
  const parts: Uint8Array[] = [];
  for await (const part of decodeContent(await openPayload(opened.record), 1_000)) parts.push(part);
  expect(Buffer.concat(parts).toString()).toBe("hello");
});

const wide = (text: string) => Buffer.from(text, "utf16le");
const PAGE = "<html><title>Wörter</title><p>Die Häuser sind schön und größer als früher";

test.each([
  ["UTF-16 without a mark or a declaration", wide(PAGE), "text/html"],
  ["UTF-16 with its large end first, declared without it", wide(PAGE).swap16(), "text/html; charset=utf-16"],
  ["UTF-8 that is called UTF-16", Buffer.from(PAGE), "text/html; charset=utf-16"],
  ["UTF-8 that is called unicode", Buffer.from(PAGE), "text/html; charset=unicode"],
  ["UTF-8 that is called Latin-1", Buffer.from(PAGE), "text/html; charset=iso-8859-1"],
  ["Latin-1 that is called UTF-8", Buffer.from(PAGE, "latin1"), "text/html; charset=utf-8"],
  [
    "Latin-1 behind a declaration in a comment",
    Buffer.from(`<!-- <meta charset=big5> -->${PAGE}`, "latin1"),
    "text/html",
  ],
])("%s is decoded correctly", (_name, bytes, contentType) => {
  expect(decodeText(bytes, contentType, true).text).toContain("Häuser sind schön");
});

test("an XML declaration names the charset", () => {
  const bytes = Buffer.from("<?xml version='1.0' encoding='windows-1251'?><a>\xcf\xf0\xe8\xe2\xe5\xf2</a>", "latin1");
  expect(decodeText(bytes, "text/xml", true).text).toContain("Привет");
});

const FEED =
  "<rss><channel><title>News</title><item><title>Flood</title><description><![CDATA[<b>water</b>]]></description></item></channel></rss>";

test.each([
  ["application/rss+xml", FEED, "News", ["Flood", "water"]],
  ["image/svg+xml", "<svg><title>Chart</title><text>rainfall</text></svg>", "x", ["Chart", "rainfall"]],
  ["application/xhtml+xml", "<html><script src='a'/><title>T</title><p>seen</p></html>", "T", ["seen"]],
  ["application/json", String.raw`{"a":"\u00c4pfel\nBirnen"}`, "x", ["Äpfel Birnen"]],
  ["text/x-markdown", "# words", "x", ["words"]],
  ["text/html", "<nav>menu<p>never closed", "x", ["menu", "never closed"]],
  ["text/html", "<select><option>choice</select><footer>imprint", "x", ["choice", "imprint"]],
])("the words of %s are extracted: %s", (mime, text, title, words) => {
  const input = { url: "http://a.example/x", mime, contentType: mime, body: Buffer.from(text) };
  const page = extractText(input, DEFAULT_CAPS, () => 0);
  expect(page.title).toBe(title);
  for (const word of words) expect(page.body).toContain(word);
});

test.each([
  "text/htm",
  "application/x-unknown-content-type",
  "application/force-download",
  "*/*",
  "binary/octet-stream",
])("a page that is sent as %s is indexed as a page", async (mime) => {
  expect((await typed(mime, "", "<!doctype html><p>words"))?.document?.mime).toBe("text/html");
});

const PDF = pdfFile({ pages: [["words"]], title: "Report" });
const DOCX = await officeFile({ "word/document.xml": "<w:p><w:t>words</w:t></w:p>" });
const ODT = await officeFile(
  { mimetype: "application/vnd.oasis.opendocument.text", "content.xml": "" },
  { isPacked: false },
);
const ZIP = await officeFile({ "readme.txt": "words" });

test.each([
  ["text/html", PDF, "application/pdf"],
  ["text/plain", Buffer.concat([Buffer.from("<br />Warning: a script failed\n"), PDF]), "application/pdf"],
  ["application/x-msdos-program", PDF, "application/pdf"],
  ["application/octet-stream", DOCX, "application/vnd.openxmlformats-officedocument.wordprocessingml.document"],
  ["text/html", DOCX, "application/vnd.openxmlformats-officedocument.wordprocessingml.document"],
  ["application/zip", ODT, "application/vnd.oasis.opendocument.text"],
  ["text/html", ZIP, "application/zip"],
  ["text/plain", Buffer.from("\x89PNG\r\n\x1a\n", "latin1"), "image/png"],
  ["text/plain", "<!-- a --><!DOCTYPE html><p>words", "text/html"],
  ["text/plain", wide("\ufeff<html><p>words"), "text/html"],
  ["application/pdf", "<html><p>Please log in", "text/html"],
  ["application/json", "<html><p>Not found", "text/html"],
  ["application/octet-stream", "<?xml version='1.0'?><a>words</a>", "application/xml"],
  ["text/html", "<p>A PDF begins with %PDF-1.7", "text/html"],
  ["text/plain", "A PDF begins with %PDF-1.7", "text/plain"],
  ["text/markdown", "<p align=center>logo</p>\n# words", "text/markdown"],
])("the bytes decide the type of a body that is sent as %s (%#)", async (mime, body, found) => {
  expect((await typed(mime, "", body))?.document?.mime).toBe(found);
});

const RUSSIAN = "Все счастливые семьи похожи друг на друга, каждая несчастливая семья несчастлива по-своему.";
const JAPANESE = "吾輩は猫である。名前はまだ無い。どこで生れたかとんと見当がつかぬ。";
const SCRIPT = `<script>${"var a;".repeat(4_000)}</script>`;

test.each([
  ["windows-1251", "iso-8859-1", `<p>${RUSSIAN}`],
  ["windows-1250", "iso-8859-1", "<meta charset=windows-1250><p>Příliš žluťoučký kůň"],
  ["shift_jis", "utf-8", `<p>${JAPANESE}`],
  ["koi8-r", "utf-8", "<meta charset=koi8-r><p>Привет"],
  ["utf-8", "shift_jis", `<p>${JAPANESE}`],
  ["utf-8", "iso-8859-1", `${SCRIPT}${PAGE}`],
  ["latin1", "", `${SCRIPT}${PAGE}`],
  ["latin1", "iso-8859-1", `<p>${"Déjà vu, créée à côté. ".repeat(20)}`],
])("%s that is called %j is decoded correctly (%#)", (charset, declared, text) => {
  expect(decodeText(encodeAs(text, charset), `text/html; charset=${declared}`, true).text).toBe(text);
});
