/** `/search.csv` and `/search.warc.gz`: the results of a search for spreadsheets, and their captures for other tools. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { FederatedHit, FederatedResponse } from "../../archive/archive.ts";
import type { Search } from "../../archive/reader.ts";
import { ALL_ARCHIVES } from "../../contract/replay-path.ts";
import { MAX_PAGED_HITS } from "../../contract/search-results.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { takeSlot } from "../../web/limits/caller-slots.ts";
import { COSTLY } from "../../web/limits/limit-untrusted.ts";
import type { UntrustedLimits } from "../../web/limits/untrusted-slots.ts";
import { originOf } from "../../web/links.ts";
import { currentCaller } from "../../web/requests/authenticate.ts";
import { PUBLIC, PUBLIC_SEARCH } from "../../web/requests/declarations.ts";
import { deadlineSignal, requestSignal } from "../../web/requests/request-signal.ts";
import { SearchQuery, searchArchives, searchOf } from "../../web/requests/search-request.ts";
import { csvLine, csvStart, isNavigation } from "../../web/responses/csv.ts";
import { downloadHeaders, lacksArchivesOf } from "../../web/responses/download-extent.ts";
import { isStillAllowed, whileAllowed } from "../../web/responses/running-permission.ts";
import { sendStream } from "../../web/responses/stream-reply.ts";
import { pagePath } from "../../web/ui/paths.ts";
import type { ConsoleRoutesOptions } from "../options.ts";

export interface ResultsFilesOptions extends ConsoleRoutesOptions {
  readonly untrusted: Pick<UntrustedLimits, "packages">;
}

const { limit: _limit, offset: _offset, ...Asked } = SearchQuery.properties;
const Query = Type.Object(Asked);
const BATCH_SIZE = 100;
const COLUMNS = ["time", "address", "title", "collection", "type", "language", "captures", "archived page"];

export const resultsFilesRoutes: FastifyPluginAsyncTypebox<ResultsFilesOptions> = async (app, options) => {
  const slots = { peers: new Semaphore(1), untrusted: options.untrusted.packages };
  const schema = { ...({ hide: true } as object), querystring: Query };

  app.get("/search.csv", { config: { ...PUBLIC_SEARCH, ...COSTLY }, schema }, async (request, reply) => {
    const { hits, response } = await allowedHits(request, request.query, options);
    if (!(await isStillAllowed(request))) {
      reply.hijack().raw.destroy();
      return reply;
    }
    const origin = originOf(request);
    // Programs may rely on the number of columns.
    const isForReader = isNavigation(request.headers);
    const lineOf = (cells: readonly string[], zone: string) => csvLine(isForReader ? [...cells, zone] : cells);
    const lines = hits.map((hit) => lineOf(cellsOf(hit, origin, options.nodeId()), "UTC"));
    return reply
      .type("text/csv; charset=utf-8")
      .headers(downloadHeaders(response, hits.length, "csv"))
      .send([csvStart(request.headers), lineOf(COLUMNS, "time zone"), ...lines].join(""));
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

interface AllHits {
  readonly hits: readonly FederatedHit[];
  /** For the totals, and the archives that responded. */
  readonly response: FederatedResponse;
}

/** The download ends if a collection with hits is restricted while they are collected or sent. */
async function allowedHits(
  request: FastifyRequest,
  query: Static<typeof Query>,
  options: ConsoleRoutesOptions,
): Promise<AllHits & { readonly search: Search }> {
  const { access, callerOf, readerFor, deadlineMs } = options;
  const watched = new Map(
    access.allReadable(callerOf(request)).map(({ name }) => [name, access.watchRestrictions([name])]),
  );
  const search = searchOf({ ...query, limit: BATCH_SIZE, offset: 0, collapse: "none" }, readerFor(callerOf(request)));
  const found = await allHits(search, deadlineSignal(request, deadlineMs));
  // The rules of every collection apply to the hits of peers.
  const hasPeers = found.response.peers.length > 0;
  const collections = hasPeers ? [...watched.keys()] : [...new Set(found.hits.map(({ collection }) => collection))];
  const hasNewRestriction = () => collections.some((name) => watched.get(name)?.() ?? true);
  whileAllowed(request, { access, callerOf, collections, hasNewRestriction });
  return { ...found, search };
}

async function allHits(search: Search, signal: AbortSignal): Promise<AllHits> {
  const first = await searchArchives(search, signal);
  if ((first.totalEstimate ?? first.total) <= first.hits.length) return { hits: first.hits, response: first };
  if (first.peers.some(({ returned }) => returned > 0)) return hitsWithPeers(search, first, signal);
  // All hits are of this archive. Its own order may differ from one in which the words of peers count.
  const isLocal = first.snapshot !== undefined;
  const start = isLocal ? first : await search.run(signal, { scope: "local" });
  const hits = [...start.hits];
  let { coverage, totalIsLowerBound } = start;
  for (let offset = BATCH_SIZE; offset < Math.min(start.total, MAX_PAGED_HITS); offset += BATCH_SIZE) {
    const next = await search.run(signal, { scope: "local", offset, snapshot: start.snapshot });
    totalIsLowerBound ||= next.total !== start.total || repeatsAny(hits, next.hits);
    // Hits that have moved can be repeated. In an exact list, equal keys are those of different responses to a form.
    const earlier = new Set(next.totalIsLowerBound ? hits.map(keyOf) : []);
    hits.push(...next.hits.filter((hit) => !earlier.has(keyOf(hit))));
    totalIsLowerBound ||= next.totalIsLowerBound;
    if (next.coverage.local.status !== "ok") ({ coverage } = next);
  }
  return { hits, response: { ...start, coverage, totalIsLowerBound, peers: first.peers } };
}

const keyOf = ({ collection, timestamp, url }: FederatedHit): string => `${collection} ${timestamp} ${url}`;

/**
 * A list whose order has changed repeats one hit and skips another. Responses to a form share their key, so their text is
 * compared too, unless it was incomplete and may have been read again.
 */
function repeatsAny(earlier: readonly FederatedHit[], batch: readonly FederatedHit[]): boolean {
  const withText = (hit: FederatedHit): string => `${keyOf(hit)} ${hit.simhash?.join()} ${hit.snippet}`;
  const seen = new Set(earlier.map((hit) => (hit.omission === undefined ? withText(hit) : keyOf(hit))));
  return batch.some((hit) => seen.has(withText(hit)) || seen.has(keyOf(hit)));
}

/**
 * Each batch is a search of its own, and counts towards the rate limits. The list ends where time runs out or an archive
 * drops out, because further batches would be parts of another list. There is no snapshot across archives. So the list
 * counts as complete only if its exact totals agree, and each batch begins with the last hit of the one before. A total is
 * often an estimate until the peers have sent all their matches, so only the last one must be exact.
 */
async function hitsWithPeers(search: Search, first: FederatedResponse, signal: AbortSignal): Promise<AllHits> {
  const hits = new Map(first.hits.map((hit) => [hit.url, hit]));
  let response = first;
  let isDoubtful = false;
  for (let offset = BATCH_SIZE - 1; offset < MAX_PAGED_HITS - 1; offset += BATCH_SIZE - 1) {
    const limit = Math.min(BATCH_SIZE, MAX_PAGED_HITS - offset);
    const next = await untilAborted(search.run(signal, { offset, limit }), signal);
    if (next === undefined || lacksArchivesOf(first, next)) break;
    for (const hit of next.hits) hits.set(hit.url, hit);
    isDoubtful ||= !continues(response, next);
    const totalIsLowerBound = isDoubtful || next.totalIsLowerBound;
    // Longer lists give better totals.
    response = { ...next, totalIsLowerBound, peers: first.peers, coverage: first.coverage };
    if (next.hits.length < limit) break;
  }
  return { hits: [...hits.values()], response };
}

function continues(before: FederatedResponse, next: FederatedResponse): boolean {
  if (next.hits[0]?.url !== before.hits.at(-1)?.url) return false;
  if (before.totalEstimate !== undefined) return true;
  return !before.totalIsLowerBound && next.total === before.total;
}

function cellsOf(hit: FederatedHit, origin: string, self: string): readonly string[] {
  const { url, timestamp, title, collection, mime, language = "", captures, here, sources } = hit;
  const shown = here ?? { collection: sources.includes(self) ? collection : ALL_ARCHIVES, timestamp, url };
  const [, year, month, day, hour, minute, second] = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)$/.exec(timestamp) ?? [];
  const time = year === undefined ? timestamp : `${year}-${month}-${day} ${hour}:${minute}:${second}`;
  const page = hit.isOutOfReach === true ? "" : `${origin}${pagePath(shown.collection, shown.timestamp, shown.url)}`;
  return [time, url, title, collection, mime, language, String(captures.count), page];
}
