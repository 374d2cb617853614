/**
 * Re-reads files with documents that an earlier version indexed by URL only. Call it when no new files are waiting:
 * they take priority. The index stays searchable throughout.
 */
import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { CommitSchedule, commit, reportSetAside } from "./commits.ts";
import { afterBlob, type FollowDeps, followBlobs, retryMarker } from "./follow-blobs.ts";
import { indexBlob } from "./index-blob.ts";
import { isDatabaseError } from "./schema.ts";

export async function renewDocuments(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  const { writer, post } = deps;
  if (writer.renewal.isDone) return;
  const blobs = writer.renewal.blobs();
  if (blobs.length > 0) post({ kind: "renewing", files: blobs.length });
  for (const sequence of blobs) {
    await renewBlob(deps, sequence, signal);
    await afterBlob(deps, signal);
    await followBlobs(deps, signal);
    if (signal.aborted) return;
  }
  // Removes the words of the replaced documents.
  while (!writer.purge()) {
    await setImmediate();
    if (signal.aborted) return;
  }
  writer.renewal.end();
  if (blobs.length > 0) post({ kind: "renewing", files: 0 });
}

async function renewBlob(deps: FollowDeps, sequence: number, signal: AbortSignal): Promise<void> {
  const { writer, source, nowMs } = deps;
  const [blob] = await source.blobsAfter(sequence - 1, 1);
  const { cursor } = writer;
  const cursors = { skip: 0, inside: () => cursor, behind: cursor, isRenewed: true };
  try {
    if (blob?.sequence === sequence) await indexBlob(deps, { blob, pace: new CommitSchedule(nowMs) }, cursors, signal);
  } catch (error) {
    if (isDatabaseError(error)) throw error;
    commit(deps);
    if (blob === undefined || signal.aborted) return;
    // Its documents stay unchanged until a retry succeeds.
    writer.failSkipped(blob, messageOf(error), retryMarker(deps, error));
    reportSetAside(deps);
  }
  commit(deps);
  if (!signal.aborted) writer.renewal.noteDone(sequence);
}
