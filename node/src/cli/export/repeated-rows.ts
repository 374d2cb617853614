/** Drops the rows that a node repeats if the record of a cursor is gone: those of the same key and second. */
import type { ExportRow } from "../../archive/services/export-service.ts";
import { parseCursor } from "../../features/read/exports/cursor.ts";

export class RepeatedRows {
  /** By record, for the present key and second. */
  readonly #lastRows = new Map<string, number>();
  #moment = "";

  /** Takes each row in order. */
  isNew({ cursor = "" }: ExportRow): boolean {
    const place = parseCursor(cursor);
    if (place === undefined) return true;
    const moment = `${place.timestamp} ${place.urlkey}`;
    if (moment !== this.#moment) this.#lastRows.clear();
    this.#moment = moment;
    if (place.row <= (this.#lastRows.get(place.record) ?? 0)) return false;
    this.#lastRows.set(place.record, place.row);
    return true;
  }
}
