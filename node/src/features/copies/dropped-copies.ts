/** Tells the owner at once that a holder has given up copies on which it relied: in the audit log, and by a notification. */
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import { filesText } from "../../contract/files-text.ts";
import type { DroppedCopies } from "../../federation/copy-map/copy-map-service.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { Notice } from "../notifications/notices.ts";

const MAX_NOTICES = 100;

interface Parts {
  readonly changes: Pick<AuditLogService, "record">;
  readonly nameOf: (nodeId: string) => string;
  readonly logger: Logger;
}

export class DroppedCopyLog {
  readonly #parts: Parts;
  #notices: readonly Notice[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The latest ones since the start. */
  get notices(): readonly Notice[] {
    return this.#notices;
  }

  readonly record = async ({ collection, peer, files, last }: DroppedCopies): Promise<void> => {
    const { changes, nameOf, logger } = this.#parts;
    const rest = last === 0 ? "Other holders still list copies" : `No known copy is left of ${filesText(last)}`;
    const text = `${nameOf(peer)} no longer keeps ${filesText(files)} of the collection ${collection} that this archive has freed or lost. ${rest}`;
    const notice: Notice = { event: "copies-removed", key: `removed ${collection} ${peer} ${Date.now()}`, text };
    this.#notices = [...this.#notices, notice].slice(-MAX_NOTICES);
    logger.warn({ collection, peer, files, last }, "a holder has removed copies of files that this archive lacks");
    await changes
      .record("", { action: "copies-removed", collection, subject: text })
      .catch((err: unknown) => logger.warn({ err }, "could not record the removal of copies in the audit log"));
  };
}
