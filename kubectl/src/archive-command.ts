/** Runs a command of `archive-node` for an archive: on this machine if that is possible, otherwise in its primary. */
import type { Cluster, KubeObject } from "./cluster.ts";
import type { LocalTask, NeedsPod } from "./local-command.ts";
import { runInPod, type Task } from "./pod-command.ts";

/** Loaded on demand, because the plugin's own commands do not need the command line of `archive-node`. */
export const localCommands = (): Promise<typeof import("./local-command.ts")> => import("./local-command.ts");

/** @returns the exit code @throws {UserError} */
export async function tryLocally(cluster: Cluster, task: LocalTask): Promise<number | NeedsPod> {
  return (await localCommands()).runLocally(cluster, task);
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
