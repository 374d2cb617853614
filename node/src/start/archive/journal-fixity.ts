/** Creates the part that checks and repairs the journal, for an open archive or for the folder of a stopped one. */

import { catalogFiles, type Restatement } from "../../archive/catalog/calls.ts";
import { Journal } from "../../archive/catalog/journal.ts";
import { prepareStoppedJournal } from "../../archive/journal-fixity/inspect-journal.ts";
import { damageText, JournalFixity } from "../../archive/journal-fixity/journal-fixity.ts";
import type { JournalCopies } from "../../archive/journal-fixity/repair-lines.ts";
import { lostEndError, REBUILD_ADVICE } from "../../archive/storage/errors.ts";
import type { BackupLocation } from "../../contract/config/bucket-fields.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";

interface OpenParts {
  readonly config: NodeConfig;
  readonly state: NodeState;
  readonly logger: Logger;
  readonly isReplica?: boolean;
}

export function createJournalFixity(
  { config, state, logger, isReplica = false }: OpenParts,
  restate: (restatement: Restatement) => Promise<void>,
): JournalFixity {
  const fixity = new JournalFixity({
    files: catalogFiles(config.dataDir),
    diverged: dataFiles(config.dataDir).diverged,
    copies: copiesIn(config.backup?.destination),
    repairsItself: isReplica,
    restate,
    logger,
  });
  state.check("journal-damaged", () => {
    const damage = fixity.last?.damage;
    const effect = isReplica
      ? "this read replica repairs it from the primary; if that keeps failing while the primary is healthy, delete the replica's volume"
      : "backups, restores and rebuilds wait until it is repaired";
    return damage && `the journal is damaged (${damageText(damage)}): ${effect}`;
  });
  state.check("index-damaged", () => {
    if (fixity.last?.lostBytes !== undefined) return lostEndError(dataFiles(config.dataDir).journal).message;
    const faults = fixity.last?.catalogFaults ?? 0;
    return faults === 0
      ? undefined
      : `the catalog differs from the intact journal in ${faults} restrictions: ${REBUILD_ADVICE}`;
  });
  return fixity;
}

/**
 * Creates the part that checks and repairs the journal of an archive that is not running. The caller must hold the lock of
 * the data folder. The catalog need not exist.
 */
export function stoppedJournalFixity(
  dataDir: string,
  backups: BackupLocation | undefined,
  logger: Pick<Logger, "warn" | "error">,
): JournalFixity {
  const files = catalogFiles(dataDir);
  prepareStoppedJournal(files);
  // A repair can append lines to the journal, which state again what damaged lines had said. The archive is stopped, so the
  // catalog is not updated here: the next start applies the new lines to it.
  const restate = async ({ lines }: Restatement): Promise<void> => {
    using opened = new DisposableStack();
    const journal = opened.adopt(new Journal(files.journal, { keepsDigests: true }), (one) => one.close());
    journal.append(...lines);
  };
  return new JournalFixity({
    files,
    diverged: dataFiles(dataDir).diverged,
    copies: copiesIn(backups),
    restate,
    logger,
  });
}

function copiesIn(backups: BackupLocation | undefined): readonly JournalCopies[] {
  if (backups === undefined) return [];
  return [
    async function* (signal) {
      yield* (await import("../../buckets/backup/journal-copies.ts")).backupCopies(backups, signal);
    },
  ];
}
