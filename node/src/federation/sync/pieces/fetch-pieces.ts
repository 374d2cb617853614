/**
 * Fetches one large file in pieces from all peers that have it. Each piece is verified on arrival against one holder's
 * signed piece list, and the hash of the complete file verifies that list. If the list was wrong, the next holder's
 * list is used, and the pieces that match it are kept.
 */
import { rename, stat } from "node:fs/promises";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { partPath } from "../../../archive/storage/part-file.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { DIGEST_BYTES, pieceBytesOf } from "../../../protocol/pieces.ts";
import { shuffled } from "../../peers/shuffled.ts";
import type { FetchedFile } from "../download/transfer.ts";
import { retryAfterMsOf, SyncError } from "../errors.ts";
import type { PieceRequest } from "./list-source.ts";
import { ListSource, type ListSourceDeps } from "./list-source.ts";
import type { PartialFiles } from "./partial-files.ts";
import { partOfPeer, piecesOfPeer } from "./peer-pieces.ts";
import { PieceDownload, type PieceSource } from "./piece-download.ts";
import type { SignedList } from "./piece-file.ts";
import { PieceFile } from "./piece-file.ts";
import { choosePiecesPath, disputedPath, piecesPath, removeDisproved } from "./piece-paths.ts";
import { PiecePlan } from "./piece-plan.ts";
import { shareOf } from "./share.ts";
import { type Blamed, Evidence } from "./verdict.ts";

export interface PieceFetchDeps extends ListSourceDeps {
  /** The id of this node. */
  readonly nodeId: string;
  /** Registry through which peers can download the pieces that this node already has. */
  readonly partial: PartialFiles;
  readonly checkRoom: (bytes: number) => Promise<void>;
  readonly slots: Pick<Semaphore, "acquire">;
  /** Maximum concurrent requests to one peer, across all files. */
  readonly maxPerPeer: number;
  readonly random: () => number;
  /** Called when the hash of the complete file proves that a peer sent bad data. */
  readonly blamed: (hash: string, blamed: Blamed) => void;
  /** Called when a peer is dropped from this transfer. */
  readonly left: (hash: string, peer: string, error: unknown) => void;
}

const REQUESTS_PER_HOLDER = 2;
const RUN_BYTES = 16 * 1024 ** 2;
const MAX_FAILURES = 4;
const RETRY = { firstMs: 500, maxMs: 8_000 } as const;
/** Free disk space is rechecked after this many bytes, because there are other writers. */
const ROOM_BYTES = 64 * 1024 ** 2;
const TRANSIENT_CODES: ReadonlySet<unknown> = new Set(["CUT_OFF", "PEER_SILENT", "PEER_BUSY"]);

/** Whether an earlier attempt left pieces of the file. */
export async function hasPieces(folder: string, hash: string): Promise<boolean> {
  return (await stat(piecesPath(folder, hash)).catch(() => undefined)) !== undefined;
}

/**
 * Downloads the file into the transfer folder and flushes it. On failure, downloaded pieces are kept.
 *
 * @returns `undefined` if no holder has a usable piece list; the caller then fetches from a single peer
 * @throws {SyncError} {@link StorageError} what the calls throw; the signal's reason
 */
export async function fetchPieces(
  deps: PieceFetchDeps,
  request: PieceRequest,
  signal: AbortSignal,
): Promise<FetchedFile | undefined> {
  const { hash } = request;
  const { folder, checkRoom } = deps;
  const first = piecesPath(folder, hash);
  const fetching = new PieceFetch(deps, request);
  try {
    for await (const list of fetching.sources.lists(signal)) {
      // Reuse an earlier sequential download. Without a piece list, it is left in place for a single-peer transfer.
      if (!(await hasPieces(folder, hash))) await rename(partPath(folder, hash), first).catch(() => undefined);
      const path = await choosePiecesPath(folder, list, checkRoom);
      if (!(await fetching.by(list, path, signal))) continue;
      for (const blamed of fetching.evidence.judge(list)) fetching.blame(blamed);
      return { path, hash, size: list.size, filename: undefined };
    }
    await removeDisproved(disputedPath(folder, hash), hash);
    fetching.checkPeer();
  } catch (error) {
    throw storageErrorOf(error, first) ?? error;
  }
  await removeDisproved(first, hash);
  return undefined;
}

class PieceFetch {
  readonly evidence = new Evidence();
  readonly sources: ListSource;
  readonly #deps: PieceFetchDeps;
  readonly #request: PieceRequest;
  /** Peers that list the complete file. */
  #listing: ReadonlySet<string> = new Set();
  /** The sender of each downloaded piece. */
  readonly #senders = new Map<number, string>();
  /** The error for which each holder was dropped. */
  readonly #errors = new Map<string, unknown>();
  /** The error that prevented fetching the rest from the transfer's own peer. */
  #peerError: Error | undefined;
  readonly #blamed = new Set<string>();
  /** The slot that the transfer already holds at its own peer; allows one request at a time. */
  readonly #ownSlot = new Semaphore();

  constructor(deps: PieceFetchDeps, request: PieceRequest) {
    this.#deps = deps;
    this.#request = request;
    this.sources = new ListSource(deps, request, this.evidence);
  }

  /** @throws the error of the transfer's own peer, which may still serve the file later */
  checkPeer(): void {
    const error = this.#peerError ?? this.sources.peerError;
    if (error !== undefined) throw error;
  }

  /** Blames each peer once. */
  blame(blamed: Blamed): void {
    if (this.#blamed.has(blamed.peer)) return;
    this.#blamed.add(blamed.peer);
    this.#deps.blamed(this.#request.hash, blamed);
  }

  /** @returns false if this piece list does not produce the file */
  async by(list: SignedList, path: string, signal: AbortSignal): Promise<boolean> {
    const { hash, peer, collection } = this.#request;
    const refuted = (piece: number, digest: Uint8Array): void => {
      const sender = this.#senders.get(piece);
      if (sender !== undefined && this.#listing.has(sender)) this.evidence.sent(sender, piece, digest);
    };
    await using file = await PieceFile.open(path, list, refuted, signal);
    using _offered = this.#deps.partial.add(hash, collection, file);
    let isDisputed = false;
    try {
      await this.#download(list, file, signal, () => (isDisputed = true));
    } catch (error) {
      signal.throwIfAborted();
      const peerError = this.#errors.get(peer);
      if (!isDisputed) throw peerError ?? error;
      // The transfer's own peer may have been right. Keeping its error preserves the downloaded pieces until it is
      // back.
      if (peerError instanceof Error && !isWrong(peerError)) this.#peerError ??= peerError;
      return false;
    }
    if ((await file.finish(signal)) === hash) return true;
    // All pieces match the list but the file hash does not, which proves that the list is wrong.
    this.blame({ peer: list.voucher, fault: "list" });
    return false;
  }

  async #download(list: SignedList, file: PieceFile, signal: AbortSignal, disputed: () => void): Promise<void> {
    const { random, sleep, checkRoom, left, nodeId, monotonicMs } = this.#deps;
    const { hash, progress } = this.#request;
    const pieceBytes = pieceBytesOf(list.size);
    const count = list.digests.length / DIGEST_BYTES;
    let here = file.here.reduce((sum, isHere) => sum + isHere, 0);
    let unchecked = 0;
    const reportProgress = () => progress(Math.min(list.size, here * pieceBytes));
    await checkRoom(Math.max(0, list.size - here * pieceBytes));
    reportProgress();
    const plan = new PiecePlan({ count, maxPerRun: Math.max(1, RUN_BYTES / pieceBytes), random }, file.here);
    const download = new PieceDownload<Uint8Array>({
      plan,
      sleep,
      monotonicMs,
      retryMs,
      sources: () => this.#sources(list, file),
      shareAmong: (others) => shareOf(nodeId, others, count),
      keep: async (piece, content, peer) => {
        unchecked += pieceBytes;
        if (unchecked >= ROOM_BYTES) await checkRoom(0);
        if (unchecked >= ROOM_BYTES) unchecked = 0;
        const wrong = await file.write(piece, content);
        if (wrong !== undefined) {
          // A peer with a partial file has not verified it yet, so its piece is no evidence against the list.
          if (!this.#listing.has(peer)) return false;
          this.evidence.sent(peer, piece, wrong);
          disputed();
          return false;
        }
        this.#senders.set(piece, peer);
        here += 1;
        reportProgress();
        return true;
      },
      left: (peer, error) => {
        this.#errors.set(peer, error);
        left(hash, peer, error);
        // A peer that does not list the file may begin to fetch it later.
        const isListed = this.#listing.has(peer);
        return {
          isFinal: isWrong(error) || (isListed && error instanceof SyncError && !TRANSIENT_CODES.has(error.code)),
        };
      },
    });
    await download.run(signal);
  }

  /** Excludes peers that list the file with a different size: they have a different file or are lying. */
  async #sources(list: SignedList, file: PieceFile): Promise<readonly PieceSource<Uint8Array>[]> {
    const holders = await this.#request.holders();
    this.#listing = new Set(holders.flatMap(({ peer, isListed }) => (isListed ? [peer] : [])));
    for (const { peer, size } of holders) if (size !== undefined) this.evidence.listed(peer, size);
    const { hash, size: whole } = list;
    return shuffled(holders, this.#deps.random)
      .filter(({ size }) => size === undefined || size === whole)
      .map(({ peer, throttle, isListed }) => ({
        peer,
        requests: REQUESTS_PER_HOLDER,
        ...(!isListed && { partial: (signal) => partOfPeer(this.#deps, { hash, peer, size: whole }, signal) }),
        fetch: (run, signal) => {
          const range = { hash, size: whole, peer, throttle, ...file.bytesOf(run) };
          return this.#inSlot(peer, signal, () => piecesOfPeer(this.#deps, range, signal));
        },
      }));
  }

  async *#inSlot<T>(peer: string, signal: AbortSignal, fetch: () => AsyncIterable<T>): AsyncGenerator<T, void> {
    using _slot = await this.#slotAt(peer, signal);
    yield* fetch();
  }

  /**
   * At the transfer's own peer, takes whichever is free first: the transfer's own slot or a shared one. Waiting only
   * for a shared slot could deadlock.
   */
  async #slotAt(peer: string, signal: AbortSignal): Promise<Disposable> {
    const group = { key: `peer ${peer}`, limit: this.#deps.maxPerPeer };
    if (peer !== this.#request.peer) return this.#deps.slots.acquire([group], signal);
    const taken = new AbortController();
    const either = anySignal([signal, taken.signal]);
    const takes = [this.#ownSlot.acquire("", either), this.#deps.slots.acquire([group], either)];
    const first = await Promise.any(takes);
    taken.abort();
    for (const take of takes) {
      take.then((slot) => slot !== first && slot[Symbol.dispose]()).catch(() => undefined);
    }
    return first;
  }
}

function isWrong(error: unknown): boolean {
  return error instanceof SyncError && error.code === "WRONG_BYTES";
}

/** An unreachable peer is not retried here; its target handles that. */
function retryMs(error: unknown, failures: number): number | undefined {
  const isTransient = error instanceof SyncError && TRANSIENT_CODES.has(error.code);
  if (!isTransient || failures > MAX_FAILURES) return undefined;
  return Math.max(retryAfterMsOf(error), backoffMs(RETRY, failures + 1));
}
