/**
 * The archive files. They are not compressed and resources have no real payload, so the bench measures the cost
 * of a capture and of a page. The benches `warc` and `ingest` measure the cost of a byte.
 */
import { httpResponse, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import type { Originals } from "../corpus/originals.ts";
import { isImage, payloadOf, realCaptures, recordsOf } from "../corpus/pages.ts";
import { htmlOf, makePage } from "../synthetic-pages.ts";

export const PAGES_PER_FILE = 1_000;
export const STYLES_PER_PAGE = 9;
/** No index reads the payload of an image. */
const IMAGE_BYTES = 256;
const HOSTS = 500;
/** Knuth's multiplicative hash: the captures of a file are spread over the whole catalog, which is its worst case. */
const scattered = (n: number): string => (Math.imul(n, 2_654_435_761) >>> 0).toString(36);

/** @param first - the number of its first page */
export function realPagesFile(originals: Originals, first: number): Buffer {
  const records = realCaptures(originals, first, first + PAGES_PER_FILE).flatMap((capture) =>
    recordsOf(capture, payloadOf(capture).subarray(0, isImage(capture) ? IMAGE_BYTES : undefined)),
  );
  return Buffer.concat([warcinfo(), ...records]);
}

/** Short generated pages, for benches that only need a load. */
export function pagesFile(first: number): Buffer {
  const records = Array.from({ length: PAGES_PER_FILE }, (_none, at) => {
    const page = makePage(first + at);
    const date = page.timestamp.replace(/^(....)(..)(..).*/, "$1-$2-$3T00:00:00Z");
    return warcRecord({ uri: page.url, date, block: httpResponse({ body: htmlOf(page) }) });
  });
  return Buffer.concat([warcinfo(), ...records]);
}

/** @param resource - from 1 to `STYLES_PER_PAGE` */
export const resourceUrl = (page: number, resource: number): string =>
  `https://site${page % HOSTS}.example.org/static/${scattered(page)}/style-${resource}.css`;

/** The style sheets of the same pages. They are captures, but have no searchable text. */
export function resourcesFile(first: number): Buffer {
  const records: string[] = [];
  for (let page = first; page < first + PAGES_PER_FILE; page += 1) {
    for (let resource = 1; resource <= STYLES_PER_PAGE; resource += 1) records.push(resourceRecord(page, resource));
  }
  return Buffer.concat([warcinfo(), Buffer.from(records.join(""))]);
}

/** Several times cheaper than `warcRecord`, which computes digests. */
function resourceRecord(page: number, resource: number): string {
  const block = `HTTP/1.1 200 OK\r\nContent-Type: text/css\r\n\r\n.page${page}{order:${resource}}`;
  const header = [
    "WARC/1.0",
    "WARC-Type: response",
    `WARC-Target-URI: ${resourceUrl(page, resource)}`,
    "WARC-Date: 2026-01-02T03:04:05Z",
    `WARC-Record-ID: <urn:bench:${page}:${resource}>`,
    "Content-Type: application/http; msgtype=response",
    `Content-Length: ${block.length}`,
  ];
  return `${header.join("\r\n")}\r\n\r\n${block}\r\n\r\n`;
}
