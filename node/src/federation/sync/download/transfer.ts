/**
 * Fetches one file from one peer. Resumes the previous attempt, reads no more than the expected size, and accepts the
 * file only if its hash matches.
 */
import { rm, stat } from "node:fs/promises";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { PartFile, partPath } from "../../../archive/storage/part-file.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Throttle } from "../../../platform/limits/throttle.ts";
import { BLOB_NAME_HEADER } from "../../../protocol/sync-messages.ts";
import type { PeerCalls, PeerResponse } from "../../peers/peer-calls.ts";
import { SyncError, statusError } from "../errors.ts";

export interface TransferDeps {
  readonly calls: Pick<PeerCalls, "stream">;
  /** The folder of the part files, on the archive's volume. */
  readonly folder: string;
  readonly checkRoom: (bytes: number) => Promise<void>;
  readonly received: (bytes: number) => void;
  readonly pace: MinimumRate;
  readonly monotonicMs: () => number;
}

export interface TransferRequest {
  readonly peer: string;
  readonly hash: string;
  /** The size in the peer's list, if given. */
  readonly size: number | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly maxBytes: number;
  readonly throttle?: Pick<Throttle, "pass"> | undefined;
  /** Called with the number of bytes downloaded so far. */
  readonly progress?: (bytes: number) => void;
}

export interface FetchedFile {
  readonly path: string;
  readonly hash: string;
  readonly size: number;
  /** The peer's name for the file; absent if the part file was already complete. */
  readonly filename: string | undefined;
}

/**
 * Downloads the file into the transfer folder and flushes it. If the transfer is interrupted, the part file is kept.
 *
 * @throws {SyncError} if the peer is at fault; {@link StorageError}; what the calls throw; the signal's reason
 */
export async function fetchFile(
  deps: TransferDeps,
  request: TransferRequest,
  signal: AbortSignal,
): Promise<FetchedFile> {
  const path = partPath(deps.folder, request.hash);
  try {
    await using part = await PartFile.open(path, { checkRoom: () => deps.checkRoom(0) }, signal);
    const { hash } = request;
    // The part from an earlier attempt may be wrong, so the file is fetched once more from the beginning.
    for (let attempts = part.size > 0 ? 2 : 1; attempts > 0; attempts -= 1) {
      const { isWhole, filename } = await attempt(deps, request, part, signal);
      if (isWhole) return { path, hash, size: part.size, filename };
      await part.clear();
    }
    throw new SyncError("WRONG_BYTES", { reason: "SHA-256 mismatch" });
  } catch (error) {
    // An empty part file is of no use to a later attempt.
    if ((await stat(path).catch(() => undefined))?.size === 0) await rm(path, { force: true });
    throw storageErrorOf(error, path) ?? error;
  }
}

async function attempt(
  deps: TransferDeps,
  request: TransferRequest,
  part: PartFile,
  signal: AbortSignal,
): Promise<{ readonly isWhole: boolean; readonly filename?: string | undefined }> {
  const { hash } = request;
  if (request.size !== undefined && part.size === request.size && part.size > 0) {
    return { isWhole: (await part.finish()) === hash };
  }
  await deps.checkRoom(Math.max(0, (request.size ?? 0) - part.size));
  let filename: string | undefined;
  const ended = new AbortController();
  const call = anySignal([signal, ended.signal]);
  try {
    const range = { range: `bytes=${part.size}-`, "if-range": `"${hash}"` };
    const headers = { ...request.headers, "accept-encoding": "identity", ...(part.size > 0 ? range : {}) };
    const peerCall = { method: "GET", path: `/blob/${hash}`, headers, isFile: true } as const;
    const response = await deps.calls.stream(request.peer, peerCall, call);
    const total = await expectedSize(response, request, part);
    if (request.size === undefined && total !== undefined) await deps.checkRoom(total - part.size);
    filename = nameFromHeader(response.headers[BLOB_NAME_HEADER]);
    await receive(deps, response.body, { part, total, request, signal });
  } finally {
    // Also closes the request if its response was not fully read.
    ended.abort();
  }
  return { isWhole: (await part.finish()) === hash, filename };
}

/** The total size according to this response. Afterwards, the part file ends where the response body begins. */
async function expectedSize(
  { status, headers }: PeerResponse,
  { size, maxBytes }: TransferRequest,
  part: PartFile,
): Promise<number | undefined> {
  // The part is longer than the file.
  if (status === 416) await part.clear();
  const total = declaredSize({ status, headers }, part.size);
  if (status === 200) await part.clear();
  if (total !== undefined && total > maxBytes) throw new SyncError("TOO_LARGE", { size: total, limit: maxBytes });
  if (size !== undefined && (total ?? size) !== size) {
    throw new SyncError("WRONG_BYTES", { reason: `listed with ${size} bytes, sent with ${total}` });
  }
  return total ?? size;
}

function declaredSize({ status, headers }: PeerResponse, from: number): number | undefined {
  if (status !== 200 && status !== 206) throw statusError(status, headers["retry-after"]);
  const coding = headers["content-encoding"] ?? "identity";
  if (coding !== "identity") throw new SyncError("WRONG_BYTES", { reason: `encoded as ${coding}` });
  return status === 206 ? sizeOfRange(headers["content-range"], from) : sizeOfAll(headers["content-length"]);
}

function sizeOfAll(contentLength: string | undefined): number | undefined {
  return contentLength === undefined ? undefined : Number(contentLength);
}

function sizeOfRange(contentRange: string | undefined, from: number): number {
  const [, start, size] = /^bytes (\d{1,15})-\d{1,15}\/(\d{1,15})$/.exec(contentRange ?? "") ?? [];
  if (start === undefined || Number(start) !== from) {
    throw new SyncError("WRONG_BYTES", { reason: "the range differs from the requested one" });
  }
  return Number(size);
}

interface Receiving {
  readonly part: PartFile;
  readonly total: number | undefined;
  readonly request: TransferRequest;
  readonly signal: AbortSignal;
}

async function receive(
  deps: TransferDeps,
  body: AsyncIterable<Uint8Array>,
  { part, total, request, signal }: Receiving,
): Promise<void> {
  for await (const chunk of withMinimumRate(body, deps.pace, deps.monotonicMs)) {
    const size = part.size + chunk.length;
    if (size > (total ?? request.maxBytes)) {
      await part.clear();
      throw total === undefined
        ? new SyncError("TOO_LARGE", { size, limit: request.maxBytes })
        : new SyncError("WRONG_BYTES", { reason: `more than the ${total} bytes announced` });
    }
    deps.received(chunk.length);
    await part.append(chunk);
    request.progress?.(part.size);
    await request.throttle?.pass(chunk.length, signal);
  }
  if (total !== undefined && part.size < total) throw new SyncError("CUT_OFF", { received: part.size });
}

const LONGEST_NAME = 255;

/** Decodes a percent-encoded file name from a header. */
export function nameFromHeader(header: string | undefined): string | undefined {
  try {
    const name = header === undefined ? "" : safeFilename(decodeURIComponent(header));
    return name === "" ? undefined : name?.slice(0, LONGEST_NAME);
  } catch {
    return undefined;
  }
}

/** Names appear in line-based output, so a name with control characters is dropped. */
export function safeFilename(filename: string | undefined): string | undefined {
  return filename === undefined || /\p{Cc}/u.test(filename) ? undefined : filename;
}

/** At least `windowBytes` must arrive in every `windowMs` of waiting. */
export interface MinimumRate {
  readonly windowMs: number;
  readonly windowBytes: number;
}

/**
 * Reads a response body and aborts if it falls below a minimum rate. Only time spent waiting for the peer counts, not
 * local disk time.
 *
 * @throws {SyncError} `PEER_SILENT`, `CUT_OFF`
 */
export async function* withMinimumRate(
  body: AsyncIterable<Uint8Array>,
  { windowMs, windowBytes }: MinimumRate,
  monotonicMs: () => number,
): AsyncGenerator<Uint8Array, void> {
  const chunks = body[Symbol.asyncIterator]();
  let window = { waitedMs: 0, bytes: 0 };
  let total = 0;
  try {
    for (;;) {
      const before = monotonicMs();
      const next = await withTimeout(cutOffAt(chunks.next(), total), windowMs - window.waitedMs, windowMs);
      if (next.done === true) return;
      total += next.value.length;
      window = { waitedMs: window.waitedMs + monotonicMs() - before, bytes: window.bytes + next.value.length };
      if (window.bytes >= windowBytes) window = { waitedMs: 0, bytes: 0 };
      yield next.value;
    }
  } finally {
    // Not awaited: a stalled body may block here too. The caller aborts the request.
    void chunks.return?.().catch(() => undefined);
  }
}

async function cutOffAt<T>(next: Promise<T>, received: number): Promise<T> {
  try {
    return await next;
  } catch (error) {
    throw new SyncError("CUT_OFF", { received }, { cause: error });
  }
}

async function withTimeout<T>(next: Promise<T>, leftMs: number, windowMs: number): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new SyncError("PEER_SILENT", { afterMs: windowMs })), Math.max(0, leftMs));
  try {
    return await Promise.race([next, promise]);
  } finally {
    clearTimeout(timer);
    next.catch(() => undefined);
  }
}
