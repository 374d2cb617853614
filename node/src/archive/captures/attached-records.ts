/**
 * Finds the attached records of a file: those that belong to a page although they have another address, or none. Such a record
 * wraps the page's address (`record-address.ts`), or its headers name the page or another of its records. Record ids are
 * resolved within the file.
 */
import { fieldOf } from "../../contract/header-field.ts";
import { type ArchiveRecord, type ByteSource, type RecordPlace, readArchive } from "../warc/index.ts";
import { isFetchedAddress, mayBeAttached, wrappedPage } from "./record-address.ts";
import { NO_TIMESTAMP, recordTimestamp } from "./record-date.ts";
import { surt } from "./surt.ts";

export interface PageCapture {
  readonly urlkey: string;
  /** 14 digits: the time of the capture that the record names, or else the record's own. */
  readonly timestamp: string;
}

export interface AttachedRecord extends Pick<RecordPlace, "offset" | "skip"> {
  /** Empty for an orphan: a record that names only the ids of records which the file lacks. */
  readonly pages: readonly PageCapture[];
}

type Head = Pick<ArchiveRecord, "type" | "headers" | "targetUri" | "date" | "place">;

interface Candidate extends AttachedRecord {
  readonly id: string | undefined;
  readonly pages: PageCapture[];
}

const LINK = /^warc-(?:refers-to|concurrent-to|segment-origin-id)$/i;
/** In a revisit, the headers `WARC-Refers-To…` name a record with the same content, which can be that of any page. */
const LINK_OF_REVISIT = /^warc-concurrent-to$/i;
/** Bounds the work for a crafted file. No crawler attaches a record to more than one page. */
const MAX_PAGES = 16;

const unbracketed = (text: string): string => text.replace(/^<(.*)>$/s, "$1");
const idOf = ({ headers }: Head): string | undefined => {
  const id = fieldOf(headers, "warc-record-id");
  return id && unbracketed(id);
};

function pageAt(url: string, date = ""): PageCapture | undefined {
  const page = isFetchedAddress(url) ? url : wrappedPage(url);
  return page === undefined ? undefined : { urlkey: surt(page), timestamp: recordTimestamp(date) ?? NO_TIMESTAMP };
}

function namedPage({ type, headers, date }: Head): PageCapture | undefined {
  const url = type === "revisit" ? undefined : fieldOf(headers, "warc-refers-to-target-uri");
  return url === undefined ? undefined : pageAt(unbracketed(url), fieldOf(headers, "warc-refers-to-date") ?? date);
}

export class AttachedRecords {
  readonly #candidates: Candidate[] = [];
  /** The records that name each id. */
  readonly #naming = new Map<string, Candidate[]>();

  /** Call it for each record of the file. */
  add(record: Head): void {
    if (!mayBeAttached(record.targetUri)) this.#addConversion(record);
    else if (record.type !== "warcinfo") this.#addUnfetched(record);
  }

  #addUnfetched(record: Head): void {
    const { type, targetUri, headers, date, place } = record;
    const wrapped = pageAt(targetUri ?? "", date);
    const page = wrapped ?? namedPage(record);
    const link = type === "revisit" ? LINK_OF_REVISIT : LINK;
    // The screenshot of one page never belongs to another.
    const ids = wrapped ? [] : headers.filter(([name]) => link.test(name)).map(([, id]) => unbracketed(id));
    if (page === undefined && ids.length === 0) return;
    const candidate = { offset: place.offset, skip: place.skip, id: idOf(record), pages: page ? [page] : [] };
    this.#candidates.push(candidate);
    for (const id of ids) {
      if (!this.#naming.has(id)) this.#naming.set(id, []);
      this.#naming.get(id)?.push(candidate);
    }
  }

  /** A page in another format is no other page, even if it has a web address, as the converted videos of warcit do. */
  #addConversion(record: Head): void {
    const { type, targetUri = "", place } = record;
    const page = type === "conversion" ? namedPage(record) : undefined;
    if (page === undefined || page.urlkey === surt(targetUri)) return;
    this.#candidates.push({ offset: place.offset, skip: place.skip, id: undefined, pages: [page] });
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
    const found = this.#candidates.filter((one) => one.pages.length > 0 || orphans.has(one));
    return found.map(({ offset, skip, pages }) => ({ offset, skip, pages }));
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
