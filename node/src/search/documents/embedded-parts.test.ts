/** Embedded, hidden and scanned parts of documents are read, or the document says why not. */
import { deflateSync } from "node:zlib";
import { expect, test } from "vitest";
import {
  compoundFile,
  packaged,
  rtfWithObject,
  sampleStreams,
  sized,
} from "../../../../test/testkit/samples/compound-files.ts";
import { officeFile, pdfFile } from "../../../../test/testkit/samples/document-builder.ts";
import { officeSample } from "../../../../test/testkit/samples/office-samples.ts";
import { readDocument } from "./read-document.ts";

async function read(file: Uint8Array, bodyChars = 100_000) {
  const { body, omission } = await readDocument(new Uint8Array(file), {
    bodyChars,
    headingChars: 100,
    titleChars: 100,
    isLate: () => false,
  });
  return { words: body.split(/\s+/), omission };
}
const having = (words: string, omission?: string) => ({
  words: expect.arrayContaining(words.split(" ")) as unknown,
  omission,
});

const WORD = sampleStreams("objects.doc", "WordDocument", "1Table");
const workbook = (): Buffer => sampleStreams("objects.xls", "Workbook")["Workbook"] as Buffer;
const NATIVE = "\u0001Ole10Native";
const docx = (word: string, parts = {}) =>
  officeFile({ "word/document.xml": `<w:p><w:t>${word}</w:t></w:p>`, ...parts });

test.each([
  ["objects.doc", "Inner"],
  ["objects.xls", "pillar furrow cellar Backstage"],
  ["objects.ppt", "motto"],
])("%s has the words of its embedded document, its decorative text and %s", async (name, more) => {
  const text = await read(officeSample(name));
  expect(text).toEqual(having(`outer lamprey ornament ${more}`));
  expect(text.words).not.toContain("Click");
});

/** "xy" above "2" in the versions 2, 3 and 5 of the format. */
const FORMULAS = [
  "0200010100 0a01 030e0000 01 128378 128379 00 01 028832 00 000000",
  "030101030a 0a01 030e0000 01 12837800 12837900 00 01 02883200 00 000000",
  "0501000609 4400 01 134100 11054100 1200 01212f 00 010100 0a0100 03000b0000 0100 0200837800 020483790079 00 0100 0200883200 00 000000",
].map((hex) => Buffer.from(hex.replaceAll(" ", ""), "hex"));

test.each(FORMULAS.map((formula) => [formula[0], formula] as const))(
  "a formula of version %i is read",
  async (_version, formula) => {
    const stream = Buffer.concat([Buffer.of(28), Buffer.alloc(27), formula]);
    for (const file of [
      compoundFile({ ...WORD, "ObjectPool/_1/Equation Native": stream }),
      compoundFile({ ...WORD, [`ObjectPool/_1/${NATIVE}`]: sized(formula) }),
      rtfWithObject(sized(formula)),
      await docx("outer", { "word/embeddings/a.bin": compoundFile({ "Equation Native": stream }) }),
    ])
      expect(await read(file)).toEqual(having("outer xy 2"));
    expect(await read(rtfWithObject(sized(formula.subarray(0, -6))))).toEqual(having("outer", "damaged"));
  },
);

test("a formula in an OpenDocument file is read without its source", async () => {
  const formula = '<math><mi>speed</mi><mn>2</mn><annotation encoding="StarMath 5.0">over</annotation></math>';
  const file = await officeFile({ "content.xml": "<text:p>outer</text:p>", "Object 1/content.xml": formula });
  expect((await read(file)).words).toEqual(["outer", "speed", "2"]);
});

const MHTML = `MIME-Version: 1.0\nContent-Type: multipart/related;\n boundary="b"\n\n--b
Content-Type: text/html; charset=utf-8\nContent-Transfer-Encoding: base64\n\n${btoa("<p>inner")}\n--b
Content-Type: image/png\n\npixels\n--b`;

test.each([
  ["word/chunk.html", "<html><p>inner", undefined],
  ["chunk.txt", "inner", undefined],
  ["word/afchunk.mht", `${MHTML}--`, undefined],
  ["word/cut.mht", MHTML, "damaged"],
])("%s in a Word file is read", async (name, part, omission) => {
  expect(await read(await docx("outer", { [name]: part }))).toEqual({ words: ["outer", "inner"], omission });
});

const HOLDERS: Readonly<Record<string, (file: Buffer) => Buffer | Promise<Buffer>>> = {
  doc: (file) => compoundFile({ ...WORD, [`ObjectPool/_1/${NATIVE}`]: packaged(file) }),
  xls: (file) => compoundFile({ Workbook: workbook(), "MBD00000001/Package": file }),
  rtf: (file) => rtfWithObject(sized(file)),
  "binary rtf": (file) => rtfWithObject(packaged(file), { isBinary: true }),
  docx: (file) => docx("outer", { "word/embeddings/a.bin": compoundFile({ [NATIVE]: packaged(file) }) }),
  pdf: (file) => pdfFile({ pages: [["outer"]], pinned: file }),
};

test.each(Object.entries(HOLDERS))("a file embedded in %s is read or reported", async (_name, holding) => {
  const inner = await docx("inner");
  const cases = [
    [inner, having("outer inner")],
    [await holding(inner), having("outer inner")],
    [await holding(await holding(inner)), having("outer", "too-deep")],
    [officeSample("sheet.xls"), having("outer Catches")],
    [Buffer.from("plain {{ text"), having("outer plain")],
    [Buffer.from("<html><p>page</p>"), having("outer page")],
    [Buffer.from('<?xml version="1.0"?><list><item>one</item><item>two</item></list>'), having("outer one two")],
    [Buffer.from("GIF89a\0\0"), having("outer")],
    [pdfFile({ pages: [[]] }), having("outer", "no-text")],
    [officeSample("locked.pdf"), having("outer", "encrypted")],
    [inner.subarray(0, 60), having("outer", "damaged")],
    [await officeFile({ "a.txt": "zipped" }), having("outer", "damaged")],
    [compoundFile({ VisioDocument: Buffer.alloc(9) }), having("outer", "damaged")],
  ] as const;
  for (const [at, [file, expected]] of cases.entries())
    expect(await read(await holding(file)), `case ${at}`).toEqual(expected);
});

test("wrappers in wrappers end at the limit of depth", async () => {
  let file: Buffer = Buffer.from("core");
  for (let level = 0; level < 10; level += 1) file = compoundFile({ Package: file });
  expect((await read(file)).omission).toBe("too-deep");
});

const OBJECT = "10001110";
test.each([
  ["an object beyond the limit", OBJECT, 8, Buffer.alloc(4, 0x7f), "too-large"],
  ["an object that is larger than it says", OBJECT, 12, deflateSync(Buffer.alloc(500_000, "a")), "damaged"],
  ["an overwritten object", OBJECT, 0, Buffer.alloc(8), "damaged"],
  ["an overwritten slide", "0f00ee03", 0, Buffer.alloc(8), "damaged"],
])("a presentation with %s says so", async (_name, header, offset, bytes, omission) => {
  const streams = sampleStreams("objects.ppt", "PowerPoint Document", "Current User");
  const main = streams["PowerPoint Document"] as Buffer;
  bytes.copy(main, main.indexOf(header, 0, "hex") + offset);
  expect(await read(compoundFile(streams))).toEqual(having("motto", omission));
});

test("a workbook or an RTF file without its end says so", async () => {
  expect(await read(compoundFile({ Workbook: workbook().subarray(0, -60) }))).toEqual(having("outer", "damaged"));
  expect(await read(rtfWithObject(packaged("inner")).subarray(0, -9))).toEqual(having("outer", "damaged"));
});

test("the labels and the title of a chart of Microsoft Graph are read", async () => {
  const record = (type: number, hex: string, text = "") => {
    const data = Buffer.concat([Buffer.from(hex, "hex"), Buffer.from(text, "utf16le")]);
    return Buffer.concat([Buffer.of(type & 0xff, type >> 8, data.length, 0), data]);
  };
  const chart = Buffer.concat([
    ...[record(0x809, "80060500"), record(0x85, "14000000"), record(0x0a, ""), record(0x809, "80060080")],
    ...[record(0x204, "010000000000000401", "East"), record(0x100d, "00000501", "Sales"), record(0x0a, "")],
  ]);
  expect(await read(compoundFile({ ...WORD, "ObjectPool/_1/Workbook": chart }))).toEqual(having("outer East Sales"));
});

test("decorative text and the text boxes of Word 95 are read in RTF", async () => {
  const rtf = String.raw`{\rtf1 outer{\shp{\*\shpinst{\sp{\sn gtextUNICODE}{\sv ornament}}}}{\*\do\dptxbx{\dptxbxtext box}}}`;
  expect(await read(Buffer.from(rtf))).toEqual(having("outer ornament box"));
});

const picture = (size: number) => ({ operators: `q ${size} 0 0 ${size} 0 0 cm BI /W 1 /H 1 /BPC 8 /CS /G ID x EI Q` });

test.each([
  ["a scan behind a cover sheet", [[picture(590)]], "no-text"],
  ["stamped scans", [1, 2].map((page) => [`Digitised, page ${page}`, picture(590)]), "no-text"],
  ["letters as outlines", [[{ operators: "0 0 m 5 9 l 9 0 l f\n".repeat(60) }]], "no-text"],
  ["a blank page and a logo", [[], ["3", picture(80)]], undefined],
  ["a scan with recognised text", [["recognised", picture(590)]], undefined],
])("a PDF with %s has the right omission", async (_name, pages, omission) => {
  expect(await read(pdfFile({ pages: [["cover"], ...pages] }))).toEqual(having("cover", omission));
});

test("an embedded scan does not hide that the text is cut", async () => {
  const file = await docx("outer", {
    "word/embeddings/a": pdfFile({ pages: [[]] }),
    "word/embeddings/b": "long ".repeat(9),
  });
  expect((await read(file, 20)).omission).toBe("too-long");
});
