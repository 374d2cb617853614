/** Runs an operation on the folder of a stopped node, with the part of the archive that it declares. */

import { existsSync } from "node:fs";
import { type AuditLogService, recordOfflineChange } from "../../archive/edits/audit-log.ts";
import { lockDataFolder } from "../../archive/storage/data-lock.ts";
import { OPERATIONS, type OperationName } from "../../features/operations.ts";
import { OperationError } from "../../operations/errors.ts";
import { invoke, LOCAL_USER } from "../../operations/invoke.ts";
import type { AnyOperation, StoppedPart } from "../../operations/operation.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { lastRun, stoppedConfig } from "../../start/archive/last-run.ts";
import { warn } from "../command-io.ts";

export interface StoppedFolder {
  readonly dataDir: string;
  /** The operator manages its keys, peers and policies. */
  readonly isManaged: boolean;
  readonly isReading: boolean;
  readonly changes: Pick<AuditLogService, "record">;
  /** Receives what must be closed after the operation. */
  readonly opened: AsyncDisposableStack;
}

/** Each returns what the operations that declare the part need. */
const PARTS: Readonly<Record<StoppedPart, (folder: StoppedFolder) => Promise<object>>> = {
  nothing: async ({ dataDir }) => {
    const { localNodeId } = await import("../../federation/identity/local-identity.ts");
    const nodeId = (await localNodeId(dataFiles(dataDir).keys)) ?? "";
    return { nodeId: () => nodeId };
  },

  federation: async (folder) => (await import("./stopped-federation.ts")).federationPart(folder),

  invitations: async ({ dataDir, changes, opened }) => {
    const { openStoppedInvitations } = await import("./stopped-invitations.ts");
    return { invitations: { issued: await openStoppedInvitations(dataDir, changes, opened) } };
  },

  withdrawals: async ({ dataDir, opened }) =>
    (await import("./stopped-withdrawals.ts")).openStoppedWithdrawals(dataDir, opened),

  lists: async (folder) => {
    const { openStoppedArchive } = await import("./stopped-archive.ts");
    const { folderLists } = await import("../../buckets/backup/lists/folder-lists.ts");
    const { services } = folder.opened.use(await openStoppedArchive(folder.dataDir));
    return { ...(await PARTS.nothing(folder)), writeFolderLists: folderLists(services, folder.dataDir, true) };
  },

  journal: async ({ dataDir }) => {
    const { stoppedJournalFixity } = await import("../../start/archive/journal-fixity.ts");
    const { createLogger } = await import("../../platform/observability/logging.ts");
    if (!existsSync(dataFiles(dataDir).journal))
      throw new OperationError("REFUSED", { message: `${dataDir} has no journal` });
    const logger = createLogger("warn", (await stoppedConfig(dataDir)).name);
    return { journalFixity: stoppedJournalFixity(dataDir, (await lastRun(dataDir)).backups, logger) };
  },

  sessions: async ({ dataDir, isManaged }) =>
    (await import("./stopped-sessions.ts")).openStoppedSessions(dataDir, isManaged),
};

/** Holds the folder's lock meanwhile. @throws {OperationError} @throws {IdentityError} @throws {StartError} `DATA_UNUSABLE` */
export async function runOnStoppedNode(dataDir: string, name: OperationName, input: unknown): Promise<unknown> {
  using _lock = lockDataFolder(dataDir);
  await using opened = new AsyncDisposableStack();
  const operation: AnyOperation = OPERATIONS[name];
  const files = dataFiles(dataDir);
  // Earlier releases leave no record. Under the operator, their folder has a copy of the trust document, but no keys.
  const { isReplica, isManaged = existsSync(files.trust) && !existsSync(files.keys) } = await lastRun(dataDir);
  const isReading = operation.audit === "read-only";
  // A line that a replica wrote by itself would fork the archive's journal.
  if (!isReading && isReplica === true) throw new OperationError("STOPPED_REPLICA", {});
  if (operation.whenStopped === undefined) throw new OperationError("NEEDS_NODE", {});
  const changes: StoppedFolder["changes"] = {
    record: (author, change) =>
      recordOfflineChange(files.changes, { ...change, author, at: new Date().toISOString() }).catch(
        (error: unknown) => void process.stderr.write(`could not write to the audit log: ${String(error)}\n`),
      ),
  };
  const needs = await PARTS[operation.whenStopped]({ dataDir, isManaged, isReading, changes, opened });
  const result: unknown = await invoke(operation, { changes, ...needs } as never, input, LOCAL_USER);
  if (operation.removes !== undefined)
    warn("archive-node: warning: promised and last copies were not checked, because the node is stopped");
  // The members of an archive with read replicas share keys outside their folders.
  if (!isReading && isManaged && operation.whenStopped === "withdrawals")
    warn("archive-node: warning: read replicas, if there are any, lack this change until the node runs again");
  return result;
}
