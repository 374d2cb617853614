/** Decides what this archive has to say about a capture of another one: it may exclude it, or hold it already. */
import type { CaptureOfPeer, HoldingQueries } from "../../../archive/archive.ts";
import { surt } from "../../../archive/captures/surt.ts";
import { keysOf } from "../../../archive/catalog/access.ts";
import { ruleSetOf } from "../../../archive/catalog/rule-set.ts";
import type { Withheld } from "../../../archive/withdrawals/withheld.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { CaptureRef } from "./copy-store.ts";
import { ArchiveCopyError } from "./errors.ts";

export interface LocalRulesParts {
  readonly collections: () => readonly CollectionConfig[];
  readonly withheld: Withheld;
  readonly holdings: Pick<HoldingQueries, "heldAmong">;
}

const keyed = ({ url, timestamp }: CaptureRef) => ({ urlkey: surt(url), timestamp }) satisfies CaptureOfPeer;

/** The rules are read for each call, so that a new exclusion applies to a running copy. */
export class LocalRules {
  readonly #parts: LocalRulesParts;
  readonly #name: string;

  constructor(parts: LocalRulesParts, collection: string) {
    this.#parts = parts;
    this.#name = collection;
  }

  /** Whether the collection would show no capture of the address. */
  excludesAlways(url: string): boolean {
    return ruleSetOf(this.#collection(), new Date()).excludesAlways(surt(url));
  }

  /** Those that are neither excluded nor withdrawn, and would not make a restricted capture of this archive public. */
  async allowed<C extends CaptureRef>(captures: readonly C[], signal: AbortSignal): Promise<readonly C[]> {
    const collection = this.#collection();
    const rules = ruleSetOf(collection, new Date());
    const all = captures.map((capture) => ({ ...keyed(capture), capture }));
    const withheld = await this.#parts.withheld(all, signal, collection.access === "Private" ? "member" : "public");
    return all
      .filter((one) => !withheld.has(one) && !keysOf(one).some((key) => rules.excludes(key, one.timestamp)))
      .map(({ capture }) => capture);
  }

  async holds(capture: CaptureRef, signal: AbortSignal): Promise<boolean> {
    const held = await this.#parts.holdings.heldAmong([keyed(capture)], signal);
    return held.some(({ collection }) => collection === this.#name);
  }

  #collection(): CollectionConfig {
    const collection = this.#parts.collections().find(({ name }) => name === this.#name);
    if (collection !== undefined && collection.mirror === undefined) return collection;
    const problem = `"${this.#name}" does not exist, or is a read-only mirror`;
    throw new ArchiveCopyError("COPY_INVALID", { field: "collection", problem });
  }
}
