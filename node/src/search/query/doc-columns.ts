/**
 * The document attributes that filters and facets need, in typed arrays in memory. Counting a facet over 50,000 matches
 * takes a millisecond this way, instead of 50,000 database look-ups. A document takes about 36 bytes. The arrays are
 * kept current by following `rev`.
 */

import type { DatabaseSync } from "node:sqlite";
import { consistently, prepared } from "../../archive/storage/database.ts";
import {
  type AttributeBlock,
  AttributeReader,
  FIELD,
  type KindValues,
  openBlockOf,
} from "../index/attribute-blocks.ts";
import { BLOCK_DOCS, hasSpellings, lastRevOf } from "../index/schema.ts";
import { spelledDocs } from "../index/spellings.ts";
import type { TextClass } from "../index/text-class.ts";
import { yearOf } from "../index/year-unit.ts";
import { Arrivals } from "./arrivals.ts";
import { CaptureYears, grown, YearSets } from "./capture-years.ts";
import { addDoc, grownSet, removeDoc } from "./doc-sets.ts";
import { HitPages } from "./hit-pages.ts";
import { LowHashes } from "./low-hashes.ts";
import { classFactor } from "./ranking.ts";
import { columnMover, type IdRange, idsIn, usedRangesOf } from "./used-ranges.ts";

/** Maps strings to small numbers; 0 = none. */
export class Dictionary {
  readonly #ids = new Map<string, number>([["", 0]]);
  readonly #values: string[] = [""];

  id(value: string): number {
    const known = this.#ids.get(value);
    if (known !== undefined) return known;
    const id = this.#values.push(value) - 1;
    this.#ids.set(value, id);
    return id;
  }

  /** The number of a string. An unknown string is not added. */
  find(value: string): number | undefined {
    return this.#ids.get(value);
  }

  get size(): number {
    return this.#values.length;
  }

  /** All values except the empty one. */
  get values(): readonly string[] {
    return this.#values.slice(1);
  }

  value(id: number): string {
    return this.#values[id] ?? "";
  }
}

/** A combination of the attributes that have few values. Documents share few of them, so four facets are counted as one. */
export interface Kind {
  readonly mime: number;
  readonly language: number;
  readonly collection: number;
  readonly yearSet: number;
  readonly class: TextClass;
  /** Its `classFactor`. */
  readonly factor: number;
  /** What the times of the first captures of its documents have in common, and those of the last. */
  readonly firstBase: number;
  readonly lastBase: number;
  /** The number of its documents. */
  count: number;
}

const CLASSES: readonly TextClass[] = ["page", "resource", "error"];
/** Of ids without a document. */
const NO_KIND: Kind = {
  mime: 0,
  language: 0,
  collection: 0,
  yearSet: 0,
  class: "page",
  factor: 1,
  firstBase: 0,
  lastBase: 0,
  count: 0,
};
/** More changes are loaded by blocks. Reading this many rows takes about 0.2 s. */
const MAX_FOLLOWED_REVS = 16 * BLOCK_DOCS;
/** The arrays are moved when this share of the documents has been removed, which frees their memory. */
const MAX_REMOVED_SHARE = 1 / 16;
const MIN_REMOVED_DOCS = 4 * BLOCK_DOCS;
/** A page that has reached this many texts is no longer counted. */
const MANY_TEXTS = 255;

export class DocColumns {
  readonly hosts = new Dictionary();
  readonly mimes = new Dictionary();
  readonly languages = new Dictionary();
  readonly collections = new Dictionary();
  readonly yearSets = new YearSets();
  readonly kinds: Kind[] = [NO_KIND];
  /** Highest document id known; arrays are indexed by document id. */
  maxDoc = 0;
  count = 0;
  page = new Uint32Array();
  hitPages = new HitPages(this.page, 0, []);
  host = new Uint32Array();
  kind = new Uint32Array();
  readonly years = new CaptureYears();
  readonly arrivals = new Arrivals();
  depth = new Uint8Array();
  titleWords = new Uint8Array();
  /** Tie-breaker for equal scores: the lower value comes first. */
  tie = new Uint32Array();
  readonly lowTies = new LowHashes(0);
  /** The documents that have not been removed. */
  present = grownSet(new Int32Array(), 0);
  /** Arrays by document id should be written only in these ranges. */
  usedRanges: readonly IdRange[] = [];
  /** The number of ids without a document when the arrays were loaded or moved. They take no memory. */
  #freedIds = 0;
  readonly #kindIds = new Dictionary();
  /** Counted from the bases of the document's kind. */
  #first = new Uint32Array();
  #last = new Uint32Array();
  /** Number of documents per page. */
  #texts = new Uint8Array();
  #commonLanguages: readonly string[] = [];
  #repeated = 0;
  #rev = 0;
  #maxPage = 0;

  /** The last revision loaded. */
  get rev(): number {
    return this.#rev;
  }

  get maxPage(): number {
    return this.#maxPage;
  }

  /** The number of ids in {@link usedRanges}. */
  get usedIds(): number {
    return idsIn(this.usedRanges);
  }

  /** Whether a page is known to have only one document: its text has never changed. */
  hasOneText(page: number): boolean {
    return this.#texts[page] === 1;
  }

  kindOf(doc: number): Readonly<Kind> {
    return this.kinds[this.kind[doc] ?? 0] ?? NO_KIND;
  }

  /** Its first capture, 14 digits as a number. */
  firstOf(doc: number): number {
    return this.kindOf(doc).firstBase + (this.#first[doc] ?? 0);
  }

  lastOf(doc: number): number {
    return this.kindOf(doc).lastBase + (this.#last[doc] ?? 0);
  }

  /** The `classFactor` of a document. */
  factorOf(doc: number): number {
    return this.kindOf(doc).factor;
  }

  /** Whether every page has only one document. */
  get isOneEach(): boolean {
    return this.#repeated === 0;
  }

  /** Languages of the index by number of documents, most first. */
  commonLanguages(limit: number): string[] {
    return this.#commonLanguages.slice(0, limit);
  }

  /** Loads what the writer committed since the last call. */
  refresh(database: DatabaseSync): void {
    const reader = new AttributeReader(database);
    const [revBefore, pageBefore] = [this.#rev, this.page];
    if (this.#rev === 0) {
      this.#loadBlocks(database, reader);
      this.#freedIds = this.maxDoc - this.count;
    }
    consistently(database, () => {
      if (lastRevOf(database) - this.#rev > MAX_FOLLOWED_REVS) this.#loadBlocks(database, reader);
      else this.#follow(database, reader);
    });
    this.#freeRemoved();
    if (this.#rev !== revBefore || this.page !== pageBefore) {
      const spelled = hasSpellings(database) ? spelledDocs(database) : [];
      this.hitPages = new HitPages(this.page.subarray(0, this.maxDoc + 1), this.#maxPage, spelled);
    }
    this.usedRanges = usedRangesOf(this.present, this.maxDoc);
    const docs = new Map<number, number>();
    for (const { language, count } of this.kinds)
      if (language !== 0) docs.set(language, (docs.get(language) ?? 0) + count);
    this.#commonLanguages = [...docs].sort((a, b) => b[1] - a[1]).map(([id]) => this.languages.value(id));
  }

  #follow(database: DatabaseSync, reader: AttributeReader): void {
    const removed = prepared(database, "SELECT doc FROM removed_docs WHERE rev > ?").all(this.#rev);
    for (const row of removed) this.#drop(Number(row["doc"]));
    this.#take(reader.changedAfter(this.#rev));
    this.#rev = lastRevOf(database);
  }

  /**
   * Outside a transaction, each block has its own, so that the writer's log does not grow. What changes meanwhile has a
   * later revision, and is loaded again.
   */
  #loadBlocks(database: DatabaseSync, reader: AttributeReader): void {
    const rev = lastRevOf(database);
    const known = this.maxDoc;
    const last = Math.max(openBlockOf(database), Math.floor(known / BLOCK_DOCS));
    this.#reserve(last * BLOCK_DOCS);
    for (let block = 0; block <= last; block += 1) {
      consistently(database, () => {
        const { whole, changed } = reader.update(block, this.#rev);
        if (whole !== undefined)
          this.#replace(block * BLOCK_DOCS, Math.min(known + 1, (block + 1) * BLOCK_DOCS), whole);
        if (changed !== undefined) this.#take(changed);
      });
      // Without searches during an upgrade, all documents are replaced at once. The old ones make room for the new.
      if (known > 0 && block === Math.floor(known / BLOCK_DOCS)) this.#freeRemoved();
    }
    this.#rev = rev;
  }

  #replace(from: number, end: number, block: AttributeBlock): void {
    for (let id = from; id < end; id += 1) this.#drop(id);
    this.#take(block);
  }

  #take({ hosts, kinds, numbers, spans, fields }: AttributeBlock): void {
    const hostIds = Uint32Array.from(hosts, (name) => this.hosts.id(name));
    const kindIds = Uint32Array.from(kinds, (key) => this.#kindId(key));
    const number = (at: number): number => numbers[at] ?? 0;
    for (let at = 0, span = 0; at < numbers.length; at += fields) {
      const id = number(at + FIELD.id);
      const small = number(at + FIELD.small);
      this.#add(id, number(at + FIELD.page), kindIds[number(at + FIELD.kind)] ?? 0);
      this.host[id] = hostIds[number(at + FIELD.host)] ?? 0;
      this.#first[id] = number(at + FIELD.first);
      this.#last[id] = number(at + FIELD.last);
      this.tie[id] = numbers[at + FIELD.tie] ?? 0;
      this.lowTies.add(id, (this.tie[id] ?? 0) | 0);
      this.depth[id] = small;
      this.titleWords[id] = small >>> 8;
      this.years.set(id, spans, span, small >>> 16);
      span += 2 * (small >>> 16);
      this.arrivals.set(id, number(at + FIELD.arrival), fields > FIELD.file ? number(at + FIELD.file) : 0);
    }
  }

  #kindId(key: string): number {
    const id = this.#kindIds.id(key);
    if (id < this.kinds.length) return id;
    const [mime, language, collection, className, firstBase, lastBase, ...years] = JSON.parse(key) as KindValues;
    const textClass = CLASSES.find((name) => name === className) ?? "page";
    this.kinds.push({
      mime: this.mimes.id(mime),
      language: this.languages.id(language ?? ""),
      collection: this.collections.id(collection),
      yearSet: this.yearSets.id(years.length > 0 ? years : [yearOf(lastBase)]),
      class: textClass,
      factor: classFactor(textClass),
      firstBase,
      lastBase,
      count: 0,
    });
    return id;
  }

  #add(id: number, page: number, kind: number): void {
    if (id >= this.page.length) this.#reserve(id);
    if (id <= this.maxDoc) this.#drop(id);
    else this.maxDoc = id;
    if (page >= this.#texts.length) this.#texts = grown(this.#texts, new Uint8Array(2 * page));
    this.#maxPage = Math.max(this.#maxPage, page);
    this.page[id] = page;
    this.kind[id] = kind;
    addDoc(this.present, id);
    this.#count(page, kind, 1);
  }

  /**
   * Clears the page of a removed document. Documents without a page are never returned, even while the lists of terms
   * still contain them.
   */
  #drop(id: number): void {
    const page = this.page[id] ?? 0;
    if (page === 0) return;
    this.#count(page, this.kind[id] ?? 0, -1);
    this.page[id] = 0;
    this.kind[id] = 0;
    removeDoc(this.present, id);
  }

  #count(page: number, kind: number, change: 1 | -1): void {
    this.count += change;
    (this.kinds[kind] as Kind).count += change;
    const before = this.#texts[page] ?? 0;
    if (before === MANY_TEXTS) return;
    this.#texts[page] = before + change;
    if (before === (change === 1 ? 1 : 2)) this.#repeated += change;
  }

  /** Leaves room for as many ids again. The system provides memory only for the parts that are written. */
  #reserve(id: number): void {
    if (id < this.page.length) return;
    const size = 2 * id + BLOCK_DOCS;
    this.#move(size);
    this.lowTies.grow(size);
    this.present = grownSet(this.present, size);
  }

  #freeRemoved(): void {
    const removed = this.maxDoc - this.count - this.#freedIds;
    if (removed >= Math.max(MIN_REMOVED_DOCS, MAX_REMOVED_SHARE * this.count)) this.#move(this.page.length);
  }

  /** Replaces the arrays with new ones of this length, in which only the used ranges take memory. */
  #move(size: number): void {
    const moved = columnMover(usedRangesOf(this.present, this.maxDoc), size);
    this.page = moved(this.page);
    this.host = moved(this.host);
    this.#first = moved(this.#first);
    this.#last = moved(this.#last);
    this.kind = moved(this.kind);
    this.depth = moved(this.depth);
    this.titleWords = moved(this.titleWords);
    this.tie = moved(this.tie);
    this.years.move(moved, this.page);
    this.arrivals.move(moved);
    this.#freedIds = this.maxDoc - this.count;
  }
}
