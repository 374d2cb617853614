/** What the objects of an archive's readers are called. Pure. */
import { LABELS } from "@archivestream/crds";
import { podSelector } from "../../../cluster/ownership.ts";

/**
 * Name of the volume claim template. Not `data`, so that no reader adopts a retained volume of an archive called
 * `NAME-reader`.
 */
export const CACHE_VOLUME = "cache";

/**
 * Name of the StatefulSet. A primary that lost its volume finds the pods by this name (`replica-urls.ts` of the node).
 */
export const readersName = (node: string): string => `${node}-reader`;

const COMPONENT = "reader";

/** In addition to the labels of all pods, by which the Services and the NetworkPolicy find readers too. */
export const READER_LABELS = { [LABELS.appComponent]: COMPONENT } as const;

export interface PodSelector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly object[];
}

export const allPods = (node: string): PodSelector => ({ matchLabels: podSelector(node) });

export const withoutReaders = (node: string): PodSelector => ({
  ...allPods(node),
  matchExpressions: [{ key: LABELS.appComponent, operator: "NotIn", values: [COMPONENT] }],
});
