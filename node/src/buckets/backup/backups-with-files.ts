/** Finds the backups of this archive that contain at least one of the given files. */
import { READ_ONLY } from "../../archive/bucket/access.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import { openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { readBackups } from "./backup-reader.ts";
import { fileKey } from "./bucket-layout.ts";
import { readHistory } from "./history.ts";
import type { Inspected } from "./inspect-bucket.ts";
import { heldFiles } from "./journal-lines.ts";

export interface BackupsWithFiles {
  /**
   * Whether the bucket stores at least one of the given files. This can be true although no backup lists the file, for example
   * if a backup, or the deletion of an expired backup, was interrupted.
   */
  readonly isInBucket: boolean;
  readonly names: readonly string[];
}

/**
 * Also searches the backups that the archive made under former node ids, before its identity key changed.
 *
 * @throws {BucketError} {PeerError}
 */
export async function backupsWithFiles(
  { place, own }: Inspected,
  hashes: readonly string[],
  signal: AbortSignal,
): Promise<BackupsWithFiles> {
  await using bucket = await openBucketOfSecret(place.destination, READ_ONLY);
  const reader = await readBackups(bucket, signal);
  const { backups } = await readHistory(reader, own);
  const names: string[] = [];
  let isInBucket = false;
  for (const archive of new Set([own.nodeId, ...backups.map((one) => one.archive)])) {
    const stored: string[] = [];
    await copyConcurrently(hashes, async (hash) => {
      if ((await bucket.find(fileKey(archive, hash), signal)) !== undefined) stored.push(hash);
    });
    if (stored.length === 0) continue;
    isInBucket = true;
    for (const backup of reader.backups.filter((one) => one.archive === archive)) {
      const held = await heldFiles(reader.journal(backup));
      if (stored.some((hash) => held.has(hash))) names.push(backup.at);
    }
  }
  return { isInBucket, names: names.sort() };
}
