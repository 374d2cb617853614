/**
 * Writes the WARC file of a site's package. Responses are copied unchanged. Revisits are written anew, in the one form that
 * ReplayWeb.page opens: with the head that replay shows, and the address and date of a record in the package. Neither they
 * nor requests name any other address, because that may be a page of another site or a hidden one.
 */
import { surt } from "../../archive/captures/surt.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { NamedCapture } from "../../archive/services/raw-capture-service.ts";
import { type ArchiveRecord, endingWith, type HttpHead, openPayload, readRecordAt } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { ReplayError } from "../../replay/errors.ts";
import { lookUpOf, type OriginalParts, readableOriginal, recordKey } from "../../replay/originals.ts";
import {
  copiedRecord,
  infoRecord,
  isReadable,
  packedRecord,
  unlessDamaged,
  type WrittenRecord,
} from "../../replay/record-copy.ts";
import { requestRecord } from "../../replay/variants/recorded-request.ts";
import { type IndexEntry, playerUrl } from "../../replay/wacz/package-index.ts";
import { RecordProbe } from "../../replay/wacz/record-facts.ts";
import type { NeededCaptures } from "./needed-captures.ts";
import type { Search } from "./site-scope.ts";
import {
  anonymous,
  type Heads,
  newFields,
  requestFields,
  responseFields,
  revisitFields,
  shownHead,
} from "./written-heads.ts";

export const SITE_FILE = "site.warc.gz";
/** Each takes about a kilobyte of memory until the index is written. */
const MAX_RECORDS = 200_000;
const MAX_NAMED = 1_000;
const NO_BLOCK = { length: 0, chunks: () => [] };

interface Content {
  /** The stored record that has it. */
  readonly original: StoredCapture;
  /** The record of the package that has it. */
  readonly held: IndexEntry;
}

interface Stored extends Pick<StoredCapture, "hash" | "place"> {
  /** The most bytes to read, where the place has no length. */
  readonly within?: number;
}

interface Opened extends AsyncDisposable {
  readonly record: ArchiveRecord;
}

export class SiteWarc {
  /** By the stored record. */
  readonly written = new Map<string, IndexEntry>();
  readonly withoutOriginal = { count: 0, first: [] as Omit<NamedCapture, "collection">[] };
  /** Where its records are from. */
  readonly collections: Set<string>;
  unreadable = 0;
  readonly #parts: OriginalParts;
  readonly #search: Search;
  readonly #tried = new Set<string>();
  /** What revisits can refer to, by the record of the original and of each revisit. */
  readonly #contents = new Map<string, Content>();
  #bytes = 0;

  constructor(parts: OriginalParts, search: Search) {
    this.#parts = parts;
    this.#search = search;
    this.collections = new Set([search.scope.name]);
  }

  /** @param spellings - read after the captures */
  async *file(
    info: readonly string[],
    captures: AsyncIterable<StoredCapture>,
    spellings: NeededCaptures["spellings"],
  ): AsyncGenerator<Uint8Array, void> {
    yield* this.#counted([infoRecord(info)]);
    for await (const capture of captures) {
      yield* this.#add(capture);
      // Such as an address with `:80`, which browsers leave out.
      yield* this.#addSpelling(capture, URL.parse(capture.url)?.href ?? capture.url);
    }
    for (const { capture, url } of spellings.values()) yield* this.#addSpelling(capture, url);
  }

  /** Our replay takes all spellings of an address for one. The player only tries `https:` in place of `http:`. */
  async *#addSpelling(capture: StoredCapture, address: string): AsyncGenerator<Uint8Array, void> {
    const url = playerUrl(address);
    const name = `${recordKey(capture)} ${url}`;
    const isFound = [url, url.replace(/^http:/, "https:")].includes(playerUrl(capture.url));
    const content = this.#contents.get(recordKey(capture));
    if (isFound || content === undefined || this.written.has(name) || surt(url) !== capture.urlkey) return;
    yield* this.#addReferring({ ...capture, url }, content, name);
    const entry = this.written.get(recordKey(capture));
    if (entry !== undefined) this.written.set(recordKey(capture), { ...entry, isRespelled: true });
  }

  async *#add(capture: StoredCapture): AsyncGenerator<Uint8Array, void> {
    const { open } = this.#parts.integrity;
    const { signal } = this.#search;
    if (this.#tried.has(recordKey(capture))) return;
    if (this.#tried.add(recordKey(capture)).size > MAX_RECORDS)
      throw new ReplayError("SELECTION_TOO_LARGE", { most: MAX_RECORDS, what: "captures, resources and originals" });
    if (!(await isReadable(open, capture, signal))) this.unreadable += 1;
    else if (capture.type === "revisit") yield* this.#addRevisit(capture);
    else {
      const record = copiedRecord(open, capture, () => {}, signal);
      const held = yield* this.#write(capture, record, recordKey(capture));
      if (capture.method === undefined) this.#contents.set(recordKey(capture), { original: capture, held });
    }
  }

  async *#addRevisit(revisit: StoredCapture): AsyncGenerator<Uint8Array, void> {
    const { scope, readable, site, signal } = this.#search;
    const lookUp = await lookUpOf(this.#parts, revisit, signal);
    const original = await readableOriginal(this.#parts, lookUp, { collection: scope.name, readable }, signal);
    if (original === undefined) {
      if (revisit.redirect !== undefined) return void (yield* this.#addAsResponse(revisit, undefined));
      const { url, timestamp } = revisit;
      if (++this.withoutOriginal.count <= MAX_NAMED) this.withoutOriginal.first.push({ url, timestamp });
      return;
    }
    this.collections.add(original.collection);
    // In the player, a request with a body has an address that no revisit can name.
    if (revisit.method !== undefined || original.method !== undefined)
      return void (yield* this.#addAsResponse(revisit, original));
    if (original.urlkey === revisit.urlkey || site.has(original.url)) yield* this.#add(original);
    const known = this.#contents.get(recordKey(original));
    if (known !== undefined) yield* this.#addReferring(revisit, known, recordKey(revisit));
    const content = known ?? { original, held: yield* this.#addAsResponse(revisit, original) };
    this.#contents.set(recordKey(original), content).set(recordKey(revisit), content);
  }

  /** Writes a revisit of a record in the package. @param name - not that of the stored record, for a further spelling */
  async *#addReferring(
    capture: StoredCapture,
    { original, held }: Content,
    name: string,
  ): AsyncGenerator<Uint8Array, void> {
    const own = await this.#headOf(capture);
    const shown = shownHead(own, await this.#headOf(original), this.written.has(recordKey(original)));
    const head = headBytes(shown);
    const { version, fields } = name === recordKey(capture) ? own : { version: "1.0", fields: newFields(capture) };
    const block = { length: head.length, chunks: () => [head] };
    const row = { ...capture, type: "revisit", mime: "warc/revisit", digest: original.digest, status: shown.status };
    yield* this.#write(row, packedRecord({ version, fields: revisitFields(fields, held), block, offset: 0 }), name);
  }

  /** Writes the response that a revisit stands for. @param original - a redirect needs none */
  async *#addAsResponse(
    revisit: StoredCapture,
    original: StoredCapture | undefined,
  ): AsyncGenerator<Uint8Array, IndexEntry> {
    const [own, stored] = [await this.#headOf(revisit), original && (await this.#headOf(original))];
    const shown = shownHead(own, stored, false);
    await using opened = original && (await this.#open(original));
    const block = withHead(headBytes(shown), opened?.record.block ?? NO_BLOCK, stored?.http?.length ?? 0);
    const { mime = "-", digest = "-", place = revisit.place } = original ?? {};
    const record = packedRecord({
      version: own.version,
      fields: responseFields(own.fields, stored),
      block,
      offset: place.offset,
    });
    return yield* this.#write(
      { ...revisit, type: "response", mime, digest, status: shown.status },
      record,
      recordKey(revisit),
    );
  }

  /** Replay tells captures of one URL apart by the method, body and headers of their requests. */
  async *#request(capture: StoredCapture): AsyncGenerator<Uint8Array, void> {
    const find = async () => {
      await using file = await this.#parts.integrity.open(capture.hash);
      const found = await requestRecord(file, capture.place, this.#search.signal);
      if (found === undefined) return undefined;
      // Its stored length is unknown. Compression adds far less than this to the stated one.
      const length = Math.ceil(1.1 * (Number(fieldOf(found.headers, "content-length")) + found.headers.join().length));
      const stored = { hash: capture.hash, place: { offset: found.offset, length: 0, skip: 0 }, within: length + 256 };
      return { stored, ...(await this.#headOf(stored)) };
    };
    const request = await unlessDamaged(find());
    if (request?.http === undefined) return;
    const { stored, http, version } = request;
    const response = await this.#headOf(capture);
    const kept = anonymous(http.headers, response.http?.headers ?? []);
    const fields = requestFields(request, response);
    await using opened = await this.#open(stored);
    const block = withHead(headBytes({ ...http, headers: kept }), opened.record.block, http.length);
    yield* packedRecord({ version, fields, block, offset: stored.place.offset });
  }

  async *#write(
    capture: StoredCapture,
    record: AsyncIterable<Uint8Array>,
    name: string,
  ): AsyncGenerator<Uint8Array, IndexEntry> {
    const offset = this.#bytes;
    const probe = new RecordProbe();
    for await (const chunk of this.#counted(record)) {
      probe.update(chunk);
      yield chunk;
    }
    const place = { offset, length: this.#bytes - offset, skip: 0 };
    const entry = { capture: { ...capture, place }, filename: SITE_FILE, facts: probe.facts() };
    this.written.set(name, entry);
    if (name === recordKey(capture)) yield* this.#counted(this.#request(capture));
    return entry;
  }

  async *#counted(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of chunks) {
      this.#bytes += chunk.length;
      yield chunk;
    }
  }

  async #open({ hash, place, within = place.length }: Stored): Promise<Opened> {
    await using stack = new AsyncDisposableStack();
    const file = stack.use(await this.#parts.integrity.open(hash));
    const { record } = stack.use(
      await readRecordAt(endingWith(file, { ...place, length: within || 0 }), place, this.#search.signal),
    );
    const held = stack.move();
    return { record, [Symbol.asyncDispose]: () => held.disposeAsync() };
  }

  async #headOf(stored: Stored): Promise<Heads> {
    await using opened = await this.#open(stored);
    const { version, headers } = opened.record;
    return { version: version || "1.0", fields: headers, http: (await openPayload(opened.record)).http };
  }
}

const headBytes = ({ startLine, headers }: Pick<HttpHead, "startLine" | "headers">): Buffer =>
  Buffer.from(`${[startLine, ...headers.map(([name, value]) => `${name}: ${value}`)].join("\r\n")}\r\n\r\n`);

/** A block whose first `oldBytes` are replaced. */
function withHead(head: Buffer, block: WrittenRecord["block"], oldBytes: number) {
  return {
    length: head.length + block.length - oldBytes,
    async *chunks(): AsyncGenerator<Uint8Array, void> {
      yield head;
      let position = 0;
      for await (const chunk of block.chunks()) {
        if (position + chunk.length > oldBytes) yield chunk.subarray(Math.max(0, oldBytes - position));
        position += chunk.length;
      }
    },
  };
}
