/**
 * Hides the tracking variants of hidden pages in documents that an earlier release wrote. Newer documents have the key of
 * their page among their `keys`, but these do not. So searches also hide the variants' keys, which the catalog supplies.
 */
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { variantsOf } from "../../archive/withdrawals/hidden-preview.ts";
import type { CollectionScope } from "../query/index-query.ts";

const READ_MS = 60_000;

interface Known {
  readonly ranges: readonly HiddenCaptures[];
  readonly variants: Promise<readonly HiddenCaptures[]>;
}

export class TrackedVariants {
  readonly #catalog: Pick<CaptureIndex, "read">;
  readonly #byCollection = new Map<string, Known>();

  constructor(catalog: Pick<CaptureIndex, "read">) {
    this.#catalog = catalog;
  }

  /**
   * Empties the cache. Call this for each new file, because a primary of an earlier release may have indexed further
   * variants.
   */
  forget(): void {
    this.#byCollection.clear();
  }

  async addTo(scope: CollectionScope): Promise<CollectionScope> {
    const { name: collection, hidden: ranges = [] } = scope;
    if (ranges.length === 0) return scope;
    let known = this.#byCollection.get(collection);
    if (known?.ranges.length !== ranges.length || known.ranges.some((range, at) => range !== ranges[at])) {
      known = { ranges, variants: variantsOf(this.#catalog, { collection, ranges }, AbortSignal.timeout(READ_MS)) };
      this.#byCollection.set(collection, known);
      known.variants.catch(() => this.#byCollection.delete(collection));
    }
    return { ...scope, hidden: [...ranges, ...(await known.variants)] };
  }
}
