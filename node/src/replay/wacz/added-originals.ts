/**
 * Makes a package replay alone. It writes one more WARC file, with the originals of revisits that a player would not find
 * in the package: they are in another collection, or in a file whose records it cannot open.
 */
import { crc32 } from "node:zlib";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { NamedCapture, OriginalSources } from "../../archive/services/raw-capture-service.ts";
import { openScope } from "../cdx-queries/joined-captures.ts";
import { EarlierContents, lookUpOf, type OriginalParts, readableOriginal, recordKey } from "../originals.ts";
import { copiedRecord } from "../record-copy.ts";
import { type IndexEntry, opens, playerUrl } from "./package-index.ts";
import { RecordProbe } from "./record-facts.ts";

export const ORIGINALS = "originals.warc.gz";
/** Each takes about a kilobyte of memory until the index is written. Revisits of further ones count as lacking. */
const MAX_ORIGINALS = 100_000;
const MAX_NAMED = 1_000;

export interface PackageContents {
  readonly collection: string;
  readonly sources: OriginalSources;
  /** Whether a player that opens the revisit can open this capture from the package too. */
  readonly serves: (capture: StoredCapture, revisit: StoredCapture) => boolean;
  readonly entriesOf: (captures: readonly StoredCapture[]) => Promise<readonly IndexEntry[]>;
  readonly signal: AbortSignal;
}

export class AddedOriginals {
  /** Revisits whose original is not in the package, with the first of them. */
  readonly lacking = { count: 0, first: [] as Omit<NamedCapture, "collection">[] };
  /** Revisits that the player cannot open only because they spell the address of their original differently. */
  misnamed = 0;
  /** The keys of revisits of HTML pages. The index does not have the type of a revisit. */
  readonly pageKeys = new Set<string>();
  readonly #parts: OriginalParts;
  readonly #contents: PackageContents;
  /** By the stored record. */
  readonly added = new Map<string, IndexEntry>();
  #bytes = 0;

  constructor(parts: OriginalParts, contents: PackageContents) {
    this.#parts = parts;
    this.#contents = contents;
  }

  /** The bytes of the file; none if it is not needed. @param batches - the captures of the package, in index order */
  async *file(batches: AsyncIterable<readonly StoredCapture[]>): AsyncGenerator<Uint8Array, void> {
    const contents = new EarlierContents();
    for await (const batch of batches) {
      const earlier = new Map(batch.map((capture) => [capture, contents.pass(capture)]));
      const revisits = batch.filter(({ type, original }) => type === "revisit" && original === undefined);
      for (const entry of await this.#contents.entriesOf(revisits)) {
        const same = earlier.get(entry.capture);
        const isServed = same !== undefined && this.#contents.serves(same, entry.capture) && !misnames(entry, same);
        if (!isServed) yield* this.#provide(entry);
      }
    }
  }

  async *#provide(entry: IndexEntry): AsyncGenerator<Uint8Array, void> {
    const { collection, serves, signal } = this.#contents;
    const revisit = entry.capture;
    const lookUp = await lookUpOf(this.#parts, revisit, signal);
    // The package has whole files, and so also the captures that the collection hides.
    const find = (fits: (other: StoredCapture) => boolean) =>
      lookUp(this.#parts.index, openScope(collection), (other) => !serves(other, revisit) || !fits(other));
    const inPackage = (await find((other) => !misnames(entry, other))) ?? (await find(() => true));
    const { collections: readable, confirm } = this.#contents.sources();
    const outside = inPackage
      ? undefined
      : await readableOriginal(this.#parts, lookUp, { collection, readable }, signal);
    if (outside !== undefined && !this.added.has(recordKey(outside)) && this.added.size < MAX_ORIGINALS)
      yield* this.#add(outside, () => confirm(outside.collection));
    const original = outside === undefined ? inPackage : this.added.get(recordKey(outside))?.capture;
    if (original === undefined) {
      this.lacking.count += 1;
      if (this.lacking.count <= MAX_NAMED) this.lacking.first.push({ url: revisit.url, timestamp: revisit.timestamp });
      return;
    }
    if (misnames(entry, original)) this.misnamed += 1;
    if (original.mime === "text/html" && original.status === 200) this.pageKeys.add(revisit.urlkey);
  }

  async *#add(original: StoredCapture, confirm: () => void): AsyncGenerator<Uint8Array, void> {
    const offset = this.#bytes;
    const probe = new RecordProbe();
    for await (const chunk of copiedRecord(this.#parts.integrity.open, original, confirm, this.#contents.signal)) {
      probe.update(chunk);
      this.#bytes += chunk.length;
      yield chunk;
    }
    const place = { offset, length: this.#bytes - offset, skip: 0 };
    this.added.set(recordKey(original), { capture: { ...original, place }, filename: ORIGINALS, facts: probe.facts() });
  }
}

function misnames(revisit: IndexEntry, original: StoredCapture): boolean {
  return opens(revisit) && revisit.facts !== undefined && revisit.facts.named !== crc32(playerUrl(original.url));
}
