/** Writes the status messages about a pod whose machine is down or unreachable: which machine it is, and what to do. Pure. */
import { failoverRemedy, isCacheReplica, machineRemedy, onDownMachine } from "@archivestream/crds";
import { podName } from "../../../cluster/names.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, reportOf } from "../observed.ts";
import { bucketFailoverObstacle } from "../promotion/bucket-failover.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/**
 * Describes one pod whose machine is down, preferably the primary, because uploads wait for it.
 *
 * @returns `undefined` if there is no such pod
 */
export function downMachineText({ node, observed }: Archive): string | undefined {
  const down = [...observed.pods, ...observed.leavingPods].filter(({ isMachineDown }) => isMachineDown);
  const { name, machine } = down.find((pod) => pod.name === primaryPod(node)) ?? down[0] ?? {};
  if (machine === undefined) return undefined;
  const fact = `pod ${name} ${onDownMachine(machine)}`;
  if (name !== primaryPod(node)) return `${fact}; ${machineRemedy(machine)}`;
  const obstacle = failoverObstacle({ node, observed });
  if (obstacle !== undefined)
    return `${fact}, and the archive cannot fail over, because ${obstacle}; ${machineRemedy(machine)}; the pod then starts on another machine if its volume can move`;
  if (node.spec.failover?.mode === "Manual")
    return `${fact}, and spec.failover.mode is Manual; ${machineRemedy(machine)}; if its volume cannot move, then run kubectl archive promote ${node.name}`;
  if (node.primary.fencing?.acknowledgedBy === undefined)
    return `${fact}, and has no successor, so a failover waits until that pod is gone; ${machineRemedy(machine)}`;
  if (!hasReadySuccessor({ node, observed }))
    return `${fact}, and its successor is not ready; ${machineRemedy(machine)}`;
  return `${fact}; its successor takes over by itself after spec.failover.delay, unless the Promoted condition names an obstacle; ${failoverRemedy(machine)}`;
}

/**
 * Describes a primary that does not respond. The text is cautious, because the operator may notice before Kubernetes does,
 * but cannot tell a dead machine from a NetworkPolicy.
 */
export function silentPrimaryText({ node, observed }: Archive): string | undefined {
  const pod = observed.pods.find(({ name }) => name === primaryPod(node));
  if (pod?.machine === undefined || reportOf(observed, pod)?.state !== "unreachable") return undefined;
  const remedy = hasReadySuccessor({ node, observed }) ? failoverRemedy : machineRemedy;
  return `pod ${pod.name} does not respond to the operator; if readers cannot reach it either, ${remedy(pod.machine)}`;
}

function hasReadySuccessor({ node, observed }: Archive): boolean {
  const { fencing } = node.primary;
  if (fencing?.acknowledgedBy === undefined) return false;
  return observed.pods.some(({ name, ready }) => ready && name === podName(node.name, fencing.successor));
}

function failoverObstacle({ node, observed }: Archive): string | undefined {
  if (node.replicas <= 1) return "it has only one pod";
  if (node.replicas - node.readers <= 1) return "its replicas have only a cache of the files";
  const isReady = observed.pods.some(({ name, ready }) => ready && !isCacheReplica(node.name, name));
  if (isReady) return bucketFailoverObstacle({ node, observed });
  return node.readers === 0 ? "no replica is ready" : "only cache replicas are ready";
}
