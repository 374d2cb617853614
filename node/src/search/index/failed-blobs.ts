/** Decides what follows when a blob cannot be indexed: a pause, another attempt, or a retry much later. */
import { isFileFault, StorageError } from "../../archive/storage/errors.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { isStall } from "../../platform/threads/errors.ts";

/**
 * How often indexing a blob is tried before the blob is set aside, which means skipped until a later retry. Reads may fail
 * temporarily (disk, network), and a thread may run out of memory.
 */
export const ATTEMPTS = 3;
/**
 * How often indexing a blob is tried if the last attempt ended because the whole process exited, and not just the indexing
 * thread. The limit is higher, because usually a user or the system stopped the process, and the blob was not the cause.
 */
const ATTEMPTS_ACROSS_RESTARTS = 10;
/** Retry interval for blobs that could not be read from the bucket, which may have recovered or have them again. */
const BUCKET_RETRY_MS = 15 * 60_000;

export interface FailureDeps {
  readonly nowMs: () => number;
  /** Waits before retrying an unavailable bucket. A withdrawal ends the wait. */
  readonly pause: () => Promise<void>;
  /** The version of this program. Blobs that another version failed to index are tried again. */
  readonly program: string;
  /**
   * Why the previous indexing thread of this process exited. `undefined` if there was none, or if it was stopped on purpose.
   */
  readonly lastEnd: string | undefined;
}

/**
 * The names of the sources that stayed unavailable although the indexer paused and retried. It does not pause for their
 * other files, because a source may stay away for good, and must not hold up the files of others.
 */
export type AwaySources = Set<string | undefined>;

/**
 * Decides whether indexing a blob has crashed the thread so often that the blob is set aside: skipped until a later retry.
 *
 * @param crashes - how many earlier attempts began but never ended
 * @returns the reason to set the blob aside, or `undefined` to try again
 */
export function crashReason({ lastEnd }: FailureDeps, crashes: number): string | undefined {
  if (crashes < (lastEnd === undefined ? ATTEMPTS_ACROSS_RESTARTS : ATTEMPTS)) return undefined;
  return `indexing it crashed the thread ${crashes} times: ${lastEnd ?? "the node exited"}`;
}

export const bucketTurn = ({ nowMs }: FailureDeps): string => `bucket ${Math.floor(nowMs() / BUCKET_RETRY_MS)}`;
export const dayTurn = (): string => `day ${Math.floor(Date.now() / DAY_MS)}`;

/**
 * The string that is stored with a blob that could not be indexed. The blob is retried when the string is no longer current.
 * For a failure that may pass, it names the present period of `BUCKET_RETRY_MS`. Otherwise it is the program's version, so
 * only another version retries.
 */
export const retryMarker = (deps: FailureDeps, error: unknown): string =>
  // A missing or damaged file may be repaired, so it is retried like one in an unavailable bucket.
  isOutage(error) || isFileFault(error) || isStall(error) ? bucketTurn(deps) : deps.program;

function isOutage(error: unknown): boolean {
  return error instanceof StorageError && (error.code === "BUCKET_FAILED" || error.code === "SOURCE_UNAVAILABLE");
}

export function unavailableSource(error: unknown): string | undefined {
  return error instanceof StorageError && error.code === "SOURCE_UNAVAILABLE" ? error.details.source : undefined;
}

/**
 * Pauses indexing if the error says that a bucket or source is unavailable. Otherwise all of its blobs would use up their
 * attempts within moments, and be skipped until a later retry. There is no pause for a source in `away`, which was already
 * waited for.
 */
export async function pauseAfter(error: unknown, { pause }: FailureDeps, away: AwaySources): Promise<void> {
  const source = unavailableSource(error);
  if (source !== undefined && away.has(source)) return;
  if (isOutage(error)) await pause();
}
