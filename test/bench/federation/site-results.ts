/** Writes results for all sites of a campaign into the folder of its stopped owner, through the node's own modules. */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveServices } from "../../../node/src/archive/archive.ts";
import { PACK } from "../../../node/src/archive/storage/packs.ts";
import {
  DefinitionStore,
  keyOf,
  ownRef,
} from "../../../node/src/features/collect/campaigns/definitions/definition-store.ts";
import { ReportStore } from "../../../node/src/features/collect/campaigns/reports/report-store.ts";
import { readNodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { keyed, signBatch } from "../../../node/src/protocol/campaign-report-signatures.ts";
import type { SiteEntry } from "../../../node/src/protocol/campaign-reports.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { startedArchive } from "../../testkit/components/archive-in-process.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

export interface Results {
  readonly name: string;
  readonly sites: number;
  readonly runs: number;
  readonly siteAt: (number: number) => string;
}

/** They also share a batch. */
const SITES_PER_FILE = 20;
const FILES_PER_WRITE = 200;
/** One of so many sites has failed URLs. */
export const SITES_PER_FAILURE = 10;
const DEADLINE_MS = 600_000;

export async function writeResults(dataDir: string, results: Results): Promise<void> {
  const archive = await startedArchive({ ...embeddedConfig(dataDir), logLevel: "error" });
  try {
    await writeRuns(archive.services, dataDir, results);
    await archive.searchable(AbortSignal.timeout(DEADLINE_MS));
  } finally {
    await archive.stop(AbortSignal.timeout(DEADLINE_MS));
  }
  // They protect against a power failure. The next start would flush each of their files.
  const { incoming } = dataFiles(dataDir);
  for (const name of await readdir(incoming)) if (PACK.test(name)) await rm(join(incoming, name));
}

async function writeRuns({ edits, intake }: ArchiveServices, dataDir: string, results: Results): Promise<void> {
  const { name, sites, runs, siteAt } = results;
  const { nodeId, delegation, serviceKey } = await readNodeKeys(dataFiles(dataDir).keys);
  const definitions = new DefinitionStore(edits);
  await definitions.load(AbortSignal.timeout(DEADLINE_MS));
  const { id = "", version = 0, started = 0 } = definitions.get(ownRef(name))?.definition ?? {};
  const reports = new ReportStore(edits, `${keyOf(ownRef(name))}/${id}`);
  const header = { owner: nodeId, campaign: name, id, member: nodeId, delegation };
  const origin = { kind: "crawl", crawl: name, campaign: name } as const;
  for (let run = started; run < started + runs; run += 1) {
    for (const firsts of steps(0, sites, SITES_PER_FILE * FILES_PER_WRITE)) {
      const parts = steps(firsts, Math.min(sites, firsts + SITES_PER_FILE * FILES_PER_WRITE), SITES_PER_FILE);
      const files = parts.map((first) => ({ first, ...fileOf(siteAt(first), run) }));
      await intake.ingestSmallFiles(files, { collection: "default", onlySound: true, origin });
      const batches = files.map(({ first, hash, bytes }) => {
        const entries = steps(first, Math.min(sites, first + SITES_PER_FILE), 1).map(
          (at): SiteEntry => ({
            ...{ kind: "site", site: siteAt(at), version, result: "stored", ...figuresOf(at) },
            ...{ files: [{ hash, size: bytes.length }], ended: run },
          }),
        );
        return keyed(signBatch({ ...header, version: run + first, run, entries }, serviceKey));
      });
      await reports.saveBatches(batches);
    }
  }
}

const steps = (from: number, to: number, step: number): number[] =>
  Array.from({ length: Math.ceil((to - from) / step) }, (_none, at) => from + at * step);

function figuresOf(at: number): Pick<SiteEntry, "pages" | "bytes" | "failed" | "problems"> {
  const [pages, failed] = [1 + (at % 400), at % SITES_PER_FAILURE === 0 ? 3 : 0];
  return { pages, bytes: pages * 25_000, failed, problems: failed > 0 ? { error: failed } : {} };
}

/** It has no page, so the bench measures what the number of files costs. */
function fileOf(site: string, run: number) {
  const block = httpResponse({ status: 404, body: String(run) });
  const bytes = warcRecord({ uri: `https://${site}/`, block });
  return { hash: sha256Of(bytes), filename: `${site}-${run}.warc`, bytes };
}
