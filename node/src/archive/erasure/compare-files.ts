/**
 * Compares a file with another that may be its copy without erased pages, record by record. It believes neither file's digests
 * nor anything that their sender says. Runs in one of the worker threads that parse files.
 */
import { hash } from "node:crypto";
import { fieldOf } from "../../model/captures/header-field.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { AttachedRecord, PageCapture } from "../captures/attached-records.ts";
import { readCaptures } from "../captures/read-captures.ts";
import { wrappedPage } from "../captures/record-address.ts";
import { isNote } from "../captures/record-class.ts";
import { placeKey } from "../captures/record-place.ts";
import { surt } from "../captures/surt.ts";
import type { ArchiveRecord, ByteSource, CaptureRow } from "../warc/index.ts";
import { type Difference, MAX_ADDED, MAX_ADDRESSES } from "./file-difference.ts";
import { erasedCaptures } from "./page-scope.ts";
import { recordsOf } from "./rewrite-file.ts";
import { digestOf, survey } from "./survey.ts";

const ADDRESS_CHARS = 2_048;

export interface KnownRecord extends Pick<AttachedRecord, "offset" | "skip"> {
  readonly page: PageCapture;
}

/**
 * @param pages - the withdrawn pages, whose records the copy may lack
 * @param known - records of these pages according to this archive's catalog, which also knows the page of orphans
 * @throws {ErasureError} `REWRITE_FAILED` if a part of either file cannot be read
 */
export async function compareFiles(
  original: ByteSource,
  copy: ByteSource,
  pages: readonly AddressInTime[],
  known: readonly KnownRecord[] = [],
): Promise<Difference> {
  const inCopy = await placesByDigest(copy);
  const ofPages = new Set([
    ...(await survey(original, pages.flatMap(erasedCaptures))).ofPages.keys(),
    ...known.map(placeKey),
  ]);
  const [matched, addresses] = [new Set<string>(), new Set<string>()];
  const counts = { keptCaptures: 0, erasedCaptures: 0, lostRecords: 0 };
  for await (const { place, digest, url, isCapture } of digestsOf(original, known, pages)) {
    if (inCopy.has(digest)) {
      matched.add(digest);
      counts.keptCaptures += Number(isCapture);
    } else if (ofPages.has(place)) {
      counts.erasedCaptures += Number(isCapture);
      if (url !== "" && addresses.size <= MAX_ADDRESSES) addresses.add(url.slice(0, ADDRESS_CHARS));
    } else counts.lostRecords += 1;
  }
  const added = [...inCopy].flatMap(([digest, places]) => (matched.has(digest) ? [] : places));
  return { ...counts, addresses: [...addresses], ...(added.length <= MAX_ADDED && { added }) };
}

async function placesByDigest(source: ByteSource): Promise<ReadonlyMap<string, readonly string[]>> {
  const places = new Map<string, string[]>();
  for await (const { place, digest } of digestsOf(source)) {
    const known = places.get(digest) ?? [];
    known.push(place);
    places.set(digest, known);
  }
  return places;
}

/**
 * Hashes each record, together with the key under which it is listed. That key can depend on another record: without its request,
 * the response to a POST would pass for that of a GET.
 */
async function* digestsOf(
  source: ByteSource,
  known: readonly KnownRecord[] = [],
  withdrawn: readonly AddressInTime[] = [],
) {
  const captures = new Map<string, { readonly key: string; readonly isCapture: boolean }>();
  const urls = new Map(withdrawn.map(({ address }) => [surt(address), address]));
  const pages = new Map<string, string | undefined>();
  const row = (one: CaptureRow): void => {
    captures.set(placeKey(one.place), { key: `${one.method} ${one.urlkey}`, isCapture: !isNote(one) });
    urls.set(one.urlkey, one.url);
  };
  const attached = (records: readonly AttachedRecord[]): void => {
    for (const one of records) pages.set(placeKey(one), one.pages[0]?.urlkey);
    for (const one of known) pages.set(placeKey(one), one.page.urlkey);
  };
  await readCaptures(source, { row, attached });
  for await (const record of recordsOf(source)) {
    const place = placeKey(record.place);
    const { key = "", isCapture = false } = captures.get(place) ?? {};
    const digest = hash(
      "sha256",
      JSON.stringify([record.format, record.version, key, await digestOf(record)]),
      "base64",
    );
    yield { place, digest, url: addressOf(record, pages.get(place), urls), isCapture };
  }
}

/**
 * An address such as `file:///screenshot.png` does not tell whose record it is, so its page follows in brackets.
 *
 * @param pageKey - of the page to which the record is attached
 * @param urls - those of the file's captures and of the withdrawn pages, by their keys
 */
function addressOf(record: ArchiveRecord, pageKey: string | undefined, urls: ReadonlyMap<string, string>): string {
  const { targetUri: url = "", headers } = record;
  if (pageKey === undefined || wrappedPage(url) !== undefined) return url;
  const page = urls.get(pageKey) ?? fieldOf(headers, "warc-refers-to-target-uri") ?? pageKey;
  return url === "" ? page : `${url} (${page})`;
}
