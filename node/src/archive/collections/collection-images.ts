/**
 * Stores the images of collections in the journal, so that read replicas, backups and a rebuild have them. An image is split into chunks
 * because journal lines are limited in size. Only its hash and type are kept in memory.
 */

import { createHash } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { withoutMetadata } from "../../contract/collections/image-metadata.ts";
import { IMAGE_LIMITS, IMAGE_TYPES, type ImageType } from "../../contract/collections/raster-image.ts";
import type { CachedEdits, EditService, NewEdit } from "../edits/edits.ts";

export interface CollectionImage {
  readonly type: ImageType;
  readonly bytes: Buffer;
}

export const COLLECTION_IMAGE = "collection-image";
export const IMAGE_CHUNK = "collection-image-chunk";
/** Fits into a journal line as base64. */
const CHUNK_BYTES = 128 * 1024;

const StoredImage = Type.Object({
  type: Type.Enum([...IMAGE_TYPES]),
  hash: Type.String({ pattern: "^[0-9a-f]{64}$" }),
  chunks: Type.Integer({ minimum: 1, maximum: Math.ceil(IMAGE_LIMITS.bytes / CHUNK_BYTES) }),
});

export class CollectionImages {
  readonly #edits: Pick<EditService, "write" | "get">;
  readonly #images: CachedEdits;
  /** By collection: the hash of its image, if that is known to have no metadata. */
  readonly #checked = new Map<string, string>();

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "get" | "cached">) {
    this.#edits = edits;
    this.#images = edits.cached(COLLECTION_IMAGE);
  }

  /** SHA-256; `undefined`: the collection has no image. */
  hashOf(collection: string): string | undefined {
    return this.#stored(collection)?.hash;
  }

  /** @returns `undefined` also while the image is being replaced */
  async read(collection: string, signal: AbortSignal): Promise<CollectionImage | undefined> {
    const stored = this.#stored(collection);
    if (stored === undefined) return undefined;
    const keys = Array.from({ length: stored.chunks }, (_, index) => `${collection}/${index}`);
    const chunks = await Promise.all(keys.map((key) => this.#edits.get(IMAGE_CHUNK, key, signal)));
    const bytes = Buffer.concat(
      chunks.map((chunk) => Buffer.from(typeof chunk?.value === "string" ? chunk.value : "", "base64")),
    );
    return hashOf(bytes) === stored.hash ? { type: stored.type, bytes } : undefined;
  }

  /** @param image - accepted by `checkImage`. @throws {StorageError} */
  async save(collection: string, { type, bytes }: CollectionImage, author: string): Promise<void> {
    const chunks = Array.from({ length: Math.ceil(bytes.length / CHUNK_BYTES) }, (_, index) =>
      bytes.toString("base64", index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES),
    );
    await this.#write(collection, { type, hash: hashOf(bytes), chunks: chunks.length }, chunks, author);
  }

  /** For an image that an earlier release, a backup or a holder has brought. @throws {StorageError} */
  async removeMetadata(collection: string, signal: AbortSignal): Promise<void> {
    const hash = this.hashOf(collection);
    if (hash === undefined || this.#checked.get(collection) === hash) return;
    const image = await this.read(collection, signal);
    if (image === undefined || this.hashOf(collection) !== hash) return;
    const bytes = withoutMetadata(image.type, image.bytes);
    if (!bytes.equals(image.bytes)) await this.save(collection, { ...image, bytes }, "");
    this.#checked.set(collection, hashOf(bytes));
  }

  /** @throws {StorageError} */
  async remove(collection: string, author: string): Promise<void> {
    await this.#write(collection, null, [], author);
  }

  /** Deletes the surplus chunks of the previous image. The chunks come first, so that a replica has them before it links to the image. */
  async #write(
    collection: string,
    value: Static<typeof StoredImage> | null,
    chunks: readonly string[],
    author: string,
  ): Promise<void> {
    const length = Math.max(chunks.length, this.#stored(collection)?.chunks ?? 0);
    const edits = Array.from(
      { length },
      (_, index): NewEdit => ({
        kind: IMAGE_CHUNK,
        key: `${collection}/${index}`,
        value: chunks[index] ?? null,
        collection,
        author,
      }),
    );
    await this.#edits.write(...edits, { kind: COLLECTION_IMAGE, key: collection, value, collection, author });
  }

  #stored(collection: string): Static<typeof StoredImage> | undefined {
    const value = this.#images.get(collection)?.value;
    return Value.Check(StoredImage, value) ? value : undefined;
  }
}

function hashOf(bytes: Buffer): string {
  return createHash("sha256").update(bytes).digest("hex");
}
