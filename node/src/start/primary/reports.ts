/** What a primary tells about itself: to the operator on the admin port, and to staff on the status page. */

import { polledTotals } from "../../archive/collections/collection-totals.ts";
import type { AdminStatus } from "../../contract/admin/admin-api.ts";
import type { CopySummary } from "../../contract/reports/copy-map.ts";
import type { ArchiveState } from "../../features/operate/status/archive-state.ts";
import { collectionStates } from "../collection-states.ts";
import { collectionsReport, keepsCopies } from "../collections-report.ts";
import { crawlStatus } from "../crawl-status.ts";
import { ownsMirroredCollections } from "../create-identity-exports.ts";
import type { adminListener } from "../listeners.ts";
import { nodeStatus } from "../node-status.ts";
import { crawlsReport } from "../operator-settings/crawls-report.ts";
import { groupsReport } from "../operator-settings/groups-report.ts";
import { createOtherArchivesReport } from "../operator-settings/other-archives-report.ts";
import type { createPrimaryRecovery } from "../primary-recovery.ts";
import { memberStatus } from "../role.ts";
import type { WithFeatures } from "./features.ts";

export interface Reports {
  readonly admin: Parameters<typeof adminListener>[1];
  readonly archiveState: () => ArchiveState;
}

export function createReports(node: WithFeatures, recovery: ReturnType<typeof createPrimaryRecovery>): Reports {
  const { loaded, identity, state, services, ofOperator, peers, gossip, invitations, sync, mirrorFiles } = node;
  const { settings } = services;
  const { delivered } = ofOperator;
  const copyMap = node.copyMap.service;
  const crawls = node.crawls.service;
  const otherArchives = createOtherArchivesReport(settings, node.search.otherArchives, state.draining);
  const ofMember = memberStatus(node);
  const status = (): AdminStatus =>
    nodeStatus(loaded, identity, state, {
      ...node.buckets.status(),
      ...node.shared.status(),
      ...node.archive.searchStatus(),
      ...ofMember(),
      settings: ofOperator.report(),
      ...(delivered && { browsers: node.browsers.demand() }),
      otherArchives: otherArchives(),
      invitations: { waiting: invitations.isWaiting },
      ...node.peerObjects.status,
      keepsCopies: keepsCopies(copyMap.summaries()),
      isMirrored: ownsMirroredCollections(services.collectionList, node.records),
      hasGroups: settings.list("groups").length > 0,
      ...sync.damaged.status,
      ...(node.lastingWarnings.causeOf("volume-lost") !== undefined && { isVolumeLost: true }),
      ...node.features.sources.status(),
      ...(loaded.member === undefined ? {} : { member: loaded.member }),
      ...(recovery.left === undefined ? {} : { takingBack: recovery.left }),
    });
  const campaigns = node.features.campaigns.views;
  const totals = polledTotals(
    services.collections,
    () => services.holdings.nextChange(),
    () => performance.now(),
  );
  const stored = async (): Promise<Pick<AdminStatus, "stored">> => {
    const all = state.phase === "Starting" ? undefined : await totals();
    const sum = (of: "files" | "bytes") => [...(all?.values() ?? [])].reduce((total, one) => total + one[of], 0);
    return all === undefined ? {} : { stored: { files: sum("files"), bytes: sum("bytes") } };
  };
  const collections = async (copies: readonly CopySummary[]) => {
    const [counted, problems] = await Promise.all([totals(), node.problems.reportByCollection()]);
    return collectionStates({
      ...{ settings, problems, totals: counted, copies },
      lifecycleOf: (name) => services.collectionList.lifecycleOf(name),
      inheritedOf: (name) => services.inheritedRules.of(name)?.summary,
    });
  };
  return {
    admin: {
      status,
      settings: delivered,
      confirm: node.confirmations?.fromOperator,
      collections: () =>
        collectionsReport({
          collections,
          copyMap: { summaries: node.copies.judged, holderIdsOf: copyMap.holderIdsOf },
          mirrors: node.mirrors.service,
          sync: { ...sync, mirrors: { filesOf: mirrorFiles } },
        }),
      crawls: () => crawlsReport({ state, crawls, campaigns, settings, versions: () => delivered?.crawlVersions }),
      groups: async () =>
        groupsReport(node.features.groups.services.groups.reportedViews(), (name) => {
          const entry = settings.get("groups", name);
          return entry?.owner === "operator" ? entry.value : undefined;
        }),
      storedStatus: async () => {
        const [ofCrawls, ofProblems, ofFiles] = await Promise.all([
          crawlStatus(crawls, state),
          node.problems.report(),
          stored(),
        ]);
        return { ...ofCrawls, ...ofProblems, ...ofFiles };
      },
      depart: () => gossip.gossip.departureNotices.depart(),
      reports: {
        peers: () => invitations.addTo(gossip.reports.peers()),
        discoveries: gossip.reports.discoveries,
        policies: () => ({ ...sync.policies(), runs: [...sync.runs()] }),
      },
    },
    archiveState: () => ({
      status: status(),
      ...node.peerSettings.current(),
      peerName: peers.names.of,
      peers: gossip.reports.peers(),
      discoveries: gossip.reports.discoveries(),
      policies: sync.policies(),
      damaged: sync.damaged.hashes,
      textBacklog: node.archive.textBacklog(),
      fixityCompletedMs: node.fixity.completedMs,
      configProblems: loaded.problems(),
    }),
  };
}
