/** The operations on backups and restores. */

import Type from "typebox";
import { initializeFolder } from "../../../archive/bucket/open-bucket.ts";
import type { BackupsOnDemand } from "../../../buckets/backup/backups.ts";
import { ENDINGS, reportedMessage } from "../../../buckets/backup/requests.ts";
import { AdminBackupSchema } from "../../../contract/admin/admin-api.ts";
import {
  BackupRequestsSchema,
  ListedBackupSchema,
  RestoreReportSchema,
  RestoreRequestSchema,
} from "../../../contract/admin/backup-requests.ts";
import { DrillReportSchema } from "../../../contract/reports/backup-drill.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import type { Services } from "../../services.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const CANCELLING = {
  output: Type.Object({
    ending: Type.Enum([...ENDINGS], {
      description: "How it has ended. It may have `completed` or `failed` by itself first. `idle`: none was running",
    }),
  }),
  // It waits for the end, and some steps cannot be interrupted.
  timeoutMs: 5 * 60_000,
} as const;

export const BACKUP_OPERATIONS = {
  "backup-start": operation({
    summary: "Start a backup, or queue one after the running one",
    input: Type.Object({ supersede: BackupRequestsSchema.properties.supersede }),
    output: Type.Integer({ description: "The backup has ended when `ended` of the backup status reaches this number" }),
    localOnly: ["supersede"],
    run: async (needs, { supersede = [] }) => backupsOf(needs).begin(supersede),
    audit: ({ supersede = [] }, _ended, { owner }) => ({
      action: "start-backup",
      subject: supersede.length === 0 ? owner.archive : `${owner.archive}, superseding ${supersede.join(", ")}`,
    }),
    http: { route: "POST /api/v1/backups", status: 202 },
  }),
  "backup-cancel": operation({
    ...CANCELLING,
    summary: "Cancel the running backup",
    description:
      "It counts as failed, and is not retried. Earlier backups stay, and the next one reuses the files that it has sent.",
    run: async (needs) => ({ ending: await backupsOf(needs).cancel() }),
    audit: (_input, { ending }, { owner }) =>
      ending === "cancelled" ? { action: "cancel-backup", subject: owner.archive } : undefined,
    http: "POST /api/v1/backups/cancel",
  }),
  "backup-status": operation.readOnly({
    summary: "The result of the last backup, and the progress of the running one",
    output: Type.Object({
      ended: Type.Integer({ minimum: 0, description: "Backups that have ended since the node started" }),
      last: AdminBackupSchema,
      running: Type.Optional(Type.Object({ begun: Type.String(), sentBytes: Type.Integer({ minimum: 0 }) })),
    }),
    run: async (needs) => {
      const [progress, drill] = [backupsOf(needs).progress(), drillsOf(needs).progress.last];
      return { ...progress, last: { ...progress.last, ...(drill && { drill }) } };
    },
    http: "GET /api/v1/backups/status",
  }),
  "backup-list": operation.readOnly({
    summary: "The backups of this archive",
    description: "A local command also gets those of its former keys, and of other archives in the bucket.",
    output: Type.Array(ListedBackupSchema),
    // Backups of earlier versions are counted by reading their journals.
    timeoutMs: 10 * 60_000,
    run: async (needs, _input, { isLocal, signal }) => {
      const all = await backupsOf(needs).list(signal).catch(refuse);
      return all.filter(({ archive, isDefault }) => isLocal || isDefault || archive === needs.nodeId());
    },
    http: {
      route: "GET /api/v1/backups",
      list: { name: "backups", keyOf: ({ backup, archive }) => `${backup}_${archive}` },
    },
  }),
  "folder-init": operation({
    summary: "Write the marker into the configured folder of backups or files",
    description: "Check first that its share is mounted.",
    input: Type.Object({ use: Type.Enum(["backups", "files"], { description: "What the folder is for" }) }),
    output: Type.Object({
      folder: Type.String(),
      isNew: Type.Boolean({ description: "`false`: it had a marker already" }),
    }),
    run: async ({ folders }, { use }, { signal }) => {
      const folder = folders[use];
      if (folder === undefined) throw new OperationError("REFUSED", { message: `no folder is configured for ${use}` });
      return { folder, isNew: await initializeFolder(folder, signal).catch(refuse) };
    },
    audit: (_input, { folder, isNew }) => (isNew ? { action: "initialize-folder", subject: folder } : undefined),
  }),
  "backup-drill": operation({
    summary: "Start a restore drill, or queue one after the running one",
    description: "It tests the default backup, and changes neither the backup nor the archive.",
    output: Type.Integer({ description: "The drill has ended when `ended` of its status reaches this number" }),
    run: async (needs) => drillsOf(needs).begin(),
    audit: (_input, _ended, { owner }) => ({ action: "start-drill", subject: owner.archive }),
    http: { route: "POST /api/v1/backups/drill", status: 202 },
  }),
  "backup-drill-status": operation.readOnly({
    summary: "The result of the last restore drill",
    output: Type.Object({
      ended: Type.Integer({ minimum: 0, description: "Drills that have ended since the node started" }),
      isRunning: Type.Boolean(),
      last: Type.Optional(DrillReportSchema),
    }),
    run: async (needs) => drillsOf(needs).progress,
    http: "GET /api/v1/backups/drill",
  }),
  "backup-write-lists": operationsWith<Pick<Services, "writeFolderLists" | "nodeId" | "changes">>().readOnly({
    summary: "Write a README and plain lists of all files into the data folder",
    output: Type.Object({ readme: Type.String({ description: "Its path in the data folder" }) }),
    whenStopped: "lists",
    timeoutMs: 30 * 60_000,
    run: async (needs, _input, { signal }) => ({
      readme: await needs.writeFolderLists(needs.nodeId() || "unknown", signal),
    }),
  }),
  "restore-start": operation({
    summary: "Start to add the files of a backup that the archive lacks",
    input: Type.Object({
      backup: RestoreRequestSchema.properties.backup,
      archive: RestoreRequestSchema.properties.archive,
      from: Type.Optional(Type.String({ maxLength: 4_096, description: "Folder with the settings of another bucket" })),
      fromFolder: Type.Optional(
        Type.String({ maxLength: 4_096, description: "Folder with backups, in place of `from`" }),
      ),
      ifPresent: Type.Optional(Type.Boolean({ description: "It is no error if the archive has no backup" })),
    }),
    localOnly: true,
    run: async ({ restores }, { fromFolder: folder, ...options }) => {
      try {
        restores.begin(folder === undefined ? options : { ...options, from: { folder } });
      } catch (error) {
        refuse(error);
      }
    },
    audit: ({ backup = "the default backup", archive }) => ({
      action: "restore-backup",
      subject: archive === undefined ? backup : `${backup} of ${archive}`,
    }),
  }),
  "restore-cancel": operation({
    ...CANCELLING,
    summary: "Cancel the restore that `restore-start` began",
    description: "The files that it has added stay.",
    localOnly: true,
    run: async ({ restores }) => ({ ending: await restores.cancel().catch(refuse) }),
    audit: (_input, { ending }, { owner }) =>
      ending === "cancelled" ? { action: "cancel-restore", subject: owner.archive } : undefined,
  }),
  "restore-status": operation.readOnly({
    summary: "The progress of the last restore that `restore-start` began",
    output: Type.Union([RestoreReportSchema, Type.Null()], { description: "`null`: none since the node started" }),
    localOnly: true,
    run: async ({ restores }) => restores.manual ?? null,
  }),
};

function backupsOf({ backups }: FeatureNeeds): BackupsOnDemand {
  if (backups === undefined) throw new OperationError("NO_BACKUPS", {});
  return backups;
}

function drillsOf({ drills }: FeatureNeeds): NonNullable<Services["drills"]> {
  if (drills === undefined) throw new OperationError("NO_BACKUPS", {});
  return drills;
}

function refuse(error: unknown): never {
  throw new OperationError("REFUSED", { message: reportedMessage(error) }, { cause: error });
}
