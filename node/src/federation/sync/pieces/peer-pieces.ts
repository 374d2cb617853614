/** Requests signed piece lists, piece availability and pieces from peers. */
import type { KeyObject } from "node:crypto";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Throttle } from "../../../platform/limits/throttle.ts";
import { AVAILABILITY_BYTES, readAvailability } from "../../../protocol/availability.ts";
import { PIECE_LIST_BYTES, type PieceDigests, readPieceList } from "../../../protocol/piece-list.ts";
import { pieceBytesOf } from "../../../protocol/pieces.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { type MinimumRate, withMinimumRate } from "../download/transfer.ts";
import { isPeerFault, missingReasonOf, SyncError, statusError } from "../errors.ts";
import type { PieceSet } from "./piece-plan.ts";

/** A holder has to read all of the file before it can list its pieces. */
const LIST_MS = 60_000;
const PART_MS = 30_000;
const LIST_BYTES_PER_MS = 32 * 1024;

export interface PeerPiecesDeps {
  readonly calls: PeerCalls;
  /**
   * The service key from a peer's record; `undefined` if unknown, in which case the peer's signatures are not accepted.
   */
  readonly serviceKeyOf: (peer: string) => KeyObject | undefined;
  readonly pace: MinimumRate;
  readonly monotonicMs: () => number;
  /** Called with the number of bytes received. */
  readonly received: (bytes: number) => void;
}

/**
 * Asks a peer for its signed list of the pieces of a file.
 *
 * @returns `undefined` when the peer signs no such lists, or sent something else
 * @throws {SyncError} `PEER_BUSY`; what the calls throw; the signal's reason
 */
export async function listOfPeer(
  { calls, serviceKeyOf }: PeerPiecesDeps,
  { hash, peer, size }: { readonly hash: string; readonly peer: string; readonly size: number },
  signal: AbortSignal,
): Promise<PieceDigests | undefined> {
  const key = serviceKeyOf(peer);
  if (key === undefined) return undefined;
  const timeout = AbortSignal.timeout(LIST_MS + Math.min(3_600_000, Math.ceil(size / LIST_BYTES_PER_MS)));
  const headers = { accept: "application/json" };
  const path = `/blob/${hash}/pieces`;
  const options = { maxBytes: PIECE_LIST_BYTES, signal: anySignal([signal, timeout]) };
  const response = await calls.json(peer, { method: "GET", path, headers }, options).catch((error: unknown) => {
    // Nodes that sign no lists send bare digests, which are not JSON.
    if (isPeerFault(error) && missingReasonOf(error) === "failed") return undefined;
    throw error;
  });
  if (response === undefined) return undefined;
  const { status, headers: sent, body } = response;
  if (status === 200) return readPieceList(body, { hash, voucher: peer }, key);
  if (status === 429 || status === 503) throw statusError(status, sent["retry-after"]);
  return undefined;
}

/**
 * Asks a peer that may be downloading the file which pieces it has.
 *
 * @returns `undefined` if it is not downloading the file
 * @throws what the calls throw
 */
export async function partOfPeer(
  { calls }: Pick<PeerPiecesDeps, "calls">,
  { hash, peer, size }: { readonly hash: string; readonly peer: string; readonly size: number },
  signal: AbortSignal,
): Promise<PieceSet | undefined> {
  const options = { maxBytes: AVAILABILITY_BYTES, signal: anySignal([signal, AbortSignal.timeout(PART_MS)]) };
  const { status, body } = await calls.json(peer, { method: "GET", path: `/blob/${hash}/availability` }, options);
  return status === 200 ? readAvailability(body, size) : undefined;
}

export interface PieceRange {
  readonly hash: string;
  readonly peer: string;
  /** Size of the whole file. */
  readonly size: number;
  /** Offsets of the first and the last byte. */
  readonly start: number;
  readonly end: number;
  readonly throttle: Pick<Throttle, "pass"> | undefined;
}

/**
 * Fetches the pieces of a range, which must start at a piece boundary. Each yielded buffer is valid until the next
 * iteration.
 *
 * @throws {SyncError}; what the calls throw
 */
export async function* piecesOfPeer(
  deps: PeerPiecesDeps,
  { hash, peer, size, start, end, throttle }: PieceRange,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const ended = new AbortController();
  const headers = { "accept-encoding": "identity", range: `bytes=${start}-${end}`, "if-range": `"${hash}"` };
  try {
    const call = { method: "GET", path: `/blob/${hash}`, headers, isFile: true } as const;
    const response = await deps.calls.stream(peer, call, anySignal([signal, ended.signal]));
    checkRange(response, `bytes ${start}-${end}/${size}`);
    const pieceBytes = pieceBytesOf(size);
    const piece = Buffer.allocUnsafeSlow(Math.min(pieceBytes, end + 1 - start));
    let length = 0;
    let at = start;
    for await (const chunk of withMinimumRate(response.body, deps.pace, deps.monotonicMs)) {
      deps.received(chunk.length);
      if (at + chunk.length > end + 1)
        throw new SyncError("WRONG_BYTES", { reason: "more bytes than the requested range" });
      at += chunk.length;
      for (let taken = 0; taken < chunk.length;) {
        const part = chunk.subarray(taken, taken + pieceBytes - length);
        piece.set(part, length);
        length += part.length;
        taken += part.length;
        if (length < pieceBytes) continue;
        yield piece;
        length = 0;
      }
      await throttle?.pass(chunk.length, signal);
    }
    if (at <= end) throw new SyncError("CUT_OFF", { received: at - start });
    if (length > 0) yield piece.subarray(0, length);
  } finally {
    // Also closes the request if its response was not fully read.
    ended.abort();
  }
}

function checkRange(
  { status, headers }: { readonly status: number; readonly headers: Readonly<Record<string, string>> },
  expected: string,
): void {
  if (status === 200) throw new SyncError("WRONG_BYTES", { reason: "the peer ignored the range" });
  if (status === 416) throw new SyncError("WRONG_BYTES", { reason: "the peer's file has a different size" });
  if (status !== 206) throw statusError(status, headers["retry-after"]);
  const sent = headers["content-range"] ?? "none";
  if (sent !== expected) throw new SyncError("WRONG_BYTES", { reason: `the range ${sent} instead of ${expected}` });
  const coding = headers["content-encoding"] ?? "identity";
  if (coding !== "identity") throw new SyncError("WRONG_BYTES", { reason: `encoded as ${coding}` });
}
