/** Lists each kind of omission once for each host, with the names of all controls and requests that it affects. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import { isLoss, type OmissionCause, type OmissionKind } from "../report/crawl-report.ts";
import { withoutSessions } from "../report/reported-urls.ts";
import { IS_LISTED } from "./page-omissions.ts";

/** Of one listing. Pages can invent any number of names. */
const MAX = { causes: 1_000, names: 20_000 };

/** @param site - of a campaign */
export function omissionCauses(database: DatabaseSync, site: string | undefined): readonly OmissionCause[] {
  // The other columns are those of the row with the minimum.
  const rows = prepared(
    database,
    `SELECT host, kind, count(*) AS pages, example, min(page) FROM page_omissions CROSS JOIN urls ON urls.id = page
     WHERE ${IS_LISTED} AND (:site IS NULL OR site = :site) GROUP BY host, kind ORDER BY host, kind LIMIT ${MAX.causes}`,
  ).all({ site: site ?? null });
  // The database of a crawl that an earlier version has ended is not changed.
  const hasNames = prepared(database, "SELECT 1 FROM sqlite_schema WHERE name = 'omitted_names'").get() !== undefined;
  let room = MAX.names;
  return rows.map((row) => {
    const cause = { host: String(row["host"]), kind: row["kind"] as OmissionKind };
    const named = hasNames ? namesOf(database, cause, Math.floor(room / 2)) : { names: [] };
    room -= named.names.length;
    const example = withoutSessions(String(row["example"]));
    return { ...cause, isLoss: isLoss(cause.kind), pages: Number(row["pages"]), example, ...named };
  });
}

function namesOf(
  database: DatabaseSync,
  cause: Pick<OmissionCause, "host" | "kind">,
  limit: number,
): Pick<OmissionCause, "names" | "moreNames"> {
  const from = "FROM omitted_names WHERE host = :host AND kind = :kind AND run = (SELECT begun_ms FROM run)";
  const rows = prepared(database, `SELECT name ${from} ORDER BY name LIMIT :limit`).all({ ...cause, limit });
  const moreNames = Number(prepared(database, `SELECT count(*) AS n ${from}`).get(cause)?.["n"]) - rows.length;
  return { names: rows.map(({ name }) => String(name)), ...(moreNames > 0 && { moreNames }) };
}
