/** `/crawls` lists the crawls. `/crawl` follows and changes one of them, and `/crawl.csv` is its report. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import type { CrawlLifecycle } from "../../../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { csvStart } from "../../../web/responses/csv.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { sendText } from "../../../web/responses/stream-reply.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { campaignsSection } from "../campaigns/list-page.ts";
import { listedFor } from "../campaigns/listed.ts";
import { adoptionRefusal } from "../sites/care/crawl-seeds.ts";
import { runningSites } from "../sites/care/running.ts";
import { capturesOfCrawl, trialOfCrawl } from "../trials/views.ts";
import { type CrawlPage, crawlPage, type ShownList } from "./crawl-page.ts";
import { scheduleOf } from "./forms.ts";
import { newCrawlRoutes } from "./new-crawl-routes.ts";
import { CRAWL_OPERATIONS } from "./operations.ts";
import { CRAWLING, type CrawlPagesOptions, crawlRefusal, linesOf, ScheduleFields } from "./options.ts";
import { CRAWL_TEXTS, crawlPath, crawlsPage } from "./pages.ts";
import { LOGIN_ROLE, roleFor, visibleCrawl, visibleCrawls } from "./permissions.ts";
import { crawlReportCsv } from "./report-csv.ts";
import { asCsvDownload, crawlResultRoutes } from "./results-routes.ts";
import { storedValues } from "./settings-page.ts";

const { call, previewCall } = callsOf(CRAWL_OPERATIONS);

export type { CrawlPagesOptions };

/** URLs of each list in the overview, and on a page of one list. */
const SHOWN = { overview: 8, page: 100 } as const;
const LISTS = ["fetched", "problems", "incomplete", "queued", "excluded"] as const;
const OVERVIEW = ["incomplete", "fetched", "problems", "queued"] as const;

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
    "repeat-changes",
    "retry",
    "retry-in-browser",
    "continue",
    "schedule",
    "exclude",
    "delete",
  ]),
  exclude: Type.Optional(Type.String()),
  ...ScheduleFields,
});

export const crawlPageRoutes = onPrimary<CrawlPagesOptions>(async (app, options) => {
  const { callerOf, crawls, owner } = options;
  await app.register(newCrawlRoutes, options);
  await app.register(crawlResultRoutes, options);

  app.get(
    "/crawls",
    pageRoute({
      ...CRAWLING,
      card: { texts: CRAWL_TEXTS, section: "crawl", position: 10, related: ["/crawl", "/save"] },
    }),
    async (request, reply) => {
      const caller = callerOf(request);
      const visible = await visibleCrawls(crawls, caller);
      const listed = await listedFor(options.campaigns, caller, "ofOtherPages");
      const running = listed.campaigns.filter(({ progress }) => progress?.state === "running").length;
      const crawled = options.siteRuns.sites().filter(({ frequency = "never" }) => frequency !== "never");
      const collections = [...new Set(crawled.map(({ collection }) => collection))];
      const sites = {
        active: runningSites(options, caller),
        collections: collections.filter((collection) => hasRole(caller, "contributor", collection)),
      };
      return sendPage(reply, (language) => {
        const campaigns = { section: campaignsSection(listed, language), running };
        return crawlsPage({ all: visible, maySaveLogins: hasRole(caller, LOGIN_ROLE), campaigns, sites }, language);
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
      trial: trialOfCrawl(options, crawl),
      isTrialDecided: crawl.trialId !== undefined && options.trials.shownIn(crawl.trialId) === undefined,
      capturesIn: capturesOfCrawl(options, crawl),
      owner,
      formToken,
      mayRun: role === undefined || hasRole(caller, role),
      canBecomeSites: adoptionRefusal(crawl) === undefined,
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

  const change = (request: FastifyRequest, id: string, { action, exclude = "", ...when }: Static<typeof Change>) => {
    if (action === "exclude") return call(options, request, "crawl-exclude", { id, patterns: linesOf(exclude) });
    if (action === "schedule") return call(options, request, "crawl-schedule", { id, ...scheduleOf(when) });
    if (action === "repeat-changes") return call(options, request, "crawl-repeat", { id, onlyChanges: true });
    return call(options, request, `crawl-${action}`, { id });
  };

  app.post(`/crawl${REVIEW}`, formRoute(CRAWLING, { querystring: OfCrawl, body: Change }), async (request, reply) => {
    const { id } = request.query;
    const effects = await previewCall(options, request, "crawl-delete", { id });
    return sendReview(reply, {
      effects,
      question: "remove",
      subject: effects.notes[0]?.subject ?? id,
      back: crawlPath(id),
    });
  });

  app.post("/crawl", formRoute(CRAWLING, { querystring: OfCrawl, body: Change }), async (request, reply) => {
    const { query, body } = request;
    if (body.action === "exclude" || body.action === "schedule")
      keepOthersChanges(
        body,
        storedValues((await visibleCrawl(crawls, query.id, callerOf(request))).settings)[body.action],
      );
    try {
      await change(request, query.id, body);
    } catch (error) {
      return show(request, reply.code(400), { refusal: crawlRefusal(error, request), entered: body });
    }
    return reply.redirect(body.action === "delete" ? "/crawls" : crawlPath(query.id), 303);
  });
});

async function listsOf(
  crawls: CrawlLifecycle,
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
