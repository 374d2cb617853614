/**
 * A restore into a running archive must not mix a mirror with another collection of the same name: roles would open the
 * files of a dark copy, or local files would be published as the owner's.
 */
import type { ArchiveServices } from "../../archive/archive.ts";
import type { Edit } from "../../archive/catalog/journal.ts";
import { mirrorsAmong } from "../../archive/collections/mirror-states.ts";
import { areOfSameCollection, MIRROR_STATE } from "../../archive/lifecycle/stored-flags.ts";

/** Names that belong to a mirror in the backup or in the archive, and to something else in the other. */
export async function mismatchedCollections(
  { edits, collectionList }: Pick<ArchiveServices, "edits" | "collectionList">,
  restored: readonly Edit[],
): Promise<ReadonlySet<string>> {
  const stored = restored.filter(({ kind, value }) => kind === MIRROR_STATE && value !== null);
  const states = new Map(stored.map(({ key, value }) => [key, value]));
  const mirrors = new Set([
    ...mirrorsAmong(stored),
    ...collectionList.all().flatMap(({ name, mirror }) => (mirror === undefined ? [] : name)),
  ]);
  const mismatched = new Set<string>();
  for (const name of mirrors) {
    const now = await edits.get(MIRROR_STATE, name);
    if (!states.has(name) || !areOfSameCollection(states.get(name), now?.value)) mismatched.add(name);
  }
  return mismatched;
}

export function mismatchMessage(name: string): string {
  return `"${name}" is not a mirror of the same collection in the backup and in this archive, so it is not restored: restore into an empty archive, or add the mirror first`;
}
