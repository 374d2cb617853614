/** Host state that containers leave behind, for comparison before and after a cluster ran. */
import { readdir, readFile } from "node:fs/promises";
import { output } from "../../../tools/scripts/command.mjs";

/** The kernel's container state, as lines without counters, so that they can be compared. */
export async function containersOnMachine(): Promise<ReadonlySet<string>> {
  const folder = async (path: string) => (await readdir(path).catch(() => [])).map((name) => `${path}/${name}`);
  const mounts = (await readFile("/proc/self/mountinfo", "utf8")).split("\n").map((line) => line.split(" ")[4]);
  const cgroups = (await output("find", ["/sys/fs/cgroup", "-type", "d", "-name", "libpod*"])).split("\n");
  const rules = (await output("iptables-save", [])).split("\n").filter((line) => line.startsWith("-A "));
  const programs = (await output("ps", ["-eo", "args"])).split("\n");
  return new Set([
    ...(await folder("/sys/class/net")),
    ...(await folder("/run/netns")),
    ...(await folder("/sys/block")).filter((path) => path.includes("loop")),
    ...mounts.map((path) => `mount ${path}`),
    ...cgroups,
    ...rules,
    ...programs.filter((line) => /^\S*(conmon|aardvark-dns)\b/.test(line)),
  ]);
}

export const without = (some: ReadonlySet<string>, others: ReadonlySet<string>): readonly string[] =>
  [...some].filter((line) => !others.has(line)).sort();
