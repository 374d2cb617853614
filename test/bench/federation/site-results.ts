/** The heap that the result of a finished site takes at each member of a campaign: in its log, and in the merged view. */
import { hash } from "node:crypto";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { SiteIndex } from "../../../node/src/features/campaigns/definitions/site-index.ts";
import { RunReader } from "../../../node/src/features/campaigns/progress/run-reader.ts";
import { SiteBoard } from "../../../node/src/features/campaigns/progress/site-board.ts";
import { BatchLog } from "../../../node/src/features/campaigns/reports/batch-log.ts";
import { keyed, type SignedBatch } from "../../../node/src/protocol/campaign-report-signatures.ts";

const SITES = 100_000;
/** They share a file and a batch. */
const SITES_PER_FILE = 20;
const MEMBER = "a".repeat(64);

function heapBytes(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
  return process.memoryUsage().heapUsed;
}

export function bytesPerResult(siteAt: (number: number) => string): number {
  const version = Date.now();
  const sites = SiteIndex.of(Array.from({ length: SITES }, (_, at) => ({ site: siteAt(at), since: version })));
  const before = heapBytes();
  const log = new BatchLog();
  for (let first = 0; first < SITES; first += SITES_PER_FILE) {
    const files = [{ hash: hash("sha256", String(first)), size: 1e8 }];
    const result = { kind: "site", version, result: "stored", pages: 200, bytes: 5e6, failed: 0, problems: {}, files };
    const entries = Array.from({ length: SITES_PER_FILE }, (_, at) => ({
      ...result,
      site: siteAt(first + at),
      ended: version,
    }));
    const report = { member: MEMBER, version: version + first, run: version, entries };
    log.add([keyed(JSON.parse(JSON.stringify({ report, sig: "s".repeat(86) })) as SignedBatch)]);
  }
  const reader = new RunReader(version);
  reader.read(new Map([[MEMBER, log.entries]]));
  const demands = { terms_since: version, browser: false, browser_sites: [], assigned: [], lease_seconds: 600 };
  const board = new SiteBoard(reader.ledger, { sites, demands, owner: MEMBER, members: [], newestVersion: version });
  const bytes = heapBytes() - before;
  if (board.tally.totals.done !== log.entries.length) throw new Error("not all sites are done");
  return Math.round(bytes / SITES);
}
