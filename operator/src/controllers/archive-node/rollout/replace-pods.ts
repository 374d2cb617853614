/** Carries out what `pod-order.ts` decides: it sets the StatefulSet's update strategy, and deletes pods. */
import { ANNOTATIONS } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { childNames } from "../../../cluster/names.ts";
import { type Child, MERGE_PATCH } from "../../../cluster/ownership.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedPod, ObservedState, ObservedStatefulSet, UpdateStrategy } from "../observed.ts";
import type { PromotionStep } from "../promotion/promotion-step.ts";
import { strategyField } from "../resources/stateful-set.ts";
import { planRollout, type RolloutStep, unreadyPodToReplace } from "./pod-order.ts";

type Client = Pick<KubeClient, "get" | "patch" | "delete">;

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly now: Date;
  readonly promotion?: PromotionStep | undefined;
}

interface SetSpec {
  readonly replicas: number;
}

const specOf = (set: Child) => set["spec"] as SetSpec;

/** It stays true until the cache shows the write, so a write that is lost or repeated has the same strategy. */
function hasNewTemplate(applied: Child, { statefulSet: set, pods }: ObservedState): boolean {
  // A StatefulSet that is recreated adopts the pods.
  if (set === undefined) return pods.length > 0;
  const spec = specOf(applied);
  const unscaled = documentDigest({ ...spec, replicas: set.specReplicas });
  return set.podsHash !== applied.metadata.annotations?.[ANNOTATIONS.podsHash] && set.podsHash !== unscaled;
}

/** @param applied - the StatefulSet that this reconcile applies, if any */
function stepOf(archive: Archive, applied: Child | undefined): RolloutStep {
  const change = applied && {
    replicas: specOf(applied).replicas,
    hasNewTemplate: hasNewTemplate(applied, archive.observed),
  };
  return planRollout({ ...archive, ...change });
}

/** The strategy is written together with the template, so Kubernetes never sees a new template without it. */
export function withStrategy(set: Child | undefined, archive: Archive): Child | undefined {
  if (set === undefined || specOf(set).replicas <= 1) return set;
  const spec = { ...specOf(set), updateStrategy: strategyField(stepOf(archive, set).strategy) };
  return { ...set, spec };
}

/**
 * Takes the next step for the archive's own StatefulSet. That is also needed while it cannot or must not be applied,
 * because a rollout may be under way.
 *
 * @param applied - the StatefulSet that this reconcile has applied, if any
 */
export async function advanceRollout(
  client: Client,
  archive: Archive,
  applied: Child | undefined,
  signal: AbortSignal,
): Promise<RolloutStep> {
  const { node, observed } = archive;
  const { statefulSet: set } = observed;
  const step = stepOf(archive, applied);
  if (set === undefined || set.terminating) return step;
  const isOrdered = set.specReplicas > 1 && node.updateStrategy !== "OnDelete";
  if (applied === undefined && isOrdered && !hasStrategy(set, step.strategy))
    await patchStrategy(client, archive, set, step.strategy, signal);
  // After a step of a promotion, `node` may name the wrong primary.
  if (step.replace === undefined || archive.promotion?.next !== undefined) return step;
  // The template may have changed since it was observed, and the pod would get one that no other pod has tried.
  const key = { namespace: node.namespace, name: childNames(node.name).statefulSet };
  const live = await client.get(RESOURCES.StatefulSet, key, signal);
  if (live?.metadata.resourceVersion === set.resourceVersion) await replacePod(client, node, step.replace, signal);
  return step;
}

/** @param keepsReaders - they wait for the archive's turn in the rollout of the fleet */
export async function replaceUnreadyHelpers(
  client: Client,
  { node, observed: { readers, browser } }: Archive,
  keepsReaders: boolean,
  signal: AbortSignal,
): Promise<void> {
  const sets = keepsReaders || node.updateStrategy === "OnDelete" ? [browser] : [readers, browser];
  for (const pod of sets.map((set) => set && unreadyPodToReplace(set)))
    if (pod !== undefined) await replacePod(client, node, pod, signal);
}

/** Deletes a pod with its grace period, so that the StatefulSet recreates it. */
export async function replacePod(
  client: Client,
  { namespace }: EffectiveNode,
  { name, uid }: ObservedPod,
  signal: AbortSignal,
): Promise<void> {
  await client.delete({ resource: RESOURCES.Pod, key: { namespace, name } }, { uid }, signal);
}

function hasStrategy({ strategy }: ObservedStatefulSet, wanted: UpdateStrategy): boolean {
  if (strategy?.type !== "RollingUpdate") return strategy?.type === wanted.type;
  return wanted.type === "RollingUpdate" && strategy.partition === wanted.partition;
}

async function patchStrategy(
  client: Client,
  { node }: Archive,
  { resourceVersion }: ObservedStatefulSet,
  strategy: UpdateStrategy,
  signal: AbortSignal,
): Promise<void> {
  const key = { namespace: node.namespace, name: childNames(node.name).statefulSet };
  const updateStrategy = { rollingUpdate: null, ...strategyField(strategy) };
  const body = { metadata: { resourceVersion }, spec: { updateStrategy } };
  try {
    await client.patch({ resource: RESOURCES.StatefulSet, key }, body, MERGE_PATCH, signal);
  } catch (error) {
    // The change that came first triggers another reconcile.
    if (!(error instanceof KubeError) || (error.code !== "CONFLICT" && error.code !== "NOT_FOUND")) throw error;
  }
}
