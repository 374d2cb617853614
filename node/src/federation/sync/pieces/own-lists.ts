/**
 * Creates signed piece lists for this node's files. Each list requires reading the whole file, so lists are computed
 * one at a time and cached. No list is signed for a file that is damaged on disk.
 */
import type { KeyObject } from "node:crypto";
import type { StoredFiles } from "../../../archive/archive.ts";
import { isFileFault } from "../../../archive/storage/errors.ts";
import { type PieceDigests, type SignedPieceList, signPieceList } from "../../../protocol/piece-list.ts";
import { pieceBytesOf, pieceDigests } from "../../../protocol/pieces.ts";

export interface OwnListsDeps {
  readonly stored: Pick<StoredFiles, "read">;
  /** Aborts file reads. */
  readonly lifetime: AbortSignal;
  readonly signer: () => { readonly nodeId: string; readonly serviceKey: KeyObject };
}

/** Cache size. Each list takes up to 256 KiB. */
const MAX_CACHED = 32;
const MAX_WAITING = 16;
/** After this time the caller is told to retry while the read continues. Callers would otherwise time out. */
const BUSY_AFTER_MS = 10_000;

export class OwnLists {
  readonly #deps: OwnListsDeps;
  /** LRU cache. Includes lists still being computed, so that concurrent callers share one read of the file. */
  readonly #lists = new Map<string, Promise<PieceDigests | undefined>>();
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  constructor(deps: OwnListsDeps) {
    this.#deps = deps;
  }

  /** @returns `damaged` if the stored file no longer matches its hash; `busy` if the list is not ready yet */
  async signed(file: { readonly hash: string; readonly size: number }): Promise<SignedPieceList | "damaged" | "busy"> {
    const { hash } = file;
    const known = this.#lists.get(hash);
    if (known === undefined && this.#waiting >= MAX_WAITING) return "busy";
    const list = known ?? this.#enqueue(() => this.#read(file));
    // Current waiters get the error; the next caller starts a new read.
    if (known === undefined) list.catch(() => this.#lists.delete(hash));
    this.#lists.delete(hash);
    this.#lists.set(hash, list);
    const [oldest] = this.#lists.keys();
    if (this.#lists.size > MAX_CACHED && oldest !== undefined) this.#lists.delete(oldest);
    const digests = await resultOrBusy(list);
    if (digests === "busy") return "busy";
    if (digests !== undefined) return signPieceList(digests, this.#deps.signer());
    // Not cached, because the file may be repaired soon.
    this.#lists.delete(hash);
    return "damaged";
  }

  async #enqueue<T>(work: () => Promise<T>): Promise<T> {
    this.#waiting += 1;
    const turn = this.#last.then(work);
    this.#last = turn.catch(() => undefined);
    try {
      return await turn;
    } finally {
      this.#waiting -= 1;
    }
  }

  async #read({ hash, size }: { readonly hash: string; readonly size: number }): Promise<PieceDigests | undefined> {
    const { stored, lifetime } = this.#deps;
    const digests: Uint8Array[] = [];
    try {
      for await (const digest of pieceDigests(await stored.read(hash), pieceBytesOf(size))) {
        lifetime.throwIfAborted();
        digests.push(digest);
      }
    } catch (error) {
      if (isFileFault(error)) return undefined;
      throw error;
    }
    return { hash, size, digests: Buffer.concat(digests) };
  }
}

async function resultOrBusy<T>(work: Promise<T>): Promise<T | "busy"> {
  const { promise, resolve } = Promise.withResolvers<"busy">();
  const timer = setTimeout(() => resolve("busy"), BUSY_AFTER_MS);
  try {
    return await Promise.race([work, promise]);
  } finally {
    clearTimeout(timer);
  }
}
