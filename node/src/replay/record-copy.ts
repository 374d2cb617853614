/** Writes one stored record, from a file of any format, as a WARC record in a gzip member of its own. */
import { randomUUID } from "node:crypto";
import { pipeline, Readable } from "node:stream";
import { createGzip, gzipSync } from "node:zlib";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import { isFileFault } from "../archive/storage/errors.ts";
import { WarcError } from "../archive/warc/errors.ts";
import { endingWith, type FileSource, type HeaderField, readRecordAt } from "../archive/warc/index.ts";

type OpenFile = (hash: string) => Promise<FileSource>;

const END_MARK = Buffer.from("\r\n\r\n");
/** A stream for such a block would take longer than its compression. */
const SHORT_BYTES = 32 * 1024;

/** `undefined` if a record or its file is damaged or missing. Other failures, such as an unreachable bucket, are thrown. */
export function unlessDamaged<T>(reading: Promise<T>): Promise<T | undefined> {
  return reading.catch((error: unknown) => {
    if (error instanceof WarcError || isFileFault(error)) return undefined;
    throw error;
  });
}

/** Of a long record, only the beginning is checked. An index-only mirror has no records. */
export async function isReadable(open: OpenFile, capture: StoredCapture, signal: AbortSignal): Promise<boolean> {
  const read = async (): Promise<boolean> => {
    await using source = await open(capture.hash);
    await using _opened = await readRecordAt(endingWith(source, capture.place), capture.place, signal);
    return true;
  };
  return capture.original === undefined && (await unlessDamaged(read())) === true;
}

/** @param confirm - called before each chunk is returned; it throws if the record may no longer be sent */
export async function* copiedRecord(
  open: OpenFile,
  capture: StoredCapture,
  confirm: () => void,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  await using source = await open(capture.hash);
  await using opened = await readRecordAt(endingWith(source, capture.place), capture.place, signal);
  const { format, version, headers, block } = opened.record;
  const isWarc = format === "warc";
  const fields = isWarc ? headers : fieldsOfArc(capture);
  const record = { version: (isWarc && version) || "1.0", fields, block, offset: capture.place.offset };
  for await (const chunk of packedRecord(record)) {
    confirm();
    yield chunk;
  }
}

export interface WrittenRecord {
  readonly version: string;
  readonly fields: readonly HeaderField[];
  readonly block: { readonly length: number; chunks(): AsyncIterable<Uint8Array> | Iterable<Uint8Array> };
  /** Where the block is stored, for the error if it ends early. */
  readonly offset: number;
}

export async function* packedRecord(record: WrittenRecord): AsyncGenerator<Buffer, void> {
  if (record.block.length <= SHORT_BYTES) yield gzipSync(Buffer.concat(await Array.fromAsync(bytesOf(record))));
  else yield* pipeline(Readable.from(bytesOf(record)), createGzip(), () => {});
}

async function* bytesOf({ version, fields, block, offset }: WrittenRecord): AsyncGenerator<Uint8Array, void> {
  yield headOf(version, fields, block.length);
  let bytes = 0;
  for await (const chunk of block.chunks()) {
    bytes += chunk.length;
    // The reader may reuse its memory while the chunk waits to be compressed.
    yield Buffer.from(chunk);
  }
  if (bytes !== block.length) throw new WarcError("BLOCK_DAMAGED", { offset, reason: "the block ends early" });
  yield END_MARK;
}

function fieldsOfArc({ url, timestamp, status, mime, digest }: StoredCapture): readonly HeaderField[] {
  const isHttp = status !== undefined;
  const ownType = mime === "-" ? "application/octet-stream" : mime;
  return [
    ["WARC-Type", isHttp ? "response" : "resource"],
    ["WARC-Record-ID", `<urn:uuid:${randomUUID()}>`],
    ["WARC-Target-URI", url],
    ["WARC-Date", timestamp.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z")],
    ...(digest === "-" ? [] : [["WARC-Payload-Digest", digest] as const]),
    ["Content-Type", isHttp ? "application/http; msgtype=response" : ownType],
  ];
}

/** The length is the real one, also where the stored record states a wrong one. */
function headOf(version: string, fields: readonly HeaderField[], blockBytes: number): Buffer {
  const isLength = ([name]: HeaderField): boolean => name.toLowerCase() === "content-length";
  const all = fields.some(isLength) ? fields : [...fields, ["Content-Length", ""] as const];
  const lines = all.map((field) => `${field[0]}: ${isLength(field) ? blockBytes : field[1]}\r\n`);
  return Buffer.from(`WARC/${version}\r\n${lines.join("")}\r\n`);
}

export function infoRecord(lines: readonly string[]): Uint8Array {
  const block = Buffer.from(lines.map((line) => `${line}\r\n`).join(""));
  const fields: readonly HeaderField[] = [
    ["WARC-Type", "warcinfo"],
    ["WARC-Record-ID", `<urn:uuid:${randomUUID()}>`],
    ["WARC-Date", new Date().toISOString()],
    ["Content-Type", "application/warc-fields"],
  ];
  return gzipSync(Buffer.concat([headOf("1.1", fields, block.length), block, END_MARK]));
}
