/**
 * Determines which captures of peers this archive does not show: those that it withdrew or excludes, and those of its
 * own files that the reader may not see here. Otherwise a peer's copy would bring back what this archive restricts.
 *
 * Copies are recognised by the hash of their file, because a peer can keep it in a collection of any name.
 */
import { hidesCaptures } from "../../contract/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { CaptureOfPeer, HoldingQueries } from "../archive.ts";
import { type AccessScope, isVisible, keysOf, scopeOf } from "../catalog/access.ts";
import type { LocalCapture } from "../catalog/calls.ts";
import { ruleSetOf } from "../catalog/rule-set.ts";
import type { Audience } from "../services/view.ts";
import type { Hiding } from "./hidden-captures.ts";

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
  withdrawnPages: { readonly hidden: readonly Hiding[] },
): Withheld {
  return async (captures, signal, audience = "public") => {
    if (captures.length === 0) return new Set();
    const all = collections();
    const { withdrawn, freed } = await withoutFreed(await withdrawnAmong(holdings, captures, signal), leftToPeers);
    const isOpen = all.every((collection) => showsWholeFiles(collection, audience));
    // A freed file still belongs to its collection.
    const own = isOpen ? [] : [...freed, ...(await holdings.heldAmong(captures.map(identityOf), signal))];
    const restricted = restrictedPlaces(captures, own, all, audience);
    const isHidden = hiddenByAddress(all, withdrawnPages.hidden);
    return new Set(captures.filter((one, place) => withdrawn.has(place) || restricted.has(place) || isHidden(one)));
  };
}

/** Callers attach whole search hits, which would be copied to the thread of the catalog. */
const identityOf = ({ urlkey, timestamp, file, digest }: CaptureOfPeer): CaptureOfPeer => ({
  urlkey,
  timestamp,
  file,
  digest,
});

/** Withdrawn captures are found by their time or file. Most search hits are sent only to be ranked, and have neither. */
async function withdrawnAmong(
  holdings: Pick<HoldingQueries, "withdrawnAmong">,
  captures: readonly CaptureOfPeer[],
  signal: AbortSignal,
): Promise<readonly LocalCapture[]> {
  const asked = [...captures.entries()].filter(([, { timestamp, file }]) => (timestamp ?? file) !== undefined);
  const found = await holdings.withdrawnAmong(
    asked.map(([, capture]) => identityOf(capture)),
    signal,
  );
  return found.map((one) => ({ ...one, place: asked[one.place]?.[0] ?? one.place }));
}

/** Whether any rule or page withdrawal can hide captures of peers from the audience. Withdrawn files do not count. */
export function hasRestrictions(
  collections: readonly CollectionConfig[],
  withdrawnPages: readonly Hiding[],
  audience: Audience,
): boolean {
  const isOpen = (one: CollectionConfig) => isReadable(one, audience) && !hidesCaptures(one);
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

/** Whether nothing is withheld from the audience merely because it is in a file of this collection. */
export function showsWholeFiles(collection: CollectionConfig, audience: Audience): boolean {
  return isReadable(collection, audience) && !hidesByFile(collection);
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
    const scope = scopeOf(collection, now);
    for (const { place } of ofCollection) {
      (isReadable(collection, audience) && isShown(scope, captures[place]) ? shown : restricted).add(place);
    }
  }
  return new Set([...restricted].filter((place) => !shown.has(place)));
}

/** A capture without a timestamp may be from any hidden period. */
function isShown(scope: AccessScope, capture: CaptureOfPeer | undefined): boolean {
  if (capture === undefined) return false;
  const { urlkey, timestamp } = capture;
  if (timestamp !== undefined) return isVisible(scope, { urlkey, timestamp });
  return scope.cutoff === undefined && !scope.hidings?.some((hiding) => hiding.hides(urlkey, undefined));
}

/** Whether the collection may hide captures whatever their address. That applies only to copies of its own files. */
function hidesByFile({ embargoSeconds, visibilityRules = [] }: CollectionConfig): boolean {
  return embargoSeconds > 0 || visibilityRules.length > 0;
}

/**
 * Page withdrawals and rules of any collection apply to all captures of peers. `exclude *` does not: the allow list of
 * one collection would hide everything that peers have.
 */
function hiddenByAddress(
  collections: readonly CollectionConfig[],
  withdrawn: readonly Hiding[],
): (capture: CaptureOfPeer) => boolean {
  const now = new Date();
  const rules = collections.map((collection) => ruleSetOf(collection, now)).filter(({ isEmpty }) => !isEmpty);
  if (rules.length === 0 && withdrawn.length === 0) return () => false;
  return ({ urlkey, timestamp }) =>
    keysOf({ urlkey }).some(
      (key) =>
        withdrawn.some((pages) => pages.hides(key, timestamp)) ||
        rules.some((set) => set.excludes(key, timestamp, true)),
    );
}
