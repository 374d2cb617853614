/**
 * Follows files to the longer ones that replaced them. Such a withdrawal hides nothing, so in another journal or archive it
 * must not remove the only copy of the captures. Pure.
 */
import type { Withdrawal } from "../catalog/journal.ts";
import type { JournalState } from "../catalog/journal-state.ts";
import { keyOf } from "../catalog/superseded-lines.ts";
import { trashOf } from "../trash/trashed-files.ts";

/** The hash of the longer file, by that of the file that it replaced. */
export type Replacements = ReadonlyMap<string, string>;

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

export const isReplacement = ({ replacedBy }: Withdrawal): boolean => replacedBy !== undefined;

interface Target {
  /** By `keyOf`. */
  readonly holds: (key: string) => boolean;
  /** Those that are in effect there already. */
  readonly withdrawals?: Iterable<Withdrawal>;
}

/** All takedowns, and the replacements whose captures are in a longer file that the target holds or that was taken down. */
export function applicable(offered: readonly Withdrawal[], { holds, withdrawals = [] }: Target): readonly Withdrawal[] {
  if (!offered.some(isReplacement)) return offered;
  const all = [...withdrawals, ...offered];
  const takenDown = new Set(all.filter((one) => !isReplacement(one)).map(keyOf));
  const replaced = Map.groupBy(all.filter(isReplacement), keyOf);
  const longerKey = (one: Withdrawal): string => keyOf({ ...one, hash: one.replacedBy ?? one.hash });
  const hasSuccessor = (withdrawal: Withdrawal): boolean => {
    const longer = new Set([longerKey(withdrawal)]);
    for (const key of longer) {
      if (takenDown.has(key) || holds(key)) return true;
      for (const next of replaced.get(key) ?? []) longer.add(longerKey(next));
    }
    return false;
  };
  // A replacement that followed a takedown in the journal would end it.
  return offered.filter((one) => !isReplacement(one) || (!takenDown.has(keyOf(one)) && hasSuccessor(one)));
}

/**
 * The withdrawals that hide captures: takedowns, and the replacements by a file that was taken down.
 *
 * @param files - of the same journal
 * @returns for each, when its captures went into the trash; `undefined` if they were erased
 */
export function takedownsAmong(
  offered: readonly Withdrawal[],
  files: JournalState["files"],
): ReadonlyMap<Withdrawal, string | undefined> {
  const takedowns = applicable(offered, { holds: () => false });
  const inTrash = ({ collection, hash }: Withdrawal, version = hash) =>
    keyOf({ collection: trashOf(collection), hash: version });
  const longer = new Map(takedowns.filter(isReplacement).map((one) => [inTrash(one), inTrash(one, one.replacedBy)]));
  const latest = latestVersions(longer, longer.keys());
  return new Map(takedowns.map((one) => [one, files.get(latest.get(inTrash(one)) ?? inTrash(one))?.receivedAt]));
}
