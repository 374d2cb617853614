/**
 * Hides the conversions of hidden pages by their own address and second. The search, the calendar and the list of sites know
 * nothing else of a capture, and a conversion is the only attached record that can have a web address.
 */

import { hash } from "node:crypto";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { scopeOf } from "../catalog/access.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { HiddenConversion } from "../catalog/conversions.ts";
import { type HiddenCaptures, type Hiding, hidingOf, rangeOf } from "./hidden-captures.ts";
import type { WithdrawnPages } from "./withdrawn-pages.ts";

interface ConversionParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly withdrawnPages: Pick<WithdrawnPages, "hiddenIn">;
  readonly collections: () => readonly CollectionConfig[];
  readonly onChange: () => void;
}

interface Found {
  readonly conversions: readonly HiddenConversion[];
  readonly digest: string;
  /** The result of `hiddenIn`, with the ranges of the rules and withdrawals from which it was made. */
  made?: { readonly from: readonly (readonly HiddenCaptures[])[]; readonly hiding: Hiding };
}

export class HiddenConversions {
  readonly #parts: ConversionParts;
  /** Only the collections that have any. */
  readonly #found = new Map<string, Found>();
  /** The last call of `refresh`, by collection. */
  readonly #refreshes = new Map<string, Promise<void>>();

  constructor(parts: ConversionParts) {
    this.#parts = parts;
  }

  get digest(): string {
    return Array.from(this.#found.values(), ({ digest }) => digest)
      .sort()
      .join();
  }

  /** The withdrawn pages of a collection, and the conversions of its hidden pages. */
  hiddenIn(collection: string): Hiding | undefined {
    const withdrawn = this.#parts.withdrawnPages.hiddenIn(collection);
    const found = this.#found.get(collection);
    if (found === undefined) return withdrawn;
    const hidings = this.#hidingsOf(collection);
    if (hidings.length === 0) return undefined;
    const from = hidings.map((hiding) => hiding.ranges());
    if (found.made?.from.length === from.length && found.made.from.every((ranges, at) => ranges === from[at]))
      return found.made.hiding;
    const hidden = found.conversions.filter(
      ({ page }) => page === undefined || hidings.some((hiding) => hiding.hides(page.urlkey, page.timestamp)),
    );
    found.made = {
      from,
      hiding: hidingOf([...(withdrawn?.ranges() ?? []), ...hidden.map(({ capture }) => rangeOf(capture))]),
    };
    return found.made.hiding;
  }

  /** Call it when more may be hidden. Calls take turns, so that no earlier result replaces a later one. */
  refresh(collection: string, signal?: AbortSignal): Promise<void> {
    const read = () => this.#read(collection, signal);
    const refresh = (this.#refreshes.get(collection) ?? Promise.resolve()).then(read, read);
    this.#refreshes.set(collection, refresh);
    return refresh;
  }

  async #read(collection: string, signal?: AbortSignal): Promise<void> {
    const { index } = this.#parts;
    const hidings = this.#hidingsOf(collection);
    const conversions =
      hidings.length > 0 && (await index.read("hasConversions", collection, signal))
        ? await index.read("hiddenConversions", { collection, ranges: hidings.flatMap((one) => one.ranges()) }, signal)
        : [];
    const digest = conversions.length === 0 ? undefined : hash("sha256", JSON.stringify(conversions));
    if (digest === this.#found.get(collection)?.digest) return;
    if (digest === undefined) this.#found.delete(collection);
    else this.#found.set(collection, { conversions, digest });
    this.#parts.onChange();
  }

  #hidingsOf(collection: string): readonly Hiding[] {
    const { collections, withdrawnPages } = this.#parts;
    const config = collections().find(({ name }) => name === collection);
    return (config && scopeOf(config, new Date(), withdrawnPages.hiddenIn(collection)).hidings) ?? [];
  }
}
