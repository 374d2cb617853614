/**
 * Chooses the collection of sources and crawls that name none. The node stores the first choice in its journal. The
 * operator repeats its own last one, for a volume whose journal does not have it yet. Pure.
 */
import { membersOf, PINNED_KINDS, type PinnedKind, pinOf, type SettingsDocument } from "@archivestream/node/contract";
import { collectionsOf } from "../../../model/collections.ts";
import type { EffectiveNode } from "../effective.ts";

export function pinsOf({ crawl = [], ingest = [] }: EffectiveNode["spec"]): string[] {
  const items = { sources: ingest, crawls: crawl };
  return PINNED_KINDS.flatMap((kind) =>
    items[kind].flatMap(({ name, collection }) => (collection === undefined ? pinOf(kind, name) : [])),
  );
}

export function withLastCollections(node: EffectiveNode, previous: SettingsDocument | undefined): EffectiveNode {
  if (previous === undefined) return node;
  const lastCollections = new Map<string, string>();
  for (const kind of PINNED_KINDS) {
    for (const { name, collection } of previous.entries[kind].map(membersOf)) {
      if (typeof name === "string" && typeof collection === "string")
        lastCollections.set(pinOf(kind, name), collection);
    }
  }
  return { ...node, lastCollections };
}

/** Never that of an ArchiveCollection, unless the item had it before. @returns an empty string if there is none */
export function defaultCollection({ lastCollections, spec }: EffectiveNode, kind: PinnedKind, name: string): string {
  return lastCollections?.get(pinOf(kind, name)) ?? collectionsOf(spec)[0]?.name ?? "";
}
