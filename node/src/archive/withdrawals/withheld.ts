/**
 * Determines which captures of peers this archive does not show: those that it withdrew or excludes, and those of its
 * own files that the reader may not see here. Otherwise a peer's copy would bring back what this archive restricts.
 *
 * Copies are recognised by the hash of their file, because a peer can keep it in a collection of any name.
 */
import type { CollectionConfig } from "../../contract/config-schema.ts";
import type { CaptureOfPeer, HoldingQueries } from "../archive.ts";
import { isVisible, scopeOf } from "../catalog/access.ts";
import type { LocalCapture } from "../catalog/calls.ts";
import { allExcludedPrefixes } from "../catalog/exclusion.ts";
import type { Audience } from "../services/view.ts";
import { ALL_TIMES, type HiddenCaptures } from "./hidden-captures.ts";

/**
 * Returns those of a collection's withdrawn files that were only freed because peers keep them. Their content is not
 * hidden.
 */
export type LeftToPeers = (collection: string, hashes: readonly string[]) => Promise<ReadonlySet<string>>;

/** Returns those that must not be shown to the audience, which defaults to the public. */
export type Withheld = <C extends CaptureOfPeer>(
  captures: readonly C[],
  signal: AbortSignal,
  audience?: Audience,
) => Promise<ReadonlySet<C>>;

export function createWithheld(
  collections: () => readonly CollectionConfig[],
  holdings: Pick<HoldingQueries, "withdrawnAmong" | "heldAmong">,
  leftToPeers: LeftToPeers,
  withdrawnPages: { readonly hidden: readonly HiddenCaptures[] },
): Withheld {
  return async (captures, signal, audience = "public") => {
    if (captures.length === 0) return new Set();
    const all = collections();
    const { withdrawn, freed } = await withoutFreed(await holdings.withdrawnAmong(captures, signal), leftToPeers);
    const isOpen = all.every((collection) => isReadable(collection, audience) && collection.embargoSeconds === 0);
    // A freed file still belongs to its collection.
    const own = isOpen ? [] : [...freed, ...(await holdings.heldAmong(captures, signal))];
    const restricted = restrictedPlaces(captures, own, all, audience);
    const isHidden = hiddenByAddress(all, withdrawnPages.hidden);
    return new Set(captures.filter((one, place) => withdrawn.has(place) || restricted.has(place) || isHidden(one)));
  };
}

/** Whether any rule or page withdrawal can hide captures of peers from the audience. Withdrawn files do not count. */
export function hasRestrictions(
  collections: readonly CollectionConfig[],
  withdrawnPages: readonly HiddenCaptures[],
  audience: Audience,
): boolean {
  const isOpen = (one: CollectionConfig) =>
    isReadable(one, audience) && one.embargoSeconds === 0 && one.exclude.length === 0;
  return withdrawnPages.length > 0 || !collections.every(isOpen);
}

/** Separates the captures of withdrawn files from those of files that were only freed. */
export async function withoutFreed(
  found: readonly LocalCapture[],
  leftToPeers: LeftToPeers,
): Promise<{ readonly withdrawn: ReadonlySet<number>; readonly freed: readonly LocalCapture[] }> {
  const withdrawn = new Set<number>();
  const freed: LocalCapture[] = [];
  for (const [collection, ofCollection] of Map.groupBy(found, (one) => one.collection)) {
    const left = await leftToPeers(collection, [...new Set(ofCollection.map(({ hash }) => hash))]);
    for (const one of ofCollection) {
      if (left.has(one.hash)) freed.push(one);
      else withdrawn.add(one.place);
    }
  }
  return { withdrawn, freed };
}

/** Members have a role in the whole archive. Other readers with access to a collection get its local captures. */
function isReadable({ access }: CollectionConfig, audience: Audience): boolean {
  return access === "Public" || audience === "member";
}

/** Indexes of the captures that belong to collections of this archive, none of which shows them to the audience. */
function restrictedPlaces(
  captures: readonly CaptureOfPeer[],
  own: readonly LocalCapture[],
  collections: readonly CollectionConfig[],
  audience: Audience,
): ReadonlySet<number> {
  const now = new Date();
  const restricted = new Set<number>();
  const shown = new Set<number>();
  for (const [name, ofCollection] of Map.groupBy(own, ({ collection }) => collection)) {
    const collection = collections.find((one) => one.name === name);
    if (collection === undefined) continue;
    const { cutoff = ALL_TIMES.timeTo } = scopeOf(collection, now);
    for (const { place } of ofCollection) {
      const timestamp = captures[place]?.timestamp ?? ALL_TIMES.timeTo;
      (isReadable(collection, audience) && timestamp <= cutoff ? shown : restricted).add(place);
    }
  }
  return new Set([...restricted].filter((place) => !shown.has(place)));
}

/** Exclusions and page withdrawals of any collection apply to all captures of peers. */
function hiddenByAddress(
  collections: readonly CollectionConfig[],
  withdrawn: readonly HiddenCaptures[],
): (capture: CaptureOfPeer) => boolean {
  const exclude = collections.flatMap((collection) => allExcludedPrefixes(collection.exclude));
  const scope = { name: "", cutoff: undefined, exclude, withdrawn };
  // A capture without a timestamp may be from any withdrawn period.
  const anyTime = { ...scope, withdrawn: withdrawn.map((range) => ({ ...range, ...ALL_TIMES })) };
  return ({ urlkey, timestamp }) =>
    !isVisible(timestamp === undefined ? anyTime : scope, { urlkey, timestamp: timestamp ?? ALL_TIMES.timeFrom });
}
