/** Measures the bytes that a process reads and writes, by `/proc/PID/io` (proc_pid_io(5)). */
import { readdirSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";

export interface Bytes {
  /** By system calls, also from the kernel's cache and from sockets. */
  readonly read: number;
  readonly written: number;
  /** What reached the disk, or came from it. */
  readonly storageRead: number;
  readonly storageWritten: number;
}

export const NO_BYTES: Bytes = { read: 0, written: 0, storageRead: 0, storageWritten: 0 };

export async function bytesOf(pid: number): Promise<Bytes> {
  const text = await readFile(`/proc/${pid}/io`, "utf8");
  const field = (name: string): number => Number(new RegExp(`^${name}: (\\d+)$`, "m").exec(text)?.[1]);
  return {
    read: field("rchar"),
    written: field("wchar"),
    storageRead: field("read_bytes"),
    storageWritten: field("write_bytes"),
  };
}

export const difference = (after: Bytes, before: Bytes): Bytes => ({
  read: after.read - before.read,
  written: after.written - before.written,
  storageRead: after.storageRead - before.storageRead,
  storageWritten: after.storageWritten - before.storageWritten,
});

/** An idle node stays below this in any second. */
const QUIET_BYTES = 50_000;
const POLL_MS = 20;

/** Waits until the process has hardly read or written for `quietMs`, and no thread waited for a processor or the disk. */
export async function untilQuiet(pid: number, quietMs: number): Promise<void> {
  let [since, quietPolls] = [await bytesOf(pid), 0];
  while (quietPolls * POLL_MS < quietMs) {
    await delay(POLL_MS);
    const now = await bytesOf(pid);
    const { read, written } = difference(now, since);
    if (read + written > QUIET_BYTES) [since, quietPolls] = [now, 0];
    else if (!isWorking(pid)) quietPolls += 1;
  }
}

function isWorking(pid: number): boolean {
  return readdirSync(`/proc/${pid}/task`).some((thread) => {
    try {
      return /\) [RD] /.test(readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8"));
    } catch {
      // The thread has ended.
      return false;
    }
  });
}
