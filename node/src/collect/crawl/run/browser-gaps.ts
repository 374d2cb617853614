/** What the browser did not get for a page: it is fetched later, or reported. Pure. */
import type { LoadedResource } from "../../browser/page-recorder.ts";
import type { Target } from "../frontier/targets.ts";
import type { Omission } from "../report/omissions.ts";

/** Scripts can invent any number of URLs. */
const MAX_POSTPONED = 1_000;
const MAX_URL_CHARS = 2_048;

export function gapsIn(
  loaded: readonly LoadedResource[],
  { depth, level, source }: Target,
): { readonly links: readonly Target[]; readonly omissions: readonly Omission[] } {
  const complete = new Set(loaded.flatMap(({ url, gap }) => (gap === undefined ? url : [])));
  const gaps = loaded.flatMap(({ url, gap }) => (gap === undefined || complete.has(url) ? [] : { url, gap }));
  const postponed = gaps.flatMap(({ url, gap }) => (gap === "postponed" && url.length <= MAX_URL_CHARS ? url : []));
  const later = new Set([...new Set(postponed)].slice(0, MAX_POSTPONED));
  return {
    links: [...later].map((url) => ({ url, depth, level: level + 1, hops: 0, source })),
    omissions: gaps
      .filter(({ url }) => !later.has(url))
      .map(({ url, gap }) => ({
        kind: gap === "truncated" ? gap : "rate-limited",
        links: 0,
        url: url.slice(0, MAX_URL_CHARS),
      })),
  };
}
