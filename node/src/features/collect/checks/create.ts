/** Creates the services of quality checks on the primary. */

import { siteOfCrawl } from "../../../collect/site-care/site-crawl.ts";
import type { Core } from "../../feature.ts";
import type { Campaigns } from "../campaigns/campaign-service.ts";
import { Comparisons, type ComparisonsParts } from "./comparisons.ts";
import { MissingFetches } from "./missing-fetches.ts";
import { Reviews } from "./reviews.ts";

type Needs = Pick<
  Core,
  "config" | "services" | "intake" | "search" | "browsers" | "allCrawls" | "activeSites" | "logger"
>;

export function createChecks(
  needs: Needs,
  openReplay: ComparisonsParts["openReplay"],
  campaigns: Pick<Campaigns, "list">,
) {
  const { config, services, intake, search, browsers, allCrawls, activeSites, logger } = needs;
  const isCrawling = async () =>
    activeSites().some(({ obstacle }) => obstacle?.kind !== "quota") ||
    (await allCrawls()).some(({ state, obstacle }) => state === "running" || obstacle?.kind === "browser");
  const siteOf = (collection: string, crawl = "") => siteOfCrawl(services.siteRecords.list(collection), crawl);
  const stepsOf: ComparisonsParts["stepsOf"] = ({ crawl = "", collection }) => {
    const own = services.settings.get("crawls", crawl)?.value ?? siteOf(collection, crawl);
    if (own?.collection === collection) return own.steps;
    return campaigns.list().find(({ name, role }) => name === crawl && role === "participant")?.held?.definition.terms
      .steps;
  };
  const comparisons = new Comparisons({ config, services, openReplay, browsers, isCrawling, stepsOf, logger });
  const missingFetches = new MissingFetches({
    ...{ config, intake, logger },
    collections: services.collectionList.all,
    missingResources: comparisons.missingResources,
    withdrawnPages: services.withdrawnPages,
    checkAgain: (page, signal) => comparisons.checkAgain(page, signal),
    requestsOf: (page) => comparisons.requestsOf(page),
    crawlOf: async (page) => {
      const name = (await comparisons.of(page))?.crawl;
      return (
        (await allCrawls()).find(({ settings }) => settings.name === name)?.settings ?? siteOf(page.collection, name)
      );
    },
    ofTrustedPeers: search.ofTrustedPeers,
    ofOtherArchives: search.ofOtherArchives,
    nowMs: () => Date.now(),
  });
  return { services: { comparisons, missingFetches, reviews: new Reviews(services.edits) } };
}
