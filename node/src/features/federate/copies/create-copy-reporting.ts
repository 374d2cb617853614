/** Connects the copy map to its pages, commands, metrics and notifications. */

import type { Registry } from "prom-client";
import packageJson from "../../../../package.json" with { type: "json" };
import type { IncidentLog } from "../../../archive/integrity/incident-log.ts";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import type { GroupView } from "../../../contract/reports/group-view.ts";
import type { CopyMapService } from "../../../federation/copy-map/copy-map-service.ts";
import type { NodeIdentity } from "../../../federation/identity/node-identity.ts";
import type { Holders } from "../../../federation/mirrors/owner/holders.ts";
import type { Sync } from "../../../federation/sync/sync.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { fetchListed } from "./absent-files.ts";
import { CopyAlerts } from "./copy-alerts.ts";
import { CopyRemovals, type RemovalParts } from "./copy-removals.ts";
import type { LocalFacts, LocalFactsReader } from "./local-facts.ts";
import { createCopyMetrics } from "./metrics.ts";
import { safetyOf } from "./safety.ts";
import type { CopyService } from "./service.ts";
import { sharedReading } from "./shared-reading.ts";
import { doubted } from "./unconfirmed.ts";

interface CopyReportingParts extends RemovalParts {
  readonly copyMap: CopyMapService;
  readonly incidents: Pick<IncidentLog, "of">;
  readonly holders: Pick<Holders, "full">;
  readonly localFacts: LocalFactsReader;
  readonly groups: () => readonly GroupView[];
  readonly buckets: { readonly isUnconfirmed: () => boolean };
  readonly sync: Pick<Sync, "transfers" | "fetchReported" | "keeping">;
  readonly identity: Pick<NodeIdentity, "keys">;
  readonly config: { readonly dataDir: string };
  readonly isPublic: (collection: string) => boolean;
  readonly registry: Registry;
  readonly logger: Logger;
}

export function createCopyReporting(parts: CopyReportingParts) {
  const { copyMap, localFacts, buckets, sync, identity, config, registry, logger } = parts;
  // The state of a collection in a group also depends on what the members report.
  const inGroups = sharedReading(
    () => new Map(parts.groups().flatMap(({ collections }) => collections.map(({ local, safety }) => [local, safety]))),
  );
  const judge = (facts: LocalFacts): CopySummary => {
    const { state, cause, actor } = inGroups().get(facts.summary.collection) ?? safetyOf(facts);
    return { ...facts.summary, safety: { state, ...(cause && { cause }), ...(actor && { actor }) } };
  };
  const judged = sharedReading(() => Array.from(localFacts.all().values(), judge));
  const shown = (all: readonly CopySummary[]) => (buckets.isUnconfirmed() ? all.map(doubted) : all);
  const service: CopyService = {
    summaries: () => shown(judged()),
    keepersOf: copyMap.keepersOf,
    file: copyMap.file,
    files: copyMap.files,
    verify: copyMap.verify,
    fetch: fetchListed({ copyMap, sync }, () => identity.keys().nodeId),
    map: async (collection, signal) => {
      const map = await copyMap.map(collection, signal);
      if (map === undefined) return undefined;
      await localFacts.load(map.summary);
      const counted = judge(localFacts.of(map.summary));
      const summary = buckets.isUnconfirmed() ? doubted(counted) : counted;
      const reports = parts.holders.full(collection);
      const holders = map.holders.map((holder) => {
        const shortage = reports.find(({ nodeId }) => nodeId === holder.nodeId)?.shortage;
        return { ...holder, ...(shortage && { shortage }) };
      });
      return {
        ...map,
        summary,
        holders,
        transfers: (await sync.transfers()).filter((one) => one.collection === collection),
      };
    },
    incidents: (collection, signal) => parts.incidents.of(collection, signal),
    issuer: () => {
      const { nodeId, serviceKey, delegation } = identity.keys();
      return { nodeId, serviceKey, delegation, version: packageJson.version };
    },
  };
  createCopyMetrics(
    registry,
    sharedReading(() => shown(copyMap.summaries())),
    parts.isPublic,
  );
  const alerts = new CopyAlerts({
    summaries: service.summaries,
    file: dataFiles(config.dataDir).copyAlerts,
    nowMs: () => Date.now(),
    logger,
  });
  return { service, alerts, judged, removals: new CopyRemovals(parts) };
}
