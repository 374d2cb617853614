/** Cuts a page for a peer from a range of the capture index. */
import type { CaptureRange, StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import type { CaptureListService } from "../../../archive/services/raw-capture-service.ts";
import { type IndexPage, type IndexRequest, type IndexRow, READ } from "../../../protocol/read-messages.ts";

/** A page ends at the next key or time after this many characters. JSON takes at most six bytes for each. */
const PAGE_CHARS = 1024 ** 2;
/** Names and fixed-length members of a row, in the same unit. */
const ROW_CHARS = 64;

export async function indexPage(
  lists: Pick<CaptureListService, "scan">,
  request: IndexRequest,
  signal: AbortSignal,
): Promise<Pick<IndexPage, "rows" | "more">> {
  const rows: IndexRow[] = [];
  let chars = 0;
  for await (const capture of capturesOf(lists, request, signal)) {
    const last = rows.at(-1);
    const isSameMoment = last?.urlkey === capture.urlkey && last.timestamp === capture.timestamp;
    const isFull = rows.length >= request.limit || chars >= PAGE_CHARS;
    // If one second of one key overflows even the reserve, its remaining rows are skipped.
    const isOverflowing = rows.length >= 2 * READ.indexRows || chars >= 2 * PAGE_CHARS;
    if (isSameMoment ? isOverflowing : isFull) return { rows, more: true };
    const { urlkey, url, filename, redirect = "", requestBody = "" } = capture;
    const lengths = [urlkey, url, filename, redirect, requestBody].map(({ length }) => length);
    if (Math.max(...lengths) > READ.textChars || urlkey === "" || url === "") continue;
    chars += lengths.reduce((sum, length) => sum + length, ROW_CHARS);
    rows.push(rowOf(capture));
  }
  return { rows, more: false };
}

async function* capturesOf(
  lists: Pick<CaptureListService, "scan">,
  request: IndexRequest,
  signal: AbortSignal,
): AsyncGenerator<StoredCapture, void> {
  const { collection, after } = request;
  for (const range of remainingRanges(request)) {
    for await (const batch of lists.scan(collection, range, signal)) {
      yield* batch.filter(({ urlkey, timestamp }) => urlkey !== after?.urlkey || timestamp !== after.timestamp);
    }
  }
}

/** After a row: the rest of its key, and then the further keys. */
function remainingRanges(request: IndexRequest): readonly CaptureRange[] {
  const { key_from: keyFrom, key_to: keyTo, from: timeFrom, to: timeTo, descending = false, after } = request;
  const whole = { keyFrom, keyTo, timeFrom, timeTo, descending };
  if (after === undefined) return [whole];
  const { urlkey, timestamp } = after;
  const rest = { ...whole, keyFrom: urlkey, keyTo: undefined, [descending ? "timeTo" : "timeFrom"]: timestamp };
  if (keyTo === undefined) return [rest];
  return [rest, descending ? { ...whole, keyTo: urlkey } : { ...whole, keyFrom: `${urlkey}\u0001` }];
}

/** A text from a hostile file must not make the whole page invalid, so the short ones are cut. */
function rowOf(capture: StoredCapture): IndexRow {
  const { urlkey, timestamp, url, status, method, requestBody, redirect, place } = capture;
  return {
    urlkey,
    timestamp,
    url,
    mime: capture.mime.slice(0, 255),
    digest: capture.digest.slice(0, 200),
    type: capture.type.slice(0, 64),
    file: capture.hash,
    filename: capture.filename.slice(0, 1_024),
    ...place,
    ...(status !== undefined && status >= 0 && status <= 999 && { status }),
    ...(method !== undefined && { method: method.slice(0, 64) }),
    ...(requestBody !== undefined && { request_body: requestBody }),
    ...(redirect !== undefined && { redirect }),
  };
}
