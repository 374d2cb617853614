/**
 * Lets read replicas copy the primary's progress files: state outside the journal, such as which files of a source were
 * imported. A promoted replica continues from them. A primary that has stepped down still serves them to its successor.
 */
import { randomUUID } from "node:crypto";
import { statSync } from "node:fs";
import { mkdir, open, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import type { ProgressFile, ProgressList } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { IntakeService, JournalService } from "../../archive.ts";
import { copySmallDatabase } from "../../storage/database.ts";
import { DatabaseCopier } from "../../storage/database-copy.ts";
import { isDatabase, isPartOf, PROGRESS, progressFiles } from "./progress-files.ts";

export interface ProgressSource {
  /**
   * Lists the progress files with their sizes and times, and the position at which the journal ends.
   *
   * @param entries - the wanted files and folders of the data folder, such as `sources/`. Other names than those of progress
   *   files are ignored
   */
  list(entries: readonly string[], signal: AbortSignal): Promise<ProgressList>;
  /**
   * Streams one progress file. A database is copied first, so that the replica gets a consistent state.
   *
   * @param path - relative to the data folder
   * @returns `undefined` if the file does not exist, or is not a progress file
   * @throws {StorageError}
   */
  read(path: string, signal: AbortSignal): Promise<Readable | undefined>;
}

interface Services {
  readonly journal: Pick<JournalService, "place">;
  readonly intake: Pick<IntakeService, "checkRoom">;
}

/** A database up to this size is copied without a thread, because that takes less time than starting one. */
const SMALL_BYTES = 1024 ** 2;
/**
 * For this long after a change, a file's modification time does not prove that a replica has its latest content. The file can
 * change twice within one tick of the clock, and a database transaction becomes visible only after it is flushed.
 */
const SETTLED_MS = 2_000;

/**
 * Lists a file that has just changed with a time that is 1 ms too early. A later listing has the true time, so replicas see a
 * difference and copy the file once more, with any change that the first copy missed.
 */
const asListed = (file: ProgressFile): ProgressFile =>
  Math.abs(Date.now() - file.modifiedMs) < SETTLED_MS ? { ...file, modifiedMs: file.modifiedMs - 1 } : file;

export function progressSource(dataDir: string, services: Services): ProgressSource {
  const { progressDrafts } = dataFiles(dataDir);
  return {
    list: async (names, signal) => {
      const entries: Record<string, readonly ProgressFile[]> = {};
      for (const entry of PROGRESS.filter(({ file }) => names.includes(file)))
        entries[entry.file] = (await progressFiles(dataDir, entry)).map(asListed);
      return { entries, journal: await services.journal.place(signal) };
    },
    read: async (path, signal) => {
      if (!PROGRESS.some((entry) => isPartOf(entry, path))) return undefined;
      const from = join(dataDir, path);
      const stats = statSync(from, { throwIfNoEntry: false });
      if (stats?.isFile() !== true) return undefined;
      if (!isDatabase(path)) return (await open(from)).createReadStream();
      await mkdir(progressDrafts, { recursive: true });
      const to = join(progressDrafts, randomUUID());
      try {
        if (stats.size <= SMALL_BYTES) {
          copySmallDatabase(from, to);
        } else {
          await services.intake.checkRoom(stats.size);
          await using copier = new DatabaseCopier();
          await copier.run("copy", { from, to }, signal);
        }
        return (await open(to)).createReadStream();
      } finally {
        await rm(to, { force: true });
      }
    },
  };
}
