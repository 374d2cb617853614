/**
 * Iterates over the due files that a policy or a mirror should copy from one peer, each once, in portions that fit into
 * one request.
 */
import { BLOB_BATCH } from "../../../protocol/blob-batch.ts";
import { applyPlacements, type PlacedFilesParts } from "../replication/placed-files.ts";
import type { DueItem } from "../wanted/calls.ts";
import type { TargetFiles } from "./target-files.ts";

export interface DueFilesParts {
  readonly files: Pick<TargetFiles, "due" | "place">;
  /** Absent: every file is copied. */
  readonly decide?: PlacedFilesParts["decide"] | undefined;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly random: () => number;
}

/** Files are read from the store and placed in pages of this size. */
const READ_AHEAD = 2 * BLOB_BATCH.files;
/** Maximum total size of a group of small files, which is held in memory. */
const GROUP_BYTES = 4 * 1024 ** 2;

/**
 * Reads the due files in pages, ordered by due time. Within a page, the rarest files come first, and each node starts at a
 * random offset, so that nodes copying the same files soon have different ones to exchange. A file that becomes due again
 * immediately, or that another target is fetching, waits for the next pass.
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
   * @param isGrouped - whether small files may be grouped
   * @returns one file, or small files for one batch; an empty array at the end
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

/** The first file and, if it is small, further small files. Large files between them are skipped. */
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
