/** Connects the copy map to its pages, commands, metrics and notifications. */

import type { Registry } from "prom-client";
import packageJson from "../../../package.json" with { type: "json" };
import type { IncidentLog } from "../../archive/integrity/incident-log.ts";
import type { CollectionHolder } from "../../contract/collection-holders.ts";
import type { CopyMapService } from "../../federation/copy-map/copy-map-service.ts";
import type { NodeIdentity } from "../../federation/identity/node-identity.ts";
import type { Sync } from "../../federation/sync/sync.ts";
import { ReportReaders } from "../../operations/report-readers.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { fetchListed, withdrawListed } from "./absent-files.ts";
import { CopyAlerts } from "./copy-alerts.ts";
import { createCopyMetrics } from "./metrics.ts";
import type { CopyService } from "./service.ts";

interface CopyReportingParts {
  readonly copyMap: CopyMapService;
  readonly incidents: Pick<IncidentLog, "of">;
  readonly holdersOf: (collection: string) => readonly CollectionHolder[];
  readonly sync: Pick<Sync, "transfers" | "fetchReported" | "keeping">;
  readonly identity: Pick<NodeIdentity, "keys">;
  readonly config: { readonly dataDir: string };
  readonly registry: Registry;
  readonly logger: Logger;
}

export function createCopyReporting(parts: CopyReportingParts) {
  const { copyMap, holdersOf, sync, identity, config, registry, logger } = parts;
  const service: CopyService = {
    summaries: copyMap.summaries,
    files: copyMap.files,
    verify: copyMap.verify,
    fetch: fetchListed({ copyMap, sync }, () => identity.keys().nodeId),
    map: async (collection, signal) => {
      const map = await copyMap.map(collection, signal);
      if (map === undefined) return undefined;
      const reports = holdersOf(collection);
      const holders = map.holders.map((holder) => {
        const shortage = reports.find(({ nodeId }) => nodeId === holder.nodeId)?.shortage;
        return { ...holder, ...(shortage && { shortage }) };
      });
      return { ...map, holders, transfers: (await sync.transfers()).filter((one) => one.collection === collection) };
    },
    incidents: (collection, signal) => parts.incidents.of(collection, signal),
    issuer: () => {
      const { nodeId, serviceKey, delegation } = identity.keys();
      return { nodeId, serviceKey, delegation, version: packageJson.version };
    },
  };
  createCopyMetrics(registry, copyMap.summaries);
  const alerts = new CopyAlerts({
    copyMap,
    file: dataFiles(config.dataDir).copyAlerts,
    nowMs: () => Date.now(),
    logger,
  });
  return { service, alerts, reports: new ReportReaders(), withdraw: withdrawListed({ copyMap, sync }) };
}
