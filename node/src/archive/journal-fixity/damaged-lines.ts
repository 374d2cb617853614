/**
 * Finds damaged journal lines, by comparing each line with the digest (hash) that is stored for it in a separate file. Another
 * thread may write the journal meanwhile.
 */
import { closeSync, existsSync, openSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import {
  type ByteRange,
  type DigestRecord,
  JournalDigests,
  lineDigest,
  readRange,
} from "../catalog/journal-digests.ts";
import { StorageError } from "../storage/errors.ts";

export const WHOLE_JOURNAL: ByteRange = { start: 0, end: Number.POSITIVE_INFINITY };

const READ_BYTES = 256 * 1024;

export function journalRange(journal: string, range: ByteRange): Buffer {
  using opened = new DisposableStack();
  return readRange(opened.adopt(openSync(journal, "r"), closeSync), range);
}

/**
 * Yields the digest record of each line in a byte range of the journal that no longer matches its digest (hash). Between blocks
 * of the file it yields `undefined`, so that an asynchronous caller can let other work run.
 */
export function* mismatches(journal: string, range: ByteRange): Generator<DigestRecord | undefined, void> {
  if (!existsSync(journal)) return;
  using digests = new JournalDigests(journal);
  let chunk = { start: 0, end: 0, bytes: Buffer.alloc(0) as Buffer };
  for (const record of digests.overlapping(range)) {
    const { start, end, digest, index } = record;
    if (end > chunk.end) {
      if (chunk.end > 0) yield undefined;
      const next = { start, end: Math.max(end, Math.min(range.end, start + READ_BYTES)) };
      chunk = { ...next, bytes: journalRange(journal, next) };
    }
    if (lineDigest(chunk.bytes.subarray(start - chunk.start, end - chunk.start)) === digest) continue;
    // Read the line and its digest again before reporting damage. The thread that writes the journal may just have undone a
    // write, and removed both.
    if (lineDigest(journalRange(journal, record)) !== digest && digests.read(index, 1)[0]?.digest === digest)
      yield record;
  }
}

export async function damagedLines(
  journal: string,
  range = WHOLE_JOURNAL,
  signal?: AbortSignal,
): Promise<readonly DigestRecord[]> {
  const damaged: DigestRecord[] = [];
  for (const record of mismatches(journal, range)) {
    if (record === undefined) await setImmediate();
    else damaged.push(record);
    signal?.throwIfAborted();
  }
  return damaged;
}

export const damageError = (damaged: readonly DigestRecord[]): StorageError =>
  new StorageError("JOURNAL_DAMAGED", { reason: `changed lines: ${damaged.length}, from byte ${damaged[0]?.start}` });

/** @throws {StorageError} `JOURNAL_DAMAGED` */
export async function requireIntactLines(journal: string, signal: AbortSignal): Promise<void> {
  const damaged = await damagedLines(journal, WHOLE_JOURNAL, signal);
  if (damaged.length > 0) throw damageError(damaged);
}

/**
 * Replaces each damaged line in a buffer with line feeds, so that a parser skips it. The journal file is not changed.
 *
 * @param bytes - a part of the journal, which was read from the offset `start`
 */
export function maskDamage(journal: string, bytes: Buffer, start: number): void {
  for (const line of mismatches(journal, { start, end: start + bytes.length })) {
    if (line !== undefined) bytes.fill("\n", Math.max(0, line.start - start), Math.min(bytes.length, line.end - start));
  }
}
