/** Fits what this archive reports into the sizes that the others accept. Pure. */
import { type LogEntry, type MemberStatus, REPORT_LIMITS } from "../../../../protocol/campaign-reports.ts";
import { CampaignError } from "../errors.ts";
import { isLogEntry } from "./batch-log.ts";

/** Room for everything but the claims or the entries. */
const HEADER_BYTES = 2_048;

const sizeOf = (item: unknown): number => Buffer.byteLength(JSON.stringify(item)) + 1;

/** Leaves out the claims that do not fit. */
export function fittedStatus(status: MemberStatus): MemberStatus {
  const [claims = []] = packed(status.claims.slice(0, REPORT_LIMITS.claims), REPORT_LIMITS.statusBytes);
  return { ...status, claims };
}

/** @throws {CampaignError} `CAMPAIGN_INVALID` */
export function batchesOf(entries: readonly LogEntry[]): readonly LogEntry[][] {
  const fitted = entries.flatMap(fittedEntries);
  if (fitted.every((entry) => isLogEntry(entry) && sizeOf(entry) <= REPORT_LIMITS.batchBytes - HEADER_BYTES))
    return packed(fitted, REPORT_LIMITS.batchBytes);
  const reason = `a result is malformed, or has more than ${REPORT_LIMITS.files} files`;
  throw new CampaignError("CAMPAIGN_INVALID", { reason });
}

function fittedEntries(entry: LogEntry): readonly LogEntry[] {
  if (entry.kind === "rejected") return [entry];
  if (entry.kind === "site") {
    const detail = entry.detail?.slice(0, REPORT_LIMITS.detailChars).toWellFormed();
    return [{ ...entry, ...(detail !== undefined && { detail }) }];
  }
  const { files } = REPORT_LIMITS;
  return Array.from({ length: Math.ceil(entry.hashes.length / files) }, (_, at) => ({
    kind: entry.kind,
    hashes: entry.hashes.slice(at * files, (at + 1) * files),
  }));
}

function packed<Item>(items: readonly Item[], maxBytes: number): Item[][] {
  const groups: Item[][] = [];
  let room = 0;
  for (const item of items) {
    const size = sizeOf(item);
    if (size > room) {
      groups.push([]);
      room = maxBytes - HEADER_BYTES;
    }
    groups.at(-1)?.push(item);
    room -= size;
  }
  return groups;
}
