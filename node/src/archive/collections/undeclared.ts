/** Reports files in collections that the configuration does not list. They are stored but not visible. Pure. */
import type { FileCount } from "../catalog/calls.ts";
import { isShelf } from "../history/listed-names.ts";

const MAX_LISTED = 10;

/** @returns `undefined` when there are none */
export function undeclaredMessage(
  counts: readonly FileCount[],
  declared: readonly { readonly name: string }[],
): string | undefined {
  const hidden = undeclaredOf(counts, declared);
  if (hidden.length === 0) return undefined;
  const named = hidden.slice(0, MAX_LISTED).map(({ collection, files }) => `"${collection}" (${files})`);
  const all = `${named.join(", ")}${hidden.length > MAX_LISTED ? " and others" : ""}`;
  return `some files are not visible, because their collections are not in the configuration: ${all}. Add these collections to it, or in Kubernetes create their ArchiveCollections again; if you renamed one, add its old name`;
}

export function undeclaredOf(
  counts: readonly FileCount[],
  declared: readonly { readonly name: string }[],
): readonly FileCount[] {
  const names = new Set(declared.map(({ name }) => name));
  return counts.filter(({ collection, files }) => files > 0 && !names.has(collection) && !isShelf(collection));
}
