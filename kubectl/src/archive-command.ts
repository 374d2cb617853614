/** Runs a command of `archive-node` for an archive: on this machine if that is possible, otherwise in its primary. */
import type { Cluster, KubeObject } from "./cluster.ts";
import type { LocalTask, NeedsPod } from "./local-command.ts";
import { runInPod, type Task } from "./pod-command.ts";

/** The plugin's own commands also work on Node 20 and 22, which cannot run the command line. */
export async function localCommands(): Promise<typeof import("./local-command.ts") | undefined> {
  return Number.parseInt(process.versions.node, 10) < 24 ? undefined : import("./local-command.ts");
}

/** @returns the exit code @throws {UserError} */
export async function tryLocally(cluster: Cluster, task: LocalTask): Promise<number | NeedsPod> {
  const outcome = await (await localCommands())?.runLocally(cluster, task);
  return outcome ?? { reason: `commands need Node 24 on this machine, and this is ${process.version}` };
}

/** @returns the exit code @throws {UserError} */
export async function runCommand(cluster: Cluster, task: Task): Promise<number> {
  const outcome = await tryLocally(cluster, task);
  return typeof outcome === "number" ? outcome : runInPod(cluster, task, outcome.reason);
}

/** What a command prints, whatever its exit code. @throws {UserError} if it fails without a result */
export async function outputOf(cluster: Cluster, archive: KubeObject, ...args: readonly string[]): Promise<string> {
  const parts: string[] = [];
  await runCommand(cluster, { archive, args, onOutput: (text) => parts.push(text) });
  return parts.join("");
}
