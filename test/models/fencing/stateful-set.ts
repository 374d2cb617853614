/** The StatefulSet controller, for the model of fencing. */
import type { PodObject, StatefulSetObject } from "../../../operator/src/cluster/workload-objects.ts";
import type { UpdateStrategy } from "../../../operator/src/controllers/archive-node/observed.ts";
import { strategyField } from "../../../operator/src/controllers/archive-node/resources/stateful-set.ts";

export const REVISION_LABEL = "controller-revision-hash";

export interface ModelledSet {
  readonly replicas: number;
  readonly strategy: UpdateStrategy;
  /** Lists the changes of the spec that it has, so a revert brings an earlier revision back. */
  readonly template: string;
  /** How often `kubectl rollout restart` has run. */
  readonly restarts: number;
}

export function firstSet(replicas: number): ModelledSet {
  return { replicas, strategy: { type: "RollingUpdate", partition: 0 }, template: "first", restarts: 0 };
}

export const revisionOf = (pod: PodObject): string => pod.metadata.labels?.[REVISION_LABEL] ?? "";
export const newestRevision = ({ template, restarts }: ModelledSet): string => `${template} ${restarts}`;

function isUpdated(set: ModelledSet, pod: PodObject): boolean {
  const isReady = pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false;
  return revisionOf(pod) === newestRevision(set) && isReady;
}

/** Kubernetes goes from the highest number down, and without regard to lower ones. */
export function podToReplace(set: ModelledSet, pods: readonly PodObject[]): PodObject | undefined {
  if (set.strategy.type === "OnDelete") return undefined;
  const next = pods.findLast((pod) => !isUpdated(set, pod) || pod.metadata.deletionTimestamp !== undefined);
  return next === undefined || revisionOf(next) === newestRevision(set) ? undefined : next;
}

/** Whether `kubectl rollout status` succeeds. */
export function isComplete(set: ModelledSet, pods: readonly PodObject[]): boolean {
  return set.strategy.type === "RollingUpdate" && pods.every((pod) => isUpdated(set, pod));
}

export function setObject(set: ModelledSet): StatefulSetObject {
  const spec = { replicas: set.replicas, updateStrategy: strategyField(set.strategy) };
  const status = { updateRevision: newestRevision(set) };
  return { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "alpha" }, spec, status };
}
