/** Keeps the list of this archive's copies up to date: follows the catalog, damage, and verifications. */
import { pauseAfterListMs } from "../../archive/integrity/damaged-files.ts";
import { formatCursor, parseCursor } from "../../protocol/sync-messages.ts";
import type { MappedCollection } from "./mapped-collection.ts";
import type { CopyMapParts } from "./parts.ts";
import { VALID_MS } from "./plan.ts";
import type { ChangedLists, OwnChange } from "./store/calls.ts";
import type { StoreCall } from "./store/store.ts";

const PAGE = 2_000;
const EXPIRY_MS = 60_000;
/** Freed copies that are checked at a time for a withdrawal by an earlier release, which the catalog's changes lack. */
const RECHECKED = 100;
const RECHECK_MS = 2_000;

export interface OwnCopiesParts extends CopyMapParts {
  readonly call: StoreCall;
  readonly mapped: ReadonlyMap<string, MappedCollection>;
  /** Returns and forgets the files that were verified since the last call, with their times. */
  readonly takeVerified: () => ReadonlyMap<string, number>;
  readonly signal: AbortSignal;
}

export class OwnCopies {
  readonly #parts: OwnCopiesParts;
  /** The catalog's next change, as of the last time that a collection had caught up with it. */
  readonly #caughtUp = new WeakMap<MappedCollection, Promise<void>>();
  readonly #rechecks = new WeakMap<MappedCollection, { after: number; dueMs: number; seen?: Promise<void> }>();
  #damaged: ReadonlySet<string> | undefined;
  #expiryDueMs = 0;
  /** Spares the store a call while nothing can have expired. Each change of the lists resets it. */
  #oldestVerifiedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: OwnCopiesParts) {
    this.#parts = parts;
  }

  /**
   * Applies what has changed, but only one page for each collection. Calls must not overlap.
   *
   * @returns when to call it again even if nothing changes, in milliseconds
   */
  async step(): Promise<number> {
    const { call, stored, mapped, takeVerified } = this.#parts;
    const { snapshot } = stored.damaged;
    if (snapshot !== this.#damaged) this.#note(await call("setDamaged", { ...this.#validity, hashes: [...snapshot] }));
    this.#damaged = snapshot;
    let hasMore = await this.#expire();
    for (const collection of mapped.values()) {
      if (await this.#followCatalog(collection)) hasMore = true;
      else await this.#recheckFreed(collection);
    }
    // Kept until then, because the store ignores files that it does not know yet.
    const verifiedMs = [...mapped.values()].every(({ isReady }) => isReady) ? takeVerified() : new Map();
    if (verifiedMs.size > 0) this.#note(await call("setVerified", { ...this.#validity, verifiedMs }));
    return hasMore ? 0 : this.#restMs();
  }

  #restMs(): number {
    const { mapped, holdings, monotonicMs } = this.#parts;
    const expiryMs = Math.max(
      this.#expiryDueMs - monotonicMs(),
      this.#oldestVerifiedMs - this.#validity.validSinceMs + 1,
    );
    const rechecks = [...mapped.values()].flatMap((collection) => this.#rechecks.get(collection) ?? []);
    const isRechecking = rechecks.some(({ after, seen }) => after > 0 || seen !== holdings.nextChange());
    // The snapshot of a long list lags behind.
    const lagMs = pauseAfterListMs(this.#damaged?.size ?? 0) || Number.POSITIVE_INFINITY;
    return Math.min(expiryMs, lagMs, isRechecking ? RECHECK_MS : Number.POSITIVE_INFINITY);
  }

  get #validity(): { readonly validSinceMs: number } {
    return { validSinceMs: this.#parts.nowMs() - VALID_MS };
  }

  async #expire(): Promise<boolean> {
    const { call, monotonicMs } = this.#parts;
    if (monotonicMs() < this.#expiryDueMs || this.#validity.validSinceMs <= this.#oldestVerifiedMs) return false;
    const changed = await call("expire", this.#validity);
    this.#note(changed);
    if (changed.size > 0) return true;
    this.#expiryDueMs = monotonicMs() + EXPIRY_MS;
    this.#oldestVerifiedMs = await call("oldestVerification", undefined);
    return false;
  }

  async #followCatalog(collection: MappedCollection): Promise<boolean> {
    const { holdings, signal } = this.#parts;
    const { name, call } = collection;
    const nextChange = holdings.nextChange();
    if (this.#caughtUp.get(collection) === nextChange) return false;
    const since = parseCursor(collection.cursor ?? "");
    if (since === undefined && (await call("reset", { collection: name }))) return true;
    const query = { after: since?.seq ?? 0, epoch: since?.epoch, limit: PAGE, withDamaged: true };
    const page = await holdings.changes(name, query, signal);
    if (page.blobs === undefined) {
      collection.cursor = undefined;
      collection.isReady = false;
      collection.enqueue();
      return true;
    }
    const held = page.blobs.map(
      ({ hash, size, receivedAt }): OwnChange => ({
        hash,
        size,
        state: "held",
        receivedMs: Date.parse(receivedAt) || 0,
      }),
    );
    // The catalog lists only files that it holds now, so these come after any withdrawal of the same file.
    const changes = collection.index === undefined ? [...(await this.#removed(name, page.withdrawn)), ...held] : [];
    const cursor = formatCursor({ epoch: page.epoch, seq: page.next });
    if (cursor !== collection.cursor)
      this.#note(await call("applyOwn", { ...this.#validity, collection: name, changes, cursor }), name);
    collection.cursor = cursor;
    if (page.more) return true;
    if (!collection.isReady) collection.enqueue();
    collection.isReady = this.#expiryDueMs > 0;
    if (collection.isReady) this.#caughtUp.set(collection, nextChange);
    return false;
  }

  async #removed(collection: string, files: readonly { readonly hash: string }[]): Promise<readonly OwnChange[]> {
    if (files.length === 0) return [];
    const hashes = files.map(({ hash }) => hash);
    const freed = await this.#parts.history.freedOf(collection, hashes);
    return hashes.map((hash) => ({ hash, size: 0, state: freed.has(hash) ? "gone" : "withdrawn" }));
  }

  /** Makes one slow pass over the freed copies after each change of the journal. */
  async #recheckFreed(collection: MappedCollection): Promise<void> {
    const { holdings, monotonicMs, signal } = this.#parts;
    const { name, call } = collection;
    const { after, dueMs, seen } = this.#rechecks.get(collection) ?? { after: 0, dueMs: 0 };
    const nextChange = holdings.nextChange();
    if (monotonicMs() < dueMs || (after === 0 && seen === nextChange)) return;
    const { files, next = 0 } = await call("ownFiles", { collection: name, isGone: true, after, limit: RECHECKED });
    const passOf = after === 0 ? nextChange : seen;
    this.#rechecks.set(collection, { after: next, dueMs: monotonicMs() + RECHECK_MS, ...(passOf && { seen: passOf }) });
    if (files.length === 0) return;
    const removed = await holdings.withdrawnOf(
      name,
      files.map(({ hash }) => hash),
      signal,
    );
    const changes = await this.#removed(
      name,
      files.filter(({ hash }) => removed.has(hash)),
    );
    if (changes.some(({ state }) => state === "withdrawn"))
      this.#note(await call("applyOwn", { ...this.#validity, collection: name, changes }));
  }

  /** @param rewritten - a collection whose counts may have changed even if its list has not */
  #note(changed: ChangedLists, rewritten?: string): void {
    if (changed.size > 0) this.#oldestVerifiedMs = Number.NEGATIVE_INFINITY;
    for (const [name, collection] of this.#parts.mapped) {
      const end = changed.get(name) ?? collection.end;
      if (end !== collection.end || name === rewritten) collection.noteStored();
      if (changed.has(name) || name === rewritten) collection.noteOwnChange(end);
    }
  }
}
