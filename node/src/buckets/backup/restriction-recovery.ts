/**
 * Applies the restrictions in the newest backup that the journal lacks: after a rollback of the
 * volume, a forced promotion, or a restore that has left them to this component.
 */

import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import { Readable } from "node:stream";
import { AdminBackupSchema } from "../../contract/admin/admin-api.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists } from "../../platform/files/durable-file.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { namesFiles } from "./journal-lines.ts";
import { parseReport } from "./requests.ts";
import type { RestoredRules } from "./required-rules.ts";
import type { RestoreTarget } from "./restore-restrictions.ts";

interface Parts extends Pick<RestoreTarget, "services"> {
  readonly config: Pick<NodeConfig, "dataDir" | "backup" | "name" | "namespace">;
  readonly ownIds: () => readonly string[];
  /** The withdrawal of a file that the archive lacks deletes its object in the archive's bucket. */
  readonly beforeErasing: (hashes: readonly string[]) => Promise<void>;
  readonly logger: Pick<Logger, "warn">;
}

/** The archive also starts while its bucket is down. */
const START_WAIT_MS = 5_000;

/** Starts before the listeners, and after the recovery from read replicas, which needs an unchanged journal. */
export class RestrictionRecovery implements Component {
  readonly name = "restrictions since the last backup";
  readonly #parts: Parts;
  readonly #lock = new Semaphore();
  #state: "unknown" | "volume-lost" | "complete" = "unknown";

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async start(signal: AbortSignal): Promise<void> {
    const { config, logger } = this.#parts;
    const { restoredRestrictions } = dataFiles(config.dataDir);
    const restored = await readIfExists(restoredRestrictions);
    if (restored !== undefined) {
      for (const lines of restored.split(/(?<=\n)\n/)) await this.#apply(lines);
      await rm(restoredRestrictions);
    }
    await this.#keepRestoredRules();
    await this.complete(signal, START_WAIT_MS).catch((err: unknown) => {
      signal.throwIfAborted();
      logger.warn({ err }, "could not compare the restrictions with those in the bucket; will retry");
    });
    await this.#reportTakedowns(signal).catch((err: unknown) => {
      signal.throwIfAborted();
      logger.warn({ err }, "could not search for other files with withdrawn captures; will retry at the next start");
    });
  }

  readonly stop = async (): Promise<void> => undefined;

  /**
   * Must succeed before a backup or a restriction is sent, which would replace those that the archive lacks.
   *
   * @returns false while the archive is empty after the loss of its volume
   * @throws {BucketError} {PeerError} {StorageError}
   */
  async complete(signal: AbortSignal, waitMs?: number): Promise<boolean> {
    using _turn = await this.#lock.acquire();
    const { config, ownIds, services } = this.#parts;
    if (this.#state === "complete" || config.backup === undefined) return true;
    const { storedRecords, storedRestrictions } = await import("./restriction-backup.ts");
    const { hasLaterRecord } = await import("./mirror-records.ts");
    const { journal, backup } = dataFiles(config.dataDir);
    if (this.#state === "volume-lost" && !(await namesFiles(createReadStream(journal)))) return false;
    const within = waitMs === undefined ? signal : anySignal([signal, AbortSignal.timeout(waitMs)]);
    const place = { journal, destination: config.backup.destination, ownIds, own: config };
    const lastMade = parseReport(AdminBackupSchema, await readIfExists(backup))?.lastSuccess;
    const stored = await storedRestrictions(place, { lastMade, within }, signal);
    this.#state = stored === undefined ? "volume-lost" : "unknown";
    if (stored === undefined) return false;
    await this.#apply(stored.lines);
    if (stored.isBehind || (await hasLaterRecord(Readable.from([stored.lines]), services.edits))) {
      const { writeEdits } = await import("./restore-restrictions.ts");
      await writeEdits(services, await storedRecords(place, stored.lines, signal));
    }
    this.#state = "complete";
    return true;
  }

  async #keepRestoredRules(): Promise<void> {
    const { restoredRules } = dataFiles(this.#parts.config.dataDir);
    const stored = await readIfExists(restoredRules);
    if (stored === undefined) return;
    const { filled, required } = JSON.parse(stored) as RestoredRules;
    for (const name of filled) await this.#parts.services.inheritedRules.keep(name, required);
    await rm(restoredRules);
  }

  async #reportTakedowns(signal: AbortSignal): Promise<void> {
    const { restoredTakedowns } = dataFiles(this.#parts.config.dataDir);
    const stored = await readIfExists(restoredTakedowns);
    if (stored === undefined) return;
    const { parseTakedowns, reportTakedowns } = await import("./restored-takedowns.ts");
    const { services } = this.#parts;
    const takedowns = parseTakedowns(stored);
    if (takedowns !== undefined) await reportTakedowns(services, takedowns, signal);
    else await services.withdrawals.reportOtherFiles("files withdrawn after the backup", { files: [], isCut: true });
    await rm(restoredTakedowns);
  }

  async #apply(lines: string): Promise<void> {
    if (lines === "") return;
    const { config, services, beforeErasing, logger } = this.#parts;
    const { applyRestrictions } = await import("./lost-restrictions.ts");
    const withdrawn = await applyRestrictions(
      { journal: dataFiles(config.dataDir).journal, services },
      lines,
      beforeErasing,
    );
    for (const file of withdrawn) logger.warn(file, "repeated a withdrawal that only the backup had");
  }
}
