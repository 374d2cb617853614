/** Stores collection records with their feeds and images in the journal: those of other owners, and this archive's own. */

import { isDeepStrictEqual } from "node:util";
import type { CollectionImage } from "../../../archive/collections/collection-images.ts";
import { enforcersEdit } from "../../../archive/collections/collection-overrides.ts";
import type { EditService, NewEdit } from "../../../archive/edits/edits.ts";
import { checkImage, IMAGE_LIMITS } from "../../../contract/collections/raster-image.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { type CollectionChange, type FeedBlock, FeedBlockSchema, filesIn } from "../../../protocol/collection-feed.ts";
import type { CollectionRecord, CollectionRef, SignedCollectionRecord } from "../../../protocol/collection-record.ts";
import { CachedDocuments, DocumentParts, SELF } from "../../documents/document-store.ts";
import { RecordError } from "./errors.ts";
import { FeedState } from "./feed-state.ts";
import type { CollectionRecords } from "./interfaces.ts";
import { KnownLineages } from "./known-lineages.ts";
import { type HeldRecord, type KeptRecord, RECORD_FORMAT } from "./record-edits.ts";

/** Blocks and chunks of images, which are not kept in memory. */
const PART = "collection-record-part";
const IMAGE_CHUNK_BYTES = 128 * 1024;
const IMAGE_CHUNKS = Math.ceil(IMAGE_LIMITS.bytes / IMAGE_CHUNK_BYTES);
const PAGE = 500;
const isBlock = lazyValidator(FeedBlockSchema);

export const ownRef = (collection: string): CollectionRef => ({ owner: SELF, collection });

export class RecordStore implements CollectionRecords {
  readonly lineages: KnownLineages;
  readonly #edits: Pick<EditService, "write" | "get" | "list">;
  readonly #records: CachedDocuments<KeptRecord, HeldRecord>;
  readonly #parts: DocumentParts;
  /** Loaded on first use. */
  readonly #feeds = new Map<string, FeedState>();
  readonly #feedLocks = new Semaphore();

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "get" | "list" | "cached">) {
    this.#edits = edits;
    this.#records = new CachedDocuments(edits, RECORD_FORMAT);
    this.lineages = new KnownLineages(edits, (collection) => this.own(collection));
    this.#parts = new DocumentParts(edits, PART);
  }

  readonly get = (ref: CollectionRef): HeldRecord | undefined => this.#records.all.get(keyOf(ref));

  readonly own = (collection: string): CollectionRecord | undefined => this.get(ownRef(collection))?.record;

  /** The records that this archive has signed. */
  allOwn(): readonly HeldRecord[] {
    return [...this.#records.all.values()].filter(({ ref }) => ref.owner === SELF);
  }

  /** The records of other owners. */
  allMirrored(): readonly HeldRecord[] {
    return [...this.#records.all.values()].filter(({ ref }) => ref.owner !== SELF);
  }

  readonly onChange = (listener: () => void): (() => void) => this.#records.onChange(listener);

  readonly changes: CollectionRecords["changes"] = (ref, _record, since, signal) => this.#changes(ref, since, signal);

  readonly hasBlock: CollectionRecords["hasBlock"] = async (ref, hash, signal) =>
    (await this.feed(ref, signal)).positionOf(hash) !== undefined;

  readonly signedFiles: CollectionRecords["signedFiles"] = async (ref, hashes, signal) => {
    const feed = await this.feed(ref, signal);
    return new Set(hashes.filter((hash) => feed.isCurrent(hash)));
  };

  readonly withdrawnFiles: CollectionRecords["withdrawnFiles"] = async (ref, hashes, signal) => {
    const feed = await this.feed(ref, signal);
    return new Set(hashes.filter((hash) => feed.isGone(hash)));
  };

  readonly isUnconfirmed: CollectionRecords["isUnconfirmed"] = async (ref, file, signal) => {
    const blocks = this.get(ref)?.unconfirmed?.blocks;
    return blocks !== undefined && (await this.feed(ref, signal)).isChangedWithin(file, blocks);
  };

  readonly image = async (ref: CollectionRef, signal: AbortSignal): Promise<CollectionImage | undefined> => {
    const bytes = await this.imageBytes(ref, this.get(ref)?.record.image, signal);
    const checked = bytes && checkImage(bytes);
    return bytes && checked && "type" in checked ? { type: checked.type, bytes } : undefined;
  };

  readonly remove = async (ref: CollectionRef): Promise<void> => {
    using _held = await this.#feedLocks.acquire(keyOf(ref));
    await this.#edits.write(...this.#records.editsOf(keyOf(ref), undefined));
    this.#feeds.delete(keyOf(ref));
    await this.#parts.deleteAll(keyOf(ref));
  };

  /** Not checked to be an image. */
  async imageBytes(ref: CollectionRef, image: string | undefined, signal: AbortSignal): Promise<Buffer | undefined> {
    if (image === undefined) return undefined;
    const chunks = await Promise.all(imageParts(image).map((name) => this.#parts.get(keyOf(ref), name, signal)));
    const texts = chunks.filter((chunk) => typeof chunk === "string");
    return texts.length === 0 ? undefined : Buffer.concat(texts.map((text) => Buffer.from(text, "base64")));
  }

  async saveImage(ref: CollectionRef, image: string, bytes: Buffer): Promise<void> {
    const parts = imageParts(image).slice(0, Math.max(1, Math.ceil(bytes.length / IMAGE_CHUNK_BYTES)));
    const chunk = (at: number) => bytes.toString("base64", at * IMAGE_CHUNK_BYTES, (at + 1) * IMAGE_CHUNK_BYTES);
    const chunks = parts.map((name, at) => [name, chunk(at)] as const);
    await this.#parts.save(keyOf(ref), chunks);
  }

  async block(ref: CollectionRef, hash: string, signal: AbortSignal): Promise<FeedBlock | undefined> {
    const value = await this.#parts.get(keyOf(ref), hash, signal);
    return isBlock(value) ? value : undefined;
  }

  /** They have no effect until a record names them. */
  async saveBlocks(ref: CollectionRef, blocks: readonly { hash: string; block: FeedBlock }[]): Promise<void> {
    const parts = blocks.map(({ hash, block }) => [hash, block] as const);
    await this.#parts.save(keyOf(ref), parts);
  }

  /** The feed of the stored record. The object may advance to later records. @throws {RecordError} */
  async feed(ref: CollectionRef, signal: AbortSignal): Promise<FeedState> {
    using _held = await this.#feedLocks.acquire(keyOf(ref), signal);
    return await this.#advanced(ref, signal);
  }

  /** Reads the feed of a record that is not stored yet. Its blocks must be. @throws {RecordError} */
  async readFeed(ref: CollectionRef, { feed }: CollectionRecord, signal: AbortSignal): Promise<FeedState> {
    return this.#read(ref, new FeedState(), feed?.head, signal);
  }

  /**
   * Replaces the record, and deletes the blocks and the image that only the previous records needed.
   *
   * @param kept - its blocks and its image are stored
   * @param others - are stored in the same write
   */
  async save(ref: CollectionRef, kept: KeptRecord, signal: AbortSignal, ...others: readonly NewEdit[]): Promise<void> {
    using _held = await this.#feedLocks.acquire(keyOf(ref), signal);
    const before = await this.#advanced(ref, signal).catch(() => new FeedState());
    const { record: { image } = {}, displaced = [] } = this.get(ref) ?? {};
    const own = ref.owner === SELF ? await this.#editsOfOwn(kept.signed.record, signal) : [];
    await this.#edits.write(...others, ...own, ...this.#records.editsOf(keyOf(ref), kept));
    const after = await this.#advanced(ref, signal);
    const released = displaced.filter(({ sig }) => !kept.displaced?.some((one) => one.sig === sig));
    const former = [...(after === before ? [] : before.chain), ...(await this.#blocksOf(ref, released, signal))];
    const needed = new Set(former.length === 0 ? [] : await this.#blocksOf(ref, kept.displaced ?? [], signal));
    const unused = [
      ...new Set(former.filter((hash) => after.positionOf(hash) === undefined && !needed.has(hash))),
      ...(image === undefined || image === kept.signed.record.image || ref.owner === SELF ? [] : imageParts(image)),
    ];
    await this.#parts.delete(keyOf(ref), unused);
  }

  async #blocksOf(ref: CollectionRef, records: readonly SignedCollectionRecord[], signal: AbortSignal) {
    const chains: (readonly string[])[] = [];
    for (const { record } of records)
      chains.push((await this.readFeed(ref, record, signal).catch(() => new FeedState())).chain);
    return chains.flat();
  }

  async *listedFiles(
    ref: CollectionRef,
    since: string | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<readonly string[]> {
    const feed = await this.feed(ref, signal);
    yield* this.filesIn(ref, feed.chain.slice((feed.positionOf(since ?? "") ?? -1) + 1), signal);
  }

  /** The files that these blocks list. */
  async *filesIn(
    ref: CollectionRef,
    blocks: readonly string[],
    signal: AbortSignal,
  ): AsyncGenerator<readonly string[]> {
    for (const hash of blocks) {
      const block = await this.block(ref, hash, signal);
      if (block === undefined) throw new RecordError("RECORD_INVALID", { reason: "a block of its feed is not stored" });
      yield filesIn(block);
    }
  }

  async *#changes(
    ref: CollectionRef,
    since: string | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<readonly CollectionChange[]> {
    const changes = (await this.feed(ref, signal)).changes(since);
    for (let at = 0; at < changes.length; at += PAGE) yield changes.slice(at, at + PAGE);
  }

  /** The access policy reads the enforcers from an edit of their own, and the lineage outlasts the record. */
  async #editsOfOwn(record: CollectionRecord, signal: AbortSignal): Promise<readonly NewEdit[]> {
    const { collection, enforcers } = record;
    const wanted = enforcersEdit(collection, enforcers);
    const stored = await this.#edits.get(wanted.kind, wanted.key, signal);
    const access = isDeepStrictEqual(stored?.value ?? null, wanted.value) ? [] : [wanted];
    return [...access, ...this.lineages.editsFor(collection, record)];
  }

  async #advanced(ref: CollectionRef, signal: AbortSignal): Promise<FeedState> {
    const known = this.#feeds.get(keyOf(ref)) ?? new FeedState();
    const feed = await this.#read(ref, known, this.get(ref)?.record.feed?.head, signal);
    this.#feeds.set(keyOf(ref), feed);
    return feed;
  }

  /** Advances `known` if the chain continues it. Blocks are read twice, so that only one is in memory at a time. */
  async #read(ref: CollectionRef, known: FeedState, head: string | undefined, signal: AbortSignal): Promise<FeedState> {
    const required = async (hash: string): Promise<FeedBlock> => {
      const block = await this.block(ref, hash, signal);
      if (block === undefined) throw new RecordError("RECORD_INVALID", { reason: "a block of its feed is not stored" });
      return block;
    };
    const hashes: string[] = [];
    let hash = head;
    for (; hash !== undefined && hash !== known.head; hash = (await required(hash)).previous) hashes.push(hash);
    const feed = hash === known.head ? known : new FeedState();
    for (const one of hashes.reverse()) feed.append(one, await required(one));
    return feed;
  }
}

const keyOf = ({ owner, collection }: CollectionRef): string => `${owner}/${collection}`;

const imageParts = (image: string): string[] => Array.from({ length: IMAGE_CHUNKS }, (_, at) => `${image}-${at}`);
