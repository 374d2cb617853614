/** Computes retry delays: exponential backoff with jitter. Pure. */
import type { PolicyEntry } from "../../../contract/documents.ts";

const SECOND_MS = 1_000;
/** Backoff for an unreachable peer. It is short, because an attempt costs only a connection and users are waiting. */
const PEER_RETRY = { firstMs: 2 * SECOND_MS, capMs: 5 * 60 * SECOND_MS };
const ITEM_RETRY = { firstMs: 5 * SECOND_MS, capMs: 60 * 60 * SECOND_MS };
/**
 * Backoff while the volume is full. It is short, because the check is local and copying should resume soon after space
 * is freed.
 */
const DISK_FULL_RETRY = { firstMs: 5 * SECOND_MS, capMs: 30 * SECOND_MS };

export interface RetryInput {
  readonly failures: number;
  readonly random: () => number;
  /** The policy's backoff, which overrides the defaults. */
  readonly backoff?: PolicyEntry["backoff"];
}

/** Half of the delay is random, so that nodes that failed together do not retry together. */
function retryMs(pace: typeof PEER_RETRY, { failures, random, backoff }: RetryInput): number {
  const firstMs = backoff?.minSeconds === undefined ? pace.firstMs : backoff.minSeconds * SECOND_MS;
  const capMs = Math.max(firstMs, backoff?.maxSeconds === undefined ? pace.capMs : backoff.maxSeconds * SECOND_MS);
  const fullMs = Math.min(capMs, firstMs * 2 ** Math.max(0, failures - 1));
  return Math.round(fullMs * (0.5 + random() / 2));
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
