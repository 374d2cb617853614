/**
 * Decides which captures a query may see, by hidden ranges, embargo and capture time. Excluded pages are found
 * once for each query, by ranges of their keys, so that hidden pages are not even counted.
 */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import { surt } from "../../archive/captures/surt.ts";
import { withPlainKey } from "../../archive/captures/tracking-parameters.ts";
import { nextKeyBy, trackedKeys, variantRanges } from "../../archive/catalog/tracked-keys.ts";
import { prepared } from "../../archive/storage/database.ts";
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import type { DateOrder } from "../../protocol/search-messages.ts";
import { hasBorrowedTexts } from "../index/schema.ts";
import { YEAR_UNIT, yearOf } from "../index/year-unit.ts";
import { gapAt } from "../syntax/year-gaps.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { CollectionScope, IndexQuery } from "./index-query.ts";
import { captureFor, withoutHidden } from "./shown-captures.ts";
import { type StoredCapture, StoredCaptures } from "./stored-captures.ts";

/** Look-ups that a query gets even after its deadline, for documents whose first and last capture do not decide; 5 µs each. */
const MIN_LOOK_UPS = 10_000;
// The next statements use positional parameters, which bind faster: they run once per document.
const OLDEST_FROM = "SELECT min(timestamp) AS oldest FROM sightings WHERE page = ? AND timestamp >= ? AND doc = ?";
const NEWEST_BETWEEN =
  "SELECT max(timestamp) AS newest FROM sightings WHERE page = ? AND timestamp BETWEEN ? AND ? AND doc = ?";
const IN_RANGE = "SELECT id FROM pages WHERE collection = :collection AND urlkey >= :keyFrom AND urlkey < :keyTo";
/** Form responses, with the address that each form was sent to. */
const FORMS_IN_RANGE = `SELECT p.id, d.url FROM pages p JOIN docs d ON d.page = p.id
  WHERE p.collection = :collection AND p.urlkey >= :keyFrom AND p.urlkey < :keyTo
    AND instr(p.urlkey, '__wb_method=') > 0`;
/** The captures of documents that have borrowed their text from a capture in a range of keys and times. */
const BORROWED_FROM_RANGE = `SELECT s.page, s.timestamp FROM borrowed b JOIN docs d ON d.id = b.doc
  JOIN sightings s ON s.page = d.page AND s.doc = d.id
  WHERE b.collection = :collection AND b.urlkey >= :keyFrom AND b.urlkey < :keyTo AND b.timestamp BETWEEN :from AND :to`;
/** Sorts after all keys with the same prefix. */
const LAST = "\u{10ffff}";
/** Maximum number of cached rule sets. Usually there are two: for anonymous callers, and for token holders. */
const CACHED_RULE_SETS = 8;

/** First and last time of hidden captures, 14 digits as numbers. */
export type HiddenTimes = readonly [from: number, to: number];

/** Pages of which captures are hidden. */
export interface HiddenPages {
  /** By the id of the page: 1 when it is never shown, 2 when captures of some times are hidden. */
  readonly pages: Uint8Array;
  /** The hidden times of the pages marked with 2. */
  readonly times: ReadonlyMap<number, readonly HiddenTimes[]>;
}

/** Allows any number of look-ups. */
export const NEVER_LATE = (): boolean => false;

const ALWAYS: HiddenTimes = [0, 99_999_999_999_999];

/** Whether any page of the collection may be hidden, regardless of the time of its captures. */
export function hidesPages({ hidden = [] }: CollectionScope): boolean {
  return hidden.length > 0;
}

/** Finds the pages that are hidden, once for each set of rules until the index changes. */
export class ExcludedPages {
  readonly #database: DatabaseSync;
  readonly #columns: Pick<DocColumns, "maxPage">;
  readonly #byRules = new Map<string, HiddenPages>();

  constructor(database: DatabaseSync, columns: Pick<DocColumns, "maxPage">) {
    this.#database = database;
    this.#columns = columns;
  }

  /** Call it when the index has changed. */
  forget(): void {
    this.#byRules.clear();
  }

  /** `undefined`: every page may be shown. */
  of(scopes: readonly CollectionScope[]): HiddenPages | undefined {
    const rules = scopes.filter(hidesPages).map(({ name, hidden = [] }) => ({ name, hidden }));
    if (rules.length === 0) return undefined;
    const key = JSON.stringify(rules);
    const known = this.#byRules.get(key);
    if (known !== undefined) return known;
    const hidden = this.#hiddenBy(rules);
    if (this.#byRules.size >= CACHED_RULE_SETS) this.#byRules.clear();
    this.#byRules.set(key, hidden);
    return hidden;
  }

  /** For counting all documents: it has no limit on look-ups. */
  visibility(scopes: readonly CollectionScope[], columns: DocColumns): Visibility {
    const bounds = { scopes, from: undefined, to: undefined };
    return new Visibility(this.#database, columns, bounds, this.of(scopes), NEVER_LATE);
  }

  #hiddenBy(rules: readonly Required<Pick<CollectionScope, "name" | "hidden">>[]): HiddenPages {
    const pages = new Uint8Array(this.#columns.maxPage + 1);
    const times = new Map<number, HiddenTimes[]>();
    for (const { name, hidden: named } of rules) {
      const variants = new Set(this.#variantsIn(name, named));
      const hidden = [...named, ...variants];
      for (const range of hidden) {
        const period: HiddenTimes = [Number(range.timeFrom), Number(range.timeTo)];
        // The forms of a variant are found with those of its page.
        for (const page of this.#pagesIn(name, range, !variants.has(range))) hide({ pages, times }, page, period);
      }
      this.#hideRevisits({ pages, times }, name, hidden);
    }
    return { pages, times };
  }

  #variantsIn(collection: string, ranges: readonly HiddenCaptures[]): readonly HiddenCaptures[] {
    const keys = ["pages", ...(hasBorrowedTexts(this.#database) ? ["borrowed"] : [])].flatMap((table) => {
      const query = `SELECT urlkey FROM ${table} WHERE collection = ? AND urlkey >= ? ORDER BY urlkey LIMIT 1`;
      return [...trackedKeys(ranges, nextKeyBy(this.#database, query, collection))];
    });
    return variantRanges(ranges, keys);
  }

  /** Hides the revisits of other URLs whose originals are in these ranges. */
  #hideRevisits(hidden: Hiding, collection: string, ranges: readonly HiddenCaptures[]): void {
    if (!hasBorrowedTexts(this.#database)) return;
    const borrowed = this.#database.prepare(BORROWED_FROM_RANGE);
    for (const { keyFrom, keyTo, timeFrom, timeTo } of ranges) {
      for (const row of borrowed.iterate({ collection, keyFrom, keyTo, from: Number(timeFrom), to: Number(timeTo) })) {
        const time = Number(row["timestamp"]);
        hide(hidden, Number(row["page"]), [time, time]);
      }
    }
  }

  *#pagesIn(collection: string, { keyFrom, keyTo }: HiddenCaptures, withForms: boolean): Generator<number, void> {
    for (const row of prepared(this.#database, IN_RANGE).iterate({ collection, keyFrom, keyTo }))
      yield Number(row["id"]);
    if (!withForms) return;
    const paths = [keyFrom, keyTo].map((key) => key.slice(0, key.indexOf("?") + 1));
    for (const path of new Set(paths)) if (path !== "") yield* this.#formsIn(collection, path, { keyFrom, keyTo });
  }

  /** In the key of a form response, the submitted data is mixed with the URL's query parameters. */
  *#formsIn(
    collection: string,
    path: string,
    { keyFrom, keyTo }: Pick<HiddenCaptures, "keyFrom" | "keyTo">,
  ): Generator<number, void> {
    const range = { collection, keyFrom: path, keyTo: `${path}${LAST}` };
    for (const row of prepared(this.#database, FORMS_IN_RANGE).iterate(range)) {
      if (withPlainKey(surt(String(row["url"]))).some((key) => key >= keyFrom && key < keyTo)) yield Number(row["id"]);
    }
  }
}

interface Hiding extends HiddenPages {
  readonly times: Map<number, HiddenTimes[]>;
}

function hide({ pages, times }: Hiding, page: number, hidden: HiddenTimes): void {
  if (pages[page] === 1) return;
  const isAlways = hidden[0] <= ALWAYS[0] && hidden[1] >= ALWAYS[1];
  pages[page] = isAlways ? 1 : 2;
  if (isAlways) return;
  const known = times.get(page);
  if (known === undefined) times.set(page, [hidden]);
  else known.push(hidden);
}

/** What decides which captures a query may see. */
type Bounds = Pick<IndexQuery, "scopes" | "from" | "to" | "gaps" | "upTo">;

/** The newest visible capture time of a document, given its collection's embargo and the requested period. */
function bounds({ scopes, to = Number.POSITIVE_INFINITY }: Bounds, columns: DocColumns): (doc: number) => number {
  const cutoffs = new Set(scopes.map(({ cutoff }) => cutoff));
  const [only] = cutoffs;
  // The usual case: every requested collection has the same rule.
  if (cutoffs.size <= 1) {
    const until = Math.min(to, only ?? Number.POSITIVE_INFINITY);
    return () => until;
  }
  const until = new Float64Array(columns.collections.size).fill(to);
  for (const { name, cutoff } of scopes) {
    const collection = columns.collections.find(name);
    if (collection !== undefined && cutoff !== undefined) until[collection] = Math.min(to, cutoff);
  }
  return (doc) => until[columns.kindOf(doc).collection] ?? 0;
}

/** The visibility test for one query; caches its lookups. */
export class Visibility {
  readonly #columns: DocColumns;
  readonly #hidden: HiddenPages | undefined;
  readonly #lastSeen: (doc: number) => number;
  readonly #from: number;
  readonly #gaps: Bounds["gaps"];
  readonly #upTo: number;
  readonly #isLate: () => boolean;
  readonly #stored: StoredCaptures;
  readonly #database: DatabaseSync;
  /** Prepared on the first lookup, because most queries need none. */
  #newestBetween: StatementSync | undefined;
  #oldestFrom: StatementSync | undefined;
  readonly #lookedUp = new Map<number, number>();
  /** The visible captures of the documents that also have hidden ones between them, oldest first. */
  readonly #shownTimes = new Map<number, ReadonlySet<number>>();
  /** Whether all captures are visible, so that no document needs checking. This is the usual case. */
  readonly isEveryCapture: boolean;
  /** Documents that were treated as hidden because no time was left for a look-up. */
  undecided = 0;

  /**
   * @param hidden - from `ExcludedPages`
   * @param isLate - whether the deadline has passed
   */
  constructor(
    database: DatabaseSync,
    columns: DocColumns,
    query: Bounds,
    hidden?: HiddenPages,
    isLate = (): boolean => true,
  ) {
    this.#isLate = isLate;
    this.#stored = new StoredCaptures(database);
    this.#columns = columns;
    this.#hidden = hidden;
    this.#lastSeen = bounds(query, columns);
    this.#from = query.from ?? 0;
    this.#gaps = query.gaps;
    this.#upTo = query.upTo ?? Number.POSITIVE_INFINITY;
    this.#database = database;
    const isAlways = query.scopes.every(({ cutoff }) => cutoff === undefined) && (query.to ?? query.gaps) === undefined;
    this.isEveryCapture = isAlways && hidden === undefined && this.#from === 0 && this.#upTo >= columns.maxDoc;
  }

  /** Newest capture of a document that the query may see, 14 digits as a number; 0 = none. */
  newest(doc: number): number {
    return this.#latest(doc, true);
  }

  /** As {@link newest}, or an earlier visible capture of the same year. An embargo alone then needs no look-up. */
  inNewestYear(doc: number): number {
    return this.#latest(doc, false);
  }

  /** The time of the capture that a hit opens; 0 = none. */
  timeOf(doc: number, order: DateOrder | undefined): number {
    const newest = this.newest(doc);
    return order === "oldest" && newest !== 0 ? this.oldest(doc) : newest;
  }

  /** The capture that a hit opens. */
  captureOf(doc: number, order: DateOrder | undefined): StoredCapture | undefined {
    const time = this.timeOf(doc, order);
    if (!this.#shownTimes.has(doc)) return this.#stored.at(this.#columns.page[doc] ?? 0, doc, time);
    // A revisit of the same second may be hidden with its payload.
    return captureFor(this.captures(doc), order);
  }

  /** The captures of a document that the query may see, oldest first. The document must be visible. */
  captures(doc: number): readonly StoredCapture[] {
    const to = this.#lastSeen(doc);
    const hidden = this.#hidden?.times.get(this.#columns.page[doc] ?? 0) ?? [];
    const isHidden = (time: number): boolean => hidden.some(([from, until]) => time >= from && time <= until);
    return withoutHidden(this.#stored.of(doc), isHidden).filter(
      ({ timestamp }) => timestamp >= this.#from && timestamp <= to && gapAt(this.#gaps, timestamp) === undefined,
    );
  }

  /** Whether the query may see the capture that a document has at a time. */
  sees(doc: number, time: number): boolean {
    if (this.inNewestYear(doc) === 0 || time < this.#from || time > this.#lastSeen(doc)) return false;
    return this.#shownTimes.get(doc)?.has(time) ?? gapAt(this.#gaps, time) === undefined;
  }

  #latest(doc: number, isExact: boolean): number {
    const page = this.#columns.page[doc] ?? 0;
    const hidden = this.#hidden?.pages[page] ?? 0;
    if (page === 0 || hidden === 1 || (doc > this.#upTo && this.#columns.arrivals.of(doc) > this.#upTo)) return 0;
    const last = this.#columns.lastOf(doc);
    const to = this.#lastSeen(doc);
    if (last < this.#from || this.#columns.firstOf(doc) > to) return 0;
    if (hidden !== 0 && this.#meetsHiddenTime(page, doc)) return this.#newestBeside(page, doc);
    // Most documents have one capture, or none after the bound.
    const newest = last <= to ? last : this.#newestBefore(doc, to, isExact);
    return this.#beforeGaps(doc, newest);
  }

  /** Oldest capture that the query may see of a document for which {@link newest} found one; 0 = undecided. */
  oldest(doc: number): number {
    const shown = this.#hidden && this.#shownTimes.get(doc);
    if (shown !== undefined) return shown.values().next().value ?? 0;
    const first = this.#columns.firstOf(doc);
    if (first >= this.#from) return this.#afterGaps(doc, first);
    // The negative key keeps it apart from the look-up of the newest capture.
    const oldest =
      this.#columns.years.firstFrom(doc, this.#from) ?? this.#lookUp(-doc, () => this.#oldestInPeriod(doc));
    return this.#afterGaps(doc, oldest);
  }

  /** Whether the query may see all captures of a document up to the one that {@link newest} found. */
  seesAllEarlier(doc: number): boolean {
    const hasGaps = this.#gaps !== undefined || (this.#shownTimes.size > 0 && this.#shownTimes.has(doc));
    return this.#columns.firstOf(doc) >= this.#from && !hasGaps;
  }

  /** Visits each year in which the query may see a capture, at least once. @param newest - from {@link inNewestYear} */
  visitYears(doc: number, newest: number, visit: (year: number) => void): void {
    const { years } = this.#columns;
    const shown = this.#hidden && this.#shownTimes.get(doc);
    if (shown !== undefined) for (const time of shown) visit(yearOf(time));
    else if (!years.has(doc)) visit(yearOf(newest));
    else if (this.#gaps === undefined) years.visit(doc, this.#from, newest, visit);
    else years.visit(doc, this.#from, newest, (year) => gapAt(this.#gaps, year * YEAR_UNIT) ?? visit(year));
  }

  /** Gaps are whole years, so the captures next to them need no look-up. @param time - of a capture; 0 = none */
  #beforeGaps(doc: number, time: number): number {
    if (this.#gaps === undefined || time === 0) return time;
    const gap = gapAt(this.#gaps, time);
    if (gap === undefined) return time >= this.#from ? time : 0;
    return this.#beforeGaps(doc, this.#columns.years.lastUntil(doc, gap[0] - 1) ?? 0);
  }

  #afterGaps(doc: number, time: number): number {
    const gap = time === 0 ? undefined : gapAt(this.#gaps, time);
    return gap === undefined ? time : this.#afterGaps(doc, this.#columns.years.firstFrom(doc, gap[1] + 1) ?? 0);
  }

  #newestBefore(doc: number, to: number, isExact: boolean): number {
    const { years, page } = this.#columns;
    const known = years.lastUntil(doc, to);
    if (known !== undefined) return known >= this.#from ? known : 0;
    // The document has captures before and after the bound in its year.
    const first = years.firstFrom(doc, yearOf(to) * YEAR_UNIT) ?? this.#columns.firstOf(doc);
    if (!isExact && first >= this.#from) return first;
    return this.#lookUp(doc, () => this.#newestUntil(page[doc] ?? 0, doc, to));
  }

  #oldestInPeriod(doc: number): number {
    this.#oldestFrom ??= this.#database.prepare(OLDEST_FROM);
    return Number(this.#oldestFrom.get(this.#columns.page[doc] ?? 0, this.#from, doc)?.["oldest"] ?? 0);
  }

  /** Whether any time from a document's first to its last capture is hidden. */
  #meetsHiddenTime(page: number, doc: number): boolean {
    const [first, last] = [this.#columns.firstOf(doc), this.#columns.lastOf(doc)];
    return this.#hidden?.times.get(page)?.some(([from, until]) => from <= last && until >= first) === true;
  }

  /** Needs no look-up if one hidden period covers all captures of the document. */
  #newestBeside(page: number, doc: number): number {
    const [first, last] = [this.#columns.firstOf(doc), this.#columns.lastOf(doc)];
    const isCovered = this.#hidden?.times.get(page)?.some(([from, until]) => from <= first && until >= last);
    return isCovered === true ? 0 : this.#lookUp(doc, () => this.#newestShown(doc));
  }

  #lookUp(doc: number, read: () => number): number {
    const known = this.#lookedUp.get(doc);
    if (known !== undefined) return known;
    if (this.#lookedUp.size >= MIN_LOOK_UPS && this.#isLate()) {
      this.undecided += 1;
      return 0;
    }
    const newest = read();
    this.#lookedUp.set(doc, newest);
    return newest;
  }

  #newestUntil(page: number, doc: number, to: number): number {
    this.#newestBetween ??= this.#database.prepare(NEWEST_BETWEEN);
    return Number(this.#newestBetween.get(page, this.#from, to, doc)?.["newest"] ?? 0);
  }

  /** The newest capture that is not in a hidden time. */
  #newestShown(doc: number): number {
    const shown = this.captures(doc).map(({ timestamp }) => timestamp);
    this.#shownTimes.set(doc, new Set(shown));
    return shown.at(-1) ?? 0;
  }
}
