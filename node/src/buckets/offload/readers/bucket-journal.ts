/**
 * Applies journal lines from another member for an archive whose files are in a bucket. A file is downloaded from the
 * bucket if it is there, and from the member otherwise. One for which the volume has no room is verified and then stays
 * in the bucket.
 */

import type { JournalService } from "../../../archive/archive.ts";
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../../archive/bucket/copy-concurrently.ts";
import { openBucket } from "../../../archive/bucket/open-bucket.ts";
import type { JournalEntry } from "../../../archive/catalog/journal.ts";
import { lastLines, splitAtReturns } from "../../../archive/replica/line-groups.ts";
import type { FetchFile } from "../../../archive/services/journal-service.ts";
import type { BlobStore } from "../../../archive/storage/blob-store.ts";
import type { NodeConfig, ObjectStoreConfig } from "../../../contract/config/config-schema.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { SLOW_MS } from "../bucket-probe.ts";
import { MIN_FILE_BYTES } from "../evict-files.ts";
import { type Identity, possibleFolders } from "../own-folder.ts";
import { VerifiedObjects, verifiedMark } from "../verified-objects.ts";

export interface BucketJournalParts {
  readonly journal: JournalService;
  readonly blobs: Pick<BlobStore, "locations" | "link">;
  readonly objectStore: ObjectStoreConfig;
  readonly identity: () => Identity;
  /** How many bytes of files the volume may take now. */
  readonly spareBytes: () => Promise<number>;
  /** False while the bucket is known to be slow or failing. */
  readonly isBucketUsable: () => boolean;
  /** Whether an intact object may take the place of this member's own copy. Ask before verifying the object. */
  readonly mayRelyOn: (hash: string, signal: AbortSignal) => Promise<boolean>;
}

export function bucketJournal(parts: BucketJournalParts): JournalService {
  const { journal, objectStore } = parts;
  /** Downloads of a `take` that failed. The object may be damaged, so the next attempt asks the member. */
  const tried = new Set<string>();

  const withFiles = async (
    entries: readonly JournalEntry[],
    { fetch, signal }: { readonly fetch: FetchFile; readonly signal: AbortSignal },
    take: (fetch: FetchFile) => Promise<void>,
  ): Promise<void> => {
    if (entries.length === 0 || !parts.isBucketUsable()) return take(fetch);
    await using bucket = await openBucket(objectStore, READ_ONLY);
    const found = await locate({ ...parts, bucket }, entries, signal);
    await take(async (hash, during) => {
      const object = found.get(hash);
      if (object === undefined || tried.has(hash)) return fetch(hash, during);
      tried.add(hash);
      return bucket.read(object, during);
    });
    tried.clear();
  };

  return {
    ...journal,
    take: async (all, fetch, signal) => {
      // The object of a withdrawn file may be gone, so its mark must not outlast the withdrawal.
      for (const lines of splitAtReturns(all)) {
        const entries = lastLines(lines).filter((line) => "size" in line);
        await withFiles(entries, { fetch, signal }, (from) => journal.take(lines, from, signal));
      }
    },
    ingestMissing: (entry, fetch, signal) =>
      withFiles([entry], { fetch, signal }, (from) => journal.ingestMissing(entry, from, signal)),
  };
}

/** Links the files that do not fit on the volume. @returns the objects of those that do, by hash */
async function locate(
  { bucket, blobs, identity, spareBytes, mayRelyOn }: BucketJournalParts & { readonly bucket: Bucket },
  entries: readonly JournalEntry[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, StoredObject>> {
  const objects = new VerifiedObjects(bucket, possibleFolders(identity()));
  const found = new Map<string, StoredObject>();
  // The member still has, or can read, any file that the bucket does not return.
  const nothing = (): undefined => {
    signal.throwIfAborted();
    return undefined;
  };
  const link = async (file: JournalEntry, object: StoredObject): Promise<void> => {
    if (!(await mayRelyOn(file.hash, signal))) return;
    const mark = await verifiedMark(bucket, { file, object, localEtag: undefined }, signal).catch(nothing);
    if (mark !== undefined) await blobs.link(file.hash, mark);
  };
  let room = await spareBytes();
  await copyConcurrently(new Map(entries.map((entry) => [entry.hash, entry])).values(), async (file) => {
    if (await blobs.locations.has(file.hash)) return;
    const fits = file.size < MIN_FILE_BYTES || file.size <= room;
    if (fits) room -= file.size;
    const object = await objects.find(file, anySignal([signal, AbortSignal.timeout(SLOW_MS)])).catch(nothing);
    if (object === undefined) return;
    if (fits) return void found.set(file.hash, object);
    await link(file, object);
  });
  return found;
}

/**
 * For a primary that lost its volume. Nothing is evicted while it recovers the journal, so files stay in the bucket.
 */
export function recoveryJournal({
  config: { objectStore },
  ...parts
}: Pick<BucketJournalParts, "journal" | "blobs" | "identity"> & { readonly config: NodeConfig }): JournalService {
  if (objectStore === undefined) return parts.journal;
  return bucketJournal({
    ...parts,
    objectStore,
    spareBytes: async () => 0,
    isBucketUsable: () => true,
    mayRelyOn: async () => true,
  });
}
