/** Lists the URLs of a collection that share a prefix, with the number of captures of each. */
import type { ViewReader } from "../../../archive/reader.ts";
import { capturesOf, type ListedCapture } from "../../../model/captures/listed-captures.ts";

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

const REVISIT = "warc/revisit";
const FIELDS = "urlkey,url,timestamp,mime";

export interface AddressChoice {
  readonly isPagesOnly: boolean;
  /** URLs to skip. */
  readonly offset: number;
}

export interface AddressList {
  readonly addresses: readonly ListedAddress[];
  /** `offset` of the next page; absent on the last one. */
  readonly next: number | undefined;
  /** Set if the list ends because no more than this many captures are read. */
  readonly endsAfter?: number;
}

export async function listAddresses(
  view: ViewReader,
  prefix: string,
  { isPagesOnly, offset }: AddressChoice,
  signal: AbortSignal,
): Promise<AddressList> {
  const found: ListedAddress[] = [];
  let passed = 0;
  let read = 0;
  for await (const address of addressesOf(
    view,
    { url: prefix, fields: FIELDS, limit: String(READ_CAPTURES) },
    signal,
  )) {
    read += address.captures;
    if (isPagesOnly && !READABLE.test(address.mime ?? "")) continue;
    passed += 1;
    if (passed <= offset) continue;
    if (found.length === PAGE_SIZE) return { addresses: found, next: offset + PAGE_SIZE };
    found.push(address);
  }
  return { addresses: found, next: undefined, ...(read >= READ_CAPTURES && { endsAfter: read }) };
}

/** The index is sorted by URL, so the captures of one URL are adjacent, oldest first. */
async function* addressesOf(...query: Parameters<typeof capturesOf>): AsyncGenerator<ListedAddress, void> {
  let key: string | undefined;
  let address: ListedAddress | undefined;
  for await (const part of capturesOf(...query)) {
    for (const capture of part) {
      if (address !== undefined && capture.urlkey !== key) {
        yield address;
        address = undefined;
      }
      key = capture.urlkey;
      address = withCapture(address, capture);
    }
  }
  if (address !== undefined) yield address;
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
