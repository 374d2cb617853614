/** What all kinds of sources have in common: they list files and open them. */

import type { OpenedFile } from "../../../archive/locations/download.ts";

export interface SourceFile {
  /** Stays the same until the content changes. */
  readonly key: string;
  readonly filename: string;
  /** Of these, at least one stays the same when the file is appended to. Absent: its `filename`. */
  readonly names?: readonly string[];
  readonly sizeBytes?: number | undefined;
  /** Its path, if it is in a recycle bin. Such a file is not imported, but an earlier version may have done so. */
  readonly recycledAt?: string | undefined;
  /** What the source lists, in hex, by the name of the algorithm. */
  readonly checksums?: ReadonlyMap<string, string>;
  /**
   * @param from - the first byte that is wanted, of the content that `key` stands for
   * @throws why it cannot be read now
   */
  readonly open: (from: number, signal: AbortSignal) => Promise<OpenedFile>;
  /** Further locations of the same bytes, for when `open` fails or gives others. */
  readonly fallbacks?: readonly SourceFile["open"][];
}

/** Something in the source that cannot be read. The rest of the source can. */
export interface SkippedEntry {
  /** Its name. */
  readonly skipped: string;
  readonly reason: string;
}

export interface FileSource {
  /** @throws why the source cannot be listed now */
  list(signal: AbortSignal): AsyncIterable<SourceFile | SkippedEntry>;
}

/** A file modified more recently than this may still be being written. */
export const SETTLED_MS = 60_000;

const ARCHIVE_FILE = /\.(?:w?arc(?:\.gz|\.zst)?|wacz)$/i;

export const isArchiveFile = (name: string): boolean => ARCHIVE_FILE.test(name);
