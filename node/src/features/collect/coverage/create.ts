/** Creates the services of coverage checks on the primary. */

import { SiteReader } from "../../../archive/catalog/sites/site-reader.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Core, PeerRoutes } from "../../feature.ts";
import { CoverageChecks } from "./coverage-checks.ts";
import { siteSummaryRoutes } from "./peer-api.ts";

type Needs = Pick<Core, "config" | "services" | "access" | "withheld" | "nodeId" | "peers" | "gossip" | "search">;

export function createCoverage({ config, services, access, withheld, nodeId, peers, gossip, search }: Needs) {
  const { withdrawnPages } = services;
  const collections = services.collectionList.all;
  const summaries = new SiteReader({
    database: dataFiles(config.dataDir).catalog,
    collections: services.hiddenCollections.withKnown,
    withdrawnPages,
  });
  const coverage = new CoverageChecks({
    ...{ summaries, access, withheld },
    directory: gossip.currentDirectory,
    otherArchives: search.otherArchives,
    collections: () => collections().map(({ name }) => name),
    calls: peers.links,
    self: () => ({ nodeId: nodeId(), name: config.name }),
    peerName: peers.names.of,
  });
  const stop = async () => {
    await coverage.close();
    await summaries.close();
  };
  const component: Component = { name: "coverage checks", start: async () => {}, stop };
  const peerRoutes: PeerRoutes = async (app, options) => {
    await app.register(siteSummaryRoutes, { ...options, siteSummaries: summaries });
  };
  return { services: { coverage }, component, peerRoutes };
}
