/** The StatefulSet controller, for the model of fencing. It replaces no pod itself, because the operator's strategies rule that out. */
import type { PodObject, StatefulSetObject } from "../../../operator/src/cluster/workload-objects.ts";
import type { UpdateStrategy } from "../../../operator/src/controllers/archive-node/observed.ts";
import { strategyField } from "../../../operator/src/controllers/archive-node/resources/stateful-set.ts";

export const REVISION_LABEL = "controller-revision-hash";

/** A revision lists the changes that its template has, so a revert brings an earlier revision back. */
export interface ModelledSet {
  readonly replicas: number;
  readonly strategy: UpdateStrategy;
  readonly updateRevision: string;
  readonly currentRevision: string;
}

export function firstSet(replicas: number): ModelledSet {
  const strategy = { type: "RollingUpdate", partition: replicas } as const;
  return { replicas, strategy, updateRevision: "first", currentRevision: "first" };
}

export const revisionOf = (pod: PodObject): string => pod.metadata.labels?.[REVISION_LABEL] ?? "";

export function revisionOfNewPod({ strategy, updateRevision, currentRevision }: ModelledSet, name: string): string {
  const isHeld = strategy.type === "RollingUpdate" && Number(name.split("-").at(-1)) < strategy.partition;
  return isHeld ? currentRevision : updateRevision;
}

/** Whether Kubernetes makes the newest revision the current one. It does not with `OnDelete`. */
export function isComplete({ strategy, updateRevision }: ModelledSet, pods: readonly PodObject[]): boolean {
  const isReady = ({ status }: PodObject) =>
    status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True");
  return strategy.type === "RollingUpdate" && pods.every((pod) => revisionOf(pod) === updateRevision && isReady(pod));
}

export function setObject({ replicas, strategy, updateRevision, currentRevision }: ModelledSet): StatefulSetObject {
  const spec = { replicas, updateStrategy: strategyField(strategy) };
  const status = { updateRevision, currentRevision };
  return { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "alpha" }, spec, status };
}
