/**
 * Repairs a damaged file. A new file is assembled from the intact local pieces and from a peer's copy of the corrupt or
 * unreadable ones. It replaces the damaged file only if its hash matches, so a peer cannot alter a file.
 */

import { createHash, hash as digestOf, type Hash } from "node:crypto";
import { type FileHandle, mkdir, open, rm } from "node:fs/promises";
import { dirname } from "node:path";
import type { StoredFiles } from "../../../archive/archive.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { LONGEST_TIMER_MS } from "../../../platform/lifecycle/longest-timer.ts";
import type { Throttle } from "../../../platform/limits/throttle.ts";
import { DIGEST_BYTES, pieceBytesOf } from "../../../protocol/pieces.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { type MinimumRate, withMinimumRate } from "../download/transfer.ts";
import { SyncError, statusError } from "../errors.ts";

export interface RepairDeps {
  readonly calls: Pick<PeerCalls, "stream">;
  readonly stored: Pick<StoredFiles, "repair" | "pathOf">;
  readonly checkRoom: (bytes: number) => Promise<void>;
  /** Rate limit shared by all repairs. */
  readonly throttle: Pick<Throttle, "pass">;
  /** Below this rate, the next peer is tried. */
  readonly pace: MinimumRate;
  readonly monotonicMs: () => number;
}

export interface Repair {
  readonly hash: string;
  /** Expected size in bytes. */
  readonly size: number;
  readonly peer: string;
  /** Path at which the new file is assembled, on the archive's volume. */
  readonly copy: string;
}

/** The peer must read the whole file to compute its piece list. The timeout is this plus one second per 128 kB. */
const LIST_MS = 10 * 60_000;
const MIN_BYTES_PER_MS = 128;

/**
 * @returns how many bytes were fetched; `undefined` when the file was withdrawn meanwhile
 * @throws {SyncError} {@link StorageError} what the calls throw; the signal's reason
 */
export async function repairFromPeer(
  deps: RepairDeps,
  repair: Repair,
  lifetime: AbortSignal,
): Promise<number | undefined> {
  const { hash, size, copy } = repair;
  await deps.checkRoom(size);
  const abort = new AbortController();
  const signal = anySignal([lifetime, abort.signal]);
  try {
    await using own = await openIfReadable(deps.stored.pathOf(hash));
    const local = own && { file: own, digests: await digestsOfPeer(deps, repair, signal) };
    await mkdir(dirname(copy), { recursive: true });
    const fetched = await assemble(deps, repair, local, signal);
    return (await deps.stored.repair({ path: copy, hash })) ? fetched : undefined;
  } finally {
    // Also closes the request if its response was not fully read.
    abort.abort();
    await rm(copy, { force: true });
  }
}

async function digestsOfPeer(
  { calls }: RepairDeps,
  { hash, size, peer }: Repair,
  signal: AbortSignal,
): Promise<Buffer> {
  const timeout = AbortSignal.timeout(Math.min(LONGEST_TIMER_MS, LIST_MS + Math.ceil(size / MIN_BYTES_PER_MS)));
  const call = { method: "GET", path: `/blob/${hash}/pieces` } as const;
  const response = await calls.stream(peer, call, anySignal([signal, timeout]));
  if (response.status !== 200) throw statusError(response.status, response.headers["retry-after"]);
  const expected = Math.ceil(size / pieceBytesOf(size)) * DIGEST_BYTES;
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of response.body) {
    length += chunk.length;
    if (length > expected) break;
    chunks.push(chunk);
  }
  if (length !== expected) throw new SyncError("BAD_LIST", { reason: "wrong number of pieces" });
  return Buffer.concat(chunks);
}

/** The damaged file, and the digests that its pieces should have. */
interface LocalPieces {
  readonly file: FileHandle;
  readonly digests: Buffer;
}

/** Writes and flushes the new file. @returns the number of bytes fetched from the peer */
async function assemble(
  deps: RepairDeps,
  repair: Repair,
  local: LocalPieces | undefined,
  signal: AbortSignal,
): Promise<number> {
  const { hash, size, copy } = repair;
  // Without local pieces, one request fetches the whole file.
  const pieceBytes = local === undefined ? size : Math.min(size, pieceBytesOf(size));
  const piece = Buffer.allocUnsafeSlow(local === undefined ? 0 : pieceBytes);
  const fileHash = createHash("sha256");
  let fetched = 0;
  await using file = await open(copy, "w");
  for (let start = 0; start < size; start += pieceBytes) {
    signal.throwIfAborted();
    const here = local && (await readPiece(local.file, piece.subarray(0, size - start), start));
    const digest = local?.digests.subarray((start / pieceBytes) * DIGEST_BYTES).subarray(0, DIGEST_BYTES);
    if (here !== undefined && digest?.equals(digestOf("sha256", here, "buffer")) === true) {
      await append(file, here, fileHash);
    } else {
      const end = Math.min(size, start + pieceBytes) - 1;
      for await (const chunk of rangeOfPeer(deps, repair, { start, end }, signal)) await append(file, chunk, fileHash);
      fetched += end + 1 - start;
    }
  }
  await file.sync();
  if (fileHash.digest("hex") !== hash) {
    throw new SyncError("WRONG_BYTES", { reason: "the repaired file has a different SHA-256" });
  }
  return fetched;
}

/** @returns `undefined` if the file is not on the volume or cannot be opened */
function openIfReadable(path: string): Promise<FileHandle | undefined> {
  return open(path).catch(() => undefined);
}

/** Reads into `piece` from offset `start`. @returns `undefined` on an I/O error */
async function readPiece(file: FileHandle, piece: Buffer, start: number): Promise<Buffer | undefined> {
  try {
    let length = 0;
    while (length < piece.length) {
      const { bytesRead } = await file.read(piece, length, piece.length - length, start + length);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return piece.subarray(0, length);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EIO") return undefined;
    throw error;
  }
}

async function append(file: FileHandle, bytes: Uint8Array, fileHash: Hash): Promise<void> {
  fileHash.update(bytes);
  for (let done = 0; done < bytes.length;) done += (await file.write(bytes, done)).bytesWritten;
}

/** @param range - offsets of the first and the last byte */
async function* rangeOfPeer(
  { calls, throttle, pace, monotonicMs }: RepairDeps,
  { hash, peer }: Repair,
  { start, end }: { readonly start: number; readonly end: number },
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const headers = { "accept-encoding": "identity", range: `bytes=${start}-${end}`, "if-range": `"${hash}"` };
  const response = await calls.stream(peer, { method: "GET", path: `/blob/${hash}`, headers }, signal);
  if (response.status === 200) throw new SyncError("WRONG_BYTES", { reason: "the peer ignored the range" });
  if (response.status !== 206) throw statusError(response.status, response.headers["retry-after"]);
  let at = start;
  for await (const chunk of withMinimumRate(response.body, pace, monotonicMs)) {
    at += chunk.length;
    if (at > end + 1) throw new SyncError("WRONG_BYTES", { reason: "more bytes than the requested range" });
    yield chunk;
    await throttle.pass(chunk.length, signal);
  }
  if (at <= end) throw new SyncError("CUT_OFF", { received: at - start });
}
