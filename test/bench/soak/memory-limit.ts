/** A memory limit like that of a container: a control group below the bench's own, so that outer limits still apply. */
import { mkdir, readFile, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";

export interface MemoryLimit extends AsyncDisposable {
  /** Precedes a command, which then runs within the limit. */
  readonly launcher: readonly string[];
}

/** @returns `undefined` without permission, or where the memory controller is not delegated */
export async function memoryLimit(name: string, bytes: number): Promise<MemoryLimit | undefined> {
  const groups = await readFile("/proc/self/cgroup", "utf8");
  const version1 = /^\d+:memory:(.*)$/m.exec(groups)?.[1];
  const parent = version1 === undefined ? (/^0::(.*)$/m.exec(groups)?.[1] ?? "") : `memory${version1}`;
  const folder = join("/sys/fs/cgroup", parent, name);
  const remove = () => rmdir(folder).catch(() => {});
  try {
    await mkdir(folder);
    const file = version1 === undefined ? "memory.max" : "memory.limit_in_bytes";
    await writeFile(join(folder, file), String(bytes), { flag: "r+" });
  } catch {
    await remove();
    return undefined;
  }
  const launcher = ["sh", "-c", 'echo $$ > "$0" && exec "$@"', join(folder, "cgroup.procs")];
  return { launcher, [Symbol.asyncDispose]: remove };
}
