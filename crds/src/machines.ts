/**
 * Infers from a machine's pods whether the machine is down, because neither the operator nor the kubectl plugin reads the Node
 * objects of Kubernetes. Both programs use this file, so that they report the same. Pure.
 */
import { AWAIT_FAILOVER } from "./conditions/phrases.ts";

interface PodCondition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
}

/**
 * Whether the pod's machine is down. When a machine stops reporting or is not ready, Kubernetes sets `Ready` of its pods to
 * False, and leaves `ContainersReady` True. A running kubelet changes both together, unless a readiness gate is closed.
 */
export function isMachineDown(conditions: readonly PodCondition[] = []): boolean {
  const of = (wanted: string) => conditions.find(({ type }) => type === wanted);
  const ready = of("Ready");
  return (
    ready?.status === "False" && ready.reason !== "ReadinessGatesNotReady" && of("ContainersReady")?.status === "True"
  );
}

/**
 * The advice that users get for a machine that is down. It recommends the out-of-service taint, with which Kubernetes detaches
 * the machine's volumes, whereas deleting the pod by force does not. The machine must really be off. Otherwise the old pod and
 * its replacement would both write to one volume, and destroy its data.
 */
export function machineRemedy(machine: string): string {
  return `check machine ${machine} and bring it back. Or, only if it is certainly powered off: kubectl taint node ${machine} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;
}

/**
 * The advice for the machine of a primary that a successor will replace. The failover is safe even if that machine still runs,
 * so nobody should take the risk of the taint to speed it up.
 */
export function failoverRemedy(machine: string): string {
  return `check machine ${machine}, and ${AWAIT_FAILOVER}, which needs no taint and no deletion of the pod`;
}

/**
 * Detects that all pods run on the same machine. Pods that are not scheduled yet are ignored.
 *
 * @param machines - the `nodeName` of each pod
 * @returns that machine, or `undefined` if the pods are on several machines or fewer than two are scheduled
 */
export function sharedMachineOf(machines: readonly (string | undefined)[]): string | undefined {
  const scheduled = machines.filter((machine) => machine !== undefined);
  return scheduled.length > 1 && new Set(scheduled).size === 1 ? scheduled[0] : undefined;
}
