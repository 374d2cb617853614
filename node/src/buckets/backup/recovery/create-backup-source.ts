/** Offers the backups to recoveries. The code that reads them is loaded on first use. */
import type { BackupSource } from "../../../archive/trash-and-expiry/backup-source.ts";
import type { ExpiryGuard } from "../expiry-guard.ts";
import type { SourceParts } from "./backed-up-history.ts";

export function createBackupSource(parts: Omit<SourceParts, "from">, guard: ExpiryGuard): BackupSource {
  const from = parts.config.backup?.destination ?? parts.config.restoreFrom;
  const load = () => import("./backed-up-files.ts");
  return {
    guard,
    find: async (wanted, signal) => {
      if (from === undefined) return new Map();
      await guard.settled(signal);
      return (await load()).findBackedUp({ ...parts, from }, wanted, signal);
    },
    copy: async (copy, signal) =>
      from === undefined
        ? new Map(copy.hashes.map((hash) => [hash, "missing"]))
        : (await load()).copyBackedUp({ ...parts, from }, copy, signal),
  };
}
