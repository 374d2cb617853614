import { join } from "node:path";
import { openForReading } from "../../../node/src/archive/storage/database.ts";
import { FRONTIER_FILE } from "../../../node/src/collect/crawl/frontier/frontier-schema.ts";
import { waitUntil } from "../wait-until.ts";

/** Waits until the crawl in this folder has committed that a URL is in progress, and so all that came before. */
export function untilSavedInProgress(folder: string, url: string): Promise<unknown> {
  const isSaved = () => {
    using database = openForReading(join(folder, FRONTIER_FILE));
    return database.prepare("SELECT 1 FROM urls WHERE key = ? AND state = 'running'").get(url) !== undefined;
  };
  return waitUntil(`the commit of ${url}`, isSaved, { deadlineMs: 60_000 });
}
