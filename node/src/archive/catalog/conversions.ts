/** Finds the conversions that have a web address of their own and belong to a hidden page, or may. Uses SQL on an open database. */
import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { PageCapture } from "../captures/attached-records.ts";
import { prepared } from "../storage/database.ts";
import { type AttachedInput, attachmentsOf, CONVERTED } from "./attachments.ts";
import { hasOrphans, IN_DOUBT, IS_TEXT_FILE, isSettled } from "./record-ids.ts";

export interface HiddenConversion {
  readonly capture: PageCapture;
  /** Absent: it is in doubt. */
  readonly page?: PageCapture;
}

export interface ConversionReads {
  /** False if `hiddenConversions` is empty, whatever is hidden. */
  readonly hasConversions: (collection: string) => boolean;
  readonly hiddenConversions: (input: AttachedInput) => readonly HiddenConversion[];
}

const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = ?)";
/** One that shares its address and second with another record is the text of that page, which must stay. */
const DOUBTED = `SELECT t.urlkey, t.timestamp FROM blobs b CROSS JOIN captures t ON t.id BETWEEN b.first_id AND b.last_id
  WHERE b.${OF_COLLECTION} AND b.attached > 0 AND NOT ${IS_TEXT_FILE}
    AND EXISTS (SELECT 1 FROM orphans WHERE blob = b.sequence AND id IS NULL) AND t.type = 'conversion'
    AND EXISTS (SELECT 1 FROM orphans o WHERE o.blob = t.blob AND o.offset = t.offset AND o.skip = t.skip AND ${IN_DOUBT})
    AND NOT EXISTS (SELECT 1 FROM captures p INDEXED BY captures_by_key
      WHERE (p.collection, p.urlkey, p.timestamp) = (t.collection, t.urlkey, t.timestamp) AND p.type <> 'conversion')`;
const ANY_ATTACHED = `SELECT 1 FROM ${CONVERTED} AND ${OF_COLLECTION} LIMIT 1`;

export function conversionReads(database: DatabaseSync): ConversionReads {
  const mayDoubt = (collection: string): boolean =>
    !isSettled(database, collection) && hasOrphans(database, collection);
  return {
    hasConversions: (collection) =>
      mayDoubt(collection) || prepared(database, ANY_ATTACHED).get(collection) !== undefined,
    hiddenConversions: (input) => [
      ...(mayDoubt(input.collection) ? prepared(database, DOUBTED).all(input.collection) : []).map((row) => ({
        capture: { urlkey: String(row["urlkey"]), timestamp: timestampText(Number(row["timestamp"])) },
      })),
      ...attachmentsOf(database, input, CONVERTED).flatMap(({ capture, page }) => (capture ? { capture, page } : [])),
    ],
  };
}
