/**
 * The restrictions, notes and sites under which a collection is counted. They are applied before every read: a change is
 * stored at once, together with the tasks that follow from it.
 */
import type { DatabaseSync } from "node:sqlite";
import { type AccessScope, scopeOf } from "../../archive/catalog/access.ts";
import { type KeyRange, keysBeginning, onlyKey } from "../../archive/catalog/key-ranges.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { ALL_TIMES, type HiddenCaptures, type Hiding, hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { SiteNote, SiteSetting } from "../../contract/settings/sites.ts";
import { timestampOf } from "../../model/captures/timestamp.ts";
import {
  changedKeys,
  changeOn,
  hostPart,
  keysOf,
  layoutOf,
  type RecordedSite,
  rowKeyOf,
  type SiteLayout,
} from "./site-layout.ts";
import { applyNote, markHost, removeRecord } from "./site-rows.ts";
import { Tasks } from "./tasks.ts";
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

/** A row of the table `applied`. A type, not an interface: it is passed as the parameters of a statement. */
type Applied = Pick<ViewInput, "notes" | "layout"> & {
  /** `HiddenCaptures[]`, of rules and of withdrawn pages. */
  readonly ranges: string;
  /** In seconds; 0 if there is none, or if it is part of the ranges. */
  readonly embargo: number;
};

const NOTHING: Applied = { ranges: "[]", notes: "[]", layout: "[]", embargo: 0 };

export class SiteView {
  readonly collection: string;
  readonly tasks: Tasks;
  notes: ReadonlyMap<string, SiteNote>;
  layout: SiteLayout;
  scope: AccessScope;
  /** Changes when a card that is being made could no longer be stored. */
  version = 0;
  /** False until the first `apply`. The view is then the stored one, which serves only to remove withdrawn files. */
  isCurrent = false;
  #applied: Applied;
  #hidings: readonly Hiding[] | undefined;
  readonly #database: DatabaseSync;
  readonly #config = parsedOnce((json) => JSON.parse(json) as CollectionConfig);
  readonly #withdrawn = parsedOnce((json) => hidingOf(JSON.parse(json) as HiddenCaptures[]));

  constructor(database: DatabaseSync, collection: string) {
    this.#database = database;
    this.collection = collection;
    this.tasks = new Tasks(database, collection);
    const sql = "SELECT ranges, notes, layout, embargo FROM applied WHERE collection = ?";
    this.#applied = (prepared(database, sql).get(collection) as Applied | undefined) ?? NOTHING;
    const { ranges, notes, layout, embargo } = this.#applied;
    this.notes = notesIn(notes);
    this.layout = layoutIn(layout);
    const cutoff = embargo > 0 ? timestampOf(new Date(Date.now() - embargo * 1_000)) : undefined;
    this.scope = { name: collection, cutoff, hidings: [hidingOf(rangesIn(ranges))] };
  }

  apply({ config: json, withdrawn, notes, layout }: ViewInput, now: Date): void {
    const config = this.#config(json);
    const scope = scopeOf(config, now, this.#withdrawn(withdrawn));
    const { hidings = [] } = scope;
    const before = this.#applied;
    const isSame = this.#hidings?.length === hidings.length && hidings.every((one, at) => one === this.#hidings?.[at]);
    const ranges = isSame ? before.ranges : JSON.stringify(hidings.flatMap((hiding) => hiding.ranges()));
    const after = { ranges, notes, layout, embargo: scope.cutoff === undefined ? 0 : config.embargoSeconds };
    const countsAlike = ranges === before.ranges && layout === before.layout && after.embargo === before.embargo;
    if (!countsAlike || notes !== before.notes) this.#change(after, Number(scope.cutoff));
    if (!countsAlike) this.version += 1;
    [this.scope, this.#hidings, this.isCurrent] = [scope, hidings, true];
  }

  #change(after: Applied, cutoff: number): void {
    const { collection } = this;
    const before = this.#applied;
    const notes = after.notes === before.notes ? this.notes : notesIn(after.notes);
    const layout = after.layout === before.layout ? this.layout : layoutIn(after.layout);
    const noted = notes === this.notes ? [] : changedKeys(this.notes, notes);
    inTransaction(this.#database, () => {
      if (after.ranges !== before.ranges) this.#applyRanges(rangesIn(before.ranges), rangesIn(after.ranges));
      if (after.embargo > before.embargo) this.hideAfter(keysBeginning(""), cutoff);
      if (layout !== this.layout) this.#applyLayout(layout);
      for (const site of noted) applyNote(this.#database, { collection, site }, notes.get(site));
      const sql = "INSERT OR REPLACE INTO applied VALUES (:collection, :ranges, :notes, :layout, :embargo)";
      prepared(this.#database, sql).run({ collection, ...after });
    });
    [this.#applied, this.notes, this.layout] = [after, notes, layout];
  }

  /** Has the captures after a time removed from cards and counts. */
  hideAfter(keys: KeyRange, time: number): void {
    this.#hide({ ...keys, timeFrom: String(time + 1), timeTo: ALL_TIMES.timeTo });
  }

  #hide(range: HiddenCaptures): void {
    const times = { timeFrom: Number(range.timeFrom), timeTo: Number(range.timeTo) };
    this.tasks.add("trim", { keyFrom: hostPart(range.keyFrom), keyTo: range.keyTo, ...times });
    this.#count(range);
  }

  #count(range: KeyRange): void {
    for (const keys of withTrackedKeys(range)) this.tasks.add("count", keys);
  }

  #applyRanges(before: readonly HiddenCaptures[], after: readonly HiddenCaptures[]): void {
    for (const range of uncovered(after, before)) this.#hide(range);
    // A period that moves with the hour reveals few of the pages in its range of keys.
    let revealed = -1;
    for (const range of uncovered(before, after)) {
      if (range.timeTo === ALL_TIMES.timeTo) this.#count(range);
      else revealed = Math.max(revealed, Number(range.timeTo));
    }
    if (revealed >= 0) this.tasks.add("reveal", { ...keysBeginning(""), timeTo: revealed });
  }

  #applyLayout(after: SiteLayout): void {
    const { collection } = this;
    for (const host of changedKeys(this.layout, after)) {
      const { removed, recounted, measured } = changeOn(host, this.layout, after);
      for (const { key } of removed) removeRecord(this.#database, { collection, site: key }, key !== host);
      for (const { key } of measured) this.tasks.add("measure", onlyKey(key));
      for (const keys of recounted.flatMap(keysOf)) this.tasks.add("count", keys);
      markHost(this.#database, { collection, site: host });
    }
  }
}

/** The views of the collections that the thread has dealt with. */
export class SiteViews {
  readonly #database: DatabaseSync;
  readonly #views = new Map<string, SiteView>();

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  of(collection: string): SiteView {
    const view = this.#views.get(collection) ?? new SiteView(this.#database, collection);
    this.#views.set(collection, view);
    return view;
  }

  /** Those with cards to trim, whether they are current or not. */
  untrimmed(): readonly SiteView[] {
    const rows = prepared(this.#database, "SELECT DISTINCT collection FROM tasks WHERE kind = 'trim'").all();
    return rows.map(({ collection }) => this.of(String(collection)));
  }

  /** Removes what is left of the collections that were erased, once their files have left the pages. */
  forget(isErased: (collection: string) => boolean): void {
    const database = this.#database;
    const rows = prepared(database, "SELECT collection FROM applied UNION SELECT collection FROM followed").all();
    for (const collection of rows.map((row) => String(row["collection"])).filter(isErased)) {
      inTransaction(database, () => {
        for (const table of ["sites", "summaries", "usage", "tasks", "applied", "followed", "totals"])
          prepared(database, `DELETE FROM ${table} WHERE collection = ?`).run(collection);
      });
      this.#views.delete(collection);
    }
  }

  current(): readonly SiteView[] {
    return [...this.#views.values()].filter(({ isCurrent }) => isCurrent);
  }
}

/** A restriction also covers its addresses with tracking parameters, which sort anywhere among the queries of their paths. */
function withTrackedKeys({ keyFrom, keyTo }: KeyRange): readonly KeyRange[] {
  const pathOf = (key: string): string => key.replace(/\?.*/s, "");
  // A path that begins the last key may be in the range without a query, and beyond it with one.
  const beginnings = Array.from(pathOf(keyTo), (_char, at) => keyTo.slice(0, at + 1));
  const paths = [
    ...[keyFrom, keyTo].filter((key) => key.includes("?")).map(pathOf),
    ...beginnings.filter((path) => path.includes(")/") && path >= keyFrom && `${path}?` >= keyTo),
  ];
  return [{ keyFrom, keyTo }, ...Array.from(new Set(paths), (path) => keysBeginning(`${path}?`))];
}

const rangesIn = (json: string): readonly HiddenCaptures[] => JSON.parse(json) as HiddenCaptures[];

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
