import type { Component } from "../../../../platform/lifecycle/component.ts";
import type { createDefinitions, DefinitionNeeds } from "../definitions/create-definitions.ts";
import { HeldReports } from "./held-reports.ts";
import { reportCalls } from "./report-calls.ts";

export function createReports(
  { services, identity, peers, documents, state, logger }: DefinitionNeeds,
  campaigns: ReturnType<typeof createDefinitions>,
) {
  const warned = new Set<string>();
  const reports = new HeldReports({
    definitions: campaigns.definitions,
    stored: campaigns.store,
    current: campaigns.peers.current,
    movesSince: (nodeId) => peers.successions.movesSince(nodeId),
    edits: services.edits,
    keys: identity.keys,
    fence: state.fence,
    calls: reportCalls(peers.links),
    watches: documents.watches,
    failed: (error) => logger.warn({ err: error }, "could not update the reports of a campaign"),
    unreachable: (peer, error) => logger.debug({ peer, err: error }, "could not fetch the reports of a campaign"),
    refused: (refusal) => logger.warn(refusal, "refused further reports of an archive in a campaign"),
    rejected: (peer, reason) => {
      logger[warned.has(peer) ? "debug" : "warn"]({ peer, reason }, "an archive in a campaign sent an invalid report");
      warned.add(peer);
    },
  });
  documents.waits.add(reports.server);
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
  return { service: reports, stored, component, server: reports.server };
}
