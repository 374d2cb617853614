/** What the message of the status says about the bucket of the backups. */
import type { AdminBackup } from "../../contract/admin/admin-api.ts";
import type { CountedBackup, MissingKey } from "../../contract/admin/backup-requests.ts";

const NAMES_IN_MESSAGE = 3;

/** @returns `undefined` if there are none */
export function uncontinuedMessage(uncontinued: readonly CountedBackup[] = []): string | undefined {
  const [first] = uncontinued;
  if (first === undefined) return undefined;
  const names = uncontinued.slice(0, NAMES_IN_MESSAGE).map(({ backup, files }) => `${backup} (${files} files)`);
  return `this archive lacks files or restrictions of its backup ${names.join(", ")}, which new backups do not supersede: add them with archive-node restore --backup ${first.backup} --archive ${first.archive}, or continue without them with archive-node backup --supersede ${first.backup}`;
}

export function missingKeyMessage(missing: MissingKey | undefined, hasBackups = true): string | undefined {
  const step = hasBackups ? `with archive-node backup --supersede ${missing?.backup}` : "by removing restoreFrom";
  return (
    missing &&
    `the identity key is missing: the backups of this archive were made by node ${missing.archive}, and its peers know only that id: import that key and restore into an empty volume, or keep the new identity ${step}`
  );
}

export function bucketMessage({ problem, uncontinued }: AdminBackup = {}): string | undefined {
  return problem === undefined ? uncontinuedMessage(uncontinued) : `backups will fail: ${problem}`;
}

/** @returns `undefined` if a restore has left out nothing */
export function leftOutMessage(
  leftOut: readonly { readonly collection: string; readonly files: number; readonly isDeleted: boolean }[] = [],
): string | undefined {
  if (leftOut.length === 0) return undefined;
  const named = leftOut.map(({ collection, files, isDeleted }) =>
    isDeleted ? `the deleted collection ${collection} (${files} files)` : `${files} withdrawn files of ${collection}`,
  );
  return `left out: ${named.join(", ")}; the command "collection recoverable" lists what you can get back`;
}
