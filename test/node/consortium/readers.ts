/** Compares what readers get from an archive, on every path, with the rules of the model. Each function returns the differences. */
import { COMMON_WORD, type Consortium, SITE, urlOf } from "./consortium.ts";
import { type Holdings, isIntact } from "./holdings.ts";
import { type Audience, PAGES, type Page } from "./model.ts";
import { COLLECTIONS } from "./steps.ts";

const SEARCH = `/api/v1/search?q=${COMMON_WORD}&limit=100&collapse=none&timeout_ms=10000`;
/** Each returns many captures. */
const LISTS = [
  SEARCH,
  `/cdx/search/cdx?url=${SITE}&matchType=host`,
  ...COLLECTIONS.map((name) => `/${name}/cdx?url=${SITE}&matchType=host`),
];
/** Each is followed by the URL of a page. */
const LOOKUPS = ["/memento/2030id_/", "/timemap/link/", ...COLLECTIONS.map((name) => `/${name}/2030id_/`)];

const pagesOf = ({ files }: Consortium): readonly Page[] =>
  [...files.keys()].flatMap((file) => PAGES.map((page) => ({ file, page })));

/** The collections from which an archive may show the page. */
function sourcesOf({ model, members }: Consortium, at: number, audience: Audience, page: Page) {
  const own = COLLECTIONS.map((collection) => ({ at, collection })).filter((one) => model.shows(one, audience, page));
  if (model.restricts(at, audience, page)) return own;
  const all = [...members.keys()].flatMap((peer) => COLLECTIONS.map((collection) => ({ at: peer, collection })));
  return [...own, ...all.filter((one) => model.showsToPeer(one, at, audience, page))];
}

/**
 * Restricted pages and files that the archive serves.
 *
 * @param scope - `own`: only the archive's own restrictions, which apply at once. Those of peers may wait for a cache.
 */
export async function leaks(consortium: Consortium, at: number, scope: "own" | "all"): Promise<string[]> {
  const member = consortium.member(at);
  return forEachAudience(async (audience) => {
    const hidden = pagesOf(consortium)
      .filter((page) => sourcesOf(consortium, at, audience, page).length === 0)
      .filter((page) => scope === "all" || consortium.model.restricts(at, audience, page))
      .map(urlOf);
    const found: string[] = [];
    for (const path of LISTS) {
      const text = String((await member.call(audience, path)).body);
      found.push(...hidden.filter((url) => text.includes(url)).map((url) => `${url} in ${path}`));
    }
    const lookups = hidden.flatMap((url) => LOOKUPS.map((path) => path + url));
    for (const path of [...lookups, ...closedFiles(consortium, at, audience)]) {
      if ((await member.call(audience, path)).status === 200) found.push(path);
    }
    return found.map((what) => `archive ${at} serves the ${audience} ${what}`);
  });
}

async function forEachAudience(check: (audience: Audience) => Promise<readonly string[]>): Promise<string[]> {
  return [...(await check("public")), ...(await check("staff"))];
}

/** Download paths of the files that contain a page which the audience may not read. Staff may have files with withdrawn pages. */
function closedFiles({ model, files }: Consortium, at: number, audience: Audience): readonly string[] {
  const page = audience === "staff" ? 1 : 0;
  return COLLECTIONS.flatMap((collection) =>
    files
      .filter((_sample, file) => !model.shows({ at, collection }, audience, { file, page }))
      .map(({ sha256 }) => `/api/v1/collections/${collection}/warcs/${sha256}/content`),
  );
}

interface SearchResult {
  readonly total: number;
  readonly totalIsLowerBound: boolean;
  readonly hits: readonly { readonly url: string }[];
}

/** Wrong once the archives have settled: a page that is held and allowed is not found or not shown, or a count is false. */
export async function unsettledResults(
  consortium: Consortium,
  at: number,
  all: readonly Holdings[],
): Promise<string[]> {
  return forEachAudience(async (audience) => {
    const result = await consortium.member(at).json<SearchResult>(audience, SEARCH);
    const urls = new Set(result.hits.map(({ url }) => url));
    // A closed collection that still has the copy hides those of the peers too.
    const mayRestrict = ({ file }: Page) =>
      audience === "public" &&
      consortium.model.of(at).news.access !== "Public" &&
      all[at]?.news.has(file) === true &&
      consortium.model.followsSource({ at, collection: "news", file });
    const isHeld = (page: Page) =>
      sourcesOf(consortium, at, audience, page)
        .map((source) => ({ ...source, file: page.file }))
        .some((place) => isIntact(all, place) && !consortium.model.followsSource(place) && !mayRestrict(page));
    const lacking = pagesOf(consortium)
      .filter(isHeld)
      .map(urlOf)
      .filter((url) => !urls.has(url));
    return [
      ...lacking.map((url) => `archive ${at}: the ${audience} does not find ${url}`),
      ...(isCountTrue(result, urls.size)
        ? []
        : [`archive ${at}: the ${audience} is told ${result.total} pages, and finds ${urls.size}`]),
    ];
  });
}

function isCountTrue({ total, totalIsLowerBound }: SearchResult, pages: number): boolean {
  return totalIsLowerBound ? total <= pages : total === pages;
}
