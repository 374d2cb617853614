/** One listing of the archive's folder in the bucket. It saves a request for each file when all files are compared. */
import type { Bucket } from "../../archive/bucket/bucket.ts";
import { isSha256Hex } from "../../contract/cryptography/sha256-hex.ts";

export interface FolderListing {
  /** It says nothing about files that were added or withdrawn after this position in the commit order. */
  readonly upTo: number;
  /** Bytes, by hash. */
  readonly sizes: ReadonlyMap<string, number>;
}

/** @param upTo - read before the call */
export async function listFolder(
  bucket: Pick<Bucket, "list">,
  folder: string,
  upTo: number,
  signal: AbortSignal,
): Promise<FolderListing> {
  const sizes = new Map<string, number>();
  for await (const { key, sizeBytes } of bucket.list(folder, signal)) {
    const hash = key.slice(folder.length);
    if (isSha256Hex(hash)) sizes.set(hash, sizeBytes);
  }
  return { upTo, sizes };
}
