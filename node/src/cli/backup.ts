/** `archive-node backup`, `backups` and `restore`. The running node does the work. */
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { AdminBackup } from "../contract/admin-api.ts";
import { uncontinuedMessage } from "../contract/backup-messages.ts";
import { BACKUP_NAME_PATTERN, type RestoreReport } from "../contract/backup-requests.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { parseHash } from "../contract/hash-input.ts";
import { StartError } from "../platform/config/errors.ts";
import { callRunningNode } from "../start/control/control-client.ts";
import { type CommandIo, print } from "./command-io.ts";
import { dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { tableOf } from "./table.ts";

const POLL_MS = 500;

export async function backup(
  { data, supersede }: Input<"backup">,
  { stdout, stderr, signal }: CommandIo,
): Promise<number> {
  for (const name of supersede) checkBackupName("--supersede", name);
  const { result, begun, message, uncontinued, leftAtSources } = await runBackup(dataFolderOf(data), supersede, signal);
  const problems = [message, uncontinuedMessage(uncontinued)].filter((problem) => problem !== undefined);
  for (const problem of problems) await print(stderr, `archive-node: ${problem}\n`);
  if (result !== "Succeeded") return EXIT_CODES.damaged;
  await print(stdout, `backed up at ${begun}\n`);
  if (leftAtSources !== undefined) await print(stdout, `not included: ${leftText(leftAtSources)}\n`);
  return problems.length === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
}

/** Starts a backup and waits for it to finish. */
async function runBackup(dataDir: string, supersede: readonly string[], signal: AbortSignal): Promise<AdminBackup> {
  const begun = requireRunning(await callRunningNode(dataDir, "backup-start", { supersede: [...supersede] }));
  for (;;) {
    const { ended, last } = requireRunning(await callRunningNode(dataDir, "backup-status", {}));
    if (ended >= begun) return last;
    await delay(POLL_MS, undefined, { signal });
  }
}

export async function backups({ data, json }: Input<"backups">, { stdout }: CommandIo): Promise<number> {
  const rows = requireRunning(await callRunningNode(dataFolderOf(data), "backup-list", {}));
  const table = tableOf(rows, {
    BACKUP: (row) => row.backup,
    ARCHIVE: (row) => row.archive,
    FILES: (row) => String(row.files),
    NOTE: (row) =>
      [
        row.isDefault && "default",
        row.isUncontinued && "not continued",
        row.leftAtSources && `without ${leftText(row.leftAtSources)}`,
      ]
        .filter(Boolean)
        .join(", "),
  });
  await print(stdout, json ? `${JSON.stringify(rows)}\n` : table);
  return EXIT_CODES.ok;
}

export async function restore(input: Input<"restore">, io: CommandIo): Promise<number> {
  const { data, from, ifPresent, ...selection } = input;
  if (selection.backup !== undefined) checkBackupName("--backup", selection.backup);
  const archive = parseHash(selection.archive ?? "");
  if (selection.archive !== undefined && archive === undefined) {
    throw new StartError("BAD_USAGE", { reason: "--archive: expected a node id; archive-node backups lists them" });
  }
  const dataDir = dataFolderOf(data);
  const source = from === undefined ? {} : { from: resolve(from) };
  const named = selection.backup === undefined ? {} : { backup: selection.backup };
  const options = { ...named, ...(archive && { archive }), ...source, ifPresent };
  requireRunning(await callRunningNode(dataDir, "restore-start", options));
  const { state, backup: name, added, withdrawn, failed, message, leftAtSources } = await waitForRestore(dataDir, io);
  if (message !== undefined) await print(io.stderr, `archive-node: ${message}\n`);
  if (state === "Failed") return EXIT_CODES.damaged;
  const counts = `${added} files added, ${withdrawn} withdrawn, ${failed} failed`;
  await print(io.stdout, name === undefined ? "this archive has no backup\n" : `restored ${name}: ${counts}\n`);
  if (leftAtSources !== undefined)
    await print(io.stdout, `not in the backup: ${leftText(leftAtSources)}; they return when it has been read\n`);
  return state === "Succeeded" ? EXIT_CODES.ok : EXIT_CODES.damaged;
}

const leftText = (files: number): string => `${files} files that stay in place at a source`;

function checkBackupName(option: string, name: string): void {
  if (new RegExp(BACKUP_NAME_PATTERN).test(name)) return;
  const reason = `${option}: expected a name such as 2026-12-20T02:30:00Z; archive-node backups lists them`;
  throw new StartError("BAD_USAGE", { reason });
}

/** Waits until the restore has ended, and prints its progress in steps of a tenth. */
async function waitForRestore(dataDir: string, { stdout, signal }: CommandIo): Promise<RestoreReport> {
  for (let printed = 0; ; await delay(POLL_MS, undefined, { signal })) {
    const report = requireRunning(await callRunningNode(dataDir, "restore-status", {}));
    if (report === null) throw new StartError("BAD_USAGE", { reason: "the node restarted; run the command again" });
    if (report.state !== "Running") return report;
    const tenths = Math.floor((10 * report.added) / Math.max(1, report.missing));
    if (tenths > printed) await print(stdout, `${report.added} of ${report.missing} files added\n`);
    printed = tenths;
  }
}

function requireRunning<T>(response: { readonly result: T } | undefined): T {
  if (response !== undefined) return response.result;
  throw new StartError("BAD_USAGE", {
    reason: "backups and restores need a running node, and none runs on this folder",
  });
}
