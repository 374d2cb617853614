/**
 * When the text of a document reached the archive: the sequence number of the first file that holds it. Unlike the id of
 * the document, this number does not depend on the order in which files are indexed.
 */
import type { DatabaseSync } from "node:sqlite";
import { lastStemOnlyDoc } from "./schema.ts";

/** A text that is borrowed from another page has no file that holds it, so the file of its first revisit counts. */
const FIRST_FILE = `(SELECT coalesce(min(iif(s.text, s.blob, NULL)), min(s.blob), 0) FROM sightings s
  WHERE s.page = d.page AND s.timestamp BETWEEN d.first AND d.last AND s.doc = d.id)`;

/**
 * The SQL for the first file of the document `d`. It is 0 for the documents of released programs and their replacements, so
 * that the upgrade does not reorder them: those programs indexed files in the order of their arrival.
 */
export function firstFileIn(database: DatabaseSync): string {
  const last = lastStemOnlyDoc(database);
  if (last === 0) return FIRST_FILE;
  if (last === Number.POSITIVE_INFINITY) return "0";
  return `iif(coalesce((SELECT arrival FROM arrivals WHERE doc = d.id), d.id) <= ${last}, 0, ${FIRST_FILE})`;
}
