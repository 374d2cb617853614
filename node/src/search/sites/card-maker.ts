/**
 * Makes the card of a site from its counts and its best pages. Its front page is the one to which its root leads, or else the
 * best of its main pages.
 */
import { surt } from "../../archive/captures/surt.ts";
import { contentKeyOf, frontPageOf } from "./front-page.ts";
import { type CountingRules, goodUntilOf, TIER, tierOf } from "./page-share.ts";
import type { PageStart } from "./page-starts.ts";
import type { PageStore, PlacedPage, SiteCounts } from "./page-store.ts";
import {
  type CountedPage,
  countedAmong,
  isShownIn,
  isStartOf,
  type KeptCapture,
  pageOf,
  versionsOf,
} from "./page-tally.ts";
import { followRoot } from "./root-redirects.ts";
import type { SiteCard } from "./site-card.ts";
import { hasRecord, type KeyedSite, siteOf } from "./site-layout.ts";

const MAIN_PAGES = 12;
/** The target of a redirect is one page with its frames. A host with more pages was crawled for its own sake. */
const MAX_DETOUR_PAGES = 9;

interface CardSource {
  readonly rules: CountingRules;
  readonly pages: PageStore;
  /** Gives `undefined` for a capture that cannot be read. */
  readonly read: (capture: KeptCapture) => Promise<PageStart | undefined>;
}

/** @param known - the stored card, which saves reading the same pages again */
export async function makeCard(
  site: KeyedSite,
  known: SiteCard | undefined,
  source: CardSource,
): Promise<SiteCard | undefined> {
  const { rules, pages } = source;
  const id = { collection: rules.scope.name, site: site.key };
  const [ranked, first, last] = [
    rankedFor(site, pages.ranked(id, MAIN_PAGES)),
    pages.end(id, "first"),
    pages.end(id, "last"),
  ];
  if (ranked[0] === undefined || first === undefined || last === undefined) return undefined;
  const counts = pages.countsOf(id);
  const tier = tierOf(ranked[0].value);
  const isDoubtful = tier >= TIER.page;
  const until = isDoubtful ? Number.POSITIVE_INFINITY : goodUntilOf(site);
  // An embargo may have ended since the pages were counted, but the card's period must cover all its pages.
  const isCounted = ({ kind, time }: KeptCapture): boolean => time <= until && (kind === null || time <= last.time);
  const capturesAt = (urlkey: string) =>
    pages.capturesAt(id.collection, urlkey).filter((one) => isCounted(one) && isShownIn(rules.scope, one));
  const best = bestAmong(ranked, tier).flatMap(
    (page) => unchanged(page, known) ?? pageOf(countedAmong(capturesAt(page.urlkey))) ?? [],
  );

  const { read, refreshOf, refreshes } = pageReader(known, source.read);
  const { path } = site.laidOut ?? {};
  const isInSite = (url: string): boolean => siteOf(rules.layout, { urlkey: surt(url), url }).key === site.key;
  const home = await followRoot(startsOf(site, best), { isInSite, capturesAt, refreshOf });
  const others = best.filter(({ latest }) => latest.urlkey !== home?.latest.urlkey);
  const mainPages = [...(home === undefined ? [] : [home]), ...others].slice(0, MAIN_PAGES);
  const candidates = {
    mainPages,
    pages: isDoubtful ? counts.pages : counts.good.pages,
    hasHome: home !== undefined,
    isPrefix: path !== undefined,
  };
  const frontPage = await frontPageOf(candidates, known?.frontPage, read);
  const front = mainPages[frontPage.at]?.latest;
  const host = URL.parse(front?.url ?? "")?.host;
  if (front === undefined || host === undefined) return undefined;

  const versions = isDoubtful ? [] : versionsOf(countedAmong(capturesAt(front.urlkey)));
  return {
    host,
    ...(path && { path }),
    ...totalsOf(site, counts, { isDoubtful, since: first.time }),
    first,
    last,
    front,
    frontPage,
    versions: versions.map(({ url, time, file }) => ({ url, time, file })),
    mainPages: isDoubtful ? [] : mainPages,
    refreshes: [...refreshes],
  };
}

const isOfDocuments = (tier: number): boolean => tier === TIER.goodDocument || tier === TIER.document;

const rankedFor = (site: KeyedSite, ranked: readonly PlacedPage[]): readonly PlacedPage[] =>
  hasRecord(site) ? ranked : ranked.filter(({ value }) => !isOfDocuments(tierOf(value)));

function bestAmong(ranked: readonly PlacedPage[], tier: number): readonly PlacedPage[] {
  const best = ranked.filter(({ value }) => tierOf(value) === tier);
  return isOfDocuments(tier) ? best.slice(0, 1) : best;
}

/** The key of the site's root, then those that stand for it. */
function startsOf({ key, laidOut }: KeyedSite, best: readonly CountedPage[]): readonly string[] {
  const root = laidOut?.path === undefined ? `${key}/` : surt(`http://${laidOut.host}${laidOut.path}`);
  return [root, ...best.map(({ latest }) => latest.urlkey).filter((one) => one !== root && isStartOf(root, one))];
}

function totalsOf(
  { laidOut }: KeyedSite,
  { pages, captures, good, years }: SiteCounts,
  { isDoubtful, since }: { readonly isDoubtful: boolean; readonly since: number },
): Pick<SiteCard, "pages" | "captures" | "years" | "frontState" | "isDetour"> {
  const isDetour = since >= Number(laidOut?.detourSince ?? Number.POSITIVE_INFINITY) && pages <= MAX_DETOUR_PAGES;
  return {
    pages,
    captures,
    years: Object.entries(years).map(([year, ofYear]) => ({ year: Number(year), captures: ofYear })),
    ...(good.captures < captures && { frontState: isDoubtful ? "doubtful" : "kept" }),
    ...(isDetour && { isDetour }),
  };
}

function unchanged({ file, id, captures }: PlacedPage, known: SiteCard | undefined): CountedPage | undefined {
  return known?.mainPages.find(
    ({ latest, ...page }) => latest.file === file && latest.id === id && page.captures === captures,
  );
}

/** Reads each page at most once, and none whose target the stored card has. */
function pageReader(known: SiteCard | undefined, readAnew: CardSource["read"]) {
  const starts = new Map<number, PageStart | undefined>();
  const read = async (page: KeptCapture): Promise<PageStart | undefined> => {
    if (!starts.has(page.id)) starts.set(page.id, await readAnew(page));
    return starts.get(page.id);
  };
  const refreshes = new Map<string, string>();
  const knownRefreshes = new Map(known?.refreshes);
  const refreshOf = async (page: KeptCapture): Promise<string> => {
    const content = contentKeyOf(page);
    const start = knownRefreshes.has(content) ? { target: knownRefreshes.get(content) } : await read(page);
    if (start !== undefined) refreshes.set(content, start.target ?? "");
    return start?.target ?? "";
  };
  return { read, refreshOf, refreshes };
}
