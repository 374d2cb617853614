/**
 * Makes a rule that hides `/page` also hide its variants with tracking parameters, such as `/page?utm_source=x`, in
 * OpenSearch. Rules are matched against the normalised URLs in a document's field `keys`. New documents also have the URL
 * without these parameters there, but those of an earlier release do not. So the variants are looked up in the catalog, and
 * added to the URLs that a search hides.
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
   * Forgets the cached lists of URLs with tracking parameters. Call this for each new file of the archive, because it may
   * have further such URLs, and a primary of an earlier release indexes them in a way that rules do not cover.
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
