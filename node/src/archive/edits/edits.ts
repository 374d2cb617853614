/**
 * Values that people set with pages and commands: descriptions of collections, access tokens, the log of changes. They are lines of the
 * journal, so read replicas, backups and `archive-node rebuild` have them, and a later value of the same kind and key replaces them.
 *
 * To use it, choose a name for the `kind`, in singular and with hyphens, and check values when you read them: other versions may have
 * written them.
 *
 *     const notes = edits.kept("note");                                      // while the node is composed
 *     notes.get("web")?.value                                                // at any time, without waiting
 *     await edits.write({ kind: "note", key: "web", value: { text }, collection: "web", author });
 *     await edits.write({ kind: "note", key: "web", value: null, collection: "web", author });   // deletes it
 *
 * Only the primary writes. A read replica sends it every request that is not a GET; pages that must show a change at once are named in
 * `OF_PRIMARY` (`web/requests/primary-forwarding.ts`). Everything else reaches the replicas within a moment.
 */
import type { EditsInput } from "../catalog/calls.ts";
import type { Edit } from "../catalog/journal.ts";
import { EditError } from "../errors.ts";

export type { Edit, EditsInput };

export interface NewEdit extends Omit<Edit, "editedAt"> {
  /** RFC 3339; absent: now. */
  readonly editedAt?: string;
}

/** The current values of a kind, in memory. */
export interface CachedEdits {
  get(key: string): Edit | undefined;
  all(): readonly Edit[];
  /** Called after any of them changed, also on read replicas, and once when the archive has started. */
  onChange(listener: () => void): void;
}

export interface EditService {
  /**
   * Stores all or none. Durable when it resolves. Throws `EditError` when a key has more than 1,024 characters or a line more than 256 KiB,
   * and `StorageError`.
   */
  write(...edits: readonly NewEdit[]): Promise<void>;
  get(kind: string, key: string, signal?: AbortSignal): Promise<Edit | undefined>;
  /** A page of a kind, by key. `after` is the last key of the page before. */
  list(input: EditsInput, signal?: AbortSignal): Promise<readonly Edit[]>;
  /** For kinds with at most some thousand small values. To be called before the archive starts. */
  kept(kind: string): CachedEdits;
}

const LIMITS = { keyChars: 1_024, lineBytes: 256 * 1024 } as const;
const LOADED_AT_ONCE = 1_000;

export interface EditsParts {
  /** Durable when it resolves. */
  readonly store: (edits: readonly Edit[]) => Promise<void>;
  readonly get: EditService["get"];
  readonly list: EditService["list"];
  readonly isReplica: boolean;
  readonly now: () => Date;
}

interface Waiting extends PromiseWithResolvers<void> {
  readonly edits: readonly Edit[];
}

export class Edits implements EditService {
  readonly #parts: EditsParts;
  readonly #kept = new Map<string, Kept>();
  #waiting: readonly Waiting[] = [];
  #isWriting = false;
  #isStarted = false;

  constructor(parts: EditsParts) {
    this.#parts = parts;
  }

  get(...query: Parameters<EditService["get"]>): Promise<Edit | undefined> {
    return this.#parts.get(...query);
  }

  list(...query: Parameters<EditService["list"]>): Promise<readonly Edit[]> {
    return this.#parts.list(...query);
  }

  kept(kind: string): CachedEdits {
    const known = this.#kept.get(kind);
    if (known !== undefined) return known;
    if (this.#isStarted) throw new Error(`cannot cache values of the kind ${kind} after the archive has started`);
    const kept = new Kept();
    this.#kept.set(kind, kept);
    return kept;
  }

  /** Reads the kept kinds. Comes after what a crash left in the journal was taken into the catalog. */
  async start(signal: AbortSignal): Promise<void> {
    this.#isStarted = true;
    for (const [kind, kept] of this.#kept) {
      const found: Edit[] = [];
      for (let after: string | undefined; ; after = found.at(-1)?.key) {
        const page = await this.#parts.list({ kind, after, limit: LOADED_AT_ONCE }, signal);
        found.push(...page);
        if (page.length < LOADED_AT_ONCE) break;
      }
      kept.take(found);
    }
  }

  /** Those that a read replica took from the primary are told here, too. */
  taken(edits: readonly Edit[]): void {
    for (const [kind, kept] of this.#kept) {
      const own = edits.filter((edit) => edit.kind === kind);
      if (own.length > 0) kept.take(own);
    }
  }

  async write(...edits: readonly NewEdit[]): Promise<void> {
    if (this.#parts.isReplica) throw new Error("a read replica cannot store values: send the request to the primary");
    const dated = edits.map((edit) => ({ ...edit, editedAt: edit.editedAt ?? this.#parts.now().toISOString() }));
    for (const edit of dated) checkSize(edit);
    const waiting = { edits: dated, ...Promise.withResolvers<void>() };
    this.#waiting = [...this.#waiting, waiting];
    if (!this.#isWriting) void this.#writeAll();
    return waiting.promise;
  }

  /** Those that come while others are written are written together. */
  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    while (this.#waiting.length > 0) {
      const group = this.#waiting;
      this.#waiting = [];
      const edits = group.flatMap((one) => one.edits);
      try {
        await this.#parts.store(edits);
        this.taken(edits);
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

class Kept implements CachedEdits {
  readonly #values = new Map<string, Edit>();
  readonly #listeners: (() => void)[] = [];

  get(key: string): Edit | undefined {
    return this.#values.get(key);
  }

  all(): readonly Edit[] {
    return [...this.#values.values()];
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  take(edits: readonly Edit[]): void {
    for (const edit of edits) {
      if (edit.value === null) this.#values.delete(edit.key);
      else this.#values.set(edit.key, edit);
    }
    for (const listener of this.#listeners) listener();
  }
}
