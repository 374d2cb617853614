/**
 * Gives the indexer the archive's files in the order of the catalog. Each file is read once from start to end, so that
 * a file that is packed into a single gzip member costs no more than any other. Records without text are
 * passed over. Runs in the indexer's thread and has its own database connection.
 */

import { randomUUID } from "node:crypto";
import { createWriteStream } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { indexRowOf, indexTextOf, isIndexRecord } from "../../archive/captures/index-records.ts";
import { contentStatus, isNote } from "../../archive/captures/record-class.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { CatalogReads } from "../../archive/catalog/calls.ts";
import { catalogQueries } from "../../archive/catalog/queries.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { verifiedChunks } from "../../archive/integrity/verified-chunks.ts";
import { FileLocations, type LocationSettings } from "../../archive/locations/file-locations.ts";
import { openForReading } from "../../archive/storage/database.ts";
import { storageErrorOf } from "../../archive/storage/errors.ts";
import { digestKey } from "../../archive/warc/digest.ts";
import { WarcError } from "../../archive/warc/errors.ts";
import {
  type ArchiveRecord,
  chunksFrom,
  decodeContent,
  endingWith,
  type FileSource,
  openPayload,
  type RecordPlace,
  readArchive,
  readRecordAt,
  type WantedRange,
} from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { epochSecondsOf, timestampOf } from "../../model/captures/timestamp.ts";
import { truncationOf } from "../../model/captures/truncation.ts";
import { holdsResults } from "../../model/crawls/site-search.ts";
import { isMedia, isSearchable, PAGE_URL, RENDERED_TEXT_URL } from "./capture-body.ts";
import { OriginalFiles } from "./original-files.ts";
import type {
  CaptureKey,
  IndexSource,
  LongPayload,
  SourceBlob,
  SourceCapture,
  SourcePayload,
  TypedText,
} from "./source.ts";

export interface ArchiveSourceOptions {
  /** Path of the catalog's database. */
  readonly database: string;
  /** Folder for temporary files, which are removed at the next start. */
  readonly spoolFolder: string;
  readonly locations: LocationSettings;
}

const ROWS_PER_CALL = 1_000;
/** Decoding this many stored bytes between two records takes as long as another call of zlib. */
const DECODED_GAP_BYTES = 4 * 1_024;
/** Enough of a payload to detect its type. */
const START_BYTES = 64 * 1_024;

export function openIndexSource(options: unknown): IndexSource {
  const { database: file, spoolFolder, locations } = options as ArchiveSourceOptions;
  const files = new FileLocations(locations);
  const database = openForReading(file);
  const queries = catalogQueries(database);
  const open = (hash: string): Promise<FileSource> => files.open(hash);
  const originals = new OriginalFiles(open);
  const parts = { queries, open, originals, spoolFolder };
  return {
    isLoading: () => files.inPlace.isLoading(Date.now()),
    blobsAfter: async (sequence, limit) =>
      queries.blobsAfter({ sequence, limit }).map((blob) => ({ ...blob, captureCount: blob.captures })),
    withdrawnAfter: async (sequence, limit) => queries.withdrawnAfter({ sequence, limit }),
    captures: (blob, signal, wanted) =>
      wanted === undefined ? capturesOf(parts, blob, signal) : capturesAt(parts, blob, wanted, signal),
    recordsAt: (...wanted) => recordsAt(queries, ...wanted),
    release: () => originals.close(),
    close: async () => {
      await files[Symbol.asyncDispose]();
      database.close();
    },
  };
}

interface CaptureParts {
  readonly queries: Pick<CatalogReads, "blobCaptures" | "scan">;
  readonly open: (hash: string) => Promise<FileSource>;
  readonly originals: OriginalFiles;
  readonly spoolFolder: string;
}

async function* capturesOf(
  { queries, open, spoolFolder }: CaptureParts,
  { sequence, hash }: SourceBlob,
  signal: AbortSignal,
): AsyncGenerator<SourceCapture, void> {
  const rows = rowsOf(queries, sequence);
  const first = yield* passOver(rows);
  if (first === undefined) return;
  let wanted = first;
  await using source = await open(hash);
  for await (const entry of readArchive(source, signal, () => wanted)) {
    if (entry.kind === "damage" || !isAt(wanted.row, entry.record.place)) continue;
    const capture = searchedCapture(wanted.row, entry.record, spoolFolder);
    if (capture !== undefined) yield capture;
    const next = yield* passOver(rows);
    if (next === undefined) return;
    wanted = next;
  }
  // A capture was not found at its place. This throws if the file has changed, so that it is indexed after its repair.
  for await (const _chunk of verifiedChunks(chunksFrom(source, 0), { hash, size: source.size }))
    signal.throwIfAborted();
}

/** A capture whose record has to be read, and the part of the file that is decoded with it. */
interface WantedRow extends WantedRange {
  readonly row: StoredCapture;
}

type PlannedRow = WantedRow | SourceCapture;

/** Yields the captures whose records need not be read. Returns the next other row. */
function* passOver(rows: Iterator<PlannedRow, undefined>): Generator<SourceCapture, WantedRow | undefined> {
  for (;;) {
    const next = rows.next().value;
    if (next === undefined || "row" in next) return next;
    yield next;
  }
}

/** Decides which records are read, and which of these lie close enough to be decoded together. */
function planReading(rows: readonly StoredCapture[]): readonly PlannedRow[] {
  let following: WantedRow | undefined;
  const plan = (row: StoredCapture): PlannedRow => {
    const capture = passedOverCapture(row);
    if (capture !== undefined) return capture;
    const { offset, length, skip } = row.place;
    const end = length === 0 ? Number.POSITIVE_INFINITY : offset + length;
    const to = following !== undefined && following.from - end <= DECODED_GAP_BYTES ? Math.max(end, following.to) : end;
    // Reading can only resume at a member that begins with a record.
    following = { row, from: skip === 0 ? offset : 0, to };
    return following;
  };
  return rows.toReversed().map(plan).reverse();
}

/** `undefined` unless the catalog has all that the index needs of a record, as of an image or a script. */
function passedOverCapture(row: StoredCapture): SourceCapture | undefined {
  if (row.original !== undefined || row.type === "revisit" || !PAGE_URL.test(row.url)) return undefined;
  const capture = listedCapture(row);
  return !isSearchable(capture) || isMedia(capture) ? capture : undefined;
}

async function* capturesAt(
  { queries, originals, spoolFolder }: CaptureParts,
  { collection, hash }: SourceBlob,
  wanted: CaptureKey,
  signal: AbortSignal,
): AsyncGenerator<SourceCapture, void> {
  const { shownUrl, timestamp } = wanted;
  const keys =
    shownUrl === undefined ? [wanted.urlkey] : ["text", "textFinal"].map((urn) => surt(`urn:${urn}:${shownUrl}`));
  const captures = keys
    .flatMap((urlkey) => recordsAt(queries, collection, { urlkey, timestamp }, 0))
    .filter((one) => !isNote(one));
  for (const row of captures.filter((one) => one.hash === hash || one.original === hash)) {
    const source = await originals.open(row.hash);
    await using opened = await readRecordAt(endingWith(source, row.place), row.place, signal);
    yield { ...sourceCapture(row, opened.record, spoolFolder), ...(shownUrl !== undefined && renderedText(shownUrl)) };
  }
}

function recordsAt(
  queries: Pick<CatalogReads, "scan">,
  collection: string,
  { urlkey, timestamp }: CaptureKey,
  withinSeconds: number,
): readonly StoredCapture[] {
  const [timeFrom, timeTo] = [shifted(timestamp, -withinSeconds), shifted(timestamp, withinSeconds)];
  const range = { keyFrom: urlkey, keyTo: undefined, timeFrom, timeTo, descending: false };
  // A copy is indexed while it still repeats its original, so that its text is there when the original goes.
  const withCopies = { ...range, withRepeated: true };
  return queries.scan({ collection, range: withCopies, after: undefined, limit: ROWS_PER_CALL }).captures;
}

/** A timestamp that is not a date stays as it is. */
function shifted(timestamp: string, seconds: number): string {
  if (seconds === 0) return timestamp;
  const time = new Date((epochSecondsOf(timestamp) + seconds) * 1_000);
  return Number.isNaN(time.getTime()) ? timestamp : timestampOf(time);
}

function* rowsOf(queries: Pick<CatalogReads, "blobCaptures">, sequence: number): Generator<PlannedRow, undefined> {
  for (let skip = 0; ; skip += ROWS_PER_CALL) {
    const rows = queries.blobCaptures({ sequence, skip, limit: ROWS_PER_CALL });
    yield* planReading(rows);
    if (rows.length < ROWS_PER_CALL) return;
  }
}

function isAt({ place }: StoredCapture, { offset, skip }: RecordPlace): boolean {
  return place.offset === offset && place.skip === skip;
}

/** `undefined` if it is not searchable. */
export function searchedCapture(
  row: StoredCapture,
  record: ArchiveRecord,
  spoolFolder: string,
): SourceCapture | undefined {
  if (holdsResults(record)) return undefined;
  const renderedUrl = RENDERED_TEXT_URL.exec(row.url)?.[1];
  if (renderedUrl !== undefined) return { ...sourceCapture(row, record, spoolFolder), ...renderedText(renderedUrl) };
  return PAGE_URL.test(row.url) ? sourceCapture(row, record, spoolFolder) : undefined;
}

async function extractedText(record: ArchiveRecord): Promise<TypedText | undefined> {
  const [text, { receivedText }] = await Promise.all([indexTextOf(record), import("../text/text-extractor.ts")]);
  return text && { mime: text.mime, text: receivedText(text) };
}

/** A capture as the catalog has it, with an empty payload. */
function listedCapture(row: StoredCapture): SourceCapture {
  return {
    urlkey: row.urlkey,
    url: row.url,
    timestamp: row.timestamp,
    mime: row.mime === "-" ? "" : row.mime.toLowerCase(),
    digest: digestKey(row.digest),
    revisit: row.type === "revisit",
    status: contentStatus(row),
    isNote: isNote(row),
    payload: async () => ({ contentType: undefined, body: new Uint8Array() }),
  };
}

function sourceCapture(row: StoredCapture, record: ArchiveRecord, spoolFolder: string): SourceCapture {
  const { urlkey, url, timestamp, mime, digest, revisit, status, isNote } = listedCapture(row);
  return {
    urlkey,
    url,
    timestamp,
    mime,
    digest,
    revisit,
    status,
    isNote,
    identifiedMime: fieldOf(record.headers, "warc-identified-payload-type")?.split(";", 1)[0]?.trim().toLowerCase(),
    refersTo: row.type === "revisit" && row.digest !== "-" ? targetOf(record) : undefined,
    extracted: isIndexRecord(record) ? () => extractedText(record) : undefined,
    payload: (capBytes, wantsAll) => payloadOf(record, capBytes, { spoolFolder, wantsAll: wantsAll ?? (() => false) }),
  };
}

function targetOf(record: ArchiveRecord): string | undefined {
  const url = isIndexRecord(record)
    ? indexRowOf(record)?.refersTo
    : fieldOf(record.headers, "warc-refers-to-target-uri");
  return url === undefined ? undefined : surt(url);
}

function renderedText(url: string): Pick<SourceCapture, "url" | "urlkey" | "mime" | "isShownText"> {
  return { url, urlkey: surt(url), mime: "text/html", isShownText: true };
}

/**
 * Reads the start of a payload, which holds the page's text. The rest is skipped, as is everything after damaged data.
 */
async function payloadOf(
  record: ArchiveRecord,
  capBytes: number,
  { spoolFolder, wantsAll }: { readonly spoolFolder: string; readonly wantsAll: (start: Uint8Array) => boolean },
): Promise<SourcePayload> {
  const opened = await openPayload(record);
  const contentType = opened.http === undefined ? record.contentType : fieldOf(opened.http.headers, "content-type");
  let isDamaged = truncationOf(record.headers) !== undefined;
  const onDamage = (): void => {
    isDamaged = true;
  };
  const chunks = untilDamage(decodeContent(opened, Number.MAX_SAFE_INTEGER, onDamage), onDamage);
  const parts: Uint8Array[] = [];
  let length = 0;
  for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) {
    parts.push(next.value);
    length += next.value.length;
    if (length <= capBytes) continue;
    const body = Buffer.concat(parts, Math.min(length, START_BYTES));
    if (!wantsAll(body)) break;
    const long = await spoolPayload(spoolFolder, parts, chunks);
    return { contentType, body, long, omission: isDamaged ? "damaged" : undefined };
  }
  await chunks.return();
  const body = joined(parts, Math.min(length, capBytes));
  if (length > capBytes) return { contentType, body, omission: "too-large" };
  return isDamaged ? { contentType, body, omission: "damaged" } : { contentType, body };
}

/** `Buffer.concat` would use Node's pool, of which a whole slab is kept, and copied to another thread, with each page. */
function joined(parts: readonly Uint8Array[], length: number): Buffer {
  const body = Buffer.allocUnsafeSlow(length);
  let at = 0;
  for (const part of parts) {
    const kept = part.subarray(0, length - at);
    body.set(kept, at);
    at += kept.length;
  }
  return body;
}

/** Yields the data before the first damage. */
async function* untilDamage(chunks: AsyncIterable<Uint8Array>, onDamage: () => void): AsyncGenerator<Uint8Array, void> {
  try {
    yield* chunks;
  } catch (error) {
    if (!(error instanceof WarcError)) throw error;
    onDamage();
  }
}

const MIB = 1_024 * 1_024;
/** The PDF reader allocates space for the whole file, though it uses little of it. */
const MAX_SPOOLED_BYTES = 256 * MIB;

class TooLong extends Error {
  override readonly name = "TooLong";
}

/**
 * Writes a document that is too large for memory to a file. Its reader loads only the parts that it needs.
 *
 * @param rest - the unread remainder; it is closed
 * @throws whatever reading the remainder throws
 */
async function spoolPayload(
  folder: string,
  parts: readonly Uint8Array[],
  rest: AsyncGenerator<Uint8Array, void>,
): Promise<LongPayload> {
  // The next start removes files with such names, if a crash leaves one.
  const path = join(folder, `${randomUUID()}.spool`);
  const remove = () => rm(path, { force: true });
  let length = 0;
  const limited = async function* (): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of concatenate(parts, rest)) {
      length += chunk.length;
      if (length > MAX_SPOOLED_BYTES) throw new TooLong(`it is larger than ${MAX_SPOOLED_BYTES / MIB} MiB`);
      yield chunk;
    }
  };
  try {
    await pipeline(limited, createWriteStream(path, { flags: "wx" }));
    return { path, [Symbol.asyncDispose]: remove };
  } catch (error) {
    await remove();
    const isFull = storageErrorOf(error, path)?.code === "DISK_FULL";
    if (!isFull && !(error instanceof TooLong)) throw error;
    const reason = error instanceof TooLong ? error.message : "the volume has no space to unpack it";
    return {
      path: undefined,
      reason,
      omission: isFull ? "no-space" : "too-large",
      [Symbol.asyncDispose]: async () => undefined,
    };
  }
}

async function* concatenate(
  parts: readonly Uint8Array[],
  rest: AsyncGenerator<Uint8Array, void>,
): AsyncGenerator<Uint8Array, void> {
  yield* parts;
  yield* rest;
}
