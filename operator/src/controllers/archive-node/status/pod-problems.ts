/**
 * Explains why a pod does not become ready, and what to do about it. The text is stable for a given cause. Pure.
 *
 * Messages of the kubelet change with every attempt ("back-off 40s restarting ..."). If a status repeated them, each
 * attempt would be another write.
 */

import { VOLUME_UNBOUND, waitingText } from "@archivestream/crds";
import { advisesJournalRepair } from "@archivestream/node/contract";
import type { ContainerStatus, PodStatus } from "../../../cluster/workload-objects.ts";

/** What the program prints when it exits with an error. */
const EXIT_MESSAGE = /^archive-node: (.+)$/m;

const STARTING: ReadonlySet<string> = new Set(["ContainerCreating", "PodInitializing"]);
const PULL_FAILURES: ReadonlySet<string> = new Set([
  "ErrImagePull",
  "ImagePullBackOff",
  "InvalidImageName",
  "ErrImageNeverPull",
]);

/** The program in a pod, and where users configure it. */
export interface Program {
  readonly name: string;
  readonly image: string;
  readonly resources: string;
}

export const ARCHIVE: Program = {
  name: "the archive",
  image: "spec.image or spec.version",
  resources: "spec.resources",
};
export const BROWSER: Program = {
  name: "the browser",
  image: "browserImage in the values of the operator's chart",
  resources: "spec.browser.resources",
};

/** Empty when nothing is wrong: the pod is starting, or it is ready. */
export function podProblem(status: PodStatus, pod: string, program = ARCHIVE): string {
  const { conditions, containerStatuses = [], initContainerStatuses = [] } = status;
  // The archive's container waits for its sidecars.
  const ofSidecar = initContainerStatuses.map((one) => sidecarProblem(one, pod)).find((problem) => problem !== "");
  if (ofSidecar !== undefined) return ofSidecar;
  const container = containerStatuses.find((one) => one.state?.waiting !== undefined);
  if (container !== undefined) return waitingProblem(container, pod, program);
  const unscheduled = conditions?.find((one) => one.type === "PodScheduled" && one.status === "False");
  if (unscheduled === undefined) return "";
  const message = unscheduled.message ?? "";
  if (/unbound immediate PersistentVolumeClaims/.test(message)) return VOLUME_UNBOUND;
  return `cannot be scheduled: ${withoutPreemption(message)}${machineAdvice(message)}`;
}

/** The scheduler counts the machines by the reason for which it ruled them out, and names none. */
function machineAdvice(message: string): string {
  const isDrained = /were unschedulable/.test(message);
  const uncordon = "run kubectl uncordon for the drained machine when its maintenance is over";
  if (!/volume node affinity|PersistentVolume's node affinity|VolumeBinding/.test(message))
    return isDrained ? `; ${uncordon}` : "";
  const remedy = isDrained ? uncordon : "check the machine that has the volume";
  return `; its volume cannot move to another machine; ${remedy}. If that machine is gone for good, see "A machine is down" in the manual's failure modes`;
}

function sidecarProblem(container: ContainerStatus, pod: string): string {
  const field = `spec.podTemplate.sidecars[${container.name}]`;
  const program = { name: `sidecar ${container.name}`, image: `${field}.image`, resources: `${field}.resources` };
  return waitingProblem(container, `${pod} -c ${container.name}`, program);
}

/** No command can be run in a pod that crashes. */
function withClusterAdvice(exitMessage: string): string {
  return advisesJournalRepair(exitMessage)
    ? `${exitMessage}; kubectl archive rebuild ARCHIVE runs it on the volume`
    : exitMessage;
}

function waitingProblem({ image, state, lastState }: ContainerStatus, pod: string, program: Program): string {
  const { reason = "", message } = state?.waiting ?? {};
  if (STARTING.has(reason)) return "";
  if (PULL_FAILURES.has(reason))
    return `image ${image ?? ""} cannot be pulled; correct ${program.image}, or name the Secret for its registry in spec.image.pullSecrets`;
  if (reason === "CrashLoopBackOff") {
    const { reason: why = "Error", exitCode, message: log = "" } = lastState?.terminated ?? {};
    const [, exitMessage] = EXIT_MESSAGE.exec(log) ?? [];
    const memory = why === "OOMKilled" ? `; raise ${program.resources}.limits.memory` : "";
    return `${program.name} keeps crashing (${why}, exit code ${exitCode ?? "unknown"})${exitMessage === undefined ? "" : `: ${withClusterAdvice(exitMessage)}`}${memory}; kubectl logs ${pod} --previous`;
  }
  return waitingText(reason, message);
}

/** The scheduler repeats itself about preemption after the first sentence. */
function withoutPreemption(message: string): string {
  return message.replace(/\.? *(preemption:.*)?$/, "");
}
