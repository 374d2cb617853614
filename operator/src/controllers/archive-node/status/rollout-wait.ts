/** Says in the conditions what the replacement of an archive's pods waits for, and how to go on. Pure. */
import { type Condition, REVERT, withFirstStep } from "@archivestream/crds";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedPod, ObservedPods, ObservedState } from "../observed.ts";
import type { RolloutStep, RolloutWait } from "../rollout/pod-order.ts";
import { type Decision, verdict } from "./verdict.ts";

interface Input {
  readonly podRollout?: RolloutStep | undefined;
}

interface ChangeInput extends Input {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly hasStartedBefore?: boolean;
  readonly podsHash?: string | undefined;
  readonly keepsPods?: boolean;
}

/**
 * Describes a pod that fails with a change. The step that ends every such failure precedes the advice for this one.
 *
 * @returns undefined if no pod does, as in a first installation, which has nothing to revert
 */
export function failedChangeText(input: ChangeInput): string | undefined {
  const { pod, wait } = failedChange(input);
  if (pod === undefined) return undefined;
  const problem = pod.problem || "has restarted, and is not ready";
  const step = wait === undefined ? `it has a new spec; ${REVERT}` : waitText(wait);
  return `pod ${pod.name}: ${withFirstStep(problem, step)}; kubectl describe pod ${pod.name}`;
}

function failedChange(input: ChangeInput): { readonly pod?: ObservedPod | undefined; readonly wait?: RolloutWait } {
  if (input.hasStartedBefore !== true) return {};
  const { wait } = input.podRollout ?? {};
  if (wait?.reason !== "NewSpecFails")
    return { pod: lastChangedPod(input, input.observed) ?? lastChangedPod(input, input.observed.readers) };
  return { pod: input.observed.pods.find(({ name }) => name === wait.pod), wait };
}

/** A registry or a scheduler may fail for a moment, and pipelines give up at once on `Stalled`. */
const GRACE_MS = { usual: 60_000, forMachine: 600_000 } as const;

/** Whether its problem may still pass. A cluster may need minutes to add a machine. */
export function isInGrace({ createdAt, isUnscheduled }: ObservedPod, now: Date): boolean {
  return now.getTime() - Date.parse(createdAt) < (isUnscheduled ? GRACE_MS.forMachine : GRACE_MS.usual);
}

/** Whether the cache does not show the StatefulSet that this reconcile has applied yet. A webhook may rewrite its image. */
export function isTemplateBehind({ node, observed: { statefulSet: set }, podsHash, keepsPods }: ChangeInput): boolean {
  if (set === undefined || keepsPods === true) return false;
  return podsHash === undefined ? set.image !== node.image : podsHash !== set.podsHash;
}

/** It stays while a pod that crashes is restarted. */
export function failingSpec(
  input: ChangeInput & { readonly now: Date },
  before: readonly Condition[],
): Decision | undefined {
  const { pod } = failedChange(input);
  const stored = before.find(({ type, reason }) => type === "Stalled" && reason === "NewSpecFails");
  // The pod says nothing about a later change, such as the revert.
  const isLatest = !isTemplateBehind(input) && input.observed.statefulSet?.upToDate === true;
  if (pod === undefined || !isLatest || input.node.spec.suspend === true) return undefined;
  const isFailing = !isInGrace(pod, input.now);
  const message = pod.problem === "" ? stored?.message : failedChangeText(input);
  return isFailing && message !== undefined ? verdict("Stalled", "True", "NewSpecFails", message) : undefined;
}

/**
 * A failing pod for which no other waits, such as the only one. A revision becomes the current one when all pods are ready
 * with it, but some versions of Kubernetes omit that with `OnDelete`.
 */
function lastChangedPod({ node }: ChangeInput, observed: ObservedPods | undefined): ObservedPod | undefined {
  const { statefulSet: set, pods = [] } = observed ?? {};
  if (set === undefined || node.updateStrategy === "OnDelete") return undefined;
  const { updateRevision, currentRevision = updateRevision } = set;
  if (currentRevision === updateRevision) return undefined;
  return pods.find(
    ({ revision, ready, problem, restarted }) => revision === updateRevision && !ready && (problem !== "" || restarted),
  );
}

/** Appends the wait to a message, unless that has it already. */
export function withRolloutWait(message: string, { podRollout }: Input): string {
  const text = podRollout?.wait && waitText(podRollout.wait);
  return text === undefined || message.includes(text) ? message : `${message}; ${text}`;
}

/** `Available` describes the pod that is not ready, and `Ready` repeats its message. */
export function availableInRollout(available: Decision, input: Input): Decision {
  const reason = input.podRollout?.wait?.reason;
  if ("keep" in available || (reason !== "NewSpecFails" && reason !== "PodNotReady")) return available;
  return { ...available, message: withRolloutWait(available.message, input) };
}

function waitText({ reason, pod, next }: RolloutWait): string {
  const override = `to go on without waiting: kubectl delete pod ${next}`;
  switch (reason) {
    case "NewSpecFails":
      return `the rollout has stopped, because pod ${pod} fails with the new spec; pod ${next} keeps the previous one; ${REVERT}`;
    case "PodNotReady":
      return pod === next
        ? `the rollout waits for pod ${pod}, which has the previous spec and is not ready`
        : `the rollout waits until pod ${pod} is ready, and then replaces pod ${next}; to go on at the risk of an outage: kubectl delete pod ${next}`;
    case "PrimarySilent":
      return `the rollout waits until the primary, pod ${pod}, responds to the operator, and then replaces pod ${next}; to go on at the risk of an outage: kubectl delete pod ${next}`;
    case "Restarted":
      return `the rollout waits until pod ${pod}, whose container has restarted, has been ready for a minute; ${override}`;
    case "MinReadySeconds":
      return `the rollout waits until pod ${pod} has been ready for spec.updateStrategy.minReadySeconds; ${override}`;
    case "Promotion":
      return `the rollout waits for the promotion that the Promoted condition describes; ${override}`;
    case "CatchingUp":
      return `the rollout waits up to five minutes until pod ${pod} can take over from the primary; ${override}`;
    case "OnDelete":
      return `spec.updateStrategy.type is OnDelete, so the rollout waits for you: kubectl delete pod ${next}`;
  }
}
