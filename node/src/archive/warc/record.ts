/** The types of archive files: records, payloads and damage. `record-reader.ts` reads the files. */

/** A byte range of the file that could not be read as records, and why. Offsets count bytes of the stored file. */
export interface DamagedRange {
  readonly offset: number;
  readonly length: number;
  /** Stable short text for users and tests, such as `gzip data damaged` or `content-length beyond end of file`. */
  readonly reason: string;
  /** URI of the record that was lost, when its header could be read. */
  readonly uri?: string;
}

/** How the file is stored, which is recognised by its bytes and never by its name. */
export type Compression = "none" | "gzip" | "zstd";
export type ArchiveFormat = "warc" | "arc";

/** The name as written; the value unfolded and trimmed. Order and repeated fields are kept. */
export type HeaderField = readonly [name: string, value: string];

/**
 * Random access to the stored bytes: a file, or an object read by ranges. `read` returns at least one byte unless
 * `position` is at or beyond `size`, and never more than `length`.
 */
export interface ByteSource {
  readonly size: number;
  read(position: number, length: number): Promise<Uint8Array>;
  /** Reads into memory that the caller provides and reuses. A source without it is read by `read`. */
  readInto?(position: number, buffer: Uint8Array): Promise<number>;
}

/**
 * The bytes between a record's header and its end mark. They can be read once, before the reader is asked for the next
 * entry; the reader skips and checks what is left of them.
 */
export interface RecordBlock {
  /** Declared by the record's header, capped by what the file can hold; bytes. */
  readonly length: number;
  /** The whole block, when it is in memory anyway (as for most records). Reading it does not use up `chunks`. */
  readonly bytes: Uint8Array | undefined;
  /** Throws `WarcError` `BLOCK_DAMAGED` when it meets damaged stored bytes. Earlier chunks stay valid. */
  chunks(): AsyncIterable<Uint8Array>;
  /** Of a large record that was opened by its place. It can be read any number of times, from any position. */
  readonly chunksFrom?: (position: number) => AsyncIterable<Uint8Array>;
}

/** Code that changes a body makes a new one, and so drops `from`. */
export interface Body extends AsyncIterable<Uint8Array> {
  /** Use it in place of the whole body. It may begin with empty chunks. */
  readonly from?: ((position: number) => AsyncIterable<Uint8Array>) | undefined;
}

/**
 * Where a record is stored. All records of one member have the member's `offset` and `length`, and differ in `skip`.
 */
export interface RecordPlace {
  /** Position in the stored file: of the record, or of the compressed member that holds it. */
  readonly offset: number;
  /**
   * Stored bytes of the member; of a plain record without its end mark, as pywb counts. It is 0 until the end of a
   * streamed member is known, and stays 0 if that member holds several records.
   */
  readonly length: number;
  /** Decoded bytes of the member that come before the record; 0 unless a member holds several records. */
  readonly skip: number;
}

export interface ArchiveRecord {
  readonly format: ArchiveFormat;
  /** `1.0`, `1.1`, `0.17`, `0.18`; `1` for ARC; empty where the header lacks its first line. */
  readonly version: string;
  /** Lower case: `response`, `request`, `revisit`, `warcinfo`, …; ARC: `arc_header` or `response`. */
  readonly type: string;
  readonly headers: readonly HeaderField[];
  /** See `targetUriOf`; `undefined` when the record has none. */
  readonly targetUri: string | undefined;
  /** As written: RFC 3339 in WARC, 14 digits in ARC. */
  readonly date: string | undefined;
  /** Media type of the block, such as `application/http; msgtype=response`. */
  readonly contentType: string | undefined;
  readonly place: RecordPlace;
  readonly block: RecordBlock;
  /** What is wrong with the length in the record's header. The block has its real length regardless. */
  readonly lengthProblem: string | undefined;
}

export type ArchiveEntry =
  | { readonly kind: "record"; readonly record: ArchiveRecord }
  | { readonly kind: "damage"; readonly damage: DamagedRange };

/** First line and headers of an archived HTTP message. */
export interface HttpHead {
  readonly startLine: string;
  /** Status of a response; 0 when the first line has none, and for requests. */
  readonly status: number;
  /** Method of a request. */
  readonly method: string | undefined;
  readonly headers: readonly HeaderField[];
  /** Bytes of the block up to the end of the empty line. */
  readonly length: number;
}

export type DigestForm = "block" | "payload" | "chunked-payload";

/** Which digests of one record match. `matched` says which bytes the payload digest covers. */
export interface DigestOutcome {
  readonly verified: number;
  readonly mismatched: number;
  readonly unsupported: number;
  readonly matched: DigestForm | undefined;
  /** Human-readable notes on which digest does not match or cannot be computed. Absent when all is well. */
  readonly notes?: readonly string[];
}

/** What indexes and checks need to know of a record's block. */
export interface InspectedRecord {
  readonly http: HttpHead | undefined;
  readonly digests: DigestOutcome;
  /** `sha1:` and base32 of the payload, transfer coding removed; only when the record declares none and holds one. */
  readonly payloadDigest: string | undefined;
  /** First bytes of a request's body, transfer coding removed; empty for other records. */
  readonly body: Uint8Array;
}

/**
 * One line of the capture index, before a file name is added. Texts are written as pywb writes them, with `-` for
 * unknown. `type` is that of the record; a revisit has the media type `warc/revisit`.
 */
export interface CaptureRow {
  readonly urlkey: string;
  /** 14 digits, UTC. */
  readonly timestamp: string;
  /** The URL as recorded. */
  readonly url: string;
  readonly mime: string;
  /** `undefined` where the record has none (resource, metadata). */
  readonly status: number | undefined;
  /** The declared payload digest as written, else `sha1:` and the base32 digest that was computed. */
  readonly digest: string;
  readonly place: RecordPlace;
  readonly type: string;
  /** The request's method, if it is not GET. `requestBody` is the body as it was appended to the key. */
  readonly method: string | undefined;
  readonly requestBody: string | undefined;
  /** The `Location` of a redirect, as sent. */
  readonly redirect: string | undefined;
}
