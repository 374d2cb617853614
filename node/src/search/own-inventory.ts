/**
 * Keeps the inventories of this node's collections. Building one may read all its captures, so it is rebuilt only after a
 * change, and infrequently. A change of the access rules takes effect at once.
 */
import { isDeepStrictEqual } from "node:util";
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";
import type { CollectionInventory } from "../protocol/inventory.ts";
import { toTheHour } from "./own-profile.ts";
import type { CollectionScope } from "./query/index-query.ts";
import type { FullTextIndex } from "./query/reader-pool.ts";

/** An inventory is served for this long before it is checked against the index. */
const MIN_TTL_MS = 2_000;
/** It is also served for this multiple of its build time, so that it costs at most 2% of a thread. */
const TTL_PER_BUILD_TIME = 50;

interface Built {
  readonly epoch: string;
  readonly inventory: CollectionInventory;
}

interface Entry {
  /** The rules under which it is built. */
  readonly scope: CollectionScope;
  readonly built: Promise<Built>;
  untilMs: number;
}

export class OwnInventory {
  readonly #index: Pick<FullTextIndex, "inventory">;
  readonly #monotonicMs: () => number;
  /** By the name of the collection. */
  readonly #entries = new Map<string, Entry>();

  constructor(index: Pick<FullTextIndex, "inventory">, monotonicMs: () => number) {
    this.#index = index;
    this.#monotonicMs = monotonicMs;
  }

  /** Builds one after the other, so that searches keep the other threads. @throws the signal's reason */
  async of(scopes: readonly CollectionScope[], signal: AbortSignal): Promise<readonly CollectionInventory[]> {
    const inventories: CollectionInventory[] = [];
    for (const scope of scopes) {
      const { inventory } = await unlessAborted(this.#entryOf(toTheHour(scope)).built, signal);
      inventories.push(inventory);
    }
    return inventories;
  }

  #entryOf(scope: CollectionScope): Entry {
    const known = this.#entries.get(scope.name);
    const startedMs = this.#monotonicMs();
    if (known !== undefined && startedMs < known.untilMs && isDeepStrictEqual(known.scope, scope)) return known;
    const built = this.#build(scope, known).finally(() => {
      const nowMs = this.#monotonicMs();
      entry.untilMs = nowMs + Math.max(MIN_TTL_MS, TTL_PER_BUILD_TIME * (nowMs - startedMs));
    });
    const entry: Entry = { scope, built, untilMs: Number.POSITIVE_INFINITY };
    this.#entries.set(scope.name, entry);
    return entry;
  }

  /** Never throws: if the index fails, the parts are unknown. It continues when all callers have left. */
  async #build(scope: CollectionScope, known: Entry | undefined): Promise<Built> {
    const unknown = { epoch: "", inventory: { name: scope.name, documents: 0 } };
    const before = (await known?.built) ?? unknown;
    return this.#index.inventory(scope, before.epoch, new AbortController().signal).then(
      ({ epoch, inventory = before.inventory }) => ({ epoch, inventory }),
      () => unknown,
    );
  }
}
