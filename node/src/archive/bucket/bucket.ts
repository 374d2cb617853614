/** A bucket of any provider: its objects are listed, read, written and deleted. `open-bucket.ts` opens one. */
import { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { aborted } from "../../platform/lifecycle/unless-aborted.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { Access } from "./access.ts";
import type {
  BucketService,
  BucketSettings,
  Download,
  ObjectRange,
  ObjectVersion,
  RequestLimits,
  StoredObject,
} from "./bucket-service.ts";
import { BucketError, refusal } from "./errors.ts";

export type { StoredObject };

/** Attempts for a request that got no response or was throttled. Providers back off, for about 14 seconds in total. */
const TRIES = 10;
/** Attempts for a download whose connection breaks. */
const READ_TRIES = 6;
/** Attempts for both when a user is waiting. */
const QUICK_TRIES = 2;
const READ_BACKOFF = { firstMs: 400, maxMs: 6_400 };
const NOTHING = Buffer.alloc(0);

/** Keys are without the prefix of the settings. Every method throws {BucketError}, {PeerError}, or the signal's reason. */
export class Bucket implements AsyncDisposable {
  /** For messages: `bucket NAME` or `folder PATH`. */
  readonly name: string;
  readonly #service: BucketService;
  readonly #settings: BucketSettings;
  readonly #prefix: string;
  readonly #access: Access;

  constructor(service: BucketService, settings: BucketSettings, access: Access, kind: "bucket" | "folder" = "bucket") {
    this.name = `${kind} ${settings.bucket}`;
    this.#service = service;
    this.#settings = settings;
    this.#prefix = settings.prefix ?? "";
    this.#access = access;
  }

  /**
   * Objects with this key prefix, in key order.
   *
   * @param isUrgent - a user is waiting, so give up sooner
   */
  async *list(beginning: string, signal: AbortSignal, isUrgent = false): AsyncGenerator<StoredObject, void> {
    try {
      for await (const object of this.#service.list(`${this.#prefix}${beginning}`, limitsOf(signal, isUrgent))) {
        yield { ...object, key: object.key.slice(this.#prefix.length) };
      }
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    }
  }

  /** The object of this key; `undefined` when there is none. */
  async find(key: string, signal: AbortSignal, isUrgent = false): Promise<StoredObject | undefined> {
    if (this.#service.find !== undefined) {
      const object = await this.#service.find(`${this.#prefix}${key}`, limitsOf(signal, isUrgent));
      return object && { ...object, key };
    }
    for await (const object of this.list(key, signal, isUrgent)) return object.key === key ? object : undefined;
    return undefined;
  }

  /**
   * The content as it was listed. A broken download is resumed on a new connection.
   *
   * @param from - the first byte that is wanted
   */
  read(object: StoredObject, signal: AbortSignal, from = 0): Readable {
    return Readable.from(this.#chunks(object, from, limitsOf(signal)), { objectMode: false });
  }

  /** Like `read`, but **each chunk is valid only until the next one is requested**. */
  reusedChunks(object: StoredObject, signal: AbortSignal): AsyncIterable<Buffer> {
    return this.#chunks(object, 0, { ...limitsOf(signal), isReused: true });
  }

  /**
   * Some bytes of an object.
   *
   * @param range - inclusive offsets inside the object
   * @throws {BucketError} `CHANGED` if it was replaced or deleted
   */
  async readPart(
    object: ObjectVersion,
    { start, end }: Required<ObjectRange>,
    isUrgent: boolean,
    signal: AbortSignal,
  ): Promise<Buffer> {
    const length = end - start + 1;
    for (let failures = 1; ; failures += 1) {
      const { status, body } = await this.#get(object, { start, end }, limitsOf(signal, isUrgent));
      // A service that does not support ranges sends the whole object, which may be very large.
      const bytes = await beginningOf(body, length + 1).catch((error: unknown) => {
        // The connection broke, which says nothing about the object.
        if (!signal.aborted && failures < (isUrgent ? QUICK_TRIES : READ_TRIES)) return undefined;
        throw error;
      });
      if (bytes?.length === length) return bytes;
      if (bytes !== undefined) {
        throw refusal(this.#settings, status, `the response is not the range ${start}-${end} of ${object.key}`);
      }
      await delay(backoffMs(READ_BACKOFF, failures), undefined, { signal });
    }
  }

  /**
   * Durable when it returns. Parts must have 5 MiB or more each, except the last one. It has finished with a part before
   * it requests the next but one, so two buffers may alternate.
   *
   * @param similar - an object that may begin with the same bytes. It saves traffic, and never changes the result
   */
  async write(key: string, parts: AsyncIterable<Buffer>, signal: AbortSignal, similar?: StoredObject): Promise<void> {
    const iterator = parts[Symbol.asyncIterator]();
    const fullKey = `${this.#prefix}${key}`;
    const source = similar && { ...similar, key: `${this.#prefix}${similar.key}` };
    try {
      if (!this.#access.mayWrite)
        throw new BucketError("READ_ONLY", { bucket: this.#settings.bucket, action: "writing" });
      const first = await iterator.next();
      const body = first.done === true ? NOTHING : first.value;
      const second = await iterator.next();
      await this.#whenWritable(signal);
      if (second.done === true) await this.#service.put(fullKey, body, limitsOf(signal));
      else
        await this.#service.putParts(
          fullKey,
          this.#fenced(joined([body, second.value], iterator), signal),
          limitsOf(signal),
          source,
        );
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    } finally {
      // Otherwise the source of the parts stays open when the service refuses one.
      await iterator.return?.();
    }
  }

  /**
   * Succeeds if the key does not exist. With a fence, it first waits for a new confirmation, because a primary that was frozen
   * wakes with an old one that still looks recent.
   */
  async delete(key: string, signal: AbortSignal): Promise<void> {
    if (!this.#access.mayDelete)
      throw new BucketError("READ_ONLY", { bucket: this.#settings.bucket, action: "deleting" });
    await this.#access.fence?.whenConfirmedAgain(signal);
    try {
      await this.#service.delete(`${this.#prefix}${key}`, limitsOf(signal));
    } catch (error) {
      signal.throwIfAborted();
      // Some services return 204 when there is none, and some 404.
      if (!(error instanceof BucketError) || error.code !== "CHANGED") throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#service[Symbol.asyncDispose]();
  }

  async #whenWritable(signal: AbortSignal): Promise<void> {
    // When the node stops, the work ends with its own signal, so that it is not recorded as a failure of the bucket.
    await this.#access.fence?.whenWritable(signal).catch(async () => {
      await aborted(signal);
      signal.throwIfAborted();
    });
  }

  /** Waits after each part. The last wait precedes the request that makes the object appear. */
  async *#fenced(parts: AsyncIterable<Buffer>, signal: AbortSignal): AsyncGenerator<Buffer, void> {
    for await (const part of parts) {
      yield part;
      await this.#whenWritable(signal);
    }
  }

  async *#chunks(object: StoredObject, from: number, limits: RequestLimits): AsyncGenerator<Buffer, void> {
    const { signal } = limits;
    let failures = 0;
    for (let at = from; at < object.sizeBytes;) {
      const start = at;
      try {
        for await (const chunk of await this.#rest(object, at, limits)) {
          at += chunk.length;
          failures = 0;
          yield chunk;
        }
        if (at === start) throw refusal(this.#settings, 200, `it sends no data for ${object.key}`);
      } catch (error) {
        failures += 1;
        signal.throwIfAborted();
        if (error instanceof BucketError || failures >= READ_TRIES) throw error;
        await delay(backoffMs(READ_BACKOFF, failures), undefined, { signal });
      }
    }
  }

  async #rest(object: ObjectVersion, start: number, limits: RequestLimits): Promise<AsyncIterable<Buffer>> {
    const { status, body } = await this.#get(object, start === 0 ? undefined : { start }, limits);
    if (start > 0 && status !== 206) throw refusal(this.#settings, status, "it does not support range requests");
    return body;
  }

  async #get({ key, etag }: ObjectVersion, range: ObjectRange | undefined, limits: RequestLimits): Promise<Download> {
    try {
      return await this.#service.get({ key: `${this.#prefix}${key}`, etag }, range, limits);
    } catch (error) {
      throw limits.signal.aborted ? limits.signal.reason : error;
    }
  }
}

function limitsOf(signal: AbortSignal, isUrgent = false): RequestLimits {
  return { signal, attempts: isUrgent ? QUICK_TRIES : TRIES };
}

async function* joined(first: readonly Buffer[], rest: AsyncIterator<Buffer>): AsyncGenerator<Buffer, void> {
  yield* first;
  for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value;
}

/** @returns at least this many bytes, or all if there are fewer */
export async function beginningOf(body: AsyncIterable<Uint8Array>, length: number): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let received = 0;
  for await (const chunk of body) {
    chunks.push(chunk);
    received += chunk.length;
    if (received >= length) break;
  }
  return Buffer.concat(chunks);
}
