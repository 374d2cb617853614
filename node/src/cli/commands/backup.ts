/** `archive-node backup`, `backups` and `restore`. The running node does the work. */

import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { leftOutMessage, missingKeyMessage, uncontinuedMessage } from "../../buckets/backup/backup-messages.ts";
import type { AdminBackup } from "../../contract/admin/admin-api.ts";
import { BACKUP_NAME_PATTERN, type RestoreReport } from "../../contract/admin/backup-requests.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import type { DrillEvidence, DrillReport } from "../../contract/reports/backup-drill.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { type ArchiveIo, archiveCommand, listing, showing } from "../archive-command.ts";
import { print, redrawLine, warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { given } from "../option-values.ts";
import { columnsOf, tableOf } from "../table.ts";

const POLL_MS = 500;

export const COMMANDS: Commands = {
  backup: archiveCommand({
    description:
      "Starts a backup and waits for it to finish. The running node writes it to the configured destination. " +
      "Ctrl-C does not cancel it.",
    options: {
      "--supersede NAME...":
        "Supersedes this backup although the archive lacks some of its files, or its key. Repeatable. Needs `--data`.",
    },
    isInterruptible: true,
    run: async ({ supersede }, io) => {
      for (const name of supersede) checkBackupName("--supersede", name);
      const last = await runBackup(supersede, io);
      const { result, begun, message, uncontinued, leftAtSources } = last;
      const problems = [message, uncontinuedMessage(uncontinued)].filter((problem) => problem !== undefined);
      for (const problem of [missingKeyMessage(last.missingKey) ?? [], problems].flat())
        warn(`archive-node: ${problem}`);
      const left = leftAtSources === undefined ? "" : `not included: ${leftText(leftAtSources)}`;
      await io.show(last, result === "Succeeded" ? `backed up at ${begun}\n${left}` : "");
      return result === "Succeeded" && problems.length === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
  "backup cancel": archiveCommand({
    description: "Cancels the running backup. Earlier backups stay.",
    run: cancelling("backup"),
  }),
  "backup drill": archiveCommand({
    description:
      "Tests whether the default backup can be restored, and waits for the result. It changes neither the backup nor " +
      "the archive. Ctrl-C does not cancel it.",
    options: { "--last": "Shows the result of the last drill, and starts none." },
    isInterruptible: true,
    run: async ({ last }, io) => {
      const report = await waitForDrill(last ? 0 : requireRunning(await io.callIfRunning("backup-drill", {})), io);
      if (report?.result === "Failed") warn(`archive-node: the drill failed: ${report.message}`);
      if (report?.result === "Untested") warn(`archive-node: ${report.message}`);
      await io.show(report ?? null, evidenceText(report?.lastSuccess));
      return report?.result === "Succeeded" ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
  "backup write-lists": archiveCommand({
    description:
      "Writes a README and plain lists of the collections' files into `lists/` of the data folder, so that a copy of the folder can " +
      "be read without this software. The node may be running.",
    run: showing("backup-write-lists", ({ readme }) => `lists written: see ${readme} in the data folder`),
  }),
  backups: archiveCommand({
    description: "Lists the backups of the running node with their numbers of files, newest first.",
    isInterruptible: true,
    run: async (_input, { callIfRunning, show }) => {
      const rows = requireRunning(await callIfRunning("backup-list", {}));
      const table = tableOf(rows, {
        ...columnsOf("backup", "archive", "files"),
        NOTE: (row) =>
          [
            row.isDefault && "default",
            row.isUncontinued && "not continued",
            row.leftAtSources && `without ${leftText(row.leftAtSources)}`,
          ]
            .filter(Boolean)
            .join(", "),
      });
      return show(rows, table);
    },
  }),
  restore: archiveCommand({
    isLocalOnly: true,
    description:
      "Restores missing files from a backup into the running archive, except withdrawn files, and applies the backup's restrictions. Ctrl-C does not " +
      "cancel it.",
    options: {
      "--backup NAME": "Backup to restore. Default: the one that `backups` marks, usually the newest.",
      "--if-present": "Succeeds if the bucket can be read and has no backup of this archive.",
      "--archive NODE-ID":
        "Archive that made the backup. Default: `archive` in the bucket's settings, else this one. Outside Kubernetes and without `--if-present`, a bucket's only archive is used instead of this one.",
      "--from DIR": "Folder with the settings of a bucket. Default: `backup.destination`.",
      "--from-folder DIR": "Folder that holds the backups, in place of a bucket.",
    },
    isInterruptible: true,
    run: async ({ from, fromFolder, ifPresent, ...selection }, io) => {
      if (selection.backup !== undefined) checkBackupName("--backup", selection.backup);
      const archive = parseHash(selection.archive ?? "");
      if (selection.archive !== undefined && archive === undefined) {
        throw badUsage("--archive: expected a node id; archive-node backups lists them");
      }
      const options = {
        ...given({ backup: selection.backup, archive, ...sourceOf(from, fromFolder) }),
        ifPresent,
      };
      requireRunning(await io.callIfRunning("restore-start", options));
      const report = await waitForRestore(io);
      const { state, backup: name, added, withdrawn, failed, message, leftAtSources } = report;
      if (message !== undefined) warn(`archive-node: ${message}`);
      const counts = `${added} files added, ${withdrawn} withdrawn, ${failed} failed`;
      const summary = name === undefined ? "this archive has no backup" : `restored ${name}: ${counts}`;
      const left =
        leftAtSources === undefined
          ? ""
          : `not in the backup: ${leftText(leftAtSources)}; they return when it has been read`;
      await io.show(
        report,
        state === "Failed" ? "" : [summary, leftOutMessage(report.leftOut), left].filter(Boolean).join("\n"),
      );
      return state === "Succeeded" ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
  "restore unknown": archiveCommand({
    description: "Lists the files in the archive's bucket that it does not know after a restore or a failover.",
    run: listing("unknown-files", { HASH: "hash", SIZE: ({ sizeBytes }) => FORMATS.en.size(sizeBytes) }),
  }),
  "restore import": archiveCommand({
    description: "Imports the files that `restore unknown` lists. Run it again after an interruption.",
    options: { "--collection NAME": "A private collection, which is created if necessary. Default: `found-files`." },
    isInterruptible: true,
    run: async ({ collection }, { call, show }) => {
      const result = await call("unknown-files-import", given({ collection }));
      for (const hash of result.failed) warn(`archive-node: ${hash} is damaged, or no longer in the bucket`);
      await show(result, `${result.imported} files imported into ${result.collection}`);
      return result.failed.length === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
  "restore dismiss": archiveCommand({
    description:
      "Empties the list of `restore unknown`. The files stay in the bucket, except those that the backup records as deleted or freed.",
    run: showing("unknown-files-dismiss", ({ dismissed }) => `${dismissed} files dismissed`),
  }),
  "restore cancel": archiveCommand({
    isLocalOnly: true,
    description: "Cancels the restore that `restore` started. The files that it has added stay.",
    run: cancelling("restore"),
  }),
};

function sourceOf(settings: string | undefined, folder: string | undefined) {
  if (settings !== undefined && folder !== undefined) throw badUsage("give either --from or --from-folder");
  const absolute = (path: string | undefined) => (path === undefined ? undefined : resolve(path));
  return { from: absolute(settings), fromFolder: absolute(folder) };
}

function cancelling(task: "backup" | "restore") {
  return showing(`${task}-cancel`, ({ ending }) => {
    if (ending === "idle") return `no ${task} is running`;
    return ending === "cancelled" ? `${task} cancelled` : `the ${task} ${ending} before it could be cancelled`;
  });
}

/** Starts a backup and waits for it to finish. */
async function runBackup(
  supersede: readonly string[],
  { callIfRunning, stderr, signal }: ArchiveIo,
): Promise<AdminBackup> {
  const begun = requireRunning(await callIfRunning("backup-start", supersede.length === 0 ? {} : { supersede }));
  for (;;) {
    const { ended, last, running } = requireRunning(await callIfRunning("backup-status", {}));
    redrawLine(stderr, running === undefined || ended >= begun ? "" : `${FORMATS.en.size(running.sentBytes)} sent`);
    if (ended >= begun) return last;
    await delay(POLL_MS, undefined, { signal });
  }
}

async function waitForDrill(count: number, { callIfRunning, signal }: ArchiveIo): Promise<DrillReport | undefined> {
  for (; ; await delay(POLL_MS, undefined, { signal })) {
    const { ended, isRunning, last } = requireRunning(await callIfRunning("backup-drill-status", {}));
    if (ended >= count) return last;
    if (!isRunning) throw badUsage("the node restarted; run the command again");
  }
}

function evidenceText(evidence: DrillEvidence | undefined): string {
  if (evidence === undefined) return "no drill has succeeded yet";
  const { time, backup, files, secrets, sample, sampledBytes, replayedCaptures } = evidence;
  return `last successful drill: ${time}, of the backup ${backup}
files present: ${files}; secrets opened: ${secrets}
files verified: ${sample.length} (${FORMATS.en.size(sampledBytes)}); captures replayed: ${replayedCaptures}`;
}

const leftText = (files: number): string => `${files} files that stay in place at a source`;

function checkBackupName(option: string, name: string): void {
  if (new RegExp(BACKUP_NAME_PATTERN).test(name)) return;
  throw badUsage(`${option}: expected a name such as 2026-12-20T02:30:00Z; archive-node backups lists them`);
}

/** Waits until the restore has ended, and prints its progress in steps of a tenth. */
async function waitForRestore({ callIfRunning, stdout, json, signal }: ArchiveIo): Promise<RestoreReport> {
  for (let printed = 0; ; await delay(POLL_MS, undefined, { signal })) {
    const report = requireRunning(await callIfRunning("restore-status", {}));
    if (report === null) throw badUsage("the node restarted; run the command again");
    if (report.state !== "Running") return report;
    const tenths = Math.floor((10 * report.added) / Math.max(1, report.missing));
    if (tenths > printed && !json) await print(stdout, `${report.added} of ${report.missing} files added\n`);
    printed = tenths;
  }
}

function requireRunning<T>(response: { readonly result: T } | undefined): T {
  if (response !== undefined) return response.result;
  throw badUsage("backups and restores need a running node, and none runs on this folder");
}
