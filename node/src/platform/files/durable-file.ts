/**
 * Small files that have either the old or the new content after a crash: written to a temporary name, flushed, renamed,
 * and the folder flushed.
 */

import { open, readFile, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { syncFolder } from "./folder-sync.ts";
import { withReserve } from "./space-reserve.ts";

const PRIVATE_MODE = 0o600;

/** @returns `undefined` when there is no such file */
export async function readIfExists(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** In the data folder, it also works on a full volume. */
export function writeDurably(file: string, content: string | Uint8Array): Promise<void> {
  return withReserve(file, () => replace(file, content));
}

async function replace(file: string, content: string | Uint8Array): Promise<void> {
  const temporary = `${file}.${process.pid}.new`;
  await using handle = await open(temporary, "w", PRIVATE_MODE);
  try {
    await handle.writeFile(content);
    await handle.sync();
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await rename(temporary, file);
  await syncFolder(dirname(file));
}
