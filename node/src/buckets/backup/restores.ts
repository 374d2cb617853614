/** Runs restores into the running archive, one at a time: those that the federation document requests, and those of the command line. */
import { randomUUID } from "node:crypto";
import { type JournalFixity, refuseDamage } from "../../archive/journal-fixity/journal-fixity.ts";
import {
  type RestoredBackup,
  type RestoreReport,
  RestoreReportSchema,
  type RestoreRequest,
} from "../../contract/admin/backup-requests.ts";
import type { BackupLocation } from "../../contract/config/bucket-fields.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { isCausedBy, unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { BackupError } from "./errors.ts";
import { type Ending, parseReport, type RequestSource, reportedMessage } from "./requests.ts";
import type { RestoreMissingParts, RestoreProgress } from "./restore-missing.ts";
import { readRestoredBackup } from "./restored-backup.ts";

export interface RestoresParts
  extends Pick<RestoreMissingParts, "services" | "secrets" | "lastingWarnings" | "beforeWithdrawals"> {
  readonly journalFixity: Pick<JournalFixity, "repair">;
  readonly config: NodeConfig;
  readonly nodeId: () => string;
  readonly ownIds: () => readonly string[];
  readonly requests: RequestSource;
  readonly logger: Logger;
  /** Resolves when the backup that is running, if any, has ended: it may delete old backups. */
  readonly backupEnded: () => Promise<void>;
  /** Called after a restore that did not fail. */
  readonly onRestored: (signal: AbortSignal) => Promise<void>;
}

export interface RestoreOptions extends Omit<RestoreRequest, "request"> {
  /** Absent: `backup.destination`. */
  readonly from?: BackupLocation;
  /** Whether it is no error if the archive has no backup. */
  readonly ifPresent?: boolean;
}

const RETRY_MS = 10 * 60_000;
const NOTHING_YET: RestoreProgress = { missing: 0, added: 0, withdrawn: 0, failed: 0 };

export class Restores implements Component {
  readonly name = "restores";
  readonly #parts: RestoresParts;
  readonly #lifetime = new AbortController();
  /** Aborted to end a pause. */
  #wake = new AbortController();
  #following: Promise<void> = Promise.resolve();
  /** The request of the document that was attempted last, as JSON, and when it may be retried. */
  #attempted: { readonly request: string; readonly retryAtMs: number } | undefined;
  #requested: RestoreReport | undefined;
  #manual: RestoreReport | undefined;
  #atStart: RestoredBackup | undefined;
  #queued: (RestoreOptions & RestoreRequest) | undefined;
  #cancel = new AbortController();
  #manualEnd = Promise.withResolvers<Ending>();

  constructor(parts: RestoresParts) {
    this.#parts = parts;
  }

  /** Report of the last restore that the document requested. */
  get requested(): RestoreReport | undefined {
    return this.#requested;
  }

  /** Report of the last restore that the command line started. */
  get manual(): RestoreReport | undefined {
    return this.#manual;
  }

  /** The backup from which the volume was filled, at this start or an earlier one. */
  get atStart(): RestoredBackup | undefined {
    return this.#atStart;
  }

  /** While this is true, no backup may be deleted. */
  get isActive(): boolean {
    return this.#manual?.state === "Running" || this.#requested?.state === "Running";
  }

  /** @throws {BackupError} `RESTORE_RUNNING` */
  begin(options: RestoreOptions): void {
    if (this.isActive) throw new BackupError("RESTORE_RUNNING", {});
    const request = randomUUID();
    this.#queued = { ...options, request };
    this.#manual = { request, state: "Running", ...NOTHING_YET };
    this.#cancel = new AbortController();
    this.#manualEnd = Promise.withResolvers();
    this.#wake.abort();
  }

  /**
   * Ends the restore that `begin` started, and waits for that. The files that it has added stay.
   *
   * @throws {BackupError} `RESTORE_REQUESTED`
   */
  async cancel(): Promise<Ending> {
    if (this.#requested?.state === "Running") throw new BackupError("RESTORE_REQUESTED", {});
    this.#cancel.abort(new DOMException("the restore was cancelled", "AbortError"));
    return this.#manual?.state === "Running" ? this.#manualEnd.promise : "idle";
  }

  async start(): Promise<void> {
    this.#requested = parseReport(RestoreReportSchema, await readIfExists(this.#file));
    this.#atStart = await readRestoredBackup(this.#parts.config.dataDir);
    this.#parts.requests.onChange(() => this.#wake.abort());
    this.#following = this.#follow(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#following;
  }

  get #file(): string {
    return dataFiles(this.#parts.config.dataDir).restore;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#wake = new AbortController();
      const queued = this.#queued;
      this.#queued = undefined;
      const due = this.#dueRequest();
      if (queued !== undefined) {
        const cancellable = anySignal([signal, this.#cancel.signal]);
        const { report, isAborted } = await this.#run(queued, (running) => (this.#manual = running), cancellable);
        this.#manual = report;
        const isCancelled = isAborted === true && cancellable.reason === this.#cancel.signal.reason;
        this.#manualEnd.resolve(isCancelled ? "cancelled" : endingOf(report));
      } else if (due === undefined) {
        await background.pause(RETRY_MS, { signal: anySignal([signal, this.#wake.signal]) }).catch(() => {});
      } else {
        await this.#runRequested(due, signal);
      }
    }
  }

  /** A request that failed is retried at once when the user corrects it. */
  #dueRequest(): RestoreRequest | undefined {
    const wanted = this.#parts.requests.current()?.restore;
    // The configuration with the bucket may reach a pod later than the document.
    if (wanted === undefined || this.#parts.config.backup === undefined) return undefined;
    if (this.#requested?.request === wanted.request && this.#requested.state !== "Failed") return undefined;
    const last = this.#attempted;
    return last?.request === JSON.stringify(wanted) && performance.now() < last.retryAtMs ? undefined : wanted;
  }

  async #runRequested(request: RestoreRequest, signal: AbortSignal): Promise<void> {
    this.#requested = { request: request.request, state: "Running", ...NOTHING_YET };
    const { report } = await this.#run(request, (running) => (this.#requested = running), signal);
    // Nothing is recorded, so the next start continues.
    if (signal.aborted) return;
    this.#attempted = { request: JSON.stringify(request), retryAtMs: performance.now() + RETRY_MS / 2 };
    await writeDurably(this.#file, JSON.stringify(report)).catch((error: unknown) =>
      this.#parts.logger.warn({ err: error }, "cannot record the result of the restore; the next start repeats it"),
    );
    this.#requested = report;
  }

  async #run(
    { request, from, ...selection }: RestoreOptions & RestoreRequest,
    onRunning: (report: RestoreReport) => void,
    signal: AbortSignal,
  ): Promise<{ readonly report: RestoreReport; readonly isAborted?: boolean }> {
    const { config, nodeId, services, secrets, logger, backupEnded } = this.#parts;
    let progress = NOTHING_YET;
    const onProgress = (latest: RestoreProgress): void => {
      progress = latest;
      onRunning({ request, state: "Running", ...latest });
    };
    try {
      const folder = from ?? config.backup?.destination;
      if (folder === undefined) throw new BackupError("NO_SOURCE", {});
      await unlessAborted(backupEnded(), signal);
      refuseDamage(await this.#parts.journalFixity.repair(signal));
      const { restoreMissing } = await import("./restore-missing.ts");
      const { journal } = dataFiles(config.dataDir);
      const own = { nodeId: nodeId(), name: config.name, namespace: config.namespace };
      const parts = {
        ...selection,
        from: folder,
        own,
        ownIds: this.#parts.ownIds(),
        journal,
        services,
        secrets,
        onProgress,
        lastingWarnings: this.#parts.lastingWarnings,
        beforeWithdrawals: this.#parts.beforeWithdrawals,
      };
      const result = await restoreMissing(parts, signal);
      logger.info(result, "the backup is restored into the archive");
      await this.#parts.onRestored(signal);
      return { report: { request, state: result.failed === 0 ? "Succeeded" : "Incomplete", ...result } };
    } catch (error) {
      const isAborted = isCausedBy(signal, error);
      if (!isAborted) logger.error({ err: error }, "the restore failed");
      const message = reportedMessage(isAborted ? signal.reason : error);
      return { report: { request, state: "Failed", ...progress, message }, isAborted };
    }
  }
}

const endingOf = ({ state }: RestoreReport): Ending => (state === "Succeeded" ? "completed" : "failed");
