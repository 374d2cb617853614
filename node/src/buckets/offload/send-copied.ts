/** Sends the files that were passed over while they stayed in place at a source, and that the archive has copied since. */
import type { OffloadService, StoredFiles } from "../../archive/archive.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import type { BucketCopies } from "./bucket-copies.ts";

interface SendCopiedDeps {
  readonly offloads: Pick<OffloadService, "copied">;
  readonly stored: Pick<StoredFiles, "sizeOf">;
  readonly copies: Pick<BucketCopies, "ensure">;
  readonly isTimeUp: () => boolean;
}

const FILES_PER_STEP = 8;

/**
 * @returns whether there are more, because the time was up
 * @throws what the bucket, the index and the volume throw; the next call resumes there
 */
export async function sendCopied(
  { offloads: { copied }, stored, copies, isTimeUp }: SendCopiedDeps,
  signal: AbortSignal,
): Promise<boolean> {
  for (let hashes = copied.next(FILES_PER_STEP); hashes.length > 0; hashes = copied.next(FILES_PER_STEP)) {
    if (isTimeUp()) return true;
    await copyConcurrently(hashes, async (hash) => {
      const size = await stored.sizeOf(hash, signal);
      if (size !== undefined) await copies.ensure({ hash, size }, signal);
      copied.settle(hash);
    });
  }
  return false;
}
