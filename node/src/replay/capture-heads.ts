/**
 * Remembers the status and headers of recently opened records, and reads such a record only when its body is needed.
 * It is not needed for a 304, a HEAD request, a TimeGate, or a page whose rewritten form is cached.
 */
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { DamageList } from "../archive/integrity/damaged-files.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import type { FileSource } from "../archive/warc/byte-source.ts";
import { BusyCache } from "../platform/limits/busy-cache.ts";

const CACHE_BYTES = 4 * 1024 ** 2;
/** The objects of a head, and the WARC header from which some of its texts are cut. */
const HEAD_BYTES = 600;
const FIELD_BYTES = 150;

type Head = Pick<RawCapture, "status" | "headers" | "length" | "contentId">;

export class CaptureHeads {
  readonly #heads = new BusyCache<Head>(CACHE_BYTES);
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
    // Callers try other copies if a record cannot be opened.
    if (this.#damaged.has(hash)) return read();
    const key = `${hash} ${place.offset} ${source.version}`;
    const known = this.#heads.get(key);
    if (known !== undefined) return { ...known, url, timestamp, ...unreadBody(source, read) };
    const opened = await read();
    const { status, headers, length, contentId } = opened;
    const sizeBytes = headers.reduce(
      (sum, [name, value]) => sum + FIELD_BYTES + name.length + value.length,
      HEAD_BYTES,
    );
    this.#heads.set(key, { status, headers, length, contentId }, sizeBytes);
    return opened;
  }
}

function unreadBody(source: FileSource, read: () => Promise<RawCapture>): Pick<RawCapture, "body"> & AsyncDisposable {
  let held: AsyncDisposable = source;
  async function* body(): AsyncGenerator<Uint8Array, void> {
    const opened = await read();
    held = opened;
    yield* opened.body;
  }
  return { body: body(), [Symbol.asyncDispose]: async () => held[Symbol.asyncDispose]() };
}
