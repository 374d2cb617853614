/** `/search.csv` and `/search.warc.gz`: the results of a search for spreadsheets, and their captures for other tools. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { FederatedHit, FederatedResponse } from "../../../archive/archive.ts";
import type { Search } from "../../../archive/reader.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { MAX_PAGED_HITS, MIN_MATCHES } from "../../../model/search/search-results.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { isTimeout, SearchError } from "../../../search/errors.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import type { UntrustedLimits } from "../../../web/limits/untrusted-slots.ts";
import { originOf } from "../../../web/links.ts";
import { currentCaller } from "../../../web/requests/authenticate.ts";
import { PUBLIC, PUBLIC_SEARCH } from "../../../web/requests/declarations.ts";
import { withoutIdleLimit, withSlowChunks } from "../../../web/requests/idle-limit.ts";
import { deadlineSignal, isClientGone, requestSignal } from "../../../web/requests/request-signal.ts";
import { SearchQuery, searchArchives, searchOf } from "../../../web/requests/search-request.ts";
import { csvLine, csvStart, isNavigation } from "../../../web/responses/csv.ts";
import { isStillAllowed, whileAllowed } from "../../../web/responses/running-permission.ts";
import { sendBytes, sendHeadOnly, sendStream } from "../../../web/responses/stream-reply.ts";
import { pagePath } from "../../../web/ui/paths.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { rowLimitOf } from "../exports/row-limit.ts";
import { allResults, type BestHits } from "./all-results.ts";
import { downloadHeaders, lacksArchivesOf } from "./download-extent.ts";

export interface ResultsFilesOptions extends ConsoleRoutesOptions {
  readonly untrusted: Pick<UntrustedLimits, "packages">;
}

const { limit: _limit, offset: _offset, ...Asked } = SearchQuery.properties;
/** A misspelt parameter must not widen a download, or send its query to peers. */
const Query = Type.Object(Asked, { additionalProperties: false });
const BATCH_SIZE = 100;
const COLUMNS = ["time", "address", "title", "collection", "type", "language", "captures", "archived page"];
const BROKEN_OFF = "INCOMPLETE: this file lacks hits. Download it again, or narrow the search.";

export const searchDownloadRoutes: FastifyPluginAsyncTypebox<ResultsFilesOptions> = async (app, options) => {
  const slots = { peers: new Semaphore(1), untrusted: options.untrusted.packages };
  const schema = { ...({ hide: true } as object), querystring: Query };

  app.get("/search.csv", { config: { ...PUBLIC_SEARCH, ...COSTLY }, schema }, async (request, reply) => {
    const caller = options.callerOf(request);
    const mayHaveAll = rowLimitOf(caller) === undefined;
    const best = await allowedHits(request, request.query, options, mayHaveAll);
    const isContinued = mayHaveAll && lacksHits(best);
    if (isContinued) takeSlot(request, reply, caller, slots);
    const all = isContinued ? await openAllResults(request, best, options.nodeId()) : undefined;
    if (!(await isStillAllowed(request))) {
      reply.hijack().raw.destroy();
      return reply;
    }
    const csv = csvFormat(request, options.nodeId());
    reply.type("text/csv; charset=utf-8");
    if (all !== undefined) return sendAll(reply, csv, best, all);
    return reply.headers(downloadHeaders(best.response, best.hits.length, "csv")).send(csv.start + csv.rows(best.hits));
  });

  app.get("/search.warc.gz", { config: { ...PUBLIC, ...COSTLY }, schema }, async (request, reply) => {
    takeSlot(request, reply, options.callerOf(request), slots);
    // Captures held by peers are not included.
    const { hits, response, search } = await allowedHits(request, { ...request.query, scope: "local" }, options);
    const file = await search.records(hits, requestSignal(request), () => currentCaller(request, options.callerOf));
    if (!(await isStillAllowed(request))) {
      reply.hijack().raw.destroy();
      return reply;
    }
    const headers = downloadHeaders(response, hits.length, "warc.gz", file.withoutContent);
    const { "results-incomplete": lacks } = headers;
    reply.headers({ "content-type": "application/warc", ...headers });
    // The file may be saved under another name.
    return sendStream(reply, file.bytes(lacks === undefined ? [] : [`results-incomplete: ${lacks}`]));
  });
};

interface CsvFormat {
  readonly start: string;
  readonly rows: (hits: readonly FederatedHit[]) => string;
  /** The last row of a file that breaks off. */
  readonly brokenOff: string;
}

function csvFormat(request: FastifyRequest, self: string): CsvFormat {
  const origin = originOf(request);
  // Programs may rely on the number of columns.
  const isForReader = isNavigation(request.headers);
  const lineOf = (cells: readonly string[], zone: string) => csvLine(isForReader ? [...cells, zone] : cells);
  return {
    start: `${csvStart(request.headers)}${lineOf(COLUMNS, "time zone")}`,
    rows: (hits) => hits.map((hit) => lineOf(cellsOf(hit, origin, self), "UTC")).join(""),
    brokenOff: lineOf(COLUMNS.map(() => "").with(0, BROKEN_OFF), ""),
  };
}

interface OpenResults {
  readonly first: IteratorResult<readonly FederatedHit[], boolean>;
  readonly rest: ReturnType<typeof allResults>;
}

/** What is known to be missing marks the file. Whatever goes missing later breaks an unmarked file off. */
async function sendAll(reply: FastifyReply, csv: CsvFormat, best: BestHits, { first, rest }: OpenResults) {
  const { request } = reply;
  // Peers cannot list their hits beyond the best ones.
  const extent = best.isMerged ? { ...best.response, totalIsLowerBound: true } : best.response;
  const headers = downloadHeaders(extent, Number.POSITIVE_INFINITY, "csv");
  reply.headers(headers);
  if (request.method === "HEAD") return sendHeadOnly(reply);
  const chunks = async function* () {
    yield Buffer.from(csv.start);
    try {
      let next = first;
      for (; next.done !== true; next = await rest.next()) yield Buffer.from(csv.rows(next.value));
      if (next.value || "results-incomplete" in headers) return;
    } catch (error) {
      if (!isClientGone(request, error)) request.log.error({ err: error }, "a download of search results failed");
    }
    // Programs notice the failed transfer, and people the last row of what was saved.
    yield Buffer.from(csv.brokenOff);
    reply.raw.destroy();
  };
  return sendBytes(reply, withSlowChunks(request, chunks()));
}

type FoundHits = BestHits & { readonly search: Search };

function lacksHits({ hits, response, isMerged }: BestHits): boolean {
  return hits.length < (response.totalEstimate ?? response.total) || (isMerged === true && response.totalIsLowerBound);
}

/**
 * Reads the first part of all hits before the header is sent.
 *
 * @returns `undefined` if the search takes too long or has too many hits to sort. The best hits are then sent, and marked
 */
async function openAllResults(
  request: FastifyRequest,
  best: FoundHits,
  self: string,
): Promise<OpenResults | undefined> {
  const { search, isMerged } = best;
  const signal = requestSignal(request);
  try {
    // An order by date finds only pages with all words. If there are enough of these, no others are hits.
    const strict = await search.run(signal, { sort: "newest", limit: 1, scope: isMerged ? search.scope : "local" });
    const rest = allResults(best, search.ownHits(strict.total >= MIN_MATCHES, signal), self);
    return { first: await withoutIdleLimit(request, () => rest.next()), rest };
  } catch (error) {
    if (isTimeout(error) || (error instanceof SearchError && error.code === "BAD_QUERY")) return undefined;
    throw error;
  }
}

/** The download ends if a collection with hits is restricted while they are collected or sent. */
async function allowedHits(
  request: FastifyRequest,
  query: Static<typeof Query>,
  options: ConsoleRoutesOptions,
  mayHaveAll = false,
): Promise<FoundHits> {
  const { access, callerOf, readerFor, deadlineMs } = options;
  const watched = new Map(
    access.allReadable(callerOf(request)).map(({ name }) => [name, access.watchRestrictions([name])]),
  );
  const search = searchOf(
    { ...query, limit: BATCH_SIZE, offset: 0, collapse: "none" },
    readerFor(callerOf(request)),
    request.id,
  );
  const found = await bestHits(search, deadlineSignal(request, deadlineMs));
  // The rules of every collection apply to the hits of peers, and further hits may be of any collection.
  const isOfAll = found.response.peers.length > 0 || (mayHaveAll && lacksHits(found));
  const collections = isOfAll ? [...watched.keys()] : [...new Set(found.hits.map(({ collection }) => collection))];
  const hasNewRestriction = () => collections.some((name) => watched.get(name)?.() ?? true);
  whileAllowed(request, { access, callerOf, collections, hasNewRestriction });
  return { ...found, search };
}

async function bestHits(search: Search, signal: AbortSignal): Promise<BestHits> {
  const first = await searchArchives(search, signal, { needsListing: true });
  if ((first.totalEstimate ?? first.total) <= first.hits.length) return { hits: first.hits, response: first };
  return first.listing?.peerMatches === "some" ? hitsWithPeers(search, first, signal) : ownHits(search, first, signal);
}

/** The hits of a single search cannot shift. If it takes too long, the download ends after the first hits. */
async function ownHits(search: Search, first: FederatedResponse, signal: AbortSignal): Promise<BestHits> {
  const all = await search.run(signal, { scope: "local", limit: MAX_PAGED_HITS }).catch((error: unknown) => {
    if (!isTimeout(error)) throw error;
    return first;
  });
  // Peers may have been skipped. If they were asked, the word forms of their languages may have found more here.
  const lacksMore = first.listing?.peerMatches === "none" ? first.total > all.total : first.totalIsLowerBound;
  const totalIsLowerBound = all.totalIsLowerBound || lacksMore;
  return { hits: all.hits, response: { ...all, totalIsLowerBound, peers: first.peers } };
}

/**
 * Peers send the titles of only one batch at a time. Each batch is a search of its own, and counts towards the rate
 * limits. The list ends where time runs out or an archive drops out. Hits can move between batches, so the list is
 * complete only if the last search names all matching pages, and each of them has arrived.
 */
async function hitsWithPeers(search: Search, first: FederatedResponse, signal: AbortSignal): Promise<BestHits> {
  const byPage = ({ hits, listing }: FederatedResponse) => hits.map((hit, at) => [listing?.shown[at], hit] as const);
  const hits = new Map(byPage(first));
  let last = first;
  for (let offset = BATCH_SIZE; offset < MAX_PAGED_HITS; offset += BATCH_SIZE) {
    const next = await untilAborted(search.run(signal, { offset, needsListing: true }), signal);
    if (next?.listing === undefined || lacksArchivesOf(first, next)) break;
    for (const [page, hit] of byPage(next)) hits.set(page, hit);
    last = next;
    if (next.hits.length < BATCH_SIZE) break;
  }
  const isComplete = !last.totalIsLowerBound && last.listing?.all?.every((page) => hits.has(page));
  const response = { ...last, totalIsLowerBound: !isComplete, peers: first.peers, coverage: first.coverage };
  return { hits: [...hits.values()], response, isMerged: true };
}

function cellsOf(hit: FederatedHit, origin: string, self: string): readonly string[] {
  const { url, timestamp, title, collection, mime, language = "", captures, here, sources } = hit;
  const shown = here ?? { collection: sources.includes(self) ? collection : ALL_ARCHIVES, timestamp, url };
  const [, year, month, day, hour, minute, second] = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)$/.exec(timestamp) ?? [];
  const time = year === undefined ? timestamp : `${year}-${month}-${day} ${hour}:${minute}:${second}`;
  const page = hit.isOutOfReach === true ? "" : `${origin}${pagePath(shown.collection, shown.timestamp, shown.url)}`;
  return [time, url, title, collection, mime, language, String(captures.count), page];
}
