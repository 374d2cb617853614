/** PDFs: for any input, the reader thread returns text or a typed error, and continues with the next. */
import { DocumentError } from "../../../node/src/search/documents/errors.ts";
import { readDocument } from "../../../node/src/search/documents/read-document.ts";
import { pdfFile } from "../../testkit/document-builder.ts";
import { type FuzzTarget, mustHold, plainSeeds } from "../target.ts";

const LIMITS = { bodyChars: 10_000, headingChars: 1_000, titleChars: 100, isLate: () => false };
const SEEDS = [
  pdfFile({ pages: [["One"]] }),
  pdfFile({
    pages: [["A title", { text: "Large", size: 30 }, "cut-", "off (word)"], ["Second page"]],
    title: "Report",
    language: "de",
    chapters: ["One", "Two"],
  }),
];

export const pdf: FuzzTarget = {
  watched: /\/node\/src\/|\/node_modules\/pdfjs-dist\//,
  seeds: () => plainSeeds(SEEDS),
  words: [
    "endobj",
    "endstream",
    "stream\n",
    "xref",
    "trailer",
    "startxref",
    "%%EOF",
    "<<",
    ">>",
    " 0 R",
    "/Kids [2 0 R]",
    "/Filter /FlateDecode",
    "/Filter /ASCIIHexDecode",
    "/Filter /LZWDecode",
    "/Encrypt 1 0 R",
    "/Type /ObjStm",
    "/Type /XRef",
    "/Encoding /90ms-RKSJ-H",
    "/Subtype /Type0",
    "/Subtype /Type3",
    "/ToUnicode 5 0 R",
    "BT",
    "ET",
    "Tj",
    "TJ",
    "Do",
  ],
  // A page can take arbitrarily long: the timeout is enforced outside the thread.
  maxCpuMs: 15_000,
  exercise: async (bytes) => {
    const text = await readDocument(new Uint8Array(bytes), LIMITS).catch((error: unknown) => {
      if (!(error instanceof DocumentError)) throw error;
    });
    mustHold((text?.body.length ?? 0) <= LIMITS.bodyChars, "more text than asked for");
  },
};
