/**
 * Applies the current restrictions and notes of a collection to its stored sites. It runs before every read. A site whose
 * summary may describe a hidden capture is cleared, and so is not listed until it has been summed up again.
 */
import type { DatabaseSync } from "node:sqlite";
import { surt } from "../../archive/captures/surt.ts";
import { type AccessScope, scopeOf } from "../../archive/catalog/access.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { ALL_TIMES, type HiddenCaptures, type Hiding, hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { SiteNote, SiteSetting } from "../../contract/settings/sites.ts";
import { DUE } from "./schema.ts";
import { applyNote } from "./site-rows.ts";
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
}

export const CLEAR = `SET due = ${DUE.cleared}, listed = 0, name = NULL, words = NULL, first = NULL, last = NULL`;
const OUTDATE = `SET due = max(due, ${DUE.outdated})`;
const IN_KEYS = "collection = :collection AND site >= :keyFrom AND site < :keyTo";

/** The start of a key, up to the end of its host. */
const hostPart = (key: string): string => key.replace(/\).*/s, ")");

export const siteOfHost = (host: string): string => hostPart(surt(`http://${host}/`));

export class SiteView {
  notes: ReadonlyMap<string, SiteNote> = new Map();
  /** Closed until the first `apply`. */
  scope: AccessScope;
  /** Changes when a summary that is being made could no longer be stored. */
  version = 0;
  readonly #database: DatabaseSync;
  readonly #collection: string;
  readonly #config = parsedOnce((json) => JSON.parse(json) as CollectionConfig);
  readonly #withdrawn = parsedOnce((json) => hidingOf(JSON.parse(json) as HiddenCaptures[]));
  #applied: { readonly hidings: readonly Hiding[]; readonly notes: string } | undefined;

  constructor(database: DatabaseSync, collection: string) {
    this.#database = database;
    this.#collection = collection;
    this.scope = { name: collection, cutoff: ALL_TIMES.timeFrom };
  }

  apply({ config, withdrawn, notes }: ViewInput, now: Date): void {
    const scope = scopeOf(this.#config(config), now, this.#withdrawn(withdrawn));
    const { hidings = [] } = scope;
    const before = this.#applied;
    const isSame = before?.hidings.length === hidings.length && hidings.every((one, at) => one === before.hidings[at]);
    if (!isSame || before.notes !== notes) {
      const ranges = hidings.flatMap((hiding) => hiding.ranges());
      inTransaction(this.#database, () => this.#store(ranges, notes));
      this.#applied = { hidings, notes };
      this.notes = notesIn(notes);
      if (!isSame) this.version += 1;
    }
    this.scope = scope;
    this.#applyEmbargo(Number(scope.cutoff ?? ALL_TIMES.timeTo));
  }

  #applyEmbargo(cutoff: number): void {
    const values = { collection: this.#collection, cutoff };
    const newest = "sites INDEXED BY sites_by_newest";
    this.#run(`UPDATE ${newest} ${CLEAR} WHERE collection = :collection AND listed = 1 AND last > :cutoff`, values);
    this.#run(
      `UPDATE sites INDEXED BY sites_embargoed ${OUTDATE}, embargoed = NULL WHERE collection = :collection AND embargoed <= :cutoff`,
      values,
    );
  }

  #store(ranges: readonly HiddenCaptures[], notes: string): void {
    const collection = this.#collection;
    const stored = prepared(this.#database, "SELECT * FROM applied WHERE collection = ?").get(collection);
    const rangesJson = JSON.stringify(ranges);
    const [rangesBefore, notesBefore] = [String(stored?.["ranges"] ?? "[]"), String(stored?.["notes"] ?? "[]")];
    if (rangesBefore === rangesJson && notesBefore === notes) return;
    this.#applyRanges(JSON.parse(rangesBefore) as HiddenCaptures[], ranges);
    const [before, after] = [notesIn(notesBefore), notesIn(notes)];
    for (const site of new Set([...before.keys(), ...after.keys()])) {
      const note = after.get(site);
      if (JSON.stringify(before.get(site)) !== JSON.stringify(note))
        applyNote(this.#database, { collection, site }, note);
    }
    const values = { collection, ranges: rangesJson, notes };
    this.#run("INSERT OR REPLACE INTO applied VALUES (:collection, :ranges, :notes)", values);
  }

  #applyRanges(before: readonly HiddenCaptures[], after: readonly HiddenCaptures[]): void {
    const valuesOf = ({ keyFrom, keyTo, timeFrom, timeTo }: HiddenCaptures) => {
      const times = { timeFrom: Number(timeFrom), timeTo: Number(timeTo) };
      return { collection: this.#collection, keyFrom: hostPart(keyFrom), keyTo, ...times };
    };
    for (const range of uncovered(after, before)) {
      this.#run(`UPDATE sites ${CLEAR} WHERE ${IN_KEYS} AND +first <= :timeTo AND +last >= :timeFrom`, valuesOf(range));
    }
    for (const range of uncovered(before, after)) {
      const hadHidden = "hidden_first <= :timeTo AND hidden_last >= :timeFrom";
      this.#run(`UPDATE sites ${OUTDATE} WHERE ${IN_KEYS} AND ${hadHidden}`, valuesOf(range));
    }
  }

  #run(sql: string, values: Readonly<Record<string, string | number>>): void {
    prepared(this.#database, sql).run(values);
  }
}

function notesIn(json: string): ReadonlyMap<string, SiteNote> {
  return new Map((JSON.parse(json) as SiteSetting[]).map((note) => [siteOfHost(note.host), note]));
}

/** The same object for the same text as before, so that what is derived from it stays cached. */
function parsedOnce<T>(parse: (json: string) => T): (json: string) => T {
  let last: { readonly json: string; readonly value: T } | undefined;
  return (json) => {
    if (last?.json !== json) last = { json, value: parse(json) };
    return last.value;
  };
}
