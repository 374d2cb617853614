/**
 * Keeps this archive's collections in the form needed for set reconciliation, in a worker thread that exits when idle.
 */
import type { HoldingQueries } from "../../../archive/archive.ts";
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

/** Idle timeout of the thread. For a million files, rebuilding a set takes a second and keeping it takes 72 MB. */
const IDLE_MS = 10 * 60_000;
const CALL_MS = 60_000;

export class Inventories {
  readonly #holdings: Pick<HoldingQueries, "inventory">;
  readonly #places = new Map<string, FeedPosition>();
  #calls: WorkerCalls<InventoryCalls> | undefined;
  /** Calls are serialised, because each update must be applied to the set that its position refers to. */
  #last: Promise<unknown> = Promise.resolve();
  #idle: NodeJS.Timeout | undefined;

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
    const waiting = AbortSignal.any([signal, AbortSignal.timeout(CALL_MS)]);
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
      }
    });
    this.#last = work.catch(() => undefined);
    return unlessAborted(work, waiting);
  }

  async close(): Promise<void> {
    clearTimeout(this.#idle);
    await this.#last;
    await this.#end();
  }

  async #update(collection: string, signal: AbortSignal): Promise<FeedPosition> {
    const before = this.#places.get(collection);
    let place = before;
    const parts: Items[] = [];
    const removed: string[] = [];
    for (;;) {
      const part = await this.#holdings.inventory(collection, place?.sequence ?? 0, signal);
      if (place !== undefined && part.epoch !== place.epoch) {
        // The index was rebuilt.
        this.#places.delete(collection);
        return this.#update(collection, signal);
      }
      parts.push(part);
      removed.push(...part.withdrawn);
      place = { epoch: part.epoch, sequence: part.through };
      if (!part.more) break;
    }
    const added = joined(parts);
    if (before === undefined || added.times.length > 0 || removed.length > 0) {
      // The position is valid only once the thread has applied the change.
      this.#places.delete(collection);
      await this.#running.call("update", { collection, isFresh: before === undefined, added, removed }, signal);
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

function joined(parts: readonly Items[]): Items {
  const [only] = parts;
  if (only !== undefined && parts.length === 1) return { times: only.times, ids: only.ids };
  const length = parts.reduce((sum, { times }) => sum + times.length, 0);
  const all = { times: new Float64Array(length), ids: new Uint8Array(length * 32) };
  let at = 0;
  for (const { times, ids } of parts) {
    all.times.set(times, at);
    all.ids.set(ids, at * 32);
    at += times.length;
  }
  return all;
}
