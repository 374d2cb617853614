/**
 * Finds the archive files of a pywb collection, and compares them with its indexes. pywb serves only what its indexes
 * name, and this archive every file of a folder.
 */

import { createReadStream } from "node:fs";
import { join } from "node:path";
import { pipeline, type Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { readSavedFile } from "../../platform/files/saved-file.ts";
import { listFolder } from "../sources/in-place/list-folder.ts";
import { isArchiveFile } from "../sources/source-file.ts";
import { codeOf, filesAt, type Installation, isMissing } from "./installation.ts";
import type { Note } from "./notes.ts";
import { isLocal, type PywbCollection } from "./settings.ts";

export interface CollectionFiles {
  readonly folders: readonly { readonly path: string; readonly files: number; readonly bytes: number }[];
  /** Of the indexed files that no folder has. */
  readonly urls: readonly string[];
  /** The paths of files in the folders that pywb is not known to serve. */
  readonly unindexed: readonly string[];
  readonly notes: readonly Note[];
}

interface Listed {
  /** Below its folder. */
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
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
  const folders: { path: string; listed: readonly Listed[] }[] = [];
  for (const path of new Set(collection.archivePaths.filter(isLocal).map((one) => installation.pathOf(one)))) {
    try {
      folders.push({ path, listed: archiveFilesIn(path, notes) });
    } catch (error) {
      notes.push({ where: installation.nameOf(path), text: folderProblem(codeOf(error)) });
    }
  }
  const remote = collection.archivePaths.filter((path) => !isLocal(path));
  const base = remote.find((path) => WEB_URL.test(path));
  notes.push(...remote.filter((path) => path !== base).map(remoteFilesNote));
  const present = Map.groupBy(
    folders.flatMap(({ listed }) => listed),
    ({ name }) => name,
  );
  const unindexed = new Map(present);
  const elsewhere: string[] = [];
  for await (const name of indexedNames(installation, collection, notes, signal)) {
    // pywb appends the name to the folder.
    const below = join(".", name);
    unindexed.delete(below);
    if (!present.has(below)) elsewhere.push(name);
    // The indexes of a large collection take hours to read.
    if (unindexed.size === 0 && base === undefined) break;
  }
  // Of several files with one name, pywb serves the first.
  const shadowed = [...present.values()].flatMap((same) => same.filter(({ bytes }) => bytes !== same[0]?.bytes));
  return {
    folders: folders.map(({ path, listed }) => ({
      path,
      files: listed.length,
      bytes: listed.reduce((sum, { bytes }) => sum + bytes, 0),
    })),
    urls:
      base === undefined
        ? []
        : elsewhere.sort().map((name) => base + name.split("/").map(encodeURIComponent).join("/")),
    unindexed: [...new Set([...unindexed.values(), shadowed].flat())].map(({ path }) => path),
    notes,
  };
}

/** Exactly those that a source would serve. */
function archiveFilesIn(root: string, notes: Note[]): readonly Listed[] {
  const listing = { root, isConfined: false, isThorough: true, nowMs: Date.now, before: new Map(), after: new Map() };
  const files: Listed[] = [];
  for (const entry of listFolder(listing)) {
    if ("skipped" in entry) notes.push({ where: join(root, entry.skipped), text: entry.reason });
    else if ("name" in entry && isArchiveFile(entry.name)) {
      const name = join(entry.folder, entry.name);
      files.push({ name, path: join(root, name), bytes: entry.size });
    }
  }
  return files;
}

/** Each name once. */
async function* indexedNames(
  installation: Installation,
  { indexPaths }: PywbCollection,
  notes: Note[],
  signal: AbortSignal,
): AsyncGenerator<string, void> {
  const seen = new Set<string>();
  for (const path of indexPaths.filter(isLocal).map((one) => installation.pathOf(one.replace(/^zipnum\+/, "")))) {
    try {
      const indexes = (await isMissing(path)) ? [] : await filesAt(path, INDEX_FILE);
      const files = await Promise.all(indexes.map((index) => partsOf(installation, index)));
      for (const file of files.flat()) yield* namesIn(file, seen, signal);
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

async function* namesIn(file: string, seen: Set<string>, signal: AbortSignal): AsyncGenerator<string, void> {
  for await (const lines of linesOf(file, signal)) {
    for (const line of lines) {
      const quoted = JSON_FILENAME.exec(line)?.[1];
      const name = quoted === undefined ? line.slice(line.lastIndexOf(" ") + 1).trim() : (JSON.parse(quoted) as string);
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
  if (code === "ENOTDIR") return "a list of paths is not taken over; add a source for each folder that it names";
  return code === "ENOENT" ? "the folder does not exist" : `the folder cannot be read: ${code}`;
}

/** Without a password, which would end up in logs. */
const shown = (url: string): string => url.replace(/\/\/[^/@]*@/, "//");

function remoteIndexNote(index: string): Note {
  if (!index.includes("://"))
    return { where: index, text: "the live web is not served; archive pages with archive-node crawl" };
  const [, protocol = "cdx", url] = /^(?:(memento|cdx)\+)?(https?:\/\/[^\s?{]+)/.exec(shown(index)) ?? [];
  const advice = `to show the captures of that archive, run archive-node peer add ${url} --protocol ${protocol}`;
  return { where: shown(index), text: `a remote index is not read${url === undefined ? "" : `; ${advice}`}` };
}

function remoteFilesNote(path: string): Note {
  return { where: shown(path), text: "this location is not taken over; add a source with inPlace for it" };
}
