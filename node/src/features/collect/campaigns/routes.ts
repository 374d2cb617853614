/** `/campaigns` lists the campaigns. `/campaign` follows and controls one of them, and has its downloads. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { CAMPAIGN_LIMITS, SITE } from "../../../contract/settings/campaign.ts";
import { SiteQuerySchema } from "../../../model/crawls/campaign-requests.ts";
import { SITE_STATES } from "../../../model/crawls/campaign-view.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { CAMPAIGN_PATHS, campaignPath } from "../../../web/ui/paths.ts";
import { callsOf, openDownload } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { CRAWLING } from "../crawls/options.ts";
import { CAMPAIGN_TEXTS } from "./campaign-items.ts";
import { campaignPage } from "./campaign-page.ts";
import { sitesInBatches } from "./downloads.ts";
import { invalid } from "./errors.ts";
import { campaignFormRoutes } from "./form-routes.ts";
import { campaignInvitationRoutes } from "./invitation-routes.ts";
import { campaignsPage } from "./list-page.ts";
import { listedFor } from "./listed.ts";
import type { FeatureNeeds } from "./needs.ts";
import { elsewhereOf, ownOmissions, unfinishedSitesOf } from "./omissions.ts";
import { omissionsPage } from "./omissions-page.ts";
import { CAMPAIGN_OPERATIONS } from "./operations.ts";
import { mayChange, visibleCampaign } from "./permissions.ts";
import { firstSeeds, reasonOf, sendSeeds, sendSitesCsv } from "./shown.ts";

const { call } = callsOf(CAMPAIGN_OPERATIONS);

const SITES_PER_PAGE = 50;
const URLS_PER_PAGE = 100;
const DOWNLOADING = { ...CRAWLING, needsSession: false };

const Named = Type.Object({ name: Type.String({ maxLength: 63 }) });
/** The filter form also sends its empty fields. */
const OfSites = Type.Object({
  ...Named.properties,
  ...Type.Pick(SiteQuerySchema, ["run", "text", "after"]).properties,
  state: Type.Optional(Type.Enum(["", ...SITE_STATES])),
  crawler: Type.Optional(Type.String({ maxLength: 64 })),
  problems: Type.Optional(Type.String({ maxLength: 8 })),
});
const OfSeeds = Type.Object({ ...Named.properties, pending: Type.Optional(Type.String()) });
const OfOmissions = Type.Object({
  ...Named.properties,
  site: Type.Optional(Type.String(SITE)),
  after: Type.Optional(Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })),
});
const Command = Type.Union([
  Type.Object({
    action: Type.Enum([
      "pause",
      "resume",
      "stop",
      "start",
      "start-changes",
      "retry",
      "continue",
      "browser-for-scripts",
    ]),
  }),
  Type.Object({ action: Type.Literal("approve"), digest: Type.String({ maxLength: 64 }) }),
]);

function filterOf({ run, state, crawler, text, problems }: Static<typeof OfSites>) {
  return {
    run,
    state: state || undefined,
    crawler: crawler || undefined,
    text: text?.trim().toLowerCase() || undefined,
    hasProblems: problems ? true : undefined,
  };
}

export const campaignPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { campaigns, callerOf } = options;

  app.get(
    CAMPAIGN_PATHS.list,
    pageRoute({ ...CRAWLING, card: { texts: CAMPAIGN_TEXTS, section: "crawl", position: 20, related: ["/campaign"] } }),
    async (request, reply) => {
      const listed = await listedFor(campaigns, callerOf(request), "ofCampaigns");
      return sendPage(reply, (language) => campaignsPage(listed, language));
    },
  );

  const show = async (reply: FastifyReply, query: Static<typeof OfSites>, refusal?: string) => {
    const { request } = reply;
    const { name, run, state, crawler, text, problems, after } = query;
    const status = visibleCampaign(options, name, callerOf(request));
    const mayRun = mayChange(options, status, callerOf(request));
    const { sites, total } = await campaigns.sites(name, { ...filterOf(query), after, limit: SITES_PER_PAGE + 1 });
    const given = Object.entries({ run: run?.toString(), state, crawler, text, problems, after });
    const pending = status.pending?.sites
      ? campaigns.service.seeds(name, requestSignal(request), "pending")
      : undefined;
    const page = {
      ...{ status, mayRun, total, refusal, formToken: request.formToken },
      filter: Object.fromEntries(given.filter(([, value]) => value)),
      sites: sites.slice(0, SITES_PER_PAGE),
      hasMore: sites.length > SITES_PER_PAGE,
      mayAssign: mayRun && status.role === "owner" && status.managedBy === "user" && run === undefined,
      pendingSeeds: pending === undefined ? [] : await firstSeeds(pending),
    };
    return sendPage(reply, (language) => campaignPage(page, language));
  };

  app.get("/campaign", pageRoute(CRAWLING, { querystring: OfSites }), ({ query }, reply) => show(reply, query));

  app.post("/campaign", formRoute(CRAWLING, { querystring: Named, body: Command }), async (request, reply) => {
    const { name } = request.query;
    try {
      await run(options, request, name, request.body);
    } catch (error) {
      return show(reply.code(400), { name }, reasonOf(error, request));
    }
    return reply.redirect(campaignPath(name), 303);
  });

  app.get("/campaigns/omissions", pageRoute(CRAWLING, { querystring: OfOmissions }), async (request, reply) => {
    const { name, site, after } = request.query;
    const status = visibleCampaign(options, name, callerOf(request));
    const query = { site, after, limit: URLS_PER_PAGE + 1 };
    const { urls: found, unlisted } = (await ownOmissions(options, status, query, requestSignal(request))) ?? {};
    const page = { status, site, urls: found?.slice(0, URLS_PER_PAGE), unlisted, elsewhere: elsewhereOf(status) };
    const hasMore = (found?.length ?? 0) > URLS_PER_PAGE;
    return sendPage(reply, (language) =>
      omissionsPage({ ...page, hasMore, unfinished: unfinishedSitesOf(status) }, language),
    );
  });

  app.get("/campaigns/sites.csv", pageRoute(DOWNLOADING, { querystring: OfSites }), (request, reply) => {
    const status = visibleCampaign(options, request.query.name, callerOf(request));
    return sendSitesCsv(reply, campaigns, status, filterOf(request.query));
  });

  app.get("/campaigns/seeds.txt", pageRoute(DOWNLOADING, { querystring: OfSeeds }), async (request, reply) => {
    const asked = { name: request.query.name, isPending: request.query.pending !== undefined };
    return sendSeeds(reply, await openDownload(options, request, CAMPAIGN_OPERATIONS["campaign-seeds"], asked));
  });

  await app.register(campaignFormRoutes, options);
  await app.register(campaignInvitationRoutes, options);
});

async function run(options: FeatureNeeds, request: FastifyRequest, name: string, form: Static<typeof Command>) {
  if (form.action === "approve") return call(options, request, "campaign-approve", { name, digest: form.digest });
  if (form.action === "start-changes")
    return call(options, request, "campaign-change", { name, command: { action: "start", onlyChanges: true } });
  const command =
    form.action === "browser-for-scripts"
      ? { action: "use-browser" as const, sites: await sitesWithScripts(options, request, name) }
      : { action: form.action };
  return call(options, request, "campaign-change", { name, command });
}

async function sitesWithScripts(options: FeatureNeeds, request: FastifyRequest, name: string): Promise<string[]> {
  const { listedSites } = CAMPAIGN_LIMITS;
  const batches = sitesInBatches((page) =>
    call(options, request, "campaign-sites", { name, query: { hasProblems: true, ...page } }),
  );
  const sites: string[] = [];
  for await (const batch of batches) {
    sites.push(
      ...batch.filter(({ browser, problems }) => !browser && problems["needs-scripts"]).map(({ site }) => site),
    );
    if (sites.length > listedSites) throw invalid(`more than ${listedSites} sites need a browser: use one for all`);
  }
  return sites;
}
