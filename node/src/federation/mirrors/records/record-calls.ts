/** The requests for offers, records, feeds and images. Every response is checked before it is used. */

import { hash } from "node:crypto";
import Value from "typebox/value";
import { IMAGE_LIMITS } from "../../../contract/collections/raster-image.ts";
import { readUpTo } from "../../../platform/outgoing/read-body.ts";
import { blockHash, FEED_LIMITS, type FeedBlock } from "../../../protocol/collection-feed.ts";
import {
  ChangesSchema,
  COLLECTION_RECORDS,
  type CollectionOffer,
  OffersSchema,
  type RecordQuery,
  type RecordResponse,
  RecordResponseSchema,
} from "../../../protocol/collection-messages.ts";
import {
  type CollectionRecord,
  type CollectionRef,
  holderProof,
  noticeFlaw,
  RECORD_BYTES,
  recordFlaw,
  type SignedNotice,
  SignedNoticeSchema,
} from "../../../protocol/collection-record.ts";
import { documentCalls, type GetDocument, limited, pathOf, routeOf } from "../../documents/document-calls.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import type { PeerLinks } from "../../peers/peer-links.ts";
import { RecordError } from "./errors.ts";
import type { RecordStore } from "./record-store.ts";

/** Room for JSON that is not in its canonical form. */
const RESPONSE_BYTES = 2 * RECORD_BYTES;
const OFFERS = routeOf(COLLECTION_RECORDS.offersPath, OffersSchema, RESPONSE_BYTES);
const RECORD = routeOf(COLLECTION_RECORDS.recordPath, RecordResponseSchema, RESPONSE_BYTES);
const CHANGES = routeOf(COLLECTION_RECORDS.changesPath, ChangesSchema, RESPONSE_BYTES);

export const invalid = (reason: string) => new RecordError("RECORD_INVALID", { reason });

export class RecordCalls {
  readonly #calls: PeerCalls;
  readonly #store: RecordStore;
  readonly #get: GetDocument;

  constructor(calls: PeerCalls, store: RecordStore) {
    this.#calls = calls;
    this.#store = store;
    this.#get = documentCalls(calls, (reason, status) =>
      status === 200 ? invalid(reason) : new RecordError("RECORD_UNAVAILABLE", { status }),
    );
  }

  /** @returns `undefined` if the peer does not support mirrors */
  async offers(peer: string, signal: AbortSignal): Promise<readonly CollectionOffer[] | undefined> {
    return (await this.#get(peer, OFFERS, {}, signal))?.offers;
  }

  /** The signatures are verified, but not whose they are. @returns `undefined` if the peer does not offer it */
  async record(peer: string, query: RecordQuery, signal: AbortSignal): Promise<RecordResponse | undefined> {
    const response = await this.#get(peer, RECORD, query, signal);
    const { signed, notice, displaced = [] } = response ?? {};
    const records = [signed ?? [], displaced].flat();
    const flaws = [...records.map((one) => recordFlaw(one, Date.now())), notice && noticeFlaw(notice, Date.now())];
    const flaw = flaws.find((one) => one !== undefined);
    if (flaw !== undefined) throw invalid(flaw);
    if (
      [...records.map(({ record }) => record), notice?.notice].some(
        (one) => one !== undefined && one.collection !== query.collection,
      )
    )
      throw invalid("it is of another collection");
    // A contributor could otherwise replace the record of a holder, or of a restored owner, with its excerpt.
    if (records.some(({ record }) => record.excerpt === true && peer !== record.owner))
      throw invalid("only its owner gives an excerpt");
    return response;
  }

  /** Stores the blocks and the image of a record that are not stored under `ref` yet. */
  async fetchParts(peer: string, ref: CollectionRef, record: CollectionRecord, signal: AbortSignal): Promise<void> {
    await this.fetchBlocks(peer, ref, record, signal);
    const { image } = record;
    if (image === undefined || image === this.#store.get(ref)?.record.image) return;
    if ((await this.#store.imageBytes(ref, image, signal)) !== undefined) return;
    await this.#store.saveImage(ref, image, await this.image(peer, record, signal));
  }

  async fetchBlocks(peer: string, ref: CollectionRef, record: CollectionRecord, signal: AbortSignal): Promise<void> {
    const known = await this.#store.feed(ref, signal).catch(() => undefined);
    let [next, left] = [record.feed?.head, record.feed?.blocks ?? 0];
    while (next !== undefined && known?.positionOf(next) === undefined) {
      const stored = await this.#store.block(ref, next, signal);
      const blocks = stored
        ? [stored]
        : await this.#requestBlocks(peer, ref, record, { next, known: known?.head }, signal);
      [next, left] = [blocks.at(-1)?.previous, left - blocks.length];
      if (left < 0) throw invalid("its feed is longer than it says");
    }
  }

  async #requestBlocks(
    peer: string,
    ref: CollectionRef,
    { owner, collection }: CollectionRecord,
    { next, known }: { readonly next: string; readonly known: string | undefined },
    signal: AbortSignal,
  ): Promise<readonly FeedBlock[]> {
    const query = { owner, collection, block: next, until: known };
    const response = await this.#get(peer, CHANGES, query, signal);
    if (response === undefined) throw new RecordError("RECORD_UNAVAILABLE", { status: 404 });
    const blocks = response.blocks.map((block, at) => {
      const expected = at === 0 ? next : response.blocks[at - 1]?.previous;
      if (expected === undefined || blockHash(block) !== expected)
        throw invalid(`a block does not have its hash, or exceeds ${FEED_LIMITS.blockBytes} bytes`);
      return { hash: expected, block };
    });
    await this.#store.saveBlocks(ref, blocks);
    return response.blocks;
  }

  async image(peer: string, { owner, collection, image }: CollectionRecord, signal: AbortSignal): Promise<Buffer> {
    const call = { method: "GET", path: pathOf(COLLECTION_RECORDS.imagePath, { owner, collection }) } as const;
    const { status, body } = await this.#calls.stream(peer, call, limited(signal));
    const bytes = Buffer.from(await readUpTo(body, IMAGE_LIMITS.bytes));
    if (status !== 200) throw new RecordError("RECORD_UNAVAILABLE", { status });
    if (hash("sha256", bytes) !== image) throw invalid("its image does not have its hash");
    return bytes;
  }
}

/** Asks an owner that refuses this archive's handshake. The signature is verified, but not whose it is. */
export async function fetchNotice(
  links: Pick<PeerLinks, "withoutSession">,
  { owner, holder, record }: { readonly owner: string; readonly holder: string; readonly record: CollectionRecord },
  signal: AbortSignal,
): Promise<SignedNotice | undefined> {
  const path = pathOf(COLLECTION_RECORDS.noticePath, { holder, proof: holderProof(record, holder) });
  const body = await links.withoutSession(owner, path, { maxBytes: COLLECTION_RECORDS.noticeBytes, signal });
  if (!Value.Check(SignedNoticeSchema, body) || body.notice.collection !== record.collection) return undefined;
  return noticeFlaw(body, Date.now()) === undefined ? body : undefined;
}
