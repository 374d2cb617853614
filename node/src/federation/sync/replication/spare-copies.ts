/**
 * Frees copies beyond a policy's `maxCopies`: those made while other nodes were offline, once these return, and those
 * made under a higher limit. Only copies made by a policy are freed, and only when enough peers promise to keep theirs.
 */

import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import { ITEM_RETRY } from "../limits/backoff.ts";
import type { PeerLists } from "../target/peer-lists.ts";
import type { CopyName } from "../wanted/calls.ts";
import type { WantedStore } from "../wanted/store.ts";
import type { CopyKeeping } from "./copy-keeping.ts";
import { CopyError } from "./errors.ts";

export interface SpareCopiesParts {
  readonly store: Pick<WantedStore, "call">;
  readonly keeping: Pick<CopyKeeping, "free">;
  /** How many nodes may hold a file of the collection; `undefined` when no policy limits that any more. */
  readonly maxCopiesOf: (collection: string) => number | undefined;
  /** Marks the copies that became excess through a policy change. */
  readonly markExcess: (signal: AbortSignal) => Promise<void>;
  readonly logger: Pick<Logger, "info" | "error">;
}

const COPIES = "copies";
/** Maximum number of files per round. */
const MAX_PER_ROUND = 1_000;
/** After this many consecutive inconclusive files, the round ends to avoid loading the peers. */
const MAX_REFUSALS = 5;

/** `later`: some peers could not confirm that they keep the file. They may be offline, or freeing it themselves. */
type Outcome = "settled" | "later";

export class SpareCopies {
  readonly #parts: SpareCopiesParts;
  /** It has no key until the first check, because a run opens the store. */
  readonly queue = new ReconcileQueue({
    keys: () => [],
    reconcile: (_key, signal) => this.#reconcile(signal),
    onError: (error) => this.#log(error),
    // Nodes that try to free the same file at the same time refuse each other. A random delay lets one of them go first.
    retry: ITEM_RETRY,
    resyncMs: ITEM_RETRY.maxMs,
  });

  constructor(parts: SpareCopiesParts) {
    this.#parts = parts;
  }

  /** Starts a check of the copies in the background. */
  check(): void {
    this.queue.schedule(COPIES);
  }

  #log(err: unknown): void {
    if (!this.queue.lifetime.aborted)
      this.#parts.logger.error({ err }, "copies beyond maxCopies cannot be deleted now; will retry within an hour");
  }

  async #reconcile(signal: AbortSignal): Promise<Requeue> {
    const { store, markExcess } = this.#parts;
    // Copies that are already marked can be freed even while a peer's list is unavailable.
    await markExcess(signal).catch((error: unknown) => this.#log(error));
    let refusals = 0;
    let isLeft = false;
    for (const copy of await store.call("listSpare", MAX_PER_ROUND)) {
      signal.throwIfAborted();
      const outcome = await this.#free(copy, signal);
      refusals = outcome === "settled" ? 0 : refusals + 1;
      isLeft ||= outcome === "later";
      if (refusals === MAX_REFUSALS) break;
    }
    return isLeft ? "retry" : undefined;
  }

  async #free(copy: CopyName, signal: AbortSignal): Promise<Outcome> {
    const { store, keeping, maxCopiesOf, logger } = this.#parts;
    const maxCopies = maxCopiesOf(copy.collection);
    try {
      const holders = maxCopies && (await keeping.free(copy.collection, copy.hash, signal, maxCopies));
      if (holders !== undefined) logger.info({ ...copy, holders }, "freed a copy beyond maxCopies");
    } catch (error) {
      if (!(error instanceof CopyError)) throw error;
      // The copy must be kept, temporarily or permanently.
      if (error.code !== "TOO_FEW_COPIES") return "settled";
      const { found, needed, unclear } = (error as CopyError<"TOO_FEW_COPIES">).details;
      if (found + unclear >= needed) return "later";
    }
    await store.call("forgetSpare", copy);
    return "settled";
  }
}

export interface ExcessCopiesParts {
  readonly store: Pick<WantedStore, "call">;
  readonly lists: Pick<PeerLists, "pages">;
  /** This node's collections. */
  readonly collections: () => readonly string[];
  /** How many nodes may hold a file of the collection; `undefined` when no policy limits that. */
  readonly maxCopiesOf: (collection: string) => number | undefined;
  /** Trusted peers with the collection; `undefined` while one of them is temporarily offline. */
  readonly holdersOf: (collection: string) => readonly string[] | undefined;
}

/**
 * Finds the copies that became excess when `maxCopies` was lowered, and marks them for deletion. The other holders of
 * a stored file are not recorded, so this reads the lists of all peers once. Only files copied by a policy are counted;
 * uploaded and crawled files are kept.
 *
 * What cannot be counted now is counted by a later call.
 *
 * @throws {SyncError} {@link StorageError} what the calls throw; the signal's reason
 */
export async function markExcessCopies(parts: ExcessCopiesParts, signal: AbortSignal): Promise<void> {
  const { store, collections, maxCopiesOf } = parts;
  for (const collection of collections()) {
    const before = await store.call("allowance", collection);
    const maxCopies = maxCopiesOf(collection);
    if (before === maxCopies) continue;
    const hasCopies = await store.call("beginCount", collection);
    const isLower = maxCopies !== undefined && (before === undefined || maxCopies < before);
    if (hasCopies && isLower && !(await count(parts, collection, signal))) continue;
    await store.call("endCount", { collection, maxCopies });
  }
}

/** @returns false if a relevant peer is temporarily offline */
async function count(
  { store, lists, holdersOf }: ExcessCopiesParts,
  collection: string,
  signal: AbortSignal,
): Promise<boolean> {
  const peers = holdersOf(collection);
  for (const peer of peers ?? []) {
    for await (const items of lists.pages(peer, collection, signal)) {
      await store.call("countListed", { collection, hashes: items.map(({ hash }) => hash) });
    }
  }
  return peers !== undefined;
}
