/** Finds the conversions that have a web address of their own and belong to a hidden page, or may. Uses SQL on an open database. */
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { PageCapture } from "../captures/attached-records.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import { onlyKey } from "./key-ranges.ts";
import { hasOrphans, IN_DOUBT, IS_TEXT_FILE, isSettled } from "./record-ids.ts";

export interface HiddenConversion {
  readonly range: HiddenCaptures;
  /** Absent: it is in doubt. */
  readonly page?: PageCapture;
}

/** The key begins with a host, unlike those of `file:///` and `urn:`, and is not the page's. */
const IS_ELSEWHERE = "urlkey <> page_key AND instr(urlkey, ')/') = instr(urlkey, '/') - 1";
export const CONVERSIONS = `CREATE INDEX attached_conversions ON attachments (collection) WHERE ${IS_ELSEWHERE}`;

const ATTACHED = `SELECT urlkey, timestamp, page_key, page_time FROM attachments INDEXED BY attached_conversions
  WHERE ${IS_ELSEWHERE} AND collection = (SELECT id FROM collections WHERE name = ?)`;
/** Beyond this, one range covers them all. */
const MAX_IN_DOUBT = 10_000;
const DOUBTED = `FROM blobs b CROSS JOIN captures t ON t.id BETWEEN b.first_id AND b.last_id
  WHERE b.collection = (SELECT id FROM collections WHERE name = :collection) AND b.attached > 0 AND NOT ${IS_TEXT_FILE}
    AND EXISTS (SELECT 1 FROM orphans WHERE blob = b.sequence AND id IS NULL) AND t.type = 'conversion'
    AND EXISTS (SELECT 1 FROM orphans o WHERE o.blob = t.blob AND o.offset = t.offset AND o.skip = t.skip AND ${IN_DOUBT})`;

type Row = Record<string, SQLOutputValue>;

const captureAt = (key: unknown, time: unknown): PageCapture => ({
  urlkey: String(key),
  timestamp: timestampText(Number(time)),
});

function rangeOf(first: Row, last = first): HiddenCaptures {
  const [from, to] = [captureAt(first["urlkey"], first["timestamp"]), captureAt(last["urlkey"], last["timestamp"])];
  return { keyFrom: from.urlkey, keyTo: onlyKey(to.urlkey).keyTo, timeFrom: from.timestamp, timeTo: to.timestamp };
}

function inDoubt(database: DatabaseSync, collection: string): readonly HiddenCaptures[] {
  if (isSettled(database, collection) || !hasOrphans(database, collection)) return [];
  const rows = prepared(database, `SELECT urlkey, timestamp ${DOUBTED} LIMIT ${MAX_IN_DOUBT + 1}`).all({ collection });
  if (rows.length <= MAX_IN_DOUBT) return rows.map((row) => rangeOf(row));
  const bound = (of: "min" | "max"): Row =>
    prepared(database, `SELECT ${of}(urlkey) AS urlkey, ${of}(timestamp) AS timestamp ${DOUBTED}`).get({
      collection,
    }) ?? {};
  return [rangeOf(bound("min"), bound("max"))];
}

export function hiddenConversions(
  database: DatabaseSync,
  { collection, ranges }: { readonly collection: string; readonly ranges: readonly HiddenCaptures[] },
): readonly HiddenConversion[] {
  const found: HiddenConversion[] = inDoubt(database, collection).map((range) => ({ range }));
  const rows = prepared(database, ATTACHED).all(collection);
  const hiding = rows.length === 0 ? undefined : hidingOf(ranges);
  for (const row of rows) {
    const page = captureAt(row["page_key"], row["page_time"]);
    if (hiding?.hides(page.urlkey, page.timestamp)) found.push({ range: rangeOf(row), page });
  }
  return found;
}
