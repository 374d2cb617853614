/** Reads the backups that one listing of a bucket found. Each summary is read at most once. */
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { Bucket, StoredObject } from "../../archive/bucket/bucket.ts";
import { BucketError } from "../../archive/bucket/errors.ts";
import { type StoredBackup, storedBackups } from "./bucket-layout.ts";
import { firstFileAt, heldFiles } from "./journal-lines.ts";
import { type BackupOrigin, type BackupSummary, readSummary } from "./summary.ts";

export interface BackupReader {
  /** Of all archives, oldest first. */
  readonly backups: readonly StoredBackup[];
  readonly journal: (backup: StoredBackup) => Readable;
  /** Journal lines with the restrictions that were made after it. */
  readonly restrictions: (backup: StoredBackup) => Promise<string>;
  /** The text of its file of secrets. */
  readonly secrets: (backup: StoredBackup) => Promise<string>;
  /** Computed from the journal if none is stored. */
  readonly summary: (backup: StoredBackup) => Promise<BackupSummary>;
  /** Whether one is stored and readable. */
  readonly hasSummary: (backup: StoredBackup) => Promise<boolean>;
  readonly origin: (backup: StoredBackup) => Promise<BackupOrigin | undefined>;
  readonly copied: (backup: StoredBackup) => Promise<BackupSummary["copied"]>;
}

const READ_ATTEMPTS = 3;
const NEWLINE = 0x0a;

/** The reader's functions throw as the bucket does. @throws {BucketError} {PeerError} */
export async function readBackups(bucket: Pick<Bucket, "list" | "read">, signal: AbortSignal): Promise<BackupReader> {
  const journal = (backup: StoredBackup) => bucket.read(backup.journal, signal);
  const stored = cached((backup) => readSummary(bucket, backup, signal));
  const computed = cached(async (backup) => {
    const first = await firstFileAt(journal(backup));
    return { files: (await heldFiles(journal(backup))).size, ...(first === undefined ? {} : { firstFileAt: first }) };
  });
  const backups = await storedBackups(bucket, signal);
  const linesOf = async (object: StoredObject | undefined) => (object ? readCurrent(bucket, object.key, signal) : "");
  // An archive that has made another backup was copied, not replaced.
  const isLast = ({ archive, at }: StoredBackup) => backups.findLast((one) => one.archive === archive)?.at === at;
  return {
    backups,
    journal,
    restrictions: async (backup) =>
      (await linesOf(backup.restrictions)) + (isLast(backup) ? await linesOf(backup.successor) : ""),
    secrets: async ({ secrets }) => (secrets === undefined ? "[]" : text(bucket.read(secrets, signal))),
    summary: async (backup) => (await stored(backup)) ?? computed(backup),
    hasSummary: async (backup) => (await stored(backup)) !== undefined,
    origin: async (backup) => (await stored(backup))?.origin,
    copied: async (backup) => (await stored(backup))?.copied,
  };
}

/** The journal of a backup, followed by the restrictions that were made after it. */
export function withRestrictions(reader: BackupReader, backup: StoredBackup): Readable {
  return withLines(reader.journal(backup), () => reader.restrictions(backup));
}

export function withLines(journal: Readable, lines: () => Promise<string>): Readable {
  async function* chunks(): AsyncGenerator<Buffer, void> {
    let lastByte = NEWLINE;
    for await (const chunk of journal as AsyncIterable<Buffer>) {
      lastByte = chunk.at(-1) ?? lastByte;
      yield chunk;
    }
    // A journal with a damaged end must not make the first restriction unreadable.
    if (lastByte !== NEWLINE) yield Buffer.of(NEWLINE);
    yield Buffer.from(await lines());
  }
  return Readable.from(chunks(), { objectMode: false });
}

/** For an object that a running archive may replace at any time. */
export async function readCurrent(
  bucket: Pick<Bucket, "list" | "read">,
  key: string,
  signal: AbortSignal,
): Promise<string> {
  for (let attempts = 1; ; attempts += 1) {
    try {
      for await (const object of bucket.list(key, signal)) {
        if (object.key === key) return await text(bucket.read(object, signal));
      }
      return "";
    } catch (error) {
      if (attempts === READ_ATTEMPTS || !(error instanceof BucketError) || error.code !== "CHANGED") throw error;
    }
  }
}

function cached<T>(read: (backup: StoredBackup) => Promise<T>): (backup: StoredBackup) => Promise<T> {
  const results = new Map<StoredBackup, Promise<T>>();
  return (backup) => {
    const result = results.get(backup) ?? read(backup);
    results.set(backup, result);
    return result;
  };
}
