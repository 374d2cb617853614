/**
 * Records in the audit log and the log which files a mirror has deleted, after their owner withdrew them and this holder
 * consented. A holder can consent in advance, and then nobody sees a preview of these files.
 */
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { Sync } from "../../../federation/sync/sync.ts";
import { filesText } from "../../../model/files/files-text.ts";
import type { Logger } from "../../../platform/observability/logging.ts";

const MAX_NAMED = 20;
const READ_MS = 10_000;

interface Parts {
  readonly sync: Pick<Sync, "keeping">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly logger: Logger;
}

/**
 * Records the deletion of files, and never rejects. The entry has hashes but no file names, because the mirror may be a dark
 * copy, whose content is hidden. Other holders are not asked whether they still have copies, because no holder lists a file
 * that the owner has withdrawn.
 */
export async function recordConsentedDeletion(
  { sync, changes, logger }: Parts,
  collection: string,
  hashes: readonly string[],
): Promise<void> {
  const files = listOf(hashes);
  try {
    const promises = await sync.keeping.openPromises(AbortSignal.timeout(READ_MS));
    const promised = listOf(hashes.filter((hash) => promises.has(hash)));
    logger[promised === "" ? "info" : "warn"](
      { collection, files, promised },
      "deleted files that their owner has withdrawn; they may have been the last copies",
    );
    const broken = promised === "" ? "" : `. Promised to a peer: ${promised}`;
    const subject = `${filesText(hashes.length)} that the owner has withdrawn, with no known copy at another archive: ${files}${broken}`;
    await changes.record("", { action: "erase-withdrawn", collection, subject });
  } catch (err) {
    logger.warn({ err, collection, files }, "could not record the deletion of withdrawn files in the audit log");
  }
}

function listOf(hashes: readonly string[]): string {
  const more = hashes.length > MAX_NAMED ? ` and ${hashes.length - MAX_NAMED} more` : "";
  return `${hashes.slice(0, MAX_NAMED).join(", ")}${more}`;
}
