/** Translates AWS SDK errors into bucket errors. */
import { S3ServiceException } from "@aws-sdk/client-s3";
import { BucketError } from "./errors.ts";

export interface BucketRequest {
  readonly action: "listing" | "reading" | "writing" | "deleting";
  readonly key?: string;
}

interface BucketLocation {
  readonly endpoint: string;
  readonly bucket: string;
}

/** Error codes for expired temporary credentials. */
const EXPIRED: ReadonlySet<string> = new Set(["ExpiredToken", "InvalidToken", "TokenRefreshRequired"]);

/** @returns the error itself when no service responded */
export function toBucketError(error: unknown, { action, key = "" }: BucketRequest, place: BucketLocation): unknown {
  const status = statusOf(error);
  if (status === undefined) return error;
  const { name, message } = error as Error;
  if (name === "NoSuchBucket") return new BucketError("NO_BUCKET", place);
  if (name === "InvalidAccessKeyId" || name === "SignatureDoesNotMatch")
    return new BucketError("BAD_CREDENTIALS", place);
  if (EXPIRED.has(name)) return new BucketError("EXPIRED_CREDENTIALS", place);
  if (name === "AccessDenied") return new BucketError("DENIED", { ...place, action });
  if (status === 412 || name === "NoSuchKey") return new BucketError("CHANGED", { key });
  const isSaid = error instanceof S3ServiceException && message !== "" && message !== "UnknownError";
  return new BucketError("REFUSED", { ...place, status, reason: isSaid ? message : "without a reason" });
}

/** `undefined` when no service responded. */
function statusOf(error: unknown): number | undefined {
  const { $metadata, $response } = error as {
    readonly $metadata?: { readonly httpStatusCode?: number };
    readonly $response?: { readonly statusCode?: number };
  };
  return $metadata?.httpStatusCode ?? $response?.statusCode;
}
