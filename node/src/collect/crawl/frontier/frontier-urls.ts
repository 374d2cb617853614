/** Lists the URLs in the database of a crawl, which the crawl thread may be writing at the same time. */
import { existsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { openForReading } from "../../../archive/storage/database.ts";
import type { SiteOmissions } from "../../../model/crawls/campaign-view.ts";
import type { OmissionCause, ProblemKind, ReportedOmission } from "../report/crawl-report.ts";
import { withoutSessions } from "../report/reported-urls.ts";
import { readRunDefinition } from "../run/run-definition.ts";
import { LISTABLE_VERSION } from "./frontier-schema.ts";
import { omissionCauses } from "./omission-causes.ts";
import { hasPageOmissions, INCOMPLETE_IDS, omissionsOfPage } from "./page-omissions.ts";
import { IS_RESOURCE_ERROR } from "./site-findings.ts";
import { unrecordedIn } from "./unrecorded-urls.ts";

/**
 * `problems`: failed, an error status, or something other than the page was returned.
 * `incomplete`: something was left out of it. `all`: every URL that was found.
 */
export type UrlList = "queued" | "fetched" | "problems" | "incomplete" | "excluded" | "all";

/** `omitted`: incomplete, or beyond a limit per host. The queue of a run that does not go on is left out too. */
type OmissionList = "omitted" | "omitted-or-queued";

export interface UrlQuery {
  readonly list: UrlList | OmissionList;
  /** In a campaign: there is no list if the volume has that of another run. */
  readonly run?: string | undefined;
  /** In a campaign: only the URLs of this site. */
  readonly site?: string | undefined;
  /** `id` of the last URL of the previous page. */
  readonly after?: number | undefined;
  readonly limit: number;
}

export interface CrawledUrl {
  readonly id: number;
  readonly url: string;
  /** A resource belongs to a page, such as an image. */
  readonly type: "page" | "resource" | "sitemap";
  readonly result: "queued" | "fetched" | "failed" | "excluded";
  /** Link distance from a seed. */
  readonly depth: number;
  readonly status: number | undefined;
  /** For a page opened in a browser, includes its resources. */
  readonly bytes: number | undefined;
  /** When it was fetched, RFC 3339. */
  readonly date: string | undefined;
  readonly problem: ProblemKind | undefined;
  /** A resource that counts as failed because of its status. */
  readonly isResourceError?: true;
  readonly detail: string | undefined;
  readonly omissions: readonly ReportedOmission[];
}

export interface UrlListing {
  readonly urls: readonly CrawledUrl[];
  /** Length of the queue; counted only for the list `queued`. */
  readonly queued: number | undefined;
  /** Only for the first page of a list that has the incomplete URLs. */
  readonly causes?: readonly OmissionCause[];
  /** The sites that have URLs in the list `omitted`; only for the first page of a campaign's `run`. */
  readonly sites?: ReadonlyMap<string, SiteOmissions>;
}

interface ListDefinition {
  /** Several conditions are alternatives. Each is read on its own, because `OR` would sort all rows for each page. */
  readonly where: string | readonly string[];
  readonly isNewestFirst: boolean;
}

const INCOMPLETE = `id IN (${INCOMPLETE_IDS})`;
const OMITTED = [INCOMPLETE, "problem = 'host-limit'"];

/** Each uses an index in its order, so that a page of a large crawl is read quickly. The queue begins with the oldest URL. */
const LISTS: Readonly<Record<UrlQuery["list"], ListDefinition>> = {
  queued: { where: "state = 'waiting'", isNewestFirst: false },
  fetched: { where: "state = 'fetched' AND problem IS NULL AND coalesce(status, 0) < 400", isNewestFirst: true },
  excluded: { where: "state = 'excluded'", isNewestFirst: true },
  problems: {
    where: `id IN (SELECT id FROM urls WHERE state = 'failed'
            UNION SELECT id FROM urls INDEXED BY error_urls WHERE status >= 400 AND state = 'fetched'
            UNION SELECT id FROM urls INDEXED BY problem_urls WHERE problem IS NOT NULL AND state = 'fetched')`,
    isNewestFirst: true,
  },
  incomplete: { where: INCOMPLETE, isNewestFirst: false },
  omitted: { where: OMITTED, isNewestFirst: false },
  "omitted-or-queued": {
    where: [...OMITTED, "state = 'waiting'", "state = 'running'", "state = 'held'"],
    isNewestFirst: false,
  },
  all: { where: "state NOT IN ('absent', 'unwanted')", isNewestFirst: false },
};

/** @returns `undefined` when there is no such database. @throws {StorageError} */
export function listUrls(file: string, { list, run, site, after, limit }: UrlQuery): UrlListing | undefined {
  if (!existsSync(file)) return undefined;
  using database = openForReading(file);
  // The crawl thread may still be creating or migrating it.
  if (Number(database.prepare("PRAGMA user_version").get()?.["user_version"]) < LISTABLE_VERSION) return undefined;
  const hasOmissions = hasPageOmissions(database);
  const isOfOmissions = [LISTS[list].where].flat().includes(INCOMPLETE);
  if (isOfOmissions && !hasOmissions) return undefined;
  // The rows and their counts must be of the same moment. Closing the database ends the transaction.
  database.exec("BEGIN");
  if (!hasRun(database, run)) return undefined;
  const rows = rowsOf(database, { list, site, after, limit });
  const count = "SELECT count(*) AS n FROM urls WHERE state = 'waiting'";
  const unrecorded = unrecordedIn(database);
  return {
    urls: rows
      .map((row) => urlOf(row, unrecorded))
      .map((url) => ({ ...url, omissions: hasOmissions ? omissionsOfPage(database, url.id) : [] })),
    queued: list === "queued" ? Number(database.prepare(count).get()?.["n"]) : undefined,
    ...(isOfOmissions && !after && { causes: omissionCauses(database, site) }),
    ...(run !== undefined && hasOmissions && !after && { sites: omittedBySite(database) }),
  };
}

function rowsOf(database: DatabaseSync, { list, site, after, limit }: UrlQuery) {
  const { where, isNewestFirst } = LISTS[list];
  const [range, order] = isNewestFirst ? ["id < :after", "id DESC"] : ["id > :after", "id"];
  const first = `ORDER BY ${order} LIMIT :limit`;
  const ofSite = site === undefined ? "" : "site = :site AND ";
  const ids = [where]
    .flat()
    .map((one) => `SELECT id FROM (SELECT id FROM urls WHERE ${ofSite}${one} AND ${range} ${first})`);
  return database
    .prepare(`SELECT *, ${IS_RESOURCE_ERROR} AS is_error FROM urls WHERE id IN (${ids.join(" UNION ALL ")}) ${first}`)
    .all({ ...(site !== undefined && { site }), after: after ?? (isNewestFirst ? Number.MAX_SAFE_INTEGER : 0), limit });
}

function omittedBySite(database: DatabaseSync): ReadonlyMap<string, SiteOmissions> {
  const urls = OMITTED.map((where) => `SELECT site FROM urls WHERE ${where}`).join(" UNION ALL ");
  const counts = database.prepare(`SELECT site, count(*) AS n FROM (${urls}) GROUP BY site`);
  const files = database.prepare(
    "SELECT hash FROM site_files JOIN files ON name = file WHERE site = ? AND hash NOT NULL",
  );
  const filesOf = (site: string) => files.all(site).map(({ hash }) => String(hash));
  return new Map(counts.all().map(({ site, n }) => [String(site), { urls: Number(n), files: filesOf(String(site)) }]));
}

function hasRun(database: DatabaseSync, run: UrlQuery["run"]): boolean {
  const definition = String(database.prepare("SELECT definition FROM run").get()?.["definition"] ?? "{}");
  return run === undefined || readRunDefinition(definition).campaign?.run === run;
}

function urlOf(
  row: Readonly<Record<string, unknown>>,
  unrecorded: (text: string) => string,
): Omit<CrawledUrl, "omissions"> {
  const optional = <T>(column: string) => (row[column] ?? undefined) as T | undefined;
  const { state, origin, level, status, detail } = row;
  const isRecorded = state === "fetched" || typeof status === "number";
  return {
    id: Number(row["id"]),
    url: (isRecorded ? withoutSessions : unrecorded)(String(row["url"] ?? row["key"])),
    type: origin === "sitemap" ? "sitemap" : level === 0 ? "page" : "resource",
    result: state === "waiting" || state === "running" || state === "held" ? "queued" : (state as CrawledUrl["result"]),
    depth: Number(row["depth"]),
    status: optional<number>("status"),
    bytes: optional<number>("bytes"),
    date: optional<string>("date"),
    problem: optional<ProblemKind>("problem"),
    ...(row["is_error"] === 1 && { isResourceError: true }),
    detail: typeof detail === "string" ? unrecorded(detail) : undefined,
  };
}
