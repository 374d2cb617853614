/** Restricts a bench to some processor cores, with `taskset`. */
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";

/** Applies to all threads of this process, and to the processes that it starts, until the result is disposed of. */
export async function pinToCores(count: number): Promise<AsyncDisposable> {
  const allowed = /^Cpus_allowed_list:\s*(\S+)/m.exec(await readFile("/proc/self/status", "utf8"))?.[1] ?? "0";
  const cores = allowed.split(",").flatMap((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_none, at) => first + at);
  });
  if (cores.length < count) throw new Error(`this bench needs ${count} cores`);
  const pin = async (list: string): Promise<void> => {
    await promisify(execFile)("taskset", ["--all-tasks", "--cpu-list", "--pid", list, String(process.pid)]);
  };
  await pin(cores.slice(0, count).join(","));
  return { [Symbol.asyncDispose]: () => pin(allowed) };
}
