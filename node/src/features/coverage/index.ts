/** Creates the coverage checks of users, and the summaries of sites that they and peers ask for. */

import type { AccessPolicy } from "../../archive/access.ts";
import type { ArchiveServices } from "../../archive/archive.ts";
import { SiteReader } from "../../archive/catalog/sites/site-reader.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";
import type { NodeConfig } from "../../contract/config-schema.ts";
import type { Peering } from "../../federation/create-peering.ts";
import type { OtherArchiveClients } from "../../federation/other-archives/clients.ts";
import type { PeerDirectory } from "../../federation/peers/peer-calls.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { CoverageChecks } from "./coverage-checks.ts";

interface CoverageParts {
  readonly config: NodeConfig;
  readonly services: Pick<ArchiveServices, "collectionList" | "withdrawnPages">;
  readonly access: AccessPolicy;
  readonly peers: Pick<Peering, "links" | "names">;
  readonly directory: PeerDirectory;
  readonly otherArchives: OtherArchiveClients;
  readonly withheld: Withheld;
  readonly nodeId: () => string;
}

export function createCoverage(parts: CoverageParts) {
  const { config, services, access, peers, directory, otherArchives, withheld, nodeId } = parts;
  const { withdrawnPages } = services;
  const collections = services.collectionList.all;
  const summaries = new SiteReader({ database: dataFiles(config.dataDir).catalog, collections, withdrawnPages });
  const checks = new CoverageChecks({
    ...{ summaries, access, directory, otherArchives },
    collections: () => collections().map(({ name }) => name),
    withheld,
    calls: peers.links,
    self: () => ({ nodeId: nodeId(), name: config.name }),
    peerName: peers.names.of,
  });
  const stop = async () => {
    await checks.close();
    await summaries.close();
  };
  const component: Component = { name: "coverage checks", start: async () => {}, stop };
  return { summaries, checks, component };
}
