/**
 * A volume with unreadable sectors. It needs root, `mkfs.ext4` and `filefrag` (e2fsprogs); callers skip their tests
 * without them.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const BLOCK_BYTES = 4_096;

export interface FailingVolume extends Disposable {
  readonly path: string;
  /**
   * Truncates the disk within a file: reads beyond that point fail with an I/O error. Writes elsewhere succeed and
   * extend the disk again.
   */
  breakFile(file: string, from: number): void;
}

/** @throws if mounting is not permitted, or a program is missing */
export function failingVolume(bytes: number): FailingVolume {
  const folder = mkdtempSync(join(tmpdir(), "archive-failing-"));
  const image = join(folder, "image");
  const path = join(folder, "volume");
  const run = (program: string, ...args: readonly string[]) =>
    execFileSync(program, args, { stdio: "pipe", encoding: "utf8" });
  try {
    writeFileSync(image, "");
    truncateSync(image, bytes);
    run("mkfs.ext4", "-q", "-b", String(BLOCK_BYTES), "-O", "^has_journal", "-m", "0", image);
    mkdirSync(path);
    run("mount", "-o", "loop", image, path);
    run("filefrag", path);
  } catch (error) {
    rmSync(folder, { recursive: true });
    throw error;
  }
  return {
    path,
    breakFile: (file, from) => {
      run("sync", file);
      const [, first] = /^ +0: +0\.\. *\d+: +(\d+)\.\./m.exec(run("filefrag", "-v", file)) ?? [];
      if (first === undefined) throw new Error(`could not locate ${file} on the disk`);
      truncateSync(image, Number(first) * BLOCK_BYTES + from);
      // Recently used data would still be served from the page cache.
      run("dd", `of=${file}`, "oflag=nocache", "conv=notrunc,fdatasync", "count=0");
    },
    [Symbol.dispose]: () => {
      run("umount", "-l", path);
      rmSync(folder, { recursive: true });
    },
  };
}
