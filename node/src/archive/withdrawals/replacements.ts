/** The hash of the longer file, by that of the file that it replaced. */
export type Replacements = ReadonlyMap<string, string>;

/** The kind of the edits of `known-versions.ts`. */
export const LONGER_VERSION = "longer-version";

/** For each of the files that was replaced: the end of its chain of replacements. A cycle, which a peer can send, has none. */
export function latestVersions(replacements: Replacements, files: Iterable<string>): Replacements {
  const ends = new Map<string, string | undefined>();
  const latest = new Map<string, string>();
  for (const file of files) {
    const chain: string[] = [];
    let at = file;
    for (let next = replacements.get(at); next !== undefined && !ends.has(at); next = replacements.get(at)) {
      ends.set(at, undefined);
      chain.push(at);
      at = next;
    }
    const end = replacements.has(at) ? ends.get(at) : at;
    for (const one of chain) ends.set(one, end);
    if (end !== undefined && end !== file) latest.set(file, end);
  }
  return latest;
}

/** One file, or several. The versions that are listed for them never include these. */
type Files = string | readonly string[];

/** The shortest first. */
export function longerVersions(replacements: Replacements, files: Files): readonly string[] {
  const chain = new Set([files].flat());
  const given = chain.size;
  for (const one of chain) chain.add(replacements.get(one) ?? one);
  return [...chain].slice(given);
}

/** @returns a function that lists the shorter versions of a file, the shortest first */
export function shorterVersionsIn(replacements: Replacements): (files: Files) => readonly string[] {
  const replaced = Map.groupBy(replacements.keys(), (file) => replacements.get(file));
  return (files) => {
    const found = new Set([files].flat());
    const given = found.size;
    for (const one of found) for (const shorter of replaced.get(one) ?? []) found.add(shorter);
    return [...found].slice(given).reverse();
  };
}
