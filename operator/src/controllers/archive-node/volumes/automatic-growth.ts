/**
 * Increases the desired volume size when a pod reports that its volume is nearly full (`spec.storage.autoGrow`). The
 * claims record the size that was reached, so the spec is never written. Pure.
 */
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import { DATA_VOLUME } from "../../../cluster/names.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { podResponses } from "../pod-reports.ts";
import { provisionedSize } from "./volume-growth.ts";

const GIB = 1024 ** 3;
/** Large steps, because some clouds let a volume grow only once in six hours. */
const FACTOR = 1.5;
/**
 * A file system is somewhat smaller than its volume. A report of a much smaller one is from before the last growth; a
 * much larger one is shared with other claims, and would not grow.
 */
const OWN_FILE_SYSTEM = { min: 0.8, max: 1.25 } as const;

/** Claims whose pods report little free space, with their capacity. */
export function fullClaims(observed: ObservedState): readonly { readonly name: string; readonly bytes: number }[] {
  return podResponses(observed).flatMap(({ pod, report: { status } }) => {
    const name = `${DATA_VOLUME}-${pod}`;
    const capacity = observed.claims.find((claim) => claim.name === name)?.capacity;
    if (status.lowVolumeBytes === undefined || capacity === undefined) return [];
    const bytes = quantityBytes(capacity);
    const share = status.lowVolumeBytes / bytes;
    return share >= OWN_FILE_SYSTEM.min && share <= OWN_FILE_SYSTEM.max ? { name, bytes } : [];
  });
}

export function withGrownVolumes(node: EffectiveNode, observed: ObservedState): EffectiveNode {
  const limit = node.spec.storage?.autoGrow?.limit;
  if (limit === undefined) return node;
  const bound = observed.claims.filter((claim) => claim.bound);
  const wanted = [
    ...bound.map(({ requested }) => requested),
    ...fullClaims(observed).map(({ bytes }) => `${Math.ceil((FACTOR * bytes) / GIB)}Gi`),
  ].map((size) => (quantityBytes(size) > quantityBytes(limit) ? String(limit) : size));
  // Volumes never shrink, even if the limit is lowered.
  const size = [...bound.map(provisionedSize), ...wanted].reduce(
    (largest, other) => (quantityBytes(other) > quantityBytes(largest) ? other : largest),
    node.storage.size,
  );
  return { ...node, storage: { ...node.storage, size } };
}
