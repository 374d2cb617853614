/** `GET /search`: full-text results from the archive and its peers, and this archive's captures of a URL. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { FederatedResponse } from "../../../archive/archive.ts";
import type { Caller } from "../../../archive/caller.ts";
import type { Reader, Search } from "../../../archive/reader.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { allCaptures } from "../../../model/captures/listed-captures.ts";
import { narrowerOf } from "../../../search/syntax/narrowed-query.ts";
import { understoodQuery } from "../../../search/syntax/understood-query.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { PUBLIC_SEARCH } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { SearchQuery, searchKnown, searchOf } from "../../../web/requests/search-request.ts";
import { shownNamesOf } from "../../../web/requests/shown-names.ts";
import { toProblem } from "../../../web/responses/error-mapping.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { taggedFiles } from "../../curate/tags/tagged-files.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { rowLimitOf } from "../exports/row-limit.ts";
import { addressCaptures } from "./address-captures.ts";
import { matchingSites } from "./matching-sites.ts";
import { HITS, type SearchPage, searchPage } from "./pages.ts";
import { filterOfPrefix } from "./typed-address.ts";
import type { CountedYears } from "./year-chart-items.ts";
import { withoutYears, yearsIn } from "./year-filter-items.ts";

/** An empty field is not an error, and external links may have additional parameters. */
const Query = Type.Object({ ...SearchQuery.properties, q: Type.String({ maxLength: 1024, default: "" }) });
/** A timeline of this width can show at most one capture per month. */
const MONTH_DIGITS = "6";
const TICKS = "1000";
const SINGLE_TAG = /^tag:(?:"([^"]+)"|([^\s"]+))$/i;
const LISTED_FILES = 100;

export const searchPageRoutes: FastifyPluginAsyncTypebox<ConsoleRoutesOptions> = async (app, options) => {
  app.get("/search", pageRoute({ ...PUBLIC_SEARCH, ...COSTLY }, { querystring: Query }), async (request, reply) => {
    const filter = filterOfPrefix(request.query.q);
    const { collection, ...asked } = { ...request.query, q: filter ?? request.query.q };
    if (asked.q.trim() === "") return reply.redirect("/");
    const signal = deadlineSignal(request, options.deadlineMs);
    const reader = options.readerFor(options.callerOf(request));
    const searchQuery = searchOf({ ...request.query, q: asked.q, limit: HITS }, reader, request.id);
    const understood = understoodQuery(asked.q);
    const [found, allYears, ofAddress, tagged, sites] = await Promise.all([
      runSearch(searchQuery, signal),
      unfilteredYears(searchQuery, understood.text, signal),
      addressCaptures(searchQuery, reader, signal),
      filesOf({ ...searchQuery, q: understood.text }, options.callerOf(request), options, signal),
      matchingSites(searchQuery, signal),
    ]);
    const captured = await timesOf(found.answer, reader, options.nodeId(), signal);
    const shown = { ...found, refusal: ofAddress.addresses.length > 0 ? undefined : found.refusal };
    if (shown.refusal !== undefined) reply.code(400);
    const page = {
      ...shown,
      understood,
      narrow: narrowerOf(understood.query),
      watched:
        searchQuery.elsewhere.length > 0 ? undefined : { ...asked, collection: collection && searchQuery.collections },
      exportRows: rowLimitOf(options.callerOf(request)),
      ...ofAddress,
      prefix: filter && request.query.q.trim(),
      ...tagged,
      ...sites,
      captured,
      self: options.nodeId(),
      peerName: options.peerName,
      nameOf: shownNamesOf(request),
      years: allYears ?? yearsOf(found.answer),
    };
    return sendPage(reply, (language) => searchPage({ ...page, link: { ...asked, collection } }, language));
  });
};

/** An invalid query is reported next to the search field. */
async function runSearch(
  searchQuery: Search,
  signal: AbortSignal,
): Promise<{ readonly answer: FederatedResponse | undefined; readonly refusal?: string }> {
  try {
    return { answer: await searchKnown(searchQuery, signal) };
  } catch (error) {
    const problem = toProblem(error);
    if (problem.code !== "bad-query") throw error;
    return { answer: undefined, refusal: problem.message };
  }
}

const yearsOf = (found: FederatedResponse | undefined): CountedYears => ({
  counts: found?.facets.year ?? [],
  level: found?.level,
});

/** With a filter by year, a second search counts all years for the chart. `undefined`: there is none, or it failed. */
async function unfilteredYears(
  search: Search,
  understood: string,
  signal: AbortSignal,
): Promise<CountedYears | undefined> {
  const q = withoutYears(understood);
  // Excluded words alone would be searched for.
  if (yearsIn(understood).length === 0 || !/(?:^|\s)[^-\s]/.test(q)) return undefined;
  const all = await search.run(signal, { q, offset: 0, limit: 1 }).catch(() => undefined);
  const counts = all?.facets.year.map((year) => (all.notice === undefined ? year : { ...year, isEstimate: true }));
  return counts && { counts, level: all?.level };
}

async function filesOf(
  { q, collections }: Pick<Search, "q" | "collections">,
  caller: Caller,
  { services, access }: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<Pick<SearchPage, "files" | "moreFiles">> {
  const [, quoted, tag = quoted] = SINGLE_TAG.exec(q) ?? [];
  if (tag === undefined) return { files: [], moreFiles: 0 };
  const whole = access.allDownloadable(caller).flatMap(({ name }) => (collections.includes(name) ? name : []));
  const files = services.tags.having(whole, tag).filter(({ file }) => file !== undefined);
  const listed = files.slice(0, LISTED_FILES);
  return {
    files: await taggedFiles(listed, caller, { access, services }, signal),
    moreFiles: files.length - listed.length,
  };
}

async function timesOf(
  response: FederatedResponse | undefined,
  reader: Reader,
  self: string,
  signal: AbortSignal,
): Promise<readonly (readonly string[])[]> {
  return Promise.all(
    (response?.hits ?? []).map(async (hit) => {
      const { collection, url } = hit.here ?? hit;
      if (!hit.sources.includes(self) || collection === ALL_ARCHIVES || hit.captures.count < 2) return [];
      const query = { url, matchType: "exact", fields: "timestamp", collapseTime: MONTH_DIGITS, limit: TICKS } as const;
      return (await allCaptures(reader.local(collection), query, signal)).map(({ timestamp }) => timestamp);
    }),
  );
}
