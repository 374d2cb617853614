/** Finds the sites that need no card of their own, because the card of a later address in their collection names them. */
import { parseSite } from "../../contract/collections/site-address.ts";
import { chainFrom, type SiteRef } from "../../contract/collections/site-continuation.ts";
import type { SiteNote } from "../../contract/settings/sites.ts";
import { rowKeyOf } from "./site-layout.ts";

type Notes = ReadonlyMap<string, SiteNote>;
/** For each site that continues, the keys of its later sites. */
type Chains = readonly (readonly [string, readonly string[]])[];

const known = new WeakMap<Notes, Chains>();

/** Sites are named by their keys of `site-layout.ts`. */
export function continuedSites(notes: Notes, isListed: (site: string) => boolean): readonly string[] {
  const chains = known.get(notes) ?? chainsIn(notes);
  known.set(notes, chains);
  return chains.flatMap(([site, later]) => (later.some(isListed) ? site : []));
}

function chainsIn(notes: Notes): Chains {
  const next = new Map<string, SiteRef>();
  for (const [key, { continuesAt }] of notes) {
    const site = continuesAt && continuesAt.collection === undefined ? parseSite(continuesAt.address).site : undefined;
    if (site !== undefined) next.set(key, { collection: "", address: rowKeyOf(site) });
  }
  const chains = [...next.keys()].map((key) => ({
    key,
    ...chainFrom({ collection: "", address: key }, ({ address }) => next.get(address)),
  }));
  // Sites in a loop show no relations, so neither they nor those that lead to them lose their cards.
  const looping = new Set(chains.flatMap(({ key, isLoop }) => (isLoop ? key : [])));
  return chains.map(({ key, later }) => [key, later.flatMap(({ address }) => (looping.has(address) ? [] : address))]);
}
