/** Finds the files that have captures in certain ranges of keys and times. Uses SQL on an open database. */

import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import { type AccessScope, isVisible } from "./access.ts";
import { attachmentsOf, filesWithAttached } from "./attachments.ts";
import { textOf } from "./blob-row.ts";
import { storedVariants, type VariantsInput } from "./tracked-keys.ts";

export interface FilesWithCapturesInput {
  readonly collection: string;
  readonly hashes: readonly string[];
  readonly captures: readonly HiddenCaptures[];
}

const FILE = `SELECT b.sequence, b.collection, b.first_id, b.last_id FROM blobs b JOIN collections c ON c.id = b.collection
  WHERE c.name = :collection AND b.hash = :hash`;
/** Used for a single URL, which has few captures, while a file may have a million. */
const BY_KEY = `SELECT 1 FROM captures INDEXED BY captures_by_key WHERE collection = :collection AND urlkey >= :keyFrom AND urlkey < :keyTo
    AND timestamp BETWEEN :from AND :to AND blob = :blob LIMIT 1`;
const BY_FILE = `SELECT 1 FROM captures NOT INDEXED WHERE id BETWEEN :firstId AND :lastId AND urlkey >= :keyFrom AND urlkey < :keyTo
    AND timestamp BETWEEN :from AND :to LIMIT 1`;
const OF_FILE = "SELECT urlkey, timestamp, url, method FROM captures NOT INDEXED WHERE id BETWEEN ? AND ?";
/** With more ranges than this, reading the captures of a file once is faster than a query for each. */
const MAX_QUERIES = 32;
/**
 * Captures that belong to a page with a different key: records that crawlers derived from it, and responses to forms.
 */
const OF_OTHER_KEYS = `${OF_FILE}
  AND (method IS NOT NULL OR instr(urlkey, ':http') > 0)`;

/** Returns the hashes of the files that have such captures, or records that are hidden with them. */
export function filesWithCaptures(
  database: DatabaseSync,
  { collection, hashes, captures }: FilesWithCapturesInput,
): readonly string[] {
  const scope = { name: "", cutoff: undefined, hidings: [hidingOf(captures)] };
  const variants = captures.length > MAX_QUERIES ? [] : storedVariants(database, { collection, ranges: captures });
  const ranges = [...captures, ...variants];
  const withAttached = new Set(filesWithAttached(database, { collection, hashes, captures }));
  return hashes.filter((hash) => {
    if (withAttached.has(hash)) return true;
    const file = prepared(database, FILE).get({ collection, hash });
    if (file === undefined) return false;
    const row = file as unknown as FileRow;
    if (ranges.length > MAX_QUERIES) return hasHidden(database, OF_FILE, row, scope);
    return ranges.some((range) => hasAny(database, row, range)) || hasHidden(database, OF_OTHER_KEYS, row, scope);
  });
}

/** One pass for all files, because their ranges of keys may overlap. */
const FORMER = `WITH asked AS MATERIALIZED (
    SELECT k.* FROM withdrawn INDEXED BY withdrawn_by_hash CROSS JOIN withdrawn_keys k ON k.withdrawal = sequence
    WHERE hash IN (SELECT value FROM json_each(:hashes)) AND collection = (SELECT id FROM collections WHERE name = :collection))
  SELECT w.hash, f.urlkey, f.timestamp FROM withdrawn_captures f CROSS JOIN withdrawn w ON w.sequence = f.withdrawal
  WHERE f.urlkey BETWEEN (SELECT min(first_key) FROM asked) AND (SELECT max(last_key) FROM asked)
    AND f.withdrawal IN (SELECT withdrawal FROM asked)`;

/** The same, also for files that have left the collection. A file whose captures are not known counts as having some. */
export function filesThatMayHave(database: DatabaseSync, input: FilesWithCapturesInput): readonly string[] {
  const { collection, hashes, captures } = input;
  const gone = hashes.filter((hash) => prepared(database, FILE).get({ collection, hash }) === undefined);
  const [found, unknown] = [new Set(filesWithCaptures(database, input)), new Set(gone)];
  if (gone.length === 0) return [...found];
  const scope = { name: "", cutoff: undefined, hidings: [hidingOf(captures)] };
  // The address of a form is not stored, and its key has the fields among the parameters. So only its path is compared.
  const paths = new Set(captures.map(({ keyFrom }) => keyFrom.split("?")[0]));
  for (const row of prepared(database, FORMER).iterate({ collection, hashes: JSON.stringify(gone) })) {
    const [hash, urlkey] = [String(row["hash"]), String(row["urlkey"])];
    const isOfForm = urlkey.includes("__wb_method=") && paths.has(urlkey.split("?")[0]);
    if (isOfForm || !isVisible(scope, { urlkey, timestamp: timestampText(Number(row["timestamp"])) })) found.add(hash);
    unknown.delete(hash);
  }
  const attached = new Set(attachmentsOf(database, { collection, ranges: captures }).map(({ hash }) => hash));
  return [...new Set([...found, ...unknown, ...gone.filter((hash) => attached.has(hash))])];
}

const IN_RANGE = "urlkey >= :keyFrom AND urlkey < :keyTo AND timestamp BETWEEN :from AND :to";
const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = :collection)";
const EVER_WITH = `SELECT hash FROM blobs WHERE sequence IN
    (SELECT blob FROM captures INDEXED BY captures_by_key WHERE ${OF_COLLECTION} AND ${IN_RANGE})
  UNION SELECT hash FROM withdrawn WHERE ${OF_COLLECTION}
    AND sequence IN (SELECT withdrawal FROM withdrawn_captures WHERE ${IN_RANGE})`;

/** The present and former files of a collection that are known to have captures in the ranges. */
export function filesEverWith(database: DatabaseSync, { collection, ranges }: VariantsInput): readonly string[] {
  const variants = storedVariants(database, { collection, ranges, withFormer: true });
  const rows = [...ranges, ...variants].flatMap(({ keyFrom, keyTo, timeFrom, timeTo }) =>
    prepared(database, EVER_WITH).all({ collection, keyFrom, keyTo, from: Number(timeFrom), to: Number(timeTo) }),
  );
  return [...new Set([...rows, ...attachmentsOf(database, { collection, ranges })].map(({ hash }) => String(hash)))];
}

interface FileRow {
  readonly sequence: number;
  readonly collection: number;
  readonly first_id: number;
  readonly last_id: number;
}

function hasAny(database: DatabaseSync, file: FileRow, { keyFrom, keyTo, ...times }: HiddenCaptures): boolean {
  const range = { keyFrom, keyTo, from: Number(times.timeFrom), to: Number(times.timeTo) };
  const isOneKey = keyTo === `${keyFrom} `;
  const found = isOneKey
    ? prepared(database, BY_KEY).get({ ...range, collection: file.collection, blob: file.sequence })
    : prepared(database, BY_FILE).get({ ...range, firstId: file.first_id, lastId: file.last_id });
  return found !== undefined;
}

function hasHidden(database: DatabaseSync, query: string, file: FileRow, scope: AccessScope): boolean {
  for (const row of prepared(database, query).iterate(file.first_id, file.last_id)) {
    const { urlkey, timestamp, url, method } = row;
    const capture = {
      urlkey: String(urlkey),
      timestamp: timestampText(Number(timestamp)),
      url: String(url),
      method: textOf(method),
    };
    if (!isVisible(scope, capture)) return true;
  }
  return false;
}
