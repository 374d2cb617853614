/** Decides what the captures of one address add to their site under the current restrictions. Pure. */
import { crc32 } from "node:zlib";
import type { AccessScope } from "../../archive/catalog/access.ts";
import { type CountedPage, countedAmong, isShownIn, type KeptCapture, pageOf, rankOf } from "./page-tally.ts";
import { type KeyedSite, type SiteLayout, siteOf } from "./site-layout.ts";

export interface CountingRules {
  readonly scope: AccessScope;
  readonly layout: SiteLayout;
}

/** The orders in which the pages of a site are kept. By time, a page has its first and its last capture. */
export const AXIS = { rank: 0, time: 1 } as const;

/** A page's place in one order, with the capture that puts it there. `captures` is 0 by time. */
export type Place = readonly [axis: number, value: number, file: number, capture: number, captures: number];

/** A tuple, because one is stored for each page. */
export type Share = readonly [
  /** What follows the host in the key of its site. */
  prefix: string,
  /** Differs if other captures are visible. */
  checksum: number,
  /** The captures that show the site: those up to `goodUntil`. */
  good: number,
  years: readonly (readonly [year: number, captures: number])[],
  places: readonly Place[],
];

/**
 * A site's main pages are all of the best tier that it has. A PDF file stands only for a site with a record. It is ranked on an
 * ordinary host too, after all pages, so that a first record changes no share.
 */
export const TIER = { goodPage: 0, goodDocument: 1, page: 2, document: 3 } as const;
const TIER_SIZE = 1e14;

export const tierOf = (rank: number): number => Math.abs(Math.round(rank / TIER_SIZE));

/** Later captures may show something other than the site. */
export const goodUntilOf = ({ laidOut }: KeyedSite): number => Number(laidOut?.goodUntil ?? Number.MAX_SAFE_INTEGER);

export interface Evaluation {
  readonly share: Share;
  /** The time of the first capture that rules hide, and that of the first one under embargo. */
  readonly hidden: number | null;
  readonly embargoed: number | null;
}

/** @param captures - of one key, oldest first */
export function evaluate(captures: readonly KeptCapture[], { scope, layout }: CountingRules): Evaluation {
  const { shown = [], others = [] } = Object.groupBy(captures, (one) => (isShownIn(scope, one) ? "shown" : "others"));
  const cutoff = Number(scope.cutoff ?? Number.POSITIVE_INFINITY);
  const site = shown[0] === undefined ? { key: "" } : siteOf(layout, shown[0]);
  const counted = countedAmong(shown);
  const good = counted.filter(({ time }) => time <= goodUntilOf(site));
  const years = Map.groupBy(counted, ({ time }) => Math.floor(time / 1e10));
  const ends = [counted[0], counted.at(-1)].filter((one, at) => at === 0 || one?.time !== counted[0]?.time);
  const share: Share = [
    site.key.replace(/^[^)]*\)/, ""),
    crc32(shown.map(({ file, id }) => `${file} ${id}`).join()),
    good.length,
    Array.from(years, ([year, { length }]) => [year, length]),
    [
      ...rankPlace(site, pageOf(good), pageOf(counted)),
      ...ends.flatMap((one): Place[] => (one === undefined ? [] : [[AXIS.time, one.time, one.file, one.id, 0]])),
    ],
  ];
  return {
    share,
    hidden: others.find(({ time }) => time <= cutoff)?.time ?? null,
    embargoed: others.find(({ time }) => time > cutoff)?.time ?? null,
  };
}

function rankPlace(site: KeyedSite, good: CountedPage | undefined, all: CountedPage | undefined): readonly Place[] {
  const tiers = [
    [TIER.goodPage, good, "html"],
    [TIER.goodDocument, good, "pdf"],
    [TIER.page, all, "html"],
    [TIER.document, all, "pdf"],
  ] as const;
  for (const [tier, page, kind] of tiers) {
    if (page?.latest.kind !== kind || (kind === "pdf" && site.laidOut?.lacksRecord === true)) continue;
    return [[AXIS.rank, tier * TIER_SIZE + rankOf(page), page.latest.file, page.latest.id, page.captures]];
  }
  return [];
}
