/** Writes the definitions, files and signed logs of campaigns, as their owner does when it crawls all sites itself. */
import type { ArchiveServices } from "../../../node/src/archive/archive.ts";
import type { AuditLog } from "../../../node/src/archive/edits/audit-log.ts";
import { connectCampaigns } from "../../../node/src/features/collect/campaigns/campaigns.ts";
import { keyOf, ownRef } from "../../../node/src/features/collect/campaigns/definitions/definition-store.ts";
import { ReportStore } from "../../../node/src/features/collect/campaigns/reports/report-store.ts";
import type { NodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { keyed, signBatch } from "../../../node/src/protocol/campaign-report-signatures.ts";
import { keptRuns, type SiteEntry } from "../../../node/src/protocol/campaign-reports.ts";
import { pageFile } from "./files.ts";

const ENTRIES_PER_BATCH = 5;

function unused(): never {
  throw new Error("the archive has no peers");
}

export function campaignWriter(services: ArchiveServices, keys: NodeKeys, changes: AuditLog) {
  const { nodeId, delegation, serviceKey } = keys;
  const { service, store } = connectCampaigns({
    ...{ settings: services.settings, edits: services.edits, changes, keys: () => keys, ownIds: () => [nodeId] },
    ...{ hasAllEntries: () => true, measured: () => undefined, report: () => undefined, failed: console.error },
    ...{ links: { json: unused }, watches: undefined as never, admitGuests: unused },
    peers: {
      ...{ nodeId: () => nodeId, current: (id) => id, nameOf: unused, addressesOf: unused, approvedIn: unused },
      ...{
        isTrusted: () => false,
        mayBeTrusted: () => false,
        isBlocked: () => false,
        isPlain: () => false,
        latestTimeMs: () => undefined,
        possibleOwners: () => [],
      },
    },
  });

  /** @returns a function that records one run */
  return async (name: string, sites: readonly string[], schedule?: string): Promise<(run: number) => Promise<void>> => {
    // Without capacity, the node never requests these sites.
    const seeds = sites.map((site) => `https://${site}/`);
    await service.create({ name, collection: "default", seeds, capacity: 0, ...(schedule && { schedule }) }, "Ada");
    const { id = "", version = 0 } = store.get(ownRef(name))?.definition ?? {};
    const reports = new ReportStore(services.edits, `${keyOf(ownRef(name))}/${id}`);
    const runs: number[] = [];
    return async (run) => {
      const files = sites.map((site, at) => pageFile(`${name}-${site}-${run}.warc`, seeds[at] ?? "", [run]));
      const origin = { kind: "crawl", crawl: name, campaign: name } as const;
      await services.intake.ingestSmallFiles(files, { collection: "default", onlySound: true, origin });
      const entries = files.map(
        ({ hash, bytes: { length: size } }, at): SiteEntry => ({
          ...{ kind: "site", site: sites[at] ?? "", version, result: "stored", pages: 1, bytes: size, failed: 0 },
          ...{ problems: {}, files: [{ hash, size }], ended: run + at },
        }),
      );
      const header = { owner: nodeId, campaign: name, id, member: nodeId, delegation, run };
      const parts = Map.groupBy(entries, (_entry, at) => Math.floor(at / ENTRIES_PER_BATCH));
      await reports.saveBatches(
        Array.from(parts, ([at, some]) =>
          keyed(signBatch({ ...header, version: run + at, entries: some }, serviceKey)),
        ),
      );
      runs.push(run);
      for (const old of runs.splice(0, runs.length - keptRuns(sites.length))) await reports.deleteRun(old);
    };
  };
}
