/** Fetches a URL once more if the site ended its body early, since that often is a passing fault. */
import { setTimeout as delay } from "node:timers/promises";
import type { FetchedPage } from "./fetched-page.ts";

export interface TriedPage extends FetchedPage {
  /** It ended early twice with the same bytes, so the site probably has no more, and only states a wrong length. */
  readonly isAllThereIs?: boolean;
}

/**
 * @param pauseMs - between the two requests
 * @returns the more complete response
 * @throws what the first request throws; the signal's reason
 */
export async function withSecondTry(
  fetch: () => Promise<FetchedPage>,
  pauseMs: number,
  signal: AbortSignal,
): Promise<TriedPage> {
  const first = await fetch();
  if (first.earlyEnd === undefined) return first;
  const second = await delay(pauseMs, undefined, { signal })
    .then(fetch)
    .catch(() => undefined);
  const isBetter = second?.status === first.status && (!second.isCut || second.body.size > first.body.size);
  await (isBetter ? first : second)?.[Symbol.asyncDispose]();
  const kept = isBetter ? second : { ...first, isAllThereIs: second?.payloadSha1.equals(first.payloadSha1) === true };
  if (signal.aborted) await kept[Symbol.asyncDispose]();
  signal.throwIfAborted();
  return kept;
}
