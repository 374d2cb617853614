/**
 * The cursor of a row in the export of a collection: `TIMESTAMP.RECORD.ROW.URLKEY`. It names no file and no id of the
 * catalog, so it stays valid after a rebuild or an erasure, and on a read replica. Pure.
 */
import { hash } from "node:crypto";
import type { StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import type { ExportCursor } from "../../../archive/services/export-service.ts";

const CURSOR = /^(\d{14})\.([0-9a-f]{8}(?:-\d{1,9})?)\.(\d{1,9})\.([!-~]+)$/;

export const cursorText = ({ timestamp, record, row, urlkey }: ExportCursor): string =>
  `${timestamp}.${record}.${row}.${urlkey}`;

export function parseCursor(text: string): ExportCursor | undefined {
  const [, timestamp, record = "", row, urlkey = ""] = CURSOR.exec(text) ?? [];
  return timestamp === undefined ? undefined : { timestamp, record, row: Number(row), urlkey };
}

/** The part that all rows of one capture share, in every kind of export. */
export const captureOfCursor = (text: string): string => text.replace(/^([^.]+\.[^.]+)\.\d+/, "$1");

/** Tells apart the captures of one key and second, while they pass in index order. Equal ones are numbered. */
export class RecordNames {
  readonly #counts = new Map<string, number>();
  #moment = "";

  pass({ urlkey, timestamp, type, digest, url }: StoredCapture): string {
    const moment = `${timestamp} ${urlkey}`;
    if (moment !== this.#moment) this.#counts.clear();
    this.#moment = moment;
    const name = hash("sha256", `${type} ${digest} ${url}`).slice(0, 8);
    const earlier = this.#counts.get(name) ?? 0;
    this.#counts.set(name, earlier + 1);
    return earlier === 0 ? name : `${name}-${earlier}`;
  }
}
