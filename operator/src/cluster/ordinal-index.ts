/** Finds the pods or claims of a StatefulSet by their names, without trying every ordinal. */
import { type KubeObject, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { ChangeListener, ReadCache } from "@archivestream/kube-runtime/runtime/cache.ts";

/** Highest number of pods that a StatefulSet of ours can have. */
export const MAX_REPLICAS = 32;

const NUMBERED = /^(.+)-(0|[1-9]\d?)$/;

/** @returns the objects called `<name>-<ordinal>`, in the order of their ordinals */
export type Numbered<T> = (key: ObjectKey) => readonly T[];

export function indexByOrdinal<T>(
  parts: readonly { readonly cache: Pick<ReadCache<KubeObject>, "onChange"> }[],
  get: (key: ObjectKey) => T | undefined,
): Numbered<T> {
  const ordinals = new Map<string, readonly number[]>();
  const follow: ChangeListener<KubeObject> = ({ type, object: { metadata } }) => {
    const [, name, digits] = NUMBERED.exec(metadata.name) ?? [];
    const ordinal = Number(digits);
    if (type === "updated" || name === undefined || ordinal >= MAX_REPLICAS) return;
    const id = keyText({ namespace: metadata.namespace ?? "", name });
    const others = (ordinals.get(id) ?? []).filter((other) => other !== ordinal);
    const all = type === "added" ? others.concat(ordinal).sort((a, b) => a - b) : others;
    if (all.length === 0) ordinals.delete(id);
    else ordinals.set(id, all);
  };
  for (const { cache } of parts) cache.onChange(follow);
  return ({ namespace, name }) =>
    (ordinals.get(keyText({ namespace, name })) ?? []).flatMap(
      (ordinal) => get({ namespace, name: `${name}-${ordinal}` }) ?? [],
    );
}
