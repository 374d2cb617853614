/**
 * Counts the pages that several archives found together, in total and per facet. Archives hold copies of each other's
 * pages and send only their best hits, so the total is exact only if all matches were sent as hits or as hashes, or no
 * two archives have matches of the same site. Otherwise there is a lower bound and an estimate. Pure.
 */

import type { Facet, SearchResult } from "../../archive/archive.ts";
import type { FacetName, FoundCollection } from "../../archive/services/search-services.ts";
import { MIN_MATCHES } from "../../model/search/search-results.ts";
import { countOf, joinSamples, unpackSample } from "../../protocol/document-samples.ts";
import { pageHashOf, unpackPageHashes } from "../../protocol/page-hashes.ts";
import { type LevelMessage, SEARCH_LIMITS, type StatsMessage } from "../../protocol/search-messages.ts";
import { bySite, COUNTED_VALUES, commonest, shownFacets } from "../../search/query/facets.ts";
import type { Level } from "../../search/query/index-query.ts";
import { siteOfHost } from "../../search/query/site-overlap.ts";
import { hitsByValue, keyOf, type Leaf, type LeafHit } from "./leaf-response.ts";
import { pageKeyOf } from "./page-keys.ts";

export type PageCounts = Pick<
  SearchResult,
  "total" | "totalIsLowerBound" | "totalEstimate" | "level" | "facets" | "cutFacets"
> & {
  /** The pages of each collection, with all its copies. */
  readonly collections?: readonly CollectionCount[];
};

export interface MergedHits {
  /** Strictest level with enough hits. */
  readonly level: Level;
  /** Whether the merged list uses a hit that can be ranked; `undefined` if it uses all. */
  readonly isUsed: ((hit: LeafHit) => boolean) | undefined;
  readonly untrusted: ReadonlySet<string>;
  readonly collectionOf?: CollectionOf | undefined;
}

/** What one archive contributes. */
interface Share {
  readonly nodeId: string;
  /** Its hits in the merged list. */
  readonly hits: readonly LeafHit[];
  /** Number of different pages among `hits`. */
  readonly pages: number;
  /** Number of its matches. */
  readonly count: number;
  /** Lower bound for the different pages among them that this archive would show. */
  readonly minimum: number;
  readonly facets: LevelMessage["facets"] | undefined;
  readonly stats: StatsMessage | undefined;
  /** Whether it sent all matches that it found. */
  readonly isAllSent: boolean;
  /** Whether it counts a page in all its years. A plain peer may name only the last one. */
  readonly hasAllYears: boolean;
  /** Whether it found all its matches. */
  readonly isAllFound: boolean;
  /** Whether its counts are of distinct pages that this archive would show. */
  readonly isReliable: boolean;
  /** Of all its matches; absent unless this archive would show them all. */
  readonly pageHashes: ReadonlySet<string> | undefined;
}

interface SentHits {
  readonly hits: readonly LeafHit[];
  /** Number of different pages among them. */
  readonly pages: number;
}

export function countPages(leaves: readonly Leaf[], merged: MergedHits): PageCounts {
  const tried = new Set(leaves.flatMap(({ levels }) => levels.map(({ level }) => level)));
  const all = leaves.map((leaf) => shareOf(leaf, merged, tried));
  const shares = all.filter(({ count, hits }) => count > 0 || hits.length > 0);
  const isAllFound = all.every((share) => share.isAllFound);
  const isAllSent = shares.every((share) => share.isAllSent);
  const hits = hitsOf(shares);
  const hosts = new Map<string, string>();
  for (const hit of hits) hosts.set(pageKeyOf(hit), hit.host);
  const sent = hosts.size;
  const counts = shares.map((share) => (share.isAllSent ? share.pages : share.count));
  const counted = isAllSent ? sent : countByHashes(shares, hosts.keys());
  const total = counted ?? lowerBoundOf(shares, hosts);
  const isDisjoint = total === sum(counts) && shares.every(({ isReliable, isAllSent }) => isReliable || isAllSent);
  const isKnown = counted !== undefined || isDisjoint;
  const overlap = { isDisjoint, novelty: isKnown ? noveltyIn(counts, total) : noveltyOf(shares, sent) };
  const values = (name: FacetName): readonly Facet[] =>
    (isAllSent ? countedFacet(shares, name, { hits, pages: sent }) : undefined) ?? addedFacet(shares, name, overlap);
  const facet = (name: FacetName): readonly Facet[] => commonest(values(name), COUNTED_VALUES);
  // Invented values of an untrusted archive must not displace those by which a reader gets away from its hits.
  const trustedFirst = (name: FacetName): readonly Facet[] => {
    const trusted = leaves.filter(({ nodeId }) => !merged.untrusted.has(nodeId));
    const known = new Set(
      trusted.flatMap((leaf) => entryOf(leaf, merged.level)?.facets[name] ?? []).map(({ value }) => value),
    );
    const all = commonest(values(name), Number.POSITIVE_INFINITY);
    return all.sort((a, b) => Number(known.has(b.value)) - Number(known.has(a.value)));
  };
  return {
    total,
    totalIsLowerBound: !isKnown || !isAllFound,
    ...(isKnown ? {} : { totalEstimate: Math.max(total, unionOf(counts, overlap.novelty)) }),
    ...(merged.level !== 0 && { level: merged.level }),
    ...(merged.collectionOf && { collections: countCollections(shares, merged.collectionOf) }),
    ...shownFacets({
      host: values("host"),
      type: facet("type"),
      language: facet("language"),
      year: trustedFirst("year"),
      collection: trustedFirst("collection"),
    }),
  };
}

/** Whether an archive has matches of this level or a stricter one that it did not send. */
export function hasMoreMatches(leaf: Leaf, level: Level): boolean {
  const { stats, rest, hits } = leaf;
  // Without words all scores are 0, so `rest` says nothing.
  if (rest === 0 && stats !== undefined && stats.units.length > 0) return false;
  const { value } = totalOf(leaf, level);
  return hits.length < value || pagesOf(matchesOf(leaf, level)) < value;
}

const matchesOf = ({ hits }: Leaf, level: Level) => hits.filter(({ features }) => (features?.level ?? 0) <= level);

/** If it did not try that level, the loosest of the stricter ones counts. */
const entryOf = ({ levels }: Leaf, level: Level) => levels.findLast((one) => one.level <= level);

function totalOf(leaf: Leaf, level: Level): LevelMessage["total"] {
  return entryOf(leaf, level)?.total ?? leaf.total ?? { value: leaf.hits.length, relation: "gte" };
}

/** `flatMap` is slow for the hits of hundreds of archives. */
const hitsOf = (shares: readonly Share[]): readonly LeafHit[] =>
  Array.of<LeafHit>().concat(...shares.map(({ hits }) => hits));

function pagesOf(hits: readonly LeafHit[]): number {
  if (hits.length <= 1) return hits.length;
  const keys = new Set<string>();
  for (const hit of hits) keys.add(pageKeyOf(hit));
  return keys.size;
}

/** The number of different pages; `undefined` if an archive has matches that it sent neither as hits nor as hashes. */
function countByHashes(shares: readonly Share[], sent: Iterable<string>): number | undefined {
  if (!shares.every(({ isAllSent, pageHashes }) => isAllSent || pageHashes !== undefined)) return undefined;
  const pages = new Set<string>();
  for (const { pageHashes = [] } of shares) for (const one of pageHashes) pages.add(one);
  for (const urlkey of sent) pages.add(pageHashOf(urlkey));
  return pages.size;
}

/** `undefined` if they contradict the counts. */
function pageHashesOf(entry: LevelMessage | undefined): ReadonlySet<string> | undefined {
  if (entry?.page_hashes === undefined) return undefined;
  const { page_hashes: packed, urls = 0, total } = entry;
  const hashes = unpackPageHashes(packed);
  return hashes !== undefined && hashes.size >= urls && hashes.size <= total.value ? hashes : undefined;
}

/**
 * Pages of different sites are different pages. So each site has at least as many as any one archive has of it.
 *
 * @param hosts - of the pages that were sent, by their keys
 */
function lowerBoundOf(shares: readonly Share[], hosts: ReadonlyMap<string, string>): number {
  const counted = shares.filter(({ isReliable, isAllSent }) => isReliable && !isAllSent);
  const bySite = new Map<string, number>();
  for (const [host, { length }] of Map.groupBy(hosts.values(), (host) => host)) {
    const site = siteOfHost(host);
    bySite.set(site, (bySite.get(site) ?? 0) + length);
  }
  for (const { facets } of counted) {
    for (const [site, same] of Map.groupBy(facets?.host ?? [], ({ value }) => siteOfHost(value))) {
      bySite.set(site, Math.max(bySite.get(site) ?? 0, sum(same.map(({ count }) => count))));
    }
  }
  return Math.max(hosts.size, sum([...bySite.values()]), ...shares.map(({ minimum }) => minimum));
}

/** @param tried - the levels that any archive tried */
function shareOf(leaf: Leaf, { level, isUsed, untrusted }: MergedHits, tried: ReadonlySet<Level>): Share {
  const { nodeId, stats, rest } = leaf;
  const entry = entryOf(leaf, level);
  const { value, relation } = totalOf(leaf, level);
  const matches = matchesOf(leaf, level);
  const hasNothing = rest === 0 && stats?.docs === 0;
  // A plain peer may stop when enough texts match, even if these are of few pages.
  const hasStoppedEarly =
    entry !== undefined &&
    entry.level < level &&
    (value >= MIN_MATCHES || [...tried].some((one) => one > entry.level && one <= level));
  const isTrusted = stats !== undefined && !untrusted.has(nodeId) && !leaf.mayCountWithheld;
  // A plain peer need not say how many different URLs they have counted.
  const minimum = isTrusted ? Math.min(value, entry?.urls ?? 0) : 0;
  const pageHashes = isTrusted ? pageHashesOf(entry) : undefined;
  const hits = usedHits(leaf, matches, isUsed);
  const matchingPages = pagesOf(matches);
  return {
    nodeId,
    minimum,
    pageHashes,
    hits,
    pages: hits === matches ? matchingPages : pagesOf(hits),
    count: pageHashes?.size ?? likelyPages(value, entry?.urls, { hits: matches, pages: matchingPages }),
    facets: entry?.facets,
    stats,
    isAllSent: !hasMoreMatches(leaf, level),
    hasAllYears: leaf.sort !== undefined,
    isAllFound: hasNothing || (relation === "eq" && !hasStoppedEarly),
    isReliable: isTrusted && minimum === value,
  };
}

function usedHits({ stats }: Leaf, matches: readonly LeafHit[], isUsed: MergedHits["isUsed"]): readonly LeafHit[] {
  return stats === undefined || isUsed === undefined ? matches : matches.filter(isUsed);
}

/** An index counts a URL once for each collection that has it, but the merged list has it once. */
function likelyPages(counted: number, urls: number | undefined, { hits, pages }: SentHits): number {
  if (hits.length === 0) return counted;
  // Different texts of a URL may also be of one collection. Only with a lower bound can they be taken for repeats.
  const different = urls === undefined ? new Set(hits.map(keyOf)).size : pages;
  return Math.min(counted, Math.max(urls ?? 0, Math.round((counted * different) / hits.length)));
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

/** The size of a union lies between that of the largest set and the sum of all. @param novelty - where, from 0 to 1 */
function unionOf(sizes: readonly number[], novelty: number): number {
  const largest = Math.max(0, ...sizes);
  return Math.round(largest + novelty * (sum(sizes) - largest));
}

/** The reverse of {@link unionOf}. */
function noveltyIn(sizes: readonly number[], union: number): number {
  const largest = Math.max(0, ...sizes);
  return sum(sizes) === largest ? 1 : Math.min(1, Math.max(0, (union - largest) / (sum(sizes) - largest)));
}

/**
 * The share of the smaller archives' matches that are not copies. Both ways to measure it err upwards: the best hits of
 * two archives overlap less than all their matches, and samples count two texts of a page as two pages.
 */
function noveltyOf(shares: readonly Share[], sent: number): number {
  const ofHits = noveltyIn(
    shares.map(({ pages }) => pages),
    sent,
  );
  if (shares.length < 2) return ofHits;
  const samples = shares.flatMap(({ stats }) => stats?.samples ?? []);
  if (samples.length < shares.length) return ofHits;
  // The documents with the rarest word are the nearest to the matches.
  const ofUnits = (samples[0]?.units ?? []).map((_sample, unit) => samples.map(({ units }) => units[unit] ?? ""));
  const [rarest = []] = [samples.map(({ docs }) => docs), ...ofUnits]
    .filter((packed) => !packed.includes(""))
    .map((packed) => packed.map(unpackSample))
    .toSorted((a, b) => sum(a.map(countOf)) - sum(b.map(countOf)));
  return Math.min(ofHits, noveltyIn(rarest.map(countOf), countOf(joinSamples(rarest))));
}

/** Counts the values of the hits themselves; `undefined` if an archive did not send them all. */
function countedFacet(
  shares: readonly Share[],
  name: FacetName,
  { hits, pages }: SentHits,
): readonly Facet[] | undefined {
  if (name === "collection" && hits.some(({ shown }) => shown === undefined)) return undefined;
  const lacksYears = ({ hasAllYears, hits: own }: Share) => hasAllYears && own.some(({ years }) => years === undefined);
  if (name === "year" && shares.some(lacksYears)) return undefined;
  // A hit is one text of its page. The others can have further types and languages.
  const hasOtherTexts = ({ facets, isReliable, count }: Share) =>
    isReliable && sum((facets?.[name] ?? []).map((one) => one.count)) > count;
  if ((name === "type" || name === "language") && shares.some(hasOtherTexts)) return undefined;
  // Archives can have a page under different spellings of its host.
  const byValue = hitsByValue(
    name === "host" ? [...new Map(hits.map((hit) => [pageKeyOf(hit), hit])).values()] : hits,
    name,
  );
  const isEstimate = name === "year" && hits.some(mayHaveOtherYears);
  if (byValue.has(undefined)) return undefined;
  // A peer may list a year twice.
  const isEachOnce = hits.length === pages && name !== "year";
  return [...byValue].flatMap(([value = "", same]) =>
    value === "" ? [] : { value, count: isEachOnce ? same.length : pagesOf(same), ...(isEstimate && { isEstimate }) },
  );
}

/** A plain peer may name only the year of the last capture. */
function mayHaveOtherYears({ years, shown }: LeafHit): boolean {
  return (
    years === undefined && (shown === undefined || shown.captures.first.slice(0, 4) !== shown.captures.last.slice(0, 4))
  );
}

interface Overlap {
  /** Whether no two archives have the same match. */
  readonly isDisjoint: boolean;
  readonly novelty: number;
}

/** Combines the archives' own counts. A value that only one of them has keeps its count. */
function addedFacet(shares: readonly Share[], name: FacetName, { isDisjoint, novelty }: Overlap): readonly Facet[] {
  const reported = shares.flatMap((share) => {
    const values = share.facets?.[name] ?? [];
    return (name === "host" ? bySite(values) : values).map(({ value, count }) => ({ value, count, share }));
  });
  // These may have a value without listing it.
  const unlisted = new Set(
    shares.filter(({ facets }) => (facets?.[name]?.length ?? Infinity) >= SEARCH_LIMITS.facetValues),
  );
  const lacksYears = name === "year" && !shares.every(({ hasAllYears }) => hasAllYears);
  return [...Map.groupBy(reported, ({ value }) => (name === "host" ? siteOfHost(value) : value))].map(([key, same]) => {
    const holders =
      unlisted.size + new Set(same.map(({ share }) => share).filter((share) => !unlisted.has(share))).size;
    const isExact =
      !lacksYears &&
      (holders === 1 || (isDisjoint && holders === same.length)) &&
      same.every(({ share }) => share.isReliable);
    const counts = same.map(({ count }) => count);
    return { value: same[0]?.value ?? key, count: unionOf(counts, novelty), ...(isExact ? {} : { isEstimate: true }) };
  });
}

export interface CollectionCount extends Omit<Facet, "value"> {
  readonly collection: FoundCollection;
}

export type CollectionOf = (nodeId: string, name: string) => FoundCollection | undefined;

/** Copies have the same pages, so a collection has the pages that were sent, or else as many as its largest copy. */
function countCollections(shares: readonly Share[], collectionOf: CollectionOf): readonly CollectionCount[] {
  const copies = shares.flatMap((share) => {
    const sent = hitsByValue(share.hits, "collection");
    const isListed = share.isAllSent && !sent.has(undefined);
    const { collection: listed = [], unlisted = [] } = share.facets ?? {};
    const reported = new Map([...listed, ...unlisted].map(({ value, count }) => [value, count]));
    return [...new Set([...sent.keys(), ...(isListed ? [] : reported.keys())])].flatMap((name = "") => {
      const collection = name === "" ? undefined : collectionOf(share.nodeId, name);
      const count = isListed ? 0 : (reported.get(name) ?? 0);
      const isCounted = count > 0 && share.isReliable;
      return collection === undefined ? [] : { collection, hits: sent.get(name) ?? [], count, isListed, isCounted };
    });
  });
  return Array.from(
    Map.groupBy(copies, ({ collection }) => collection),
    ([collection, same]) => {
      const count = Math.max(pagesOf(same.flatMap(({ hits }) => hits)), ...same.map((one) => one.count));
      const isExact = same.every(({ isListed, isCounted }) => isListed || (isCounted && same.length === 1));
      return { collection, count, ...(!isExact && { isEstimate: true }) };
    },
  );
}
