/**
 * Reports at once when a holder gives up files of this archive's collection that this archive itself has freed or lost, so
 * that it relied on the holder's copies. The report goes into the audit log, and out as a notification.
 */
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { type EditService, internalEdit } from "../../../archive/edits/edits.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import type { DroppedCopies } from "../../../federation/copy-map/copy-map-service.ts";
import { filesText } from "../../../model/files/files-text.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { Notice } from "../../operate/notifications/notices.ts";

const KIND = "copy-notice";
const MAX_NOTICES = 100;
/** Unsent notices expire, so that a destination that is added later does not get old ones. */
const MAX_AGE_MS = 7 * DAY_MS;

interface Parts {
  readonly changes: Pick<AuditLogService, "record">;
  readonly edits: Pick<EditService, "list" | "write">;
  readonly nameOf: (nodeId: string) => string;
  readonly logger: Logger;
}

export class DroppedCopyLog {
  readonly #parts: Parts;
  /** The notices that could not be written to the journal, as texts by the notice's key. They are sent from memory instead. */
  readonly #unstored = new Map<string, string>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /**
   * The notices that are still to be sent. Each is stored as an edit in the journal. Its key begins with its time, so listing
   * the keys after a time skips the expired notices.
   */
  async notices(): Promise<readonly Notice[]> {
    const after = new Date(Date.now() - MAX_AGE_MS).toISOString();
    // A failure to read the stored notices is ignored. If the catalog is failing, an error here would hold up all
    // notifications, including the one that reports the catalog's failure.
    const stored = await this.#parts.edits.list({ kind: KIND, after, limit: MAX_NOTICES }).catch(() => []);
    const texts = new Map(this.#unstored);
    for (const { key, value } of stored) if (typeof value === "string") texts.set(key, value);
    return Array.from(texts, ([key, text]) => ({
      event: "copies-removed",
      key,
      text,
      settle: () => this.#settle(key),
    }));
  }

  async #settle(key: string): Promise<void> {
    if (!this.#unstored.delete(key)) await this.#parts.edits.write(internalEdit(KIND, key, null));
  }

  readonly record = async ({ collection, peer, files, last }: DroppedCopies): Promise<void> => {
    const { changes, edits, nameOf, logger } = this.#parts;
    const rest = last === 0 ? "Other holders still list copies" : `No known copy is left of ${filesText(last)}`;
    const text = `${nameOf(peer)} no longer keeps ${filesText(files)} of the collection ${collection} that this archive has freed or lost. ${rest}`;
    const key = `${new Date().toISOString()} ${collection} ${peer}`;
    await edits.write(internalEdit(KIND, key, text)).catch(() => {
      if (this.#unstored.size < MAX_NOTICES) this.#unstored.set(key, text);
    });
    logger.warn({ collection, peer, files, last }, "a holder has removed copies of files that this archive lacks");
    await changes
      .record("", { action: "copies-removed", collection, subject: text })
      .catch((err: unknown) => logger.warn({ err }, "could not record the removal of copies in the audit log"));
  };
}
