/** Lists where the files of a snapshot are in the bucket. A read replica trusts these marks, so every object in them was verified. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../../archive/bucket/copy-concurrently.ts";
import { BucketError } from "../../../archive/bucket/errors.ts";
import { placesToShare, type SharedPlace } from "../../../archive/locations/in-place/shared-places.ts";
import type { OffloadMark } from "../../../archive/locations/offload-mark.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import type { RunningDeletions } from "../running-deletions.ts";
import { type ArchiveFile, VerifiedObjects } from "../verified-objects.ts";
import { WithdrawnHashes } from "../withdrawn-hashes.ts";

/** A file that stays at a source has its places instead of a mark. */
export type MarkLine = { readonly hash: string } & (OffloadMark | { readonly places: readonly SharedPlace[] });

/** The `ETag` in the mark of a file that had no verified object, or one that a deletion could still remove. */
export const UNVERIFIED = '"none"';

interface MarksDeps {
  readonly dataDir: string;
  readonly bucket: Pick<Bucket, "find" | "read">;
  readonly folder: string;
  readonly services: Pick<ArchiveServices, "stored" | "offloads" | "inPlace">;
  readonly deletions: Pick<RunningDeletions, "hashes">;
}

/**
 * An evicted file has its mark there. The object of a file that is still on the volume is verified once, and the result
 * is kept for the next snapshot.
 */
export async function* markLines(
  { dataDir, bucket, folder, services, deletions }: MarksDeps,
  pages: AsyncIterable<readonly ArchiveFile[]>,
  signal: AbortSignal,
): AsyncGenerator<Buffer, void> {
  const file = dataFiles(dataDir).verifiedObjects;
  const known = new Map(JSON.parse((await readIfExists(file)) ?? "[]") as [key: string, etag: string][]);
  const verified = new Map<string, string>();
  const objects = new VerifiedObjects(bucket, [folder]);
  const withdrawn = await new WithdrawnHashes(services.offloads).all(signal);
  const deleting = await deletions.hashes(signal);
  const etagOf = async (one: ArchiveFile, key: string): Promise<string | undefined> => {
    // The object of a file that was added again may have been deleted since it was verified.
    if (withdrawn.has(one.hash) && (deleting.has(one.hash) || !(await objects.find(one, signal)))) return undefined;
    return known.get(key) ?? (await objects.markOf(one, services.stored, signal).catch(unlessGone))?.etag;
  };
  const markOf = async ({ hash, size }: ArchiveFile): Promise<OffloadMark> => {
    const offloaded = await services.offloads.markOf(hash);
    if (offloaded !== undefined) return offloaded;
    const key = `${folder}${hash}`;
    const etag = await etagOf({ hash, size }, key);
    // No object has this key. A replica that reads the file notices that, and fetches it from the bucket or the primary.
    if (etag === undefined) return { key: `${folder}unverified/${hash}`, size, etag: UNVERIFIED };
    verified.set(key, etag);
    return { key, size, etag };
  };
  for await (const page of pages) {
    const lines: MarkLine[] = [];
    await copyConcurrently(page, async (one) => {
      const places = placesToShare(services.inPlace, one.hash);
      lines.push({ hash: one.hash, ...(places.length > 0 ? { places } : await markOf(one)) });
    });
    yield Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  }
  await writeDurably(file, JSON.stringify([...verified]));
}

/** The object of a file that is withdrawn meanwhile disappears. */
function unlessGone(error: unknown): undefined {
  if (error instanceof BucketError && error.code === "CHANGED") return undefined;
  throw error;
}
