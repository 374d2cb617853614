/**
 * Rechecks files that could not be read from the bucket. Copying or re-encrypting objects changes their metadata but
 * not their bytes; such files become readable again.
 */
import type { OffloadService, StoredFiles } from "../../archive/archive.ts";
import type { BucketCopies } from "./bucket-copies.ts";

export interface FindLostDeps {
  readonly offloads: Pick<OffloadService, "lost" | "offload">;
  readonly stored: Pick<StoredFiles, "sizeOf">;
  readonly copies: Pick<BucketCopies, "checked">;
  /** Large files take long, and new ones are waiting to be uploaded. */
  readonly isTimeUp: () => boolean;
}

/**
 * @returns whether there are more, because the time was up
 * @throws what the bucket, the index and the volume throw; the next call resumes there
 */
export async function findLost(
  { offloads, stored, copies, isTimeUp }: FindLostDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const { lost } = offloads;
  for (const hash of lost.waiting) {
    const size = await stored.sizeOf(hash, signal);
    const mark = size === undefined ? undefined : await copies.checked({ hash, size }, signal);
    if (mark !== undefined) await offloads.offload(hash, mark);
    lost.markChecked(hash);
    if (isTimeUp()) return lost.waiting.length > 0;
  }
  return false;
}
