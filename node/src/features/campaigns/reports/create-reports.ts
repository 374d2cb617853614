/** Connects the reports of campaigns to the archive and its peers. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Peering } from "../../../federation/create-peering.ts";
import type { NodeIdentity } from "../../../federation/identity/node-identity.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { createCampaigns } from "../definitions/create-definitions.ts";
import { HeldReports } from "./held-reports.ts";
import { reportCalls } from "./report-calls.ts";

interface Parts {
  readonly campaigns: Pick<ReturnType<typeof createCampaigns>, "definitions" | "store" | "peers">;
  readonly services: Pick<ArchiveServices, "edits">;
  readonly identity: Pick<NodeIdentity, "keys">;
  readonly peers: Pick<Peering, "links">;
  readonly state: NodeState;
  readonly logger: Logger;
}

export function createCampaignReports({ campaigns, services, identity, peers, state, logger }: Parts) {
  const warned = new Set<string>();
  const reports = new HeldReports({
    definitions: campaigns.definitions,
    stored: campaigns.store,
    current: campaigns.peers.current,
    edits: services.edits,
    keys: identity.keys,
    calls: reportCalls(peers.links),
    failed: (error) => logger.warn({ err: error }, "could not update the reports of a campaign"),
    unreachable: (peer, error) => logger.debug({ peer, err: error }, "could not fetch the reports of a campaign"),
    refused: (refusal) => logger.warn(refusal, "refused further reports of a member of a campaign"),
    rejected: (peer, reason) => {
      logger[warned.has(peer) ? "debug" : "warn"]({ peer, reason }, "a member of a campaign sent an invalid report");
      warned.add(peer);
    },
  });
  /** It starts after the definitions are loaded, and before requests are served. */
  const stored: Component = {
    name: "stored campaign reports",
    start: () => reports.load(),
    stop: () => reports.stop(),
  };
  const component: Component = {
    name: "campaign reports",
    start: async () => reports.follow(true),
    stop: async () => reports.follow(false),
  };
  const service: HeldReports = reports;
  return { service, stored, component, routes: { server: reports.server, draining: state.draining } };
}
