/** `/search.csv` and `/search.warc.gz`: the results of a search for spreadsheets, and their captures for other tools. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { FederatedHit } from "../../../archive/archive.ts";
import { SEARCH_LIMITS } from "../../../protocol/search-messages.ts";
import { CallerSlots, takeSlot } from "../../limits/caller-slots.ts";
import { COSTLY } from "../../limits/limit-untrusted.ts";
import type { UntrustedLimits } from "../../limits/untrusted-slots.ts";
import { pagePath } from "../../pages/paths.ts";
import { originOf } from "../../requests/request-origin.ts";
import { deadlineSignal, requestSignal } from "../../requests/request-signal.ts";
import { SearchQuery, searchArchives, searchRequestOf } from "../../requests/search-request.ts";
import { csvLine } from "../../responses/csv.ts";
import { PAGE_ROUTE } from "../../responses/send-page.ts";
import { sendStream } from "../../responses/stream-reply.ts";
import type { ConsoleRoutesOptions } from "./options.ts";

export interface ResultsFilesOptions extends ConsoleRoutesOptions {
  readonly untrusted: Pick<UntrustedLimits, "packages">;
}

const { limit: _limit, offset: _offset, ...Asked } = SearchQuery.properties;
const Query = Type.Object(Asked);
/** Hits that can be paged to in this archive. */
const MAX_HITS = 1_000;
const BATCH_SIZE = 100;
const COLUMNS = ["time", "address", "title", "collection", "type", "language", "captures", "archived page"];

export const resultsFilesRoutes: FastifyPluginAsyncTypebox<ResultsFilesOptions> = async (app, options) => {
  const slots = { peers: new CallerSlots(1), untrusted: options.untrusted.packages };
  const route = { config: COSTLY, schema: { ...PAGE_ROUTE.schema, querystring: Query } } as const;

  app.get("/search.csv", route, async (request, reply) => {
    const hits = await allHits(request, request.query, options);
    const origin = originOf(request);
    const lines = hits.map((hit) => csvLine(cellsOf(hit, origin)));
    return reply
      .type("text/csv; charset=utf-8")
      .header("content-disposition", 'attachment; filename="search.csv"')
      .send([csvLine(COLUMNS), ...lines].join(""));
  });

  app.get("/search.warc.gz", route, async (request, reply) => {
    takeSlot(request, reply, options.callerOf(request), slots);
    // Captures held by peers are not included.
    const hits = await allHits(request, { ...request.query, scope: "local" }, options);
    reply.headers({
      "content-type": "application/warc",
      "content-disposition": 'attachment; filename="search.warc.gz"',
    });
    return sendStream(reply, options.services.captureRecords.copy(hits, requestSignal(request)));
  });
};

/** A federated search can page through fewer hits. */
async function allHits(
  request: FastifyRequest,
  query: Static<typeof Query>,
  options: ConsoleRoutesOptions,
): Promise<readonly FederatedHit[]> {
  const { access, callerOf, federated, deadlineMs } = options;
  const signal = deadlineSignal(request, deadlineMs);
  const hits: FederatedHit[] = [];
  for (let snapshot = query.snapshot; ; ) {
    const more = { limit: BATCH_SIZE, offset: hits.length, ...(snapshot === undefined ? {} : { snapshot }) };
    const searchQuery = searchRequestOf({ ...query, ...more, collapse: "none" }, callerOf(request), access);
    const result = await searchArchives(federated, searchQuery, access, signal);
    hits.push(...result.hits);
    const most = searchQuery.scope === "local" ? MAX_HITS : SEARCH_LIMITS.size;
    if (result.hits.length < BATCH_SIZE || hits.length >= most) return hits.slice(0, most);
    snapshot = result.snapshot ?? snapshot;
  }
}

function cellsOf(hit: FederatedHit, origin: string): readonly string[] {
  const { url, timestamp, title, collection, mime, language = "", captures, here } = hit;
  const shown = here ?? { collection, timestamp, url };
  const [, year, month, day, hour, minute, second] = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)$/.exec(timestamp) ?? [];
  const time = year === undefined ? timestamp : `${year}-${month}-${day} ${hour}:${minute}:${second}`;
  const page = `${origin}${pagePath(shown.collection, shown.timestamp, shown.url)}`;
  return [time, url, title, collection, mime, language, String(captures.count), page];
}
