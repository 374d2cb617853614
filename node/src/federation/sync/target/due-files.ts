/**
 * Iterates over the files that a policy or a mirror still has to copy from one peer, and that are due: the time for their next
 * attempt has come. Each file is returned once, in portions that fit into one request.
 */
import { BLOB_BATCH } from "../../../protocol/blob-batch.ts";
import { applyPlacements, type PlacedFilesParts } from "../replication/placed-files.ts";
import type { DueItem } from "../wanted/calls.ts";
import type { TargetFiles } from "./target-files.ts";

export interface DueFilesParts {
  readonly files: Pick<TargetFiles, "due" | "place">;
  /**
   * Decides for each file whether this node copies it now, or leaves it out or to other holders. Absent: every file is copied.
   */
  readonly decide?: PlacedFilesParts["decide"] | undefined;
  /** Returns the present time in epoch milliseconds. */
  readonly nowMs: () => number;
  readonly random: () => number;
}

/**
 * How many due files are read from the database at a time. Which of them this node copies is then decided for all of them
 * together.
 */
const READ_AHEAD = 2 * BLOB_BATCH.files;
/**
 * The largest total size of the small files that are fetched in one request. It is limited because they are all held in memory.
 */
const GROUP_BYTES = 4 * 1024 ** 2;

/**
 * One pass over the files that are due to be copied from a peer. They are read from the database in pages, the longest overdue
 * first. Within a page, the files that the fewest peers have come first. Among equally rare files each node starts at a random
 * one, so that nodes that copy the same collection soon have different files to exchange. A file is returned at most once: if
 * it is due again at once, or is being fetched for another policy or peer, it waits for the next pass.
 */
export class DueFiles {
  readonly #parts: DueFilesParts;
  readonly #beganMs: number;
  #ready: readonly DueItem[] = [];
  #last: DueItem | undefined;

  constructor(parts: DueFilesParts) {
    this.#parts = parts;
    this.#beganMs = parts.nowMs();
  }

  /**
   * Returns the files to fetch with the next request.
   *
   * @param isGrouped - whether several small files may be fetched in one request
   * @returns one file, or several small ones; an empty array when this pass is over
   * @throws {StorageError}
   */
  async next(isGrouped: boolean): Promise<readonly DueItem[]> {
    const { files, decide, nowMs, random } = this.#parts;
    while (this.#ready.length === 0) {
      const page = await files.due({ nowMs: this.#beganMs, limit: READ_AHEAD, after: this.#last });
      if (page.length === 0) return [];
      const from = Math.floor(random() * page.length);
      const items = [...page.slice(from), ...page.slice(0, from)].sort((a, b) => a.listedBy - b.listedBy);
      const placements = await decide?.(items);
      if (decide !== undefined && placements === undefined) return [];
      this.#last = page.at(-1);
      this.#ready = placements === undefined ? items : await applyPlacements(files, items, placements, nowMs());
    }
    const group = new Set(isGrouped ? firstGroup(this.#ready) : this.#ready.slice(0, 1));
    this.#ready = this.#ready.filter((item) => !group.has(item));
    return [...group];
  }
}

/**
 * Picks the files for one request. A large first file is fetched alone. A small one is joined by later small files, up to the
 * limits on their number and total size. Large files between them are left for later requests.
 */
function firstGroup(items: readonly DueItem[]): readonly DueItem[] {
  const group: DueItem[] = [];
  let bytes = 0;
  for (const item of items) {
    const { size = Number.POSITIVE_INFINITY } = item;
    if (size > BLOB_BATCH.fileBytes && group.length === 0) return [item];
    if (size > BLOB_BATCH.fileBytes || bytes + size > GROUP_BYTES) continue;
    bytes += size;
    if (group.push(item) === BLOB_BATCH.files) break;
  }
  return group;
}
