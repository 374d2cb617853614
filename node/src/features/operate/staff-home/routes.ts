/** `/manage`: the start page for the archive's staff. */

import type { FastifyRequest } from "fastify";
import { isShownInLists } from "../../../archive/access.ts";
import { hasRole } from "../../../archive/caller.ts";
import { DEFAULT_COLLECTION } from "../../../contract/settings/collections.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { viewerOf } from "../../../web/requests/viewer.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { visibleCampaigns } from "../../collect/campaigns/listed.ts";
import { visibleCrawls } from "../../collect/crawls/permissions.ts";
import { runningSites } from "../../collect/sites/care/running.ts";
import { trustedPeers } from "../../curate/collection-settings/trusted-peers.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import { otherProblems } from "../decisions/decision-list.ts";
import { byCause } from "../status/cause-items.ts";
import { expiresSoon } from "../tokens/expiry.ts";
import { firstSteps } from "./first-steps.ts";
import type { FeatureNeeds } from "./needs.ts";
import { managePage } from "./pages.ts";

export const managePageRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { logins, callerOf } = options;
  const all = options.primary && { ...options, ...options.primary };
  // Only the primary can count what needs attention.
  const route = pageRoute({ role: "reader", in: "any-collection", runsOn: "primary-if-reachable" });
  app.get("/manage", route, async (request, reply) => {
    const viewer = viewerOf(request);
    const { name = "", tokenId } = logins.sessionOf(request) ?? {};
    const token = tokenId === undefined ? undefined : logins.tokens.valid(tokenId);
    const isAdministrator = hasRole(callerOf(request), "administrator");
    // Users must be able to log out even when a part of the node fails.
    const overview = all && isAdministrator ? await readOverview(request, all).catch(() => undefined) : undefined;
    const pages = viewer.kind === "user" ? viewer.pages : [];
    const hasCrawls = pages.some(({ path }) => path === "/crawls");
    const activity = all && hasCrawls ? await readActivity(request, all).catch(() => undefined) : undefined;
    return sendPage(reply, (language) => {
      const page = {
        name,
        formToken: request.formToken,
        pages,
        isAdministrator,
        hasToken: tokenId !== undefined,
        tokenExpiresAt: token && expiresSoon(token, Date.now()) ? token.expiresAt : undefined,
        causes: overview && byCause(overview.problems),
        activity,
        waiting: overview?.waiting,
        steps: overview?.steps ?? [],
        figures: overview?.figures,
      };
      return managePage(page, language);
    });
  });
};

async function readActivity(request: FastifyRequest, { callerOf, crawls, campaigns, siteRuns }: FeatureNeeds) {
  const caller = callerOf(request);
  const sites = runningSites({ siteRuns }, caller);
  return { sites, crawls: await visibleCrawls(crawls, caller), campaigns: visibleCampaigns(campaigns, caller) };
}

async function readOverview(request: FastifyRequest, options: FeatureNeeds) {
  const { collectionList, collections } = options.services;
  const language = languageOf(request);
  const [totals, problems, waiting] = await Promise.all([
    collections.totals(),
    options.problems.read(language),
    options.readDecisions(request),
  ]);
  const all = collectionList.all();
  const sumOf = (field: "files" | "captures" | "bytes", some = all) =>
    some.reduce((sum, { name }) => sum + (totals.get(name)?.[field] ?? 0), 0);
  const partners = trustedPeers(options).length;
  const steps = firstSteps({
    status: options.archiveState().status,
    identityExport: options.identityExports.state(),
    isNamed: appearanceOf(request).isNamed,
    hasCollection: all.some(
      ({ name }) => name !== DEFAULT_COLLECTION.name || collectionList.descriptionOf(name).title !== "",
    ),
    files: sumOf("files"),
    partners,
  });
  const listed = options.access.allReadable(options.callerOf(request)).filter(isShownInLists);
  const bytes = sumOf("bytes", listed);
  const figures = {
    collections: listed.length,
    captures: sumOf("captures", listed),
    bytes,
    partners,
    keptBytes: sumOf("bytes") - bytes,
  };
  return { problems: otherProblems(problems, waiting), waiting, steps, figures };
}
