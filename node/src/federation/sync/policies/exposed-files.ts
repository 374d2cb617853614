/**
 * Determines which files a policy must not copy into a collection, because this archive restricts or withdrew them in
 * another one. A peer can list a file in a collection of any name, so files are recognised by their hash.
 */
import type { HoldingQueries } from "../../../archive/archive.ts";
import type { LocalCapture } from "../../../archive/catalog/calls.ts";
import { excludedPrefixes } from "../../../archive/catalog/exclusion.ts";
import type { CollectionList } from "../../../archive/collections/collection-list.ts";
import type { HiddenCollections } from "../../../archive/collections/hidden-collections.ts";
import { withoutQuarantine } from "../../../archive/collections/mirror-states.ts";
import type { EditService } from "../../../archive/edits/edits.ts";
import type { PageWithdrawalService } from "../../../archive/services/withdrawal-service.ts";
import { rulesOfDeletedCopy } from "../../../archive/withdrawals/deleted-mirrors.ts";
import { type LeftToPeers, withoutFreed } from "../../../archive/withdrawals/withheld.ts";
import { areAsStrict, isRestricted } from "../../../contract/collection-rules.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";

/** Returns those of the hashes whose copy in the collection would show more than the archive shows now. */
export type ExposedFiles = (
  collection: string,
  hashes: readonly string[],
  signal: AbortSignal,
) => Promise<ReadonlySet<string>>;

export interface ExposureSources {
  readonly collectionList: Pick<CollectionList, "all" | "withTrashed" | "allAsWritten">;
  readonly hiddenCollections: Pick<HiddenCollections, "formerlyRestricted">;
  readonly edits: Pick<EditService, "get" | "presentId">;
  readonly holdings: Pick<HoldingQueries, "filesOf" | "withdrawnAmong">;
  readonly withdrawnPages: Pick<PageWithdrawalService, "restrictedOf">;
}

export function createExposedFiles(archive: ExposureSources, leftToPeers: LeftToPeers): ExposedFiles {
  const { collectionList, hiddenCollections, edits, holdings, withdrawnPages } = archive;
  const restrictedIn = async (
    source: CollectionConfig,
    name: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ) => {
    if (source.name === name) return new Set<string>();
    const target = collectionList.allAsWritten().find((one) => one.name === name);
    if (target === undefined || showsMore(target, source)) return new Set(hashes);
    return withdrawnPages.restrictedOf(source.name, hashes, signal);
  };
  const withoutDeletedCopies = async (found: readonly LocalCapture[], name: string, signal: AbortSignal) => {
    const target = found.length === 0 ? undefined : collectionList.allAsWritten().find((one) => one.name === name);
    if (target === undefined) return found;
    const kept: LocalCapture[] = [];
    for (const one of found) {
      const former = { name: withoutQuarantine(one.collection), hash: one.hash };
      const needed = await rulesOfDeletedCopy(edits, former, target, signal);
      if (needed?.every((rules) => !showsMore(target, { name: former.name, ...rules })) !== true) kept.push(one);
    }
    return kept;
  };
  return async (name, hashes, signal) => {
    const files = hashes.map((file) => ({ urlkey: "", file }));
    const found = await withoutDeletedCopies(await holdings.withdrawnAmong(files, signal), name, signal);
    const { withdrawn, freed } = await withoutFreed(found, leftToPeers);
    // A freed file still belongs to its collection.
    const own = Map.groupBy([...freed, ...(await holdings.filesOf(hashes, signal))], ({ collection }) => collection);
    const restricted = new Set(hashes.filter((_hash, place) => withdrawn.has(place)));
    const shown = new Set<string>();
    // Only their last rules count, so that a policy can fill a collection that replaces one of them.
    const undeclared = await hiddenCollections.formerlyRestricted();
    for (const source of [...collectionList.withTrashed(), ...undeclared]) {
      const held = own.get(source.name);
      if (held === undefined) continue;
      const hidden = await restrictedIn(source, name, hashesOf(held), signal);
      const decided = held.filter(({ hash }) => hidden.has(hash) || !undeclared.includes(source));
      for (const { hash } of decided) (hidden.has(hash) ? restricted : shown).add(hash);
    }
    return new Set([...restricted].filter((hash) => !shown.has(hash)));
  };
}

function hashesOf(files: readonly { readonly hash: string }[]): readonly string[] {
  return [...new Set(files.map(({ hash }) => hash))];
}

/** Whether the rules of `target` can show a reader a capture that those of `source` hide. */
function showsMore(target: CollectionConfig, source: CollectionConfig): boolean {
  // The roles of this archive grant nothing in a mirror, but they do in any other collection.
  if (source.mirror !== undefined && target.mirror === undefined && isRestricted(source)) return true;
  // Exclusions are compared by their keys, so that another spelling of an address counts as the same.
  const byKeys = (one: CollectionConfig) => ({ ...one, exclude: one.exclude.flatMap(excludedPrefixes) });
  return !areAsStrict(byKeys(target), byKeys(source));
}
