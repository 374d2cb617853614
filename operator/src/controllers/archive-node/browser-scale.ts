/** Decides how many browser pods an archive runs, and which of them it may use, from the demand that it reports. Pure. */
import { childNames, podName } from "../../cluster/names.ts";
import type { EffectiveNode } from "./effective.ts";
import { type ObservedState, primaryResponse } from "./observed.ts";
import { maxBrowserPods } from "./resources/browser.ts";

export function withBrowserScale(node: EffectiveNode, observed: ObservedState): EffectiveNode {
  if (node.replicas === 0 || maxBrowserPods(node) === 0) return { ...node, browserScale: { pods: 0, offered: 0 } };
  const running = observed.browser?.statefulSet?.specReplicas ?? 0;
  // Without a report, as after a restart of the operator, every pod may be in use.
  const demand = primaryResponse(node, observed)?.status.browsers ?? { wanted: running, held: running };
  const minimum = node.spec.browser?.mode === "Always" ? 1 : 0;
  const wanted = Math.min(maxBrowserPods(node), Math.max(minimum, demand.wanted));
  // A crawl waits for the first pod by itself. It must not wait for a further one, for which the cluster may have no room.
  const offered = Math.min(wanted, Math.max(1, readyPods(node, observed)));
  return { ...node, browserScale: { pods: Math.max(wanted, Math.min(running, demand.held)), offered } };
}

/** Up to the first pod that is not ready. */
function readyPods({ name }: EffectiveNode, { browser }: ObservedState): number {
  const ready = new Set(browser?.pods.flatMap((pod) => (pod.ready ? pod.name : [])));
  let count = 0;
  while (ready.has(podName(childNames(name).browser, count))) count += 1;
  return count;
}
