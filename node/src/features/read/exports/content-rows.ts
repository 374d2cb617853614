/** Reads one capture for the rows of its text or its links. What cannot be read becomes a row that says so. */
import { isDocument } from "../../../archive/captures/document-formats.ts";
import { isNote } from "../../../archive/captures/record-class.ts";
import type { StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import type { ExportRow, GapReason } from "../../../archive/services/export-service.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { isFileFault } from "../../../archive/storage/errors.ts";
import { WarcError } from "../../../archive/warc/errors.ts";
import { isHtmlType } from "../../../collect/crawl/links/references.ts";
import { isFaultOfInput, isStall } from "../../../platform/threads/errors.ts";
import { ReplayError } from "../../../replay/errors.ts";
import { type TextBody, textBodyOf } from "../../../replay/texts/text-body.ts";
import { DocumentError } from "../../../search/documents/errors.ts";
import { isSearchable, PAGE_URL, RENDERED_TEXT_URL } from "../../../search/index/capture-body.ts";
import { hasReadableBody } from "../../../search/text/text-extractor.ts";
import type { ContentReader, Link } from "./content-reader.ts";

export interface ContentSource {
  readonly collection: string;
  readonly capture: StoredCapture;
  /** Opens exactly this capture. */
  readonly open: () => Promise<RawCapture>;
  readonly reader: ContentReader;
  readonly signal: AbortSignal;
}

type Origin = Pick<ExportRow, "collection" | "url" | "timestamp">;

export async function textRows(source: ContentSource): Promise<readonly ExportRow[]> {
  const { collection, capture, reader, signal } = source;
  const renderedUrl = RENDERED_TEXT_URL.exec(capture.url)?.[1];
  const origin = { collection, url: renderedUrl ?? capture.url, timestamp: capture.timestamp };
  return rowsOfBody(source, origin, async ({ input, status, isLong, isRecordedInPart }) => {
    const { mime } = input;
    if (!hasReadableBody(mime) && !isDocument(mime)) return [];
    if (isLong && isDocument(mime)) return [gap(origin, "too-large")];
    const { isCut, language = null, ...texts } = await reader.extract("text", input, signal);
    const rendered = renderedUrl !== undefined;
    const row = { kind: "text", ...origin, status, mime, rendered, language, ...texts } as const;
    return isCut || isLong || isRecordedInPart ? [row, gap(origin, "truncated")] : [row];
  });
}

export async function linkRows(source: ContentSource): Promise<readonly ExportRow[]> {
  const { collection, capture, reader, signal } = source;
  const { url, timestamp, redirect } = capture;
  const origin = { collection, url, timestamp };
  const links = (relation: "page" | "resource" | "redirect", found: readonly Link[]): readonly ExportRow[] =>
    found.map((link) => ({ kind: "link", ...origin, relation, ...link }));
  const moved = redirect === undefined ? undefined : URL.parse(redirect, url)?.href;
  if (moved !== undefined) return links("redirect", [{ target: moved, text: null }]);
  return rowsOfBody(source, origin, async ({ input, isLong, isRecordedInPart }) => {
    if (!isHtmlType(input.mime)) return [];
    const { pages, embedded, isCut } = await reader.extract("links", input, signal);
    const rows = [...links("page", pages), ...links("resource", embedded)];
    return isCut || isLong || isRecordedInPart ? [...rows, gap(origin, "truncated")] : rows;
  });
}

const gap = (origin: Origin, reason: GapReason): ExportRow => ({ kind: "gap", ...origin, reason });

async function rowsOfBody(
  source: ContentSource,
  origin: Origin,
  rowsOf: (body: TextBody) => Promise<readonly ExportRow[]>,
): Promise<readonly ExportRow[]> {
  const { capture, reader, signal } = source;
  const mime = capture.mime === "-" ? "" : capture.mime.toLowerCase();
  const traits = { mime, revisit: capture.type === "revisit", isNote: isNote(capture) };
  if (!PAGE_URL.test(origin.url) || !isSearchable(traits)) return [];
  using _admitted = await reader.admit(signal);
  try {
    const body = await bodyOf(source, origin.url);
    return body === undefined ? [] : await rowsOf(body);
  } catch (error) {
    signal.throwIfAborted();
    const reason = gapReasonOf(error);
    if (reason === undefined) throw error;
    return [gap(origin, reason)];
  }
}

/** `undefined` for a capture that is not a page or a document. */
async function bodyOf({ open }: ContentSource, url: string): Promise<TextBody | undefined> {
  await using raw = await open();
  return await textBodyOf(raw, url);
}

/** `undefined` for a failure that is not that of one capture, such as an unreachable bucket. It ends the export. */
function gapReasonOf(error: unknown): GapReason | undefined {
  if (error instanceof ReplayError) return error.code === "ORIGINAL_MISSING" ? "original-missing" : "index-only";
  if (error instanceof WarcError || isFileFault(error)) return "damaged";
  // The export lists the gap, and the next one tries again. A document that always stalls must not end them all.
  return isFaultOfInput(error) || isStall(error) || error instanceof DocumentError ? "unreadable" : undefined;
}
