/** The reported figures of a collection and of a source, as ArchiveNodes and ArchiveCollections show them. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import type { CopySummary, SourceReport } from "@archivestream/node/contract";
import { boundedBytes, boundedCount } from "./amounts.ts";

export function copyFiguresOf(
  summary: CopySummary,
): Omit<NonNullable<ArchiveNodeStatus["collections"]>[number], "name" | "state" | "mirror"> {
  const counts = (["minCopies", "targetCopies", "holders", "files", "fewestCopies", "filesAtRisk"] as const).map(
    (name) => [name, summary[name] && boundedCount(summary[name])] as const,
  );
  const sizes = (["bytes", "bytesAtRisk"] as const).map(
    (name) => [name, summary[name] && boundedBytes(summary[name])] as const,
  );
  const figures = Object.fromEntries([...counts, ...sizes].filter(([, value]) => value !== undefined));
  return { ...figures, ...(summary.safety && { safety: summary.safety.state }) };
}

export function sourceStatus(report: SourceReport): NonNullable<ArchiveNodeStatus["sources"]>[number] {
  const { name, remainingSeconds } = report;
  return {
    name,
    files: boundedCount(report.files),
    bytes: boundedBytes(report.bytes),
    pendingFiles: boundedCount(report.pendingFiles),
    pendingBytes: boundedBytes(report.pendingBytes),
    ...(remainingSeconds !== undefined && { remainingSeconds: boundedCount(remainingSeconds) }),
    growingFiles: boundedCount(report.growingFiles),
    changedFiles: boundedCount(report.changedFiles),
    missingFiles: boundedCount(report.missingFiles),
  };
}
