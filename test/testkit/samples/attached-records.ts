/** The records that Scoop, Brozzler and Wpull store for a page under other addresses. */
import { httpResponse, warcRecord } from "./warc-builder.ts";

export const SCREENSHOT = "file:///screenshot.png";
export const videoOf = (page: string): string => `youtube-dl:00001:${page}`;
export const snapshotOf = (page: string): string => `urn:X-wpull:snapshot?url=${page}`;

/** @param word - the content of each record */
export function attachedRecords(page: string, word: string, date = "2026-01-02T03:04:05Z"): readonly Buffer[] {
  const fields = { "WARC-Refers-To-Target-URI": page };
  return [
    warcRecord({ uri: SCREENSHOT, date, block: httpResponse({ body: word }), fields }),
    warcRecord({ type: "resource", uri: videoOf(page), date, block: word }),
    warcRecord({ type: "resource", uri: snapshotOf(page), date, block: word }),
    warcRecord({ type: "metadata", date, contentType: "application/warc-fields", block: `title: ${word}\r\n`, fields }),
  ];
}
