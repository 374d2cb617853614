/** Identifies the catalog's numbering. In another epoch, the same sequence numbers refer to other files. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";

export function catalogEpoch(database: DatabaseSync): string {
  return String(prepared(database, "SELECT value FROM meta WHERE name = 'epoch'").get()?.["value"]);
}
