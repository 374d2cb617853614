/**
 * Keeps this archive's collections in the form needed for set reconciliation, in a worker thread that exits when idle.
 */
import type { HoldingQueries } from "../../../archive/archive.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { WorkerCalls } from "../../../platform/threads/worker-calls.ts";
import type { Items } from "./item-set.ts";
import type { ReplyResult } from "./reconcile.ts";

/** The worker's interface. */
export type InventoryCalls = {
  /** Brings a collection's set up to date. */
  readonly update: (input: {
    readonly collection: string;
    /** True when the set is new and begins empty. */
    readonly isFresh: boolean;
    readonly added: Items;
    /** Hashes of the files to remove. */
    readonly removed: readonly string[];
  }) => void;
  readonly size: (collection: string) => number;
  readonly first: (collection: string) => Uint8Array;
  /** The responder's reply; `undefined` if the message is invalid. */
  readonly answer: (input: {
    readonly collection: string;
    readonly message: Uint8Array;
  }) => { readonly message: Uint8Array; readonly cpuMs: number } | undefined;
  /** Processes a reply on the initiator's side; `undefined` if the reply is invalid. */
  readonly processReply: (input: {
    readonly collection: string;
    readonly message: Uint8Array;
  }) => ReplyResult | undefined;
};

/** The position in the change feed up to which a set is complete. */
export interface FeedPosition {
  readonly epoch: string;
  readonly sequence: number;
}

/** Idle timeout of the thread. For a million files, rebuilding a set takes a second and keeping it takes 42 MB. */
const IDLE_MS = 10 * 60_000;
const CALL_MS = 60_000;

export class Inventories {
  readonly #holdings: Pick<HoldingQueries, "inventory">;
  readonly #places = new Map<string, FeedPosition>();
  #calls: WorkerCalls<InventoryCalls> | undefined;
  /** Calls are serialised, because each update must be applied to the set that its position refers to. */
  #last: Promise<unknown> = Promise.resolve();
  #idle: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(holdings: Pick<HoldingQueries, "inventory">) {
    this.#holdings = holdings;
  }

  /**
   * Calls the worker with the current state of a collection.
   *
   * @returns the result, and the change feed position up to which the set is complete
   * @throws {StorageError} the signal's reason
   */
  async ask<N extends Exclude<keyof InventoryCalls, "update">>(
    name: N,
    collection: string,
    input: Parameters<InventoryCalls[N]>[0],
    signal: AbortSignal,
  ): Promise<{ readonly value: ReturnType<InventoryCalls[N]>; readonly place: FeedPosition }> {
    const waiting = anySignal([signal, AbortSignal.timeout(CALL_MS)]);
    const work = this.#last.then(async () => {
      waiting.throwIfAborted();
      // Started work is finished even if its caller aborts. Otherwise the next caller would wait for a full rebuild.
      const limit = AbortSignal.timeout(CALL_MS);
      try {
        const place = await this.#update(collection, limit);
        return { value: (await this.#running.call(name, input, limit)) as ReturnType<InventoryCalls[N]>, place };
      } catch (error) {
        // If the thread died, its sets are lost and must be rebuilt.
        this.#places.clear();
        throw error;
      } finally {
        // Peers can ask until the listeners close, and a thread would keep the process running.
        if (this.#isClosed) await this.#end();
      }
    });
    this.#last = work.catch(() => undefined);
    return unlessAborted(work, waiting);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#idle);
    await this.#last;
    await this.#end();
  }

  /** Passes on each part as it is read, so that the whole list is in memory only once. */
  async #update(collection: string, signal: AbortSignal): Promise<FeedPosition> {
    let place = this.#places.get(collection);
    // The position is valid only once the thread has applied the changes.
    this.#places.delete(collection);
    for (;;) {
      const part = await this.#holdings.inventory(collection, place?.sequence ?? 0, signal);
      // The index was rebuilt.
      if (place !== undefined && part.epoch !== place.epoch) return this.#update(collection, signal);
      const { times, ids, withdrawn: removed } = part;
      const isFresh = place === undefined;
      if (isFresh || times.length > 0 || removed.length > 0)
        await this.#running.call("update", { collection, isFresh, added: { times, ids }, removed }, signal);
      place = { epoch: part.epoch, sequence: part.through };
      if (!part.more) break;
    }
    this.#places.set(collection, place);
    return place;
  }

  get #running(): WorkerCalls<InventoryCalls> {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => {
      this.#last = this.#last.then(() => this.#end());
    }, IDLE_MS);
    this.#idle.unref();
    const url = new URL("./inventory.worker.ts", import.meta.url);
    this.#calls ??= new WorkerCalls({ url, name: "reconciliation", workerData: undefined });
    return this.#calls;
  }

  async #end(): Promise<void> {
    const calls = this.#calls;
    this.#calls = undefined;
    this.#places.clear();
    await calls?.close();
  }
}
