/** Fetches a page from the peer that returned it as a hit, as that peer recorded it. */

import { WarcError } from "../../archive/warc/errors.ts";
import { decodeContent } from "../../archive/warc/index.ts";
import { replayPath } from "../../contract/collections/replay-path.ts";
import { timestampOf } from "../../model/captures/timestamp.ts";
import { CAPTURES_PATH } from "../../protocol/search-messages.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";
import type { LeafPresentation } from "./leaf-response.ts";

/** As much as the index reads of a page, and more than most documents have. */
const MAX_BYTES = 32 * 1024 * 1024;

/** The records in which crawlers store browser-rendered text. The date of a hit may be that of such a record. */
const RENDERED_TEXT_PREFIXES = ["urn:text:", "urn:textFinal:"] as const;

export interface FetchedPage {
  readonly contentType: string | undefined;
  /** Without content encoding. */
  readonly body: Uint8Array;
  /** True if the body was truncated. */
  readonly isCut: boolean;
  /** True for the page's browser-rendered text. */
  readonly isShownText: boolean;
}

/**
 * @param signal - aborts when the caller is done, so that nothing more is sent
 * @returns `undefined` when the peer does not serve this capture
 * @throws whatever the call throws
 */
export async function fetchPage(
  calls: Pick<PeerCalls, "stream">,
  nodeId: string,
  shown: ShownCapture,
  signal: AbortSignal,
): Promise<FetchedPage | undefined> {
  const page = await fetchCapture(calls, nodeId, shown, signal);
  return page === undefined ? fetchRenderedText(calls, nodeId, shown, signal) : { ...page, isShownText: false };
}

/** Like {@link fetchPage}, for the text that a browser showed. */
export async function fetchRenderedText(
  calls: Pick<PeerCalls, "stream">,
  nodeId: string,
  shown: ShownCapture,
  signal: AbortSignal,
): Promise<FetchedPage | undefined> {
  for (const urn of RENDERED_TEXT_PREFIXES) {
    const text = await fetchCapture(calls, nodeId, { ...shown, url: `${urn}${shown.url}` }, signal);
    if (text !== undefined) return { ...text, isShownText: true };
  }
  return undefined;
}

type ShownCapture = Pick<LeafPresentation, "collection" | "timestamp" | "url">;

async function fetchCapture(
  calls: Pick<PeerCalls, "stream">,
  nodeId: string,
  { collection, timestamp, url }: ShownCapture,
  signal: AbortSignal,
): Promise<Omit<FetchedPage, "isShownText"> | undefined> {
  const path = `${CAPTURES_PATH}${replayPath(collection, timestamp, url)}`;
  const { headers, body } = await calls.stream(nodeId, { method: "GET", path }, signal);
  // Only captures have this header, whatever their status. The peer may have returned the nearest one.
  const recordedMs = Date.parse(headers["memento-datetime"] ?? "");
  if (Number.isNaN(recordedMs) || timestampOf(new Date(recordedMs)) !== timestamp) return undefined;
  const http = { startLine: "", status: 200, method: undefined, headers: Object.entries(headers), length: 0 };
  const parts: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const part of decodeContent({ http, body, length: undefined }, Number.MAX_SAFE_INTEGER)) {
      parts.push(part);
      length += part.length;
      if (length > MAX_BYTES) break;
    }
  } catch (error) {
    // The index also uses the data before the damage.
    if (!(error instanceof WarcError)) throw error;
  }
  const page = Buffer.concat(parts).subarray(0, MAX_BYTES);
  return { contentType: headers["content-type"], body: page, isCut: length > MAX_BYTES };
}
