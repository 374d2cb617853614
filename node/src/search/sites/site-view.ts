/**
 * Applies the current restrictions and notes of a collection to its stored sites. It runs before every read. A site whose
 * summary may describe a hidden capture is cleared, and so is not listed until it has been summed up again.
 */
import type { DatabaseSync } from "node:sqlite";
import { type AccessScope, scopeOf } from "../../archive/catalog/access.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { ALL_TIMES, type HiddenCaptures, type Hiding, hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { SiteNote, SiteSetting } from "../../contract/settings/sites.ts";
import { DUE } from "./schema.ts";
import { changedKeys, hostPart, layoutOf, type RecordedSite, rowKeyOf, type SiteLayout } from "./site-layout.ts";
import { applyNote, markHost, removeRecord } from "./site-rows.ts";
import { uncovered } from "./uncovered-ranges.ts";

/** Members are JSON, which is cheaper to send to a thread and to compare than objects. */
export interface ViewInput {
  readonly collection: string;
  /** `CollectionConfig`. */
  readonly config: string;
  /** `HiddenCaptures[]`. */
  readonly withdrawn: string;
  /** `SiteSetting[]`. */
  readonly notes: string;
  /** `RecordedSite[]`. */
  readonly layout: string;
}

export const CLEAR = `SET due = ${DUE.cleared}, listed = 0, name = NULL, words = NULL, first = NULL, last = NULL`;
export const OUTDATE = `SET due = max(due, ${DUE.outdated})`;
/** Sites that are cleared without a break. */
const CLEAR_STEP = 250;
const IN_KEYS = "collection = :collection AND site >= :keyFrom AND site < :keyTo";
const clearWhere = (source: string, condition: string): string =>
  `UPDATE sites ${CLEAR} WHERE collection = :collection AND site IN (SELECT site FROM ${source} WHERE ${condition})
   RETURNING site`;
const CLEAR_RANGE = clearWhere(
  "sites",
  `${IN_KEYS} AND +first <= :timeTo AND +last >= :timeFrom ORDER BY site LIMIT :limit`,
);
const CLEAR_EMBARGOED = clearWhere(
  "sites INDEXED BY sites_by_newest",
  "collection = :collection AND listed = 1 AND last > :cutoff LIMIT :limit",
);

/** What differs from the restrictions and notes in the table `applied`. */
interface Change {
  /** Newly hidden, as far as their sites have not been cleared yet. */
  readonly hidden: readonly HiddenCaptures[];
  readonly shown: readonly HiddenCaptures[];
  /** JSON. */
  readonly ranges: string;
  readonly notes: string;
  readonly notesBefore: string;
  readonly layout: string;
  readonly layoutBefore: string;
}

export class SiteView {
  notes: ReadonlyMap<string, SiteNote> = new Map();
  layout: SiteLayout = new Map();
  /** Closed until the first `apply`. */
  scope: AccessScope;
  /** Changes when a summary that is being made could no longer be stored. */
  version = 0;
  /** Stored sites may still describe hidden captures, so none may be read. `clearSome` continues the work. */
  isClearing = false;
  #change: Change | undefined;
  readonly #database: DatabaseSync;
  readonly #collection: string;
  readonly #config = parsedOnce((json) => JSON.parse(json) as CollectionConfig);
  readonly #withdrawn = parsedOnce((json) => hidingOf(JSON.parse(json) as HiddenCaptures[]));
  #applied: { readonly hidings: readonly Hiding[]; readonly notes: string; readonly layout: string } | undefined;

  constructor(database: DatabaseSync, collection: string) {
    this.#database = database;
    this.#collection = collection;
    this.scope = { name: collection, cutoff: ALL_TIMES.timeFrom };
  }

  apply({ config, withdrawn, notes, layout }: ViewInput, now: Date): void {
    const scope = scopeOf(this.#config(config), now, this.#withdrawn(withdrawn));
    const { hidings = [] } = scope;
    const before = this.#applied;
    const isSame = before?.hidings.length === hidings.length && hidings.every((one, at) => one === before.hidings[at]);
    const [hasNewNotes, hasNewLayout] = [before?.notes !== notes, before?.layout !== layout];
    const isChanged = !isSame || hasNewNotes || hasNewLayout;
    if (isChanged) {
      this.#change = this.#changeTo(hidings, notes, layout);
      this.#applied = { hidings, notes, layout };
      if (hasNewNotes) this.notes = notesIn(notes);
      if (hasNewLayout) this.layout = layoutIn(layout);
      if (!isSame || hasNewLayout) this.version += 1;
    }
    this.scope = scope;
    if (isChanged || !this.isClearing) this.clearSome();
  }

  clearSome(): void {
    this.isClearing = true;
    const change = this.#change;
    if (change !== undefined) this.#change = inTransaction(this.#database, () => this.#advance(change));
    if (this.#change !== undefined) return;
    const values = { collection: this.#collection, cutoff: Number(this.scope.cutoff ?? ALL_TIMES.timeTo) };
    this.#run(
      `UPDATE sites INDEXED BY sites_embargoed ${OUTDATE}, embargoed = NULL WHERE collection = :collection AND embargoed <= :cutoff`,
      values,
    );
    this.#run(
      `UPDATE sites INDEXED BY sites_redirected ${OUTDATE}, redirect_last = NULL WHERE collection = :collection AND redirect_last > :cutoff`,
      values,
    );
    const cleared = prepared(this.#database, CLEAR_EMBARGOED).all({ ...values, limit: CLEAR_STEP });
    this.isClearing = cleared.length === CLEAR_STEP;
  }

  #changeTo(hidings: readonly Hiding[], notes: string, layout: string): Change | undefined {
    const stored = prepared(this.#database, "SELECT * FROM applied WHERE collection = ?").get(this.#collection);
    const [rangesBefore, notesBefore] = [String(stored?.["ranges"] ?? "[]"), String(stored?.["notes"] ?? "[]")];
    const layoutBefore = String(stored?.["layout"] ?? "[]");
    const after = hidings.flatMap((hiding) => hiding.ranges());
    const ranges = JSON.stringify(after);
    if (rangesBefore === ranges && notesBefore === notes && layoutBefore === layout) return undefined;
    const before = JSON.parse(rangesBefore) as HiddenCaptures[];
    const texts = { ranges, notes, notesBefore, layout, layoutBefore };
    return { hidden: uncovered(after, before), shown: uncovered(before, after), ...texts };
  }

  /** The change is recorded last, so an interrupted one starts again. @returns what is left of it */
  #advance(change: Change): Change | undefined {
    let limit = CLEAR_STEP;
    for (const [at, range] of change.hidden.entries()) {
      const cleared = prepared(this.#database, CLEAR_RANGE).all({ ...this.#valuesOf(range), limit });
      this.#outdateRedirected(range);
      limit -= cleared.length;
      if (limit > 0) continue;
      const sites = cleared.map((row) => String(row["site"])).sort();
      return { ...change, hidden: [{ ...range, keyFrom: sites.at(-1) ?? "" }, ...change.hidden.slice(at + 1)] };
    }
    this.#finish(change);
    return undefined;
  }

  #finish({ shown, ranges, notes, notesBefore, layout, layoutBefore }: Change): void {
    const collection = this.#collection;
    for (const range of shown) {
      this.#outdateRedirected(range);
      const hadHidden = "hidden_first <= :timeTo AND hidden_last >= :timeFrom";
      this.#run(`UPDATE sites ${OUTDATE} WHERE ${IN_KEYS} AND ${hadHidden}`, this.#valuesOf(range));
    }
    if (layout !== layoutBefore) this.#applyLayout(layoutIn(layoutBefore));
    for (const site of notes === notesBefore ? [] : changedKeys(notesIn(notesBefore), this.notes))
      applyNote(this.#database, { collection, site }, this.notes.get(site));
    const applied = { collection, ranges, notes, layout };
    this.#run("INSERT OR REPLACE INTO applied VALUES (:collection, :ranges, :notes, :layout)", applied);
  }

  /** The stored times of a site are those of its pages, so they do not tell whether the range has one of its redirects. */
  #outdateRedirected(range: HiddenCaptures): void {
    const { collection, keyFrom, keyTo } = this.#valuesOf(range);
    this.#run(`UPDATE sites ${OUTDATE} WHERE ${IN_KEYS} AND has_redirect = 1`, { collection, keyFrom, keyTo });
  }

  #applyLayout(before: SiteLayout): void {
    const collection = this.#collection;
    for (const host of changedKeys(before, this.layout)) {
      const kept = new Set(this.layout.get(host)?.map(rowKeyOf));
      const removed = (before.get(host) ?? []).map(rowKeyOf).filter((site) => !kept.has(site));
      for (const site of removed) removeRecord(this.#database, { collection, site }, site !== host);
      markHost(this.#database, { collection, site: host });
    }
  }

  #valuesOf({ keyFrom, keyTo, timeFrom, timeTo }: HiddenCaptures) {
    const times = { timeFrom: Number(timeFrom), timeTo: Number(timeTo) };
    return { collection: this.#collection, keyFrom: hostPart(keyFrom), keyTo, ...times };
  }

  #run(sql: string, values: Readonly<Record<string, string | number>>): void {
    prepared(this.#database, sql).run(values);
  }
}

const layoutIn = (json: string): SiteLayout => layoutOf(JSON.parse(json) as RecordedSite[]);

function notesIn(json: string): ReadonlyMap<string, SiteNote> {
  return new Map((JSON.parse(json) as SiteSetting[]).map((note) => [rowKeyOf(note), note]));
}

/** The same object for the same text as before, so that what is derived from it stays cached. */
function parsedOnce<T>(parse: (json: string) => T): (json: string) => T {
  let last: { readonly json: string; readonly value: T } | undefined;
  return (json) => {
    if (last?.json !== json) last = { json, value: parse(json) };
    return last.value;
  };
}
