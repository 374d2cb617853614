/**
 * Tells when an indexed text (a document) reached the archive, as the sequence number of the first file that contains it.
 * Unlike the id of the document, this number does not depend on the order in which files are indexed.
 */
import type { DatabaseSync } from "node:sqlite";
import { lastStemOnlyDoc } from "./schema.ts";

/**
 * SQL for the sequence number of the first file that contains the text of the document `d`. If the page has that text only
 * through revisits that refer to another URL, the first file with such a revisit counts.
 */
const FIRST_FILE = `(SELECT coalesce(min(iif(s.text, s.blob, NULL)), min(s.blob), 0) FROM sightings s
  WHERE s.page = d.page AND s.timestamp BETWEEN d.first AND d.last AND s.doc = d.id)`;

/**
 * Returns SQL for the sequence number of the first file with the text of the document `d`, by which documents are sorted by
 * arrival. The SQL gives 0 for documents that were first indexed before version 9 of the index, even if they were replaced
 * since. Those versions indexed files in the order of their arrival, so their documents are already in order, and an upgrade
 * must not change it.
 */
export function firstFileIn(database: DatabaseSync): string {
  const last = lastStemOnlyDoc(database);
  if (last === 0) return FIRST_FILE;
  if (last === Number.POSITIVE_INFINITY) return "0";
  return `iif(coalesce((SELECT arrival FROM arrivals WHERE doc = d.id), d.id) <= ${last}, 0, ${FIRST_FILE})`;
}
