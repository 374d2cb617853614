/**
 * Runs commands on the volumes of a stopped archive, each in its own pod. The pods keep running if the kubectl plugin is
 * interrupted, and its next run finds them again by name.
 */
import { LABELS } from "@archivestream/crds";
import { type Cluster, type KubeObject, UserError } from "../cluster.ts";
import { conditionOf } from "../conditions.ts";
import {
  COMPONENT,
  CONTAINER,
  podName,
  STOP_ANNOTATION,
  type StoppedArchive,
  stopId,
  type VolumeTask,
  volumePod,
} from "./volume-pod.ts";
import { waitFor } from "./wait.ts";

export interface Run extends VolumeTask {
  readonly isSuccess: boolean;
  /** The end of the log, and the reason if the command was killed. */
  readonly output: string;
}

interface ContainerStatus {
  readonly name: string;
  readonly state?: {
    readonly waiting?: { readonly reason?: string };
    readonly terminated?: { readonly exitCode: number; readonly reason?: string };
  };
}

const selectorOf = (archive: string) => `--selector=${LABELS.node}=${archive},${LABELS.appComponent}=${COMPONENT}`;

export async function deleteVolumePods(cluster: Cluster, archive: string): Promise<void> {
  await cluster.run("delete", "pods", selectorOf(archive), "--timeout=10m");
}

export async function deletePods(cluster: Cluster, names: readonly string[]): Promise<void> {
  if (names.length > 0) await cluster.run("delete", "pods", ...names, "--ignore-not-found", "--timeout=10m");
}

/**
 * Runs each task in its own pod, all at the same time, and waits for the results. If an interrupted attempt has left a pod with
 * the same arguments, and the archive has not been started since, that pod's result is used instead.
 *
 * @throws {UserError}
 */
export async function runOnVolumes(
  cluster: Cluster,
  stopped: StoppedArchive,
  tasks: readonly VolumeTask[],
): Promise<readonly Run[]> {
  const { name } = stopped.archive.metadata;
  const stop = stopId(stopped.statefulSet);
  let pods = await cluster.list("pods", selectorOf(name));
  const podOf = (task: VolumeTask) => pods.find(({ metadata }) => metadata.name === podName(task));
  const outdated = pods.filter(
    (pod) =>
      pod.metadata.annotations?.[STOP_ANNOTATION] !== stop ||
      tasks.some((task) => podOf(task) === pod && !hasArguments(pod, task)),
  );
  await deletePods(
    cluster,
    outdated.map(({ metadata }) => metadata.name),
  );
  pods = pods.filter((pod) => !outdated.includes(pod));
  for (const task of tasks) if (podOf(task) === undefined) await cluster.create(volumePod(stopped, task));

  await waitFor(async () => {
    pods = await cluster.list("pods", selectorOf(name));
    if (stopId(await cluster.get("statefulset", name)) !== stop)
      throw new UserError(`${name} was started meanwhile. If its manifest in Git sets spec.suspend, remove that field`);
    return tasks.flatMap((task) => progressOf(podOf(task)) ?? []).join(", ") || undefined;
  }, Number.POSITIVE_INFINITY);
  return Promise.all(tasks.map((task) => resultOf(cluster, task, podOf(task))));
}

function hasArguments({ spec }: KubeObject, task: VolumeTask): boolean {
  const containers = spec?.["containers"] as readonly { readonly args?: readonly string[] }[];
  return containers.some(({ args }) => args?.join(" ") === task.args.join(" "));
}

/**
 * The state of the container that runs the command. The pod's phase cannot tell when the command has ended, because a sidecar
 * container that the cluster has added may keep running.
 */
function stateOf({ status }: KubeObject): ContainerStatus["state"] {
  const containers = (status?.["containerStatuses"] ?? []) as readonly ContainerStatus[];
  return containers.find(({ name }) => name === CONTAINER)?.state;
}

/**
 * Describes a pod that is still awaited, such as `pod NAME (Pending)`. Returns `undefined` if its command has ended, or the pod
 * has failed or is gone.
 */
function progressOf(pod: KubeObject | undefined): string | undefined {
  if (pod === undefined || pod.status?.["phase"] === "Failed" || stateOf(pod)?.terminated) return undefined;
  const obstacle = conditionOf(pod, "PodScheduled")?.message ?? stateOf(pod)?.waiting?.reason;
  const phase = pod.metadata.deletionTimestamp === undefined ? pod.status?.["phase"] : "Terminating";
  return `pod ${pod.metadata.name} (${obstacle ?? String(phase)})`;
}

async function resultOf(cluster: Cluster, task: VolumeTask, pod: KubeObject | undefined): Promise<Run> {
  const name = podName(task);
  if (pod === undefined) return { ...task, isSuccess: false, output: `pod ${name} was deleted, as by a drain` };
  const { exitCode, reason = "Failed" } = stateOf(pod)?.terminated ?? {};
  const { out, errors } = await cluster.outcome("logs", name, `--container=${CONTAINER}`, "--tail=1000");
  const isKilled = exitCode === undefined || exitCode > 128;
  const message = pod.status?.["message"];
  const end = isKilled ? `pod ${name} was stopped: ${typeof message === "string" ? message : reason}` : "";
  return { ...task, isSuccess: exitCode === 0, output: `${out}${errors}${end}`.trim() };
}
