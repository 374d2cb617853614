/** Moves the finished files of crawls into the archive. */

import { copyFile, link, open, rm, stat } from "node:fs/promises";
import { basename } from "node:path";
import type { IntakeService, UploadOptions } from "../../../archive/archive.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import type { Separation } from "../../../archive/withdrawals/separate-hidden.ts";
import { BODY, contentOfFile, markRejected, nameOfFile, unstoredFiles } from "../warc/warc-writer.ts";

type Destination = Pick<UploadOptions, "collection" | "origin" | "isExempt">;

/**
 * A quota pauses the crawl, but refuses nothing that it has captured. The file stays where it is until the
 * archive has it, so that a failed attempt can be repeated. The records of hidden pages become a file of their own.
 *
 * @returns why the archive rejects it; its crawl then fetches the URLs in it again
 * @throws {StorageError}; file system errors
 */
export async function storeCrawlFile(
  path: string,
  destination: Destination,
  intake: IntakeService,
  separate: (paths: Omit<Separation, "ranges">) => Promise<boolean>,
): Promise<IngestError | undefined> {
  // The archive deletes a file that it could not store.
  const [shown, hidden] = [`${path}${BODY}`, `${path}.hidden${BODY}`];
  const clear = () => Promise.all([shown, hidden].map((part) => rm(part, { force: true })));
  const store = (part: string, filename: string) =>
    ingestCrawlFile(part, { ...destination, isExempt: true }, intake, filename).catch((error: unknown) => {
      // A file that was withdrawn had been stored by an interrupted attempt.
      if (!(error instanceof IngestError) || error.code !== "WITHDRAWN") throw error;
    });
  try {
    await clear();
    if (await separate({ path, shown, hidden })) await store(hidden, `${nameOfFile(path)}-hidden.warc.gz`);
    // Some network volumes have no hard links.
    else await clear().then(() => link(path, shown).catch(() => copyFile(path, shown)));
    await store(shown, basename(path));
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    return await markRejected(path).then(() => error);
  } finally {
    await clear();
  }
  await rm(path, { force: true });
  return undefined;
}

/** Whether the collection reaches its quota with the files that are still in the folders of these crawls. */
export async function reachesQuota(
  collection: string,
  folders: readonly string[],
  { room }: Pick<IntakeService, "room">,
): Promise<boolean> {
  let leftBytes = await room.quotaLeft(collection);
  for (const folder of Number.isFinite(leftBytes) ? folders : []) {
    for (const path of await unstoredFiles(folder)) leftBytes -= (await stat(path).catch(() => undefined))?.size ?? 0;
  }
  return leftBytes <= 0;
}

/** Flushes a finished file and moves it into the archive. @throws {IngestError} {StorageError} */
export async function ingestCrawlFile(
  path: string,
  destination: Destination,
  intake: IntakeService,
  filename = basename(path),
): Promise<void> {
  // On a full volume the file would be lost, because the archive keeps nothing that it cannot index.
  await intake.checkRoom(0);
  {
    await using file = await open(path, "r+");
    await file.sync();
  }
  await intake.take({ path, ...(await contentOfFile(path)) }, { ...destination, filename });
}
