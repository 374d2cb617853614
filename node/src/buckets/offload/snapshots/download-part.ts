/** Downloads one object of an index snapshot, and verifies its digest. */
import { rm } from "node:fs/promises";
import { createGunzip } from "node:zlib";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { BucketError } from "../../../archive/bucket/errors.ts";
import type { SnapshotPart } from "../../../model/replicas/member-api.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { downloadVerified } from "../download-verified.ts";
import { OffloadError } from "../errors.ts";

type Source = Pick<Bucket, "read">;

const RETRY = { firstMs: 1_000, maxMs: 30_000 } as const;
/** About half a minute while a start waits, and an hour while the archive serves. */
export const ATTEMPTS = { atStart: 6, inBackground: 120 } as const;

/** After a failure, the caller removes the file. */
export function downloadPart(bucket: Source, part: SnapshotPart, path: string, signal: AbortSignal): Promise<void> {
  // Opens the stream only when it is read: one that fails before that would have no listener for its error.
  async function* content(): AsyncGenerator<Uint8Array, void> {
    yield* bucket.read(part, signal).compose(createGunzip()) as AsyncIterable<Uint8Array>;
  }
  return downloadVerified(path, content(), part.content);
}

/** Outlasts an outage, because the alternative is to read every file. A failure leaves no file. */
export async function downloadWithRetries(
  bucket: Source,
  part: SnapshotPart,
  path: string,
  signal: AbortSignal,
  maxAttempts: number = ATTEMPTS.atStart,
): Promise<void> {
  for (let attempts = 1; ; attempts += 1) {
    try {
      return await downloadPart(bucket, part, path, signal);
    } catch (error) {
      await rm(path, { force: true });
      const isVolumeFull = ["ENOSPC", "EDQUOT"].includes(String((error as NodeJS.ErrnoException).code));
      if (isDamage(error) || isVolumeFull || attempts === maxAttempts) throw error;
    }
    await background.pause(backoffMs(RETRY, attempts), { signal });
  }
}

/** Whether the object is gone or has other content. */
export function isDamage(error: unknown): boolean {
  if (error instanceof BucketError) return error.code === "CHANGED";
  return error instanceof OffloadError || String((error as NodeJS.ErrnoException).code).startsWith("Z_");
}
