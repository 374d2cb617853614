/** Stores the summary of a site, and derives from it and from the curator's note what lists sort and filter by. */
import type { DatabaseSync } from "node:sqlite";
import { domainToUnicode } from "node:url";
import type { ListedSite, SiteDetails, SitePage } from "../../archive/services/site-list.ts";
import { prepared } from "../../archive/storage/database.ts";
import { plainHost, type SiteNote } from "../../contract/settings/sites.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { FrontPage } from "./front-page.ts";
import type { TalliedSite } from "./host-tally.ts";
import type { FollowedRoot } from "./root-redirects.ts";
import { DUE } from "./schema.ts";
import { hostPart } from "./site-layout.ts";
import { pageOf } from "./site-tally.ts";
import { storeUsage } from "./site-usage.ts";

// A type, not an interface: it is passed as the parameters of statements.
export type SiteId = { readonly collection: string; readonly site: string };

export interface StoredSummary {
  readonly listed: Omit<ListedSite, "title" | "description" | "featured">;
  readonly details: Omit<SiteDetails, "mainPages">;
  /** `id` is that of the capture in the catalog. */
  readonly mainPages: readonly (SitePage & { readonly id: number; readonly captures: number })[];
  readonly frontPage: FrontPage;
  /** The keys on the way from the root to the home page, and the target of each page there by its `contentKeyOf`. */
  readonly way?: { readonly keys: readonly string[]; readonly refreshes: readonly (readonly [string, string])[] };
  /** The host is in the collection only because a site redirects to it, as to a hosting company. */
  readonly isDetour?: true;
}

const IS_SITE = "collection = :collection AND site = :site";
const SET_LISTING = "listed = :listed, featured = :featured, name = :name, words = :words";
const UNLISTED = { listed: 0, featured: null, name: null, words: null };
/** Bounds the time that a filter takes. */
const WORD_CHARS = 600;
/** The target of a redirect is one page with its frames. A host with more pages was crawled for its own sake. */
const MAX_DETOUR_PAGES = 9;

/** Filters and the order by title ignore case and accents. */
export const folded = (text: string): string =>
  text
    .normalize("NFKD")
    .replace(/[\p{M}\p{Cc}]/gu, "")
    .toLowerCase();

export function summaryOf(database: DatabaseSync, id: SiteId): StoredSummary | undefined {
  const row = prepared(database, `SELECT json FROM summaries WHERE ${IS_SITE}`).get(id);
  return row && (JSON.parse(String(row["json"])) as StoredSummary);
}

export function listedSite({ listed, frontPage }: StoredSummary, note: SiteNote = {}): ListedSite {
  const { title = "", description = "", featured = false, creator, subjects = [], language, rights } = note;
  return {
    ...listed,
    title: title === "" && listed.frontState !== "doubtful" ? frontPage.title : title,
    description,
    featured,
    ...(creator && { creator }),
    ...(subjects.length > 0 && { subjects }),
    ...(language && { language }),
    ...(rights && { rights }),
  };
}

/** Has all sites of a host counted again. Their summaries stay meanwhile. */
export function markHost(database: DatabaseSync, id: SiteId): void {
  const sql = `INSERT INTO sites (collection, site, due) VALUES (:collection, :site, ${DUE.outdated})
    ON CONFLICT DO UPDATE SET due = ${DUE.outdated} WHERE due = ${DUE.no}`;
  prepared(database, sql).run(id);
}

/** Has the host counted again if this file is withdrawn. */
export function markInFile(database: DatabaseSync, id: SiteId, file: number): void {
  prepared(database, "INSERT OR IGNORE INTO file_sites VALUES (:file, :collection, :site)").run({ ...id, file });
}

/** Without its record, a prefix is no longer a site. A host stays one. */
export function removeRecord(database: DatabaseSync, id: SiteId, isPrefix: boolean): void {
  for (const table of isPrefix ? ["usage", "summaries", "sites"] : ["usage"])
    prepared(database, `DELETE FROM ${table} WHERE ${IS_SITE}`).run(id);
}

export interface CountedSite extends TalliedSite, Pick<StoredSummary, "way"> {
  readonly id: SiteId;
  readonly followed?: FollowedRoot;
  readonly frontPage: FrontPage;
}

/** Call it in a transaction. */
export function storeSummary(database: DatabaseSync, counted: CountedSite, note: SiteNote | undefined): void {
  const { id, tally, frontPage, followed } = counted;
  const embargoed = Math.min(tally.embargoed.first ?? Infinity, followed?.embargoed ?? Infinity);
  for (const file of followed?.files ?? []) markInFile(database, { ...id, site: hostPart(id.site) }, file);
  const summary = summarised(counted);
  storeUsage(database, id.collection, counted);
  if (counted.record?.path !== undefined)
    prepared(database, "INSERT OR IGNORE INTO sites (collection, site, due) VALUES (:collection, :site, 0)").run(id);
  if (summary === undefined) prepared(database, `DELETE FROM summaries WHERE ${IS_SITE}`).run(id);
  else {
    const json = JSON.stringify(summary);
    prepared(database, "INSERT OR REPLACE INTO summaries VALUES (:collection, :site, :json)").run({ ...id, json });
  }
  prepared(
    database,
    `UPDATE sites SET due = ${DUE.no}, is_unread = :isUnread, ${SET_LISTING}, years = :years, captures = :captures,
     first = :first, last = :last, hidden_first = :hiddenFirst, hidden_last = :hiddenLast, embargoed = :embargoed,
     has_redirect = :hasRedirect, redirect_last = :redirectLast
     WHERE ${IS_SITE}`,
  ).run({
    ...id,
    ...tally.shown,
    ...(summary === undefined ? UNLISTED : listingOf(summary, note)),
    isUnread: Number(frontPage.basis === ""),
    years: tally.years.map(({ year }) => year).join(" "),
    captures: tally.captures,
    hiddenFirst: tally.hidden.first,
    hiddenLast: tally.hidden.last,
    embargoed: Number.isFinite(embargoed) ? embargoed : null,
    hasRedirect: Number((followed?.files.size ?? 0) > 0),
    redirectLast: followed?.last ?? null,
  });
}

function summarised({
  tally,
  described,
  record,
  doubt,
  frontState,
  frontPage,
  way,
}: CountedSite): StoredSummary | undefined {
  const { pages, captures, years, shown } = tally;
  const front = described.mainPages[frontPage.at];
  const host = URL.parse(front?.latest.url ?? "")?.host;
  if (front === undefined || host === undefined) return undefined;
  const period = { first: timestampText(shown.first ?? 0), last: timestampText(shown.last ?? 0) };
  const optional = { ...(record?.path && { path: record.path }), ...(frontState && { frontState }) };
  const [versions, mainPages] = frontState === "doubtful" ? [[], []] : [front.versions, described.mainPages];
  const isDetour = doubt.detourSince !== undefined && period.first >= doubt.detourSince && pages <= MAX_DETOUR_PAGES;
  return {
    ...(isDetour && { isDetour }),
    listed: { host, ...optional, front: pageOf(front.latest), ...period, pages, captures },
    details: { years, versions },
    mainPages: mainPages.map(({ latest, captures }) => ({ ...pageOf(latest), id: latest.id, captures })),
    frontPage,
    ...(way && { way }),
  };
}

export function applyNote(database: DatabaseSync, id: SiteId, note: SiteNote | undefined): void {
  const summary = summaryOf(database, id);
  if (summary === undefined) return;
  prepared(database, `UPDATE sites SET ${SET_LISTING} WHERE ${IS_SITE}`).run({ ...id, ...listingOf(summary, note) });
}

/** A host with a note is a site, whatever its pages look like. Without a visible page it has no summary. */
function listingOf(summary: StoredSummary, note: SiteNote | undefined) {
  const { host, path = "", title, description, featured, creator = "", subjects = [] } = listedSite(summary, note);
  const address = plainHost(host) + path;
  const unicode = host.includes("xn--") ? domainToUnicode(host) : "";
  return {
    listed: Number(note === undefined ? summary.frontPage.isSite && !summary.isDetour : note.unlisted !== true),
    featured: Number(featured),
    name: folded(title === "" ? address : title)
      .replace(/^[^\p{L}\p{N}]+/u, "")
      .slice(0, 40),
    words: folded([address, unicode, title, creator, ...subjects, description].join(" ")).slice(0, WORD_CHARS),
  };
}
