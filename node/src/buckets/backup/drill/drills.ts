/** The component that runs restore drills, regularly and on request, and remembers the result. */
import { rm } from "node:fs/promises";
import { type DrillReport, DrillReportSchema } from "../../../contract/reports/backup-drill.ts";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import type { Backups, BackupsParts } from "../backups.ts";
import type { ExpiryGuard } from "../expiry-guard.ts";
import type { DrillMetrics } from "../metrics.ts";
import { parseReport, reportedMessage } from "../requests.ts";
import { DrillError } from "./errors.ts";
import { isDrillDue } from "./plan.ts";
import type { DrillParts } from "./run-drill.ts";

interface Parts extends DrillParts, Pick<BackupsParts, "policy" | "logger"> {
  readonly backups: Pick<Backups, "status" | "idle">;
  readonly guard: Pick<ExpiryGuard, "hold">;
  readonly metrics: DrillMetrics;
}

const POLL_MS = 3_600_000;
const INTERRUPTED = "the node was killed during the drill: check its memory limit, and start another drill";

export class Drills implements Component {
  readonly name = "restore drills";
  readonly #parts: Parts;
  readonly #scheduler = new Scheduler({
    schedule: { intervalMs: POLL_MS },
    run: (signal) => this.#runIfDue(signal),
    onError: (err) => {
      this.#parts.logger.error({ err }, "could not run the restore drill");
      return undefined;
    },
  });
  #last: DrillReport | undefined;
  #ended = 0;
  #isRequested = false;
  #isRunning = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** `ended` counts the drills since the node started. */
  get progress(): { readonly ended: number; readonly isRunning: boolean; readonly last?: DrillReport } {
    const isRunning = this.#isRunning || this.#isRequested;
    return { ended: this.#ended, isRunning, ...(this.#last && { last: this.#last }) };
  }

  /** Starts a drill, or queues one after the running one. @returns the number of ended drills once it has ended */
  begin(): number {
    this.#isRequested = true;
    this.#scheduler.runNow();
    return this.#ended + (this.#isRunning ? 2 : 1);
  }

  async start(): Promise<void> {
    this.#last = parseReport(DrillReportSchema, await readIfExists(dataFiles(this.#parts.config.dataDir).drill));
    this.#parts.metrics.ended(this.#last);
    await this.#removeScratch();
    this.#scheduler.start();
  }

  stop(): Promise<void> {
    return this.#scheduler.stop();
  }

  async #runIfDue(signal: AbortSignal): Promise<undefined> {
    const { backups, config, policy, metrics } = this.#parts;
    const { drillDays } = { ...config.backup, ...policy?.current() };
    const timing = { last: this.#last, lastBackup: backups.status()?.lastSuccess, drillDays, nowMs: Date.now() };
    if (!this.#isRequested && !isDrillDue(timing)) return;
    this.#isRequested = false;
    this.#isRunning = true;
    const report = await this.#attempt(signal);
    await this.#removeScratch();
    // A drill that the stop of the node has interrupted is still due.
    if (!signal.aborted) this.#last = report;
    await this.#save(this.#last);
    metrics.ended(this.#last);
    this.#ended += 1;
    this.#isRunning = false;
  }

  async #attempt(signal: AbortSignal): Promise<DrillReport> {
    const { backups, guard, logger } = this.#parts;
    // A running backup may be deleting older ones already.
    await backups.idle();
    using _held = guard.hold();
    const time = wholeSeconds(new Date());
    const failed = { ...this.#last, time, result: "Failed" } as const;
    // Only a drill that succeeds ends an earlier failure.
    const untested = (message: string): DrillReport =>
      this.#last?.result === "Failed" ? failed : { ...failed, result: "Untested", message };
    await this.#save(untested(INTERRUPTED));
    try {
      const { runDrill } = await import("./run-drill.ts");
      const known = { lastBackup: backups.status()?.lastSuccess, damagedFile: this.#last?.damagedFile };
      const evidence = await runDrill({ ...this.#parts, ...known }, signal);
      logger.info(evidence, "the restore drill succeeded");
      return { time, result: "Succeeded", lastSuccess: { time, ...evidence } };
    } catch (error) {
      if (error instanceof DrillError && error.code === "NO_MEMORY") {
        logger.warn(error.message);
        return untested(reportedMessage(error));
      }
      if (!signal.aborted) logger.error({ err: error }, "the restore drill failed");
      const damagedFile = error instanceof DrillError && "hash" in error.details && String(error.details.hash);
      return { ...failed, message: reportedMessage(error), ...(damagedFile && { damagedFile }) };
    }
  }

  async #save(report: DrillReport | undefined): Promise<void> {
    const { config, logger } = this.#parts;
    await writeDurably(dataFiles(config.dataDir).drill, JSON.stringify(report ?? null)).catch((err: unknown) =>
      logger.warn({ err }, "could not save the result of the restore drill"),
    );
  }

  async #removeScratch(): Promise<void> {
    const { config, logger } = this.#parts;
    await rm(dataFiles(config.dataDir).drillScratch, { recursive: true, force: true }).catch((err: unknown) =>
      logger.warn({ err }, "could not remove the files of the restore drill"),
    );
  }
}
