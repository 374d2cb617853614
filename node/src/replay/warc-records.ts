/** Copies single records out of stored files into a new WARC file, as they were recorded. */
import { randomUUID } from "node:crypto";
import { gzipSync } from "node:zlib";
import { surt } from "../archive/captures/surt.ts";
import type { CaptureReader, StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { CaptureRecords, NamedCapture } from "../archive/services/raw-capture-service.ts";
import type { BlobStore } from "../archive/storage/blob-store.ts";

export interface CaptureRecordParts {
  readonly captures: CaptureReader;
  readonly blobs: Pick<BlobStore, "open">;
}

/** Maximum size of a record. Larger ones, such as videos, are skipped: exports of search results do not need them. */
const MAX_RECORD_BYTES = 256 * 1024 ** 2;
const END_MARK = Buffer.from("\r\n\r\n");
const GZIP = [0x1f, 0x8b] as const;
const WARC = Buffer.from("WARC/");

export function createCaptureRecords(parts: CaptureRecordParts): CaptureRecords {
  return { copy: (wanted, signal) => copyRecords(parts, wanted, signal) };
}

async function* copyRecords(
  parts: CaptureRecordParts,
  wanted: readonly NamedCapture[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const lacking: string[] = [];
  for (const capture of wanted) {
    const stored = await find(parts.captures, capture, signal);
    const record = stored && (await recordOf(parts, stored));
    const name = `${capture.timestamp} ${capture.url}`;
    if (record === undefined) lacking.push(`record-left-out: ${name}`);
    else yield record;
    if (record !== undefined && stored?.type === "revisit") lacking.push(`revisit-without-payload: ${name}`);
  }
  if (lacking.length > 0) yield infoRecord(lacking);
}

/** The response has begun before it is known what is lacking, so the file itself says it. */
function infoRecord(fields: readonly string[]): Uint8Array {
  const block = Buffer.from(fields.map((field) => `${field}\r\n`).join(""));
  const head = [
    "WARC/1.1",
    "WARC-Type: warcinfo",
    `WARC-Record-ID: <urn:uuid:${randomUUID()}>`,
    `WARC-Date: ${new Date().toISOString()}`,
    "Content-Type: application/warc-fields",
    `Content-Length: ${block.length}`,
  ];
  return gzipSync(Buffer.concat([Buffer.from(head.join("\r\n")), END_MARK, block, END_MARK]));
}

async function find(
  captures: CaptureReader,
  { collection, url, timestamp }: NamedCapture,
  signal: AbortSignal,
): Promise<StoredCapture | undefined> {
  const range = {
    keyFrom: surt(url),
    keyTo: undefined,
    descending: false,
    timeFrom: timestamp,
    timeTo: timestamp,
  };
  for await (const batch of captures.scan(collection, range, signal)) {
    const found = batch.find((capture) => capture.type !== "conversion") ?? batch[0];
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the record as a gzip member of its own. */
async function recordOf(
  { blobs }: CaptureRecordParts,
  { hash, place, original }: StoredCapture,
): Promise<Uint8Array | undefined> {
  if (original !== undefined) return undefined;
  if (place.length === 0 || place.length > MAX_RECORD_BYTES || place.skip !== 0) return undefined;
  await using source = await blobs.open(hash);
  const bytes = await source.read(place.offset, place.length);
  if (bytes[0] === GZIP[0] && bytes[1] === GZIP[1]) return bytes;
  // ARC records have a different format, and Zstandard records may need their file's dictionary.
  return WARC.equals(bytes.subarray(0, WARC.length)) ? gzipSync(Buffer.concat([bytes, END_MARK])) : undefined;
}
