/** Finds the files that have captures in certain ranges of keys and times. Uses SQL on an open database. */

import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import { type AccessScope, isVisible } from "./access.ts";
import { type AttachedFilesInput, attachmentsOf, filesWithAttached } from "./attachments.ts";
import { textOf } from "./blob-row.ts";
import { keysBeginning } from "./key-ranges.ts";
import { type FileRow, possibleFiles } from "./possible-files.ts";
import { storedVariants, type VariantsInput } from "./tracked-keys.ts";

export type FilesWithCapturesInput = AttachedFilesInput;

const FILE = `SELECT b.sequence, b.collection, b.first_id, b.last_id, b.last_time FROM blobs b
  JOIN collections c ON c.id = b.collection WHERE c.name = :collection AND b.hash = :hash`;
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
export function filesWithCaptures(database: DatabaseSync, input: FilesWithCapturesInput): readonly string[] {
  const { collection, hashes, captures } = input;
  const scope = { name: "", cutoff: undefined, hidings: [hidingOf(captures)] };
  const variants = captures.length > MAX_QUERIES ? [] : storedVariants(database, { collection, ranges: captures });
  const ranges = [...captures, ...variants];
  const withAttached = new Set(filesWithAttached(database, input));
  const files = hashes.flatMap((hash) => {
    const row = withAttached.has(hash) ? undefined : prepared(database, FILE).get({ collection, hash });
    return row === undefined ? [] : { ...(row as unknown as FileRow), hash };
  });
  const having = possibleFiles(database, { collection, ranges: captures }, files).filter((file) =>
    ranges.length > MAX_QUERIES
      ? hasHidden(database, OF_FILE, file, scope)
      : ranges.some((range) => hasAny(database, file, range)) || hasHidden(database, OF_OTHER_KEYS, file, scope),
  );
  const found = new Set([...withAttached, ...having.map(({ hash }) => hash)]);
  return hashes.filter((hash) => found.has(hash));
}

const KNOWN_FORMER = `SELECT sequence, hash FROM withdrawn INDEXED BY withdrawn_by_hash
  WHERE hash IN (SELECT value FROM json_each(:hashes)) AND collection = (SELECT id FROM collections WHERE name = :collection)
    AND EXISTS (SELECT 1 FROM withdrawn_keys WHERE withdrawal = sequence)`;
const FORMER = "SELECT * FROM withdrawn_captures WHERE urlkey >= ? AND urlkey < ? ORDER BY urlkey";
/** The first part of a reversed host. No key that begins with it wraps an address. */
const TOP_DOMAIN = /^[\w+.:-]*[,)]/;

/** The captures of all former files that lie in the ranges, have one of the paths and a query, or may wrap an address. */
function* formerCaptures(database: DatabaseSync, ranges: readonly HiddenCaptures[], paths: Iterable<string>) {
  for (const { keyFrom, keyTo } of [...ranges, ...Array.from(paths, (path) => keysBeginning(`${path}?`))])
    yield* prepared(database, FORMER).iterate(keyFrom, keyTo);
  for (let from: string | undefined = ""; from !== undefined;) {
    let domain: string | undefined;
    for (const row of prepared(database, FORMER).iterate(from, keysBeginning("").keyTo)) {
      domain = TOP_DOMAIN.exec(String(row["urlkey"]))?.[0];
      if (domain !== undefined) break;
      yield row;
    }
    // The next character in ASCII, which skips all keys of the domain.
    from = domain?.replace(/,$/, "-").replace(/\)$/, "*");
  }
}

const pathOf = (key: string): string => key.split("?")[0] ?? "";

/** The same, also for files that have left the collection. A file whose captures are not known counts as having some. */
export function filesThatMayHave(database: DatabaseSync, input: FilesWithCapturesInput): readonly string[] {
  const { collection, hashes, captures } = input;
  const gone = hashes.filter((hash) => prepared(database, FILE).get({ collection, hash }) === undefined);
  const [found, unknown] = [new Set(filesWithCaptures(database, input)), new Set(gone)];
  if (gone.length === 0) return [...found];
  const scope = { name: "", cutoff: undefined, hidings: [hidingOf(captures)] };
  // The address of a form is not stored, and its key has the fields among the parameters. So only its path is compared.
  const paths = new Set(captures.map(({ keyFrom }) => pathOf(keyFrom)));
  const known = prepared(database, KNOWN_FORMER).all({ collection, hashes: JSON.stringify(gone) });
  const hashOf = new Map(known.map(({ sequence, hash }) => [sequence, String(hash)]));
  for (const hash of hashOf.values()) unknown.delete(hash);
  for (const row of known.length === 0 ? [] : formerCaptures(database, captures, paths)) {
    const [hash, urlkey] = [hashOf.get(row["withdrawal"]), String(row["urlkey"])];
    if (hash === undefined) continue;
    const isOfForm = urlkey.includes("__wb_method=") && paths.has(pathOf(urlkey));
    if (isOfForm || !isVisible(scope, { urlkey, timestamp: timestampText(Number(row["timestamp"])) })) found.add(hash);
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
