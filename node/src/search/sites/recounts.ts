/** Counts stored pages again after a change of rules or records, and when their embargo ends. It does not read the catalog. */
import type { DatabaseSync } from "node:sqlite";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { ALL_TIMES } from "../../archive/withdrawals/hidden-captures.ts";
import type { PageStore } from "./page-store.ts";
import type { SiteView } from "./site-view.ts";

/** Pages that are counted without a break. */
const STEP = 250;
const IN_KEYS = `SELECT urlkey FROM pages WHERE collection = ? AND urlkey >= ? AND urlkey < ? ORDER BY urlkey LIMIT ${STEP}`;
const HIDDEN = `SELECT urlkey, hidden FROM pages INDEXED BY pages_hidden WHERE collection = ? AND (hidden, urlkey) > (?, ?)
  AND hidden <= ? ORDER BY hidden, urlkey LIMIT ${STEP}`;
const RELEASED = "SELECT urlkey FROM pages INDEXED BY pages_embargoed WHERE collection = ? AND embargoed <= ? LIMIT ?";

type Row = { readonly urlkey: string; readonly hidden: number };

const released = (database: DatabaseSync, { collection, scope }: SiteView, limit: number) =>
  prepared(database, RELEASED).all(collection, Number(scope.cutoff ?? ALL_TIMES.timeTo), limit) as Row[];

export const hasRecounts = (database: DatabaseSync, view: SiteView): boolean =>
  !view.tasks.isEmpty || released(database, view, 1).length > 0;

/** Works for a short time. @returns false if there was nothing to count */
export function recountSome(database: DatabaseSync, pages: PageStore, view: SiteView): boolean {
  const { collection, tasks } = view;
  const count = (rows: readonly Row[]): Row | undefined => {
    pages.update(
      view,
      rows.map(({ urlkey }) => urlkey),
    );
    return rows[STEP - 1];
  };
  const [range, period] = [tasks.next("count"), tasks.next("reveal")];
  if (range !== undefined) {
    inTransaction(database, () => {
      const last = count(prepared(database, IN_KEYS).all(collection, range.keyFrom, range.keyTo) as Row[]);
      tasks.advance(range, last && { keyFrom: `${last.urlkey} ` });
    });
  } else if (period !== undefined) {
    inTransaction(database, () => {
      const { timeFrom, keyFrom, timeTo } = period;
      const last = count(prepared(database, HIDDEN).all(collection, timeFrom, keyFrom, timeTo) as Row[]);
      tasks.advance(period, last && { keyFrom: last.urlkey, timeFrom: last.hidden });
    });
  } else {
    const rows = released(database, view, STEP);
    if (rows.length === 0) return false;
    count(rows);
  }
  return true;
}
