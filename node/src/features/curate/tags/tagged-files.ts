/** Looks up the files that have a tag. */

import type { BlobQueries } from "../../../archive/archive.ts";
import type { Caller } from "../../../archive/caller.ts";
import type { Tagged } from "../../../archive/edits/tags.ts";
import { type Restrictions, restrictedFor } from "../../../web/requests/whole-files.ts";
import type { TaggedFile } from "./pages.ts";

interface Sources extends Pick<Restrictions, "access"> {
  readonly services: Omit<Restrictions, "access"> & { readonly blobs: Pick<BlobQueries, "blob"> };
}

/**
 * Leaves out pages, and files that are no longer stored or that the caller may not download.
 *
 * @param tagged - only of collections whose whole files the reader may have
 */
export async function taggedFiles(
  tagged: readonly Tagged[],
  caller: Caller,
  { access, services }: Sources,
  signal: AbortSignal,
): Promise<readonly TaggedFile[]> {
  const files: TaggedFile[] = [];
  for (const { collection, file: hash, tags } of tagged) {
    const stored = hash === undefined ? undefined : await services.blobs.blob(collection, hash, signal);
    if (stored === undefined) continue;
    const restricted = await restrictedFor(caller, collection, [stored.hash], { ...services, access, signal });
    if (restricted.size === 0) files.push({ collection, hash: stored.hash, filename: stored.filename, tags });
  }
  return files;
}
