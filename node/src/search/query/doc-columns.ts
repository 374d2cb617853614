/**
 * The document attributes that filters and facets need, in typed arrays in memory. Counting a facet over 50,000 matches
 * takes a millisecond this way, instead of 50,000 database look-ups. A document takes about 55 bytes. The arrays are
 * kept current by following `rev`.
 */

import type { DatabaseSync } from "node:sqlite";
import { hasClasses } from "../index/schema.ts";
import type { TextClass } from "../index/text-class.ts";
import { Arrivals } from "./arrivals.ts";
import { CaptureYears, grown, YEAR_UNIT, YearSets, yearOf } from "./capture-years.ts";
import { addDoc, grownSet, removeDoc } from "./doc-sets.ts";
import { LowHashes } from "./low-hashes.ts";
import { classFactor } from "./ranking.ts";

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

/** The numbers of a document's attributes that have few values. */
interface Kind {
  readonly mime: number;
  readonly language: number;
  readonly collection: number;
  readonly yearSet: number;
}

/** Numbers the combinations of attributes. Documents share few of them, so four facets are counted as one. */
class Kinds {
  readonly #ids = new Map<string, number>();
  readonly all: Kind[] = [];

  id(kind: Kind): number {
    const key = `${kind.mime} ${kind.language} ${kind.collection} ${kind.yearSet}`;
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    this.#ids.set(key, this.all.length);
    return this.all.push(kind) - 1;
  }
}

type Row = [
  id: number,
  page: number,
  host: string,
  mime: string,
  language: string | null,
  first: number,
  last: number,
  depth: number,
  simhashA: number,
  simhashB: number,
  rev: number,
  collection: string,
  titleWords: number,
  tie: number,
  classNumber: number,
  captures: string | null,
];

const CLASSES: readonly TextClass[] = ["page", "resource", "error"];
const FACTORS = Float64Array.from(CLASSES, classFactor);
const CLASS_NUMBER = `CASE class ${CLASSES.map((name, at) => `WHEN '${name}' THEN ${at}`).join(" ")} ELSE 0 END`;

const changedDocuments = (
  classNumber: string,
): string => `SELECT docs.id, page, host, mime, language, first, last, depth, simhash_a, simhash_b, rev, collection,
  title_words, tie, ${classNumber}, CASE WHEN first / ${YEAR_UNIT} < last / ${YEAR_UNIT} THEN (SELECT group_concat(timestamp) FROM sightings s
    WHERE s.page = docs.page AND s.timestamp BETWEEN first AND last AND s.doc = docs.id) END
  FROM docs JOIN pages ON pages.id = docs.page WHERE rev > ? ORDER BY rev`;
const REMOVED = "SELECT rev, doc FROM removed_docs WHERE rev > ? ORDER BY rev";
const FIRST_CAPACITY = 4096;

export class DocColumns {
  readonly hosts = new Dictionary();
  readonly mimes = new Dictionary();
  readonly languages = new Dictionary();
  readonly collections = new Dictionary();
  /** Highest document id known; arrays are indexed by document id. */
  maxDoc = 0;
  count = 0;
  page = new Uint32Array(FIRST_CAPACITY);
  collection = new Uint32Array(FIRST_CAPACITY);
  host = new Uint32Array(FIRST_CAPACITY);
  mime = new Uint32Array(FIRST_CAPACITY);
  language = new Uint32Array(FIRST_CAPACITY);
  /** First and last capture, 14 digits as a number. */
  first = new Float64Array(FIRST_CAPACITY);
  last = new Float64Array(FIRST_CAPACITY);
  readonly yearSets = new YearSets();
  readonly kinds = new Kinds();
  kind = new Uint32Array(FIRST_CAPACITY);
  readonly years = new CaptureYears();
  readonly arrivals = new Arrivals();
  depth = new Uint8Array(FIRST_CAPACITY);
  simhashA = new Uint32Array(FIRST_CAPACITY);
  simhashB = new Uint32Array(FIRST_CAPACITY);
  titleWords = new Uint8Array(FIRST_CAPACITY);
  /** Tie-breaker for equal scores: the lower value comes first. */
  tie = new Uint32Array(FIRST_CAPACITY);
  readonly lowTies = new LowHashes(FIRST_CAPACITY);
  /** The documents that have not been removed. */
  present = grownSet(new Int32Array(), FIRST_CAPACITY);
  readonly #languageDocs = new Map<number, number>();
  /** Number of documents per page. */
  #texts = new Uint32Array(FIRST_CAPACITY);
  #class = new Uint8Array(FIRST_CAPACITY);
  #hasClasses = false;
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

  /** Number of documents of a page: one, unless its text has changed. */
  textsOf(page: number): number {
    return this.#texts[page] ?? 0;
  }

  classOf(doc: number): TextClass {
    return CLASSES[this.#class[doc] ?? 0] ?? "page";
  }

  /** The `classFactor` of a document. */
  factorOf(doc: number): number {
    return FACTORS[this.#class[doc] ?? 0] ?? 1;
  }

  /** The number of the set of years in which a document was captured. */
  yearSetOf(doc: number): number {
    return this.kinds.all[this.kind[doc] ?? 0]?.yearSet ?? 0;
  }

  /** Whether every page has only one document. */
  get isOneEach(): boolean {
    return this.#repeated === 0;
  }

  /** Loads what the writer committed since the last call. */
  refresh(database: DatabaseSync): void {
    const since = this.#rev;
    const removed = database.prepare(REMOVED).all(since);
    this.#hasClasses ||= hasClasses(database);
    const changed = database.prepare(changedDocuments(this.#hasClasses ? CLASS_NUMBER : "0"));
    changed.setReturnArrays(true);
    // node:sqlite types rows as objects; setReturnArrays makes them arrays in column order.
    for (const row of changed.iterate(since) as unknown as Iterable<Row>) this.#take(row);
    for (const row of removed) this.#drop(Number(row["doc"]), Number(row["rev"]));
    this.arrivals.refresh(database);
  }

  /** Languages of the index by number of documents, most first. */
  commonLanguages(limit: number): string[] {
    const byCount = [...this.#languageDocs].filter(([id]) => id !== 0).toSorted((a, b) => b[1] - a[1]);
    return byCount.slice(0, limit).map(([id]) => this.languages.value(id));
  }

  #take(row: Row): void {
    const [
      id,
      page,
      host,
      mime,
      language,
      first,
      last,
      depth,
      simhashA,
      simhashB,
      rev,
      collection,
      titleWords,
      tie,
      classNumber,
      captures,
    ] = row;
    if (id >= this.page.length) this.#grow(id);
    const isNew = this.page[id] === 0;
    this.page[id] = page;
    const kind = {
      mime: this.mimes.id(mime),
      language: this.languages.id(language ?? ""),
      collection: this.collections.id(collection),
      yearSet: this.yearSets.id(this.years.set(id, captures) ?? [yearOf(last)]),
    };
    this.kind[id] = this.kinds.id(kind);
    this.collection[id] = kind.collection;
    this.host[id] = this.hosts.id(host);
    this.mime[id] = kind.mime;
    this.language[id] = kind.language;
    this.first[id] = first;
    this.last[id] = last;
    this.depth[id] = Math.min(255, depth);
    this.simhashA[id] = simhashA;
    this.simhashB[id] = simhashB;
    this.titleWords[id] = Math.min(255, titleWords);
    this.#class[id] = classNumber;
    this.tie[id] = tie;
    this.lowTies.add(id, tie);
    this.#rev = Math.max(this.#rev, rev);
    this.maxDoc = Math.max(this.maxDoc, id);
    this.#maxPage = Math.max(this.#maxPage, page);
    if (!isNew) return;
    addDoc(this.present, id);
    this.count += 1;
    this.#countText(page, 1);
    this.#languageDocs.set(kind.language, (this.#languageDocs.get(kind.language) ?? 0) + 1);
  }

  /**
   * Clears the page of a removed document. Documents without a page are never returned, even while the lists of terms
   * still contain them.
   */
  #drop(id: number, rev: number): void {
    this.#rev = Math.max(this.#rev, rev);
    const page = this.page[id] ?? 0;
    if (page === 0) return;
    this.page[id] = 0;
    removeDoc(this.present, id);
    this.count -= 1;
    this.#countText(page, -1);
    const languageId = this.language[id] ?? 0;
    this.#languageDocs.set(languageId, (this.#languageDocs.get(languageId) ?? 0) - 1);
  }

  #countText(page: number, change: 1 | -1): void {
    if (page >= this.#texts.length) {
      this.#texts = grown(this.#texts, new Uint32Array(Math.max(page + 1, this.#texts.length * 2)));
    }
    const texts = (this.#texts[page] ?? 0) + change;
    this.#texts[page] = texts;
    if (texts === (change === 1 ? 2 : 1)) this.#repeated += change;
  }

  #grow(id: number): void {
    const size = Math.max(id + 1, this.page.length * 2);
    this.page = grown(this.page, new Uint32Array(size));
    this.collection = grown(this.collection, new Uint32Array(size));
    this.host = grown(this.host, new Uint32Array(size));
    this.mime = grown(this.mime, new Uint32Array(size));
    this.language = grown(this.language, new Uint32Array(size));
    this.first = grown(this.first, new Float64Array(size));
    this.last = grown(this.last, new Float64Array(size));
    this.kind = grown(this.kind, new Uint32Array(size));
    this.depth = grown(this.depth, new Uint8Array(size));
    this.simhashA = grown(this.simhashA, new Uint32Array(size));
    this.simhashB = grown(this.simhashB, new Uint32Array(size));
    this.titleWords = grown(this.titleWords, new Uint8Array(size));
    this.tie = grown(this.tie, new Uint32Array(size));
    this.#class = grown(this.#class, new Uint8Array(size));
    this.lowTies.grow(size);
    this.present = grownSet(this.present, size);
  }
}
