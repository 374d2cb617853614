/** Joins the primary's StatefulSet and that of the readers into the one archive that the status describes. Pure. */
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState, ObservedStatefulSet } from "../observed.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

export function combinedArchive({ node, observed }: Archive): Archive {
  const whole = { ...node, replicas: node.replicas + node.readers };
  const { readers, statefulSet } = observed;
  if (readers === undefined) return { node: whole, observed };
  return {
    node: whole,
    observed: {
      ...observed,
      statefulSet: statefulSet && readers.statefulSet ? joined(statefulSet, readers.statefulSet) : statefulSet,
      pods: [...observed.pods, ...readers.pods],
      leavingPods: [...observed.leavingPods, ...readers.leavingPods],
    },
  };
}

function joined(primary: ObservedStatefulSet, readers: ObservedStatefulSet): ObservedStatefulSet {
  return {
    ...primary,
    upToDate: primary.upToDate && readers.upToDate,
    specReplicas: primary.specReplicas + readers.specReplicas,
    replicas: primary.replicas + readers.replicas,
    readyReplicas: primary.readyReplicas + readers.readyReplicas,
    updatedReplicas: primary.updatedReplicas + readers.updatedReplicas,
  };
}
