/** Lists the sites of which there are captures, with one index look-up for each host instead of reading all its captures. */
import type { CaptureReader, StoredCapture } from "../catalog/stored-capture.ts";
import type { View } from "../services/view.ts";

export interface OriginService {
  /**
   * Origins of the first captures of each host, in index order.
   *
   * @param keyPrefix - the beginning of a SURT key, such as `org,exam`
   */
  startingWith(view: View, keyPrefix: string, signal: AbortSignal): AsyncIterable<string>;
}

/** Bounds the work for one request. */
const MAX_HOSTS = 500;
/** Sorts after every character of a key. */
const LAST_CHARACTER = "\x7f";

export async function* originsStartingWith(
  captures: CaptureReader,
  collection: string,
  keyPrefix: string,
  signal: AbortSignal,
): AsyncGenerator<string, void> {
  const keyTo = keyPrefix + LAST_CHARACTER;
  let keyFrom = keyPrefix;
  for (let hosts = 0; hosts < MAX_HOSTS; hosts += 1) {
    const range = { keyFrom, keyTo, timeFrom: undefined, timeTo: undefined, descending: false };
    const batch = await firstBatch(captures.scan(collection, range, signal));
    const last = batch.at(-1);
    if (last === undefined) return;
    yield* new Set(batch.flatMap(({ url }) => URL.parse(url)?.origin ?? []));
    // `)` ends the host in a key.
    keyFrom = last.urlkey.replace(/\).*/s, ")") + LAST_CHARACTER;
  }
}

async function firstBatch(batches: AsyncIterable<readonly StoredCapture[]>): Promise<readonly StoredCapture[]> {
  for await (const batch of batches) return batch;
  return [];
}
