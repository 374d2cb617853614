/**
 * The relation "continues at", which leads from the earlier address of a site to its next one. Several of them form a chain.
 * Records from peers and files can form a loop, so every walk must end by itself. Pure.
 */
import type { Continuation } from "../settings/sites.ts";
import { addressOfSite, parseSite } from "./site-address.ts";

/** A site of a collection of this archive. */
export interface SiteRef {
  readonly collection: string;
  readonly address: string;
}

/** Bounds the work for a chain from a peer. */
const MAX_CHAIN = 32;

export const refKey = ({ collection, address }: SiteRef): string => `${collection}/${address}`;

/** @param collection - that of the site which has the relation */
export const targetOf = (collection: string, next: Continuation | undefined): SiteRef | undefined =>
  next && { collection: next.collection ?? collection, address: next.address };

/** The stored form: the address of a site, and the collection only if it is another one. An invalid address is left as it is. */
export function usualContinuation(own: string, { address, collection }: Continuation): Continuation {
  const { site } = parseSite(address);
  return { address: site ? addressOfSite(site) : address, ...(collection && collection !== own && { collection }) };
}

/** The sites that follow `start`, the nearest first. */
export function chainFrom(
  start: SiteRef,
  nextOf: (site: SiteRef) => SiteRef | undefined,
): { readonly later: readonly SiteRef[]; readonly isLoop: boolean } {
  const later = new Map<string, SiteRef>();
  for (let next = nextOf(start); next && !later.has(refKey(next)) && later.size < MAX_CHAIN; next = nextOf(next)) {
    if (refKey(next) === refKey(start)) return { later: [...later.values()], isLoop: true };
    later.set(refKey(next), next);
  }
  return { later: [...later.values()], isLoop: false };
}

/** As in a cell of a spreadsheet: `town.example/club/`, or `town.example/club/ in clubs`. */
export const continuationText = (next: Continuation | undefined): string =>
  next === undefined ? "" : next.address + (next.collection === undefined ? "" : ` in ${next.collection}`);

/** Reads the result of `continuationText`. @returns `null` for an empty text */
export function typedContinuation(text: string): Continuation | null {
  const words = text.trim().split(/\s+/);
  const [address = "", word, collection] = words;
  if (address === "") return null;
  return words.length === 3 && word === "in" && collection ? { address, collection } : { address: words.join(" ") };
}
