/** Decides what follows when a blob cannot be indexed: a pause, another attempt, or a retry much later. */
import { isFileFault, StorageError } from "../../archive/storage/errors.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { isStall } from "../../platform/threads/errors.ts";

/** Attempts per blob. Reads may fail temporarily (disk, network), and a thread may run out of memory. */
export const ATTEMPTS = 3;
/**
 * Attempts per blob if only the whole node exited. Usually a user or the system stopped it, and the blob was not the
 * cause.
 */
const ATTEMPTS_ACROSS_RESTARTS = 10;
/** Retry interval for blobs that could not be read from the bucket, which may have recovered or have them again. */
const BUCKET_RETRY_MS = 15 * 60_000;

export interface FailureDeps {
  readonly nowMs: () => number;
  /** Waits before retrying an unavailable bucket. A withdrawal ends the wait. */
  readonly pause: () => Promise<void>;
  /** Version of this program: blobs that another version set aside are tried again. */
  readonly program: string;
  /** Why the previous thread exited, unless it was stopped on purpose. */
  readonly lastEnd: string | undefined;
}

/**
 * The sources that were waited for in vain. They are not waited for again, because one may stay away for good, and must not
 * hold up other files.
 */
export type AwaySources = Set<string | undefined>;

/**
 * Decides whether a blob has crashed the thread too often.
 *
 * @param crashes - earlier attempts that did not end
 * @returns the reason to set the blob aside, or `undefined` to try again
 */
export function crashReason({ lastEnd }: FailureDeps, crashes: number): string | undefined {
  if (crashes < (lastEnd === undefined ? ATTEMPTS_ACROSS_RESTARTS : ATTEMPTS)) return undefined;
  return `indexing it crashed the thread ${crashes} times: ${lastEnd ?? "the node exited"}`;
}

export const bucketTurn = ({ nowMs }: FailureDeps): string => `bucket ${Math.floor(nowMs() / BUCKET_RETRY_MS)}`;
export const dayTurn = (): string => `day ${Math.floor(Date.now() / DAY_MS)}`;

/** The marker stored with a blob that is set aside. It decides when the blob is retried. */
export const retryMarker = (deps: FailureDeps, error: unknown): string =>
  // A missing or damaged file may be repaired, so it is retried like one in an unavailable bucket.
  isOutage(error) || isFileFault(error) || isStall(error) ? bucketTurn(deps) : deps.program;

function isOutage(error: unknown): boolean {
  return error instanceof StorageError && (error.code === "BUCKET_FAILED" || error.code === "SOURCE_UNAVAILABLE");
}

export function unavailableSource(error: unknown): string | undefined {
  return error instanceof StorageError && error.code === "SOURCE_UNAVAILABLE" ? error.details.source : undefined;
}

/** Without a pause, a bucket outage would set aside all of its blobs almost at once. */
export async function pauseAfter(error: unknown, { pause }: FailureDeps, away: AwaySources): Promise<void> {
  const source = unavailableSource(error);
  if (source !== undefined && away.has(source)) return;
  if (isOutage(error)) await pause();
}
