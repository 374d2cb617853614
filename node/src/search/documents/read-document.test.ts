/** Text extraction from documents as office programs and PDF printers write them. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { officeFile, pdfFile } from "../../../../test/testkit/samples/document-builder.ts";
import { fixturePath } from "../../../../test/testkit/samples/fixtures.ts";
import { officeSample } from "../../../../test/testkit/samples/office-samples.ts";
import { ZIP_WITH_DISTANT_DIRECTORY } from "../../../../test/testkit/samples/wacz-builder.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { memorySource } from "../../archive/warc/byte-source.ts";
import { decodeContent, openPayload } from "../../archive/warc/payload.ts";
import { readArchive } from "../../archive/warc/record-reader.ts";
import { mediaTypeOf } from "../text/media-type.ts";
import type { ReadingLimits } from "./document-text.ts";
import { readDocument } from "./read-document.ts";

const LIMITS: ReadingLimits = { bodyChars: 100_000, headingChars: 1_000, titleChars: 200, isLate: () => false };
const read = (body: Uint8Array, limits = LIMITS) => readDocument(new Uint8Array(body), limits);

test("extracts the text, title, chapters and language of a PDF", async () => {
  const pdf = pdfFile({
    pages: [["The harbour in winter", "Few boats came in Janu-", "ary."], ["An appendix (tides)"]],
    title: "Harbour report",
    language: "en-GB",
    chapters: ["Boats", "Tides"],
  });
  const text = await read(pdf);
  expect(text).toMatchObject({ title: "Harbour report", headings: "Boats\nTides", language: "en-GB" });
  expect(text.body).toContain("Few boats came in January.");
  expect(text.body).toContain("An appendix (tides)");
});

test("a ZIP64 file whose directory is far beyond its end is unreadable, in memory and on disk", async () => {
  await using folder = await tempDir("document");
  const path = join(folder.path, "far.docx");
  await writeFile(path, ZIP_WITH_DISTANT_DIRECTORY);
  await expect(read(ZIP_WITH_DISTANT_DIRECTORY)).rejects.toMatchObject({ code: "UNREADABLE" });
  await expect(readDocument(path, LIMITS)).rejects.toMatchObject({ code: "UNREADABLE" });
});

test.each(["Microsoft Word - final_v3.doc", "untitled", "report.indd", "  "])(
  "a PDF titled %j gets its title from the largest text on its first page",
  async (title) => {
    const lines = ["City of Example", { text: "Minutes of", size: 24 }, { text: "the council", size: 24 }, "Item 1"];
    expect((await read(pdfFile({ pages: [[...lines, "Item 2"]], title }))).title).toBe("Minutes of the council");
  },
);

test("a long PDF is read up to its limits", async () => {
  const pages = Array.from({ length: 50 }, (_none, at) => [`page ${at} of the book`]);
  const { body } = await read(pdfFile({ pages }), { ...LIMITS, bodyChars: 100 });
  expect(body).toHaveLength(100);
  let looks = 0;
  const isLate = () => ++looks > 3;
  expect((await read(pdfFile({ pages }), { ...LIMITS, isLate })).body).toContain("page 2 of the book");
  expect(looks).toBe(4);
});

const P = (text: string, more = "") => `<w:p>${more}<w:r><w:t>${text}</w:t></w:r></w:p>`;

test("extracts paragraphs and headings of a Word document, without deleted text", async () => {
  const heading = '<w:pPr><w:pStyle w:val="Heading1"/></w:pPr>';
  const docx = await officeFile({
    "word/document.xml": `<w:document><w:body>${P("Boats &amp; nets", heading)}${P("We mend")}<w:p><w:del><w:r><w:delText>lost</w:delText></w:r></w:del><w:r><w:instrText>PAGE</w:instrText><w:t>Mon</w:t></w:r><w:r><w:t>day</w:t><w:br/><w:t>noon</w:t></w:r></w:p></w:body></w:document>`,
    "word/footnotes.xml": `<w:footnotes>${P("a footnote")}</w:footnotes>`,
    "docProps/core.xml":
      "<cp:coreProperties><dc:title>Our harbour</dc:title><dc:language>de</dc:language></cp:coreProperties>",
  });
  expect(await read(docx)).toEqual({
    title: "Our harbour",
    language: "de",
    headings: "Boats & nets",
    body: "Boats & nets\nWe mend\nMonday noon\na footnote",
  });
});

test("slides are read in order, each with its title", async () => {
  const slide = (text: string) =>
    `<p:sld><p:sp><p:nvPr><p:ph type="title"/></p:nvPr><a:p><a:r><a:t>${text}</a:t></a:r></a:p></p:sp><p:sp><a:p><a:r><a:t>text</a:t></a:r></a:p></p:sp></p:sld>`;
  const slides = {
    "ppt/slides/slide10.xml": slide("ten"),
    "ppt/slides/slide2.xml": slide("two"),
    "ppt/slides/slide1.xml": slide("one"),
  };
  const { headings, body } = await read(await officeFile(slides));
  expect(headings).toBe("one\ntwo\nten");
  expect(body).toBe("one\ntext\ntwo\ntext\nten\ntext");
});

test("extracts cell texts and sheet names of a spreadsheet", async () => {
  const { body } = await read(
    await officeFile({
      "xl/workbook.xml": '<workbook><sheets><sheet name="Catches"/></sheets></workbook>',
      "xl/sharedStrings.xml":
        "<sst><si><t>cod</t></si><si><r><t>red</t></r><r><t>fish</t></r><rPh><t>sound</t></rPh></si></sst>",
      "xl/worksheets/sheet1.xml":
        '<worksheet><c t="s"><v>1</v></c><c t="inlineStr"><is><t>eel</t></is></c></worksheet>',
    }),
  );
  expect(body.split("\n").toSorted()).toEqual(["Catches", "cod", "eel", "redfish"]);
});

test("extracts paragraphs, headings and title of a LibreOffice document", async () => {
  const odt = await officeFile({
    mimetype: "application/vnd.oasis.opendocument.text",
    "content.xml":
      "<office:document-content><office:body><office:text><text:tracked-changes><text:p>gone</text:p></text:tracked-changes><text:h>Nets</text:h><text:p>Old<text:s/>and <text:span>new</text:span></text:p></office:text></office:body></office:document-content>",
    "meta.xml":
      "<office:document-meta><office:meta><dc:title>About nets</dc:title></office:meta></office:document-meta>",
  });
  expect(await read(odt)).toMatchObject({ title: "About nets", headings: "Nets", body: "Nets\nOld and new" });
});

test("a file of OpenOffice.org 1 is recognised by its bytes or its name, and read", async () => {
  const mime = "application/vnd.sun.xml.writer";
  const note = "<text:footnote><text:footnote-citation>1</text:footnote-citation><text:p>cod</text:p></text:footnote>";
  const content = `<!DOCTYPE office:document-content PUBLIC "-//OpenOffice.org//DTD OfficeDocument 1.0//EN" "office.dtd">
<office:document-content><office:body><text:p>Old<text:tab-stop/>nets${note}</text:p></office:body></office:document-content>`;
  const typed = await officeFile({ mimetype: mime, "content.xml": content }, { isPacked: false });
  const untyped = await officeFile({ "content.xml": content });
  const hints = { declared: "application/octet-stream", identified: undefined };
  expect(mediaTypeOf(typed, { ...hints, url: "http://a.example/" })).toBe(mime);
  expect(mediaTypeOf(untyped, { ...hints, url: "http://a.example/nets.sxw" })).toBe(mime);
  expect((await read(typed)).body.split(/\s+/)).toEqual(["Old", "nets", "cod"]);
});

test("chapters of an EPUB book are extracted in reading order", async () => {
  const page = (text: string) =>
    `<html><head><title>x</title></head><body><h1>${text}</h1><p>It was ${text}.</p></body></html>`;
  const epub = await officeFile({
    mimetype: "application/epub+zip",
    "META-INF/container.xml": '<container><rootfiles><rootfile full-path="OEBPS/book.opf"/></rootfiles></container>',
    "OEBPS/book.opf":
      '<package><metadata><dc:title>The sea</dc:title><dc:title>A series</dc:title><dc:language>en</dc:language></metadata><manifest><item id="b" href="b%20b.xhtml"/><item id="a" href="a.xhtml"/></manifest><spine><itemref idref="a"/><itemref idref="b"/></spine></package>',
    "OEBPS/a.xhtml": page("morning"),
    "OEBPS/b b.xhtml": page("evening"),
  });
  expect(await read(epub)).toEqual({
    title: "The sea",
    language: "en",
    headings: "morning\nevening",
    body: "morning\nIt was morning.\nevening\nIt was evening.",
  });
});

test.each([
  ["a PDF without anything behind its header", Buffer.from("%PDF-1.7\n")],
  ["a ZIP file without its end", Buffer.from("PK\u0003\u0004 and nothing more")],
  ["a ZIP file of another kind", await officeFile({ "a.txt": "words" })],
])("%s cannot be read", async (_name, body) => {
  await expect(read(body)).rejects.toMatchObject({ name: "DocumentError", code: "UNREADABLE" });
});

const IN_ALL = "kingfishers harbour Привет Größe sidebar cod eel weir remark footline".split(" ");

test.each([
  ...["doc", "docx", "odt", "rtf", "pdf"].map((type) => [
    `letter.${type}`,
    "letterhead footnote endnote sluice anchor",
  ]),
  ...["xls", "xlsx", "ods"].map((type) => [`sheet.${type}`, "letterhead Catches Second 4711"]),
  ...["ppt", "pptx", "odp"].map((type) => [`slides.${type}`, "Wildlife"]),
])("%s has the words of all its parts, and none of them are joined", async (name = "", more = "") => {
  const { body, variants = "", omission } = await read(officeSample(name));
  expect(`${body} ${variants}`.split(/\s+/)).toEqual(expect.arrayContaining([...IN_ALL, ...more.split(" ")]));
  expect([omission, body.includes("Click to")]).toEqual([undefined, false]);
});

test.each([
  ["letter.doc", "application/msword"],
  ["letter.rtf", "application/rtf"],
  ["sheet.xls", "application/vnd.ms-excel"],
  ["slides.ppt", "application/vnd.ms-powerpoint"],
])("%s is recognised by its bytes, and is unreadable if it is cut", async (name, mime) => {
  const bytes = officeSample(name);
  expect(mediaTypeOf(bytes, { url: "http://a.example/", declared: "text/plain", identified: undefined })).toBe(mime);
  if (mime !== "application/rtf")
    await expect(read(bytes.subarray(0, 600))).rejects.toMatchObject({ code: "UNREADABLE" });
});

test("a comment or a text box splits no word", async () => {
  const box = `<w:r><w:pict><w:txbxContent>${P("sidebar")}</w:txbxContent></w:pict></w:r>`;
  const docx = await officeFile({ "word/document.xml": P("fishers", `<w:r><w:t>king</w:t></w:r>${box}`) });
  const odt = await officeFile({
    "content.xml": "<text:p>king<office:annotation><text:p>sidebar</text:p></office:annotation>fishers</text:p>",
  });
  for (const file of [docx, odt]) expect((await read(file)).body).toBe("kingfishers\nsidebar");
});

test("embedded documents are read, up to a depth", async () => {
  let file = officeSample("sheet.xls");
  const texts = [];
  for (const word of ["one", "two", "three"]) {
    file = await officeFile({ "word/document.xml": P(word), "word/embeddings/a.bin": file });
    texts.push(await read(file));
  }
  expect(texts.map(({ body, omission }) => [body.includes("Catches"), omission])).toEqual([
    [true, undefined],
    [true, undefined],
    [false, "too-deep"],
  ]);
});

test("a document says why text is missing", async () => {
  const book = pdfFile({ pages: [["first page"], ["second page"]] });
  const broken = await officeFile({ "word/document.xml": P("one"), "word/embeddings/a.docx": "PK\u0003\u0004" });
  expect((await read(book, { ...LIMITS, bodyChars: 5 })).omission).toBe("too-long");
  expect((await read(book, { ...LIMITS, isLate: () => true })).omission).toBe("too-slow");
  expect((await read(pdfFile({ pages: [[]] }))).omission).toBe("no-text");
  expect(await read(broken)).toMatchObject({ body: "one", omission: "damaged" });
  const odt = await officeFile({ "content.xml": "x", "META-INF/manifest.xml": "<manifest:encryption-data/>" });
  for (const locked of [officeSample("locked.pdf"), odt]) {
    await expect(read(locked)).rejects.toMatchObject({ details: { omission: "encrypted" } });
  }
});

const REAL = fixturePath("aut/example.docs.warc.gz");
const REAL_PDF = fixturePath("aut/example.pdf.warc.gz");

async function documentsIn(path: string): Promise<ReadonlyMap<string, Buffer>> {
  const found = new Map<string, Buffer>();
  for await (const entry of readArchive(memorySource(await readFile(path)), AbortSignal.timeout(20_000))) {
    if (entry.kind === "damage" || entry.record.type !== "response") continue;
    const parts: Uint8Array[] = [];
    for await (const part of decodeContent(await openPayload(entry.record), 1 << 26)) parts.push(part);
    found.set(entry.record.targetUri ?? "", Buffer.concat(parts));
  }
  return found;
}

test.skipIf(REAL === undefined)("extracts the words of fixture files from Google Docs and LibreOffice", async () => {
  const found = await documentsIn(REAL ?? "");
  const files = [...found].filter(([url]) => /\.(?:pptx|odp|ods|docx|odt|xlsx)$/.test(url));
  expect(files).toHaveLength(6);
  for (const [url, body] of files) expect((await read(body)).body.toLowerCase(), url).toMatch(/archives\s+unleashed/);
});

test.skipIf(REAL_PDF === undefined)("extracts title and text of a paper among the fixtures", async () => {
  const files = [...(await documentsIn(REAL_PDF ?? "")).values()].filter((body) => body.includes("%PDF-"));
  const texts = await Promise.all(files.map((body) => read(body)));
  expect(texts.map(({ title }) => title)).toContain("The Cost of a WARC: Analyzing Web Archives in the Cloud");
  for (const { body } of texts) expect(body).toContain("Jimmy Lin");
});
