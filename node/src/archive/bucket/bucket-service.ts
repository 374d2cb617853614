/**
 * What a provider of buckets implements: single requests, with its own retries and its errors translated. Everything
 * else is in `bucket.ts`. `test/node/buckets/bucket-compliance.test.ts` checks each provider against a real server.
 */
import type { BucketAddressing, BucketEncryption, BucketProvider } from "../../contract/config/bucket-fields.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import type { WebClientOptions } from "../../platform/outgoing/web-client.ts";

export interface BucketSettings {
  /** Absent: `S3`. */
  readonly provider?: BucketProvider | undefined;
  /** URL of the service. */
  readonly endpoint: string;
  readonly bucket: string;
  /** Prefix of all keys. */
  readonly prefix?: string | undefined;
  readonly region?: string | undefined;
  /** Absent: `Path`, which nearly all services understand. */
  readonly addressing?: BucketAddressing | undefined;
  /** What uploads to S3 request. Absent: `aws:kms` with `kmsKey`, and otherwise nothing. */
  readonly encryption?: BucketEncryption | undefined;
  readonly kmsKey?: string | undefined;
  /** Folder with one file for each key of a Secret. */
  readonly credentials?: string | undefined;
  /** Whether the role or workload identity of the process is used if the folder has no keys. Absent: true. */
  readonly usesRole?: boolean | undefined;
  /** Whether a site may have a private address. Absent: all may. */
  readonly isNamed?: WebClientOptions["isNamed"] | undefined;
  /** Replaces the system's DNS lookup. */
  readonly lookup?: WebClientOptions["lookup"];
  /** Holds back the provider's own retries of writes. `openBucket` takes it from the access. */
  readonly fence?: WriteFence | undefined;
}

export interface FolderSettings extends Pick<BucketSettings, "prefix"> {
  readonly folder: string;
}

export interface StoredObject {
  readonly key: string;
  readonly sizeBytes: number;
  /** Changes with the content. In double quotes. */
  readonly etag: string;
}

export type ObjectVersion = Pick<StoredObject, "key" | "etag">;

/** Inclusive offsets. Without `end`, up to the end of the object. */
export interface ObjectRange {
  readonly start: number;
  readonly end?: number;
}

export interface Download {
  /** The HTTP status: 206 if the body is a range. */
  readonly status: number;
  readonly body: AsyncIterable<Buffer>;
}

export interface RequestLimits {
  readonly signal: AbortSignal;
  /** Attempts for a request that got no response or was throttled. */
  readonly attempts: number;
  /** A chunk of a download has to be valid only until the next one is requested. */
  readonly isReused?: boolean;
}

/** Keys include the prefix. Every method throws {BucketError}, {PeerError}, or anything after the signal's abort. */
export interface BucketService extends AsyncDisposable {
  /** In key order. */
  readonly list: (prefix: string, limits: RequestLimits) => AsyncIterable<StoredObject>;
  /** For a provider at which a list costs more than a look at one object. */
  readonly find?: (key: string, limits: RequestLimits) => Promise<StoredObject | undefined>;
  /** @throws {BucketError} `CHANGED` if the object was replaced or deleted */
  readonly get: (object: ObjectVersion, range: ObjectRange | undefined, limits: RequestLimits) => Promise<Download>;
  readonly put: (key: string, body: Buffer, limits: RequestLimits) => Promise<void>;
  /**
   * The object appears only after the last of the two or more parts. Each is stored before the next is requested.
   *
   * @param similar - may begin with the same bytes, which a service can then copy instead of receiving them
   */
  readonly putParts: (
    key: string,
    parts: AsyncIterable<Buffer>,
    limits: RequestLimits,
    similar?: StoredObject,
  ) => Promise<void>;
  /** May throw `CHANGED` if there is no such object. */
  readonly delete: (key: string, limits: RequestLimits) => Promise<void>;
}
