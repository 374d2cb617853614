/**
 * Remembers when this archive took over the journal of another archive, by restoring its backup or by starting on a copy of
 * its data folder. The earlier dates in that journal say when the other archive received each file. So this archive must not
 * attest that it has held a file since before the takeover.
 */
import { type EditService, internalEdit } from "../../../archive/edits/edits.ts";
import { readRestoredBackup } from "../../../buckets/backup/restored-backup.ts";
import { readOwnRecord } from "../../../federation/peers/own-record.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";

interface JournalParts {
  readonly dataDir: string;
  readonly edits: Pick<EditService, "cached" | "write">;
  /** This archive's node ids: the present one, and those of its earlier identities. */
  readonly ownIds: () => readonly string[];
  readonly logger: Logger;
}

/**
 * The kind of the journal edit that records a takeover of another archive's journal. The edit's key is the other archive's
 * node id, and its value is the time of the takeover in epoch milliseconds.
 */
const KIND = "foreign-journal";

export function foreignJournals({ dataDir, edits, ownIds, logger }: JournalParts) {
  const stored = edits.cached(KIND);
  /** The takeovers that files in the data folder revealed at this start: the time of each, by the other archive's node id. */
  const found = new Map<string, number>();
  const isForeign = (archive: string): boolean => !ownIds().includes(archive);

  const notice = async (): Promise<void> => {
    const restored = await readRestoredBackup(dataDir);
    if (restored !== undefined) found.set(restored.archive, Date.parse(restored.time));
    const former = (await readOwnRecord(dataFiles(dataDir).ownRecord))?.record.node_id;
    // If the folder's peer record names another node id, this archive has just taken over that archive's folder. The
    // exception is an archive that ran under a new identity, and has got its lost key back. The journal then records a
    // takeover from one of its own ids, and the archive only returns to its own journal.
    const hasReturned = stored.all().some(({ key }) => !isForeign(key));
    if (former !== undefined && !hasReturned) found.set(former, Date.now());
  };

  const record = async (): Promise<void> => {
    const isNew = ([archive, timeMs]: [string, number]) =>
      isForeign(archive) && timeMs > Number(stored.get(archive)?.value ?? 0);
    const news = [...found].filter(isNew).map(([archive, timeMs]) => internalEdit(KIND, archive, timeMs));
    if (news.length === 0) return;
    await edits.write(...news).catch((err: unknown) => {
      logger.warn({ err }, "cannot record that the journal is from another archive");
    });
  };

  /**
   * The time of the latest takeover of another archive's journal, in epoch milliseconds. Only the journal's dates from then
   * on are this archive's own observations. Returns 0 if this archive has written its whole journal itself.
   */
  const observedSinceMs = (): number => {
    const takeovers = [...stored.all().map(({ key, value }) => [key, Number(value)] as const), ...found];
    return Math.max(0, ...takeovers.flatMap(([archive, timeMs]) => (isForeign(archive) ? timeMs : [])));
  };

  const step = (name: string, start: () => Promise<void>): Component => ({ name, start, stop: async () => {} });
  const components = {
    /**
     * Detects a takeover from the files in the data folder. It must start before the archive writes its own peer record
     * there, because the old record tells which archive used the folder before.
     */
    notice: step("origin of the journal", notice),
    /** Writes a detected takeover into the journal, so that read replicas and backups know of it too. */
    record: step("record of the journal's origin", record),
  };
  return { components, observedSinceMs };
}
