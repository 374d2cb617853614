/** What a process has used, by `/proc`. */
import { readdir, readFile, writeFile } from "node:fs/promises";

/** The kernel counts processor time in hundredths of a second. */
const TICK_MS = 10;

/**
 * Fields 14 and 15 of `stat`, after the name in parentheses; 16 and 17 for children that have ended (proc_pid_stat(5)).
 */
export async function processorMs(pid: number, { withChildren = false } = {}): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const ticks = fields.slice(11, withChildren ? 15 : 13).map(Number);
  return ticks.reduce((sum, count) => sum + count, 0) * TICK_MS;
}

/** A process and its descendants. */
export async function family(pid: number): Promise<readonly number[]> {
  const pids = (await readdir("/proc")).map(Number).filter((one) => one > 0);
  const parents = new Map<number, number>();
  for (const one of pids) {
    const stat = await readFile(`/proc/${one}/stat`, "utf8").catch(() => "");
    parents.set(one, Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[1]));
  }
  const isOf = (one: number | undefined): boolean =>
    one === pid || (one !== undefined && one > 1 && isOf(parents.get(one)));
  return pids.filter(isOf);
}

/** Of those that are running and those that have ended, without the process itself. */
export async function descendantsProcessorMs(pid: number): Promise<number> {
  const all = (await family(pid)).map((one) => processorMs(one, { withChildren: true }).catch(() => 0));
  return (await Promise.all(all)).reduce((sum, ms) => sum + ms, 0) - (await processorMs(pid));
}

/** Of the running threads whose names begin with a prefix. */
export async function threadProcessorMs(pid: number, prefix: string): Promise<number> {
  let totalMs = 0;
  for (const thread of await readdir(`/proc/${pid}/task`)) {
    // A thread may have ended meanwhile.
    const read = (file: string) => readFile(`/proc/${pid}/task/${thread}/${file}`, "utf8").catch(() => "0");
    if ((await read("comm")).startsWith(prefix)) totalMs += Number.parseInt(await read("schedstat"), 10) / 1e6;
  }
  return totalMs;
}

export const residentBytes = (pid: number): Promise<number> => statusBytes(pid, "VmRSS");

/** Since its start, or since `resetPeak`. */
export const peakResidentBytes = (pid: number): Promise<number> => statusBytes(pid, "VmHWM");

/** See proc_pid_clear_refs(5). */
export const resetPeak = (pid: number): Promise<void> => writeFile(`/proc/${pid}/clear_refs`, "5");

/** Resident memory without mapped files, which the kernel can drop. */
export const anonymousBytes = (pid: number): Promise<number> => statusBytes(pid, "RssAnon");

async function statusBytes(pid: number, field: string): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, "m").exec(status)?.[1]) * 1_024;
}

/** Bytes that it caused to be written to storage. */
export async function writtenBytes(pid: number): Promise<number> {
  return Number(/^write_bytes: (\d+)$/m.exec(await readFile(`/proc/${pid}/io`, "utf8"))?.[1]);
}

/** Bytes that it has read from files and sockets. */
export async function readBytes(pid: number): Promise<number> {
  return Number(/^rchar: (\d+)$/m.exec(await readFile(`/proc/${pid}/io`, "utf8"))?.[1]);
}
