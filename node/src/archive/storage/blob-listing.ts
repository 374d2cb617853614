/** Lists the blobs in a folder. Unrelated files, and files deleted during the listing, are skipped. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { isSha256Hex } from "../../contract/cryptography/sha256-hex.ts";
import { markedHash, readMark } from "../locations/offload-mark.ts";
import type { ListedBlob, LocalBlob } from "./blob-store.ts";

export async function* listBlobs(folder: string): AsyncGenerator<ListedBlob, void> {
  for await (const { place, names } of placesIn(folder)) {
    yield* localBlobs(place, names);
    const present = new Set(names);
    for (const name of names) {
      const hash = markedHash(name);
      const mark = hash === undefined || present.has(hash) ? undefined : await readMark(join(place, hash));
      if (hash !== undefined && mark !== undefined) yield { hash, size: mark.size, lastReadMs: undefined };
    }
  }
}

/** Lists only blobs that are on the volume. This is much faster, because it reads no marks. */
export async function* listLocalBlobs(folder: string): AsyncGenerator<LocalBlob, void> {
  for await (const { place, names } of placesIn(folder)) yield* localBlobs(place, names);
}

/** The folders that hold blobs, and what is in each. */
async function* placesIn(folder: string) {
  for (const first of await foldersIn(folder)) {
    for (const place of await foldersIn(first)) yield { place, names: await readdir(place) };
  }
}

async function* localBlobs(folder: string, names: readonly string[]): AsyncGenerator<LocalBlob, void> {
  for (const hash of names) {
    // A file that cannot be stat'ed is still listed; reading it will report the error.
    const stats = isSha256Hex(hash) && (await statsOf(join(folder, hash)).catch(() => ({ size: 0, atimeMs: 0 })));
    if (stats) yield { hash, size: stats.size, lastReadMs: stats.atimeMs };
  }
}

/** `undefined` if the file does not exist. */
export async function sizeOf(path: string): Promise<number | undefined> {
  return (await statsOf(path))?.size;
}

async function statsOf(path: string) {
  try {
    return await stat(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

async function foldersIn(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map((entry) => join(folder, entry.name));
}
