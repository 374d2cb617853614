/**
 * Tags that people gave to pages and files. A tag such as `author: Jane Smith` is a field with a value, and is found by either. A page is an
 * address: all its captures have the same tags.
 */

import { createHash } from "node:crypto";
import Type, { type Static } from "typebox";
import { namesOfTag } from "../../model/collections/tag-names.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { surt } from "../captures/surt.ts";
import type { CachedEdits, Edit, EditService, NewEdit } from "./edits.ts";

const StoredSchema = Type.Object({
  /** The address of a page, or the hash of a file. */
  url: Type.Optional(Type.String()),
  file: Type.Optional(Type.String()),
  tags: Type.Array(Type.String()),
});

export interface Tagged extends Static<typeof StoredSchema> {
  readonly collection: string;
}

/** A page by its address, or a file by its hash. */
export type TagSubject = { readonly url: string } | { readonly file: string };

export const TAGS = "tags";
const isStored = lazyValidator(StoredSchema);

export class Tags {
  readonly #edits: Pick<EditService, "write">;
  readonly #kept: CachedEdits;

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#kept = edits.cached(TAGS);
  }

  of(collection: string, subject: TagSubject): readonly string[] {
    const edit = this.#kept.get(keyOf(collection, subject));
    return edit === undefined ? [] : taggedIn(edit).flatMap(({ tags }) => tags);
  }

  /** Replaces the tags. @throws {StorageError} */
  async set(collection: string, subject: TagSubject, tags: readonly string[], author: string): Promise<void> {
    await this.#edits.write(tagsEdit(collection, subject, tags, author));
  }

  /** @throws {StorageError} */
  async removeAll(collection: string): Promise<void> {
    const own = this.#kept.all().filter(({ key }) => key.startsWith(`${collection}/`));
    await Promise.all(
      own.map(({ key }) => this.#edits.write({ kind: TAGS, key, value: null, collection, author: "" })),
    );
  }

  /** What has a tag, or a field of this name. Letter case makes no difference. */
  having(collections: readonly string[], tag: string): readonly Tagged[] {
    const wanted = cleanTag(tag).toLowerCase();
    return this.all(collections).filter(({ tags }) => tags.flatMap(namesOfTag).includes(wanted));
  }

  /** Keys of the pages that have a tag. */
  keysOf(collections: readonly string[], tag: string): readonly string[] {
    return this.having(collections, tag).flatMap(({ url }) => (url === undefined ? [] : [surt(url)]));
  }

  /** Everything that has tags, also pages that the collections do not show. */
  all(collections: readonly string[]): readonly Tagged[] {
    const names = new Set(collections);
    return this.#kept
      .all()
      .flatMap(taggedIn)
      .filter(({ collection }) => names.has(collection));
  }
}

/** With single spaces, and `name: value` for fields. */
export function cleanTag(text: string): string {
  return text
    .trim()
    .replace(/\s+/g, " ")
    .replace(/^([^:]*[^:\s]) ?: ?(?=\S)/, "$1: ");
}

export function tagsEdit(collection: string, subject: TagSubject, tags: readonly string[], author: string): NewEdit {
  const value = tags.length === 0 ? null : { ...subject, tags: tags.map(cleanTag) };
  return { kind: TAGS, key: keyOf(collection, subject), value, collection, author };
}

/** Addresses may be longer than a key. */
function keyOf(collection: string, subject: TagSubject): string {
  const id = "file" in subject ? subject.file : createHash("sha256").update(surt(subject.url)).digest("hex");
  return `${collection}/${"file" in subject ? "file" : "page"}/${id}`;
}

export function taggedIn({ key, value }: Edit): readonly Tagged[] {
  const [collection = ""] = key.split("/");
  return isStored(value) ? [{ ...value, collection }] : [];
}
