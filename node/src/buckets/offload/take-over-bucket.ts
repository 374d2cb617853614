/** What a primary with a bucket knows of the other members, and what it forgets when it is promoted. */
import { rm } from "node:fs/promises";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { OffloadState } from "./own-folder.ts";

export interface OtherMembers {
  /**
   * Whether a former primary may have changes that this one lacks.
   *
   * @param wasUnmerged - the last answer, also from before a restart. It is true after a promotion without an operator
   */
  readonly isUnmerged: (wasUnmerged: boolean) => boolean;
  /** How much of the journal the successor has applied. Infinite without a successor. */
  readonly successorBytes: () => number;
}

export const NO_MEMBERS: OtherMembers = { isUnmerged: () => false, successorBytes: () => Number.POSITIVE_INFINITY };

/**
 * Keeps the archive's folder in the bucket, and forgets what was sent, verified and deleted there. Those positions are of another
 * member's catalog, or from before another primary changed the bucket. The archive must be closed.
 *
 * @param isUnmerged - the promotion may have lost changes
 */
export async function takeOverBucket(dataDir: string, isUnmerged: boolean): Promise<void> {
  const { objectStore, snapshot, verifiedObjects } = dataFiles(dataDir);
  for (const file of [snapshot, verifiedObjects]) await rm(file, { force: true });
  const text = await readIfExists(objectStore);
  if (text === undefined && !isUnmerged) return;
  const before = JSON.parse(text ?? '{"folder":""}') as OffloadState;
  const state: OffloadState = { ...before, epoch: "", sent: 0, deleted: 0, ...(isUnmerged && { isUnmerged }) };
  await writeDurably(objectStore, JSON.stringify(state));
}
