/** The page of search results: hits, filters and coverage. Pure. */

import type { ArchiveReport, FederatedHit, FederatedResponse } from "../../../archive/services/search-services.ts";
import type { MatchingSite } from "../../../archive/services/site-list.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { omittedArchives } from "../../../model/search/omitted-archives.ts";
import { MAX_PAGED_HITS } from "../../../model/search/search-results.ts";
import type { Narrow } from "../../../search/syntax/narrowed-query.ts";
import type { UnderstoodQuery } from "../../../search/syntax/understood-query.ts";
import { errorNotice, joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, markedText } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { missingNotice } from "../../../web/ui/missing-archives.ts";
import { calendarPath, pagePath, type SearchLink, searchPath } from "../../../web/ui/paths.ts";
import { fileLink, type TaggedFile } from "../../curate/tags/pages.ts";
import { searchExports } from "../exports/export-items.ts";
import { missingSitesNotice, siteMatches } from "../site-list/match-items.ts";
import { feedOf, watchLink } from "../watches/watch-items.ts";
import type { AddressCaptures } from "./address-captures.ts";
import {
  activeFilters,
  facetLinks,
  filterNames,
  firstPagePath,
  foundName,
  type Names,
  sortLinks,
  TEXTS,
} from "./filter-items.ts";
import { omissionNote, partlyIndexedNote } from "./omissions/omission-items.ts";
import { spanOf, timeline } from "./timeline.ts";
import { type CountedYears, yearChart } from "./year-chart-items.ts";

/** Hits per page. */
export const HITS = 20;

export interface SearchPage extends Names, AddressCaptures {
  readonly link: SearchLink;
  /** The same search in this archive. Absent if it names a collection that only peers have. */
  readonly watched: SearchLink | undefined;
  /** Absent for an invalid query; `refusal` then gives the reason. */
  readonly answer: FederatedResponse | undefined;
  readonly refusal?: string | undefined;
  /** As typed, if the query is the filter for the beginning of an address. */
  readonly prefix?: string | undefined;
  readonly sites?: readonly MatchingSite[];
  readonly sitesIncomplete?: boolean;
  /** For a query that is a single tag. */
  readonly files: readonly TaggedFile[];
  /** Number of further files with that tag. */
  readonly moreFiles: number;
  /** The query in its plain spelling, which shows its filters as they were applied. */
  readonly understood: UnderstoodQuery;
  /** Writes the queries behind counts. Absent for an invalid query. */
  readonly narrow: Narrow | undefined;
  /** Rows that the reader may export; absent: all. */
  readonly exportRows: number | undefined;
  /** When this archive captured each hit; empty for hits that only others have. */
  readonly captured: readonly (readonly string[])[];
  /** This archive's id. */
  readonly self: string;
  readonly years: CountedYears;
}

export function searchPage(page: SearchPage, language: Language): string {
  const t = TEXTS[language];
  const { link, answer, refusal, addresses, files } = page;
  const hasResults = answer !== undefined && (answer.hits.length > 0 || addresses.length + files.length === 0);
  const main = html`<h1 class="unseen">${t.heading(link.q)}</h1>
${addresses.length > 0 ? addressBox(page, language) : undefined}${missingNotice(page, language)}${prefixNotice(page, language)}
${files.length > 0 ? fileBox(page, language) : undefined}
${page.sites && siteMatches(page.sites, language)}${page.sitesIncomplete ? missingSitesNotice(language) : undefined}${errorNotice(refusal === undefined ? undefined : t.invalid(inEnglish(refusal)))}
${hasResults ? results(page, answer, language) : undefined}
${refusal === undefined && !hasResults ? html`<p class="facts">${page.watched && watchLink(page.watched, language)}</p>` : undefined}`;
  return pageOf({
    language,
    title: link.q,
    main,
    query: link.q,
    collections: link.collection,
    feed: page.watched && feedOf(page.watched, language),
  });
}

function addressBox({ addresses, nameOf }: SearchPage, language: Language): Html {
  const t = TEXTS[language];
  const { date } = FORMATS[language];
  const rows = addresses.map(
    ({ collection, url, timestamp, holders }) => html`<li><a href="${pagePath(collection, timestamp, url)}">${url}</a>
<span class="facts">${holders === undefined ? t.lastCaptured(nameOf(collection), date(timestamp)) : t.heldBy(html`<bdi>${holders.join(", ")}</bdi>`)} · <a href="${calendarPath(collection, url)}">${t.allCaptures}</a></span></li>`,
  );
  return html`<section class="box" aria-labelledby="held"><h2 id="held">${t.urlFound}</h2><ul class="plain">${rows}</ul></section>`;
}

function prefixNotice({ prefix, link }: SearchPage, language: Language): Html | undefined {
  if (prefix === undefined) return undefined;
  const t = TEXTS[language];
  return html`<p class="notice">${t.prefix(link.q)} <a href="${calendarPath(ALL_ARCHIVES, prefix)}" rel="nofollow">${t.listPrefix}</a></p>`;
}

function fileBox({ files, moreFiles, nameOf }: SearchPage, language: Language): Html {
  const t = TEXTS[language];
  const rows = files.map(
    (file) =>
      html`<li>${fileLink(file, language)} <span class="facts">${t.inCollection(nameOf(file.collection))}</span></li>`,
  );
  return html`<section class="box" aria-labelledby="files"><h2 id="files">${t.taggedFiles}</h2><ul class="plain">${rows}</ul>${moreFiles > 0 ? html`<p class="facts">${t.moreFiles(moreFiles)}</p>` : undefined}</section>`;
}

function results(page: SearchPage, response: FederatedResponse, language: Language): Html {
  const { link, narrow } = page;
  const understood = { ...link, q: page.understood.text };
  const span = spanOf(page.captured.flat());
  const hits = response.hits.map((hit, at) => hitItem(hit, page, timelineOf(page.captured[at] ?? [], span), language));
  const hasTimelines = page.captured.some((times) => times.length > 1);
  // An order by date needs all words, so the reader must be able to leave it when nothing is found.
  const isSortable = response.total > 1 || (link.sort ?? "relevance") !== "relevance";
  return html`<div class="results">
<div class="results-head">
<div class="results-bar">${summary(page, response, language)}${isSortable ? sortLinks(link, language) : undefined}</div>
${reading(page, language)}${unsupported(page, response, language)}${inexact(page, response, language)}${withoutOwn(link, response, language)}${switchedOff(page, response, language)}${withoutIndex(page, response, language)}${stillIndexing(page, response, language)}${opening(response, language)}${unsorted(link, response, language)}${activeFilters(understood, page.understood.filters, filterNames(response, page), language)}
${narrow && yearChart(understood, narrow, page.years, language)}
<p class="facts results-notes">${page.watched && watchLink(page.watched, language)}${hasTimelines ? html`<span>${TEXTS[language].timelines}</span>` : undefined}</p>
</div>
${narrow && facetLinks(understood, narrow, response, page, language)}
<div class="results-list">
${suggestion(link, response, language)}
${response.hits.length === 0 ? noResults(link, response, language) : html`<ol class="hits" start="${(link.offset ?? 0) + 1}">${hits}</ol>`}
${(link.offset ?? 0) + hits.length + similarPages(response) >= response.total ? partlyIndexedNote(response, page.nameOf, language) : undefined}
${paging(page, response, language)}${downloads(page, response, language)}
</div>
</div>`;
}

function reading({ understood }: SearchPage, language: Language): Html | undefined {
  const t = TEXTS[language];
  const { text, isAmbiguous, unusedWildcards, unusedSyntax } = understood;
  const notes = [
    ...(isAmbiguous ? [t.readAs(text)] : []),
    ...(unusedWildcards.length === 0 ? [] : [t.noWildcard(unusedWildcards.join(", "))]),
    ...(unusedSyntax.length === 0 ? [] : [t.noSyntax(unusedSyntax.join(", "))]),
  ];
  return notes.length === 0 ? undefined : html`<p class="notice">${joined(notes, " ")}</p>`;
}

function unsupported(page: SearchPage, { peers }: FederatedResponse, language: Language): Html | undefined {
  const names = peers.filter(({ status }) => status === "unsupported").map(({ node_id }) => archiveName(node_id, page));
  if (names.length === 0) return undefined;
  return html`<p class="notice">${TEXTS[language].unsupported(joined(names, ", "))}</p>`;
}

function inexact(page: SearchPage, { coverage, peers }: FederatedResponse, language: Language): Html | undefined {
  const t = TEXTS[language];
  const names = [coverage.local, ...peers]
    .filter((archive) => archive.inexact === true)
    .map(({ node_id }) => (node_id === page.self ? t.self : archiveName(node_id, page)));
  return names.length === 0 ? undefined : html`<p class="notice">${t.inexact(joined(names, ", "))}</p>`;
}

const similarPages = ({ hits }: FederatedResponse): number => hits.reduce((sum, { similar = 0 }) => sum + similar, 0);

function unsorted(
  { sort = "relevance" }: SearchLink,
  { peers, hits }: FederatedResponse,
  language: Language,
): Html | undefined {
  if (sort === "relevance") return undefined;
  const t = TEXTS[language];
  const times = (sort === "oldest" ? hits : hits.toReversed()).map(({ timestamp }) => timestamp);
  const notes = [
    peers.some(({ status }) => status === "partial") && t.partlySorted,
    times.join() !== times.toSorted().join() && t.heldBack,
  ].filter(Boolean);
  return notes.length === 0 ? undefined : html`<p class="notice">${notes.join(" ")}</p>`;
}

/** Without any hits, `noResults` says so. */
function withoutOwn(link: SearchLink, { coverage, hits }: FederatedResponse, language: Language): Html | undefined {
  if (hits.length === 0 || coverage.local.status !== "timeout") return undefined;
  const t = TEXTS[language];
  return html`<p class="notice">${t.ownTimedOut} <a href="${searchPath(link)}">${t.retry}</a></p>`;
}

function switchedOff({ nameOf }: Names, { withoutFullText }: FederatedResponse, language: Language): Html | undefined {
  if (withoutFullText === undefined) return undefined;
  return html`<p class="notice">${TEXTS[language].withoutFullText(FORMATS[language].list(withoutFullText.map(nameOf)))}</p>`;
}

function withoutIndex({ nameOf }: Names, { unindexed }: FederatedResponse, language: Language): Html | undefined {
  if (unindexed === undefined) return undefined;
  const t = TEXTS[language];
  const titles = unindexed.map(({ local, title }) => (local === undefined ? title : nameOf(local)));
  return html`<p class="notice">${titles.length === 0 ? t.unindexedUnlisted : t.unindexed(FORMATS[language].list(titles))}</p>`;
}

function stillIndexing({ nameOf }: Names, { indexing }: FederatedResponse, language: Language): Html | undefined {
  if (indexing === undefined) return undefined;
  return html`<p class="notice">${TEXTS[language].indexing(FORMATS[language].list(indexing.map(nameOf)))}</p>`;
}

function opening({ isOpening }: FederatedResponse, language: Language): Html | undefined {
  return isOpening === true ? html`<p class="notice">${TEXTS[language].opening}</p>` : undefined;
}

function suggestion(link: SearchLink, { suggestion: q }: FederatedResponse, language: Language): Html | undefined {
  if (q === undefined) return undefined;
  const path = firstPagePath({ ...link, q });
  return html`<p>${TEXTS[language].suggestion(html`<a href="${path}">${q}</a>`)}</p>`;
}

function timelineOf(captured: readonly string[], span: ReturnType<typeof spanOf>): Html | undefined {
  return captured.length > 1 ? timeline(captured, span) : undefined;
}

function noResults(link: SearchLink, { coverage, peers }: FederatedResponse, language: Language): Html {
  const t = TEXTS[language];
  const { offset = 0 } = link;
  const unfinished = [coverage.local, ...peers].filter(({ status }) => !CONCLUSIVE.has(status));
  if (unfinished.length > 0) {
    const isLate = unfinished.some(({ status }) => status === "timeout");
    return html`<div class="empty"><p>${isLate ? t.timedOut : t.notAllSearched}</p><p><a class="button" href="${searchPath(link)}">${t.retry}</a></p></div>`;
  }
  if (offset > 0) return html`<p class="empty">${t.noMore}</p>`;
  return html`<div class="empty"><p>${t.nothing}</p><p>${t.tips}</p></div>`;
}

/** The number of results and the coverage in one line, which expands into a list of the archives. */
function summary(page: SearchPage, response: FederatedResponse, language: Language): Html {
  const { link } = page;
  const archives = [response.coverage.local, ...response.peers];
  const rows = archives.map((archive) => archiveRow(archive, page, language));
  return html`<details class="asked"><summary><strong>${totalOf(response, language)}</strong> · ${coverageOf(link, response, language)}</summary>
${response.notice === undefined ? undefined : html`<p>${inEnglish(capital(response.notice))}.</p>`}
<ul>${rows}</ul></details>`;
}

function totalOf(response: FederatedResponse, language: Language): string {
  const t = TEXTS[language];
  const { total, totalIsLowerBound, totalEstimate = total, coverage } = response;
  if (total === 0 && !RESPONDED.has(coverage.local.status)) return t.unfinished;
  if (totalEstimate > total) return t.about(t.pages(totalEstimate));
  return totalIsLowerBound && total > 0 ? t.atLeast(t.pages(total)) : t.pages(total);
}

/** With any other status, an archive may have matching pages although it sent none. */
const CONCLUSIVE: ReadonlySet<string> = new Set(["ok", "not_needed", "covered"]);
const RESPONDED: ReadonlySet<string> = new Set(["ok", "partial", "not_needed", "covered"]);

function coverageOf(
  { scope }: SearchLink,
  { peers, coverage, notice, withoutFullText }: FederatedResponse,
  language: Language,
): string {
  const t = TEXTS[language];
  const { list } = FORMATS[language];
  if (scope === "local") return t.localOnly;
  const failed = peers.filter(({ status }) => !RESPONDED.has(status)).length;
  const others = peers.length - failed;
  const own = RESPONDED.has(coverage.local.status);
  const searched = [own ? t.self : "", others > 0 ? t.otherArchives(others) : ""].filter(Boolean);
  const missing = [own ? "" : t.self, failed > 0 ? t.archives(failed) : ""].filter(Boolean);
  const covered = searched.length === 0 ? t.nothingSearched : t.searched(list(searched));
  if (missing.length > 0) return `${covered}; ${t.missing(list(missing))}`;
  return (notice ?? withoutFullText) === undefined ? covered : `${covered}; ${t.incomplete}`;
}

function archiveRow(
  { node_id, status, documents, reason, used }: ArchiveReport,
  page: SearchPage,
  language: Language,
): Html {
  const t = TEXTS[language];
  const size = documents === undefined ? undefined : t.indexed(t.pages(documents));
  const isExplained = reason === undefined || status === "covered";
  const outcome = isExplained
    ? joined([status === "ok" || documents === 0 ? t.resultsHere(used) : t.covered, size], ", ")
    : inEnglish(reason);
  return html`<li class="${RESPONDED.has(status) ? "well" : "away"}">${node_id === page.self ? t.selfLabel : archiveName(node_id, page)}: ${outcome}${coveredCollections(node_id, page, language)}</li>`;
}

/** The number of an archive's collections, grouped by the archives that answered for them. */
function coveredCollections(nodeId: string, page: SearchPage, language: Language): readonly Html[] {
  const t = TEXTS[language];
  const own = page.answer?.coverage.collections?.filter(({ node_id }) => node_id === nodeId) ?? [];
  return Array.from(Map.groupBy(own, ({ answered_by }) => answered_by.join()).values(), (same) => {
    const count = t.collections(same.length);
    const others = same[0]?.answered_by.filter((one) => one !== nodeId) ?? [];
    const archives = others.map((one) => (one === page.self ? t.self : archiveName(one, page)));
    const text = others.length === 0 ? t.searchedCollections(count) : t.searchedCopies(count, joined(archives, ", "));
    return html`<br><span class="facts">${text}</span>`;
  });
}

function archiveName(nodeId: string, { peerName }: SearchPage): Html {
  return html`<bdi title="${nodeId}">${peerName(nodeId)}</bdi>`;
}

function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function hitItem(hit: FederatedHit, page: SearchPage, times: Html | undefined, language: Language): Html {
  const t = TEXTS[language];
  const isHere = hit.isInMirror === true || hit.sources.includes(page.self);
  // Captures that only peers hold are replayed through the view of all archives.
  const { collection, timestamp, url } = isHere ? (hit.here ?? hit) : { ...hit, collection: ALL_ARCHIVES };
  const title = hit.title.trim() === "" ? hit.url : hit.title;
  const name = collection === ALL_ARCHIVES ? hit.foundIn && foundName(hit.foundIn, page) : page.nameOf(collection);
  const facts = [
    html`<strong>${FORMATS[language].date(hit.timestamp)}</strong>`,
    // The calendar also has the captures without text, such as redirects and errors, so the count is not its link.
    capturesOf(hit, language),
    hit.isOutOfReach ? undefined : html`<a href="${calendarPath(collection, url)}">${t.allCaptures}</a>`,
    name && t.inCollection(name),
    holdersOf(hit, page, language),
    hit.isOutOfReach ? t.outOfReach : undefined,
    omissionNote(hit.omission, language),
    hit.similar === undefined
      ? undefined
      : html`<a href="${searchPath({ ...page.link, collapse: "none" })}" rel="nofollow">${t.similar(hit.similar)}</a>`,
  ];
  return html`<li>
<h2>${hit.isOutOfReach ? title : html`<a href="${pagePath(collection, timestamp, url)}">${title}</a>`}</h2>
<p class="address">${readable(hit.url)}</p>
<p class="snippet">${markedText(hit.snippet)}</p>
<p class="facts"><span>${joined(facts)}</span>${times}</p>
</li>`;
}

function capturesOf({ captures }: FederatedHit, language: Language): string {
  const t = TEXTS[language];
  const first = captures.first.slice(0, 4);
  const last = captures.last.slice(0, 4);
  return first === last ? t.captures(captures.count) : `${t.captures(captures.count)}, ${t.years(first, last)}`;
}

function holdersOf({ sources }: FederatedHit, page: SearchPage, language: Language): Html | undefined {
  const { self } = page;
  const t = TEXTS[language];
  const others = sources.filter((source) => source !== self).map((source) => archiveName(source, page));
  if (others.length === 0) return undefined;
  return (sources.includes(self) ? t.alsoHeldBy : t.heldBy)(joined(others, ", "));
}

/** Without the scheme, and percent-decoded. */
function readable(url: string): string {
  const bare = url.replace(/^https?:\/\//, "").replace(/^([^/]+)\/$/, "$1");
  try {
    return decodeURI(bare);
  } catch {
    return bare;
  }
}

/** An export sorts at most 50,000 versions of pages. With more pages than this, its link asks for no order. */
const SORTED_EXPORT_PAGES = 5_000;

function downloads(
  { link, exportRows, peerName }: SearchPage,
  response: FederatedResponse,
  language: Language,
): Html | undefined {
  const { hits, total, totalEstimate = total } = response;
  if (hits.length === 0) return undefined;
  const t = TEXTS[language];
  const { number } = FORMATS[language];
  const exported: SearchLink = totalEstimate > SORTED_EXPORT_PAGES ? { ...link, sort: "relevance" } : link;
  const hasAll = exportRows === undefined;
  const path = (suffix: string, of = link): string => firstPagePath(of).replace("/search?", `/search.${suffix}?`);
  return html`<div class="results-downloads"><p class="facts">${t.downloads(path("csv", hasAll ? exported : link), path("warc.gz"))}</p>
${totalEstimate > MAX_PAGED_HITS ? html`<p class="facts">${t[hasAll ? "limitOfExporters" : "limit"](number(MAX_PAGED_HITS))}</p>` : undefined}
${searchExports(exported, exportRows, omittedArchives(response, peerName), language)}</div>`;
}

function paging({ link }: SearchPage, response: FederatedResponse, language: Language): Html | undefined {
  const t = TEXTS[language];
  const { number } = FORMATS[language];
  const { hits } = response;
  const offset = link.offset ?? 0;
  const next = { ...link, snapshot: response.snapshot, offset: offset + HITS };
  const shown = hits.reduce((sum, { similar = 0 }) => sum + 1 + similar, 0);
  const isMore = hasMore(response, next.offset, shown);
  const isBeyond = next.offset + HITS > MAX_PAGED_HITS;
  const earlier = offset === 0 ? undefined : searchPath({ ...link, offset: Math.max(0, offset - HITS) });
  if (earlier === undefined && !isMore) return undefined;
  return html`<nav class="paging" aria-label="${t.paging}">
${earlier === undefined ? undefined : html`<a rel="prev" href="${earlier}">← ${t.previous}</a>`}
${shown === 0 ? undefined : html`<span class="facts">${t.range(number(offset + 1), number(offset + shown))}</span>`}
${isMore && !isBeyond ? html`<a rel="next" href="${searchPath(next)}">${t.next} →</a>` : undefined}
</nav>${isMore && isBeyond ? html`<p class="facts">${t.lastPage(number(MAX_PAGED_HITS))}</p>` : undefined}`;
}

/** An estimate may be too low, so a full page then always leads on. */
function hasMore({ total, totalEstimate }: FederatedResponse, nextOffset: number, shown: number): boolean {
  if (shown === 0) return false;
  return totalEstimate === undefined ? total > nextOffset : totalEstimate > nextOffset || shown === HITS;
}
