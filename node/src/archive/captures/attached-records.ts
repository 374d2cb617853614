/**
 * Finds the attached records of a file: those that belong to a page although they have another address, or none. Such a record
 * wraps the page's address (`record-address.ts`), or its headers name the page or another of its records. Record ids are
 * resolved within the file here, and between files by `../catalog/record-ids.ts`.
 */
import { hash } from "node:crypto";
import { fieldOf } from "../../model/captures/header-field.ts";
import { type ArchiveRecord, type ByteSource, type RecordPlace, readArchive } from "../warc/index.ts";
import { isFetchedAddress, mayBeAttached, wrappedPage } from "./record-address.ts";
import { isListed } from "./record-class.ts";
import { NO_TIMESTAMP, recordTimestamp } from "./record-date.ts";
import { placeKey } from "./record-place.ts";
import { surt } from "./surt.ts";

export interface PageCapture {
  readonly urlkey: string;
  /** 14 digits: the time of the capture that the record names, or else the record's own. */
  readonly timestamp: string;
}

export interface AttachedRecord extends Pick<RecordPlace, "offset" | "skip"> {
  /** Empty for an orphan: a record that names only the ids of records which the file lacks. */
  readonly pages: readonly PageCapture[];
  /** Of an orphan: the `shortId`s of itself and of the records that it names. */
  readonly ids?: { readonly own: string | undefined; readonly named: readonly string[] };
}

/** Any record, with the pages to which its file shows it to belong. */
export interface IdentifiedRecord extends Omit<AttachedRecord, "ids"> {
  /** A `shortId`. */
  readonly id: string;
}

type Head = Pick<ArchiveRecord, "type" | "contentType" | "headers" | "targetUri" | "date" | "place">;

interface Candidate extends AttachedRecord {
  readonly id: string | undefined;
  readonly named: readonly string[];
  readonly pages: PageCapture[];
  /** The address of a conversion that has one of its own. */
  readonly url?: string;
}

const LINK = /^warc-(?:refers-to|concurrent-to|segment-origin-id)$/i;
/** In a revisit, the headers `WARC-Refers-To…` name a record with the same content, which can be that of any page. */
const LINK_OF_REVISIT = /^warc-concurrent-to$/i;
/** Bounds the work for a crafted file. No crawler attaches a record to more than one page. */
export const MAX_PAGES = 16;
/** How many addresses of captures are remembered while a file is read. A request is nearly always next to its capture. */
const RECENT_CAPTURES = 10_000;

const unbracketed = (text: string): string => text.replace(/^<(.*)>$/s, "$1");
const idOf = ({ headers }: Head): string | undefined => {
  const id = fieldOf(headers, "warc-record-id");
  return id && unbracketed(id);
};
/** An id can have any length. */
const shortId = (id: string): string => hash("sha256", id, "base64url").slice(0, 20);

function pageAt(url: string, date = ""): PageCapture | undefined {
  const page = isFetchedAddress(url) ? url : wrappedPage(url);
  return page === undefined ? undefined : { urlkey: surt(page), timestamp: recordTimestamp(date) ?? NO_TIMESTAMP };
}

function namedPage({ type, headers, date }: Head): PageCapture | undefined {
  const url = type === "revisit" ? undefined : fieldOf(headers, "warc-refers-to-target-uri");
  return url === undefined ? undefined : pageAt(unbracketed(url), fieldOf(headers, "warc-refers-to-date") ?? date);
}

const linksOf = (headers: Head["headers"], link: RegExp): readonly string[] =>
  headers.filter(([name]) => link.test(name)).map(([, id]) => unbracketed(id));

export class AttachedRecords {
  readonly #candidates: Candidate[] = [];
  /** The records that name each id. */
  readonly #naming = new Map<string, Candidate[]>();
  readonly #captured = new Set<string>();
  /** Requests and crawl metadata whose capture is not in the file, by address. No row of the catalog would lead to them. */
  readonly #separated = new Map<string, Pick<Head, "date" | "place">[]>();

  /** Call it for each record of the file. */
  add(record: Head): void {
    const { type, targetUri: url = "" } = record;
    if (type === "warcinfo") return;
    if (mayBeAttached(record.targetUri)) this.#addUnfetched(record);
    else if (isListed(record)) this.#addCapture(record, url);
    else if (!this.#captured.has(url)) this.#addSeparated(record, url);
  }

  #addSeparated({ date, place }: Head, url: string): void {
    if (!this.#separated.has(url)) this.#separated.set(url, []);
    this.#separated.get(url)?.push({ date, place });
  }

  #addCapture(record: Head, url: string): void {
    if (this.#captured.size >= RECENT_CAPTURES) this.#captured.clear();
    this.#captured.add(url);
    this.#separated.delete(url);
    if (record.type === "conversion") this.#addConversion(record, url);
  }

  #addUnfetched(record: Head): void {
    const { type, targetUri, headers, date, place } = record;
    const wrapped = pageAt(targetUri ?? "", date);
    const page = wrapped ?? namedPage(record);
    const link = type === "revisit" ? LINK_OF_REVISIT : LINK;
    // The screenshot of one page never belongs to another.
    const named = wrapped ? [] : linksOf(headers, link);
    this.#addCandidate({ offset: place.offset, skip: place.skip, id: idOf(record), named, pages: page ? [page] : [] });
  }

  #addCandidate(candidate: Candidate): void {
    if (candidate.pages.length + candidate.named.length === 0) return;
    this.#candidates.push(candidate);
    for (const id of candidate.named) {
      if (!this.#naming.has(id)) this.#naming.set(id, []);
      this.#naming.get(id)?.push(candidate);
    }
  }

  /** A page in another format is no other page, even if it has a web address, as the converted videos of warcit do. */
  #addConversion(record: Head, url: string): void {
    const { offset, skip } = record.place;
    const page = namedPage(record);
    const named = page ? [] : linksOf(record.headers, /^warc-refers-to$/i);
    this.#addCandidate({ offset, skip, id: undefined, named, pages: page ? [page] : [], url });
  }

  /**
   * Reads the file a second time if a record names another by its id. That is rare, whereas remembering all ids would slow
   * down the reading of every file.
   */
  async resolve(source: ByteSource, signal?: AbortSignal): Promise<readonly AttachedRecord[]> {
    const missing = new Set(this.#naming.keys());
    for (const { id = "", pages } of this.#candidates) {
      missing.delete(id);
      for (const page of [...pages]) this.#passOn(id, page);
    }
    if (missing.size > 0) await this.#findNamed(source, missing, signal);
    const orphans = this.#orphans(missing);
    const linked = this.#candidates.flatMap((one): AttachedRecord | [] => {
      const { offset, skip, id, named, url } = one;
      const pages = one.pages.filter(({ urlkey }) => url === undefined || urlkey !== surt(url));
      if (!orphans.has(one)) return pages.length === 0 ? [] : { offset, skip, pages };
      return { offset, skip, pages, ids: { own: id && shortId(id), named: named.slice(0, MAX_PAGES).map(shortId) } };
    });
    const separated = [...this.#separated].flatMap(([url, records]) =>
      records.map(({ date, place: { offset, skip } }) => ({ offset, skip, pages: [pageAt(url, date) ?? []].flat() })),
    );
    return [...linked, ...separated];
  }

  /** The records without a page that name one of these ids, or such a record. */
  #orphans(missing: Iterable<string>): ReadonlySet<Candidate> {
    const [ids, orphans] = [new Set(missing), new Set<Candidate>()];
    for (const id of ids) {
      for (const record of this.#naming.get(id)?.filter(({ pages }) => pages.length === 0) ?? []) {
        orphans.add(record);
        if (record.id !== undefined) ids.add(record.id);
      }
    }
    return orphans;
  }

  async #findNamed(source: ByteSource, missing: Set<string>, signal: AbortSignal | undefined): Promise<void> {
    for await (const entry of readArchive(source)) {
      signal?.throwIfAborted();
      if (entry.kind === "damage") continue;
      const { targetUri = "", date } = entry.record;
      const id = idOf(entry.record) ?? "";
      const page = missing.delete(id) && pageAt(targetUri, date);
      if (page) this.#passOn(id, page);
      if (missing.size === 0) return;
    }
  }

  /** Gives the page to the records that name this id, to those that name these records, and so on. */
  #passOn(id: string, page: PageCapture): void {
    const isSame = ({ urlkey, timestamp }: PageCapture) => urlkey === page.urlkey && timestamp === page.timestamp;
    const ids = new Set([id]);
    for (const next of ids) {
      for (const record of this.#naming.get(next) ?? []) {
        if (record.pages.length >= MAX_PAGES || record.pages.some(isSame)) continue;
        record.pages.push(page);
        if (record.id !== undefined) ids.add(record.id);
      }
    }
  }
}

/** For a file whose captures are not needed. */
export async function attachedRecordsOf(source: ByteSource): Promise<readonly AttachedRecord[]> {
  const attached = new AttachedRecords();
  for await (const entry of readArchive(source)) if (entry.kind !== "damage") attached.add(entry.record);
  return attached.resolve(source);
}

export function shortIdOf(record: Head): string | undefined {
  const id = idOf(record);
  return id ? shortId(id) : undefined;
}

/** Every record of the file that has an id. */
export async function identifiedRecordsOf(source: ByteSource): Promise<readonly IdentifiedRecord[]> {
  const attached = new AttachedRecords();
  const records: IdentifiedRecord[] = [];
  for await (const entry of readArchive(source)) {
    if (entry.kind === "damage") continue;
    attached.add(entry.record);
    const { targetUri = "", date, place } = entry.record;
    const [id, page] = [shortIdOf(entry.record), pageAt(targetUri, date)];
    if (id) records.push({ offset: place.offset, skip: place.skip, id, pages: page ? [page] : [] });
  }
  const others = new Map((await attached.resolve(source)).map((one) => [placeKey(one), one.pages]));
  return records.map((one) => ({ ...one, pages: [...one.pages, ...(others.get(placeKey(one)) ?? [])] }));
}
