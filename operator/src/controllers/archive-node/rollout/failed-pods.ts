/**
 * Finds the pod that blocks the rollout of the archive's current spec. Pure.
 *
 * After a mistake in the spec no pod of the archive becomes ready. When the mistake is corrected, the StatefulSet
 * controller replaces the last pod and waits until that one is ready, which never happens: it copies the files of the
 * first pod, and that one still has the mistake. In Kubernetes 1.35.0 to 1.35.3, the controller replaces no pod at all
 * while one is failing.
 *
 * @see https://github.com/kubernetes/kubernetes/issues/137409
 */
import type { ObservedPod, ObservedPods } from "../observed.ts";

/**
 * @returns the last pod with an older spec, if it cannot start. Pods are replaced one at a time: the next one is due
 *   when the new pod exists.
 */
export function podToReplace({ statefulSet, pods, leavingPods }: ObservedPods): ObservedPod | undefined {
  if (statefulSet === undefined || statefulSet.terminating || !statefulSet.upToDate) return undefined;
  if (leavingPods.length > 0 || pods.length < statefulSet.specReplicas) return undefined;
  const isOutdated = ({ revision }: ObservedPod) => revision !== statefulSet.updateRevision;
  const outdated = pods.findLast(isOutdated);
  if (outdated === undefined || outdated.ready) return undefined;
  // Keep a pod that has worked while pods with the newer spec fail, because the newer spec may be the wrong one.
  if (outdated.wasReady)
    return outdated.problem !== "" && pods.every((pod) => isOutdated(pod) || pod.ready) ? outdated : undefined;
  const isFailing = outdated.problem !== "" || outdated.restarted;
  return isFailing ? outdated : undefined;
}
