/**
 * A document with tracking parameters has the key of its page among its `keys`, unless an earlier release wrote it. So
 * searches also hide the keys that the catalog has for a hidden page.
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

  /** Call it for each new file, because the primary may be of an earlier release. */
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
