/** Reads files in place over the network, by ranges: objects of a bucket, and files at URLs. */

import { type Allowance, allowsSite } from "../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { READ_ONLY } from "../../bucket/access.ts";
import { type Bucket, beginningOf } from "../../bucket/bucket.ts";
import type { ObjectRange } from "../../bucket/bucket-service.ts";
import { BucketError, causeForReaders } from "../../bucket/errors.ts";
import { openBucket } from "../../bucket/open-bucket.ts";
import { StorageError } from "../../storage/errors.ts";
import { BucketFiles } from "../bucket-files.ts";
import { Downloads } from "../download.ts";
import { isNotResponding, NOT_RESPONDING, SourceError } from "../errors.ts";
import { SilentServers } from "../silent-servers.ts";
import { CHANGED } from "./folder-reader.ts";
import type { Site, SiteReader } from "./place.ts";

type BucketFrom = Extract<SourceConfig["from"], { readonly bucket: string }>;

export interface UrlRange {
  /** Of the whole file. */
  readonly size: number;
  readonly version: string;
  /** How long ago the file was modified, by the server's clock; `NaN` if it does not say. */
  readonly ageMs: number;
  readonly bytes: Buffer;
}

/** @param allowance - restricts a source of users */
export function openSourceBucket(from: BucketFrom, allowance: Allowance | undefined): Promise<Bucket> {
  const service =
    "s3" in from
      ? ({ provider: "S3", endpoint: from.s3 } as const)
      : ({ provider: "Azure", endpoint: from.azure } as const);
  const limits = allowance && { isNamed: (site: string) => allowsSite(allowance, site), usesRole: false };
  return openBucket({ ...from, ...service, ...limits }, READ_ONLY);
}

export function openDownloads(urls: readonly string[], allowance: Allowance | undefined): Downloads {
  return new Downloads(urls, { isNamed: allowance && ((site) => allowsSite(allowance, site)) });
}

/** @throws {SourceError} `NO_RANGES`; as `Downloads.request` */
export async function readUrlRange(
  downloads: Downloads,
  url: string,
  { start, end }: Required<ObjectRange>,
  signal: AbortSignal,
): Promise<UrlRange> {
  const { headers, body } = await downloads.request("GET", url, signal, { range: `bytes=${start}-${end}` });
  const bytes = await beginningOf(body, end - start + 2);
  const [, range, size] = /^bytes (\d+-\d+)\/(\d{1,15})$/.exec(fieldOf(headers, "content-range") ?? "") ?? [];
  if (range !== `${start}-${end}` || bytes.length !== end - start + 1)
    throw new SourceError("NO_RANGES", { url, reason: "it does not support range requests" });
  const modified = fieldOf(headers, "last-modified");
  const validators = [fieldOf(headers, "etag"), modified].filter((value) => value !== undefined);
  if (validators.length === 0)
    throw new SourceError("NO_RANGES", { url, reason: "without ETag and Last-Modified, changes would go unnoticed" });
  const ageMs = Date.parse(fieldOf(headers, "date") ?? "") - Date.parse(modified ?? "");
  return { size: Number(size), version: [size, ...validators].join(" "), ageMs, bytes };
}

export async function remoteReader(
  from: Exclude<Site["from"], { readonly folder: string }>,
  allowance: Allowance | undefined,
): Promise<SiteReader> {
  const bucket =
    "urls" in from ? asBucket(openDownloads(from.urls, allowance)) : await openSourceBucket(from, allowance);
  const servers = new SilentServers();
  const files = new BucketFiles({
    readPart: (object, ...part) =>
      servers.ask("urls" in from ? object.key : from.bucket, () => bucket.readPart(object, ...part)),
    [Symbol.asyncDispose]: () => bucket[Symbol.asyncDispose](),
  });
  return {
    open: async ({ source, path, size, version }) =>
      files.openObject({ key: path, size, etag: version }, (error) => unavailable(source, error)),
    [Symbol.asyncDispose]: () => files[Symbol.asyncDispose](),
  };
}

class OtherVersion extends Error {}

function asBucket(downloads: Downloads): Pick<Bucket, "readPart"> & AsyncDisposable {
  return {
    readPart: async ({ key, etag }, range, _isUrgent, signal) => {
      const read = () => readUrlRange(downloads, key, range, signal);
      // A kept connection may have been closed.
      const { version, bytes } = await read().catch((error: unknown) =>
        error instanceof SourceError || signal.aborted ? Promise.reject(error) : read(),
      );
      if (version !== etag) throw new OtherVersion();
      return bytes;
    },
    [Symbol.asyncDispose]: () => downloads[Symbol.asyncDispose](),
  };
}

/** Readers see the reason, so it has no address. The cause is left out, because it may have a signed URL. */
function unavailable(source: string, error: unknown): StorageError {
  if (isNotResponding(error) || (error instanceof Error && error.name === "TimeoutError"))
    return new StorageError("SOURCE_UNAVAILABLE", { source, reason: NOT_RESPONDING });
  const isChanged = error instanceof OtherVersion || (error instanceof BucketError && error.code === "CHANGED");
  return new StorageError("SOURCE_UNAVAILABLE", { source, reason: isChanged ? CHANGED : failureOf(error) });
}

function failureOf(error: unknown): string {
  if (error instanceof SourceError && error.code === "REFUSED") {
    // Readers get only the code of an object store, such as `InvalidObjectState`.
    const named = /^[A-Z][\w.]{0,63}(?=: )/.exec(error.details.said ?? "") ?? [];
    return `its server responded with ${[error.details.status, ...named].join(" ")}`;
  }
  if (error instanceof SourceError && error.code === "NO_RANGES") return error.details.reason;
  const answered = error instanceof BucketError ? causeForReaders(error) : undefined;
  // The innermost code names the cause, such as `ECONNREFUSED` or `CERT_HAS_EXPIRED`.
  let code = "";
  for (let cause = error; cause instanceof Error; cause = cause.cause)
    if ("code" in cause && typeof cause.code === "string") code = `: ${cause.code}`;
  return answered ?? `its server does not deliver it${code}`;
}
