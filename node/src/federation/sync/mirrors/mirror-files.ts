/** Combines the states of a mirror's targets into one. Pure. */
import type { SyncTarget } from "../../../contract/reports/federation-reports.ts";
import { bySeverity, type ReportedTarget } from "../report.ts";
import type { Backlog } from "../wanted/calls.ts";
import type { MirrorFiles } from "./mirror-source.ts";

export function mirrorFilesOf(
  targets: readonly Pick<ReportedTarget, "planned" | "report">[],
  { files, bytes, elsewhere }: Backlog,
): MirrorFiles {
  const reports = targets.flatMap((target) => target.report() ?? []).sort(bySeverity);
  const owner = targets.find(({ planned }) => planned.mirror?.isOwner === true)?.report();
  return {
    ...stateOf(reports, owner, files),
    missingFiles: files,
    missingBytes: bytes,
    filesElsewhere: elsewhere,
    sources: reports.map(({ peer, state, reason }) => ({ peer, state, reason })),
  };
}

/** Only the owner's list shows that nothing is missing. Without an owner among the sources, all lists are needed. */
function stateOf(
  reports: readonly SyncTarget[],
  owner: SyncTarget | undefined,
  missing: number,
): Pick<SyncTarget, "state" | "reason"> {
  if (reports.some(({ state }) => state === "Syncing")) return { state: "Syncing" };
  const { state = "Pending", reason } = owner ?? reports[0] ?? {};
  if (state !== "Synced" || missing === 0) return { state, ...(reason && { reason }) };
  return { state: "Incomplete", reason: reports.find((one) => one.reason !== undefined)?.reason ?? "queued" };
}
