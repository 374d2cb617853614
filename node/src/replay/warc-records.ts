/** Copies single records out of stored files into a new WARC file, as they were recorded. */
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
  return {
    async *copy(wanted, signal) {
      for (const capture of wanted) {
        const stored = await find(parts.captures, capture, signal);
        const record = stored === undefined ? undefined : await recordOf(parts, stored);
        if (record !== undefined) yield record;
      }
    },
  };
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
  { hash, place }: StoredCapture,
): Promise<Uint8Array | undefined> {
  if (place.length === 0 || place.length > MAX_RECORD_BYTES || place.skip !== 0) return undefined;
  await using source = await blobs.open(hash);
  const bytes = await source.read(place.offset, place.length);
  if (bytes[0] === GZIP[0] && bytes[1] === GZIP[1]) return bytes;
  // ARC records have a different format, and Zstandard records may need their file's dictionary.
  return WARC.equals(bytes.subarray(0, WARC.length)) ? gzipSync(Buffer.concat([bytes, END_MARK])) : undefined;
}
