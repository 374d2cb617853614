/**
 * Replaces a `sites.db` that was derived from another catalog, whose files had other sequences. The cards of the listed sites
 * are carried over, so that the list does not become empty. Each is checked against the new catalog before it is shown.
 */
import type { DatabaseSync } from "node:sqlite";
import { keysBeginning } from "../../archive/catalog/key-ranges.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { ALL_TIMES } from "../../archive/withdrawals/hidden-captures.ts";
import { removeDatabase } from "../index/schema.ts";
import { followsCatalog } from "./catalog-follower.ts";
import type { CatalogReads } from "./catalog-reads.ts";
import { DUE, openSiteDatabase } from "./schema.ts";
import { cardIn, type SiteCard } from "./site-card.ts";
import { Tasks } from "./tasks.ts";

/** They pass through memory, with about 1 kB each. */
const MAX_CARDS = 200_000;
const COLUMNS = ["collection", "site", "featured", "name", "words", "years", "captures", "first", "last"];
const LISTED = `SELECT ${COLUMNS.join()}, json FROM sites JOIN summaries USING (collection, site) WHERE listed = 1
  LIMIT ${MAX_CARDS}`;
const ADD_SITE = `INSERT INTO sites (due, listed, ${COLUMNS.join()})
  VALUES (${DUE.outdated}, 1, ${COLUMNS.map((name) => `:${name}`).join()})`;

/** @throws {StorageError} */
export function openForCatalog(file: string, catalog: CatalogReads): DatabaseSync {
  const kept = keptOf(openSiteDatabase(file), catalog);
  if (!("sites" in kept)) return kept;
  removeDatabase(file);
  const database = openSiteDatabase(file);
  inTransaction(database, () => {
    for (const row of kept.applied)
      prepared(database, "INSERT INTO applied VALUES (:collection, :ranges, :notes, :layout, :embargo)").run(row);
    for (const { row, json } of kept.sites) {
      prepared(database, ADD_SITE).run(row);
      prepared(database, "INSERT INTO summaries VALUES (?, ?, ?)").run(
        String(row["collection"]),
        String(row["site"]),
        json,
      );
    }
    for (const collection of new Set(kept.sites.map(({ row }) => String(row["collection"]))))
      new Tasks(database, collection).add("trim", { ...keysBeginning(""), timeTo: Number(ALL_TIMES.timeTo) });
    prepared(database, "UPDATE position SET epoch = ?").run(catalog.epoch);
  });
  return database;
}

/** @returns the database if it belongs to the catalog. Otherwise it closes it, and returns the rows to carry over */
function keptOf(database: DatabaseSync, catalog: CatalogReads) {
  using cleanUp = new DisposableStack();
  cleanUp.use(database);
  if (followsCatalog(database, catalog)) {
    cleanUp.move();
    return database;
  }
  const sites = Array.from(database.prepare(LISTED).iterate(), ({ json, ...row }) => {
    return { row, json: JSON.stringify(withoutFiles(cardIn(String(json)))) };
  });
  return { sites, applied: database.prepare("SELECT * FROM applied").all() };
}

function withoutFiles({ first, last, front, ...card }: SiteCard): SiteCard {
  const marks = { first: { ...first, file: 0 }, last: { ...last, file: 0 }, front: { ...front, file: 0 } };
  return { ...card, ...marks, versions: [], mainPages: [], refreshes: [] };
}
