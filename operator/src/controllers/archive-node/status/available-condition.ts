/** The `Available` condition: whether reads are served, which pods are missing, why, and how to fix it. Pure. */
import { machineRemedy } from "@archivestream/crds";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { LeavingPod, ObservedPod, ObservedState } from "../observed.ts";
import { podResponses, primaryResponse, reportOf } from "../observed.ts";
import type { BackupFinding } from "../references/backup-secrets.ts";
import type { RolloutStep } from "../rollout/pod-order.ts";
import { isImageRefused } from "../rollout/unfit-pods.ts";
import { downMachineText, silentPrimaryText } from "./down-machines.ts";
import { explainCreateFailure } from "./pod-creation-failures.ts";
import { failedChangeText } from "./rollout-wait.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

/**
 * The fields of a stored `Available` or `Ready` condition that show whether a pod was created after its last
 * transition.
 */
export interface ConditionBefore {
  readonly reason: string;
  readonly lastTransitionTime: string;
}

interface AvailableInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly now: Date;
  readonly backup?: BackupFinding | undefined;
  /** A pod has responded at least once, so the archive is initialised and does not restore a backup. */
  readonly hasStartedBefore?: boolean;
  readonly podRollout?: RolloutStep | undefined;
}

/** Reported by `Available` and `Ready` for starting pods. */
const STARTING_REASONS: ReadonlySet<string> = new Set(["PodsStarting", "Starting", "Updating"]);

/** The kubelet needs a few seconds beyond the pod's termination grace period. */
const OVERDUE_MS = 15_000;

export function availableCondition(input: AvailableInput, before: ConditionBefore | undefined): Decision {
  const { node, observed } = input;
  const { statefulSet } = observed;
  if (node.replicas === 0 && (statefulSet?.replicas ?? 0) === 0)
    return verdict(
      "Available",
      "True",
      "Hibernated",
      "spec.replicas is 0: no pod runs, and the files are kept; raise it to wake the node",
    );
  if (statefulSet === undefined) return storedOrPending("Available", "waiting for the StatefulSet");
  const ready = statefulSet.readyReplicas;
  const message = `${ready} of ${node.replicas} pods ready`;
  const missing = missingPods(input, before);
  const primary = primaryPod(node);
  // Read replicas accept no writes.
  const primaryStatus = primaryResponse(node, observed)?.status;
  // For example, that it is recovering files from a replica, or needs manual intervention.
  const note =
    primaryStatus?.phase === "Starting" && primaryStatus.message !== ""
      ? `; pod ${primary}: ${primaryStatus.message}`
      : "";
  if (missing !== undefined && ready === 0)
    return verdict(
      "Available",
      "False",
      missing.reason,
      `${message}; ${missing.why}${restoreProblemText(input)}${note}`,
    );
  if (primaryStatus?.phase === "Degraded")
    return verdict("Available", "False", "PodsDegraded", `pod ${primary} refuses writes: ${primaryStatus.message}`);
  if (node.primary.state !== "Active")
    return verdict("Available", "True", "PrimaryUnreachable", `${message}: ${promotionText(input)}${note}`);
  if (missing === undefined) return servingCondition(input, message, before);
  if (observed.pods.some((pod) => pod.name === primary && pod.ready))
    return verdict("Available", "True", "MinimumReplicasAvailable", `${message}; ${missing.why}`);
  const waiting = `${message}: reads are served, but uploads wait for pod ${primary}; ${missing.why}${note}`;
  return verdict("Available", "True", "PrimaryUnreachable", waiting);
}

function promotionText(input: AvailableInput): string {
  return `uploads wait; ${downMachineText(input) ?? "see the Promoted condition"}`;
}

/** A pod that restores from a backup can name only the missing file, not the Secret. */
function restoreProblemText({ backup, hasStartedBefore = false }: AvailableInput): string {
  const problem = hasStartedBefore ? undefined : backup?.restoreProblem;
  return problem === undefined ? "" : `; ${problem.message}`;
}

/** The message has the warning of a pod whose problems are not in `ProblemFree`, as while it starts. */
function servingCondition(
  { node, observed }: AvailableInput,
  message: string,
  before: ConditionBefore | undefined,
): Decision {
  const reason = "MinimumReplicasAvailable";
  const allReported = observed.pods.every((pod) => reportOf(observed, pod) !== undefined);
  // After an operator restart, the pods have not reported it again yet.
  if (!allReported && before?.reason === reason) return storedOrPending("Available", message);
  const silent = silentPrimaryText({ node, observed });
  if (silent !== undefined) return verdict("Available", "True", reason, `${message}; ${silent}`);
  const hasList = primaryResponse(node, observed)?.status.problems !== undefined;
  const noted = podResponses(observed).find(
    ({ report: { status } }) => status.message !== "" && !(hasList && status.problems !== undefined),
  );
  const note = noted === undefined ? "" : `; pod ${noted.pod}: ${noted.report.status.message}`;
  return verdict("Available", "True", reason, `${message}${note}${browserText(observed)}`);
}

/** Without a browser pod some crawls fail, but everything else works. */
function browserText({ browser }: ObservedState): string {
  const failing = browser?.pods.filter(({ ready, problem }) => !ready && problem !== "") ?? [];
  return failing.length === 0 ? "" : `; ${describePods(failing)}`;
}

interface Missing {
  readonly reason: "PodsStarting" | "PodsNotCreated" | "MinimumReplicasUnavailable";
  readonly why: string;
}

/** @returns undefined while as many pods are ready as the spec asks for */
export function missingPods(input: AvailableInput, before: ConditionBefore | undefined): Missing | undefined {
  const { node, observed, now } = input;
  const { pods, leavingPods } = observed;
  if ((observed.statefulSet?.readyReplicas ?? 0) >= node.replicas) return undefined;
  const down = downMachineText({ node, observed });
  if (down !== undefined) return { reason: "MinimumReplicasUnavailable", why: down };
  const waiting = pods.filter((pod) => !pod.ready);
  if (waiting.length > 0) {
    const reason = waiting.every((pod) => isStarting(pod, before)) ? "PodsStarting" : "MinimumReplicasUnavailable";
    return { reason, why: failedChangeText(input) ?? describePods(waiting) };
  }
  if (pods.length >= node.replicas)
    return { reason: "PodsStarting", why: "waiting for the StatefulSet's count of ready pods" };
  const stuck = leavingPods.find((pod) => now.getTime() > Date.parse(pod.endsBefore) + OVERDUE_MS);
  if (stuck !== undefined) return { reason: "PodsNotCreated", why: stuckText(stuck) };
  const [leaving] = leavingPods;
  if (leaving !== undefined) return { reason: "PodsStarting", why: leavingText(leaving) };
  return whyNotCreated(input);
}

function whyNotCreated({ node, observed }: AvailableInput): Missing {
  if (isImageRefused({ node, observed }))
    return { reason: "PodsNotCreated", why: "they are stopped; see the Stalled condition" };
  const [claim] = observed.leavingClaims;
  if (claim !== undefined) {
    const why = `no pod can be created while claim ${claim.name} is being deleted; kubectl describe pvc ${claim.name} says what still uses it, or which finalizer holds it`;
    return { reason: "PodsNotCreated", why };
  }
  if (observed.refusal !== undefined)
    return { reason: "PodsNotCreated", why: explainCreateFailure(observed.refusal, node.name) };
  return {
    reason: "PodsStarting",
    why: `no pod has been created yet; if this persists: kubectl describe statefulset ${node.name}`,
  };
}

/**
 * Whether the pod was created after the node was last available and has never terminated. Such a pod is not a problem
 * yet.
 */
function isStarting({ problem, restarted, createdAt }: ObservedPod, before: ConditionBefore | undefined): boolean {
  if (problem !== "" || restarted) return false;
  return before === undefined || STARTING_REASONS.has(before.reason) || createdAt >= before.lastTransitionTime;
}

function describePods(pods: readonly ObservedPod[]): string {
  const [first] = pods;
  if (first === undefined) return "";
  const why = first.problem || (first.wasReady && !first.restarted ? "is no longer ready" : "is starting");
  return `pod ${first.name}: ${why}; kubectl describe pod ${pods.map((pod) => pod.name).join(" ")}`;
}

function leavingText({ name, machine, isEvicted }: LeavingPod): string {
  const what = isEvicted && machine !== undefined ? `was evicted from machine ${machine}` : "is terminating";
  return `pod ${name} ${what}, and is replaced once it has stopped`;
}

/**
 * Deleting by force is safe only when the machine is off. If the old pod still ran, a second one on its volume would
 * destroy the data.
 */
function stuckText({ name, endsBefore, finalizers, machine }: LeavingPod): string {
  const text = `pod ${name} should have terminated by ${endsBefore} and is still being deleted`;
  if (finalizers.length > 0)
    return `${text}, held by finalizer ${finalizers.join(", ")}; check the controller that set that finalizer`;
  const remedy = machine === undefined ? "" : `${machineRemedy(machine)}, or `;
  return `${text}; ${remedy}kubectl delete pod ${name} --force`;
}
