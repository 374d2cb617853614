/**
 * Infers the state of a machine from its pods, because neither the operator nor the plugin reads Nodes. Both use this file,
 * so that they agree. Pure.
 */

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
 * The advice for a machine that is down. It names the taint, because deleting the pod by force does not detach its volumes.
 * The machine must really be off, because two pods on one volume would destroy its data.
 */
export function machineRemedy(machine: string): string {
  return `check machine ${machine} and bring it back. Or, only if it is certainly powered off: kubectl taint node ${machine} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;
}

/** @param machines - the `nodeName` of each pod @returns the machine of all scheduled pods, if there are several such pods */
export function sharedMachineOf(machines: readonly (string | undefined)[]): string | undefined {
  const scheduled = machines.filter((machine) => machine !== undefined);
  return scheduled.length > 1 && new Set(scheduled).size === 1 ? scheduled[0] : undefined;
}
