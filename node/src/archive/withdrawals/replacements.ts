/**
 * Follows files to the longer ones that replaced them. Such a withdrawal hides nothing, so in another journal or archive it
 * must not remove the only copy of the captures. Pure.
 */
import type { Withdrawal } from "../catalog/journal.ts";
import { keyOf } from "../catalog/superseded-lines.ts";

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
