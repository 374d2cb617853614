/** The report about the copies of a collection as CSV: a line for each file, then damage and repairs, the holders, the method and its limits. */
import type { Incident } from "../../../archive/integrity/incident-log.ts";
import type { CopyHolder, CopyMap, FileCopies } from "../../../contract/reports/copy-map.ts";
import { csvLine } from "../../../web/responses/csv.ts";
import { COPY_TEXTS, findingOf, methodOf } from "./map-items.ts";

const COLUMNS = ["type", "name", "sha256", "bytes", "verified_copies", "at_risk", "detail"] as const;

interface CsvReport {
  readonly map: CopyMap;
  /** RFC 3339. */
  readonly created: string;
  readonly nodeId: string;
  readonly version: string;
  readonly csvStart: string;
}

/** Each holder has two: the state of its copy, and when it verified that. */
export function csvColumns({ holders }: CopyMap): readonly string[] {
  const label = ({ name, nodeId }: CopyHolder) => `${name} [${nodeId.slice(0, 8)}]`;
  return [...COLUMNS, ...holders.flatMap((holder) => [label(holder), `${label(holder)} verified_since`])];
}

export async function* reportCsv(
  { map, created, nodeId, version, csvStart }: CsvReport,
  pages: AsyncIterable<readonly FileCopies[]>,
  incidents: AsyncIterable<Incident>,
): AsyncGenerator<string, void> {
  const { summary, holders } = map;
  const columns = csvColumns(map);
  yield csvStart + csvLine(columns);
  let listed = 0;
  for await (const files of pages) {
    listed += files.length;
    yield files.map((file) => fileLine(file, map)).join("");
  }
  const padding = columns.slice(COLUMNS.length).map(() => "");
  for await (const { at, event, hash, filename = "", others } of incidents)
    yield csvLine(["incident", filename, hash, "", "", "", `event=${event} at=${at} files=${others + 1}`, ...padding]);
  const line = (type: string, name: string, detail: string) =>
    csvLine([type, name, "", "", "", "", detail, ...padding]);
  const facts = {
    collection: summary.collection,
    created,
    node_id: nodeId,
    software: `archive-node ${version}`,
    state: summary.state,
    finding: findingOf(summary, "en"),
    min_copies: String(summary.minCopies ?? ""),
    files_listed: String(listed),
  };
  const { limits } = COPY_TEXTS.en.report;
  yield [
    ...holders.map((holder) => line("holder", holder.name, holderDetail(holder))),
    ...Object.entries(facts).map(([name, value]) => line("report", name, value)),
    ...methodOf("en").map((text) => line("method", "", text)),
    ...limits.map((text) => line("limit", "", text)),
  ].join("");
}

function fileLine(file: FileCopies, { summary, holders }: CopyMap): string {
  const { hash, size, filename = "", verifiedBy } = file;
  const isAtRisk = verifiedBy.length < (summary.minCopies ?? 1);
  const copies = holders.flatMap((holder) => copyCells(file, holder));
  return csvLine([
    "file",
    filename,
    hash,
    String(size),
    String(verifiedBy.length),
    isAtRisk ? "yes" : "no",
    "",
    ...copies,
  ]);
}

function copyCells(file: FileCopies, { nodeId, allVerifiedSince = "" }: CopyHolder): readonly [string, string] {
  if (file.verifiedBy.includes(nodeId)) return ["verified", allVerifiedSince];
  if (file.damagedAt.includes(nodeId)) return ["damaged", ""];
  return [file.claimedBy.includes(nodeId) ? "claimed" : "", ""];
}

function holderDetail({ nodeId, state, claimed, verified, damaged, audits, lastVerifiedAt }: CopyHolder): string {
  const facts = {
    node_id: nodeId,
    state,
    claimed_files: claimed.files,
    verified_files: verified.files,
    damaged_files: damaged.files,
    last_verified: lastVerifiedAt,
    audits_passed: audits?.confirmed.files,
    audits_failed: audits?.failedFiles,
    last_audit: audits?.lastAuditAt,
  };
  return Object.entries(facts)
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
    .join(" ");
}
