/** Gives read replicas what they need to continue the primary's crawls. */
import { randomUUID } from "node:crypto";
import { statSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import type { IntakeService } from "../../../archive/archive.ts";
import { DatabaseCopier } from "../../../archive/storage/database-copy.ts";
import type { CrawlFolder } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { FRONTIER_FILE } from "../frontier/frontier-schema.ts";
import { finishedFiles, nameOfFile, openFilePath } from "../warc/warc-writer.ts";
import { crawlsIn } from "./crawl-folders.ts";

export interface CheckpointSource {
  list(): Promise<readonly CrawlFolder[]>;
  /** @returns `undefined` if there is no such crawl @throws {StorageError} */
  frontier(crawl: string, signal: AbortSignal): Promise<Readable | undefined>;
  /** @param end - exclusive @returns `undefined` if the crawl is not writing this file */
  openFile(crawl: string, name: string, start: number, end: number): Promise<Readable | undefined>;
}

export function checkpointSource(dataDir: string, intake: Pick<IntakeService, "checkRoom">): CheckpointSource {
  const { crawls, incoming } = dataFiles(dataDir);
  const describe = async (name: string): Promise<CrawlFolder> => ({
    name,
    version: versionOf(join(crawls, name, FRONTIER_FILE)),
    finished: (await finishedFiles(join(crawls, name))).map(nameOfFile),
  });
  return {
    list: async () => Promise.all((await crawlsIn(crawls)).map(describe)),
    frontier: async (crawl, signal) => {
      const from = join(crawls, crawl, FRONTIER_FILE);
      const size = statSync(from, { throwIfNoEntry: false })?.size;
      if (size === undefined) return undefined;
      await intake.checkRoom(size);
      const to = join(incoming, `${randomUUID()}.db`);
      try {
        await using copier = new DatabaseCopier();
        await copier.run("copy", { from, to }, signal);
        return (await open(to)).createReadStream();
      } finally {
        await rm(to, { force: true });
      }
    },
    openFile: async (crawl, name, start, end) => {
      if (end <= start) return undefined;
      const file = await open(openFilePath(join(crawls, crawl), name)).catch(() => undefined);
      return file?.createReadStream({ start, end: end - 1 });
    },
  };
}

/** Reading a database creates an empty write-ahead log, which is no change. */
function versionOf(database: string): string {
  const files = [database, `${database}-wal`].flatMap((path) => statSync(path, { throwIfNoEntry: false }) ?? []);
  return files.flatMap(({ size, mtimeMs }) => (size === 0 ? [] : `${size}@${mtimeMs}`)).join();
}
