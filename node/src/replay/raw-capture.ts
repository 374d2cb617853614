/**
 * Opens a capture as it was recorded: without its HTTP head and transfer coding, but with its content coding. A revisit
 * gets the payload of the capture that it refers to. Without that capture it fails, unless it is a redirect.
 */

import { isIndexRecord } from "../archive/captures/index-records.ts";
import { recordTimestamp } from "../archive/captures/record-date.ts";
import { surt } from "../archive/captures/surt.ts";
import type { AccessScope } from "../archive/catalog/access.ts";
import type { CaptureReader, StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { isFileFault, StorageError } from "../archive/storage/errors.ts";
import { digestKey, parseDigest } from "../archive/warc/digest.ts";
import { WarcError } from "../archive/warc/errors.ts";
import type { RestartPoints } from "../archive/warc/index.ts";
import {
  type ArchiveRecord,
  endingWith,
  type FileSource,
  type HttpHead,
  openPayload,
  passedThrough,
  readRecordAt,
} from "../archive/warc/index.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { isRedirect } from "../model/captures/is-redirect.ts";
import { TRUNCATED_FIELD, truncationOf } from "../model/captures/truncation.ts";
import { browserHeaders } from "../model/replay/browser-settings.ts";
import { ReplayError } from "./errors.ts";
import { nearest, type Wanted } from "./nearest.ts";
import type { RecentRecords } from "./recent-records.ts";
import { withOneType } from "./repeated-types.ts";

export interface RawCaptureDeps {
  readonly captures: CaptureReader;
  readonly scopeOf: (collection: string) => AccessScope | undefined;
  readonly open: (hash: string) => Promise<FileSource>;
  /** Absent: each record is read when it is opened. */
  readonly recent?: RecentRecords;
  readonly restartPoints?: RestartPoints | undefined;
  /** Gets each failure of the file that was opened last, and returns the error to report. */
  readonly reported?: (error: unknown) => unknown;
  /** Gets each record that is opened: the capture's own, and then the one that supplies the payload of a revisit. */
  readonly onRecord?: (capture: StoredCapture, record: ArchiveRecord) => void;
}

type RecordDeps = Omit<RawCaptureDeps, "scopeOf">;

/** The index's placeholder for an unknown digest. */
const NO_DIGEST = "-";
const NOT_MODIFIED = 304;
/** The digest of zero bytes. It does not identify the content that a revisit refers to. */
export const EMPTY_DIGEST = "sha1:3I42H3S6NNFQ2MSVX7XZKYAYSCX5QBYJ";

/** As measured. A stream has its look-ahead, and the window of zstd. */
const bufferBytesOf = ({ block }: ArchiveRecord): number =>
  block.bytes?.length ?? (block.chunksFrom ? 256 * 1024 : 5 * 1024 ** 2);

/** Each costs a read. */
const MAX_ORIGINALS = 5;

/** Whether an error concerns one capture or its file, so that others may still be read. */
export function isUnreadable(error: unknown): boolean {
  if (error instanceof ReplayError) return error.code === "ORIGINAL_MISSING";
  if (error instanceof WarcError) return error.code === "NO_RECORD" || error.code === "BLOCK_DAMAGED";
  if (!(error instanceof StorageError)) return false;
  return error.code === "BUCKET_FAILED" || error.code === "SOURCE_UNAVAILABLE" || isFileFault(error);
}

/** Opens exactly this capture. The caller has checked that it is visible. @throws {ReplayError} `ORIGINAL_MISSING`, `HELD_ELSEWHERE` */
export async function openCapture(
  deps: RecordDeps,
  scope: AccessScope,
  capture: StoredCapture,
  signal: AbortSignal,
): Promise<RawCapture> {
  const file = await deps.open(capture.hash);
  const read = () => readCapture(deps, scope, { capture, file }, signal);
  return deps.recent === undefined ? read() : deps.recent.open(capture, file, read);
}

/** Takes over the file. */
async function readCapture(
  deps: RecordDeps,
  scope: AccessScope,
  { capture, file }: { readonly capture: StoredCapture; readonly file: FileSource },
  signal: AbortSignal,
): Promise<RawCapture> {
  const { url, timestamp } = capture;
  await using files = new AsyncDisposableStack();
  const { record, id } = files.use(await openRecord(file, capture, signal, deps.restartPoints));
  if (isIndexRecord(record)) {
    throw new ReplayError("HELD_ELSEWHERE", { collection: capture.collection ?? scope.name, timestamp });
  }
  deps.onRecord?.(capture, record);
  const original = capture.type === "revisit" ? await originalOf(deps, scope, { capture, record }, signal) : undefined;
  const payload = await openPayload(record);
  const source = original === undefined ? record : files.use(original).record;
  const held = original === undefined ? payload : await openPayload(source);
  const http = headOf(payload.http, held.http);
  // Some tools mark a revisit as truncated, because it has no body of its own.
  const cause = source.type === "revisit" ? undefined : truncationOf(source.headers);
  const headers = [...browserHeaders(record.headers), ...withOneType(http?.headers ?? contentTypeOf(source))];
  const open = files.move();
  return {
    url,
    timestamp,
    status: http?.status ?? 200,
    headers: cause === undefined ? headers : [[TRUNCATED_FIELD, cause], ...headers],
    contentId: original === undefined ? id : `${id} ${original.id}`,
    fileVersion: original === undefined ? file.version : original.fileVersion,
    length: held.length,
    bufferBytes: bufferBytesOf(source),
    lacksLastChunk: held.lacksLastChunk,
    body: passedThrough(held.body, (chunks) => closing(chunks, open)),
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  };
}

/**
 * A revisit is shown with its own HTTP head, unless it has none or its status is 304. Only the original tells in which
 * content coding the body is stored.
 */
function headOf(own: HttpHead | undefined, original: HttpHead | undefined): HttpHead | undefined {
  if (own === undefined || own.status === NOT_MODIFIED) return original ?? own;
  const stored = original?.headers ?? [];
  if (fieldOf(own.headers, "content-encoding") === fieldOf(stored, "content-encoding")) return own;
  const isOfCoding = ([name]: readonly [string, string]): boolean => /^content-(?:encoding|length)$/i.test(name);
  return { ...own, headers: [...own.headers.filter((field) => !isOfCoding(field)), ...stored.filter(isOfCoding)] };
}

function contentTypeOf({ contentType }: ArchiveRecord): readonly (readonly [string, string])[] {
  return contentType === undefined ? [] : [["Content-Type", contentType]];
}

interface HeldRecord extends AsyncDisposable {
  readonly id: string;
  readonly fileVersion: string | undefined;
  readonly record: ArchiveRecord;
}

/** Takes over the source. */
async function openRecord(
  source: FileSource,
  { hash, place }: StoredCapture,
  signal: AbortSignal,
  points?: RestartPoints,
): Promise<HeldRecord> {
  try {
    const opened = await readRecordAt(
      endingWith(source, place),
      place,
      signal,
      points?.of(`${hash} ${source.version}`),
    );
    return {
      id: `${hash} ${place.offset} ${place.skip}`,
      fileVersion: source.version,
      record: opened.record,
      [Symbol.asyncDispose]: async () => {
        await opened[Symbol.asyncDispose]();
        await source[Symbol.asyncDispose]();
      },
    };
  } catch (error) {
    await source[Symbol.asyncDispose]();
    throw error;
  }
}

/**
 * Finds the capture that a revisit refers to. It tries the record's own reference first (WARC 1.1, 5.10 to 5.12), then
 * the same page with the same digest, then the capture that is named by URL and time if its digest uses another
 * algorithm. A server-not-modified revisit refers to the latest earlier capture.
 *
 * @returns `undefined` for a redirect without an original: its own head is all that a client needs
 */
async function originalOf(
  deps: RecordDeps,
  scope: AccessScope,
  revisit: Revisit,
  signal: AbortSignal,
): Promise<HeldRecord | undefined> {
  const failed: { readonly capture: StoredCapture; readonly error: unknown }[] = [];
  // Only the same bytes can stand in for an original that cannot be read.
  const isLost = (other: StoredCapture) =>
    failed.some(({ capture }) => capture.hash === other.hash || !sameBytes(capture)(other));
  while (failed.length < MAX_ORIGINALS) {
    const found = await findOriginal(deps, scope, { revisit, isLost }, signal);
    if (found === undefined) break;
    try {
      const opened = await openRecord(await deps.open(found.hash), found, signal, deps.restartPoints);
      deps.onRecord?.(found, opened.record);
      return opened;
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      failed.push({ capture: found, error: deps.reported?.(error) ?? error });
    }
  }
  if (failed[0] !== undefined) throw failed[0].error;
  if (isRedirect(revisit.capture) && revisit.capture.redirect !== undefined) return undefined;
  // The URL that the record refers to may be hidden.
  const { url, timestamp } = revisit.capture;
  throw new ReplayError("ORIGINAL_MISSING", { url, timestamp });
}

interface Without<R> {
  readonly revisit: R;
  /** Captures that do not count as its original. */
  readonly isLost: (capture: StoredCapture) => boolean;
}

async function findOriginal(
  { captures }: RecordDeps,
  scope: AccessScope,
  { revisit, isLost }: Without<Revisit>,
  signal: AbortSignal,
): Promise<StoredCapture | undefined> {
  for (const wanted of originals(revisit)) {
    // A view may include an index-only mirror, whose captures have no payload.
    const fits = (other: StoredCapture) => wanted.fits(other) && other.original === undefined && !isLost(other);
    const found = await nearest(captures, scope, { ...wanted, fits }, signal);
    if (found !== undefined) return found;
  }
  return undefined;
}

export type OriginalLookUp = (
  captures: CaptureReader,
  scope: AccessScope,
  isLost: (capture: StoredCapture) => boolean,
) => Promise<StoredCapture | undefined>;

/** Reads the record of a revisit once, so that its original can be searched for in several places. */
export async function originalLookUp(
  open: RecordDeps["open"],
  capture: StoredCapture,
  signal: AbortSignal,
): Promise<OriginalLookUp> {
  await using held = await openRecord(await open(capture.hash), capture, signal);
  const revisit = { capture, record: held.record };
  return (captures, scope, isLost) => findOriginal({ captures, open }, scope, { revisit, isLost }, signal);
}

/** Whether a revisit has content now, and would have none without the lost captures. */
export async function losesOriginal(
  deps: RecordDeps,
  scope: AccessScope,
  { revisit: capture, isLost }: Without<StoredCapture>,
  signal: AbortSignal,
): Promise<boolean> {
  const lookUp = await originalLookUp(deps.open, capture, signal);
  if ((await lookUp(deps.captures, scope, isLost)) !== undefined) return false;
  return (await lookUp(deps.captures, scope, () => false)) !== undefined;
}

interface Revisit {
  readonly capture: StoredCapture;
  readonly record: ArchiveRecord;
}

function isNotModified({ capture, record }: Revisit): boolean {
  return (
    fieldOf(record.headers, "warc-profile")?.includes("server-not-modified") === true || capture.status === NOT_MODIFIED
  );
}

/** Whether the original can be found by the digest of the revisit. */
export function identifiesContent(revisit: Revisit): boolean {
  const key = digestKey(revisit.capture.digest);
  return key !== NO_DIGEST && (key !== EMPTY_DIGEST || !isNotModified(revisit));
}

/** Lookups for the original, most likely first. */
function originals({ capture, record }: Revisit): readonly Wanted[] {
  const namedUrl = fieldOf(record.headers, "warc-refers-to-target-uri");
  const namedDate = recordTimestamp(fieldOf(record.headers, "warc-refers-to-date") ?? "");
  const urlkey = surt(namedUrl ?? capture.url);
  const at = namedDate ?? capture.timestamp;
  const tries: Wanted[] = [];
  if (identifiesContent({ capture, record })) {
    tries.push({ urlkey, at, fits: sameBytes(capture) }, { urlkey: capture.urlkey, at, fits: sameBytes(capture) });
  }
  if (namedUrl !== undefined && namedDate !== undefined) {
    tries.push({ urlkey, at, fits: (other) => other.timestamp === at && mayBeSame(capture, other) });
  }
  if (isNotModified({ capture, record })) {
    const hasBody = (other: StoredCapture): boolean => other.type !== "revisit" && other.status !== NOT_MODIFIED;
    const isFull = (other: StoredCapture): boolean => hasBody(other) && other.status === 200;
    tries.push({ urlkey, at, fits: isFull, onlyBefore: true }, { urlkey, at, fits: hasBody, onlyBefore: true });
  }
  return tries;
}

export function sameBytes({ digest }: StoredCapture): (other: StoredCapture) => boolean {
  const key = digestKey(digest);
  return (other) => other.type !== "revisit" && key !== NO_DIGEST && digestKey(other.digest) === key;
}

/** True when the two digests cannot be compared. */
function mayBeSame(revisit: StoredCapture, other: StoredCapture): boolean {
  const a = parseDigest(revisit.digest);
  const b = parseDigest(other.digest);
  return other.type !== "revisit" && (a === undefined || b === undefined || a.algorithm !== b.algorithm);
}

async function* closing(body: AsyncIterable<Uint8Array>, held: AsyncDisposable): AsyncGenerator<Uint8Array, void> {
  try {
    yield* body;
  } finally {
    await held[Symbol.asyncDispose]();
  }
}
