/**
 * Stores signed documents in the journal. A document can exceed a line, so its text is split into chunks that are named by
 * their hashes, and an index lists them. Keys are `OWNER/NAME` for the index, and below it the chunks and blocks.
 */
import { hash } from "node:crypto";
import Type from "typebox";
import type { CachedEdits, Edit, EditService, NewEdit } from "../../archive/edits/edits.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";

/** In place of this archive's node id, which can change. */
export const SELF = "self";

const PARTS_PER_PAGE = 20;

export const documentEdit = (kind: string, key: string, value: unknown): NewEdit => ({
  ...{ kind, key, value },
  ...{ collection: "", author: "" },
});

/** The blocks of one kind of document. They are not kept in memory, and have no effect until a document names them. */
export class DocumentParts {
  readonly #edits: Pick<EditService, "write" | "get" | "list">;
  readonly #kind: string;

  constructor(edits: Pick<EditService, "write" | "get" | "list">, kind: string) {
    this.#edits = edits;
    this.#kind = kind;
  }

  async get(key: string, name: string, signal: AbortSignal): Promise<unknown> {
    return (await this.#edits.get(this.#kind, `${key}/${name}`, signal))?.value;
  }

  /** @param parts - values after their names */
  editsOf(key: string, parts: readonly (readonly [string, unknown])[]): readonly NewEdit[] {
    return parts.map(([name, value]) => documentEdit(this.#kind, `${key}/${name}`, value));
  }

  /** In one write. */
  async save(key: string, parts: readonly (readonly [string, unknown])[]): Promise<void> {
    if (parts.length > 0) await this.#edits.write(...this.editsOf(key, parts));
  }

  async delete(key: string, names: readonly string[]): Promise<void> {
    const removals = names.map((name) => [name, null] as const);
    for (let at = 0; at < removals.length; at += 500) await this.save(key, removals.slice(at, at + 500));
  }

  async deleteAll(key: string): Promise<void> {
    for (;;) {
      const page = await this.#edits.list({ kind: this.#kind, prefix: `${key}/`, limit: PARTS_PER_PAGE });
      if (page.length === 0) return;
      await this.#edits.write(...page.map((part) => documentEdit(this.#kind, part.key, null)));
    }
  }
}

/** How one kind of document is written. `Held` is what is kept of it in memory. */
export interface DocumentFormat<Kept, Held> {
  readonly kind: string;
  readonly chunkChars?: number;
  /** @param split - adds the chunks of a value, and returns their names @returns the index */
  readonly write: (kept: Kept, split: (value: unknown) => readonly string[]) => object;
  readonly chunksIn: (index: unknown) => readonly string[];
  /** @returns `undefined` if this version cannot read it; `before` if it has not changed */
  readonly read: (
    stored: { readonly key: string; readonly index: unknown; readonly join: (names: readonly string[]) => unknown },
    before: Held | undefined,
  ) => Held | undefined;
}

const isWholeIndex = lazyValidator(Type.Object({ chunks: Type.Array(Type.String()) }));

/** For a document whose text is split as a whole. */
export function wholeFormat<Kept>(kind: string, isKept: (value: unknown) => value is Kept): DocumentFormat<Kept, Kept> {
  return {
    kind,
    write: (kept, split) => ({ chunks: split(kept) }),
    chunksIn: (index) => (isWholeIndex(index) ? index.chunks : []),
    read: ({ index, join }) => {
      const kept = isWholeIndex(index) ? join(index.chunks) : undefined;
      return isKept(kept) ? kept : undefined;
    },
  };
}

/** @returns the index of a document, and its chunks by name */
export function splitDocument<Kept>(
  { write, chunkChars = 60_000 }: Pick<DocumentFormat<Kept, unknown>, "write" | "chunkChars">,
  kept: Kept,
): { readonly index: object; readonly chunks: ReadonlyMap<string, string> } {
  const chunks = new Map<string, string>();
  const index = write(kept, (value) => {
    const text = JSON.stringify(value);
    return Array.from({ length: Math.ceil(text.length / chunkChars) }, (_, at) => {
      const chunk = text.slice(at * chunkChars, (at + 1) * chunkChars);
      const name = hash("sha256", JSON.stringify(chunk));
      chunks.set(name, chunk);
      return name;
    });
  });
  return { index, chunks };
}

/** @returns `undefined` if a chunk is missing, or this version cannot read the document */
export function joinDocument<Held>(
  { chunksIn, read }: Pick<DocumentFormat<never, Held>, "chunksIn" | "read">,
  { key, value: index }: Pick<Edit, "key" | "value">,
  chunkOf: (name: string) => unknown,
  before?: Held,
): Held | undefined {
  if (!chunksIn(index).every((name) => typeof chunkOf(name) === "string")) return undefined;
  return read({ key, index, join: (names): unknown => JSON.parse(names.map(chunkOf).join("") || "null") }, before);
}

/** The documents of one kind in memory, by key. */
export class HeldDocuments<Held> {
  readonly #held = new Map<string, Held>();
  readonly #listeners = new Set<() => void>();

  get all(): ReadonlyMap<string, Held> {
    return this.#held;
  }

  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  /** Calls the listeners once. @param changes - `undefined` removes a document */
  update(changes: readonly (readonly [string, Held | undefined])[]): void {
    for (const [key, held] of changes) {
      if (held === undefined) this.#held.delete(key);
      else this.#held.set(key, held);
    }
    for (const listener of this.#listeners) listener();
  }
}

/** The documents of a kind that is cached with its chunks, so read replicas have them too. */
export class CachedDocuments<Kept, Held> extends HeldDocuments<Held> {
  readonly #format: DocumentFormat<Kept, Held>;
  readonly #cached: CachedEdits;

  constructor(edits: Pick<EditService, "cached">, format: DocumentFormat<Kept, Held>) {
    super();
    this.#format = format;
    this.#cached = edits.cached(format.kind);
    this.#cached.onChange((changed) => this.#apply(changed));
    this.#apply(this.#cached.all());
  }

  /** Only chunks that have changed are written. @param kept - `undefined` removes the document */
  editsOf(key: string, kept: Kept | undefined): readonly NewEdit[] {
    const { kind, chunksIn } = this.#format;
    const { index, chunks } =
      kept === undefined ? { index: null, chunks: new Map<string, string>() } : splitDocument(this.#format, kept);
    const added = [...chunks].filter(([name]) => this.#cached.get(`${key}/${name}`) === undefined);
    const unused = [...new Set(chunksIn(this.#cached.get(key)?.value))].filter((name) => !chunks.has(name));
    return [
      ...added.map(([name, chunk]) => documentEdit(kind, `${key}/${name}`, chunk)),
      documentEdit(kind, key, index),
      ...unused.map((name) => documentEdit(kind, `${key}/${name}`, null)),
    ];
  }

  #apply(changed: readonly Edit[]): void {
    const stored = (key: string) => this.#cached.get(key)?.value;
    const read = (key: string) =>
      joinDocument(this.#format, { key, value: stored(key) }, (name) => stored(`${key}/${name}`), this.all.get(key));
    const keys = new Set(changed.map((one) => one.key.split("/", 2).join("/")));
    this.update(Array.from(keys, (key) => [key, read(key)]));
  }
}
