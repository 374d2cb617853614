/**
 * Keeps thumbnails in `COLLECTION/STAMP/` below one folder, within a size limit. An empty file records a failed attempt.
 * It is a cache: everything in it can be made again.
 */
import { createHash } from "node:crypto";
import { mkdir, open, readdir, rm, stat, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { writeDurably } from "../../../platform/files/durable-file.ts";
import type { PageRef } from "../../collect/checks/page-ref.ts";
import type { ThumbnailSource } from "./metrics.ts";

export interface ThumbnailKey extends PageRef {
  /** Of the capture's content. */
  readonly digest: string;
  /** Of the collection's restrictions. */
  readonly stamp: string;
  readonly source: ThumbnailSource;
}

export interface StoredThumbnail {
  /** Absent: the attempt failed. */
  readonly image: Buffer | undefined;
  readonly madeAtMs: number;
}

export interface StoreLimits {
  readonly maxBytes: number;
  /** Nothing is written while less is free on the volume. */
  readonly reserveBytes: number;
}

/** What even an empty file is counted as. */
const BLOCK_BYTES = 4_096;
/** Of the limit: what remains after the oldest files are removed. */
const KEPT_SHARE = 0.8;

export class ThumbnailStore {
  readonly #folder: string;
  readonly #limits: StoreLimits;
  /** `undefined` until the files have been measured. */
  #sizeBytes: number | undefined;

  constructor(folder: string, limits: StoreLimits) {
    this.#folder = folder;
    this.#limits = limits;
  }

  get sizeBytes(): number {
    return this.#sizeBytes ?? 0;
  }

  async read(key: ThumbnailKey): Promise<StoredThumbnail | undefined> {
    await using file = await open(this.#fileOf(key)).catch(unlessMissing);
    if (file === undefined) return undefined;
    const { size, mtimeMs } = await file.stat();
    return { image: size === 0 ? undefined : await file.readFile(), madeAtMs: mtimeMs };
  }

  /** Whether the volume has room for more. */
  async hasRoom(): Promise<boolean> {
    const { bavail, bsize } = await statfs(dirname(this.#folder));
    return bavail * bsize > this.#limits.reserveBytes;
  }

  async write(key: ThumbnailKey, image: Uint8Array | undefined): Promise<void> {
    const file = this.#fileOf(key);
    await mkdir(dirname(file), { recursive: true });
    await writeDurably(file, image ?? "");
    if (this.#sizeBytes !== undefined) this.#sizeBytes += Math.max(BLOCK_BYTES, image?.length ?? 0);
  }

  /**
   * Removes the thumbnails of other stamps, and the oldest ones above the limit.
   *
   * @param stampOf - `undefined` for a collection that no longer exists
   */
  async sweep(stampOf: (collection: string) => Promise<string | undefined>): Promise<void> {
    const current: string[] = [];
    for (const collection of await namesIn(this.#folder)) {
      const stamps = await namesIn(join(this.#folder, collection));
      const valid = await stampOf(collection);
      if (valid !== undefined) current.push(join(this.#folder, collection, valid));
      const outdated = valid === undefined ? [""] : stamps.filter((stamp) => stamp !== valid);
      for (const stamp of outdated) await rm(join(this.#folder, collection, stamp), { recursive: true, force: true });
      if (outdated.length > 0) this.#sizeBytes = undefined;
    }
    if (this.#sizeBytes === undefined || this.#sizeBytes > this.#limits.maxBytes) await this.#trim(current);
  }

  async #trim(folders: readonly string[]): Promise<void> {
    const files: { readonly path: string; readonly sizeBytes: number; readonly madeAtMs: number }[] = [];
    for (const folder of folders) {
      for (const name of await namesIn(folder)) {
        const path = join(folder, name);
        const found = await stat(path).catch(unlessMissing);
        if (found) files.push({ path, sizeBytes: Math.max(BLOCK_BYTES, found.size), madeAtMs: found.mtimeMs });
      }
    }
    const { maxBytes } = this.#limits;
    let totalBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    const oldestFirst = totalBytes > maxBytes ? files.sort((a, b) => a.madeAtMs - b.madeAtMs) : [];
    for (const { path, sizeBytes } of oldestFirst) {
      if (totalBytes <= maxBytes * KEPT_SHARE) break;
      await rm(path, { force: true });
      totalBytes -= sizeBytes;
    }
    this.#sizeBytes = totalBytes;
  }

  #fileOf({ collection, stamp, source, timestamp, digest, url }: ThumbnailKey): string {
    const name = createHash("sha256")
      .update(JSON.stringify([source, timestamp, digest, url]))
      .digest("hex");
    return join(this.#folder, collection, stamp, `${name}.jpg`);
  }
}

async function namesIn(folder: string): Promise<readonly string[]> {
  return (await readdir(folder).catch(unlessMissing)) ?? [];
}

function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code === "ENOENT" || error.code === "ENOTDIR") return undefined;
  throw error;
}
