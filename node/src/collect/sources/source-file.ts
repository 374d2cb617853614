/** What all kinds of sources have in common: they list files and open them. */

import type { Readable } from "node:stream";

export interface SourceFile {
  /** Stays the same until the content changes. */
  readonly key: string;
  readonly filename: string;
  readonly sizeBytes?: number | undefined;
  /** Hex. */
  readonly sha256?: string | undefined;
  /**
   * @param from - the first byte that is wanted, of the content that `key` stands for
   * @throws why it cannot be read now
   */
  readonly open: (from: number, signal: AbortSignal) => Promise<OpenedFile>;
}

export interface OpenedFile {
  readonly stream: Readable;
  /** Offset of the first byte: 0 if the source has no range support or the content has changed. */
  readonly from: number;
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

const ARCHIVE_FILE = /\.(?:w?arc(?:\.gz|\.zst)?|wacz)$/i;

export const isArchiveFile = (name: string): boolean => ARCHIVE_FILE.test(name);
