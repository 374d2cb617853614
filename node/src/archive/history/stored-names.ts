/**
 * The names under which the journal and the catalog list the files on a collection's shelves. No collection can have such a
 * name, so every release keeps their bytes and shows nothing of them. Pure.
 */
import type { Shelf } from "./file-state.ts";

const SHELVES: readonly Shelf[] = ["trash", "quarantine"];
const PREFIXES: Readonly<Record<Shelf, string>> = { trash: "trash.", quarantine: "withdrawn." };

export const storedName = (collection: string, shelf: Shelf | undefined): string =>
  shelf === undefined ? collection : `${PREFIXES[shelf]}${collection}`;

export function readStoredName(name: string): { readonly collection: string; readonly shelf: Shelf | undefined } {
  const shelf = SHELVES.find((one) => name.startsWith(PREFIXES[one]));
  return { collection: shelf === undefined ? name : name.slice(PREFIXES[shelf].length), shelf };
}

/** For SQL. */
export const TRASH_GLOB = storedName("*", "trash");
