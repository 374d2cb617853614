/**
 * Finds problems of an archive's pods that the status of its ArchiveNode does not show yet. The operator writes that status, so
 * it is out of date if the operator itself ran on a machine that has failed. Pure.
 */
import {
  type ArchiveNodeStatus,
  downMachinesIn,
  failoverRemedy,
  isMachineDown,
  machineRemedy,
  onDownMachine,
} from "@archivestream/crds";
import type { KubeObject } from "../cluster.ts";
import { conditionOf } from "../conditions.ts";
import { primaryPod } from "../promote.ts";
import { wantedPods } from "./archive-pods.ts";
import { type Issue, whyStep } from "./issue.ts";

/** How long a new pod may be unready before that is reported. The operator uses the same time. */
const START_MS = 60_000;

export const machineOf = (pod: KubeObject): string | undefined => pod.spec?.["nodeName"] as string | undefined;

export function namesDownMachine({ message }: Issue): boolean {
  return downMachinesIn(message).length > 0;
}

/** @returns undefined if the pods are ready, or the status already reports those that are not */
export function podIssue(archive: KubeObject, pods: readonly KubeObject[], nowMs: number): Issue | undefined {
  const wanted = wantedPods(archive).map((name) => ({
    name,
    pod: pods.find(({ metadata }) => metadata.name === name),
  }));
  const unready = wanted.filter(({ pod }) => pod === undefined || conditionOf(pod, "Ready")?.status !== "True");
  const primary = unready.find(({ name }) => name === primaryPod(archive));
  const first = primary ?? unready[0];
  if (first === undefined || archive.metadata.deletionTimestamp !== undefined) return undefined;
  const ready = wanted.length - unready.length;
  const down = [first, ...unready].find(({ pod }) => isMachineDown(pod?.status?.conditions));
  const machine = down?.pod && machineOf(down.pod);
  const isCounted = Number(archive.status?.["readyReplicas"] ?? 0) <= ready;
  // Only the message of `Ready` is certain to be shown.
  const isNamed = machine === undefined || downMachinesIn(conditionOf(archive, "Ready")?.message).includes(machine);
  if (isCounted && isNamed) return undefined;
  const count = `${ready} of ${wanted.length} pods ready${effectOf(ready, primary === undefined)}`;
  if (machine !== undefined) {
    const message = `${count}: pod ${down?.name} ${onDownMachine(machine)}`;
    return {
      severity: "Problem",
      reason: "MachineDown",
      message,
      remedy: remedyFor(archive, down?.name, unready)(machine),
    };
  }
  return {
    severity: unready.every(({ pod }) => pod !== undefined && isBeingReplaced(pod, nowMs)) ? "Waiting" : "Problem",
    reason: "PodsNotReady",
    message: `${count}: pod ${first.name} is ${first.pod === undefined ? "missing" : "not ready"}, which the status does not say yet`,
    remedy: whyStep(archive),
  };
}

/** @param down - the pod whose machine is down */
function remedyFor(archive: KubeObject, down: string | undefined, unready: readonly { readonly name: string }[]) {
  const { pod, successor } = (archive.status as ArchiveNodeStatus | undefined)?.primary ?? {};
  const failsOver = down === pod && successor !== undefined && unready.every(({ name }) => name !== successor);
  return failsOver ? failoverRemedy : machineRemedy;
}

function effectOf(readyPods: number, hasPrimary: boolean): string {
  if (readyPods === 0) return ", so the archive is down";
  return hasPrimary ? "" : ", and uploads wait";
}

/**
 * Whether an unready pod is probably just being restarted: it was created less than `START_MS` ago, or it is terminating and
 * its time to shut down has not run out. Kubernetes sets `deletionTimestamp` to the end of that time.
 */
function isBeingReplaced(
  { metadata: { creationTimestamp = "", deletionTimestamp } }: KubeObject,
  nowMs: number,
): boolean {
  return (
    nowMs < (deletionTimestamp === undefined ? Date.parse(creationTimestamp) + START_MS : Date.parse(deletionTimestamp))
  );
}

/**
 * Returns a warning for an object that belongs to an archive, such as one of its peers, if the pods show that the archive's
 * primary is down. The object's status comes from that primary, so it may be out of date.
 */
export function dependentIssue(archive: KubeObject, pods: readonly KubeObject[], nowMs: number): Issue | undefined {
  const primary = pods.find(({ metadata }) => metadata.name === primaryPod(archive));
  if (primary !== undefined && conditionOf(primary, "Ready")?.status === "True") return undefined;
  if (podIssue(archive, pods, nowMs)?.severity !== "Problem") return undefined;
  const message = `the primary of archivenode/${archive.metadata.name} is down, so this status may be out of date`;
  return { severity: "Warning", reason: "ArchiveDown", message, remedy: undefined };
}
