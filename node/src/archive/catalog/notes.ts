/** Keeps the notes of crawlers (`record-class.ts`) out of the captures that readers see and count. */
import type { DatabaseSync } from "node:sqlite";
import { IS_NOTE, isNote } from "../captures/record-class.ts";
import { prepared } from "../storage/database.ts";
import type { CaptureReader, StoredCapture } from "./stored-capture.ts";

/** Earlier programs can use a catalog that has these, so they are not a migration, which would prevent a rollback. */
const ADDITIONS = `ALTER TABLE blobs ADD COLUMN notes INTEGER;
  CREATE INDEX blobs_uncounted ON blobs (sequence) WHERE notes IS NULL;
  CREATE INDEX captures_of_notes ON captures (collection, urlkey) WHERE ${IS_NOTE}`;

const COUNT = `UPDATE blobs INDEXED BY blobs_uncounted SET notes = (SELECT count(*) FROM captures NOT INDEXED
  WHERE id BETWEEN blobs.first_id AND blobs.last_id AND ${IS_NOTE}) WHERE notes IS NULL`;

/** Call it in a transaction, after the migrations. */
export function indexNotes(database: DatabaseSync): void {
  const isIndexed = database.prepare("SELECT 1 FROM sqlite_master WHERE name = 'captures_of_notes'").get();
  if (isIndexed === undefined) database.exec(ADDITIONS);
  countNotes(database);
}

/** Counts the notes of new files, and of those that an earlier program added. */
export function countNotes(database: DatabaseSync): void {
  prepared(database, COUNT).run();
}

type Batch = readonly StoredCapture[];

export function withoutNotes(captures: CaptureReader): CaptureReader {
  return { scan: (...range) => skippingNotes(captures.scan(...range)) };
}

async function* skippingNotes(batches: AsyncIterable<Batch>): AsyncGenerator<Batch, void> {
  for await (const batch of batches) {
    // Replay recognises a batch that it has seen by its identity.
    const kept = batch.some(isNote) ? batch.filter((capture) => !isNote(capture)) : batch;
    if (kept.length > 0) yield kept;
  }
}
