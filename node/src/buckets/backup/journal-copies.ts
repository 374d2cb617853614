/**
 * Offers the journal of each backup in a bucket, newest first, as a source for repairing damaged lines of the archive's
 * journal.
 */
import { READ_ONLY } from "../../archive/bucket/access.ts";
import { openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import type { JournalCopy } from "../../archive/journal-fixity/repair-lines.ts";
import type { BackupLocation } from "../../contract/config/bucket-fields.ts";
import { storedBackups } from "./bucket-layout.ts";

/** Yields the journals of all backups in the bucket, also of other node ids, because a restored archive may have a new id. */
export async function* backupCopies(location: BackupLocation, signal: AbortSignal): AsyncGenerator<JournalCopy, void> {
  await using bucket = await openBucketOfSecret(location, READ_ONLY);
  for (const { at, journal } of (await storedBackups(bucket, signal)).toReversed()) {
    yield {
      name: `the backup ${at}`,
      read: async ({ start, end }) =>
        start < journal.sizeBytes
          ? bucket.readPart(journal, { start, end: Math.min(end, journal.sizeBytes) - 1 }, false, signal)
          : undefined,
    };
  }
}
