/**
 * What follows for this archive's collections from their signed records, whoever owns their entries: which holders stay
 * admitted under restrictions, and which collections are closed because their latest rules are lost. Both are in the
 * journal, so read replicas derive the same entries.
 */
import Type from "typebox";
import { isRestricted } from "../../contract/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import type { Settings } from "../settings/settings.ts";

const ENFORCERS = "collection-enforcers";
const LOST_RECORD = "collection-lost-record";
const EnforcersSchema = Type.Array(Type.String());
/** `isSettled`: the record was restored, or an administrator has decided to go on without it. */
const LostRecordSchema = Type.Object({ version: Type.Integer(), isSettled: Type.Boolean() });
const areEnforcers = lazyValidator(EnforcersSchema);
const isLostRecord = lazyValidator(LostRecordSchema);

export const enforcersEdit = (collection: string, nodeIds: readonly string[] | undefined): NewEdit =>
  internalEdit(ENFORCERS, collection, nodeIds ?? null);

export class CollectionStandings {
  readonly #edits: Pick<EditService, "write">;
  readonly #enforcers: CachedEdits;
  readonly #lost: CachedEdits;

  /** @param edits - of an archive that has not started */
  constructor(settings: Pick<Settings, "derive">, edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#enforcers = edits.cached(ENFORCERS);
    this.#lost = edits.cached(LOST_RECORD);
    const refresh = settings.derive("collections", (entries) =>
      entries.map((entry) => ({ ...entry, value: this.#adjusted(entry.value) })),
    );
    this.#enforcers.onChange(refresh);
    this.#lost.onChange(refresh);
  }

  /** The version of the record for which the collection is closed. */
  awaitedVersion(collection: string): number | undefined {
    const value = this.#lost.get(collection)?.value;
    return value !== undefined && isLostRecord(value) && !value.isSettled ? value.version : undefined;
  }

  /** Closes the collection, unless this version or a later one was settled. @throws {StorageError} */
  async awaitRecord(collection: string, version: number): Promise<void> {
    const value = this.#lost.get(collection)?.value;
    if (isLostRecord(value) && value.version >= version) return;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: false }));
  }

  /** @param upTo - the newest version that is settled @returns whether that opens the collection */
  async settle(collection: string, upTo = Number.POSITIVE_INFINITY): Promise<boolean> {
    const version = this.awaitedVersion(collection);
    if (version === undefined || version > upTo) return false;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: true }));
    return true;
  }

  #adjusted({ enforcers: _written, ...entry }: CollectionConfig): CollectionConfig {
    if (entry.mirror !== undefined) return entry;
    const isClosed = this.awaitedVersion(entry.name) !== undefined;
    const applying: CollectionConfig = isClosed ? { ...entry, access: "Private", networks: [] } : entry;
    const enforcers = this.#enforcers.get(entry.name)?.value;
    return isRestricted(applying) && enforcers !== undefined && areEnforcers(enforcers)
      ? { ...applying, enforcers }
      : applying;
  }
}
