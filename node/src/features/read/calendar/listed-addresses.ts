/** Lists the URLs of a collection that share a prefix, with the number of captures of each. */
import { commonLength } from "../../../archive/catalog/key-ranges.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import { type CdxView, capturesOf, type ListedCapture } from "../../../model/captures/listed-captures.ts";

export interface ListedAddress {
  readonly url: string;
  readonly mime: string | undefined;
  readonly captures: number;
  readonly first: string;
  readonly last: string;
}

/** URLs per page of the list. */
const PAGE_SIZE = 100;
/** As many as one response of the CDX service has. */
const READ_CAPTURES = 100_000;
/** Media types of documents, as opposed to the resources of pages. */
const READABLE = /html|pdf|text\/plain|msword|officedocument|opendocument|epub|rtf/;

/** Keys have only these characters. A longer start would not fit into a link. */
const START = /^[!-~]{1,500}$/;

const REVISIT = "warc/revisit";
const FIELDS = "urlkey,url,timestamp,mime";

/** Where a page of the list begins. */
export interface ListPlace {
  /** A sort key, or its beginning; empty for the first one. */
  readonly start: string;
  /** URLs to skip from there. */
  readonly offset: number;
}

export interface AddressChoice extends ListPlace {
  readonly isPagesOnly: boolean;
}

export interface AddressList {
  readonly addresses: readonly ListedAddress[];
  /** Absent on the last page. */
  readonly next: ListPlace | undefined;
  /** Set if the list ends because no more than this many captures are read. */
  readonly endsAfter?: number;
}

export async function listAddresses(
  view: Pick<ViewReader, "cdxFrom">,
  prefix: string,
  { isPagesOnly, start, offset }: AddressChoice,
  signal: AbortSignal,
): Promise<AddressList> {
  const query = { url: prefix, fields: FIELDS, limit: String(READ_CAPTURES) };
  const isListed = ({ mime = "" }: ListedAddress): boolean => !isPagesOnly || READABLE.test(mime);
  const found: ListedAddress[] = [];
  let [toSkip, read, previous] = [offset, 0, ""];
  for await (const { key, address } of addressesOf(startingAt(view, start), query, signal)) {
    const here = placeBetween(previous, key, toSkip);
    previous = key;
    read += address.captures;
    // Some captures of this URL may not have been read.
    if (read >= READ_CAPTURES && here !== undefined) return { addresses: found, next: here };
    if (!isListed(address)) continue;
    if (found.length === PAGE_SIZE) return { addresses: found, next: here ?? { start, offset: offset + PAGE_SIZE } };
    if (toSkip === 0) found.push(address);
    toSkip = Math.max(0, toSkip - 1);
  }
  return { addresses: found, next: undefined, ...(read >= READ_CAPTURES && { endsAfter: read }) };
}

function startingAt(view: Pick<ViewReader, "cdxFrom">, start: string): CdxView {
  return { cdx: view.cdxFrom.bind(view, START.test(start) ? start : "") };
}

/** Has the shortest start that sorts after the previous key. Absent for the first key, and if it is too long. */
function placeBetween(previous: string, key: string, offset: number): ListPlace | undefined {
  const start = key.slice(0, commonLength(previous, key) + 1);
  return previous !== "" && START.test(start) ? { start, offset } : undefined;
}

/** The index is sorted by URL, so the captures of one URL are adjacent, oldest first. */
async function* addressesOf(
  ...query: Parameters<typeof capturesOf>
): AsyncGenerator<{ readonly key: string; readonly address: ListedAddress }, void> {
  let key = "";
  let address: ListedAddress | undefined;
  for await (const part of capturesOf(...query)) {
    for (const capture of part) {
      if (address !== undefined && capture.urlkey !== key) {
        yield { key, address };
        address = undefined;
      }
      key = capture.urlkey ?? "";
      address = withCapture(address, capture);
    }
  }
  if (address !== undefined) yield { key, address };
}

function withCapture(
  before: ListedAddress | undefined,
  { url, timestamp, mime }: Pick<ListedCapture, "url" | "timestamp" | "mime">,
): ListedAddress {
  return {
    url,
    captures: (before?.captures ?? 0) + 1,
    first: before?.first ?? timestamp,
    last: timestamp,
    // A revisit has the type of what it refers to.
    mime: mime === undefined || mime === REVISIT ? before?.mime : mime,
  };
}
