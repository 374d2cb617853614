/**
 * Stores marks in the journal that close a collection of this archive because its latest rules may be lost, as after a restore
 * from a backup. The marks are separate from the collection's settings, so they also work for collections that a configuration
 * file or the operator declares.
 */
import Type from "typebox";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { type CachedEdits, type EditService, internalEdit } from "../edits/edits.ts";
import type { ClosingReason } from "./closing-reasons.ts";

const LOST_RECORD = "collection-lost-record";
const ROLLBACK = "collection-rollback";
/**
 * The mark for a collection whose latest collection record this archive has signed but no longer has, as after a restore.
 * `version` is that of the lost record. The collection is closed until `isSettled` is set, which happens when the record is
 * back, or an administrator has decided to go on without it.
 */
const LostRecordSchema = Type.Object({ version: Type.Integer(), isSettled: Type.Boolean() });
const isLostRecord = lazyValidator(LostRecordSchema);

/** Why the journal may lack the latest changes. */
export type RollbackCause = "restore" | "promotion";

export class ClosingMarks {
  readonly #edits: Pick<EditService, "write">;
  readonly #lost: CachedEdits;
  readonly #rollbacks: CachedEdits;
  /**
   * Lets only one update of a collection's mark for a lost record run at a time. Several holders may report at once which
   * version of the collection record they have, and the mark must end up with the highest.
   */
  readonly #locks = new Semaphore();

  /**
   * @param edits - the archive must not have started yet, because `edits.cached`, which keeps the marks in memory, cannot be
   *   called later
   */
  constructor(edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#lost = edits.cached(LOST_RECORD);
    this.#rollbacks = edits.cached(ROLLBACK);
  }

  onChange(listener: () => void): void {
    this.#lost.onChange(listener);
    this.#rollbacks.onChange(listener);
  }

  reasonsOf(collection: string): readonly ClosingReason[] {
    const reasons: ClosingReason[] = [];
    if (this.rollbackOf(collection) !== undefined) reasons.push("rollback");
    if (this.awaitedVersion(collection) !== undefined) reasons.push("lost-record");
    return reasons;
  }

  /**
   * The event, a restore or a promotion, in which the collection may have lost its latest rules. The collection is closed until
   * its holders have said whether they have later ones. `undefined` if it does not wait for them.
   */
  rollbackOf(collection: string): RollbackCause | undefined {
    const value = this.#rollbacks.get(collection)?.value;
    return value === "restore" || value === "promotion" ? value : undefined;
  }

  /** @throws {StorageError} */
  async awaitHolders(collections: readonly string[], cause: RollbackCause): Promise<void> {
    // A collection that is already closed because of a restore keeps that cause, which is the stricter one. After a restore it
    // waits for the responses of all its holders, whereas after a promotion one response is enough.
    const changed = collections.filter((name) => this.rollbackOf(name) !== "restore");
    if (changed.length > 0) await this.#edits.write(...changed.map((name) => internalEdit(ROLLBACK, name, cause)));
  }

  /** @throws {StorageError} */
  async stopAwaitingHolders(collection: string): Promise<void> {
    if (this.rollbackOf(collection) !== undefined) await this.#edits.write(internalEdit(ROLLBACK, collection, null));
  }

  /** If the collection is closed because this archive has lost its latest collection record: the version of that record. */
  awaitedVersion(collection: string): number | undefined {
    const value = this.#lost.get(collection)?.value;
    return value !== undefined && isLostRecord(value) && !value.isSettled ? value.version : undefined;
  }

  /**
   * Whether the loss of this version of the collection record, or of a later one, no longer closes the collection, because the
   * record is back or an administrator has decided to go on without it.
   */
  isSettled(collection: string, version: number): boolean {
    const value = this.#lost.get(collection)?.value;
    return isLostRecord(value) && value.isSettled && value.version >= version;
  }

  /**
   * Notes that this archive has lost this version of its collection record, which closes the collection until `settle` is
   * called. Does nothing if the loss of this version, or of a later one, was noted before.
   *
   * @throws {StorageError}
   */
  async awaitRecord(collection: string, version: number): Promise<void> {
    using _held = await this.#locks.acquire(collection);
    const value = this.#lost.get(collection)?.value;
    if (isLostRecord(value) && value.version >= version) return;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: false }));
  }

  /**
   * Stops keeping the collection closed for a lost collection record. Call this when the record is back, or an administrator
   * has decided to go on without it.
   *
   * @param upTo - nothing changes if the lost record has a later version than this
   * @throws {StorageError}
   */
  async settle(collection: string, upTo = Number.POSITIVE_INFINITY): Promise<void> {
    using _held = await this.#locks.acquire(collection);
    const version = this.awaitedVersion(collection);
    if (version === undefined || version > upTo) return;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: true }));
  }
}
