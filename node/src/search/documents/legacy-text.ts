/**
 * Extracts the text of RTF files, and of Word, Excel and PowerPoint files from before 2007. The library anydoc parses
 * them, as WebAssembly that has no access to the system. `legacy-parts.ts` adds the parts that it leaves out.
 */
import { readFile, stat } from "node:fs/promises";
import { type Block, type Document, type Format, type Inline, initSync, toDocument } from "@firecrawl/anydoc-wasm";
import { messageOf } from "../../contract/coded-error.ts";
import { openCompoundFile } from "./compound-file.ts";
import type { DocumentDraft } from "./document-draft.ts";
import type { DocumentProperties } from "./document-text.ts";
import { isRtf } from "./document-types.ts";
import { DocumentError, encrypted } from "./errors.ts";
import { earlyWordText, joinWordStories, rtfWithNotes, sheetRemarks, slideRemarks } from "./legacy-parts.ts";

const MIB = 1_024 * 1_024;
/** The libraries hold about four copies of a file. */
const MAX_BYTES = 64 * MIB;
const NO_PROPERTIES: DocumentProperties = { title: "", language: undefined };

let loaded: Promise<unknown> | undefined;

/**
 * @returns `undefined` for a compound file of another kind
 * @throws when it is corrupt, encrypted or too large
 */
export async function legacyText(
  document: Uint8Array | string,
  draft: DocumentDraft,
): Promise<DocumentProperties | undefined> {
  const bytes = await bytesOf(document);
  if (isRtf(bytes)) return addParsed(rtfWithNotes(bytes), "rtf", draft);
  const stream = openCompoundFile(bytes);
  if (stream("EncryptedPackage") !== undefined) throw encrypted();
  const word = stream("WordDocument");
  if (word !== undefined) return addWord(bytes, word, draft);
  const slides = stream("PowerPoint Document");
  if (slides !== undefined) return addParsed(bytes, "ppt", draft, slideRemarks(slides));
  const sheets = stream("Workbook") ?? stream("Book");
  if (sheets !== undefined) return addParsed(bytes, "xlsx", draft, sheetRemarks(sheets));
  // Office wraps embedded files of other formats.
  const wrapped = stream("Package") ?? stream("CONTENTS");
  if (wrapped !== undefined) await draft.addEmbedded(async () => wrapped);
  return wrapped && NO_PROPERTIES;
}

async function bytesOf(document: Uint8Array | string): Promise<Buffer> {
  const size = typeof document === "string" ? (await stat(document)).size : document.length;
  if (size > MAX_BYTES) {
    throw new DocumentError("UNREADABLE", {
      reason: `it is larger than ${MAX_BYTES / MIB} MiB`,
      omission: "too-large",
    });
  }
  return typeof document === "string" ? readFile(document) : Buffer.from(document.buffer, document.byteOffset, size);
}

async function addWord(file: Buffer, stream: Buffer, draft: DocumentDraft): Promise<DocumentProperties> {
  const early = earlyWordText(stream);
  if (early === undefined) return addParsed(joinWordStories(file, stream), "doc", draft);
  draft.addUnformatted(early);
  return NO_PROPERTIES;
}

async function addParsed(
  bytes: Uint8Array,
  format: Format,
  draft: DocumentDraft,
  remarks: Iterable<string> = [],
): Promise<DocumentProperties> {
  loaded ??= readFile(new URL(import.meta.resolve("@firecrawl/anydoc-wasm/anydoc_wasm_bg.wasm"))).then((module) =>
    initSync({ module }),
  );
  await loaded;
  const { blocks, notes } = parse(bytes, format);
  addBlocks([...blocks, ...notes.flatMap((note) => note.blocks)], draft);
  for (const remark of new Set(remarks)) draft.add(remark);
  return NO_PROPERTIES;
}

function parse(bytes: Uint8Array, format: Format): Document {
  try {
    return toDocument(bytes, format);
  } catch (error) {
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    const reason = messageOf(error);
    if (code === "encrypted") throw encrypted();
    if (code === "resourceLimit") throw new DocumentError("UNREADABLE", { reason, omission: "too-large" });
    // The library has crashed. This code ends the thread, and with it the library's state.
    throw code === undefined ? new DocumentError("TOO_MUCH", { reason, omission: "damaged" }) : error;
  }
}

function addBlocks(blocks: readonly Block[], draft: DocumentDraft): void {
  for (const { kind, content, text, list, table, blocks: inner = [] } of blocks) {
    const line = content === undefined ? (text ?? "") : textOf(content);
    draft.addUnformatted(line);
    if (kind === "heading") draft.addHeading(line);
    const holders = [...(list?.items ?? []), ...(table?.grid.flat().flatMap(({ cell }) => cell ?? []) ?? [])];
    addBlocks([...inner, ...holders.flatMap((holder) => holder.blocks)], draft);
  }
}

function textOf(inlines: readonly Inline[]): string {
  const texts = inlines.map(({ kind, text = "", alt = "", content = [] }) => {
    if (kind === "text" || kind === "anchor") return text;
    return kind === "link" ? textOf(content) : ` ${text}${alt} `;
  });
  return texts.join("").replace(/ {2,}/g, " ");
}
