/** The rules that the collections had in a backup. They stay in force for the files that a restore adds. */
import type { Edit } from "../../archive/catalog/journal.ts";
import type { RequiredCollection } from "../../archive/collections/collection-history.ts";
import { meetsRules } from "../../archive/collections/earlier-rules.ts";
import { decodeEntry } from "../../archive/lifecycle/stored-entry.ts";
import { type CollectionRules, fromStoredRules, stricterRules } from "../../contract/collections/collection-rules.ts";
import { type Custody, narrowerCustody } from "../../contract/collections/custody.ts";
import { COLLECTIONS, type CollectionConfig, DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import type { BackupReader } from "./backup-reader.ts";
import type { StoredBackup } from "./bucket-layout.ts";
import type { SelectedBackup } from "./select-backup.ts";

/** Left by a restore for the start of the archive, because the journal must not change before replicas have completed it. */
export interface RestoredRules {
  /** The collections that have files in the backup. */
  readonly filled: readonly string[];
  readonly required: readonly RequiredCollection[];
}

/** The collections that users made with these edits. */
export function madeCollections(edits: readonly Edit[]): readonly CollectionConfig[] {
  return edits.flatMap(({ kind, key, value }) => (kind === COLLECTIONS.editKind ? storedCollection(key, value) : []));
}

function storedCollection(name: string, stored: unknown): readonly CollectionConfig[] {
  const entry = decodeEntry(stored);
  const rules = fromStoredRules(entry.is === "trashed" ? (entry.stored ?? stored) : stored);
  return rules === undefined ? [] : [{ ...rules, name }];
}

/**
 * The latest rules from the configuration of the archive that made the backup, and those of `made` that it did not
 * override.
 *
 * @param isInDoubt - later restrictions may be lost, so all collections must be private
 */
export async function requiredRules(
  reader: BackupReader,
  { backup, history }: SelectedBackup,
  made: readonly CollectionConfig[],
  isInDoubt = false,
): Promise<readonly RequiredCollection[]> {
  const collectionsOf = async (one: StoredBackup) =>
    ((await reader.origin(one))?.collections ?? []).flatMap((stored) => storedCollection(stored.name, stored));
  const latest = (await Promise.all(history.heads.map(collectionsOf))).flat();
  const known = withOthers(withOthers(latest, await collectionsOf(backup)), made);
  return isInDoubt ? withOthers(known, [DEFAULT_COLLECTION]).map(forStaffOnly) : known;
}

/** Custodians, groups and reading rooms get private collections too, and a block or their removal may be lost. */
function forStaffOnly(collection: CollectionConfig): RequiredCollection {
  const { custodians: _custodians, group: _group, networks: _networks, ...rules } = collection;
  return { ...rules, access: "Private", isInDoubt: true };
}

function withOthers(first: readonly CollectionConfig[], others: readonly CollectionConfig[]) {
  const names = new Set(first.map(({ name }) => name));
  return [...first, ...others.filter(({ name }) => !names.has(name))];
}

/** @returns `undefined` if the collection is strict enough */
export function neededRules(
  current: CollectionConfig,
  required: readonly RequiredCollection[],
): (CollectionRules & Custody) | undefined {
  const unmet = required.filter((rules) => rules.name === current.name && !meetsRules(current, rules));
  if (unmet.length === 0) return undefined;
  return {
    ...unmet.reduce<CollectionRules>(stricterRules, current),
    ...unmet.reduce<Custody>((one, other) => narrowerCustody(one, other), current),
  };
}
