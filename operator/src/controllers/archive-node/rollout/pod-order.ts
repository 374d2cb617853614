/**
 * Decides which pod gets the StatefulSet's newest template next. A pod with another template is outdated. Pure.
 *
 * Pods that are not ready come first. A ready pod is replaced only while all others are ready, and the primary last.
 * Kubernetes would go by the pods' numbers, so with several pods it rolls out only the templates that others write, as
 * `kubectl rollout restart` does: see docs/internals/decisions/operator.md#the-order-of-pods.
 */
import { promotablePods } from "@archivestream/crds";
import { podName } from "../../../cluster/names.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import {
  type ObservedPod,
  type ObservedPods,
  type ObservedState,
  type ObservedStatefulSet,
  reportOf,
  type UpdateStrategy,
} from "../observed.ts";
import { candidatesOf, contactOf, isNearlyCurrent } from "../promotion/promotion-candidates.ts";

export interface RolloutInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** The number of pods in the StatefulSet that is being applied. Absent: it stays as it is. */
  readonly replicas?: number | undefined;
  /** The StatefulSet that is being applied has another template than the observed one. */
  readonly hasNewTemplate?: boolean | undefined;
  readonly now: Date;
}

export interface RolloutWait {
  readonly reason:
    | "NewSpecFails"
    | "PodNotReady"
    | "PrimarySilent"
    | "Restarted"
    | "MinReadySeconds"
    | "Promotion"
    | "CatchingUp"
    | "OnDelete";
  /** The pod that the rollout waits for. */
  readonly pod: string;
  /** The outdated pod that is replaced after the wait. */
  readonly next: string;
}

export interface RolloutStep {
  /** What the StatefulSet must have. */
  readonly strategy: UpdateStrategy;
  /** The pod to delete, with its grace period. */
  readonly replace?: ObservedPod;
  readonly wait?: RolloutWait;
  /** When the wait ends although nothing happens, in milliseconds from now. */
  readonly recheckMs?: number;
}

type Move = Omit<RolloutStep, "strategy">;

/** How long after a replica became ready the primary waits for it to catch up. It then restarts without a switchover. */
const CATCH_UP_MS = 300_000;
/** How long a pod whose container has restarted must be ready. One that keeps crashing may be ready for a moment. */
const STEADY_MS = 60_000;

export function planRollout(input: RolloutInput): RolloutStep {
  const { statefulSet: set } = input.observed;
  const strategy = strategyOf(input);
  if (set === undefined || set.terminating || !set.upToDate) return { strategy };
  return partitionOf(set) > 0 ? { strategy } : { strategy, ...nextMove(input, set) };
}

/** Below it, a deleted pod would come back with its old template. */
function partitionOf({ strategy }: ObservedStatefulSet): number {
  return strategy?.type === "RollingUpdate" ? strategy.partition : 0;
}

/** `OnDelete` comes with each new template of the operator, and is the only record that the rollout is its own. */
function strategyOf({ node, observed, replicas, hasNewTemplate }: RolloutInput): UpdateStrategy {
  const { statefulSet: set } = observed;
  const hasSeveral = (replicas ?? set?.specReplicas ?? node.replicas) > 1;
  // Kubernetes would not finish a rollout with a partition.
  const isOwn = set !== undefined && (set.strategy?.type === "OnDelete" || partitionOf(set) > 0);
  const isOrdered = hasSeveral && (hasNewTemplate || (isOwn && !isSettled(observed)));
  return isOrdered || node.updateStrategy === "OnDelete"
    ? { type: "OnDelete" }
    : { type: "RollingUpdate", partition: 0 };
}

/** Whether every pod has the newest template. */
function isSettled({ statefulSet: set, pods, leavingPods }: ObservedPods): boolean {
  return set?.upToDate === true && [...pods, ...leavingPods].every(({ revision }) => revision === set.updateRevision);
}

function nextMove(input: RolloutInput, set: ObservedStatefulSet): Move {
  const { node, observed } = input;
  const primary = primaryPod(node);
  const outdated = outdatedPods(observed).toSorted((a, b) => Number(a.name === primary) - Number(b.name === primary));
  const next = outdated.find(({ ready }) => ready) ?? outdated[0];
  if (next === undefined) return {};
  if (node.updateStrategy === "OnDelete") return { wait: { reason: "OnDelete", pod: next.name, next: next.name } };

  const isPromoting = node.primary.state !== "Active";
  const failing = failingPod(observed);
  const unready = outdated.find((pod) => isDue(pod, failing !== undefined || (isPromoting && set.specReplicas > 1)));
  if (unready !== undefined) return { replace: unready };
  if (set.specReplicas <= 1 || set.strategy?.type !== "OnDelete") return {};

  if (failing !== undefined) return { wait: { reason: "NewSpecFails", pod: failing.name, next: next.name } };
  return whenOthersAreReady(input, set, next);
}

function whenOthersAreReady(input: RolloutInput, set: ObservedStatefulSet, next: ObservedPod): Move {
  const { node, observed } = input;
  const primary = primaryPod(node);
  const wait = (reason: RolloutWait["reason"], pod: string) => ({ wait: { reason, pod, next: next.name } });
  const names = Array.from({ length: set.specReplicas }, (_none, ordinal) => podName(node.name, ordinal));
  const absent = names.find((name) => !observed.pods.some((pod) => pod.name === name && pod.ready));
  if (absent !== undefined) return wait("PodNotReady", absent);
  if (node.primary.state !== "Active") return wait("Promotion", primary);
  // The pod of a dead machine counts as ready for almost a minute, and a failover needs the successor as it is.
  if (next.name !== primary && contactOf(node, observed)?.downSince !== undefined)
    return wait("PrimarySilent", primary);

  const others = observed.pods.filter(({ name }) => name !== next.name && names.includes(name));
  const restarted = others.filter((pod) => pod.restarted);
  const unsteady = readyForLessThan(STEADY_MS, restarted, input.now);
  if (unsteady !== undefined) return { ...wait("Restarted", unsteady.pod), recheckMs: unsteady.leftMs };
  const minReadyMs = node.minReadySeconds * 1_000;
  const fresh = minReadyMs > 0 ? readyForLessThan(minReadyMs, others, input.now) : undefined;
  if (fresh !== undefined) return { ...wait("MinReadySeconds", fresh.pod), recheckMs: fresh.leftMs };
  const behind = next.name === primary ? catchingUp(input, next, others) : [];
  const awaited = readyForLessThan(CATCH_UP_MS, behind, input.now);
  if (awaited !== undefined) return { ...wait("CatchingUp", awaited.pod), recheckMs: awaited.leftMs };
  return { replace: next };
}

/**
 * The first rule alone, for readers and browsers, which Kubernetes replaces. It stops at a new pod that waits for an
 * outdated one, and in 1.35.0 to 1.35.3 at any pod that is not ready.
 *
 * @see https://github.com/kubernetes/kubernetes/issues/137409
 */
export function unreadyPodToReplace(observed: ObservedPods): ObservedPod | undefined {
  const { statefulSet: set } = observed;
  if (set === undefined || set.terminating || !set.upToDate) return undefined;
  return outdatedPods(observed).find((pod) => isDue(pod, failingPod(observed) !== undefined));
}

/** The highest number first, and without those that a scale-down removes. */
function outdatedPods(observed: ObservedPods): readonly ObservedPod[] {
  return stayingPods(observed)
    .filter(({ revision }) => revision !== observed.statefulSet?.updateRevision)
    .toReversed();
}

function stayingPods({ statefulSet: set, pods }: ObservedPods): readonly ObservedPod[] {
  return pods.filter(({ name }) => Number(name.slice(name.lastIndexOf("-") + 1)) < (set?.specReplicas ?? 0));
}

/** A pod with the newest template that cannot start, or crashes. */
function failingPod(observed: ObservedPods): ObservedPod | undefined {
  return stayingPods(observed).find(
    ({ revision, ready, problem, restarted, isMachineDown }) =>
      revision === observed.statefulSet?.updateRevision && !ready && !isMachineDown && (problem !== "" || restarted),
  );
}

/**
 * Whether an outdated pod is replaced for not being ready. On a machine that is down, it could not terminate.
 *
 * @param isRisky - the new spec fails, or roles are changing. A pod that has worked and may recover is then kept
 */
function isDue({ ready, wasReady, problem, isMachineDown }: ObservedPod, isRisky: boolean): boolean {
  return !ready && !isMachineDown && !(isRisky && wasReady && problem === "");
}

/** The replicas that could take over from the primary once they have reported or caught up, unless one can already. */
function catchingUp(
  { node, observed }: RolloutInput,
  primary: ObservedPod,
  replicas: readonly ObservedPod[],
): readonly ObservedPod[] {
  if (node.spec.failover?.mode === "Manual" || promotablePods(node.spec) <= 1) return [];
  const elsewhere = replicas.filter(({ machine }) => machine !== primary.machine);
  const members = candidatesOf(node, observed).filter(({ pod }) => elsewhere.includes(pod));
  if (members.some((member) => isNearlyCurrent(member) && member.role.journalBytes === undefined)) return [];
  const silent = elsewhere.filter((pod) => reportOf(observed, pod)?.state !== "answered");
  return [...members.map(({ pod }) => pod), ...silent];
}

function readyForLessThan(
  durationMs: number,
  pods: readonly ObservedPod[],
  now: Date,
): { readonly pod: string; readonly leftMs: number } | undefined {
  return pods
    .map(({ name, createdAt, readySince = createdAt }) => ({
      pod: name,
      leftMs: Date.parse(readySince) + durationMs - now.getTime(),
    }))
    .find(({ leftMs }) => leftMs > 0);
}
