/** `/crawls/seeds` shows the result of each seed of a run, and `/crawls/runs` the runs that have ended. Each has a CSV. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { SeedQuery } from "../../../collect/crawl/frontier/seed-results.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { csvStart } from "../../../web/responses/csv.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { sendText } from "../../../web/responses/stream-reply.ts";
import { CRAWLING, type CrawlPagesOptions } from "./options.ts";
import { visibleCrawl } from "./permissions.ts";
import { runsCsv, seedsCsv } from "./results-csv.ts";
import { runsPage, seedsPage } from "./results-page.ts";

const SEEDS_PER_PAGE = 100;
const DOWNLOADING = { ...CRAWLING, needsSession: false };

const Position = Type.Optional(Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }));
const OfCrawl = Type.Object({ id: Type.String({ maxLength: 63 }) });
const OfSeeds = Type.Object({
  ...OfCrawl.properties,
  /** Its start, epoch milliseconds. Default: the current or last one. */
  run: Position,
  /** If present, only the seeds with a problem. */
  problems: Type.Optional(Type.String()),
  after: Position,
});

export function asCsvDownload(reply: FastifyReply, name: string): FastifyReply {
  return reply
    .type("text/csv; charset=utf-8")
    .headers({ "content-disposition": `attachment; filename="${name}.csv"`, "cache-control": "no-store" });
}

export const crawlResultRoutes: FastifyPluginAsyncTypebox<CrawlPagesOptions> = async (app, { crawls, callerOf }) => {
  const runOf = async (request: FastifyRequest<{ Querystring: Static<typeof OfSeeds> }>) => {
    const crawl = await visibleCrawl(crawls, request.query.id, callerOf(request));
    const begunMs = request.query.run ?? crawl.begunMs;
    const onlyProblems = request.query.problems !== undefined;
    const signal = requestSignal(request);
    const list = async (page: Pick<SeedQuery, "after" | "limit">) =>
      begunMs === undefined ? undefined : crawls.seeds(crawl.id, { begunMs, onlyProblems, ...page }, signal);
    return { crawl, begunMs, onlyProblems, isOpen: begunMs === crawl.begunMs && !crawl.isOver, list };
  };

  app.get("/crawls/seeds", pageRoute(CRAWLING, { querystring: OfSeeds }), async (request, reply) => {
    const { list, ...run } = await runOf(request);
    const found = await list({ after: request.query.after, limit: SEEDS_PER_PAGE + 1 });
    const page = { ...run, seeds: found?.slice(0, SEEDS_PER_PAGE), hasMore: (found?.length ?? 0) > SEEDS_PER_PAGE };
    return sendPage(reply, (language) => seedsPage(page, language));
  });

  app.get("/crawls/seeds.csv", pageRoute(DOWNLOADING, { querystring: OfSeeds }), async (request, reply) => {
    const { crawl, list, isOpen } = await runOf(request);
    if ((await list({ limit: 1 })) === undefined) {
      throw new HttpProblem("not-found", "this volume has no results for the seeds of that run");
    }
    asCsvDownload(reply, `${crawl.id}-seeds`);
    return sendText(reply, seedsCsv(list, isOpen, csvStart(request.headers)));
  });

  app.get("/crawls/runs", pageRoute(CRAWLING, { querystring: OfCrawl }), async (request, reply) => {
    const crawl = await visibleCrawl(crawls, request.query.id, callerOf(request));
    const runs = await crawls.runs(crawl.id);
    return sendPage(reply, (language) => runsPage(crawl, runs, language));
  });

  app.get("/crawls/runs.csv", pageRoute(DOWNLOADING, { querystring: OfCrawl }), async (request, reply) => {
    const { id } = await visibleCrawl(crawls, request.query.id, callerOf(request));
    const csv = runsCsv(await crawls.runs(id), csvStart(request.headers));
    return asCsvDownload(reply, `${id}-runs`).send(csv);
  });
};
