/** Chooses the secrets that a restore brings back. */
import { laterSecrets, type SealedSecret } from "../../archive/secrets/sealed-secrets.ts";
import { secretStateOf } from "../../archive/secrets/secret-states.ts";
import type { BackupReader } from "./backup-reader.ts";
import { laterBackups } from "./later-restrictions.ts";
import type { SelectedBackup } from "./select-backup.ts";

/**
 * Later backups count, too: a login that was removed stays removed, and a replaced webhook needs its new URL. A secret
 * that was only removed with its entry returns, because the entry may.
 */
export async function restoredSecrets(
  reader: Pick<BackupReader, "secrets">,
  selected: SelectedBackup,
): Promise<readonly SealedSecret[]> {
  const applies = ({ kind, sealed }: SealedSecret) => sealed !== undefined || secretStateOf(kind)?.usedBy === undefined;
  let secrets: readonly SealedSecret[] = [];
  for (const backup of [selected.backup, ...laterBackups(selected)]) {
    secrets = laterSecrets([], [...secrets, ...(await reader.secrets(backup)).filter(applies)]);
  }
  return secrets;
}
