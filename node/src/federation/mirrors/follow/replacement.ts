/** Sums up what a holder loses by deleting withdrawn files for which it stores copies without erased pages. Pure. */
import type { ComparedCopy } from "../../../archive/erasure/compared-files.ts";
import { MAX_ADDRESSES } from "../../../archive/erasure/file-difference.ts";
import type { PendingConsent, Replacement } from "../../../contract/reports/mirror-status.ts";

type Comparison = Omit<ComparedCopy, "receivedAt" | "arrival">;
type Copies = ReadonlyMap<string, Comparison>;
/** The comparisons that lead from a withdrawn file to a stored one. */
type Chain = readonly Comparison[];
/** By the hash of the withdrawn file. */
export type Replaced = ReadonlyMap<string, Chain>;

/**
 * A file is replaced if a stored file has all its records apart from those of withdrawn pages. After further erasures, that is
 * the copy of its copy.
 *
 * @param waiting - the hashes of the withdrawn files
 * @param copies - the results of comparisons, by the hash of the original
 * @param isStored - whether the mirror has a file, intact and not withdrawn
 */
export function replacedAmong(
  waiting: readonly string[],
  copies: Copies,
  isStored: (hash: string) => boolean,
): Replaced {
  return new Map(
    waiting.flatMap((hash) => {
      const chain = chainOf(hash, copies, isStored);
      return chain === undefined ? [] : [[hash, chain] as const];
    }),
  );
}

/** @returns `undefined` if no file is replaced */
export function replacementOf(replaced: Replaced): Replacement | undefined {
  const chains = [...replaced.values()];
  if (chains.length === 0) return undefined;
  // Several files can lead to one copy, such as an original and its first copy. The longest chain has all that they lose.
  const byEnd = Map.groupBy(chains, (chain) => chain.at(-1)?.hash);
  const most = (count: (chain: Chain) => number): number =>
    [...byEnd.values()].reduce((sum, same) => sum + Math.max(...same.map(count)), 0);
  const addresses = [...new Set(chains.flat().flatMap((copy) => copy.addresses ?? []))].sort();
  return {
    files: chains.length,
    keptCaptures: most((chain) => Math.min(...chain.map(({ keptCaptures = 0 }) => keptCaptures))),
    erasedCaptures: most((chain) => chain.reduce((sum, { erasedCaptures = 0 }) => sum + erasedCaptures, 0)),
    addresses: addresses.slice(0, MAX_ADDRESSES),
    hasMoreAddresses: addresses.length > MAX_ADDRESSES,
  };
}

function chainOf(hash: string, copies: Copies, isStored: (hash: string) => boolean): Chain | undefined {
  const chain: Comparison[] = [];
  for (let copy = copies.get(hash); copy?.lostRecords === 0 && !chain.includes(copy); copy = copies.get(copy.hash)) {
    chain.push(copy);
    if (isStored(copy.hash)) return chain;
  }
  return undefined;
}

/** Adds the replacement to a deletion, also to its summary. Its id stays, because the same files would be deleted. */
export function withReplacement(change: PendingConsent, replacement: Replacement | undefined): PendingConsent {
  if (change.kind !== "deletions" || replacement === undefined) return change;
  const { files, keptCaptures, erasedCaptures } = replacement;
  const which = files < change.files ? `${files} of them` : files === 1 ? "it" : "each";
  const effect = `captures that stay: ${keptCaptures}, captures of withdrawn pages that go: ${erasedCaptures}`;
  return {
    ...change,
    replacement,
    summary: `${change.summary}; this archive stores a verified replacement for ${which} (${effect})`,
  };
}
