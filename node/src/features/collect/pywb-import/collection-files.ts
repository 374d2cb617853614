/**
 * Finds the archive files of a pywb collection, and compares them with its indexes. pywb serves only what its indexes
 * name, and this archive every file of a folder.
 */

import { createReadStream, existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { pipeline, type Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { readSavedFile } from "../../../platform/files/saved-file.ts";
import { shellWord } from "../../../platform/shell-word.ts";
import { isInside } from "../sources/folder-source.ts";
import { listFolder } from "../sources/in-place/list-folder.ts";
import type { ListedFile } from "../sources/in-place/listing.ts";
import { listText } from "../sources/problem-texts.ts";
import { isArchiveFile } from "../sources/source-file.ts";
import { codeOf, filesAt, type Installation, isMissing } from "./installation.ts";
import type { Note } from "./notes.ts";
import { foldersWith, type PathIndex } from "./path-index.ts";
import { isLocal, type PywbCollection } from "./settings.ts";
import { type UnlistedCaptures, unlistedCaptures, unquoted } from "./unlisted-captures.ts";

export interface CollectionFiles {
  readonly folders: readonly { readonly path: string; readonly files: number; readonly bytes: number }[];
  /** Of the indexed files that no folder has. */
  readonly urls: readonly string[];
  /** The paths of files in the folders that pywb is not known to serve. */
  readonly unindexed: readonly string[];
  /** Of the other files in the folders. */
  readonly unlisted: UnlistedCaptures;
  readonly notes: readonly Note[];
}

interface Listed {
  /** Below its folder. */
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
  /** The same for its links. */
  readonly id: string;
}

interface Folder {
  readonly path: string;
  readonly listed: readonly Listed[];
}

const INDEX_FILE = /\.(?:cdxj?|idx|summary)$/;
const SUMMARY = /\.(?:idx|summary)$/;
const JSON_FILENAME = /"filename": ?("(?:[^"\\]|\\.)*")/;
const WEB_URL = /^https?:\/\/[^/@{]+\/[^{*]*$/;

export async function filesOf(
  installation: Installation,
  collection: PywbCollection,
  signal: AbortSignal,
): Promise<CollectionFiles> {
  const notes: Note[] = collection.indexPaths.filter((path) => !isLocal(path)).map(remoteIndexNote);
  const places = await placesOf(installation, collection, notes);
  const prefixes = places.filter((place) => "listed" in place);
  const hasIndex = places.length > prefixes.length;
  const remote = collection.archivePaths.filter((path) => !isLocal(path));
  const base = remote.find((path) => WEB_URL.test(path));
  notes.push(...remote.filter((path) => path !== base).map(remoteFilesNote));
  const present = Map.groupBy(
    prefixes.flatMap(({ listed }) => listed),
    ({ name }) => name,
  );
  const indexed = new Set<string>();
  const elsewhere: string[] = [];
  for await (const name of namesIn(indexLines(installation, collection, notes, signal))) {
    // pywb appends the name to the folder.
    const below = join(".", name);
    const isInFolder = present.has(below) && !isListedFirst(name, places);
    if (isInFolder) indexed.add(below);
    else elsewhere.push(name);
    if (indexed.size === present.size && base === undefined && !hasIndex) break;
  }
  const located = locate(elsewhere.sort(), { installation, places, base }, notes);
  const further = foldersWith(located.files)
    .filter((path) => !prefixes.some((prefix) => isInside(prefix.path, path)))
    .flatMap((path) => folderAt(path, installation, notes));
  const folders = [...prefixes, ...further];
  const all = folders.flatMap(({ listed }) => listed);
  const paths = new Set(all.map(({ path }) => path));
  for (const path of [...located.files].filter((one) => !paths.has(one)))
    notes.push({ where: installation.nameOf(path), text: "a source does not serve a file at this path" });
  // Of several files with one name, pywb serves the first.
  const byName = [...indexed].flatMap((name) => present.get(name)?.filter(hasSizeOfFirst) ?? []);
  const served = new Set([...byName, ...all.filter(({ path }) => located.files.has(path))].map(({ id }) => id));
  const servedPaths = [...new Map(all.filter(({ id }) => served.has(id)).map(({ id, path }) => [id, path])).values()];
  return {
    folders: folders.map(({ path, listed }) => {
      const sizes = [...new Map(listed.map(({ id, bytes }) => [id, bytes])).values()];
      return { path, files: sizes.length, bytes: sizes.reduce((sum, bytes) => sum + bytes, 0) };
    }),
    urls: located.urls,
    unindexed: [...new Set(all.filter(({ id }) => !served.has(id)).map(({ path }) => path))],
    unlisted: await unlistedCaptures(servedPaths, indexLines(installation, collection, [], signal), signal),
    notes,
  };
}

const hasSizeOfFirst = ({ bytes }: Listed, _at: number, same: readonly Listed[]): boolean => bytes === same[0]?.bytes;

/** The folders in which pywb looks for the files of a collection. */
export async function foldersOf(
  installation: Installation,
  { archivePaths }: PywbCollection,
): Promise<readonly string[]> {
  const folders = new Set<string>();
  for (const path of archivePaths.filter(isLocal).map((one) => installation.pathOf(one))) {
    const index = await installation.pathIndexAt(path).catch(() => undefined);
    const files = index && [...index.values()].flat().filter(isLocal);
    for (const folder of files?.map((file) => dirname(installation.pathOf(file))) ?? [path]) folders.add(folder);
  }
  return [...folders];
}

/** An entry of `archive_paths` on this machine. */
type Place = (Folder & { readonly names: ReadonlySet<string> }) | { readonly path: string; readonly index: PathIndex };

async function placesOf(
  installation: Installation,
  collection: PywbCollection,
  notes: Note[],
): Promise<readonly Place[]> {
  const places: Place[] = [];
  for (const path of new Set(collection.archivePaths.filter(isLocal).map((one) => installation.pathOf(one)))) {
    try {
      const index = await installation.pathIndexAt(path);
      const folders = index === undefined ? folderAt(path, installation, notes) : [];
      places.push(...folders.map((one) => ({ ...one, names: new Set(one.listed.map(({ name }) => name)) })));
      if (index !== undefined) places.push({ path, index });
    } catch (error) {
      notes.push({ where: installation.nameOf(path), text: `the path index cannot be read: ${codeOf(error)}` });
    }
  }
  return places;
}

/** Whether pywb finds the name in a path index before it looks into a folder that has it. */
function isListedFirst(name: string, places: readonly Place[]): boolean {
  const first = places.find((place) => ("index" in place ? place.index.has(name) : place.names.has(join(".", name))));
  return first !== undefined && "index" in first;
}

/** Finds the indexed files that are in none of the folders. A local copy is preferred. */
function locate(
  names: readonly string[],
  { installation, places, base }: { installation: Installation; places: readonly Place[]; base: string | undefined },
  notes: Note[],
): { readonly files: ReadonlySet<string>; readonly urls: readonly string[] } {
  const indexes = places.filter((place) => "index" in place);
  const [files, urls, lacking] = [new Set<string>(), new Set<string>(), [] as string[]];
  for (const name of names) {
    const locations = indexes.flatMap(({ index }) => index.get(name) ?? []);
    const file = locations
      .filter(isLocal)
      .map((one) => installation.pathOf(one))
      .find(isServable);
    const atBase = base && base + name.split("/").map(encodeURIComponent).join("/");
    const url = locations.find((one) => WEB_URL.test(one)) ?? atBase;
    if (file !== undefined) files.add(file);
    else if (url !== undefined) urls.add(url);
    else lacking.push(shown(locations[0] ?? name));
  }
  const where = indexes.map(({ path }) => installation.nameOf(path)).join(", ");
  const text = listText("these indexed files have no location that can be read, and are left out:", lacking);
  if (indexes.length > 0 && text !== undefined) notes.push({ where, text });
  return { files, urls: [...urls] };
}

function isServable(path: string): boolean {
  return isArchiveFile(path) && existsSync(path);
}

/** @returns nothing if it cannot be read */
function folderAt(path: string, installation: Installation, notes: Note[]): readonly Folder[] {
  try {
    return [{ path, listed: archiveFilesIn(path, notes) }];
  } catch (error) {
    notes.push({ where: installation.nameOf(path), text: folderProblem(codeOf(error)) });
    return [];
  }
}

/** Exactly those that a source would serve. */
function archiveFilesIn(root: string, notes: Note[]): readonly Listed[] {
  const listing = { root, isConfined: false, isThorough: true, nowMs: Date.now, before: new Map(), after: new Map() };
  const files: Listed[] = [];
  for (const entry of listFolder(listing)) {
    if ("skipped" in entry) notes.push({ where: join(root, entry.skipped), text: entry.reason });
    else if ("name" in entry && isArchiveFile(entry.name)) {
      const name = join(entry.folder, entry.name);
      files.push({ name, path: join(root, name), bytes: entry.size, id: idOf(entry, join(root, name)) });
    }
  }
  return files;
}

/** With its size and times, so that a file system with equal inode numbers cannot make a file pass for an indexed one. */
const idOf = ({ identity, version }: ListedFile, path: string): string =>
  identity === null ? path : `${identity} ${version}`;

async function* indexLines(
  installation: Installation,
  { indexPaths }: PywbCollection,
  notes: Note[],
  signal: AbortSignal,
): AsyncGenerator<readonly string[], void> {
  for (const path of indexPaths.filter(isLocal).map((one) => installation.pathOf(one.replace(/^zipnum\+/, "")))) {
    try {
      const indexes = (await isMissing(path)) ? [] : await filesAt(path, INDEX_FILE);
      const files = await Promise.all(indexes.map((index) => partsOf(installation, index)));
      for (const file of files.flat()) yield* linesOf(file, signal);
    } catch (error) {
      signal.throwIfAborted();
      notes.push({ where: installation.nameOf(path), text: `the index cannot be read: ${codeOf(error)}` });
    }
  }
}

/** The lines of a compressed index are in the files that the `.loc` file beside its summary lists. */
async function partsOf(installation: Installation, index: string): Promise<readonly string[]> {
  if (!SUMMARY.test(index)) return [index];
  const lines = (await readSavedFile(index.replace(SUMMARY, ".loc"))).split("\n");
  return lines
    .flatMap((line) => line.trim().split("\t").slice(1).find(isLocal) ?? [])
    .map((path) => (/^(?:file:|\/)/.test(path) ? installation.pathOf(path) : join(index, "..", path)));
}

/** Each name once. */
async function* namesIn(index: AsyncIterable<readonly string[]>): AsyncGenerator<string, void> {
  const seen = new Set<string>();
  for await (const lines of index) {
    for (const line of lines) {
      const quoted = JSON_FILENAME.exec(line)?.[1];
      const name = quoted === undefined ? line.slice(line.lastIndexOf(" ") + 1).trim() : unquoted(quoted);
      if (seen.has(name) || !isArchiveFile(name)) continue;
      seen.add(name);
      yield name;
    }
  }
}

async function* linesOf(file: string, signal: AbortSignal): AsyncGenerator<readonly string[], void> {
  const bytes = createReadStream(file, { signal });
  // Errors of the pipeline reach the loop through its last stream.
  const input: Readable = file.endsWith(".gz") ? pipeline(bytes, createGunzip(), () => undefined) : bytes;
  let rest = "";
  for await (const text of input.setEncoding("utf8") as AsyncIterable<string>) {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    yield lines;
  }
  yield [rest];
}

function folderProblem(code: string): string {
  return code === "ENOENT" ? "the folder does not exist" : `the folder cannot be read: ${code}`;
}

/** Without a password, which would end up in logs. */
const shown = (url: string): string => url.replace(/\/\/[^/@]*@/, "//");

function remoteIndexNote(index: string): Note {
  if (!index.includes("://"))
    return { where: index, text: "the live web is not served; archive pages with archive-node crawl" };
  const [, protocol = "cdx", url] = /^(?:(memento|cdx)\+)?(https?:\/\/[^\s?{]+)/.exec(shown(index)) ?? [];
  const advice = `to show the captures of that archive, run archive-node peer add ${shellWord(url ?? "")} --protocol ${protocol}`;
  return { where: shown(index), text: `a remote index is not read${url === undefined ? "" : `; ${advice}`}` };
}

function remoteFilesNote(path: string): Note {
  return { where: shown(path), text: "this location is not taken over; add a source with inPlace for it" };
}
