/** Partial downloads from a source. They survive a broken connection or a restart, and the next poll resumes them. */

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { FinishedFile } from "../../../archive/ingest/ingest-service.ts";
import { SourceError } from "../../../archive/locations/errors.ts";
import { StorageError, storageErrorOf } from "../../../archive/storage/errors.ts";
import { PartFile } from "../../../archive/storage/part-file.ts";
import { keyDigest } from "./imported-files.ts";
import type { SourceFile } from "./source-file.ts";

export class PartFiles {
  readonly #folder: string;
  readonly #checkRoom: (bytes: number) => Promise<void>;
  /** Names of partial files that this poll has not reached. */
  readonly #stale: Set<string>;

  private constructor(folder: string, checkRoom: (bytes: number) => Promise<void>, left: Set<string>) {
    this.#folder = folder;
    this.#checkRoom = checkRoom;
    this.#stale = left;
  }

  /** @param checkRoom - throws when fewer bytes are free on the volume */
  static async open(folder: string, checkRoom: (bytes: number) => Promise<void>): Promise<PartFiles> {
    await mkdir(folder, { recursive: true });
    return new PartFiles(folder, checkRoom, new Set(await readdir(folder)));
  }

  /**
   * Fetches the rest of a file from the first location that has it intact, and flushes it. It stays until `remove`.
   *
   * @throws {StorageError} after removing the partial file; what the source throws; the signal's reason
   */
  async fetch(file: SourceFile, signal: AbortSignal): Promise<FinishedFile> {
    let firstError: unknown;
    for (const open of [file.open, ...(file.fallbacks ?? [])]) {
      try {
        return await this.#fetchFrom({ ...file, open }, signal);
      } catch (error) {
        if (error instanceof StorageError || signal.aborted) throw error;
        firstError ??= error;
      }
    }
    throw firstError as Error;
  }

  async #fetchFrom(file: SourceFile, signal: AbortSignal): Promise<FinishedFile> {
    const { isResumed, ...whole } = await this.#download(file, signal);
    const difference = await differenceFromList(whole, file, signal);
    if (difference === undefined) return whole;
    await rm(whole.path);
    // The wrong bytes may be from an earlier attempt, or from another location.
    if (isResumed) return this.#fetchFrom(file, signal);
    throw new SourceError("NOT_AS_LISTED", { filename: file.filename, ...difference });
  }

  async #download(
    { key, sizeBytes, open }: SourceFile,
    signal: AbortSignal,
  ): Promise<FinishedFile & { readonly isResumed: boolean }> {
    const name = keyDigest(key);
    this.#stale.delete(name);
    const path = join(this.#folder, name);
    try {
      await using part = await PartFile.open(path, { checkRoom: () => this.#checkRoom(0) }, signal);
      await this.#checkRoom(Math.max(0, (sizeBytes ?? 0) - part.size));
      const isResumed = part.size > 0;
      if (!isResumed || part.size !== sizeBytes) await fill(part, open, signal);
      return { path, hash: await part.finish(), size: part.size, isResumed };
    } catch (error) {
      const failure = storageErrorOf(error, path) ?? error;
      // A partial file kept on a full volume would take space from everything else.
      if (failure instanceof StorageError) await rm(path, { force: true });
      throw failure;
    }
  }

  /** Call for a file that was imported or should not be retried. */
  async remove({ key }: Pick<SourceFile, "key">): Promise<void> {
    await rm(join(this.#folder, keyDigest(key)), { force: true });
  }

  /** Removes the parts of files that the source no longer offers. Call it when the source was read to its end. */
  async removeStale(): Promise<void> {
    for (const name of this.#stale) await rm(join(this.#folder, name), { force: true });
  }
}

/** Removes the partial files of sources that are no longer configured. @param names - the configured sources */
export async function removeOtherParts(folder: string, names: ReadonlySet<string>): Promise<void> {
  for (const name of await readdir(folder).catch(() => [])) {
    if (!names.has(name)) await rm(join(folder, name), { recursive: true, force: true });
  }
}

async function differenceFromList(
  { path, hash, size }: FinishedFile,
  { checksums, sizeBytes = size }: SourceFile,
  signal: AbortSignal,
): Promise<{ readonly what: string; readonly listed: string; readonly actual: string } | undefined> {
  if (checksums === undefined) return undefined;
  if (size !== sizeBytes) return { what: "size", listed: String(sizeBytes), actual: String(size) };
  const others = new Map(
    [...checksums.keys()].filter((name) => name !== "sha256").map((name) => [name, createHash(name)]),
  );
  if (others.size > 0)
    for await (const chunk of createReadStream(path, { signal, highWaterMark: 1 << 20 }) as AsyncIterable<Buffer>)
      for (const digest of others.values()) digest.update(chunk);
  const sums = [...checksums].map(([what, listed]) => ({
    what,
    listed: listed.slice(0, 128),
    actual: others.get(what)?.digest("hex") ?? hash,
  }));
  return sums.find(({ listed, actual }) => listed !== actual);
}

async function fill(part: PartFile, open: SourceFile["open"], signal: AbortSignal): Promise<void> {
  const { stream, from } = await open(part.size, signal);
  try {
    if (from !== part.size) await part.clear();
    for await (const chunk of stream as AsyncIterable<Uint8Array>) {
      signal.throwIfAborted();
      await part.append(chunk);
    }
  } finally {
    stream.on("error", () => undefined).destroy();
  }
}
