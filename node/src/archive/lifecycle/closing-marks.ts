/**
 * The marks in the journal that close a collection of this archive because its latest rules may be lost. The marks are
 * stored apart from the entry, so they also close collections that a file or the operator declares.
 */
import Type from "typebox";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { type CachedEdits, type EditService, internalEdit } from "../edits/edits.ts";
import type { ClosingReason } from "./closing-reasons.ts";

const LOST_RECORD = "collection-lost-record";
const ROLLBACK = "collection-rollback";
/**
 * Marks that the archive has lost this version of its own signed record. `isSettled`: the record was restored, or an
 * administrator has decided to go on without it.
 */
const LostRecordSchema = Type.Object({ version: Type.Integer(), isSettled: Type.Boolean() });
const isLostRecord = lazyValidator(LostRecordSchema);

/** Why the journal may lack the latest changes. */
export type RollbackCause = "restore" | "promotion";

export class ClosingMarks {
  readonly #edits: Pick<EditService, "write">;
  readonly #lost: CachedEdits;
  readonly #rollbacks: CachedEdits;
  /** Serialises the writes for each collection, because holders respond concurrently and the latest version must win. */
  readonly #locks = new Semaphore();

  /** @param edits - the archive must not have started yet, because a kind of edit cannot be cached later */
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

  /** Why the collection waits for its holders, which may have later rules. `undefined` if it does not wait. */
  rollbackOf(collection: string): RollbackCause | undefined {
    const value = this.#rollbacks.get(collection)?.value;
    return value === "restore" || value === "promotion" ? value : undefined;
  }

  /** @throws {StorageError} */
  async awaitHolders(collections: readonly string[], cause: RollbackCause): Promise<void> {
    // A mark of a restore is never replaced by that of a promotion, because a restore waits for more holders.
    const changed = collections.filter((name) => this.rollbackOf(name) !== "restore");
    if (changed.length > 0) await this.#edits.write(...changed.map((name) => internalEdit(ROLLBACK, name, cause)));
  }

  /** @throws {StorageError} */
  async stopAwaitingHolders(collection: string): Promise<void> {
    if (this.rollbackOf(collection) !== undefined) await this.#edits.write(internalEdit(ROLLBACK, collection, null));
  }

  /** The version of the lost record that the closed collection waits for, if any. */
  awaitedVersion(collection: string): number | undefined {
    const value = this.#lost.get(collection)?.value;
    return value !== undefined && isLostRecord(value) && !value.isSettled ? value.version : undefined;
  }

  /** Whether the loss of this version, or of a later one, was settled. */
  isSettled(collection: string, version: number): boolean {
    const value = this.#lost.get(collection)?.value;
    return isLostRecord(value) && value.isSettled && value.version >= version;
  }

  /**
   * Closes the collection until this version of its record is back. Does nothing if this version or a later one is marked
   * already.
   *
   * @throws {StorageError}
   */
  async awaitRecord(collection: string, version: number): Promise<void> {
    using _held = await this.#locks.acquire(collection);
    const value = this.#lost.get(collection)?.value;
    if (isLostRecord(value) && value.version >= version) return;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: false }));
  }

  /** Ends the wait for a lost record, unless the awaited version is later than `upTo`. @throws {StorageError} */
  async settle(collection: string, upTo = Number.POSITIVE_INFINITY): Promise<void> {
    using _held = await this.#locks.acquire(collection);
    const version = this.awaitedVersion(collection);
    if (version === undefined || version > upTo) return;
    await this.#edits.write(internalEdit(LOST_RECORD, collection, { version, isSettled: true }));
  }
}
