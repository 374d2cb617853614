/**
 * Stores marks in the journal that close a collection of this archive because its latest rules may be lost, as after a restore
 * from a backup. The marks are separate from the collection's settings, so they also work for collections that a configuration
 * file or the operator declares.
 */
import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { type CachedEdits, type EditService, internalEdit } from "../edits/edits.ts";
import type { ClosingReason } from "./closing-reasons.ts";

const LOST_RECORD = "collection-lost-record";
const ROLLBACK = "collection-rollback";
/** A kind of its own, because earlier releases would open a collection whose rollback has a cause that they do not know. */
const FAILOVER = "collection-failover";
/**
 * The mark for a collection whose latest collection record this archive has signed but no longer has, as after a restore.
 * `version` is that of the lost record. The collection is closed until `isSettled` is set, which happens when the record is
 * back, or an administrator has decided to go on without it.
 */
const LostRecordSchema = Type.Object({ version: Type.Integer(), isSettled: Type.Boolean() });
const isLostRecord = lazyValidator(LostRecordSchema);

const FailoverSchema = Type.Object({
  /** The holders that have not responded since the promotion. The list stays when the collection opens. */
  unanswered: Type.Array(Type.String()),
  /** The wait ends once they were asked, even if none responds. */
  isBrief: Type.Boolean(),
});
type Failover = Static<typeof FailoverSchema>;
const isFailover = lazyValidator(FailoverSchema);

/** Why the journal may lack the latest changes. */
export type RollbackCause = "restore" | "promotion";

export class ClosingMarks {
  readonly #edits: Pick<EditService, "write">;
  readonly #lost: CachedEdits;
  readonly #rollbacks: CachedEdits;
  readonly #failovers: CachedEdits;
  /** Kept until a mark changes, because requests need it. */
  #opening: readonly string[] | undefined;
  /**
   * Lets only one update of a collection's marks run at a time. Several holders may report at once which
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
    this.#failovers = edits.cached(FAILOVER);
    this.onChange(() => {
      this.#opening = undefined;
    });
  }

  onChange(listener: () => void): void {
    this.#lost.onChange(listener);
    this.#rollbacks.onChange(listener);
    this.#failovers.onChange(listener);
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

  /** Closes collections until all their holders have responded. @throws {StorageError} */
  async awaitAfterRestore(collections: readonly string[]): Promise<void> {
    const changed = collections.filter((name) => this.rollbackOf(name) !== "restore");
    if (changed.length > 0) await this.#edits.write(...changed.map((name) => internalEdit(ROLLBACK, name, "restore")));
  }

  /**
   * Closes collections after a promotion that may have lost changes.
   *
   * @param holders - by collection
   * @param isBrief - whether they open once their holders were asked. A collection that already waits for longer goes on with that.
   * @throws {StorageError}
   */
  async awaitAfterPromotion(holders: ReadonlyMap<string, readonly string[]>, isBrief: boolean): Promise<void> {
    const edits = [...holders].flatMap(([name, unanswered]) => {
      const cause = this.rollbackOf(name);
      if (cause === "restore") return [];
      const failover = { unanswered, isBrief: isBrief && (cause === undefined || this.waitsBriefly(name)) };
      return [internalEdit(FAILOVER, name, failover), internalEdit(ROLLBACK, name, "promotion")];
    });
    if (edits.length > 0) await this.#edits.write(...edits);
  }

  /** @throws {StorageError} */
  async stopAwaitingHolders(collection: string): Promise<void> {
    if (this.rollbackOf(collection) !== undefined) await this.#edits.write(internalEdit(ROLLBACK, collection, null));
    await this.requireResponse(collection);
  }

  /** Whether the wait for the holders ends once they were asked, even if none responds. */
  waitsBriefly(collection: string): boolean {
    return this.rollbackOf(collection) === "promotion" && this.#failoverOf(collection)?.isBrief === true;
  }

  /** The collections that are closed only by such a wait. */
  opening(): readonly string[] {
    this.#opening ??= this.#failovers
      .all()
      .flatMap(({ key }) => (this.waitsBriefly(key) && this.awaitedVersion(key) === undefined ? key : []));
    return this.#opening;
  }

  /** The collection no longer opens without the response of a holder. @throws {StorageError} */
  requireResponse(collection: string): Promise<void> {
    return this.#changeFailover(collection, (failover) => ({ ...failover, isBrief: false }));
  }

  /** The holders that have not responded since the last promotion that may have lost changes. */
  unanswered(collection: string): readonly string[] {
    return this.#failoverOf(collection)?.unanswered ?? [];
  }

  /** @throws {StorageError} */
  noteAnswer(collection: string, hasAnswered: (holder: string) => boolean): Promise<void> {
    return this.#changeFailover(collection, (failover) => ({
      ...failover,
      unanswered: failover.unanswered.filter((holder) => !hasAnswered(holder)),
    }));
  }

  #failoverOf(collection: string): Failover | undefined {
    const value = this.#failovers.get(collection)?.value;
    return value !== undefined && isFailover(value) ? value : undefined;
  }

  async #changeFailover(collection: string, change: (failover: Failover) => Failover): Promise<void> {
    using _held = await this.#locks.acquire(collection);
    const before = this.#failoverOf(collection);
    const after = before && change(before);
    if (!isDeepStrictEqual(before, after)) await this.#edits.write(internalEdit(FAILOVER, collection, after));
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
