/**
 * How a report shows the URLs that got no response, and so are in no capture. With a saved login, the stored pages have
 * such links only with their secrets masked. The queue needs them as they are.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import { withoutRandomWords } from "../../sessions/secret-masker.ts";
import { withoutSessions } from "../report/reported-urls.ts";

/** @returns what makes a text with such URLs fit for the report */
export function unrecordedIn(database: DatabaseSync): (text: string) => string {
  const hasLogin = prepared(database, `SELECT 1 FROM run WHERE instr(definition, '"session":')`).get() !== undefined;
  return hasLogin ? (text) => withoutRandomWords(withoutSessions(text)) : withoutSessions;
}
