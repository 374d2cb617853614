/** Small in-memory file systems that tests can fill or discard. They need root; callers skip their tests without it. */

import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, mkdtempSync, rmdirSync, rmSync } from "node:fs";
import { type FileHandle, open, statfs, unlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitUntil } from "../wait-until.ts";

const CHUNK_BYTES = 1 << 20;

export interface SmallVolume extends Disposable {
  readonly path: string;
  /** Writes a file that leaves this many bytes free; returns a function that removes it. */
  fill(freeBytes: number): Promise<() => Promise<void>>;
  /** Lowers the limit of inodes to the number in use. */
  useAllInodes(): Promise<void>;
}

/** An empty volume of this size. @throws if mounting is not permitted */
export function smallVolume(bytes: number): SmallVolume {
  const path = mkdtempSync(join(tmpdir(), "archive-volume-"));
  try {
    mount(path, `size=${bytes}`);
  } catch (error) {
    rmSync(path, { recursive: true });
    throw error;
  }
  return {
    path,
    fill: async (freeBytes) => {
      const ballast = join(path, `ballast-${randomUUID()}`);
      await using file = await open(ballast, "wx");
      // A running node may use or free space between the measurement and the write.
      for (;;) {
        const { bavail, bsize } = await statfs(path);
        const excess = bavail * bsize - freeBytes;
        if (excess <= 0 || !(await written(file, Math.min(excess, CHUNK_BYTES)))) return () => unlink(ballast);
      }
    },
    useAllInodes: async () => {
      // Fails if a running node creates a file in between.
      const lower = async () => {
        const { files, ffree } = await statfs(path);
        mount(path, `remount,nr_inodes=${files - ffree}`);
        return true;
      };
      await waitUntil("the limit of inodes to be lowered", lower, { deadlineMs: 30_000 });
    },
    [Symbol.dispose]: () => {
      execFileSync("umount", ["-l", path]);
      rmSync(path, { recursive: true });
    },
  };
}

/** False if there was no space. */
async function written(file: FileHandle, bytes: number): Promise<boolean> {
  try {
    return (await file.write(Buffer.alloc(bytes))).bytesWritten > 0;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOSPC") return false;
    throw error;
  }
}

/** Mounts a read-only folder over this one, until disposed. */
export function readOnlyCover(folder: string): Disposable {
  mkdirSync(folder, { recursive: true });
  mount(folder, "ro");
  return { [Symbol.dispose]: () => void execFileSync("umount", ["-l", folder]) };
}

/**
 * Makes a folder read-only, keeping its content, until disposed. Files that are already open for writing stay writable:
 * the kernel does not allow changing that.
 */
export function readOnlyFolder(folder: string): Disposable {
  // A mount cannot become read-only while a file is written through it, so it is prepared where nothing writes.
  const view = mkdtempSync(join(tmpdir(), "archive-view-"));
  execFileSync("mount", ["--bind", folder, view], { stdio: "pipe" });
  try {
    execFileSync("mount", ["-o", "remount,bind,ro", view], { stdio: "pipe" });
    execFileSync("mount", ["--bind", view, folder], { stdio: "pipe" });
  } finally {
    execFileSync("umount", [view]);
    rmdirSync(view);
  }
  return { [Symbol.dispose]: () => void execFileSync("umount", ["-l", folder]) };
}

/** Whether mounting is permitted on this machine. */
export function canMount(): boolean {
  try {
    smallVolume(1 << 20)[Symbol.dispose]();
    return true;
  } catch {
    return false;
  }
}

function mount(path: string, options: string): void {
  execFileSync("mount", ["-t", "tmpfs", "-o", options, "none", path], { stdio: "pipe" });
}
