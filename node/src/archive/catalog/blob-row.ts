/** Converts database rows about stored files to values. */
import type { SQLOutputValue } from "node:sqlite";
import { type FileOrigin, readOrigin } from "../../model/files/file-origin.ts";
import type { ArchiveFormat, Compression, DamagedRange } from "../warc/index.ts";

/** Verification results of the digests that a file's records declare. */
export interface DigestCounts {
  readonly verified: number;
  readonly mismatched: number;
  /** Digests of an unknown algorithm. */
  readonly unsupported: number;
  /** Payload digests that match the still chunked body. */
  readonly chunked: number;
  /** Payload digests that match the whole block. */
  readonly block: number;
  /** Segments of records, whose payload digests cannot be verified. Absent if there are none. */
  readonly segments?: number;
}

/** A file's entry in the catalog. */
export interface CatalogBlob {
  /** Commit order across all collections; positive and increasing. */
  readonly sequence: number;
  readonly collection: string;
  readonly hash: string;
  readonly filename: string | undefined;
  readonly size: number;
  readonly format: ArchiveFormat | "unknown";
  readonly compression: Compression;
  readonly records: number;
  readonly captures: number;
  /** The damaged ranges; in lists, only the first `LISTED_RANGES`. */
  readonly damaged: readonly DamagedRange[];
  /** Number of all damaged ranges. */
  readonly damagedRanges: number;
  readonly damagedBytes: number;
  /** Absent for files that were not read to their end, or were read by a version that did not keep these counts. */
  readonly digests: DigestCounts | undefined;
  /** Why it could not be read; absent when it could. */
  readonly reason: string | undefined;
  /** RFC 3339. */
  readonly receivedAt: string;
  /** Absent if it was not recorded. */
  readonly origin?: FileOrigin | undefined;
  /** Date of the first record, in seconds since 1970; absent when it is not known. */
  readonly createdSeconds: number | undefined;
}

/**
 * Lists include at most this many damaged ranges per file, because those of a badly damaged file can take a megabyte.
 */
const LISTED_RANGES = 100;

const columns = (damaged: string): string =>
  `b.sequence, c.name AS collection_name, b.hash, b.filename, b.size, b.format, b.compression, b.records, b.captures,
   ${damaged} AS damaged, b.damaged_ranges, b.damaged_bytes, b.digests, b.reason, b.received_at,
   b.created_seconds, b.origin`;

/** For `SELECT` from blobs b joined with collections c. */
export const BLOB_COLUMNS = columns("b.damaged");
/** The same for lists. */
export const LISTED_COLUMNS = columns(
  `CASE WHEN b.damaged_ranges <= ${LISTED_RANGES} THEN b.damaged ELSE (SELECT json_group_array(json(value)) FROM
   (SELECT value FROM json_each(b.damaged) LIMIT ${LISTED_RANGES})) END`,
);

/** The flag has no column of its own, because a migration would prevent a rollback. */
type StoredRange = DamagedRange & { readonly isBeyondLimits?: true };

export function damagedColumn(ranges: readonly DamagedRange[], isBeyondLimits = false): string {
  return JSON.stringify(isBeyondLimits ? ranges.map((range): StoredRange => ({ ...range, isBeyondLimits })) : ranges);
}

/** The condition for files that are worth reading again. Earlier versions stored only the message, whose wording is a format. */
export const IS_UNFINISHED = `b.reason IS NOT NULL AND b.damaged ->> '$[0].isBeyondLimits' IS NULL
  AND b.reason NOT LIKE '%memory limit%'`;

export function toBlob(row: Record<string, SQLOutputValue>): CatalogBlob {
  const ranges = JSON.parse(String(row["damaged"])) as readonly StoredRange[];
  return {
    sequence: Number(row["sequence"]),
    collection: String(row["collection_name"]),
    hash: String(row["hash"]),
    filename: textOf(row["filename"]),
    size: Number(row["size"]),
    format: String(row["format"]) as CatalogBlob["format"],
    compression: String(row["compression"]) as Compression,
    records: Number(row["records"]),
    captures: Number(row["captures"]),
    damaged: ranges.map(({ isBeyondLimits: _flag, ...range }) => range),
    damagedRanges: Number(row["damaged_ranges"]),
    damagedBytes: Number(row["damaged_bytes"]),
    digests: row["digests"] === null ? undefined : (JSON.parse(String(row["digests"])) as DigestCounts),
    reason: textOf(row["reason"]),
    receivedAt: String(row["received_at"]),
    ...originIn(row),
    createdSeconds: row["created_seconds"] === null ? undefined : Number(row["created_seconds"]),
  };
}

/** The member `origin`, if the row has one. */
export function originIn(row: Record<string, SQLOutputValue>): { readonly origin?: FileOrigin } {
  const origin = readOrigin(JSON.parse(textOf(row["origin"]) ?? "null"));
  return origin === undefined ? {} : { origin };
}

export function textOf(value: SQLOutputValue | undefined): string | undefined {
  return typeof value === "string" ? value : undefined;
}
