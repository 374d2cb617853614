/** A bucket of an S3 service: its objects are listed, read, written and deleted, through the AWS SDK. */
import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  PutObjectCommand,
  paginateListObjectsV2,
  S3Client,
  type S3ClientConfig,
  UploadPartCommand,
} from "@aws-sdk/client-s3";
import type { BucketAddressing } from "../../contract/config-schema.ts";
import type { WebClientOptions } from "../../platform/outgoing/web-client.ts";
import { type BucketCredentials, DEFAULT_REGION } from "./credentials.ts";
import { BucketError } from "./errors.ts";
import { RequestHandler } from "./request-handler.ts";
import { type BucketRequest, toBucketError } from "./service-errors.ts";

export interface BucketSettings {
  /** URL of the service. */
  readonly endpoint: string;
  readonly bucket: string;
  /** Prefix of all keys. */
  readonly prefix?: string | undefined;
  readonly region?: string | undefined;
  /** Absent: `Path`, which nearly all services understand. */
  readonly addressing?: BucketAddressing | undefined;
  /** Absent: requests are not signed, and the system's CAs are trusted. */
  readonly login?: BucketCredentials | undefined;
  /** Replaces the system's DNS lookup. */
  readonly lookup?: WebClientOptions["lookup"];
}

export interface StoredObject {
  /** Without the prefix of the settings. */
  readonly key: string;
  readonly sizeBytes: number;
  /** Changes with the content. */
  readonly etag: string;
}

/**
 * Attempts for a request that got no response or was throttled. The SDK backs off, for 13 seconds in total on average.
 */
const TRIES = 10;
/** Attempts for a download whose connection breaks. */
const READ_TRIES = 6;
/** Attempts for both when a user is waiting. */
const QUICK_TRIES = 2;
const FIRST_PAUSE_MS = 200;
/** Timeout for removing the parts of a failed upload. */
const ABORT_MS = 10_000;
const NOTHING = Buffer.alloc(0);

/** Every method throws {BucketError}, {PeerError} `UNREACHABLE`, or the signal's reason. */
export class Bucket implements AsyncDisposable {
  readonly #settings: BucketSettings;
  readonly #requests: RequestHandler;
  readonly #client: S3Client;
  /** A client with fewer retries. */
  readonly #quickClient: S3Client;

  constructor(settings: BucketSettings) {
    const { endpoint, region = DEFAULT_REGION, addressing, login, lookup } = settings;
    this.#settings = settings;
    this.#requests = new RequestHandler({ ca: login?.ca, lookup });
    const config: S3ClientConfig = {
      endpoint,
      region,
      forcePathStyle: addressing !== "VirtualHost",
      ...(login?.credentials === undefined ? UNSIGNED : { credentials: login.credentials }),
      requestHandler: this.#requests,
      // Uploads have a checksum that every service knows. Some services refuse those that the SDK would add.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
      // The node's connections do not support 1xx responses.
      expectContinueHeader: false,
      // AWS settings in the environment do not apply to other services.
      useFipsEndpoint: false,
      useDualstackEndpoint: false,
    };
    this.#client = new S3Client({ ...config, maxAttempts: TRIES });
    this.#quickClient = new S3Client({ ...config, maxAttempts: QUICK_TRIES });
  }

  /** Objects with this key prefix, in key order. */
  list(beginning: string, signal: AbortSignal): AsyncGenerator<StoredObject, void> {
    return this.#list(beginning, this.#client, signal);
  }

  async *#list(beginning: string, client: S3Client, signal: AbortSignal): AsyncGenerator<StoredObject, void> {
    const { bucket, prefix = "" } = this.#settings;
    const request = { Bucket: bucket, Prefix: `${prefix}${beginning}` };
    const pages = paginateListObjectsV2({ client }, request, { abortSignal: signal });
    for (;;) {
      const { done, value: page } = await this.#answer(pages.next(), { action: "listing" }, signal);
      if (done === true) return;
      // A response that is not a listing at all is parsed as an empty one.
      if (page.Name === undefined && page.IsTruncated === undefined)
        throw this.#refused(200, "the response is not an object list");
      for (const { Key = "", Size = 0, ETag = "" } of page.Contents ?? []) {
        yield { key: Key.slice(prefix.length), sizeBytes: Size, etag: ETag };
      }
      if (page.IsTruncated === true && !page.NextContinuationToken) {
        throw this.#refused(200, "the truncated list has no continuation token");
      }
    }
  }

  /**
   * The content as it was listed. A broken download is resumed on a new connection.
   *
   * @param from - the first byte that is wanted
   */
  read(object: StoredObject, signal: AbortSignal, from = 0): Readable {
    return Readable.from(this.#chunks(object, from, signal), { objectMode: false });
  }

  /**
   * Some bytes of an object.
   *
   * @param range - inclusive offsets inside the object
   * @param isUrgent - a user is waiting, so give up sooner
   * @throws {BucketError} `CHANGED` if it was replaced or deleted
   */
  async readPart(
    { key, etag }: Pick<StoredObject, "key" | "etag">,
    { start, end }: { readonly start: number; readonly end: number },
    isUrgent: boolean,
    signal: AbortSignal,
  ): Promise<Buffer> {
    const client = isUrgent ? this.#quickClient : this.#client;
    const length = end - start + 1;
    for (let failures = 1; ; failures += 1) {
      const { status, body } = await this.#get({ key, etag, range: `bytes=${start}-${end}` }, signal, client);
      // A service that does not support ranges sends the whole object, which may be very large.
      const bytes = await beginningOf(body, length + 1).catch((error: unknown) => {
        // The connection broke, which says nothing about the object.
        if (!signal.aborted && failures < (isUrgent ? QUICK_TRIES : READ_TRIES)) return undefined;
        throw error;
      });
      if (bytes?.length === length) return bytes;
      if (bytes !== undefined) {
        throw this.#refused(status, `the response is not the range ${start}-${end} of ${key}`);
      }
      await delay(FIRST_PAUSE_MS * 2 ** failures, undefined, { signal });
    }
  }

  /**
   * The object of this key; `undefined` when there is none.
   *
   * @param isUrgent - retry only once
   */
  async find(key: string, signal: AbortSignal, isUrgent = false): Promise<StoredObject | undefined> {
    const client = isUrgent ? this.#quickClient : this.#client;
    for await (const object of this.#list(key, client, signal)) return object.key === key ? object : undefined;
    return undefined;
  }

  /** Durable when it returns. Parts must have 5 MiB or more each, except the last one. */
  async write(key: string, parts: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void> {
    const iterator = parts[Symbol.asyncIterator]();
    try {
      const first = await iterator.next();
      const body = first.done === true ? NOTHING : first.value;
      const second = await iterator.next();
      if (second.done === true) {
        const command = new PutObjectCommand({ ...this.#object(key), ...contentOf(body) });
        await this.#answer(this.#client.send(command, { abortSignal: signal }), { action: "writing", key }, signal);
      } else await this.#writeParts(key, joined([body, second.value], iterator), signal);
    } finally {
      // Otherwise the source of the parts stays open when the service refuses one.
      await iterator.return?.();
    }
  }

  /** Succeeds if the key does not exist. */
  async delete(key: string, signal: AbortSignal): Promise<void> {
    const command = new DeleteObjectCommand(this.#object(key));
    try {
      await this.#answer(this.#client.send(command, { abortSignal: signal }), { action: "deleting", key }, signal);
    } catch (error) {
      // Most services return 204 when there is none, and some 404.
      if (!(error instanceof BucketError) || error.code !== "CHANGED") throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#requests.close();
  }

  async *#chunks(object: StoredObject, from: number, signal: AbortSignal): AsyncGenerator<Buffer, void> {
    let failures = 0;
    for (let at = from; at < object.sizeBytes; ) {
      const start = at;
      try {
        for await (const chunk of await this.#rest(object, at, signal)) {
          at += chunk.length;
          failures = 0;
          yield chunk;
        }
        if (at === start) throw this.#refused(200, `it sends no data for ${object.key}`);
      } catch (error) {
        failures += 1;
        if (signal.aborted || error instanceof BucketError || failures >= READ_TRIES) throw error;
        await delay(FIRST_PAUSE_MS * 2 ** failures, undefined, { signal });
      }
    }
  }

  async #rest({ key, etag }: StoredObject, at: number, signal: AbortSignal): Promise<AsyncIterable<Buffer>> {
    const range = at === 0 ? undefined : `bytes=${at}-`;
    const { status, body } = await this.#get({ key, etag, range }, signal);
    if (at > 0 && status !== 206) throw this.#refused(status, "it does not support range requests");
    return body;
  }

  async #get(
    { key, etag, range }: Pick<StoredObject, "key" | "etag"> & { readonly range: string | undefined },
    signal: AbortSignal,
    client = this.#client,
  ): Promise<{ readonly status: number; readonly body: AsyncIterable<Buffer> }> {
    const command = new GetObjectCommand({ ...this.#object(key), IfMatch: etag, Range: range });
    const sent = client.send(command, { abortSignal: signal });
    const { $metadata, Body } = await this.#answer(sent, { action: "reading", key }, signal);
    // The handler gives the SDK Node streams, and the SDK returns them as they are.
    return { status: $metadata.httpStatusCode ?? 0, body: Body as Readable };
  }

  async #writeParts(key: string, parts: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void> {
    const client = this.#client;
    const object = this.#object(key);
    const writing = { action: "writing", key } as const;
    const options = { abortSignal: signal };
    const begun = client.send(new CreateMultipartUploadCommand(object), options);
    const { UploadId } = await this.#answer(begun, writing, signal);
    const upload = { ...object, UploadId };
    const stored: CompletedPart[] = [];
    try {
      for await (const body of parts) {
        const PartNumber = stored.length + 1;
        const sent = client.send(new UploadPartCommand({ ...upload, PartNumber, ...contentOf(body) }), options);
        stored.push({ PartNumber, ETag: (await this.#answer(sent, writing, signal)).ETag });
      }
      const completing = new CompleteMultipartUploadCommand({ ...upload, MultipartUpload: { Parts: stored } });
      await this.#answer(client.send(completing, options), writing, signal);
    } catch (error) {
      // Incomplete uploads cost money. Parts that cannot be removed now are left to the bucket's lifecycle rules.
      const abortSignal = AbortSignal.timeout(ABORT_MS);
      await client.send(new AbortMultipartUploadCommand(upload), { abortSignal }).catch(() => undefined);
      throw error;
    }
  }

  #object(key: string): { readonly Bucket: string; readonly Key: string } {
    const { bucket, prefix = "" } = this.#settings;
    return { Bucket: bucket, Key: `${prefix}${key}` };
  }

  /** Returns the SDK's result, and translates its errors. */
  async #answer<T>(sent: Promise<T>, request: BucketRequest, signal: AbortSignal): Promise<T> {
    try {
      return await sent;
    } catch (error) {
      if (signal.aborted) throw signal.reason;
      throw toBucketError(error, request, this.#settings);
    }
  }

  #refused(status: number, reason: string): BucketError {
    const { endpoint, bucket } = this.#settings;
    return new BucketError("REFUSED", { endpoint, bucket, status, reason });
  }
}

/** Without explicit credentials, the SDK would search this machine and its network for some. */
const UNSIGNED: S3ClientConfig = {
  credentials: { accessKeyId: "", secretAccessKey: "" },
  signer: { sign: async (request) => request },
};

/** Buckets with object lock accept only uploads with a checksum. All services support this one. */
function contentOf(body: Buffer): { readonly Body: Buffer; readonly ContentMD5: string } {
  return { Body: body, ContentMD5: createHash("md5").update(body).digest("base64") };
}

async function* joined(first: readonly Buffer[], rest: AsyncIterator<Buffer>): AsyncGenerator<Buffer, void> {
  yield* first;
  for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value;
}

/** @returns at least this many bytes, or all if there are fewer */
async function beginningOf(body: AsyncIterable<Uint8Array>, length: number): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let received = 0;
  for await (const chunk of body) {
    chunks.push(chunk);
    received += chunk.length;
    if (received >= length) break;
  }
  return Buffer.concat(chunks);
}
