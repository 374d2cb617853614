/** PDFs: for any input, the reader thread returns text or a typed error, and continues with the next. */
import { createDocumentReader, DOCUMENT_LIMITS } from "../../../node/src/search/documents/document-reader.ts";
import { DocumentError } from "../../../node/src/search/documents/errors.ts";
import { readDocument } from "../../../node/src/search/documents/read-document.ts";
import { DEFAULT_CAPS } from "../../../node/src/search/text/extraction-caps.ts";
import { pdfFile } from "../../testkit/samples/document-builder.ts";
import { type FuzzTarget, mustHold, plainSeeds } from "../target.ts";

const LIMITS = { bodyChars: 10_000, headingChars: 1_000, titleChars: 100, isLate: () => false };
/**
 * The library repairs some damaged files in quadratic time, which the node limits by ending the reader thread. So longer inputs
 * go through that thread. Shorter ones are read in the fuzzer's thread, where their coverage can be seen.
 */
const MAX_UNGUARDED_BYTES = 8_192;
const reader = createDocumentReader({ ...DOCUMENT_LIMITS, cpuMs: 500, graceMs: 1_000 });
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
  watched: /\/documents\/(?:pdf[\w-]+|read-document|document-text|document-types)\.ts$/,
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
  // The first input also loads the library.
  maxCpuMs: 15_000,
  exercise: async (bytes) => {
    const document = new Uint8Array(bytes);
    const isGuarded = document.length > MAX_UNGUARDED_BYTES;
    const reading = isGuarded ? reader.read(document, new AbortController().signal) : readDocument(document, LIMITS);
    const text = await reading.catch((error: unknown) => {
      if (!(error instanceof DocumentError)) throw error;
    });
    mustHold((text?.body.length ?? 0) <= (isGuarded ? DEFAULT_CAPS : LIMITS).bodyChars, "more text than asked for");
  },
};
