/**
 * Frees space on the volume by evicting the least recently read files, once their objects in the bucket are verified.
 */
import type { HoldingQueries, OffloadService, StoredFiles } from "../../archive/archive.ts";
import { isFolderFull } from "../../archive/bucket/errors.ts";
import type { ArchiveFile, BucketCopies } from "./bucket-copies.ts";

export interface EvictionDeps {
  readonly stored: Pick<StoredFiles, "listLocal">;
  readonly holdings: Pick<HoldingQueries, "holders">;
  readonly offloads: Pick<OffloadService, "offload">;
  readonly copies: Pick<BucketCopies, "checked">;
  readonly freed: (bytes: number) => void;
  /** Hashes of the files that must stay on the volume although their objects are intact. */
  readonly staying?: Pick<ReadonlySet<string>, "has">;
  /** Large files take long, and new ones are waiting to be uploaded. */
  readonly isTimeUp: () => boolean;
}

/** Below this size, a file takes hardly more space than the mark that replaces it. */
export const MIN_FILE_BYTES = 16 * 1024;
const MAX_FILES = 1_000;

/**
 * @param lacking - bytes to free
 * @returns whether to call it again soon: evictable files are being indexed, time ran out, or there were more files
 * than one call examines
 * @throws what the bucket, the index and the volume throw
 */
export async function evictFiles(deps: EvictionDeps, lacking: number, signal: AbortSignal): Promise<boolean> {
  let rest = lacking;
  let mayLeaveSoon = false;
  const files = await leastRecentlyRead(deps.stored.listLocal(), MAX_FILES, deps.staying);
  for (const file of files) {
    if (rest <= 0) break;
    signal.throwIfAborted();
    const outcome = await offload(deps, file, signal);
    if (outcome === "freed") rest -= file.size;
    if (outcome === "freed" && rest > 0 && deps.isTimeUp()) return true;
    mayLeaveSoon ||= outcome === "not indexed";
  }
  return mayLeaveSoon || (rest > 0 && rest < lacking && files.length === MAX_FILES);
}

/** The least recently read files, oldest first. At most twice as many are held in memory. */
export async function leastRecentlyRead(
  files: ReturnType<StoredFiles["listLocal"]>,
  most: number,
  except?: EvictionDeps["staying"],
): Promise<readonly ArchiveFile[]> {
  let found: { readonly hash: string; readonly size: number; readonly lastReadMs: number }[] = [];
  const first = () => found.toSorted((a, b) => a.lastReadMs - b.lastReadMs).slice(0, most);
  for await (const { hash, size, lastReadMs } of files) {
    if (size < MIN_FILE_BYTES || except?.has(hash)) continue;
    if (found.push({ hash, size, lastReadMs }) >= 2 * most) found = first();
  }
  return first();
}

async function offload(
  { holdings, offloads, copies, freed }: EvictionDeps,
  file: ArchiveFile,
  signal: AbortSignal,
): Promise<"freed" | "not indexed" | "stays"> {
  const { hash, size } = file;
  const holders = await holdings.holders(hash, signal);
  // The indexer reads the whole file, which costs less on the volume.
  const isIndexed = holders.every(({ blob }) => blob.state !== "captured" || blob.reason !== undefined);
  if (holders.length === 0) return "stays";
  if (!isIndexed) return "not indexed";
  const mark = await copies.checked(file, signal).catch((error: unknown) => {
    if (isFolderFull(error)) return undefined;
    throw error;
  });
  if (mark === undefined || !(await offloads.offload(hash, mark))) return "stays";
  freed(size);
  return "freed";
}
