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
/** `isSettled`: the record was restored, or an administrator has decided to go on without it. */
const LostRecordSchema = Type.Object({ version: Type.Integer(), isSettled: Type.Boolean() });
const isLostRecord = lazyValidator(LostRecordSchema);

/** Why the journal may lack the latest changes. */
export type RollbackCause = "restore" | "promotion";

export class ClosingMarks {
  readonly #edits: Pick<EditService, "write">;
  readonly #lost: CachedEdits;
  readonly #rollbacks: CachedEdits;
  /** Holders respond concurrently, and the latest version must win. */
  readonly #locks = new Semaphore();

  /** @param edits - of an archive that has not started */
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
}
