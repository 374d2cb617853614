/**
 * Finds the archived sites whose descriptions match a search best. The descriptions are matched first, so that a collection's
 * list of sites is read only if one of them matches. Sites that are not in that list are left out.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ListedSite, MatchingSite, SiteMatches } from "../../archive/services/site-list.ts";
import type { Site } from "../../contract/collections/site-address.ts";
import type { SiteSetting } from "../../contract/settings/sites.ts";
import { descriptionScorer } from "./description-match.ts";

/** A site that was found in a collection's list of sites. `at` is its index in the array of sites that were asked for. */
export interface PickedSite {
  readonly at: number;
  readonly site: ListedSite;
}

export interface PickedSites {
  readonly sites: readonly PickedSite[];
  /** True if a requested site may be absent from `sites` only because its captures have not been counted for the list yet. */
  readonly isPending: boolean;
}

const ALL_PENDING: PickedSites = { sites: [], isPending: true };

interface Scored<T> {
  readonly site: T;
  readonly score: number;
}

/** After matching this many descriptions, the search yields to the event loop, so that other requests are not held up. */
const STEP = 250;

const bestFirst = (one: Scored<unknown>, other: Scored<unknown>): number => other.score - one.score;

export async function bestSites(
  notes: readonly SiteSetting[],
  q: string,
  limit: number,
  pick: (collection: string, wanted: readonly Site[]) => Promise<PickedSites>,
): Promise<SiteMatches> {
  let isIncomplete = false;
  let found: Scored<MatchingSite>[] = [];
  for (const [collection, matches] of Map.groupBy(await matchesOf(notes, q), ({ site }) => site.collection)) {
    const scoreAt = (at: number): number => matches[at]?.score ?? 0;
    if ((found[limit - 1]?.score ?? 0) >= scoreAt(0)) break;
    const wanted = matches.map(({ site }) => site);
    const { sites, isPending } = await pick(collection, wanted).catch(() => ALL_PENDING);
    isIncomplete ||= isPending;
    for (const { at, site } of sites) found.push({ site: { collection, ...site }, score: scoreAt(at) });
    found = found.sort(bestFirst).slice(0, limit);
  }
  return { sites: found.map(({ site }) => site), isIncomplete };
}

async function matchesOf(notes: readonly SiteSetting[], q: string): Promise<readonly Scored<SiteSetting>[]> {
  const scoreOf = notes.length === 0 ? undefined : descriptionScorer(q);
  if (scoreOf === undefined) return [];
  const matches: Scored<SiteSetting>[] = [];
  for (const [at, site] of notes.entries()) {
    if ((at + 1) % STEP === 0) await nextTurn();
    const score = site.unlisted === true ? 0 : scoreOf(site);
    if (score > 0) matches.push({ site, score });
  }
  return matches.sort(bestFirst);
}
