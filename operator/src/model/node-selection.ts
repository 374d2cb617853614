/** Treats the name of an ArchiveNode as a label, so that `nodeName` uses the same indexes as `nodeSelector`. Pure. */
import type { ArchiveNode, SyncPolicySpec } from "@archivestream/crds";
import type { LabelSelector } from "@archivestream/kube-runtime/client/label-selector.ts";

/** Not a valid label key, so no real label or selector has it. */
const NAME = ":name";

export function labelsWithName({
  name,
  labels,
}: {
  readonly name: string;
  readonly labels?: ArchiveNode["metadata"]["labels"];
}): Readonly<Record<string, string>> {
  return { ...labels, [NAME]: name };
}

/** @returns a selector for {@link labelsWithName}; undefined if the policy selects nothing */
export function nodeSelectorOf({ nodeName, nodeSelector }: SyncPolicySpec): LabelSelector | undefined {
  return nodeName === undefined ? nodeSelector : { matchLabels: { [NAME]: nodeName } };
}
