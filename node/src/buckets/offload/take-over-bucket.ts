/** What a primary with a bucket knows of the other members, and what it forgets when it is promoted. */
import { rm } from "node:fs/promises";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { OffloadState } from "./own-folder.ts";
import { readUnknownList } from "./restore/unknown-list.ts";
import type { ReplicaPositions } from "./waiting-deletions.ts";

export interface OtherMembers extends ReplicaPositions {
  /**
   * Whether a former primary may have changes that this one lacks.
   *
   * @param wasUnmerged - the last answer, also from before a restart. It is true after a promotion without an operator
   */
  readonly isUnmerged: (wasUnmerged: boolean) => boolean;
}

export const NO_MEMBERS: OtherMembers = {
  isUnmerged: () => false,
  successorBytes: () => Number.POSITIVE_INFINITY,
  promotableBytes: () => Number.POSITIVE_INFINITY,
};

/** Replicas copy the note. After a key change, the identity alone does not tell which folder the archive uses. */
export async function noteFolder(dataDir: string, folder: string): Promise<void> {
  const { bucketFolder } = dataFiles(dataDir);
  if ((await readIfExists(bucketFolder)) !== folder) await writeDurably(bucketFolder, folder);
}

/**
 * Continues in the archive's folder of the bucket, and forgets what this member has sent, verified and deleted in an earlier term.
 * The archive must be closed.
 *
 * @param mayLack - the promotion may have lost changes
 */
export async function takeOverBucket(dataDir: string, mayLack: boolean): Promise<void> {
  const { objectStore, bucketFolder, snapshot, verifiedObjects } = dataFiles(dataDir);
  for (const file of [snapshot, verifiedObjects]) await rm(file, { force: true });
  const before = JSON.parse((await readIfExists(objectStore)) ?? "{}") as Partial<OffloadState>;
  const folder = (await readIfExists(bucketFolder)) ?? before.folder ?? "";
  const isUnmerged = mayLack || (await readUnknownList(dataDir)).isIncomplete === true;
  if (folder === "" && !isUnmerged) return;
  const state: OffloadState = { folder, epoch: "", sent: 0, deleted: 0, isUnmerged, hasInherited: true };
  await writeDurably(objectStore, JSON.stringify(state));
}
