/** Stores the card of a site, and derives from it and from the curator's note what lists sort and filter by. */
import type { DatabaseSync, SQLInputValue } from "node:sqlite";
import { domainToUnicode } from "node:url";
import { prepared } from "../../archive/storage/database.ts";
import { plainHost, type SiteNote } from "../../contract/settings/sites.ts";
import { DUE } from "./schema.ts";
import { cardIn, listedSite, type SiteCard } from "./site-card.ts";
import { hostPart } from "./site-layout.ts";

// A type, not an interface: it is passed as the parameters of statements.
export type SiteId = { readonly collection: string; readonly site: string };

export const IS_SITE = "collection = :collection AND site = :site";
const UNLISTED = { listed: 0, featured: null, name: null, words: null };
/** Bounds the time that a filter takes. */
const WORD_CHARS = 600;

/** Filters and the order by title ignore case and accents. */
export const folded = (text: string): string =>
  text
    .normalize("NFKD")
    .replace(/[\p{M}\p{Cc}]/gu, "")
    .toLowerCase();

export function cardOf(database: DatabaseSync, id: SiteId): SiteCard | undefined {
  const row = prepared(database, `SELECT json FROM summaries WHERE ${IS_SITE}`).get(id);
  return row && cardIn(String(row["json"]));
}

/** Has the cards of all sites on the host of this one made again. They stay meanwhile. */
export function markHost(database: DatabaseSync, { collection, site }: SiteId): void {
  const sql = `INSERT INTO sites (collection, site, due) VALUES (?, ?, ${DUE.outdated})
    ON CONFLICT DO UPDATE SET due = ${DUE.outdated} WHERE due = ${DUE.no}`;
  prepared(database, sql).run(collection, hostPart(site));
}

/** Has the cards on the host of this site checked if this file is withdrawn. */
export function markInFile(database: DatabaseSync, { collection, site }: SiteId, file: number): void {
  prepared(database, "INSERT OR IGNORE INTO file_sites VALUES (?, ?, ?)").run(file, collection, hostPart(site));
}

/** Without its record, a prefix is no longer a site. A host stays one. */
export function removeRecord(database: DatabaseSync, id: SiteId, isPrefix: boolean): void {
  prepared(database, `DELETE FROM usage WHERE ${IS_SITE}`).run(id);
  if (isPrefix) storeCard(database, id, undefined, undefined, DUE.outdated);
}

/** Call it in a transaction. @param card - `undefined` if the site has no visible page */
export function storeCard(
  database: DatabaseSync,
  id: SiteId,
  card: SiteCard | undefined,
  note: SiteNote | undefined,
  due: number,
): void {
  if (card === undefined) prepared(database, `DELETE FROM summaries WHERE ${IS_SITE}`).run(id);
  else {
    const sql = "INSERT INTO summaries VALUES (:collection, :site, :json) ON CONFLICT DO UPDATE SET json = :json";
    prepared(database, sql).run({ ...id, json: JSON.stringify(card) });
  }
  updateSite(database, id, {
    ...(card === undefined ? UNLISTED : listingOf(card, note)),
    due,
    is_unread: Number(card?.frontPage.basis === ""),
    years: card?.years.map(({ year }) => year).join(" ") ?? null,
    captures: card?.captures ?? null,
    first: card?.first.time ?? null,
    last: card?.last.time ?? null,
  });
}

export function applyNote(database: DatabaseSync, id: SiteId, note: SiteNote | undefined): void {
  const card = cardOf(database, id);
  if (card === undefined) return;
  updateSite(database, id, listingOf(card, note));
}

/** SQLite rewrites the index entries of every column that a statement sets, so this sets only those that differ. */
function updateSite(database: DatabaseSync, id: SiteId, columns: Readonly<Record<string, SQLInputValue>>): void {
  const stored = prepared(database, `SELECT * FROM sites WHERE ${IS_SITE}`).get(id);
  const changed = Object.entries(columns).filter(([name, value]) => stored?.[name] !== value);
  if (changed.length === 0) return;
  const sql = `UPDATE sites SET ${changed.map(([name]) => `${name} = :${name}`).join()} WHERE ${IS_SITE}`;
  prepared(database, sql).run({ ...id, ...Object.fromEntries(changed) });
}

/** A host with a note is a site, whatever its pages look like. Without a visible page it has no card. */
function listingOf(card: SiteCard, note: SiteNote | undefined) {
  const { host, path = "", title, description, featured, creator = "", subjects = [] } = listedSite(card, note);
  const address = plainHost(host) + path;
  const unicode = host.includes("xn--") ? domainToUnicode(host) : "";
  return {
    listed: Number(note === undefined ? card.frontPage.isSite && !card.isDetour : note.unlisted !== true),
    featured: Number(featured),
    name: folded(title === "" ? address : title)
      .replace(/^[^\p{L}\p{N}]+/u, "")
      .slice(0, 40),
    words: folded([address, unicode, title, creator, ...subjects, description].join(" ")).slice(0, WORD_CHARS),
  };
}
