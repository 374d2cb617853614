/**
 * Determines which captures of peers this archive does not show, because it withdrew the same ones or excludes the URL.
 * Otherwise a peer's copy would bring back what this archive removed.
 */
import type { CollectionConfig } from "../../contract/config-schema.ts";
import type { CaptureOfPeer, HoldingQueries } from "../archive.ts";
import { isVisible } from "../catalog/access.ts";
import { allExcludedPrefixes } from "../catalog/exclusion.ts";
import { type HiddenCaptures, isHidden } from "./hidden-captures.ts";

/**
 * Returns those of a collection's withdrawn files that were only freed because peers keep them. Their content is not
 * hidden.
 */
export type LeftToPeers = (collection: string, hashes: readonly string[]) => Promise<ReadonlySet<string>>;

/** Returns those that must not be shown. */
export type Withheld = <C extends CaptureOfPeer>(
  captures: readonly C[],
  signal: AbortSignal,
) => Promise<ReadonlySet<C>>;

export function createWithheld(
  collections: () => readonly CollectionConfig[],
  holdings: Pick<HoldingQueries, "withdrawnAmong">,
  leftToPeers: LeftToPeers,
  withdrawnPages: { readonly hidden: readonly HiddenCaptures[] },
): Withheld {
  return async (captures, signal) => {
    if (captures.length === 0) return new Set();
    const exclude = collections().flatMap((collection) => allExcludedPrefixes(collection.exclude));
    const scope = { name: "", cutoff: undefined, exclude };
    const { hidden } = withdrawnPages;
    const isShown = ({ urlkey, timestamp }: CaptureOfPeer): boolean =>
      isVisible(scope, { urlkey, timestamp: "" }) && !isHidden(hidden, urlkey, timestamp);
    const withdrawn = new Set<number>();
    const found = await holdings.withdrawnAmong(captures, signal);
    for (const [collection, ofCollection] of Map.groupBy(found, (one) => one.collection)) {
      const left = await leftToPeers(collection, [...new Set(ofCollection.map(({ hash }) => hash))]);
      for (const { place: index, hash } of ofCollection) if (!left.has(hash)) withdrawn.add(index);
    }
    return new Set(captures.filter((capture, index) => withdrawn.has(index) || !isShown(capture)));
  };
}
