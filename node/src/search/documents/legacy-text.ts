/**
 * Extracts the text of RTF files, and of Word, Excel and PowerPoint files from before 2007. The library anydoc parses
 * them, as WebAssembly that has no access to the system. The files `*-parts.ts` find what it leaves out.
 * Those programs also saved MHTML files.
 */
import { readFile, stat } from "node:fs/promises";
import { type Block, type Document, type Format, type Inline, initSync, toDocument } from "@firecrawl/anydoc-wasm";
import { messageOf } from "../../contract/coded-error.ts";
import { openCompoundFile, type Storage, writeCompoundFile } from "./compound-file.ts";
import { earlyWordText, isWordTextCut, joinWordStories } from "./doc-parts.ts";
import type { DocumentDraft } from "./document-draft.ts";
import type { DocumentProperties } from "./document-text.ts";
import { isCompoundFile, isMhtml, isRtf } from "./document-types.ts";
import { DocumentError, encrypted, omissionOf } from "./errors.ts";
import { addMhtml } from "./mhtml-text.ts";
import { isOnlyPicture, objectsIn, rtfObjectFile, wrappedFile } from "./ole-objects.ts";
import { objectUnpacker, presentationParts } from "./ppt-parts.ts";
import { rtfObjectData, rtfParts, rtfWithNotes } from "./rtf-parts.ts";
import { wordArtIn } from "./word-art.ts";
import { sheetRemarks, showHiddenCells, workbookOutline } from "./xls-parts.ts";

const MIB = 1_024 * 1_024;
/** The libraries hold about four copies of a file. */
const MAX_BYTES = 64 * MIB;
const NO_PROPERTIES: DocumentProperties = { title: "", language: undefined };

/** Empty if there is no such stream. */
type ReadStream = (name: string) => Buffer;

let loaded: Promise<unknown> | undefined;

/** @throws when it is corrupt, encrypted or too large, or a compound file of another kind */
export async function legacyText(document: Uint8Array | string, draft: DocumentDraft): Promise<DocumentProperties> {
  const bytes = await bytesOf(document);
  if (isRtf(bytes)) await addRtf(bytes, draft);
  else if (isMhtml(bytes)) addMhtml(bytes.toString("latin1"), draft);
  else
    await addStorage(
      openCompoundFile(bytes, () => draft.omit("damaged")),
      draft,
    );
  return NO_PROPERTIES;
}

/** By the name of the main stream. */
const READERS = [
  ["WORDDOCUMENT", addWord],
  ["POWERPOINT DOCUMENT", addPresentation],
  ["WORKBOOK", addWorkbook],
  ["BOOK", addWorkbook],
] as const;

/** @param isWrapped - whether a wrapper holds it at the same depth */
async function addStorage(storage: Storage, draft: DocumentDraft, isWrapped = false): Promise<void> {
  // Files for both PowerPoint 95 and 97 have two versions of the presentation.
  const { streams } = storage.storages.get("PP97_DUALSTORAGE") ?? storage;
  if (streams.has("ENCRYPTEDPACKAGE") || streams.has("\tDRMCONTENT")) throw encrypted();
  const stream: ReadStream = (name) => streams.get(name)?.() ?? Buffer.alloc(0);
  const reader = READERS.find(([main]) => streams.has(main));
  if (reader === undefined) return addWrapped(storage, draft, isWrapped);
  const [name, add] = reader;
  await add(stream(name), draft, stream, name);
  for (const object of objectsIn(storage)) await draft.readEmbedded(() => addStorage(object, draft));
}

/** A wrapper is no level of its own, unless it is in another one. */
async function addWrapped(wrapper: Storage, draft: DocumentDraft, isWrapped: boolean): Promise<void> {
  if (draft.isEmbedded && isOnlyPicture(wrapper)) return;
  const file = wrappedFile(wrapper);
  if (file === undefined) return;
  if (isWrapped) return draft.addEmbedded(async () => file);
  if (!isCompoundFile(file)) return draft.addFile(file);
  await addStorage(
    openCompoundFile(file, () => draft.omit("damaged")),
    draft,
    true,
  );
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

async function addRtf(rtf: Buffer, draft: DocumentDraft): Promise<void> {
  const source = rtf.toString("latin1");
  await addParsed(rtfWithNotes(source), "rtf", draft);
  const { objects, isCut } = rtfParts(source);
  if (isCut) draft.omit("damaged");
  for (const object of objects) {
    await draft.readEmbedded(async () => {
      const file = rtfObjectFile(rtfObjectData(object));
      if (file !== undefined) await draft.addFile(file);
    });
  }
}

async function addWord(main: Buffer, draft: DocumentDraft, stream: ReadStream): Promise<void> {
  const early = earlyWordText(main);
  if (isWordTextCut(main)) draft.omit("damaged");
  if (early === undefined) {
    // The stream "Data" holds the pictures, of which the library would make several copies.
    const tables = ["0TABLE", "1TABLE"].map((name) => [name, stream(name)] as const);
    const present = Object.fromEntries(tables.filter(([, bytes]) => bytes.length > 0));
    await addStreams({ ...present, WORDDOCUMENT: joinWordStories(main) }, "doc", draft);
    addRemarks([...Object.keys(present), "DATA"].map(stream).flatMap(wordArtIn), draft);
  } else draft.addUnformatted(early);
}

async function addPresentation(main: Buffer, draft: DocumentDraft, stream: ReadStream): Promise<void> {
  await addStreams({ "POWERPOINT DOCUMENT": main, "CURRENT USER": stream("CURRENT USER") }, "ppt", draft);
  const { remarks, objects, isDamaged } = presentationParts(stream("POWERPOINT DOCUMENT"), stream("CURRENT USER"));
  if (isDamaged) draft.omit("damaged");
  addRemarks(remarks, draft);
  const unpack = objectUnpacker();
  for (const object of objects) await draft.addEmbedded(async () => unpack(object));
}

async function addWorkbook(main: Buffer, draft: DocumentDraft, stream: ReadStream, name: string): Promise<void> {
  const { hasCells, isIncomplete } = workbookOutline(main);
  const remarks = [...sheetRemarks(main), ...wordArtIn(main)];
  const addCells = (cells: Buffer) => addStreams({ WORKBOOK: cells }, "xlsx", draft);
  if (hasCells) {
    await addCells(draft.admitExtra() ? showHiddenCells(main) : main).catch((error: unknown) => {
      if (omissionOf(error) !== "too-large") throw error;
      // The visible cells alone may be within the limits of the library.
      draft.omit("too-large");
      return addCells(stream(name));
    });
  }
  if (isIncomplete) draft.omit("damaged");
  addRemarks(remarks, draft);
}

/** Many sheets or slides have the same ones. */
function addRemarks(remarks: readonly string[], draft: DocumentDraft): void {
  for (const remark of new Set(remarks)) draft.add(remark);
}

/** @param streams - not to be used afterwards: one more copy takes a large file beyond the memory limit */
async function addStreams(
  streams: Readonly<Record<string, Buffer>>,
  format: Format,
  draft: DocumentDraft,
): Promise<void> {
  const file = writeCompoundFile(streams);
  for (const stream of Object.values(streams)) free(stream);
  await addParsed(file, format, draft).finally(() => free(file));
}

/** Releases the memory at once. It must come from `Buffer.alloc`, which shares it with no other buffer. */
function free({ buffer }: Buffer): void {
  if (buffer instanceof ArrayBuffer) buffer.transfer(0);
}

async function addParsed(bytes: Uint8Array, format: Format, draft: DocumentDraft): Promise<void> {
  loaded ??= readFile(new URL(import.meta.resolve("@firecrawl/anydoc-wasm/anydoc_wasm_bg.wasm"))).then((module) =>
    initSync({ module }),
  );
  await loaded;
  const { blocks, notes } = parse(bytes, format);
  addBlocks([...blocks, ...notes.flatMap((note) => note.blocks)], draft);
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
