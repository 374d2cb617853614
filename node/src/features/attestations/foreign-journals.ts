/**
 * Remembers when this archive took over the journal of another one: by a restore, or with a copied data folder. That
 * journal's dates are the other archive's observations, so this archive must not attest them.
 */
import { type EditService, internalEdit } from "../../archive/edits/edits.ts";
import { readRestoredBackup } from "../../buckets/backup/restored-backup.ts";
import { readOwnRecord } from "../../federation/peers/own-record.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";

interface JournalParts {
  readonly dataDir: string;
  readonly edits: Pick<EditService, "cached" | "write">;
  /** Also those of earlier identities. */
  readonly ownIds: () => readonly string[];
  readonly logger: Logger;
}

/** The key is the other archive's node id, and the value the time of the takeover in epoch milliseconds. */
const KIND = "foreign-journal";

export function foreignJournals({ dataDir, edits, ownIds, logger }: JournalParts) {
  const stored = edits.cached(KIND);
  /** What the data folder says, by the other archive's node id. */
  const found = new Map<string, number>();
  const isForeign = (archive: string): boolean => !ownIds().includes(archive);

  const notice = async (): Promise<void> => {
    const restored = await readRestoredBackup(dataDir);
    if (restored !== undefined) found.set(restored.archive, Date.parse(restored.time));
    const former = (await readOwnRecord(dataFiles(dataDir).ownRecord))?.record.node_id;
    // An archive that has got its lost key back returns to its own journal.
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

  /** In epoch milliseconds; 0 if the archive has written its whole journal itself. */
  const observedSinceMs = (): number => {
    const takeovers = [...stored.all().map(({ key, value }) => [key, Number(value)] as const), ...found];
    return Math.max(0, ...takeovers.flatMap(([archive, timeMs]) => (isForeign(archive) ? timeMs : [])));
  };

  const step = (name: string, start: () => Promise<void>): Component => ({ name, start, stop: async () => {} });
  const components = {
    /** Must start before the archive replaces the peer record in its folder. */
    notice: step("origin of the journal", notice),
    /** Copies the finding into the journal, so that read replicas and backups have it too. */
    record: step("record of the journal's origin", record),
  };
  return { components, observedSinceMs };
}
