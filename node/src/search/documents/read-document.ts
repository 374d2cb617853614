/**
 * Extracts the text of a document, detecting its format from the bytes instead of the declared type. Documents are
 * untrusted, so this runs in a separate thread (`document-reader.ts`).
 */

import { open } from "node:fs/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { addAttachment } from "./attachment-text.ts";
import { DocumentDraft } from "./document-draft.ts";
import type { DocumentProperties, DocumentText, ReadingLimits } from "./document-text.ts";
import { isCompoundFile, isMhtml, isPdf, isRtf, isZip } from "./document-types.ts";
import { epubText } from "./epub-text.ts";
import { DocumentError } from "./errors.ts";
import { formulaText, isFormula } from "./formula-text.ts";
import { officeText } from "./office-text.ts";
import { pdfText } from "./pdf-text.ts";
import { openZipParts } from "./zip-parts.ts";

/**
 * @param document - its bytes, not to be used afterwards; or a file path
 * @throws {DocumentError} `UNREADABLE`, `TOO_MUCH`
 */
export async function readDocument(document: Uint8Array | string, limits: ReadingLimits): Promise<DocumentText> {
  try {
    const draft = new DocumentDraft(limits, readEmbeddedInto);
    const properties = await readInto(document, draft);
    if (properties === undefined) throw new Error("its format is unknown");
    return { ...properties, ...draft.result() };
  } catch (error) {
    if (error instanceof DocumentError) throw error;
    throw new DocumentError("UNREADABLE", { reason: messageOf(error) });
  }
}

/** @returns `undefined` for a file that is no document */
async function readInto(document: Uint8Array | string, draft: DocumentDraft): Promise<DocumentProperties | undefined> {
  const start = typeof document === "string" ? await startOf(document) : document;
  if (isCompoundFile(start) || isRtf(start) || isMhtml(start))
    return (await import("./legacy-text.ts")).legacyText(document, draft);
  if (!isZip(start)) return isPdf(start) ? pdfText(document, draft) : undefined;
  using zip = await openZipParts(document);
  const properties = (await officeText(zip, draft)) ?? (await epubText(zip, draft));
  if (zip.isCut()) draft.omit("too-large");
  return properties;
}

async function readEmbeddedInto(file: Uint8Array, draft: DocumentDraft): Promise<void> {
  if (isFormula(file)) draft.add(formulaText(file));
  else if ((await readInto(file, draft)) === undefined) addAttachment(file, draft);
}

const START_BYTES = 4_096;

async function startOf(path: string): Promise<Uint8Array> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(START_BYTES), 0, START_BYTES, 0);
  return buffer.subarray(0, bytesRead);
}
