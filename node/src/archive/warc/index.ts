/**
 * The entry point of the reader for WARC and ARC files.
 *
 * 1. `openFileSource` or `memorySource` gives access to the stored bytes.
 * 2. `readArchive` yields all records and damaged ranges in order. `readRecordAt` reads one record at a known place.
 * 3. `openPayload` streams a record's payload, and `decodeContent` removes content codings such as gzip.
 *
 * Only `digest.ts` and `errors.ts` are imported directly, so that code which merely compares digests or recognises an
 * error, such as the catalog's threads, does not load the reader.
 */
export {
  chunksBetween,
  chunksFrom,
  endingWith,
  type FileSource,
  fileVersion,
  isCompressed,
  memorySource,
  openFileSource,
  READ_BYTES,
  reusedChunks,
  SourceWindow,
} from "./byte-source.ts";
export { CONVERT_HAR, CONVERT_SITE, describeFileType, isZip } from "./foreign-file.ts";
export { headerText, NO_VERSION, parseLength } from "./headers.ts";
export { inspectRecord } from "./inspect-record.ts";
export { RestartPoints } from "./large-block.ts";
export type { WantedRange } from "./member-records.ts";
export { ONE_RECORD } from "./members.ts";
export { decodeContent, openPayload, passedThrough } from "./payload.ts";
export { peek, prepend } from "./peek.ts";
export type {
  ArchiveEntry,
  ArchiveFormat,
  ArchiveRecord,
  Body,
  ByteSource,
  CaptureRow,
  Compression,
  DamagedRange,
  HeaderField,
  HttpHead,
  InspectedRecord,
  RecordBlock,
  RecordPlace,
} from "./record.ts";
export { detectCompression, type OpenedRecord, readArchive, readEntryGroups, readRecordAt } from "./record-reader.ts";
export { recordStart } from "./record-start.ts";
export { hasDictionary, withoutRecords } from "./without-records.ts";
export { zlibResult } from "./zlib-result.ts";
export { looksLikeZstd } from "./zstd-frames.ts";
