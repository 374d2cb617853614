/** The fifth stage of a primary: the crawler and the services of features. */

import { createCrawls } from "../../collect/crawl/crawls.ts";
import type { CrawlLifecycle } from "../../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { createCrawlMetrics } from "../../collect/crawl/lifecycle/metrics.ts";
import { SharedCrawls } from "../../collect/crawl/sharing/shared-crawls.ts";
import { createCampaigns } from "../../features/collect/campaigns/create.ts";
import { createChecks } from "../../features/collect/checks/create.ts";
import { createArchiveCopies } from "../../features/collect/copy-from-archives/create.ts";
import { createCoverage } from "../../features/collect/coverage/create.ts";
import { siteNotices } from "../../features/collect/sites/care/attention.ts";
import { createSourceServices } from "../../features/collect/sources/create.ts";
import type { Core } from "../../features/feature.ts";
import { createCopyReporting } from "../../features/federate/copies/create-copy-reporting.ts";
import { LocalFactsReader } from "../../features/federate/copies/local-facts.ts";
import { createGroupServices } from "../../features/federate/groups/create.ts";
import { createNotifications } from "../../features/operate/notifications/create.ts";
import { createProblemMetrics } from "../../features/operate/status/metrics.ts";
import { ProblemList } from "../../features/operate/status/problem-list.ts";
import { problemSources } from "../../features/problems.ts";
import { createAttestations } from "../../features/read/attestations/create.ts";
import { createThumbnails } from "../../features/read/thumbnails/create.ts";
import { createWatches } from "../../features/read/watches/create.ts";
import { nodeServices, type PublicAppOptions } from "../apps/public-app.ts";
import { openOwnReplaySource, openReplaySource } from "../apps/replay-source.ts";
import { createBrowsers } from "../create-browsers.ts";
import { admission } from "../listeners.ts";
import { modeOfReaders } from "../replay-hosts.ts";
import type { WithCopies } from "./copies.ts";
import { createErasures } from "./erasures.ts";

export type WithFeatures = ReturnType<typeof addFeatures>;

/** @param routes - for the browsers that open archived pages, and for the list of problems; not called before the start */
export function addFeatures(node: WithCopies, routes: () => Omit<PublicAppOptions, "listener">) {
  const { loaded, config, logger, registry, state, nodeId, services, secrets, archiveUid, peers, gossip } = node;
  const { settings, edits } = services;
  const { delivered } = node.ofOperator;
  const admitted = admission(config, node.work, { ...services, presentId: node.presentId }, node.shared.counter);
  const browsers = createBrowsers(delivered, config.files.keys);
  const { intake } = node.owned;
  const allCrawls: CrawlLifecycle["all"] = () => crawls.service.all();
  const activeSites: Core["activeSites"] = () => crawls.siteRuns.active();
  const core: Core = {
    ...node,
    access: admitted.access,
    mirrors: node.mirrors.service,
    intake,
    browsers,
    allCrawls,
    activeSites,
  };

  const campaigns = createCampaigns(core, () => (delivered?.missingSeedLists.length ?? 0) === 0);
  const openReplay = () => openReplaySource(routes(), (isPublic) => modeOfReaders(loaded, isPublic));
  const checks = createChecks(core, openReplay, campaigns.views);
  const sharing = new SharedCrawls({
    crawls: () => settings.list("crawls"),
    nodeId,
    calls: peers.links,
    directory: gossip.directory,
    monotonicMs: () => performance.now(),
  });
  const crawls = createCrawls({
    ...{ config, services, settings, edits, state, logger, archiveUid, browsers, sharing, secrets },
    sites: campaigns.sites,
    originals: services.originals,
    intake: checks.services.comparisons.watching(intake),
    metrics: createCrawlMetrics(registry),
  });
  const ofCopies = { ...node, copyMap: node.copyMap.service, holders: node.publishing.holders };
  const localFacts = new LocalFactsReader({ ...ofCopies, nameOf: peers.names.of });
  const groups = createGroupServices(core, node.groups, localFacts.all, node.buckets.isUnconfirmed);
  const copies = createCopyReporting({
    ...ofCopies,
    localFacts,
    isPublic: (name) => settings.get("collections", name)?.value.access === "Public",
    groups: groups.services.groups.views,
  });
  const problems = new ProblemList({
    ...{ state, logger, monotonicMs: () => performance.now() },
    sources: (language, signal) => problemSources(nodeServices(routes()), language, signal),
  });
  createProblemMetrics(registry, problems);
  const notifications = createNotifications(core, async () => ({
    problems: await problems.read("en"),
    // The problems include this failure.
    crawls: await allCrawls().catch(() => []),
    campaigns: campaigns.all(),
    sites: siteNotices({ siteRuns: crawls.siteRuns, siteHistories: services.siteHistories }, Date.now()),
    copies: [...(await copies.alerts.check()), ...(await node.droppedCopies.notices())],
  }));
  const features = {
    campaigns,
    checks,
    notifications,
    archiveCopies: createArchiveCopies(core),
    attestations: createAttestations(core),
    coverage: createCoverage(core),
    groups,
    sources: createSourceServices(core),
    thumbnails: createThumbnails(core, () => openOwnReplaySource(routes(), services)),
    watches: createWatches(core, notifications.channels),
  };
  const erasures = createErasures(node, {
    isNeededByCrawler: campaigns.isNeededByCrawler,
    removePictures: (collection, signal) =>
      Promise.all([
        features.thumbnails.services.thumbnails.sweep(),
        checks.services.comparisons.removePictures(collection, signal),
      ]),
  });
  return { ...node, admitted, browsers, sharing, crawls, features, problems, copies, erasures };
}
