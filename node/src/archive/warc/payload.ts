/**
 * Streams the payload of a record without its HTTP head and transfer coding, and on request without content codings.
 */
import { Readable, type Transform } from "node:stream";
import {
  constants,
  createBrotliDecompress,
  createGunzip,
  createInflate,
  createInflateRaw,
  createZstdDecompress,
} from "node:zlib";
import { fieldOf } from "../../model/captures/header-field.ts";
import { dechunk } from "./chunked.ts";
import { lacksCoding, lacksSecondGzip, PROBE_BYTES } from "./content-codings.ts";
import { WarcError } from "./errors.ts";
import { MAX_HEADER_BYTES } from "./headers.ts";
import { holdsHttp, httpHeadOf, isChunked } from "./http-block.ts";
import { httpHeadLength } from "./http-head.ts";
import { asOneChunk } from "./open-record.ts";
import { peek, prepend } from "./peek.ts";
import type { ArchiveRecord, Body, HttpHead, RecordBlock } from "./record.ts";

/** At most this many content codings are removed from one body; bodies normally have one. */
const MAX_CODINGS = 3;
/** Content codings that exist, in IANA's registry or from before it, but cannot be removed here. */
const UNDECODABLE: ReadonlySet<string> = new Set(
  "compress x-compress dcb dcz sdch exi pack200-gzip aes128gcm bzip2 x-bzip2 lzma xz lz4 snappy".split(" "),
);
/** 2^23 = 8 MiB, the window RFC 9659 allows for the zstd content coding. */
const MAX_ZSTD_WINDOW_LOG = 23;
/**
 * Maximum consecutive input bytes that produce no output. A few kilobytes can otherwise decode to hours of empty
 * members.
 */
const MAX_BYTES_WITHOUT_OUTPUT = 16 * 1024 ** 2;

const CONTENT_ENCODING = "content-encoding";
/** Codings that browsers remove. They ignore unknown names. */
const REMOVABLE: ReadonlySet<string> = new Set(["gzip", "x-gzip", "deflate", "br", "zstd"]);

export interface OpenedPayload {
  /** `undefined` for records without an HTTP head, such as those of type `resource`. */
  readonly http: HttpHead | undefined;
  /**
   * The body without its transfer coding but with its content codings, as payload digests cover it. Can be read once.
   */
  readonly body: Body;
  /** Length of the body in bytes; `undefined` for a chunked one, whose length is not known before it is read. */
  readonly length: number | undefined;
  /** Known when the body has been read. */
  readonly lacksLastChunk?: () => boolean;
}

/** Reads the block up to the end of its HTTP head. */
export async function openPayload(record: ArchiveRecord): Promise<OpenedPayload> {
  const { bytes, chunksFrom } = record.block;
  if (!holdsHttp(record))
    return {
      http: undefined,
      body: chunksFrom ? bodyAfter(0, chunksFrom) : record.block.chunks(),
      length: record.block.length,
    };
  const { start, chunks } = bytes === undefined ? await headOf(record.block) : { start: bytes, chunks: undefined };
  const http = withOneCodingField(httpHeadOf(record, start));
  const rest = chunksFrom
    ? bodyAfter(http?.length ?? 0, chunksFrom)
    : joined(start.subarray(http?.length ?? 0), chunks);
  if (http !== undefined && isChunked(http)) {
    let isCut = false;
    const body = dechunk(rest, () => {
      isCut = true;
    });
    return withTrueCodings({ http, body, length: undefined, lacksLastChunk: () => isCut });
  }
  return withTrueCodings({ http, body: rest, length: record.block.length - (http?.length ?? 0) });
}

const joined = (first: Uint8Array, chunks: AsyncIterator<Uint8Array> | undefined): Body =>
  chunks === undefined ? asOneChunk(first) : prepend(first, chunks);

const bodyAfter = (headBytes: number, chunksFrom: (position: number) => Body): Body => ({
  [Symbol.asyncIterator]: () => chunksFrom(headBytes)[Symbol.asyncIterator](),
  from: (position) => chunksFrom(headBytes + position),
});

/** For a step that passes the bytes on unchanged. */
export const passedThrough = (body: Body, pass: (chunks: Body) => AsyncGenerator<Uint8Array, void>): Body => {
  const { from } = body;
  return from ? Object.assign(pass(body), { from: (position: number) => pass(from(position)) }) : pass(body);
};

/** @returns the chunks up to the one in which the HTTP head ends, joined, and those after it */
async function headOf(block: RecordBlock): Promise<{ start: Uint8Array; chunks: AsyncIterator<Uint8Array> }> {
  const chunks = block.chunks()[Symbol.asyncIterator]();
  let start: Uint8Array = new Uint8Array(0);
  for (let scanned = 0; start.length < MAX_HEADER_BYTES && httpHeadLength(start, scanned) === undefined;) {
    const next = await chunks.next();
    if (next.done === true) break;
    scanned = start.length;
    start = start.length === 0 ? next.value : Buffer.concat([start, next.value]);
  }
  return { start, chunks };
}

/**
 * Drops content codings that the head declares but the body lacks. Browser-based crawlers record decoded bodies under
 * the server's original headers, and a browser shows nothing for that combination.
 */
async function withTrueCodings(payload: OpenedPayload): Promise<OpenedPayload> {
  const { http } = payload;
  const codings = codingsOf(http);
  if (http === undefined || codings.length > MAX_CODINGS || !codings.some((coding) => REMOVABLE.has(coding))) {
    return payload;
  }
  const { first, whole: body } = await peek(payload.body, PROBE_BYTES);
  const lacksOne = lacksCoding(first, codings.at(-1) ?? "") || lacksSecondGzip(first, codings);
  if (first.length === 0 || !lacksOne) return { ...payload, body };
  const left = codings.slice(0, -1).join(", ");
  const headers = http.headers.flatMap(([name, value]) => {
    if (name.toLowerCase() === "content-length" && hasGrownByCoding(payload, Number(value))) return [];
    if (name.toLowerCase() !== CONTENT_ENCODING) return [[name, value] as const];
    return left === "" ? [] : [[name, left] as const];
  });
  return withTrueCodings({ ...payload, body, http: { ...http, headers } });
}

/** Data that cannot be compressed grows by up to a thousandth. With that length, the decoded body would seem cut. */
function hasGrownByCoding({ length = 0 }: OpenedPayload, declared: number): boolean {
  const excess = declared - length - CODING_BYTES;
  return excess > 0 && excess <= length / 1_000;
}

/** A server and a proxy in front of it can each add a field. Together they form one list (RFC 9110, 5.3). */
function codingFieldsOf(http: EncodedBody["http"]): HttpHead["headers"] {
  return (http?.headers ?? []).filter(
    ([name]) => name.length === CONTENT_ENCODING.length && name.toLowerCase() === CONTENT_ENCODING,
  );
}

function withOneCodingField(http: HttpHead | undefined): HttpHead | undefined {
  if (http === undefined || codingFieldsOf(http).length < 2) return http;
  const others = http.headers.filter(([name]) => name.toLowerCase() !== CONTENT_ENCODING);
  return { ...http, headers: [...others, ["Content-Encoding", codingsOf(http).join(", ") || "identity"]] };
}

/** In the order in which they were applied, lower case. */
function codingsOf(http: EncodedBody["http"]): readonly string[] {
  return codingFieldsOf(http)
    .flatMap(([, value]) => value.toLowerCase().split(","))
    .map((name) => name.trim())
    .filter((name) => name !== "" && name !== "identity");
}

interface EncodedBody {
  readonly http: (Pick<HttpHead, "headers"> & Partial<Pick<HttpHead, "status">>) | undefined;
  readonly body: AsyncIterable<Uint8Array>;
  readonly length?: number | undefined;
  readonly lacksLastChunk?: (() => boolean) | undefined;
}

/** A decoded body that is recorded under its original head can be shorter by the framing of its coding. */
const CODING_BYTES = 64;
const PARTIAL_CONTENT = 206;

function isShorterThanDeclared({ http, length = 0 }: EncodedBody): boolean {
  if (http === undefined) return false;
  const range =
    http.status === PARTIAL_CONTENT &&
    /(\d{1,16})-(\d{1,16})\/(\d+|\*)/.exec(fieldOf(http.headers, "content-range") ?? "");
  if (range && Number(range[2]) - Number(range[1]) + 1 !== Number(range[3])) return true;
  return length > 0 && Number(range ? range[3] : fieldOf(http.headers, "content-length")) > length + CODING_BYTES;
}

/**
 * Removes the content codings a head declares.
 *
 * @param maxBytes - limit of the decoded body; exceeding it fails with `TOO_LARGE`
 * @param onCut - called if the head or the codings show that a part is missing. Not all crawlers mark such a record
 * @throws {WarcError} while reading: `UNSUPPORTED_CODING`, `CODING_DAMAGED`, `TOO_LARGE`
 */
export async function* decodeContent(
  payload: EncodedBody,
  maxBytes: number,
  onCut?: () => void,
): AsyncGenerator<Uint8Array, void> {
  const codings = codingsOf(payload.http);
  const removed = codings.toReversed();
  if (removed.length > MAX_CODINGS) throw new WarcError("UNSUPPORTED_CODING", { coding: codings.join(", ") });
  if (onCut !== undefined && isShorterThanDeclared(payload)) onCut();
  let body = payload.body;
  for (const coding of removed) body = removeCoding(body, coding, onCut);
  let total = 0;
  for await (const chunk of body) {
    total += chunk.length;
    if (total > maxBytes) throw new WarcError("TOO_LARGE", { what: "decoded body", limitBytes: maxBytes });
    yield chunk;
  }
  if (payload.lacksLastChunk?.() === true) onCut?.();
}

async function* removeCoding(
  body: AsyncIterable<Uint8Array>,
  coding: string,
  onCut?: () => void,
): AsyncGenerator<Uint8Array, void> {
  const { first, whole } = await peek(body, PROBE_BYTES);
  if (first.length === 0) return;
  // Peers may also mislabel plain bodies.
  const decoder = lacksCoding(first, coding) ? "plain" : decoderOf(coding, first);
  yield* decoder === "plain" ? whole : decodedBy(decoder, whole, coding, onCut);
}

async function* decodedBy(
  decoder: Transform,
  body: AsyncIterable<Uint8Array>,
  coding: string,
  onCut?: () => void,
): AsyncGenerator<Uint8Array, void> {
  let bytesWithoutOutput = 0;
  const fed = async function* (): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of body) {
      if (bytesWithoutOutput > MAX_BYTES_WITHOUT_OUTPUT) return;
      bytesWithoutOutput += chunk.length;
      yield chunk;
    }
  };
  const input = Readable.from(fed(), { objectMode: true, highWaterMark: 1 });
  input.on("error", (error) => decoder.destroy(error));
  try {
    for await (const chunk of input.pipe(decoder) as AsyncIterable<Buffer>) {
      bytesWithoutOutput = 0;
      yield chunk;
    }
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "";
    if (code === "Z_BUF_ERROR") return onCut?.();
    if (!/^(?:Z_|ZSTD_|ERR__?ERROR_|ERR_BROTLI|ERR_ZSTD)/.test(code)) throw error;
    throw new WarcError("CODING_DAMAGED", { coding }, { cause: error });
  } finally {
    input.destroy();
    decoder.destroy();
  }
}

function decoderOf(coding: string, first: Uint8Array): Transform | "plain" {
  switch (coding) {
    case "gzip":
    case "x-gzip":
      return createGunzip();
    case "deflate":
      // NOTE: meant as zlib (RFC 9110, 8.4.1.2); some servers send raw deflate.
      return ((first[0] ?? 0) & 0x0f) === 8 ? createInflate() : createInflateRaw();
    case "br":
      return createBrotliDecompress();
    case "zstd":
      return createZstdDecompress({ params: { [constants.ZSTD_d_windowLogMax]: MAX_ZSTD_WINDOW_LOG } });
    default:
      // NOTE: servers also write `none`, charsets and media types here. An unknown name is treated as no coding.
      if (!UNDECODABLE.has(coding)) return "plain";
      throw new WarcError("UNSUPPORTED_CODING", { coding });
  }
}
