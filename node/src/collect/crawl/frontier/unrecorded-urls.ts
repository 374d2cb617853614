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
  // The definition of a campaign's run does not name the login, which can come and go during the run.
  const runs = `SELECT 1 FROM run WHERE instr(definition, '"session":') OR instr(definition, '"campaign":')`;
  const mayHaveLogin = prepared(database, runs).get() !== undefined;
  return mayHaveLogin ? (text) => withoutRandomWords(withoutSessions(text)) : withoutSessions;
}
