/** `/crawls` lists the crawls. `/crawl` follows and changes one of them, and `/crawl.csv` is its report. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { authorOf, hasRole } from "../../archive/caller.ts";
import type { ChangeAction } from "../../archive/edits/audit-log.ts";
import type { CrawlChange, CrawlService } from "../../collect/crawl/crawl-service.ts";
import { CrawlError } from "../../collect/crawl/errors.ts";
import { crawlName } from "../../contract/crawl-requests.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { crawlReportCsv } from "../../web/responses/crawl-report-csv.ts";
import { csvStart } from "../../web/responses/csv.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { sendText } from "../../web/responses/stream-reply.ts";
import { campaignsSection } from "../campaigns/list-page.ts";
import { listedFor } from "../campaigns/listed.ts";
import { type CrawlPage, crawlPage, type ShownList } from "./crawl-page.ts";
import { newCrawlRoutes } from "./new-crawl-routes.ts";
import {
  CRAWLING,
  type CrawlPagesOptions,
  changeableCrawl,
  governingCollection,
  LOGIN_ROLE,
  linesOf,
  roleFor,
  ScheduleFields,
  scheduleOf,
  visibleCrawl,
} from "./options.ts";
import { CRAWL_TEXTS, crawlPath, crawlsPage } from "./pages.ts";
import { asCsvDownload, crawlResultRoutes } from "./results-routes.ts";

export type { CrawlPagesOptions };

/** URLs of each list in the overview, and on a page of one list. */
const SHOWN = { overview: 8, page: 100 } as const;
const LISTS = ["fetched", "problems", "queued", "excluded"] as const;
const OVERVIEW = ["fetched", "problems", "queued"] as const;

const LOGGED_AS: Readonly<Record<CrawlChange["action"], ChangeAction>> = {
  pause: "pause-crawl",
  resume: "resume-crawl",
  stop: "stop-crawl",
  repeat: "repeat-crawl",
  retry: "retry-crawl",
  "retry-in-browser": "retry-crawl-in-browser",
  schedule: "schedule-crawl",
  exclude: "exclude-from-crawl",
  edit: "edit-crawl",
  delete: "delete-crawl",
};

const OfCrawl = Type.Object({
  id: Type.String({ maxLength: 63 }),
  list: Type.Optional(Type.Enum(LISTS)),
  after: Type.Optional(Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })),
  /** If present, continue to the archived page. */
  open: Type.Optional(Type.String()),
});
const Change = Type.Object({
  action: Type.Enum([
    "pause",
    "resume",
    "stop",
    "repeat",
    "retry",
    "retry-in-browser",
    "schedule",
    "exclude",
    "delete",
  ]),
  exclude: Type.Optional(Type.String()),
  ...ScheduleFields,
});

export const crawlPageRoutes: FastifyPluginAsyncTypebox<CrawlPagesOptions> = async (app, options) => {
  const { callerOf, crawls, changes, owner } = options;
  await app.register(newCrawlRoutes, options);
  await app.register(crawlResultRoutes, options);

  app.get(
    "/crawls",
    pageRoute({ ...CRAWLING, card: { texts: CRAWL_TEXTS, section: "crawl", related: ["/crawl", "/save"] } }),
    async (request, reply) => {
      const caller = callerOf(request);
      const visible = (await crawls.all()).filter((crawl) =>
        hasRole(caller, "contributor", governingCollection(crawl)),
      );
      const listed = await listedFor(options.campaigns, caller, "ofOtherPages");
      const running = listed.campaigns.filter(({ progress }) => progress?.state === "running").length;
      return sendPage(reply, (language) => {
        const campaigns = { section: campaignsSection(listed, language), running };
        return crawlsPage({ all: visible, maySaveLogins: hasRole(caller, LOGIN_ROLE), campaigns }, language);
      });
    },
  );

  const show = async (
    request: FastifyRequest<{ Querystring: Static<typeof OfCrawl> }>,
    reply: FastifyReply,
    refused: Pick<CrawlPage, "refusal" | "entered"> = {},
  ) => {
    const { formToken } = request;
    const { query } = request;
    const caller = callerOf(request);
    const crawl = await visibleCrawl(crawls, query.id, caller);
    const role = roleFor(crawl.settings);
    const page: CrawlPage = {
      crawl,
      owner,
      formToken,
      mayRun: role === undefined || hasRole(caller, role),
      lists: await listsOf(crawls, query, requestSignal(request)),
      isOneList: query.list !== undefined,
      opensCopy: query.open !== undefined,
      ...refused,
    };
    return sendPage(reply, (language) => crawlPage(page, language));
  };

  app.get("/crawl", pageRoute(CRAWLING, { querystring: OfCrawl }), async (request, reply) => show(request, reply));

  app.get(
    "/crawl.csv",
    pageRoute({ ...CRAWLING, needsSession: false }, { querystring: OfCrawl }),
    async (request, reply) => {
      const { settings, report } = await visibleCrawl(crawls, request.query.id, callerOf(request));
      asCsvDownload(reply, settings.name);
      const signal = requestSignal(request);
      return sendText(
        reply,
        crawlReportCsv((query) => crawls.urls(settings.name, query, signal), report, csvStart(request.headers)),
      );
    },
  );

  app.post("/crawl", formRoute(CRAWLING, { querystring: OfCrawl, body: Change }), async (request, reply) => {
    const caller = callerOf(request);
    const { action } = request.body;
    const crawl = await changeableCrawl(options, request.query.id, action, caller);
    const { collection, id } = crawl;
    const change = changeOf(request.body);
    try {
      await crawls.change(id, change, authorOf(caller));
    } catch (error) {
      if (!(error instanceof CrawlError)) throw error;
      if (request.formToken === "") throw new HttpProblem("bad-request", error.message);
      return show(request, reply.code(400), { refusal: error.message, entered: request.body });
    }
    await changes.record(authorOf(caller), {
      action: LOGGED_AS[action],
      collection,
      subject: subjectOf(crawlName(crawl), change),
    });
    return reply.redirect(action === "delete" ? "/crawls" : crawlPath(id), 303);
  });
};

async function listsOf(
  crawls: CrawlService,
  { id, list: chosen, after }: Static<typeof OfCrawl>,
  signal: AbortSignal,
): Promise<readonly ShownList[]> {
  const most = chosen === undefined ? SHOWN.overview : SHOWN.page;
  const lists = (chosen === undefined ? OVERVIEW : [chosen]).map(async (list) => {
    const found = await crawls.urls(id, { list, after, limit: most + 1 }, signal);
    if (found === undefined) return [];
    return [{ ...found, list, urls: found.urls.slice(0, most), hasMore: found.urls.length > most }];
  });
  return (await Promise.all(lists)).flat();
}

function changeOf({ action, exclude = "", ...schedule }: Static<typeof Change>): CrawlChange {
  if (action === "exclude") return { action, patterns: linesOf(exclude) };
  return action === "schedule" ? { action, schedule: scheduleOf(schedule) } : { action };
}

function subjectOf(seed: string, change: CrawlChange): string {
  if (change.action === "exclude") return `${seed}: ${change.patterns.join(" ") || "-"}`;
  return change.action === "schedule" ? `${seed}: ${change.schedule ?? "-"}` : seed;
}
