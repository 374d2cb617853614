/**
 * Reads the journal for read replicas, which copy it byte for byte. Two journals with the same length and the same last
 * bytes are treated as identical, because each line contains a file hash and its time of arrival.
 */
import { hash } from "node:crypto";
import { closeSync, openSync, readSync } from "node:fs";
import type { ByteRange } from "./journal-digests.ts";

/** A position in a journal. */
export interface JournalPosition {
  readonly bytes: number;
  /** Hex SHA-256 of the last bytes before it. */
  readonly mark: string;
}

export interface JournalPage {
  /** Whole lines; none when there is nothing new. */
  readonly lines: Uint8Array;
  /** Length of the journal. */
  readonly end: number;
}

/** Covers several lines. */
const MARKED_BYTES = 4_096;

/** The bytes on which the mark of a position depends. */
export const markedRange = (end: number): ByteRange => ({ start: Math.max(0, end - MARKED_BYTES), end });

export const JOURNAL_START: JournalPosition = { bytes: 0, mark: hash("sha256", "") };

/** A position that starts in the local journal, and moves on through lines that only another member has. */
export class JournalCursor {
  bytes: number;
  #marked: Buffer;

  constructor(path: string, bytes: number) {
    this.bytes = bytes;
    this.#marked = reading(path, (file) => markedBytes(file, bytes));
  }

  get position(): JournalPosition {
    return { bytes: this.bytes, mark: hash("sha256", this.#marked) };
  }

  advance(lines: Uint8Array): void {
    this.bytes += lines.length;
    this.#marked = Buffer.concat([this.#marked, lines]).subarray(-MARKED_BYTES);
  }
}

export function journalPosition(path: string, bytes: number): JournalPosition {
  return reading(path, (file) => ({ bytes, mark: markAt(file, bytes) }));
}

/**
 * The complete lines after a position, up to `maxBytes` but at least one.
 *
 * @param end - the end of the durably committed lines
 * @returns `undefined` if the caller's journal is not a prefix of this one
 */
export function journalPage(
  path: string,
  after: JournalPosition,
  { end, maxBytes }: { readonly end: number; readonly maxBytes: number },
): JournalPage | undefined {
  if (after.bytes > end) return undefined;
  return reading(path, (file) => {
    if (markAt(file, after.bytes) !== after.mark) return undefined;
    for (let wanted = maxBytes; ; wanted *= 2) {
      const read = readAt(file, after.bytes, Math.min(end, after.bytes + wanted));
      const whole = read.lastIndexOf(10) + 1;
      if (whole > 0 || after.bytes + read.length >= end) return { lines: read.subarray(0, whole), end };
    }
  });
}

function markAt(file: number, end: number): string {
  return hash("sha256", markedBytes(file, end));
}

function markedBytes(file: number, end: number): Buffer {
  return readAt(file, markedRange(end).start, end);
}

function readAt(file: number, start: number, end: number): Buffer {
  const bytes = Buffer.alloc(end - start);
  let at = 0;
  while (at < bytes.length) {
    const read = readSync(file, bytes, at, bytes.length - at, start + at);
    if (read === 0) break;
    at += read;
  }
  return bytes.subarray(0, at);
}

function reading<T>(path: string, work: (file: number) => T): T {
  const file = openSync(path, "r");
  try {
    return work(file);
  } finally {
    closeSync(file);
  }
}
