/**
 * What follows for this archive's collections from their signed records, whoever owns their entries: which holders stay
 * admitted under restrictions, which members of a group keep them, and which collections are closed because their latest
 * rules may be lost. All this is in the journal, so read replicas derive the same entries.
 */
import Type from "typebox";
import { isRestricted } from "../../contract/collection-rules.ts";
import { MAX_HOLDERS } from "../../contract/custody.ts";
import { type Placement, PlacementSchema, type WithPresentIds } from "../../contract/placement.ts";
import { isAmong, literalId } from "../../contract/present-id.ts";
import { type CollectionConfig, groupCopiesOf } from "../../contract/settings/collections.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import type { Settings } from "../settings/settings.ts";

const ENFORCERS = "collection-enforcers";
const PLACEMENT = "collection-placement";
const LOST_RECORD = "collection-lost-record";
const ROLLBACK = "collection-rollback";
const EnforcersSchema = Type.Array(Type.String());
/** `isSettled`: the record was restored, or an administrator has decided to go on without it. */
const LostRecordSchema = Type.Object({ version: Type.Integer(), isSettled: Type.Boolean() });
const areEnforcers = lazyValidator(EnforcersSchema);
const isPlacement = lazyValidator(PlacementSchema);
const isLostRecord = lazyValidator(LostRecordSchema);

/** Why the journal may lack the latest changes. */
export type RollbackCause = "restore" | "promotion";

export const enforcersEdit = (collection: string, nodeIds: readonly string[] | undefined): NewEdit =>
  internalEdit(ENFORCERS, collection, nodeIds ?? null);

export const placementEdit = (
  collection: string,
  placement: Placement | WithPresentIds<Placement> | undefined,
): NewEdit => internalEdit(PLACEMENT, collection, placement ?? null);

export class CollectionOverrides {
  readonly #edits: Pick<EditService, "write" | "presentId">;
  readonly #enforcers: CachedEdits;
  readonly #placements: CachedEdits;
  readonly #lost: CachedEdits;
  readonly #rollbacks: CachedEdits;
  /** Holders respond concurrently, and the latest version must win. */
  readonly #locks = new Semaphore();

  /** @param edits - of an archive that has not started */
  constructor(settings: Pick<Settings, "derive">, edits: Pick<EditService, "write" | "cached" | "presentId">) {
    this.#edits = edits;
    this.#enforcers = edits.cached(ENFORCERS);
    this.#placements = edits.cached(PLACEMENT);
    this.#lost = edits.cached(LOST_RECORD);
    this.#rollbacks = edits.cached(ROLLBACK);
    const refresh = settings.derive("collections", (entries) =>
      entries.map((entry) => ({ ...entry, value: this.adjusted(entry.value) })),
    );
    this.#enforcers.onChange(refresh);
    this.#placements.onChange(refresh);
    this.#lost.onChange(refresh);
    this.#rollbacks.onChange(refresh);
  }

  /** The last one that was stored. It applies only while the collection is in that group. */
  placementOf(collection: string): Placement | undefined {
    const value = this.#placements.get(collection)?.value;
    return value !== undefined && isPlacement(value) ? value : undefined;
  }

  /** The collections that have a stored placement. */
  placed(): readonly string[] {
    return this.#placements.all().map(({ key }) => key);
  }

  /** Adds what follows from the group of an entry. Its list of holders limits the members at once. */
  withPlacement(entry: CollectionConfig): CollectionConfig {
    const { name, group, holders, custodians: named = [] } = entry;
    if (group === undefined) return entry;
    const copies = groupCopiesOf(entry.copies);
    const stored = this.placementOf(name);
    if (stored?.name !== group) return { ...entry, copies };
    const { presentId } = this.#edits;
    const { custodians = [], ...placement } = stored;
    const isNamed = isAmong(named, presentId);
    const isListed = isAmong(holders ?? custodians, presentId);
    const added = custodians.filter((id) => isListed(id) && !isNamed(id)).slice(0, MAX_HOLDERS - named.length);
    if (added.length === 0) return { ...entry, copies, placement };
    return {
      ...entry,
      copies,
      custodians: [...named, ...added].map(literalId),
      placement: { ...placement, custodians: added },
    };
  }

  /** Whether it is private for now, and nothing may be signed for it. */
  isClosed(collection: string): boolean {
    return this.rollbackOf(collection) !== undefined || this.awaitedVersion(collection) !== undefined;
  }

  /** Set while the collection is closed because its holders may have later rules. */
  rollbackOf(collection: string): RollbackCause | undefined {
    const value = this.#rollbacks.get(collection)?.value;
    return value === "restore" || value === "promotion" ? value : undefined;
  }

  /** @throws {StorageError} */
  async awaitHolders(collections: readonly string[], cause: RollbackCause): Promise<void> {
    // A restore needs more responses than a promotion that follows it.
    const changed = collections.filter((name) => this.rollbackOf(name) !== "restore");
    if (changed.length > 0) await this.#edits.write(...changed.map((name) => internalEdit(ROLLBACK, name, cause)));
  }

  /** @throws {StorageError} */
  async stopAwaitingHolders(collection: string): Promise<void> {
    if (this.rollbackOf(collection) !== undefined) await this.#edits.write(internalEdit(ROLLBACK, collection, null));
  }

  /** The version of the record for which the collection is closed. */
  awaitedVersion(collection: string): number | undefined {
    const value = this.#lost.get(collection)?.value;
    return value !== undefined && isLostRecord(value) && !value.isSettled ? value.version : undefined;
  }

  /** Whether the loss of this version, or of a later one, was settled. */
  isSettled(collection: string, version: number): boolean {
    const value = this.#lost.get(collection)?.value;
    return isLostRecord(value) && value.isSettled && value.version >= version;
  }

  /** Closes the collection, unless this version or a later one was settled. @throws {StorageError} */
  async awaitRecord(collection: string, version: number): Promise<void> {
    using _held = await this.#locks.acquire(collection);
    const value = this.#lost.get(collection)?.value;
    if (isLostRecord(value) && value.version >= version) return;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: false }));
  }

  /** @param upTo - the newest version that is settled @throws {StorageError} */
  async settle(collection: string, upTo = Number.POSITIVE_INFINITY): Promise<void> {
    using _held = await this.#locks.acquire(collection);
    const version = this.awaitedVersion(collection);
    if (version === undefined || version > upTo) return;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: true }));
  }

  /** An entry as it would apply. */
  adjusted({ enforcers: _enforcers, placement: _placement, ...written }: CollectionConfig): CollectionConfig {
    if (written.mirror !== undefined) return written;
    const entry = this.withPlacement(written);
    const isClosed = this.isClosed(entry.name);
    const applying: CollectionConfig = isClosed ? { ...entry, access: "Private", networks: [] } : entry;
    const enforcers = this.#enforcers.get(entry.name)?.value;
    return isRestricted(applying) && enforcers !== undefined && areEnforcers(enforcers)
      ? { ...applying, enforcers }
      : applying;
  }
}
