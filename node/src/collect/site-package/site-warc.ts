/**
 * Writes the WARC file of a site's package. Responses are copied unchanged. Revisits and requests are changed where they
 * would name an address that is not in the package, because that may be a page of another site or a hidden one.
 */
import { createHash, randomUUID } from "node:crypto";
import { surt } from "../../archive/captures/surt.ts";
import { PART_HEADERS, variedHeaders } from "../../archive/captures/variant-choice.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { NamedCapture } from "../../archive/services/raw-capture-service.ts";
import {
  type ArchiveRecord,
  endingWith,
  type HeaderField,
  type HttpHead,
  openPayload,
  readRecordAt,
} from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { ReplayError } from "../../replay/errors.ts";
import { lookUpOf, type OriginalParts, readableOriginal, recordKey } from "../../replay/originals.ts";
import { copiedRecord, infoRecord, isReadable, packedRecord, unlessDamaged } from "../../replay/record-copy.ts";
import { requestRecord } from "../../replay/variants/recorded-request.ts";
import type { Search } from "./needed-captures.ts";

/** Each takes about a kilobyte of memory until the index is written. */
const MAX_RECORDS = 200_000;
const MAX_NAMED = 1_000;
const REFERS = /^warc-refers-to/i;
const OF_BLOCK = /^(?:warc-(?:type|profile|refers-to.*|block-digest|payload-digest|truncated)|content-type)$/i;
const OF_CODING = /^(?:content-(?:encoding|length)|transfer-encoding)$/i;
/** Headers of a request that tell who sent it, or from which page. */
const OF_SENDER = /cookie|auth|token|key|session|secret|passw|referer|origin|url/i;
/** Those that are known to describe what is asked for. A site can put a credential into any other. */
const OF_CONTENT = /^(?:accept(?:-\w+)?|content-\w+|host|range|sec-fetch-\w+|transfer-encoding|user-agent)$/i;

export interface WrittenCapture extends StoredCapture {
  readonly recordDigest: string;
}

interface Opened extends AsyncDisposable {
  readonly record: ArchiveRecord;
}

export class SiteWarc {
  /** With their places in the new file, by the stored record. */
  readonly written = new Map<string, WrittenCapture>();
  readonly withoutOriginal = { count: 0, first: [] as Omit<NamedCapture, "collection">[] };
  /** Where its records are from. */
  readonly collections: Set<string>;
  unreadable = 0;
  readonly #parts: OriginalParts;
  readonly #search: Search;
  readonly #tried = new Set<string>();
  /** The captures that have the content of originals which are left out, by the record of the original. */
  readonly #standIns = new Map<string, StoredCapture>();
  #bytes = 0;

  constructor(parts: OriginalParts, search: Search) {
    this.#parts = parts;
    this.#search = search;
    this.collections = new Set([search.scope.name]);
  }

  async *file(info: readonly string[], captures: AsyncIterable<StoredCapture>): AsyncGenerator<Uint8Array, void> {
    yield* this.#counted([infoRecord(info)]);
    for await (const capture of captures) yield* this.#add(capture);
  }

  async *#add(capture: StoredCapture): AsyncGenerator<Uint8Array, void> {
    const { open } = this.#parts.integrity;
    const { signal } = this.#search;
    if (this.#tried.has(recordKey(capture))) return;
    if (this.#tried.add(recordKey(capture)).size > MAX_RECORDS)
      throw new ReplayError("SELECTION_TOO_LARGE", { most: MAX_RECORDS, what: "captures, resources and originals" });
    if (!(await isReadable(open, capture, signal))) this.unreadable += 1;
    else if (capture.type === "revisit") yield* this.#addRevisit(capture);
    else
      yield* this.#write(
        capture,
        copiedRecord(open, capture, () => {}, signal),
      );
  }

  async *#addRevisit(revisit: StoredCapture): AsyncGenerator<Uint8Array, void> {
    const { scope, readable, site, signal } = this.#search;
    const lookUp = await lookUpOf(this.#parts, revisit, signal);
    const original = await readableOriginal(this.#parts, lookUp, { collection: scope.name, readable }, signal);
    if (original === undefined) {
      // A redirect needs no content.
      if (revisit.redirect !== undefined) return yield* this.#write(revisit, this.#referring(revisit, undefined));
      const { url, timestamp } = revisit;
      if (++this.withoutOriginal.count <= MAX_NAMED) this.withoutOriginal.first.push({ url, timestamp });
      return;
    }
    this.collections.add(original.collection);
    if (original.urlkey === revisit.urlkey || site.has(original.url)) yield* this.#add(original);
    const held = this.written.get(recordKey(original)) ?? this.#standIns.get(recordKey(original));
    if (held !== undefined) return yield* this.#write(revisit, this.#referring(revisit, held));
    const status = revisit.status === undefined || revisit.status === 304 ? (original.status ?? 200) : revisit.status;
    const standIn = { ...revisit, type: "response", mime: original.mime, digest: original.digest, status };
    this.#standIns.set(recordKey(original), standIn);
    yield* this.#write(standIn, this.#withContent(standIn, original));
  }

  /** The revisit, which names no other capture than this one. */
  async *#referring(revisit: StoredCapture, original: StoredCapture | undefined): AsyncGenerator<Uint8Array, void> {
    await using opened = await this.#open(revisit);
    const { headers, block, version } = opened.record;
    const named = fieldOf(headers, "warc-refers-to-target-uri") ?? revisit.url;
    const reference: readonly HeaderField[] =
      original === undefined
        ? []
        : [
            ["WARC-Refers-To-Target-URI", original.url],
            ["WARC-Refers-To-Date", original.timestamp.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z")],
          ];
    const fields = surt(named) === original?.urlkey ? headers : [...without(headers, REFERS), ...reference];
    yield* packedRecord({ version: version || "1.0", fields, block, offset: revisit.place.offset });
  }

  /** The response that the revisit stands for: its own head, and the content of the original. */
  async *#withContent(revisit: StoredCapture, original: StoredCapture): AsyncGenerator<Uint8Array, void> {
    const [own, stored] = [await this.#headOf(revisit), await this.#headOf(original)];
    await using opened = await this.#open(original);
    const { block, headers, contentType = "application/octet-stream" } = opened.record;
    const ofOriginal = stored.http?.headers ?? [["Content-Type", contentType] as const];
    // A revisit with status 304 has no head that fits the content.
    const http = own.http?.status === revisit.status ? own.http : undefined;
    const head = headBytes((http ?? stored.http)?.startLine ?? "HTTP/1.1 200 OK", [
      ...(http ? without(http.headers, OF_CODING) : only(ofOriginal, /^content-type$/i)),
      ...only(ofOriginal, OF_CODING),
    ]);
    const fields: readonly HeaderField[] = [
      ["WARC-Type", "response"],
      ...without(own.fields, OF_BLOCK),
      ...only(headers, /^warc-(?:payload-digest|truncated)$/i),
      ["Content-Type", "application/http; msgtype=response"],
    ];
    const content = withHead(head, block, stored.http?.length ?? 0);
    yield* packedRecord({ version: own.version, fields, block: content, offset: original.place.offset });
  }

  /** Replay tells captures of one URL apart by the method, body and headers of their requests. */
  async *#request(capture: StoredCapture): AsyncGenerator<Uint8Array, void> {
    const find = async () => {
      await using file = await this.#parts.integrity.open(capture.hash);
      const found = await requestRecord(file, capture.place, this.#search.signal);
      const stored = found && { hash: capture.hash, place: { offset: found.offset, length: 0, skip: 0 } };
      return stored && { stored, ...(await this.#headOf(stored)) };
    };
    const request = await unlessDamaged(find());
    if (request?.http === undefined) return;
    const { stored, http, version } = request;
    const response = await this.#headOf(capture);
    const kept = anonymous(http.headers, response.http?.headers ?? []);
    const responseId = fieldOf(response.fields, "warc-record-id");
    const fields: readonly HeaderField[] = [
      ...only(request.fields, /^(?:warc-(?:type|target-uri|date)|content-type)$/i),
      ["WARC-Record-ID", `<urn:uuid:${randomUUID()}>`],
      ...(responseId === undefined ? [] : [["WARC-Concurrent-To", responseId] as const]),
    ];
    await using opened = await this.#open(stored);
    const block = withHead(headBytes(http.startLine, kept), opened.record.block, http.length);
    yield* packedRecord({ version, fields, block, offset: stored.place.offset });
  }

  async *#write(capture: StoredCapture, record: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    const offset = this.#bytes;
    const digest = createHash("sha256");
    for await (const chunk of this.#counted(record)) {
      digest.update(chunk);
      yield chunk;
    }
    const place = { offset, length: this.#bytes - offset, skip: 0 };
    this.written.set(recordKey(capture), { ...capture, place, recordDigest: `sha256:${digest.digest("hex")}` });
    yield* this.#counted(this.#request(capture));
  }

  async *#counted(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of chunks) {
      this.#bytes += chunk.length;
      yield chunk;
    }
  }

  async #open({ hash, place }: Pick<StoredCapture, "hash" | "place">): Promise<Opened> {
    await using stack = new AsyncDisposableStack();
    const file = stack.use(await this.#parts.integrity.open(hash));
    const { record } = stack.use(await readRecordAt(endingWith(file, place), place, this.#search.signal));
    const held = stack.move();
    return { record, [Symbol.asyncDispose]: () => held.disposeAsync() };
  }

  async #headOf(
    stored: Pick<StoredCapture, "hash" | "place">,
  ): Promise<{ version: string; fields: readonly HeaderField[]; http: HttpHead | undefined }> {
    await using opened = await this.#open(stored);
    const { version, headers } = opened.record;
    return { version: version || "1.0", fields: headers, http: (await openPayload(opened.record)).http };
  }
}

const only = (fields: readonly HeaderField[], names: RegExp) => fields.filter(([name]) => names.test(name));
const without = (fields: readonly HeaderField[], names: RegExp) => fields.filter(([name]) => !names.test(name));

/** Unknown headers keep only their names, which replay compares too. */
function anonymous(request: readonly HeaderField[], response: readonly HeaderField[]): readonly HeaderField[] {
  const compared = new Set([...PART_HEADERS, ...variedHeaders(response)]);
  return without(request, OF_SENDER)
    .filter(([, value]) => !value.includes("://"))
    .map(([name, value]) => [name, OF_CONTENT.test(name) || compared.has(name.toLowerCase()) ? value : ""]);
}

const headBytes = (startLine: string, headers: readonly HeaderField[]): Buffer =>
  Buffer.from(`${[startLine, ...headers.map(([name, value]) => `${name}: ${value}`)].join("\r\n")}\r\n\r\n`);

/** A block whose first `oldBytes` are replaced. */
function withHead(head: Buffer, block: ArchiveRecord["block"], oldBytes: number) {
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
