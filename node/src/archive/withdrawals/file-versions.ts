/**
 * A file that has grown has all captures of its shorter versions. A request to withdraw one version therefore covers the
 * shorter ones, and is refused while there is a longer one, whose further captures nobody has asked to remove.
 */
import { IngestError } from "../ingest/errors.ts";
import { latestVersions, type Replacements } from "./replacements.ts";

/** A freed copy is shown. `undefined` if the file is gone for good, or unknown. */
export type VersionState = "shown" | "trashed" | undefined;

export interface FileVersions {
  readonly collection: string;
  /** Also those that have ended. */
  readonly replacements: () => Promise<Replacements>;
  readonly stateOf: (hash: string) => Promise<VersionState>;
}

/** @throws {IngestError} `REPLACED` if the captures would stay in a longer version */
export async function checkLongest(versions: FileVersions, hash: string, isForGood: boolean): Promise<void> {
  const chain = new Set([hash]);
  let longer: string | undefined;
  for (const one of chain) {
    const state = one === hash ? undefined : await versions.stateOf(one);
    if (state === "shown" || (state === "trashed" && isForGood)) longer = one;
    // Read after the state, because a source may replace this version meanwhile.
    chain.add((await versions.replacements()).get(one) ?? one);
  }
  if (longer !== undefined) throw new IngestError("REPLACED", { collection: versions.collection, hash, longer });
}

/**
 * The shorter versions that go with a file. One that was added after the file had gone stays.
 *
 * @param state - of the file
 */
export async function shorterVersions(versions: FileVersions, hash: string, state: VersionState): Promise<string[]> {
  if (state === undefined) return [];
  const replacements = new Map(await versions.replacements());
  replacements.delete(hash);
  const shorter: string[] = [];
  for (const [one, latest] of latestVersions(replacements, replacements.keys())) {
    const own = latest === hash ? await versions.stateOf(one) : undefined;
    if (own === "trashed" || own === state) shorter.push(one);
  }
  return shorter;
}
