/** The retry delays of sync, which a policy can override. Pure. */
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { type Backoff, backoffMs } from "../../../platform/scheduling/backoff.ts";

const SECOND_MS = 1_000;
/** Half of the delay is random, so that nodes that failed together do not retry together. */
const JITTER = 0.5;
/** Backoff for an unreachable peer. It is short, because an attempt costs only a connection and users are waiting. */
export const PEER_RETRY: Backoff = { firstMs: 2 * SECOND_MS, maxMs: 5 * 60 * SECOND_MS, jitter: JITTER };
export const ITEM_RETRY: Backoff = { firstMs: 5 * SECOND_MS, maxMs: 60 * 60 * SECOND_MS, jitter: JITTER };
/**
 * Backoff while the volume is full. It is short, because the check is local and copying should resume soon after space
 * is freed.
 */
const DISK_FULL_RETRY = { firstMs: 5 * SECOND_MS, maxMs: 30 * SECOND_MS };

export interface RetryInput {
  readonly failures: number;
  readonly random: () => number;
  /** The policy's backoff, which overrides the defaults. */
  readonly backoff?: PolicyEntry["backoff"];
}

function retryMs(pace: Backoff, { failures, random, backoff }: RetryInput): number {
  const firstMs = backoff?.minSeconds === undefined ? pace.firstMs : backoff.minSeconds * SECOND_MS;
  const maxMs = Math.max(firstMs, backoff?.maxSeconds === undefined ? pace.maxMs : backoff.maxSeconds * SECOND_MS);
  return backoffMs({ firstMs, maxMs, jitter: JITTER }, failures, random);
}

export function peerRetryMs(pace: RetryInput): number {
  return retryMs(PEER_RETRY, pace);
}

export function itemRetryMs(pace: RetryInput): number {
  return retryMs(ITEM_RETRY, pace);
}

export function diskFullRetryMs({ failures, random }: RetryInput): number {
  return retryMs(DISK_FULL_RETRY, { failures, random });
}

/** No file waits longer, unless it stands by for many other holders. */
export function longestWaitMs({ minSeconds = 0, maxSeconds = 0 }: PolicyEntry["backoff"] = {}): number {
  return Math.max(DAY_MS, minSeconds * SECOND_MS, maxSeconds * SECOND_MS);
}
