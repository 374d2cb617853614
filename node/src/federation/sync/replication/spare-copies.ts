/**
 * Frees copies beyond a policy's `maxCopies`: those made while other nodes were offline, once these return, and those
 * made under a higher limit. Only copies made by a policy are freed, and only when enough peers promise to keep theirs.
 */
import type { Logger } from "../../../platform/observability/logging.ts";
import { background, type Timer } from "../../../platform/scheduling/background.ts";
import { itemRetryMs } from "../limits/backoff.ts";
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
  /** Aborts work in progress. */
  readonly lifetime: AbortSignal;
  readonly logger: Pick<Logger, "info" | "error">;
  readonly random: () => number;
}

/** Maximum number of files per round. */
const MAX_PER_ROUND = 1_000;
/** After this many consecutive inconclusive files, the round ends to avoid loading the peers. */
const MAX_REFUSALS = 5;

/** `later`: some peers could not confirm that they keep the file. They may be offline, or freeing it themselves. */
type Outcome = "settled" | "later";

export class SpareCopies {
  readonly #parts: SpareCopiesParts;
  #running: Promise<void> | undefined;
  #isDueAgain = false;
  /** Number of consecutive rounds that postponed a file. */
  #postponedRounds = 0;
  #timer: Timer | undefined;

  constructor(parts: SpareCopiesParts) {
    this.#parts = parts;
  }

  /** Starts a check of the copies in the background. */
  check(): void {
    this.#isDueAgain = true;
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined;
    });
  }

  /** Resolves when no check is running. */
  async ended(): Promise<void> {
    this.#timer?.cancel();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { lifetime, markExcess } = this.#parts;
    while (this.#isDueAgain && !lifetime.aborted) {
      this.#isDueAgain = false;
      // Copies that are already marked can be freed even while a peer's list is unavailable.
      await this.#logErrors(() => markExcess(lifetime));
      await this.#logErrors(() => this.#round());
    }
  }

  async #logErrors(work: () => Promise<void>): Promise<void> {
    const { lifetime, logger } = this.#parts;
    try {
      await work();
    } catch (error) {
      if (!lifetime.aborted)
        logger.error({ err: error }, "copies beyond maxCopies cannot be deleted now; will retry within an hour");
    }
  }

  async #round(): Promise<void> {
    const { store, lifetime } = this.#parts;
    let refusals = 0;
    let isLeft = false;
    for (const copy of await store.call("listSpare", MAX_PER_ROUND)) {
      lifetime.throwIfAborted();
      const outcome = await this.#free(copy);
      refusals = outcome === "settled" ? 0 : refusals + 1;
      isLeft ||= outcome === "later";
      if (refusals === MAX_REFUSALS) break;
    }
    this.#postponedRounds = isLeft ? this.#postponedRounds + 1 : 0;
    if (isLeft) this.#scheduleRetry();
  }

  /**
   * Nodes that try to free the same file at the same time refuse each other. A random delay lets one of them go first.
   */
  #scheduleRetry(): void {
    this.#timer?.cancel();
    const pauseMs = itemRetryMs({ failures: this.#postponedRounds, random: this.#parts.random });
    this.#timer = background.after(pauseMs, () => this.check(), { ref: false });
  }

  async #free(copy: CopyName): Promise<Outcome> {
    const { store, keeping, maxCopiesOf, lifetime, logger } = this.#parts;
    const maxCopies = maxCopiesOf(copy.collection);
    try {
      const holders = maxCopies && (await keeping.free(copy.collection, copy.hash, lifetime, maxCopies));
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
