/**
 * Remembers the status and headers of recently opened records, and reads such a record only when its body is needed.
 * It is not needed for a 304, a HEAD request, a TimeGate, or a page whose rewritten form is cached. A short body is
 * kept too, once it is read for the second time.
 */
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { DamageList } from "../archive/integrity/damaged-files.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import type { FileSource } from "../archive/warc/index.ts";
import { BusyCache } from "../platform/limits/busy-cache.ts";

const CACHE_BYTES = { heads: 4 * 1024 ** 2, requests: 1024 ** 2, bodies: 16 * 1024 ** 2 } as const;
/** For a longer body, sending costs more than opening its record. */
const MAX_BODY_BYTES = 128 * 1024;
/** The objects of a buffer. */
const BUFFER_BYTES = 300;
/** The objects of a head, and the WARC header from which some of its texts are cut. */
const HEAD_BYTES = 600;
const FIELD_BYTES = 150;

type Head = Pick<RawCapture, "status" | "headers" | "length" | "bufferBytes" | "contentId" | "fileVersion">;
type Fields = RawCapture["headers"];
type Body = Pick<RawCapture, "body" | "lacksLastChunk"> & AsyncDisposable;

export class RecentRecords {
  readonly #heads = new BusyCache<Head>(CACHE_BYTES.heads);
  readonly #requests = new BusyCache<{ readonly headers: Fields | undefined }>(CACHE_BYTES.requests);
  readonly #bodies = new BusyCache<Uint8Array>(CACHE_BYTES.bodies);
  readonly #damaged: Pick<DamageList, "has">;

  constructor(damaged: Pick<DamageList, "has">) {
    this.#damaged = damaged;
  }

  /**
   * @param source - the capture's file, which is opened for each request so that a lost or changed one is noticed
   * @param read - reads the record, and takes over the source
   */
  async open(capture: StoredCapture, source: FileSource, read: () => Promise<RawCapture>): Promise<RawCapture> {
    const { url, timestamp, hash, place, type } = capture;
    // The original of a revisit may get hidden, and a record deep in a member needs the deadline of the look-up.
    if (type === "revisit" || place.skip > 0) return read();
    // Callers try other copies if a record cannot be opened, and only reading shows that a bucket or a server has failed.
    if (this.#damaged.has(hash) || source.isReusable !== true) return read();
    const key = `${hash} ${place.offset} ${source.version}`;
    const known = this.#heads.get(key);
    if (known !== undefined) return { ...known, url, timestamp, ...this.#unreadBody(key, known, source, read) };
    const opened = await read();
    const { status, headers, length, bufferBytes, contentId, fileVersion, body } = opened;
    // Its body could not be read from a position.
    if (body.from !== undefined) return opened;
    this.#heads.set(key, { status, headers, length, bufferBytes, contentId, fileVersion }, bytesOf(headers));
    return opened;
  }

  /** The headers of the request for which a capture was recorded. */
  async request({ hash, place }: StoredCapture, read: () => Promise<Fields | undefined>): Promise<Fields | undefined> {
    const key = `${hash} ${place.offset} ${place.skip}`;
    const known = this.#requests.get(key) ?? { headers: await read() };
    this.#requests.set(key, known, bytesOf(known.headers ?? []));
    return known.headers;
  }

  #unreadBody(key: string, { length }: Head, source: FileSource, read: () => Promise<RawCapture>): Body {
    let opened: RawCapture | undefined;
    const open = async (): Promise<RawCapture> => {
      opened = await read();
      return opened;
    };
    return {
      body: this.#body(key, length, source, open),
      lacksLastChunk: () => opened?.lacksLastChunk?.() === true,
      [Symbol.asyncDispose]: async () => (opened ?? source)[Symbol.asyncDispose](),
    };
  }

  async *#body(
    key: string,
    length: Head["length"],
    source: FileSource,
    read: () => Promise<RawCapture>,
  ): AsyncGenerator<Uint8Array, void> {
    const known = this.#bodies.get(key);
    if (known !== undefined) {
      await source[Symbol.asyncDispose]();
      yield known;
      return;
    }
    const { body } = await read();
    if (length === undefined || length === 0 || length > MAX_BODY_BYTES) {
      yield* body;
      return;
    }
    const bytes = await copyOf(body, length);
    this.#bodies.set(key, bytes, length + BUFFER_BYTES);
    yield bytes;
  }
}

function bytesOf(headers: Fields): number {
  return headers.reduce((sum, [name, value]) => sum + FIELD_BYTES + name.length + value.length, HEAD_BYTES);
}

/** In a buffer of its own, because the chunks are parts of larger ones. */
async function copyOf(body: AsyncIterable<Uint8Array>, length: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(length);
  let end = 0;
  for await (const chunk of body) {
    bytes.set(chunk, end);
    end += chunk.length;
  }
  return bytes.subarray(0, end);
}
