/** Copies the promises that earlier releases kept in `sync.db` into the journal. */
import { existsSync } from "node:fs";
import type { Edit, EditService } from "../../../archive/edits/edits.ts";
import { openForReading } from "../../../archive/storage/database.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { promiseEdit } from "./promises.ts";

const PER_WRITE = 1_000;

/** Runs at each start, before anything can free a copy. It finds nothing once these promises have ended. */
export function importFormerPromises(
  file: string,
  edits: Pick<EditService, "writeReturned">,
  logger: Logger,
): Component {
  return {
    name: "promises of earlier releases",
    start: async () => {
      try {
        const promises = openPromises(file, new Date());
        for (let at = 0; at < promises.length; at += PER_WRITE) {
          await edits.writeReturned(promises.slice(at, at + PER_WRITE));
        }
      } catch (error) {
        logger.warn({ err: error }, "could not copy earlier promises into the journal; the next start tries again");
      }
    },
    stop: async () => undefined,
  };
}

function openPromises(file: string, now: Date): readonly Edit[] {
  if (!existsSync(file)) return [];
  using database = openForReading(file);
  if (database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'promises'").get() === undefined) return [];
  const rows = database.prepare("SELECT hash, until FROM promises WHERE until > ?").all(now.getTime());
  return rows.map((row) => ({
    ...promiseEdit(String(row["hash"]), Number(row["until"])),
    editedAt: now.toISOString(),
  }));
}
