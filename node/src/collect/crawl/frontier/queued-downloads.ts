/** Reports the downloads that an ended run has left in its queue, as an omission of the first page that named each. */
import type { DatabaseSync } from "node:sqlite";
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { prepared } from "../../../archive/storage/database.ts";
import type { PageOmissions } from "./page-omissions.ts";
import { HINTS } from "./targets.ts";
import { unrecordedIn } from "./unrecorded-urls.ts";

/** The caller provides the transaction. */
export function reportQueuedDownloads(database: DatabaseSync, omissions: PageOmissions): void {
  // The other columns are those of the row with the minimum.
  const groups = prepared(
    database,
    `SELECT json ->> 'referrer' AS referrer, count(*) AS files, min(urls.id) AS id, key
     FROM urls LEFT JOIN sources ON sources.id = source
     WHERE state IN ('waiting', 'held') AND hint = ${HINTS.download} GROUP BY 1`,
  ).all();
  const unrecorded = unrecordedIn(database);
  const pageAt = prepared(database, "SELECT id, key FROM urls WHERE key = ?");
  const reported = new Set<number>();
  for (const group of groups) {
    const page = pageAt.get(withoutSession(String(group["referrer"] ?? group["key"]))) ?? group;
    const [id, more] = [Number(page["id"]), Number(group["files"]) - 1];
    const detail = `${unrecorded(String(group["key"]))}${more > 0 ? ` (+${more})` : ""}`;
    if (!reported.has(id)) omissions.add({ id, url: unrecorded(String(page["key"])) }, "downloads", detail);
    reported.add(id);
  }
}
