/** Looks up the files that have a tag. */
import type { BlobQueries } from "../../archive/archive.ts";
import type { Tagged } from "../../archive/edits/tags.ts";
import type { TaggedFile } from "./pages.ts";

/**
 * Leaves out pages, and files that are no longer stored.
 *
 * @param tagged - only of collections whose whole files the reader may have
 */
export async function taggedFiles(
  tagged: readonly Tagged[],
  blobs: Pick<BlobQueries, "blob">,
  signal: AbortSignal,
): Promise<readonly TaggedFile[]> {
  const files: TaggedFile[] = [];
  for (const { collection, file: hash, tags } of tagged) {
    const stored = hash === undefined ? undefined : await blobs.blob(collection, hash, signal);
    if (stored !== undefined) files.push({ collection, hash: stored.hash, filename: stored.filename, tags });
  }
  return files;
}
