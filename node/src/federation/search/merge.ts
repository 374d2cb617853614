/**
 * Merges the hits of several indexes into one list, in the order that a single index with all documents would give, as
 * far as the results allow. Word frequencies are added up, every hit is scored again, and a page appears once. The
 * order in which responses arrive does not matter. Pure.
 */

import { MIN_MATCHES } from "../../model/search/search-results.ts";
import { countOf, joinSamples, unpackSample } from "../../protocol/document-samples.ts";
import type { FeaturesMessage, StatsMessage } from "../../protocol/search-messages.ts";
import { tieBreakerOf } from "../../search/index/tie-breaker.ts";
import type { Level } from "../../search/query/index-query.ts";
import {
  classFactor,
  compareKeys,
  hitScore,
  MAX_BOOST,
  RESCORED_HITS,
  rankHits,
  type Statistics,
  WINDOW,
  weightsOf,
} from "../../search/query/ranking.ts";
import { type Diverse, diversify } from "../../search/query/shown-hits.ts";
import { STEMMERS } from "../../search/text/stemmers.ts";
import { type CollectionOf, countPages, hasMoreMatches, type PageCounts } from "./counts.ts";
import { leadingHits } from "./leading-hits.ts";
import { keyOf, type Leaf, type LeafCaptures, type LeafHit, type LeafPresentation } from "./leaf-response.ts";
import { pageKeyOf, withAgreedSpellings } from "./page-keys.ts";

export interface MergedHit extends LeafPresentation {
  readonly urlkey: string;
  readonly spelling?: number | undefined;
  readonly host: string;
  readonly score: number;
  /** Absent when only the page's own archive could rank it. */
  readonly simhash: readonly [number, number] | undefined;
  /** Node ids, in their order. */
  readonly sources: readonly string[];
}

export interface Merged extends PageCounts {
  /** All hits that can be shown, in their order. */
  readonly hits: readonly MergedHit[];
  /** True when a single index with all documents would show the same first hits. */
  readonly isExact: boolean;
  /** Pages in their order, also those without title and snippet. Beyond the first `shown`, some may be left out. */
  readonly pages: readonly MergedPage[];
  /** Number of first pages that keep their places when the archives list more hits. */
  readonly settled: number;
}

/** One payload of a page, with all nodes that have it. */
interface Copy extends Pick<LeafHit, "urlkey" | "spelling" | "digest" | "host" | "shown"> {
  readonly tie: number;
  /** Of its newest matching capture; empty if no archive has named it. */
  readonly newest: string;
  /** The archives that have that capture. */
  readonly holders: readonly string[];
  readonly features: FeaturesMessage;
  readonly sources: readonly string[];
}

export interface MergedPage {
  readonly urlkey: string;
  readonly spelling?: number | undefined;
  readonly digest: string;
  readonly host: string;
  readonly score: number;
  readonly simhash: readonly [number, number];
  readonly shown: LeafPresentation | undefined;
  readonly sources: readonly string[];
  /** Set if `shown` is not that of the best text's newest capture: the archives that can send it. */
  readonly awaited?: readonly string[] | undefined;
}

/** Constant of reciprocal rank fusion (Cormack 2009). */
const RECIPROCAL_RANK = 60;
const SHOWN_HITS = 10;
/** Pages that are ordered by the first responses alone. */
const SETTLED_PAGES = 100;
const NONE: ReadonlySet<string> = new Set();

export interface MergeOptions {
  readonly collectionOf?: CollectionOf | undefined;
  /** Number of first hits that matter. */
  readonly shown?: number;
  /** Number of those that are on earlier pages of results. */
  readonly offset?: number;
  /**
   * Earlier statistics of archives that did not respond. With them, word frequencies are those of the whole federation.
   */
  readonly missing?: readonly StatsMessage[];
  /** Untrusted archives: those not listed in the trust document. */
  readonly untrusted?: ReadonlySet<string>;
  /** Languages whose forms of the words were searched for in every archive. */
  readonly languages?: readonly string[];
  /** Keys of the settled pages of the first responses. They stay in front, and the others follow by their scores. */
  readonly front?: readonly string[] | undefined;
}

export function mergeLeaves(
  unordered: readonly Leaf[],
  {
    collectionOf,
    offset = 0,
    shown = SHOWN_HITS,
    missing = [],
    languages = [],
    untrusted = NONE,
    front,
  }: MergeOptions = {},
): Merged {
  // When several archives describe the same text, the first one counts. So trusted archives come first.
  const isUntrusted = ({ nodeId }: Leaf): number => (untrusted.has(nodeId) ? 1 : 0);
  const leaves = withAgreedSpellings(unordered, untrusted).toSorted(
    (a, b) => isUntrusted(a) - isUntrusted(b) || compareText(a.nodeId, b.nodeId),
  );
  const scored = leaves.filter(({ stats }) => stats !== undefined);
  const statistics = joinStatistics([...scored.flatMap(({ stats }) => stats ?? []), ...missing]);
  const wanted = { pages: Math.max(WINDOW, shown), weights: weightsOf(statistics), untrusted, front: front ?? [] };
  const all = copiesOf(leadingHits(leaves, wanted), untrusted);
  const copies = withoutForgeries(all, untrusted);
  const level = chooseLevel(copies);
  const matching = copies.filter(({ features }) => features.level <= level);
  const texts = textsByPage(matching, wanted.weights);
  const best = [...texts.values()].flatMap((same) => same[0] ?? []);
  const ranked = rank(best, statistics);
  const pages = ranked.map(({ hit, score }) => pageOf(hit, score, texts.get(pageKeyOf(hit)) ?? []));
  const unranked = byOwnRank(leaves.filter(({ stats }) => stats === undefined));
  const diverse = front === undefined ? diversify(pages) : withFront(pages, front);
  const ordered = unranked.length === 0 ? diverse : withSources([...diverse, ...unranked]);
  const shared = limitUntrustedShare(ordered, untrusted, SHOWN_HITS);
  // Only forgeries are matches that are not used.
  const isUsed = copies.length === all.length ? undefined : usedAmong(all, matching);
  return {
    pages: shared,
    hits: shownHits(shared),
    settled: scored.some((leaf) => leaf.sort !== undefined && hasMoreMatches(leaf, level))
      ? Math.min(SETTLED_PAGES, pages.length)
      : Number.POSITIVE_INFINITY,
    ...countPages(leaves, { level, untrusted, isUsed, collectionOf }),
    isExact:
      copies.length === all.length &&
      shared.every((page, at) => page === ordered[at]) &&
      scored.length === leaves.length &&
      missedLanguages(scored, languages).length === 0 &&
      front === undefined &&
      shared.slice(offset, shown).every((page) => page.shown !== undefined && page.awaited === undefined) &&
      isExact({ leaves, hits: ranked.slice(0, WINDOW).map(({ hit }) => hit), level, statistics, pages }, shown),
  };
}

/** Hits that were too far behind to be merged count as used. */
function usedAmong(all: readonly Copy[], matching: readonly Copy[]): (hit: LeafHit) => boolean {
  const unused = new Set(all.map(keyOf));
  for (const copy of matching) unused.delete(keyOf(copy));
  return (hit) => !unused.has(keyOf(hit));
}

/** The pages that came with title and snippet. */
export function shownHits(pages: readonly MergedPage[]): readonly MergedHit[] {
  const hits: MergedHit[] = [];
  for (const { shown, urlkey, spelling, host, score, simhash, sources } of pages) {
    if (shown !== undefined)
      hits.push({ urlkey, ...(spelling && { spelling }), host, score, simhash, sources, ...shown });
  }
  return hits;
}

function withFront(pages: readonly MergedPage[], front: readonly string[]): readonly MergedPage[] {
  const places = new Map(front.map((key, place) => [key, place]));
  const placeOf = (page: MergedPage): number => places.get(pageKeyOf(page)) ?? front.length;
  return pages.toSorted((a, b) => placeOf(a) - placeOf(b));
}

/**
 * Finds the languages in which some archive has pages, but whose word forms another archive did not search for. Its
 * hits and its counts can lack pages then.
 *
 * @param requested - languages that every archive was asked to search for, in addition to its own
 */
export function missedLanguages(leaves: readonly Leaf[], requested: readonly string[]): readonly string[] {
  const own = leaves.map(({ stats }) => new Set(stats?.languages));
  const reported = new Set(own.flatMap((languages) => [...languages]));
  // Other languages have no forms of their own.
  const distinct = [...reported].filter((language) => STEMMERS.has(language) && !requested.includes(language));
  return distinct.filter((language) => own.some((languages) => !languages.has(language)));
}

function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

function union(a: readonly string[], b: readonly string[]): readonly string[] {
  return a.concat(b.filter((one) => !a.includes(one))).sort();
}

/** The same payload of the same page from several nodes becomes one hit. Where the nodes differ, the first one counts. */
function copiesOf(leaves: readonly Leaf[], untrusted: ReadonlySet<string>): readonly Copy[] {
  const copies = new Map<string, Copy>();
  for (const { nodeId, hits, stats } of leaves) {
    if (stats === undefined) continue;
    const sources = [nodeId];
    for (const hit of hits) {
      if (hit.features === undefined) continue;
      const key = keyOf(hit);
      const known = copies.get(key);
      const copy = copyOf(hit, hit.features, sources, known?.tie);
      copies.set(key, known === undefined ? copy : joined(known, copy, untrusted));
    }
  }
  return [...copies.values()];
}

function copyOf(hit: LeafHit, features: FeaturesMessage, sources: readonly string[], tie = tieBreakerOf(hit)): Copy {
  const { urlkey, spelling, digest, host, shown } = hit;
  const newest = shown?.timestamp ?? hit.newest ?? "";
  return { urlkey, spelling, digest, host, shown, features, sources, tie, newest, holders: sources };
}

/** Whether an archive that this node trusts has the text. */
function isTrusted({ sources }: Copy, untrusted: ReadonlySet<string>): boolean {
  return sources.some((nodeId) => !untrusted.has(nodeId));
}

/**
 * Drops untrusted archives' versions of a page that a trusted archive also has. Otherwise anyone could place their own
 * text and title under the URL of another archive's page.
 */
function withoutForgeries(copies: readonly Copy[], untrusted: ReadonlySet<string>): readonly Copy[] {
  if (untrusted.size === 0) return copies;
  const trustedKeys = new Set(copies.filter((copy) => isTrusted(copy, untrusted)).map(({ urlkey }) => urlkey));
  return copies.filter((copy) => isTrusted(copy, untrusted) || !trustedKeys.has(copy.urlkey));
}

function joined(a: Copy, b: Copy, untrusted: ReadonlySet<string>): Copy {
  const sources = union(a.sources, b.sources);
  if (isTrusted(a, untrusted) && !isTrusted(b, untrusted)) return { ...a, sources };
  const { urlkey, spelling, digest, host, tie } = a;
  const features = joinFeatures(a.features, b.features);
  const { newest, holders } = b.newest > a.newest ? b : a;
  const shown = joinShown(a.shown, b.shown);
  return {
    urlkey,
    spelling,
    digest,
    host,
    shown,
    features,
    sources,
    tie,
    newest,
    holders: a.newest === b.newest ? union(a.holders, b.holders) : holders,
  };
}

function joinFeatures(first: FeaturesMessage, b: FeaturesMessage): FeaturesMessage {
  // A plain peer may send no class.
  const a = first.class === undefined && b.class !== undefined ? { ...first, class: b.class } : first;
  const { proximity = b.proximity, title = b.title } = a;
  const level = Math.min(a.level, b.level) as Level;
  if (level === a.level && proximity === a.proximity && title === a.title) return a;
  return proximity === undefined || title === undefined ? { ...a, level } : { ...a, level, proximity, title };
}

/** The newest presentation, with all captures that anyone has. */
function joinShown(a: LeafPresentation | undefined, b: LeafPresentation | undefined): LeafPresentation | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return { ...(b.timestamp > a.timestamp ? b : a), captures: joinCaptures(a.captures, b.captures) };
}

/** Captures that both have count once, if both list all times. Otherwise the number is a lower bound. */
export function joinCaptures(a: LeafCaptures, b: LeafCaptures): LeafCaptures {
  const [first = ""] = [a.first, b.first].sort();
  const last = [a.last, b.last].sort().at(-1) ?? "";
  const reported = new Set([a, b].flatMap((one) => one.times ?? [one.first, one.last]));
  const count = Math.max(a.count, b.count, reported.size);
  const isAll = a.times !== undefined && b.times !== undefined;
  return { count, first, last, times: isAll ? [...reported].sort() : undefined };
}

/** The strictest level at which all indexes together have enough matching pages. */
function chooseLevel(copies: readonly Copy[]): Level {
  const enough = (level: Level): boolean =>
    new Set(copies.filter(({ features }) => features.level <= level).map(pageKeyOf)).size >= MIN_MATCHES;
  return ([0, 1] as const).find(enough) ?? 2;
}

function rank(copies: readonly Copy[], statistics: Statistics) {
  return rankHits(copies, statistics, {
    impacts: ({ features }) => features.impacts,
    factor: ({ features }) => classFactor(features.class),
    depth: ({ features }) => features.depth,
    tie: ({ tie }) => tie,
    key: (hit) => hit,
    positionFeatures: ({ features: { proximity, title } }) =>
      proximity === undefined || title === undefined ? undefined : { proximity, title },
  });
}

/** The texts of each page, best first. Of equally good ones the newest is the best, as in a single index. */
function textsByPage(copies: readonly Copy[], weights: Float64Array): ReadonlyMap<string, readonly Copy[]> {
  const scoreOf = ({ features }: Copy): number =>
    weights.length === 0 ? classFactor(features.class) : hitScore(features, weights);
  const pages = Map.groupBy(copies, pageKeyOf);
  for (const same of pages.values()) {
    same.sort((a, b) => scoreOf(b) - scoreOf(a) || compareText(b.newest, a.newest) || compareText(a.digest, b.digest));
  }
  return pages;
}

/**
 * If the best text came without title and snippet, those of another text of the page are shown until they arrive.
 *
 * @param same - all texts of the page, best first
 */
function pageOf(best: Copy, score: number, same: readonly Copy[]): MergedPage {
  const { urlkey, spelling, digest, host, features } = best;
  let { shown, sources } = best;
  for (const other of same.slice(1)) {
    sources = union(sources, other.sources);
    shown =
      shown && other.shown
        ? { ...shown, captures: joinCaptures(shown.captures, other.shown.captures) }
        : (shown ?? other.shown);
  }
  const page = { urlkey, spelling, digest, host, score, sources, shown, simhash: parseSimhash(features.simhash) };
  return shown === undefined || best.shown?.timestamp === best.newest ? page : { ...page, awaited: best.holders };
}

export function parseSimhash(simhash: string): readonly [number, number] {
  return [Number.parseInt(simhash.slice(0, 8), 16), Number.parseInt(simhash.slice(8), 16)];
}

/** Orders hits that cannot be scored together with others by the ranks that their own nodes gave them. */
function byOwnRank(leaves: readonly Leaf[]): readonly MergedPage[] {
  return leaves
    .flatMap(({ nodeId, hits }) =>
      hits.map(({ urlkey, spelling, digest, host, shown, rank: position }) => ({
        urlkey,
        spelling,
        digest,
        host,
        shown,
        simhash: [0, 0] as const,
        sources: [nodeId],
        score: 1 / (RECIPROCAL_RANK + position + 1),
      })),
    )
    .toSorted((a, b) => b.score - a.score || compareKeys(a, b) || compareText(a.sources[0] ?? "", b.sources[0] ?? ""));
}

/** If a page appears again further down, only the nodes that have it are added to the first hit. */
function withSources(ordered: readonly MergedPage[]): readonly MergedPage[] {
  const pages = new Map<string, MergedPage>();
  for (const page of ordered) {
    const known = pages.get(pageKeyOf(page));
    pages.set(pageKeyOf(page), known === undefined ? page : { ...known, sources: union(known.sources, page.sources) });
  }
  return [...pages.values()];
}

// Statistics

export interface JointStatistics extends Statistics {
  /** The numbers that one index with all these documents would have. */
  readonly isExact: boolean;
}

/** How many documents the archives have together, and how many of them contain each word. Copies count once. */
export function joinStatistics(stats: readonly StatsMessage[]): JointStatistics {
  const samples = stats.flatMap((one) => one.samples ?? []);
  const units = Math.max(0, ...stats.map((one) => one.units.length));
  const hasAllSamples =
    samples.length === stats.length && stats.every((one) => one.samples?.units.length === one.units.length);
  if (!hasAllSamples) return sumStatistics(stats, units);
  return {
    documents: countOf(joinSamples(samples.map(({ docs }) => unpackSample(docs)))),
    frequencies: Array.from({ length: units }, (_none, unit) =>
      countOf(joinSamples(samples.flatMap((one) => one.units[unit] ?? []).map(unpackSample))),
    ),
    // With a single word, its frequency changes all scores alike.
    isExact: units < 2 || stats.every(({ estimated }) => estimated !== true),
  };
}

/**
 * Adds up plain numbers when some archive sent no samples. Copies then count as often as they are held, and a word is
 * as common as the commonest of its terms.
 */
function sumStatistics(stats: readonly StatsMessage[], units: number): JointStatistics {
  const frequencies = Array.from({ length: units }, (_none, unit) => {
    const byTerm = new Map<string, number>();
    for (const { term, df } of stats.flatMap((one) => one.units[unit] ?? [])) {
      byTerm.set(term, (byTerm.get(term) ?? 0) + df);
    }
    return Math.max(0, ...byTerm.values());
  });
  return { documents: stats.reduce((sum, { docs }) => sum + docs, 0), frequencies, isExact: stats.length < 2 };
}

// Share of untrusted archives

/** Fraction of the first page that hits of a single untrusted archive may take. */
export const UNTRUSTED_SHARE = 0.4;

interface Sourced {
  /** Node ids. */
  readonly sources: readonly string[];
}

/**
 * Keeps untrusted archives from filling the first page, so that flooding the federation with pages gains nothing.
 * Returns the same hits; those over the share of their archive move to just after the first page.
 *
 * @param shown - number of hits on the first page
 */
export function limitUntrustedShare<H extends Sourced>(
  hits: readonly H[],
  untrusted: ReadonlySet<string>,
  shown: number,
): H[] {
  const max = Math.max(1, Math.floor(UNTRUSTED_SHARE * shown));
  const perArchive = new Map<string, number>();
  const first: H[] = [];
  const deferred: H[] = [];
  let at = 0;
  for (; at < hits.length && first.length < shown; at += 1) {
    const hit = hits[at];
    if (hit === undefined) break;
    const [only = "", ...others] = hit.sources;
    const isAlone = others.length === 0 && untrusted.has(only);
    const before = perArchive.get(only) ?? 0;
    if (isAlone) perArchive.set(only, before + 1);
    (isAlone && before >= max ? deferred : first).push(hit);
  }
  return [...first, ...deferred, ...hits.slice(at)];
}

// Exactness

interface MergedRanking {
  /** Responses whose hits can be ranked together. */
  readonly leaves: readonly Leaf[];
  /** The best text of each of the first pages. */
  readonly hits: readonly Copy[];
  /** Strictest level with enough hits. */
  readonly level: Level;
  readonly statistics: JointStatistics;
  /** Pages in the order of their scores. */
  readonly pages: readonly Diverse[];
}

/**
 * Whether the top hits are those that a single index with all documents would show. That is so if no match that an
 * archive omitted, and no hit without position features, could be among them.
 *
 * @param shown - number of top hits that must be certain
 */
function isExact(ranking: MergedRanking, shown: number): boolean {
  if (!ranking.statistics.isExact) return false;
  const ceiling = maxUnknownScore(ranking);
  if (ceiling === 0) return true;
  // The best hit that could be missing. It differs from all others in host and text, so nothing demotes it.
  const missing: Diverse = { host: "", score: ceiling, simhash: [0, 0] };
  const above = ranking.pages.filter(({ score }) => score > ceiling);
  const order = diversify([...above, missing, ...ranking.pages.slice(above.length)], shown);
  return order.indexOf(missing) >= shown;
}

/** Upper bound for the scores that are not known exactly; 0 when all scores are known. */
function maxUnknownScore({ leaves, hits, level, statistics }: MergedRanking): number {
  const weights = weightsOf(statistics);
  const rough = hits.map((hit) => ({ hit, score: hitScore(hit.features, weights) }));
  // In the order in which archives examine their hits, because many have the same score.
  const best = rough
    .toSorted((a, b) => b.score - a.score || a.hit.tie - b.hit.tie || compareKeys(a.hit, b.hit))
    .slice(0, RESCORED_HITS);
  const notRescored = best.filter(({ hit: { features } }) => features.title === undefined).map(({ score }) => score);
  const left = Math.max(0, ...leaves.map((leaf) => maxOmittedScore(leaf, level, weights)));
  const mayBeRescored = best.length < RESCORED_HITS || (best.at(-1)?.score ?? 0) <= left;
  return Math.max(mayBeRescored ? left * MAX_BOOST : left, ...notRescored.map((score) => score * MAX_BOOST));
}

/**
 * Upper bound for the rough scores, by the joint statistics, of the matches that an archive left out. The archive gives
 * such a bound by its own statistics. Joint statistics raise a score at most as much as they raise the weight of any
 * single word.
 */
function maxOmittedScore({ stats, levels, rest }: Leaf, level: Level, weights: Float64Array): number {
  // Matches of stricter levels than the last that was tried are never left out.
  if (stats === undefined || (levels.at(-1)?.level ?? 0) > level || rest === 0) return 0;
  if (rest === undefined) return Number.POSITIVE_INFINITY;
  const own = joinStatistics([stats]);
  const weightRatios = weightsOf(own).map((weight, unit) =>
    own.frequencies[unit] === 0 ? 0 : (weights[unit] ?? 0) / weight,
  );
  return rest * Math.max(...weightRatios);
}
