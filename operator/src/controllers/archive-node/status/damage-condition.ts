/** Whether the pods report damaged files that the archive cannot repair itself. Pure. */
import type { Condition } from "@archivestream/crds";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { primaryResponse } from "../pod-reports.ts";
import { MOUNTS } from "../resources/mounts.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

const TYPE = "FilesDamaged";

interface DamageInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/**
 * @param before - the stored conditions: the stored verdict is kept while the pod that checks for damage does not
 *   respond
 * @returns undefined when no damage is known
 */
export function damageCondition({ node, observed }: DamageInput, before: readonly Condition[]): Decision | undefined {
  const report = primaryResponse(node, observed);
  if (report === undefined)
    return before.some(({ type }) => type === TYPE)
      ? storedOrPending(TYPE, "waiting for the pod to report")
      : undefined;
  const { damaged } = report.status;
  if (damaged === undefined) return undefined;
  const pod = primaryPod(node);
  const list = `kubectl exec ${pod} -- cat ${MOUNTS.data}/damaged-files.txt`;
  const message = `${damaged.files} stored files of pod ${pod} are damaged, such as ${damaged.example}, and no peer has an intact copy; upload them again, or restore them from a backup; ${list} lists them all`;
  return verdict(TYPE, "True", "NotRepaired", message);
}
