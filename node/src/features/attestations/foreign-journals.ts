/**
 * Remembers when this archive took over the journal of another one by a restore. That journal's dates are the other
 * archive's observations, so this archive must not attest them.
 */
import { type EditService, internalEdit } from "../../archive/edits/edits.ts";
import { readRestoredBackup } from "../../buckets/backup/restored-backup.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";

interface JournalParts {
  readonly dataDir: string;
  readonly edits: Pick<EditService, "cached" | "write">;
  /** Also those of earlier identities. */
  readonly ownIds: () => readonly string[];
  readonly logger: Logger;
}

/** The key is the other archive's node id, and the value the time of the restore in epoch milliseconds. */
const KIND = "foreign-journal";

export function foreignJournals({ dataDir, edits, ownIds, logger }: JournalParts) {
  const stored = edits.cached(KIND);
  let onVolume: readonly [archive: string, timeMs: number] | undefined;

  /** The volume's note of its restore is copied into the journal, so that replicas and backups have it too. */
  const start = async (): Promise<void> => {
    const restored = await readRestoredBackup(dataDir);
    if (restored === undefined || ownIds().includes(restored.archive)) return;
    const [archive, timeMs] = [restored.archive, Date.parse(restored.time)];
    onVolume = [archive, timeMs];
    if (Number(stored.get(archive)?.value) >= timeMs) return;
    await edits.write(internalEdit(KIND, archive, timeMs)).catch((err: unknown) => {
      logger.warn({ err }, "cannot record the restore of another archive's backup; will retry at the next start");
    });
  };

  /** In epoch milliseconds; 0 if the archive has written its whole journal itself. */
  const observedSinceMs = (): number => {
    const restores = Array.from(stored.all(), ({ key, value }) => [key, Number(value)] as const);
    const foreign = [...restores, ...(onVolume ? [onVolume] : [])].filter(([archive]) => !ownIds().includes(archive));
    return Math.max(0, ...foreign.map(([, timeMs]) => timeMs));
  };

  const component: Component = { name: "restores of other archives", start, stop: async () => {} };
  return { component, observedSinceMs };
}
