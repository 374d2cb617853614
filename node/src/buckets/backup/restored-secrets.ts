/** Chooses the secrets that a restore brings back. */
import {
  areSecretsIntact,
  laterSecrets,
  parseSecrets,
  type SealedSecret,
} from "../../archive/secrets/sealed-secrets.ts";
import { secretStateOf } from "../../archive/secrets/secret-states.ts";
import type { BackupReader } from "./backup-reader.ts";
import { laterBackups } from "./later-restrictions.ts";
import type { SelectedBackup } from "./select-backup.ts";

export interface RestoredSecrets {
  readonly secrets: readonly SealedSecret[];
  /** The last file of secrets that was damaged. */
  readonly damaged: { readonly text: string; readonly message: string } | undefined;
}

/**
 * Later backups count, too: a login that was removed stays removed, and a replaced webhook needs its new URL. A secret
 * that was only removed with its entry returns, because the entry may.
 */
export async function restoredSecrets(
  reader: Pick<BackupReader, "secrets">,
  selected: SelectedBackup,
): Promise<RestoredSecrets> {
  const applies = ({ kind, sealed }: SealedSecret) => sealed !== undefined || secretStateOf(kind)?.usedBy === undefined;
  let secrets: readonly SealedSecret[] = [];
  let damaged: RestoredSecrets["damaged"];
  for (const backup of [selected.backup, ...laterBackups(selected)]) {
    const text = await reader.secrets(backup);
    if (!areSecretsIntact(text)) {
      const message = `secrets.json of the backup ${backup.at} is damaged: restore another backup, or enter missing secrets again`;
      damaged = { text, message };
    }
    secrets = laterSecrets([], [...secrets, ...parseSecrets(text).filter(applies)]);
  }
  return { secrets, damaged };
}
