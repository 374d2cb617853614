/**
 * Reads the folders of crawls outside the crawl thread. A read replica keeps a checkpoint of each: a copy of its database
 * and of the file that it is writing.
 */

import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { journalPart } from "../../../archive/catalog/journal-state.ts";
import { crawlPieces } from "../../../archive/promotion/crawl-pieces.ts";
import { openForReading } from "../../../archive/storage/database.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Run } from "../frontier/frontier.ts";
import { FRONTIER_FILE } from "../frontier/frontier-schema.ts";

/** No crawl can have this name. */
export const checkpointsIn = (dataDir: string): string => join(dataFiles(dataDir).crawls, ".checkpoints");

/** The names of the crawls that have a database below this folder. */
export async function crawlsIn(folder: string): Promise<readonly string[]> {
  const names = existsSync(folder) ? await readdir(folder) : [];
  return names.filter((name) => existsSync(join(folder, name, FRONTIER_FILE)));
}

/** Neither changes nor migrates the database. */
export function readRun(frontierFile: string): Pick<Run, "definition" | "file"> | undefined {
  using database = openForReading(frontierFile);
  const row = database.prepare("SELECT definition, file, file_bytes FROM run").get();
  if (row === undefined) return undefined;
  const file = row["file"] === null ? undefined : { name: String(row["file"]), size: Number(row["file_bytes"]) };
  return { definition: String(row["definition"]), file };
}

/** The files that the archive has received from crawls, by the names that they had while they were written. */
export function storedCrawlFiles(dataDir: string): ReturnType<typeof crawlPieces> {
  return crawlPieces(journalPart(dataFiles(dataDir).journal));
}
