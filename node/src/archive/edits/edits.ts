/**
 * Values that users set through web pages and commands: collection descriptions, access tokens, the audit log. They
 * are stored as journal lines, so read replicas, backups and `archive-node rebuild` include them. A later value of the
 * same kind and key replaces an earlier one.
 *
 * To add a `kind`, declare it in `edit-states.ts` with a singular, hyphenated name. Validate values when reading them,
 * because other versions may have written them.
 *
 *     const notes = edits.cached("note"); // before the archive starts
 *     notes.get("web")?.value; // synchronous
 *     await edits.write({ kind: "note", key: "web", value: { text }, collection: "web", author });
 *     await edits.write({ kind: "note", key: "web", value: null, collection: "web", author }); // deletes it
 *
 * Only the primary writes. A read replica forwards every request that is not a GET, and those for pages that must show
 * a change immediately (`web/requests/primary-forwarding.ts`). Other pages show it after a short replication delay.
 */

import type { PresentId } from "../../contract/identity/present-id.ts";
import type { EditsInput } from "../catalog/calls.ts";
import type { Edit } from "../catalog/journal.ts";
import { editKey } from "../catalog/journal-state.ts";
import { EditError } from "../errors.ts";
import { editStateOf } from "./edit-states.ts";
import { IDENTITY_KINDS, presentIdIn } from "./identity-edits.ts";
import { isLater, mergeReturned, PERMITTING_KINDS } from "./merge-edits.ts";

export type { Edit, EditsInput };

export interface NewEdit extends Omit<Edit, "editedAt"> {
  /** RFC 3339; defaults to the current time. */
  readonly editedAt?: string;
}

/** The current values of a kind, in memory. */
export interface CachedEdits {
  get(key: string): Edit | undefined;
  all(): readonly Edit[];
  /** The listener gets each change, also on read replicas, and all values when the archive has started. */
  onChange(listener: (changed: readonly Edit[]) => void): void;
}

export interface EditService {
  /**
   * Stores all edits or none. They are durable when it resolves.
   *
   * @throws {EditError} a key exceeds 1,024 characters, or a line 256 KiB
   * @throws {StorageError}
   */
  write(...edits: readonly NewEdit[]): Promise<void>;
  /**
   * Stores the edits of another history, such as a former primary's, which may be of a newer release. Where this archive
   * has a value too, or has removed it since, the stricter one wins.
   */
  writeReturned(edits: readonly Edit[]): Promise<void>;
  get(kind: string, key: string, signal?: AbortSignal): Promise<Edit | undefined>;
  /** Lists one page of a kind, sorted by key. `after` is the last key of the previous page. */
  list(input: EditsInput, signal?: AbortSignal): Promise<readonly Edit[]>;
  /** Caches a kind in memory: for up to a few thousand small values. Must be called before the archive starts. */
  cached(kind: string): CachedEdits;
  /** Follows the stored key changes of peers, once the archive has started. */
  readonly presentId: PresentId;
}

const LIMITS = { keyChars: 1_024, lineBytes: 256 * 1024 } as const;
const PAGE_SIZE = 1_000;

export interface EditsParts {
  /** Durable when it resolves. */
  readonly store: (edits: readonly Edit[]) => Promise<void>;
  readonly get: EditService["get"];
  readonly list: EditService["list"];
  /** The removals in the journal, by `editKey`, which `get` does not return. Absent without a journal. */
  readonly removals?: (kinds: ReadonlySet<string>) => Promise<ReadonlyMap<string, Edit>>;
  readonly isReplica: boolean;
  readonly now: () => Date;
}

interface Waiting extends PromiseWithResolvers<void> {
  readonly edits: readonly Edit[];
}

export class Edits implements EditService {
  readonly #parts: EditsParts;
  readonly #caches = new Map<string, EditCache>();
  /** The removals of `PERMITTING_KINDS`, by `editKey`: those since the start, and those that the journal had when it was read. */
  readonly #newRemovals = new Map<string, Edit>();
  #storedRemovals: ReadonlyMap<string, Edit> | undefined;
  #waiting: readonly Waiting[] = [];
  #isWriting = false;
  #isStarted = false;

  constructor(parts: EditsParts) {
    this.#parts = parts;
  }

  readonly presentId: PresentId = presentIdIn(({ kind, key }) => this.#caches.get(kind)?.get(key));

  async writeReturned(edits: readonly Edit[]): Promise<void> {
    // First, because they decide which node ids in the others mean the same peer.
    await this.#merge(edits.filter(({ kind }) => IDENTITY_KINDS.has(kind)));
    await this.#merge(edits.filter(({ kind }) => !IDENTITY_KINDS.has(kind)));
  }

  async #merge(edits: readonly Edit[]): Promise<void> {
    const changes: Edit[] = [];
    const mayAllow = edits.some(({ kind, value }) => PERMITTING_KINDS.has(kind) && value !== null);
    if (mayAllow) this.#storedRemovals ??= await this.#parts.removals?.(PERMITTING_KINDS);
    for (const edit of edits) {
      const removal = this.#newRemovals.get(editKey(edit)) ?? this.#storedRemovals?.get(editKey(edit));
      // After an earlier removal, the value was added again on purpose.
      const removedSince = removal !== undefined && isLater(removal, edit) ? removal : undefined;
      const merged = mergeReturned((await this.get(edit.kind, edit.key)) ?? removedSince, edit, this.presentId);
      if (merged !== undefined) changes.push(merged);
    }
    if (changes.length > 0) await this.#enqueue(changes);
  }

  get(...query: Parameters<EditService["get"]>): Promise<Edit | undefined> {
    return this.#parts.get(...query);
  }

  list(...query: Parameters<EditService["list"]>): Promise<readonly Edit[]> {
    return this.#parts.list(...query);
  }

  cached(kind: string): CachedEdits {
    const known = this.#caches.get(kind);
    if (known !== undefined) return known;
    if (this.#isStarted) throw new Error(`cannot cache values of the kind ${kind} after the archive has started`);
    const cache = new EditCache();
    this.#caches.set(kind, cache);
    return cache;
  }

  /** Loads the cached kinds. Runs after crash recovery has applied the journal to the catalog. */
  async start(signal: AbortSignal): Promise<void> {
    for (const kind of IDENTITY_KINDS) this.cached(kind);
    this.#isStarted = true;
    for (const [kind, cache] of this.#caches) {
      const found: Edit[] = [];
      for (let after: string | undefined; ; after = found.at(-1)?.key) {
        const page = await this.#parts.list({ kind, after, limit: PAGE_SIZE }, signal);
        found.push(...page);
        if (page.length < PAGE_SIZE) break;
      }
      cache.apply(found);
    }
  }

  /** Applies stored edits to the caches, including those that a read replica copied from the primary. */
  updateCaches(edits: readonly Edit[]): void {
    for (const edit of edits) {
      if (edit.value === null && PERMITTING_KINDS.has(edit.kind)) this.#newRemovals.set(editKey(edit), edit);
    }
    for (const [kind, cache] of this.#caches) {
      const own = edits.filter((edit) => edit.kind === kind);
      if (own.length > 0) cache.apply(own);
    }
  }

  async write(...edits: readonly NewEdit[]): Promise<void> {
    const undeclared = edits.find(({ kind }) => editStateOf(kind) === undefined);
    if (undeclared !== undefined) throw new Error(`declare the kind ${undeclared.kind} in edit-states.ts`);
    await this.#enqueue(edits);
  }

  async #enqueue(edits: readonly NewEdit[]): Promise<void> {
    if (this.#parts.isReplica) throw new Error("a read replica cannot store values: send the request to the primary");
    const dated = edits.map((edit) => ({ ...edit, editedAt: edit.editedAt ?? this.#parts.now().toISOString() }));
    for (const edit of dated) checkSize(edit);
    const waiting = { edits: dated, ...Promise.withResolvers<void>() };
    this.#waiting = [...this.#waiting, waiting];
    if (!this.#isWriting) void this.#writeAll();
    return waiting.promise;
  }

  /** Edits that arrive during a write are batched into the next one. */
  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    while (this.#waiting.length > 0) {
      const group = this.#waiting;
      this.#waiting = [];
      const edits = group.flatMap((one) => one.edits);
      try {
        await this.#parts.store(edits);
        this.updateCaches(edits);
        for (const { resolve } of group) resolve();
      } catch (error) {
        for (const { reject } of group) reject(error);
      }
    }
    this.#isWriting = false;
  }
}

function checkSize(edit: Edit): void {
  const { kind, key } = edit;
  const bytes = Buffer.byteLength(JSON.stringify(edit));
  if (key.length > LIMITS.keyChars) throw new EditError("TOO_LARGE", { kind, what: "key", most: LIMITS.keyChars });
  if (bytes > LIMITS.lineBytes) throw new EditError("TOO_LARGE", { kind, what: "value", most: LIMITS.lineBytes });
}

class EditCache implements CachedEdits {
  readonly #values = new Map<string, Edit>();
  readonly #listeners: ((changed: readonly Edit[]) => void)[] = [];

  get(key: string): Edit | undefined {
    return this.#values.get(key);
  }

  all(): readonly Edit[] {
    return [...this.#values.values()];
  }

  onChange(listener: (changed: readonly Edit[]) => void): void {
    this.#listeners.push(listener);
  }

  apply(edits: readonly Edit[]): void {
    for (const edit of edits) {
      if (edit.value === null) this.#values.delete(edit.key);
      else this.#values.set(edit.key, edit);
    }
    for (const listener of this.#listeners) listener(edits);
  }
}

/** An edit that the node makes by itself, and that belongs to no collection. @param value - `null` removes the key */
export function internalEdit(kind: string, key: string, value: unknown): NewEdit {
  return { kind, key, value, collection: "", author: "" };
}
