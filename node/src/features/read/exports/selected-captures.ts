/** Reads the selected ranges of a collection's catalog in index order, and says where an export continues. */
import { surt } from "../../../archive/captures/surt.ts";
import { type KeyRange, keysBeginning } from "../../../archive/catalog/key-ranges.ts";
import type { CaptureReader, StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import type { ExportCursor, ExportSelection } from "../../../archive/services/export-service.ts";
import { siteScope } from "../../../collect/site-package/site-scope.ts";
import type { Site } from "../../../contract/collections/site-address.ts";
import { RecordNames } from "./cursor.ts";

export interface SelectedCapture {
  readonly capture: StoredCapture;
  /** The part `record` of its cursors. Absent in the export of a search. */
  readonly record?: string;
  /** How many of its rows come before the selection; `Infinity` for all. */
  readonly skippedRows: number;
}

const EVERYTHING = { keyFrom: "", keyTo: "\u{10ffff}" };
/** Rendered texts belong to their pages, but their keys are not sorted by site. */
const RENDERED_TEXTS = [keysBeginning("urn:text:"), keysBeginning("urn:textfinal:")];
const RENDERED_PREFIX = /^urn:text(?:final)?:/i;

/** Also yields the skipped captures of the cursor's key, because later revisits refer to them. */
export async function* selectedCaptures(
  index: CaptureReader,
  collection: string,
  { site, keys: prefixKeys, timeFrom, timeTo, after }: ExportSelection,
  recorded: readonly Site[],
  signal: AbortSignal,
): AsyncGenerator<readonly SelectedCapture[], void> {
  const scope = site && siteScope(site, recorded);
  const keys = scope?.ranges ?? prefixKeys;
  const hasKey = (key: string) => keys?.some(({ keyFrom, keyTo }) => key >= keyFrom && key < keyTo) ?? true;
  const isSelected = ({ urlkey, url }: StoredCapture) => {
    const page = url.replace(RENDERED_PREFIX, "");
    return scope?.has(page) ?? (hasKey(urlkey) || (page !== url && hasKey(surt(page))));
  };
  const names = new RecordNames();
  // If the cursor's record is gone, the others of its second are repeated, so that none is lost.
  let isBeforeRecord = after !== undefined && (await hasRecord(index, collection, after, signal));
  const select = (capture: StoredCapture): SelectedCapture => {
    const record = names.pass(capture);
    if (capture.urlkey !== after?.urlkey || capture.timestamp > after.timestamp)
      return { capture, record, skippedRows: 0 };
    if (capture.timestamp < after.timestamp) return { capture, record, skippedRows: Number.POSITIVE_INFINITY };
    if (record !== after.record) return { capture, record, skippedRows: isBeforeRecord ? Number.POSITIVE_INFINITY : 0 };
    isBeforeRecord = false;
    return { capture, record, skippedRows: after.row };
  };
  for (const range of disjoint(keys === undefined ? [EVERYTHING] : [...keys, ...RENDERED_TEXTS], after?.urlkey ?? "")) {
    for await (const batch of index.scan(collection, { ...range, timeFrom, timeTo, descending: false }, signal))
      yield batch.filter(isSelected).map(select);
  }
}

/** The parts of the ranges from `firstKey` on, in ascending order and without overlaps. */
function* disjoint(ranges: readonly KeyRange[], firstKey: string): Generator<KeyRange, void> {
  let next = firstKey;
  for (const { keyFrom, keyTo } of ranges.toSorted((one, other) => (one.keyFrom < other.keyFrom ? -1 : 1))) {
    if (keyTo <= next) continue;
    if (keyFrom > next) next = keyFrom;
    yield { keyFrom: next, keyTo };
    next = keyTo;
  }
}

async function hasRecord(index: CaptureReader, collection: string, cursor: ExportCursor, signal: AbortSignal) {
  const { urlkey, timestamp, record } = cursor;
  const range = { keyFrom: urlkey, keyTo: undefined, timeFrom: timestamp, timeTo: timestamp, descending: false };
  const names = new RecordNames();
  for await (const batch of index.scan(collection, range, signal))
    if (batch.some((capture) => names.pass(capture) === record)) return true;
  return false;
}
