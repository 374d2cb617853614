/**
 * A file that is only in a bucket is replaced on the volume by a mark, `<hash>.offloaded`, with its location. The mark
 * is durable before the file is deleted, so one of the two always exists.
 */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { isSha256Hex } from "../../contract/cryptography/sha256-hex.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";

export interface OffloadMark {
  /** The object's key. */
  readonly key: string;
  /** Bytes. */
  readonly size: number;
  /** The object's ETag when it was verified against the file. It changes with the content. */
  readonly etag: string;
}

const SUFFIX = ".offloaded";

/** @param place - path that the file has on the volume */
export async function readMark(place: string): Promise<OffloadMark | undefined> {
  const text = await readIfExists(`${place}${SUFFIX}`);
  return text === undefined ? undefined : (JSON.parse(text) as OffloadMark);
}

/** Replaces a file with a mark. After an interruption both may exist, and the file takes precedence. */
export async function replaceByMark(place: string, mark: OffloadMark): Promise<void> {
  await writeDurably(`${place}${SUFFIX}`, JSON.stringify(mark));
  await rm(place, { force: true });
}

/**
 * Writes a mark for a file that never was on this volume. It is neither atomic nor are its folders flushed: the caller does that once for
 * many marks, and discards all of them after a crash.
 */
export async function createMark(place: string, mark: OffloadMark): Promise<void> {
  await mkdir(dirname(place), { recursive: true });
  await writeFile(`${place}${SUFFIX}`, JSON.stringify(mark), { flush: true, mode: 0o600 });
}

export const removeMark = (place: string): Promise<void> => rm(`${place}${SUFFIX}`, { force: true });

/** The hash in the name of a mark; `undefined` for other names. */
export function markedHash(name: string): string | undefined {
  const hash = name.slice(0, -SUFFIX.length);
  return name.endsWith(SUFFIX) && isSha256Hex(hash) ? hash : undefined;
}
