/** Reduces the listing of a folder to one name for each file that has hard or symbolic links. */
import { realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isIgnored } from "../../../../archive/locations/ignored-paths.ts";
import { type FolderListing, isListedName, listFolder } from "./list-folder.ts";
import type { Listed, ListedFile } from "./listing.ts";

/** If the chosen name is removed, the file looks as if it had moved to the next one. @throws as `listFolder` */
export function* listOnce(listing: FolderListing): Generator<Listed, void> {
  const linked = new Map<string, ListedFile[]>();
  for (const listed of listFolder(listing)) {
    if (!("name" in listed) || listed.link === undefined) yield listed;
    else if (linked.get(listed.link.file)?.push(listed) === undefined) linked.set(listed.link.file, [listed]);
  }
  if (linked.size === 0) return;
  const folders = new Map([...listing.after.keys()].flatMap((one) => realOf(listing, one)));
  for (const names of linked.values()) yield* chosenOf(names, listing, folders);
}

function* chosenOf(
  names: readonly ListedFile[],
  { after }: FolderListing,
  folders: ReadonlyMap<string, string>,
): Generator<Listed, void> {
  const kept = names.filter(({ link }) => link?.target === undefined || !isListed(link.target, folders));
  const [first] = kept.sort(byPreference);
  if (first !== undefined) yield { ...first, isGrowing: names.some(({ isGrowing }) => isGrowing) };
  // A listing that skipped one of these folders would miss that the name in it has to take over, or to give way.
  if (names.length > 1)
    listAgain(
      names.map(({ folder }) => folder),
      after,
    );
}

/** Keeps the next listing from skipping these folders. */
export function listAgain(folders: Iterable<string>, notes: FolderListing["after"]): void {
  for (const folder of folders) {
    const note = notes.get(folder);
    if (note !== undefined) note.stamp = "";
  }
}

function realOf(
  { root, onProgress }: FolderListing,
  folder: string,
): readonly (readonly [real: string, folder: string])[] {
  onProgress?.();
  try {
    return [[realpathSync.native(join(root, folder)), folder]];
  } catch {
    // It was removed meanwhile.
    return [];
  }
}

/** Whether the target of a link is in the listing under its own name. @param folders - by their real paths */
function isListed(target: string, folders: ReadonlyMap<string, string>): boolean {
  const [folder, name] = [folders.get(dirname(target)), basename(target)];
  return folder !== undefined && isListedName(name) && !isIgnored(join(folder, name));
}

function byPreference(one: ListedFile, other: ListedFile): number {
  const rank = ({ link, folder, name }: ListedFile) => `${link?.target === undefined ? 0 : 1} ${folder}/${name}`;
  return rank(one) < rank(other) ? -1 : 1;
}
