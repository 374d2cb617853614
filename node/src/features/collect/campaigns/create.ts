/** Creates the services of campaigns on the primary. */

import type { Measured } from "../../../protocol/campaign-messages.ts";
import type { PeerRoutes } from "../../feature.ts";
import { CampaignConsole } from "./console/campaign-console.ts";
import { createDefinitions, type DefinitionNeeds } from "./definitions/create-definitions.ts";
import { campaignDefinitionRoutes } from "./definitions/peer-api.ts";
import { createReports } from "./reports/create-reports.ts";
import { campaignReportRoutes } from "./reports/peer-api.ts";
import { createWork, type WorkNeeds } from "./work/create-work.ts";

/** @param hasAllEntries - false while the operator has not delivered all seed lists */
export function createCampaigns(needs: DefinitionNeeds & WorkNeeds, hasAllEntries: () => boolean) {
  const { services, peers, nodeId, state } = needs;
  const measured = (name: string): Measured | undefined => work.measured(name);
  const held = createDefinitions(needs, { hasAllEntries, measured });
  const reports = createReports(needs, held);
  const work = createWork(needs, held, reports.service);
  const campaigns = new CampaignConsole({
    views: work.views,
    service: held.service,
    entryOf: (name) => services.settings.get("crawls", name)?.value,
    knownName: (id) => (id === nodeId() || peers.names.ofKnown(id) ? peers.names.forReaders(id) : undefined),
    nodeId,
    membersOf: (group) => peers.trust.membersOf(group),
    isTrusted: (id) => peers.trust.isNamed(id),
    peerName: peers.names.of,
    skipsPages: (name, id) => reports.service.statuses(name).get(id)?.status.skips === true,
    monotonicMs: () => performance.now(),
  });
  const peerRoutes: PeerRoutes = async (app, { callerOf }) => {
    await app.register(campaignDefinitionRoutes, { callerOf, server: held.server, draining: state.draining });
    await app.register(campaignReportRoutes, { callerOf, server: reports.server, draining: state.draining });
  };
  return {
    services: { campaigns },
    components: {
      stored: [held.stored, reports.stored],
      exchange: [held.component, reports.component],
      work: work.components,
    },
    peerRoutes,
    /** For the crawler. */
    sites: work.sites,
    /** For erasures. */
    isNeededByCrawler: work.isNeededByCrawler,
    all: work.all,
    views: { ...work.views, list: held.service.list },
  };
}
