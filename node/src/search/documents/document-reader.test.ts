/** Malicious documents, read in the real thread. */
import { deflateSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { packaged, rtfWithObject, sampleStreams } from "../../../../test/testkit/samples/compound-files.ts";
import { pdfFile } from "../../../../test/testkit/samples/document-builder.ts";
import { writeCompoundFile } from "./compound-file.ts";
import { createDocumentReader, DOCUMENT_LIMITS } from "./document-reader.ts";

const MIB = 1_024 * 1_024;
const reader = createDocumentReader({ ...DOCUMENT_LIMITS, cpuMs: 500, graceMs: 4_000, memoryBytes: 160 * MIB });
afterAll(() => reader.end());
const signal = new AbortController().signal;
const HONEST = pdfFile({ pages: [["An honest page"]] });
const DEADLINE_MS = 120_000;

test("a document that exceeds the time or memory limit fails, and the next one is read", {
  tags: "system",
  timeout: DEADLINE_MS,
}, async () => {
  const endless = Buffer.from("BT /F1 12 Tf (x) Tj ET\n".repeat(8_000_000), "latin1");
  const bomb = deflateSync(endless);
  const read = reader.read(pdfFile({ pages: [[]], packedContent: bomb }), signal);
  const next = reader.read(HONEST, signal);
  await expect(read).rejects.toMatchObject({ name: "DocumentError", code: "TOO_MUCH" });
  expect((await next).body.trim()).toBe("An honest page");
});

test(
  "an aborted read returns at once, and the next document is read",
  async () => {
    const stop = new AbortController();
    const read = reader.read(HONEST, stop.signal);
    stop.abort(new Error("stopped"));
    await expect(read).rejects.toThrow("stopped");
    expect((await reader.read(HONEST, signal)).body.trim()).toBe("An honest page");
  },
  DEADLINE_MS,
);

test("a PDF with a corrupt page after a missing one affects neither the thread nor the next document", async () => {
  // The parser finds page 4 under another generation than requested, and page 3 not at all.
  const pdf = Buffer.from(`%PDF-1.7
1 0 obj <</Type /Catalog /Pages 2 0 R>> endobj
2 0 obj <</Type /Pages /Count 2 /Kids [3 0 R 4 0 R]>> endobj
4 1 obj <</Type /Page>> endobj
trailer <</Root 1 0 R>>
`);
  expect(await reader.read(pdf, signal)).toMatchObject({ title: "", body: "" });
  expect((await reader.read(HONEST, signal)).body.trim()).toBe("An honest page");
});

test.each([
  ["dictionaries", "3 0 obj\n<< /Type /Page "],
  ["arrays", "3 0 obj\n[ 1 2 3 4 5 6 7 8 "],
  ["strings", "3 0 obj\n(text "],
])("a PDF with many unclosed %s is refused within the limits", async (_name, part) => {
  const read = reader.read(Buffer.from(`%PDF-1.7\n${part.repeat(20_000)}`), signal);
  await expect(read).rejects.toMatchObject({ code: "UNREADABLE" });
});

/** Takes time, but no memory. */
const NO_SHAPES = "n ".repeat(50_000);

/** Its last page has no text, and runs the operators a hundred million times. */
function endlessPdf(operators: string, ...pagesBefore: string[][]): Buffer {
  const naming = (form: number) => `/Resources << /XObject << /X ${100 + form} 0 R >>`;
  const forms = [...Array<string>(8).fill("/X Do ".repeat(10)), operators].map(
    (content, at) =>
      `${100 + at} 0 obj << /Subtype /Form /BBox [0 0 9 9] ${naming(at + 1)} >> >> stream\n${content}\nendstream endobj\n`,
  );
  const source = pdfFile({ pages: [...pagesBefore, [{ operators: "/X Do" }]] }).toString("latin1");
  return Buffer.from(source.replaceAll("/Resources <<", naming(0)).replace("xref", `${forms.join("")}xref`), "latin1");
}

test("an endless page is ended at the time limit", { tags: "system" }, async () => {
  const strict = createDocumentReader({ ...DOCUMENT_LIMITS, cpuMs: 0, graceMs: 1_000 });
  await using _end = { [Symbol.asyncDispose]: strict.end };
  await expect(strict.read(endlessPdf(NO_SHAPES), signal)).rejects.toMatchObject({
    code: "TOO_MUCH",
    message: expect.stringContaining("processor time") as string,
  });
});

test.for([
  ["an embedded file", "too-slow", 2_000, () => rtfWithObject(packaged(endlessPdf(NO_SHAPES)))],
  ["a later page", "too-slow", 2_000, () => endlessPdf(NO_SHAPES, ["outer"])],
  ["a later page", "too-large", 60_000, () => endlessPdf("0 0 9 9 re f", ["outer"])],
] as const)(
  "a document keeps its own text if %s is %s",
  { tags: "full", timeout: DEADLINE_MS },
  async ([, omission, cpuMs, file]) => {
    const strict = createDocumentReader({ ...DOCUMENT_LIMITS, cpuMs, graceMs: 2_000 });
    await using _end = { [Symbol.asyncDispose]: strict.end };
    expect(await strict.read(file(), signal)).toMatchObject({ body: "outer", omission });
  },
);

test("a presentation of 60 MB is read within the memory limit", { tags: "full", timeout: DEADLINE_MS }, async () => {
  const streams = sampleStreams("objects.ppt", "PowerPoint Document", "Current User");
  const record = Buffer.alloc(60_000_000);
  record.writeUInt32LE(record.length - 8, 4);
  const file = writeCompoundFile({
    "POWERPOINT DOCUMENT": Buffer.concat([streams["PowerPoint Document"] as Buffer, record]),
    "CURRENT USER": streams["Current User"] as Buffer,
  });
  const usual = createDocumentReader();
  await using _end = { [Symbol.asyncDispose]: usual.end };
  expect((await usual.read(file, signal)).body).toContain("lamprey");
});
