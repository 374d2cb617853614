/**
 * The format of index files, which an index-only mirror stores in place of its owner's files. They are WARC files with
 * one record for each capture: a header has its row, and the block has its text as JSON. Everything that handles stored
 * files therefore handles them, too.
 */
import { fieldOf } from "../../model/captures/header-field.ts";
import type { IndexedCapture, IndexedText } from "../../protocol/file-index.ts";
import { type ArchiveRecord, type CaptureRow, openPayload } from "../warc/index.ts";
import { printable } from "./archive-report.ts";
import { appendedUrl } from "./post-append.ts";
import { surt } from "./surt.ts";

const MEDIA_TYPE = "application/vnd.archivestream.index+json";
const ROW_FIELD = "index-capture";
/** More than the longest text takes as JSON. */
const MAX_BLOCK_BYTES = 16 * 1024 ** 2;

export interface IndexFileName {
  /** Hash of the owner's file. */
  readonly original: string;
  /** It lacks captures that were hidden when it was fetched. */
  readonly isPartial: boolean;
  /** Version 1 may lack captures and texts whose reading had timed out, although it is not partial. */
  readonly version: 1 | 2;
}

/** Anyone can give a file such a name. Only the recorded origin shows that a file is an index file. */
export function indexFileName({ original, isPartial, version }: IndexFileName): string {
  return `${original}.${isPartial ? "partial-index" : "index"}${version === 1 ? "" : "-2"}.warc.gz`;
}

export function parseIndexFileName(filename = ""): Omit<IndexFileName, "original"> {
  return { isPartial: !filename.includes(".index"), version: filename.endsWith("-2.warc.gz") ? 2 : 1 };
}

/** Makes the index files of two files or versions differ, even if they have no captures. */
export function firstIndexRecord(original: string, version: IndexFileName["version"] = 1): Buffer {
  const head = ["WARC-Type: warcinfo", "Content-Type: application/warc-fields"];
  if (version > 1) head.push(`index-version: ${version}`);
  return recordOf(`urn:sha256:${original}:index`, head, `description: index of the file sha256:${original}\r\n`);
}

/** The same capture always gives the same bytes. Nothing that a peer sent is in the header as plain text. */
export function indexRecord(original: string, ordinal: number, capture: IndexedCapture): Buffer {
  const { url, timestamp, mime, status, digest, type, method, request_body, redirect, refers_to, text } = capture;
  const row = { url, timestamp, mime, status, digest, type, method, request_body, redirect, refers_to };
  const head = [
    "WARC-Type: metadata",
    `WARC-Target-URI: urn:sha256:${original}`,
    `Content-Type: ${MEDIA_TYPE}`,
    `${ROW_FIELD}: ${Buffer.from(JSON.stringify(row)).toString("base64")}`,
  ];
  const members = ["mime", "title", "headings", "body", "concealed", "language", "main_chars", "omission"];
  return recordOf(`urn:sha256:${original}:index:${ordinal}`, head, JSON.stringify(text ?? null, members));
}

function recordOf(id: string, fields: readonly string[], block: string): Buffer {
  const head = ["WARC/1.1", `WARC-Record-ID: <${id}>`, "WARC-Date: 1970-01-01T00:00:00Z", ...fields];
  return Buffer.from(`${head.join("\r\n")}\r\nContent-Length: ${Buffer.byteLength(block)}\r\n\r\n${block}\r\n\r\n`);
}

export const isIndexRecord = ({ contentType }: Pick<ArchiveRecord, "contentType">): boolean =>
  contentType === MEDIA_TYPE;

/** A peer sent the row, so nothing in it is taken for granted. @returns `undefined` if it is invalid */
export function indexRowOf({
  headers,
  place,
}: Pick<ArchiveRecord, "headers" | "place">): (CaptureRow & { readonly refersTo: string | undefined }) | undefined {
  const members = membersOf(Buffer.from(fieldOf(headers, ROW_FIELD) ?? "", "base64"));
  const { url, timestamp = "", mime, digest, type, method, request_body, redirect, refers_to } = textsOf(members);
  if (!url || !/^\d{14}$/.test(timestamp)) return undefined;
  const { status } = members;
  const requestBody = method === undefined ? undefined : (request_body ?? "");
  return {
    urlkey: surt(method === undefined ? url : appendedUrl(url, method, requestBody ?? "")),
    timestamp,
    url: printable(url),
    mime: wordOf(mime),
    status: Number.isSafeInteger(status) ? Number(status) : undefined,
    digest: wordOf(digest),
    place,
    type: wordOf(type),
    method: method && wordOf(method),
    requestBody,
    redirect: redirect?.replace(/[\0\r\n]/g, ""),
    refersTo: refers_to,
  };
}

/** @returns `undefined` if the capture has no text @throws whatever reading the record throws */
export async function indexTextOf(record: ArchiveRecord): Promise<IndexedText | undefined> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of (await openPayload(record)).body) {
    length += chunk.length;
    if (length > MAX_BLOCK_BYTES) return undefined;
    parts.push(Buffer.from(chunk));
  }
  const members = membersOf(Buffer.concat(parts));
  const { mime, title = "", headings = "", body = "", concealed, language, omission } = textsOf(members);
  if (mime === undefined) return undefined;
  const { main_chars } = members;
  return {
    ...{ mime: wordOf(mime), title, headings, body },
    ...(concealed && { concealed }),
    ...(language && { language }),
    ...(typeof main_chars === "number" && { main_chars }),
    ...(omission && { omission }),
  };
}

function membersOf(json: Buffer): Readonly<Record<string, unknown>> {
  try {
    const parsed: unknown = JSON.parse(json.toString());
    return typeof parsed === "object" ? { ...parsed } : {};
  } catch {
    return {};
  }
}

function textsOf(members: Readonly<Record<string, unknown>>): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(
    Object.entries(members).flatMap(([name, value]) =>
      typeof value === "string" ? [[name, value.toWellFormed()]] : [],
    ),
  );
}

/** For fields of CDX lines, which spaces separate. */
const wordOf = (text = ""): string => text.replace(/[^!-~]/g, "") || "-";
