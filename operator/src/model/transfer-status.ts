/** Sums up running transfers for the status of an ArchiveNode or a SyncPolicy. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import type { TransferProgress } from "@archivestream/node/contract";
import { boundedBytes, boundedCount, sizeText } from "./amounts.ts";

/** @returns nothing while none runs, so that the status is constant then */
export function transferStatus(transfers: readonly TransferProgress[]): Pick<ArchiveNodeStatus, "transfer"> {
  if (transfers.length === 0) return {};
  const sum = (of: (one: TransferProgress) => number) => transfers.reduce((total, one) => total + of(one), 0);
  const counts = {
    files: boundedCount(sum(({ filesDone }) => filesDone)),
    totalFiles: boundedCount(sum(({ filesDone, filesLeft }) => filesDone + filesLeft)),
    bytes: boundedBytes(sum(({ bytesDone }) => bytesDone)),
    totalBytes: boundedBytes(sum(({ bytesDone, bytesLeft }) => bytesDone + bytesLeft)),
    bytesPerSecond: boundedBytes(sum(({ bytesPerSecond }) => bytesPerSecond)),
  };
  const summary = `${counts.files}/${counts.totalFiles} files, ${sizeText(counts.bytes)} of ${sizeText(counts.totalBytes)}, ${sizeText(counts.bytesPerSecond)}/s`;
  const longest = transfers.reduce((most, { remainingSeconds = Infinity }) => Math.max(most, remainingSeconds), 0);
  if (longest === Infinity) return { transfer: { summary, ...counts } };
  const remainingSeconds = boundedCount(longest);
  return {
    transfer: { summary: `${summary}, about ${durationText(remainingSeconds)} left`, ...counts, remainingSeconds },
  };
}

/** In the units of the column `Age`. */
export function durationText(seconds: number): string {
  if (seconds < 120) return `${seconds}s`;
  if (seconds < 7_200) return `${Math.round(seconds / 60)}m`;
  return seconds < 172_800 ? `${Math.round(seconds / 3_600)}h` : `${Math.round(seconds / 86_400)}d`;
}
