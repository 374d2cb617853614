/** Office documents and e-books: any input yields text or a typed error. */
import { DocumentError } from "../../../node/src/search/documents/errors.ts";
import { readDocument } from "../../../node/src/search/documents/read-document.ts";
import { officeFile } from "../../testkit/samples/document-builder.ts";
import { type FuzzTarget, mustHold, plainSeeds } from "../target.ts";

const LIMITS = { bodyChars: 10_000, headingChars: 1_000, titleChars: 100, isLate: () => false };
/** Not compressed, so that changes reach the XML. */
const stored = (parts: Readonly<Record<string, string>>) => officeFile(parts, { isPacked: false });
const SEEDS = [
  await stored({
    "word/document.xml":
      '<w:p><w:pPr><w:pStyle w:val="Title"/></w:pPr><w:t xml:space="preserve">A &amp; B</w:t><w:tab/><w:delText>x</w:delText></w:p>',
    "docProps/core.xml": "<dc:title>T</dc:title><dc:language>en-US</dc:language>",
  }),
  await stored({ "ppt/slides/slide2.xml": '<p:sp><p:ph type="title"/><a:p><a:t>two</a:t></a:p></p:sp>' }),
  await stored({
    "xl/workbook.xml": '<sheet name="S"/>',
    "xl/sharedStrings.xml": "<si><t>a</t><rPh><t>b</t></rPh></si>",
  }),
  await stored({
    "content.xml": "<text:h>H</text:h><text:p>a<text:s/>b</text:p>",
    "meta.xml": "<dc:title>T</dc:title>",
  }),
  await stored({
    "META-INF/container.xml": '<rootfile full-path="a/b.opf"/>',
    "a/b.opf": '<dc:title>T</dc:title><item id="i" href="c%20d.xhtml"/><itemref idref="i"/>',
    "a/c d.xhtml": "<html><body><h1>One</h1><p>text</p></body></html>",
  }),
];

export const office: FuzzTarget = {
  watched: /\/node\/src\/|\/node_modules\/(?:yauzl|htmlparser2)\//,
  seeds: () => plainSeeds(SEEDS),
  words: [
    "<w:t>",
    "</w:t>",
    "<text:tracked-changes>",
    "<!DOCTYPE x [<!ENTITY a 'b'>]>",
    "&a;",
    "&#x110000;",
    "<![CDATA[",
    "../",
    "content.xml",
    "word/document.xml",
    "META-INF/container.xml",
    "\ufeff",
    "\u0000",
    "PK\u0001\u0002",
    "PK\u0003\u0004",
    "PK\u0005\u0006",
    Buffer.alloc(4, 0xff),
    Buffer.of(8, 0),
  ],
  maxCpuMs: 1_000,
  exercise: async (bytes) => {
    const text = await readDocument(new Uint8Array(bytes), LIMITS).catch((error: unknown) => {
      if (!(error instanceof DocumentError)) throw error;
    });
    if (text === undefined) return;
    mustHold(text.body.length <= LIMITS.bodyChars, "more text than asked for");
    mustHold(text.headings.length <= LIMITS.headingChars, "more headings than asked for");
    mustHold(text.title.length <= LIMITS.titleChars, "a longer title than asked for");
  },
};
