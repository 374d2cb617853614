/**
 * Compares the entries of a WACZ file with its `datapackage.json`. A signature covers only that list, so it says nothing
 * about the package unless every entry is listed, present once, and has the listed hash.
 */
import { createHash } from "node:crypto";

export interface ListedResource {
  /** In the ZIP file. */
  readonly path: string;
  /** Hex; absent if the list has no hash, or one of another algorithm. */
  readonly sha256: string | undefined;
  readonly sizeBytes?: number | undefined;
}

export interface PackageEntry {
  readonly path: string;
  /** False if the ZIP file has a second name for it, which other programs may use instead. */
  readonly hasOneName: boolean;
  readonly read: () => AsyncIterable<Uint8Array>;
}

export interface PackageContents {
  /** Without folders. */
  readonly entries: readonly PackageEntry[];
  readonly listed: readonly ListedResource[];
  /** Paths of the list and of its signature, which the list cannot contain. */
  readonly unlisted: readonly string[];
}

/** @returns the first difference, for people; `undefined` if there is none. @throws what reading an entry throws */
export async function differenceFromList(contents: PackageContents, signal: AbortSignal): Promise<string | undefined> {
  const inNames = differenceInNames(contents);
  if (inNames !== undefined) return inNames;
  const hashes = new Map<string, string>();
  for (const { path, read } of contents.entries) {
    const digest = createHash("sha256");
    for await (const chunk of read()) {
      signal.throwIfAborted();
      digest.update(chunk);
    }
    hashes.set(path, digest.digest("hex"));
  }
  const changed = contents.listed.find(({ path, sha256 }) => hashes.get(path) !== sha256);
  return changed && `${changed.path} was changed after the package was signed`;
}

function differenceInNames({ entries, listed, unlisted }: PackageContents): string | undefined {
  const expected = new Set([...listed.map(({ path }) => path), ...unlisted]);
  const found = new Set<string>();
  for (const { path, hasOneName } of entries) {
    if (found.has(path)) return `${path} is in the package twice`;
    if (!hasOneName) return `${path} has two names in the package`;
    if (!expected.has(path)) return `${path} is not among the signed files`;
    found.add(path);
  }
  const missing = listed.find(({ path }) => !found.has(path));
  if (missing !== undefined) return `the signed file ${missing.path} is missing`;
  const unhashed = listed.find(({ sha256 }) => sha256 === undefined);
  return unhashed && `${unhashed.path} is listed without a SHA-256`;
}
