/** The folders that the configuration names in place of buckets. Pure. */
import type { NodeConfig } from "../contract/config/config-schema.ts";

export type ConfiguredFolders = Readonly<Record<"backups" | "files", string | undefined>>;

export function configuredFolders({ backup, objectStore }: NodeConfig): ConfiguredFolders {
  return {
    backups: typeof backup?.destination === "object" ? backup.destination.folder : undefined,
    files: objectStore !== undefined && "folder" in objectStore ? objectStore.folder : undefined,
  };
}
