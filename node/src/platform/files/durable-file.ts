/**
 * Small files that have either the old or the new content after a crash: written to a temporary name, flushed, renamed,
 * and the folder flushed.
 */

import { open, readFile, rename, rm } from "node:fs/promises";
import { dirname, resolve, sep } from "node:path";
import { perThread } from "../threads/this-thread.ts";
import { syncFolder } from "./folder-sync.ts";
import { withReserve } from "./space-reserve.ts";

const PRIVATE_MODE = 0o600;

/** The end of this thread's last unfinished write to each file, by absolute path. None of them rejects. */
const unfinished = perThread(() => new Map<string, Promise<void>>());

/** @returns `undefined` when there is no such file */
export async function readIfExists(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** Writes to one file happen in the order of the calls. In the data folder, they also work on a full volume. */
export function writeDurably(file: string, content: string | Uint8Array): Promise<void> {
  const path = resolve(file);
  const write = (): Promise<void> => withReserve(file, () => replace(file, content));
  const written = unfinished().get(path)?.then(write) ?? write();
  const forget = (): void => {
    if (unfinished().get(path) === ended) unfinished().delete(path);
  };
  const ended = written.then(forget, forget);
  unfinished().set(path, ended);
  return written;
}

/** Waits until the writes that this thread has begun below the folder have succeeded or failed. */
export async function untilWritten(folder: string): Promise<void> {
  const prefix = resolve(folder) + sep;
  for (const [path, ended] of [...unfinished()]) if (path.startsWith(prefix)) await ended;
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
