/** Finds the conversions that have a web address of their own and belong to a hidden page, or may. Uses SQL on an open database. */
import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { PageCapture } from "../captures/attached-records.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, rangeOf } from "../withdrawals/hidden-captures.ts";
import { type AttachedInput, attachmentsOf, CONVERTED } from "./attachments.ts";
import { onlyKey } from "./key-ranges.ts";
import { hasOrphans, IN_DOUBT, IS_TEXT_FILE, isSettled } from "./record-ids.ts";

export interface HiddenConversion {
  readonly range: HiddenCaptures;
  /** Absent: it is in doubt. */
  readonly page?: PageCapture;
}

export interface ConversionReads {
  /** False if `hiddenConversions` is empty, whatever is hidden. */
  readonly hasConversions: (collection: string) => boolean;
  readonly hiddenConversions: (input: AttachedInput) => readonly HiddenConversion[];
}

const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = ?)";
/** Further ones would slow down every search. All are then hidden by one range, with any page that lies between them. */
const MAX_IN_DOUBT = 10_000;
/** One that shares its address and second with another record is the text of that page, which must stay. */
const DOUBTED = `FROM blobs b CROSS JOIN captures t ON t.id BETWEEN b.first_id AND b.last_id
  WHERE b.${OF_COLLECTION} AND b.attached > 0 AND NOT ${IS_TEXT_FILE}
    AND EXISTS (SELECT 1 FROM orphans WHERE blob = b.sequence AND id IS NULL) AND t.type = 'conversion'
    AND EXISTS (SELECT 1 FROM orphans o WHERE o.blob = t.blob AND o.offset = t.offset AND o.skip = t.skip AND ${IN_DOUBT})
    AND NOT EXISTS (SELECT 1 FROM captures p INDEXED BY captures_by_key
      WHERE (p.collection, p.urlkey, p.timestamp) = (t.collection, t.urlkey, t.timestamp) AND p.type <> 'conversion')`;
const EACH_DOUBTED = `SELECT t.urlkey AS first, t.urlkey AS last, t.timestamp AS since, t.timestamp AS until ${DOUBTED}
  LIMIT ${MAX_IN_DOUBT + 1}`;
const ALL_DOUBTED = `SELECT min(t.urlkey) AS first, max(t.urlkey) AS last, min(t.timestamp) AS since, max(t.timestamp) AS until
  ${DOUBTED}`;
const ANY_ATTACHED = `SELECT 1 FROM ${CONVERTED} AND ${OF_COLLECTION} LIMIT 1`;

function doubtedIn(database: DatabaseSync, collection: string): readonly HiddenConversion[] {
  const each = prepared(database, EACH_DOUBTED).all(collection);
  const rows = each.length > MAX_IN_DOUBT ? prepared(database, ALL_DOUBTED).all(collection) : each;
  return rows.map(({ first, last, since, until }) => ({
    range: {
      keyFrom: String(first),
      keyTo: onlyKey(String(last)).keyTo,
      timeFrom: timestampText(Number(since)),
      timeTo: timestampText(Number(until)),
    },
  }));
}

export function conversionReads(database: DatabaseSync): ConversionReads {
  const mayDoubt = (collection: string): boolean =>
    !isSettled(database, collection) && hasOrphans(database, collection);
  return {
    hasConversions: (collection) =>
      mayDoubt(collection) || prepared(database, ANY_ATTACHED).get(collection) !== undefined,
    hiddenConversions: (input) => [
      ...(mayDoubt(input.collection) ? doubtedIn(database, input.collection) : []),
      ...attachmentsOf(database, input, CONVERTED).flatMap(({ capture, page }) =>
        capture ? { range: rangeOf(capture), page } : [],
      ),
    ],
  };
}
