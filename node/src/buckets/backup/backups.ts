/** The components that run scheduled backups and that restore a backup into a new archive. */

import { createReadStream, existsSync, statSync } from "node:fs";
import type { ArchiveServices } from "../../archive/archive.ts";
import { journalBytes } from "../../archive/catalog/journal-bytes.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import { openForReading } from "../../archive/storage/database.ts";
import { isAboutJournalDamage } from "../../archive/storage/errors.ts";
import { type AdminBackup, AdminBackupSchema } from "../../contract/admin/admin-api.ts";
import type { ListedBackup, RestoredBackup } from "../../contract/admin/backup-requests.ts";
import type { BackupConfig, NodeConfig } from "../../contract/config/config-schema.ts";
import type { Scheduled } from "../../contract/config/time-zone.ts";
import type { BackupPolicy } from "../../contract/documents/settings-document.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { LastingWarnings } from "../../platform/lifecycle/lasting-warnings.ts";
import type { NodeState, Report } from "../../platform/lifecycle/node-state.ts";
import { isCausedBy } from "../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { cronOf, scheduleProblem } from "../../platform/scheduling/schedule.ts";
import { type ScheduledTask, Scheduler, WALL_CLOCK } from "../../platform/scheduling/scheduler.ts";
import type { BackupParts } from "./back-up.ts";
import { bucketMessage } from "./backup-messages.ts";
import type { BackupsWithFiles } from "./backups-with-files.ts";
import { BucketState } from "./bucket-state.ts";
import type { ExpiryStep } from "./expiry-guard.ts";
import type { BucketFindings, Inspected } from "./inspect-bucket.ts";
import { namesFiles } from "./journal-lines.ts";
import { keptUntil } from "./kept-until.ts";
import type { Survey } from "./lists/survey.ts";
import type { BackupMetrics } from "./metrics.ts";
import { type Ending, parseReport, type RequestSource, reportedMessage } from "./requests.ts";
import type { RestoreParts } from "./restore.ts";
import { readRestoredBackup } from "./restored-backup.ts";
import type { RestrictionBackup } from "./restriction-backup.ts";

export interface BackupsParts {
  readonly config: NodeConfig;
  readonly stored: ArchiveServices["stored"];
  readonly collectionList: Pick<ArchiveServices["collectionList"], "declared">;
  readonly history: Pick<ArchiveServices["history"], "erasedElsewhere">;
  readonly lastingWarnings: Pick<LastingWarnings, "dismiss">;
  readonly secrets: SecretStore;
  readonly survey: Survey;
  readonly journalFixity: Pick<ArchiveServices["journalFixity"], "requireIntact" | "onIntact">;
  readonly nodeId: () => string;
  /** The node id of the archive, and its former ones. */
  readonly ownIds: () => readonly string[];
  /** Called only if backups are configured, so that other nodes do not appear to be missing one. */
  readonly metrics: () => BackupMetrics;
  readonly requests: RequestSource;
  /** Under the operator, in place of the members of `config.backup`. */
  readonly policy?:
    | { readonly current: () => BackupPolicy; readonly onChange: (listener: () => void) => void }
    | undefined;
  /** No backup is deleted while a restore, recovery or drill may read it. */
  readonly unlessRead: ExpiryStep;
  /** Applies the restrictions that were added to the newest backup. @returns false while a lost volume is still empty */
  readonly recoverRestrictions: (signal: AbortSignal) => Promise<boolean>;
  /** Is awaited after each complete backup. It does not throw. */
  readonly onBackedUp?: ((signal: AbortSignal) => Promise<void>) | undefined;
  readonly state: NodeState;
  readonly logger: Logger;
}

export interface Backups extends Component {
  /** `undefined` when no backup is configured. */
  readonly status: () => AdminBackup | undefined;
  /** On-demand backups; `undefined` if no backup is configured. */
  readonly onDemand: BackupsOnDemand | undefined;
  /** Resolves when the backup that is running, if any, has ended. */
  readonly idle: () => Promise<void>;
  /** Compares the archive with its backups again. */
  readonly checkAgain: () => void;
  /** Makes a backup if another member has made one since the start. That one may be the newest, and lack files of this primary. */
  readonly supersedeForeign: () => void;
}

export interface BackupsOnDemand {
  /**
   * Starts a backup, or queues one after the running one.
   *
   * @param supersede - names of backups to supersede even if the archive does not continue them
   * @returns the number of ended backups once it has ended
   */
  readonly begin: (supersede: readonly string[]) => number;
  /** Ends the running backup, which counts as failed. Resolves when its result is recorded. */
  readonly cancel: () => Promise<Ending>;
  /** The number of backups that have ended since the node started, the result of the last, and the running one. */
  readonly progress: () => {
    readonly ended: number;
    readonly last: AdminBackup;
    readonly running: { readonly begun: string; readonly sentBytes: number } | undefined;
  };
  readonly withFiles: (hashes: readonly string[], signal: AbortSignal) => Promise<BackupsWithFiles>;
  /** See `keptUntil`. */
  readonly keptUntil: () => string;
  /** The backups of all archives in the bucket, newest first. */
  readonly list: (signal: AbortSignal) => Promise<readonly ListedBackup[]>;
}

/** Retry delay after a failure, so that a fix takes effect soon. */
const RETRY_MS = 3_600_000;
const SETTINGS_POLL_MS = 5_000;
const RESTRICTIONS_POLL_MS = 2_000;

/**
 * Schedules backups after `last`. Without a valid cron expression, one is made now and then daily. One is also due
 * immediately if the last is dated in the future, because its real age is then unknown.
 */
export function scheduleBackups(
  when: Scheduled,
  last: AdminBackup,
  task: Pick<ScheduledTask, "run" | "onError">,
  clock = WALL_CLOCK,
): Scheduler {
  const lastRunMs = last.begun === undefined ? undefined : Date.parse(last.begun);
  const scheduler = new Scheduler({ ...task, schedule: { ...cronOf(when), intervalMs: DAY_MS }, lastRunMs }, clock);
  const isDaily = when.schedule === undefined || scheduleProblem(when) !== undefined;
  if (lastRunMs === undefined ? isDaily : lastRunMs > clock.nowMs()) scheduler.runNow();
  else if (lastRunMs !== undefined && needsRetry(last)) scheduler.runBy(lastRunMs + RETRY_MS);
  return scheduler;
}

const needsRetry = ({ result, isCancelled }: AdminBackup): boolean => result === "Failed" && !isCancelled;

export function createBackups(parts: BackupsParts): Backups {
  const { backup: place } = parts.config;
  if (place !== undefined) return new ScheduledBackups(parts, place);
  const nothing = async () => undefined;
  const absent = {
    status: () => undefined,
    onDemand: undefined,
    checkAgain: () => undefined,
    supersedeForeign: () => undefined,
  };
  return { name: "backups", ...absent, idle: nothing, start: nothing, stop: nothing };
}

interface Run {
  readonly progress: { readonly begun: string; sentBytes: number };
  readonly cancel: AbortController;
  readonly recorded: Promise<Outcome>;
}

class ScheduledBackups implements Backups {
  readonly name = "backups";
  readonly #parts: BackupsParts;
  readonly #configured: BackupConfig;
  readonly #metrics: BackupMetrics;
  readonly #bucket = new BucketState(() => this.#publish());
  /** A backup and a check of the bucket do not run together. */
  readonly #lock = new Semaphore();
  readonly #checks = new Scheduler({
    schedule: { intervalMs: SETTINGS_POLL_MS },
    countsFromEnd: true,
    run: (signal) => this.#check(signal),
    onError: (error) => {
      this.#parts.logger.error({ err: error }, "could not check the backups in the bucket");
      return undefined;
    },
  });
  /** Runs beside the backups, which can take hours. */
  readonly #restrictionUpdates = new Scheduler({
    schedule: { intervalMs: RESTRICTIONS_POLL_MS },
    countsFromEnd: true,
    run: (signal) => this.#backUpRestrictions(signal),
    onError: (error) => {
      // A share that has gone is reported as such. Checking a folder costs little.
      if (this.#isFolder && this.#restrictionsProblem === undefined) this.#bucket.expire();
      this.#restrictionsProblem = `recent restrictions may be missing from the backup or the archive: ${reportedMessage(error)}`;
      return undefined;
    },
  });
  readonly #noteUnusable: Report;
  readonly #noteUncontinued: Report;
  #restrictions: RestrictionBackup | undefined;
  #restrictionsProblem: string | undefined;
  #restored: RestoredBackup | undefined;
  #backups: Scheduler | undefined;
  #last: AdminBackup = {};
  #ended = 0;
  #running: Run | undefined;
  /** Aborted when a backup starts. */
  #checking: AbortController | undefined;
  /** From the command line, for the next backup. */
  #supersede: readonly string[] = [];
  /** Names of the backups that existed at the first look into the bucket, and of those that this process has made. */
  #known: Set<string> | undefined;
  #looksForForeign = false;

  constructor(parts: BackupsParts, place: BackupConfig) {
    this.#parts = parts;
    this.#configured = place;
    this.#metrics = parts.metrics();
    this.#noteUnusable = parts.state.reporter("backup-bucket-unusable");
    this.#noteUncontinued = parts.state.reporter("backup-uncontinued");
    // The problem of an unusable destination says that restrictions do not reach it.
    parts.state.check("backup-lacks-restrictions", () =>
      this.#bucket.report.problem === undefined ? this.#restrictionsProblem : undefined,
    );
  }

  readonly status = (): AdminBackup => ({ ...this.#last, ...this.#bucket.report });
  readonly idle = async (): Promise<void> => void (await this.#running?.recorded);
  readonly checkAgain = (): void => {
    this.#bucket.expire();
    this.#followNewestBackup();
  };

  readonly supersedeForeign = (): void => {
    this.#looksForForeign = true;
    this.checkAgain();
  };

  readonly onDemand: BackupsOnDemand = {
    begin: (supersede) => {
      this.#supersede = [...this.#supersede, ...supersede];
      this.#backups?.runNow();
      return this.#ended + (this.#running === undefined ? 1 : 2);
    },
    cancel: async () => {
      this.#running?.cancel.abort(new DOMException("the backup was cancelled", "AbortError"));
      const outcome = await this.#running?.recorded;
      if (outcome?.result === "Failed") return outcome.isCancelled ? "cancelled" : "failed";
      return outcome === undefined ? "idle" : "completed";
    },
    keptUntil: () => keptUntil(this.#place, this.status(), { nodeId: this.#parts.nodeId(), nowMs: Date.now() }),
    progress: () => ({ ended: this.#ended, last: this.status(), running: this.#running?.progress }),
    withFiles: async (hashes, signal) =>
      (await import("./backups-with-files.ts")).backupsWithFiles(this.#inspected, hashes, signal),
    list: async (signal) => (await import("./inspect-bucket.ts")).listBackups(this.#inspected, signal),
  };

  async start(): Promise<void> {
    const { state, requests, policy } = this.#parts;
    state.check("configuration-not-applied", () => {
      const problem = scheduleProblem(this.#place);
      return problem && `backup: ${problem}; until then a backup is made once a day`;
    });
    this.#last = parseReport(AdminBackupSchema, await readIfExists(this.#file)) ?? {};
    this.#restored = await readRestoredBackup(this.#parts.config.dataDir);
    this.#backups = scheduleBackups(this.#place, this.#last, {
      run: (signal) => this.#run(signal),
      onError: (error) => {
        this.#parts.logger.error({ err: error }, "the backup failed; will retry within an hour");
        return RETRY_MS;
      },
    });
    let when = cronOf(this.#place);
    policy?.onChange(() => {
      if (this.#place.schedule === when.cron && this.#place.timeZone === when.timeZone) return;
      when = cronOf(this.#place);
      this.#backups?.reschedule({ ...when, intervalMs: DAY_MS });
      if (needsRetry(this.#last)) this.#backups?.runBy(Date.now() + RETRY_MS);
    });
    const wakeForRequest = (): void => {
      if (this.#isNew(requests.current()?.backup)) this.#backups?.runNow();
    };
    this.#parts.journalFixity.onIntact(() => {
      // Restrictions in damaged lines were skipped.
      this.#followNewestBackup();
      this.checkAgain();
      if (needsRetry(this.#last) && this.#running === undefined) this.#backups?.runNow();
    });
    // The journal may have been repaired while the node was stopped.
    if (needsRetry(this.#last) && isAboutJournalDamage(this.#last.message)) this.#backups.runNow();
    requests.onChange(wakeForRequest);
    wakeForRequest();
    this.#publish();
    this.#backups.start();
    this.#checks.runNow();
    this.#checks.start();
    this.#restrictionUpdates.start();
  }

  async stop(): Promise<void> {
    const reason = new DOMException("the node is stopping", "AbortError");
    await Promise.all([this.#backups?.stop(reason), this.#checks.stop(reason), this.#restrictionUpdates.stop(reason)]);
  }

  get #place(): BackupConfig {
    return { ...this.#configured, ...this.#parts.policy?.current() };
  }

  get #isFolder(): boolean {
    return typeof this.#place.destination === "object";
  }

  get #file(): string {
    return dataFiles(this.#parts.config.dataDir).backup;
  }

  get #inspected(): Inspected {
    const { config, nodeId } = this.#parts;
    const own = { nodeId: nodeId(), name: config.name, namespace: config.namespace };
    return {
      place: this.#place,
      fence: this.#parts.state.fence,
      own,
      ownIds: this.#parts.ownIds(),
      restored: this.#restored,
      journal: dataFiles(config.dataDir).journal,
    };
  }

  #isNew(request: string | undefined): boolean {
    return request !== undefined && request !== this.#last.requested?.request;
  }

  /** After a failure, the retry supersedes them. */
  get #hasBackupsToSupersede(): boolean {
    const { result, uncontinued = [], missingKey } = this.status();
    const names = this.#parts.requests.current()?.supersede ?? [];
    return result !== "Failed" && [...uncontinued, missingKey].some((one) => one && names.includes(one.backup));
  }

  #publish(): void {
    const { available } = this.#bucket.report;
    if (available !== undefined) this.#known ??= new Set(available);
    const { result, message, lastSuccess, problem } = this.status();
    const finding = bucketMessage(this.status());
    this.#noteUnusable(problem === undefined ? undefined : finding);
    this.#noteUncontinued(problem === undefined ? finding : undefined);
    this.#metrics.ended(
      result === "Succeeded" && message === undefined && finding === undefined,
      lastSuccess === undefined ? undefined : Date.parse(lastSuccess),
    );
  }

  /** @returns 0 after a check, because another may have become due meanwhile */
  async #check(signal: AbortSignal): Promise<number | undefined> {
    using turn = this.#lock.tryAcquire();
    if (turn === undefined) return undefined;
    if (this.#hasBackupsToSupersede) {
      this.#backups?.runNow();
      return undefined;
    }
    this.#checking = new AbortController();
    const interrupted = anySignal([signal, this.#checking.signal]);
    const wasRejected = this.#bucket.report.check === "Rejected";
    const looksForForeign = this.#looksForForeign;
    if (!(await this.#bucket.checkIfDue(this.#inspected, interrupted))) return undefined;
    if (looksForForeign && !interrupted.aborted) this.#backUpAfterForeign();
    const isShareBack = this.#isFolder && wasRejected && this.#bucket.report.check === undefined;
    if (isShareBack && needsRetry(this.#last)) this.#backups?.runNow();
    return 0;
  }

  #backUpAfterForeign(): void {
    const { check, available = [] } = this.#bucket.report;
    if (check !== undefined) return;
    this.#looksForForeign = false;
    if (available.some((name) => this.#known?.has(name) === false)) this.#backups?.runNow();
    this.#known = new Set(available);
  }

  async #backUpRestrictions(signal: AbortSignal): Promise<undefined> {
    // The check of the bucket reports wrong settings, and finds out when they are corrected.
    if (this.#bucket.report.check === "Rejected") return;
    if (!(await this.#parts.recoverRestrictions(signal))) return;
    const { RestrictionBackup } = await import("./restriction-backup.ts");
    const { journal, place, own } = this.#inspected;
    this.#restrictions ??= new RestrictionBackup(
      {
        journal,
        own,
        destination: place.destination,
        ownIds: this.#parts.ownIds,
      },
      this.#parts.state.fence,
    );
    const restrictions = this.#restrictions;
    if (!(await restrictions.update(signal))) this.#followNewestBackup();
    else if (this.#restored !== undefined && (await restrictions.lacksBackupSince(this.#restored.time)))
      this.#needFirstBackup();
    else this.#restrictionsProblem = undefined;
  }

  /** For an archive that was restored under another name, or from another bucket. */
  #needFirstBackup(): void {
    this.#restrictionsProblem =
      "restrictions made since the restore are not backed up until this archive's first backup is complete";
    if (this.#running === undefined && this.#ended === 0) this.#backups?.runNow();
  }

  readonly #followNewestBackup = (): void => {
    this.#restrictions = undefined;
    this.#restrictionUpdates.runNow();
  };

  async #attempt(run: Parameters<typeof attempt>[1], signal: AbortSignal): Promise<Outcome> {
    this.#checking?.abort();
    using _turn = await this.#lock.acquire();
    const outcome = await attempt(this.#parts, run, signal);
    if (outcome.name !== undefined) this.#known?.add(outcome.name);
    if (outcome.result === "Succeeded") await this.#parts.onBackedUp?.(signal);
    return outcome;
  }

  /** @returns the delay before a retry */
  async #run(signal: AbortSignal): Promise<number | undefined> {
    const { requests } = this.#parts;
    const begun = wholeSeconds(new Date());
    const request = openRequest(requests, this.#last);
    if (request !== undefined && this.#isNew(request)) {
      this.#last = { ...this.#last, requested: { request, state: "Running" } };
    }
    const supersede = [...this.#supersede, ...(requests.current()?.supersede ?? [])];
    this.#supersede = [];
    const progress = { begun, sentBytes: 0 };
    const sent = (bytes: number): void => {
      progress.sentBytes += bytes;
      this.#metrics.sent(bytes);
    };
    const onFindings = (findings: BucketFindings) => this.#bucket.record(findings);
    const cancel = new AbortController();
    const run = { ...this.#inspected, at: begun, supersede, sent, onFindings, onComplete: this.#followNewestBackup };
    const recorded = this.#attempt(run, anySignal([signal, cancel.signal])).then(async (outcome) => {
      this.#running = undefined;
      // A backup that the stop of the node has interrupted is still due at the next start.
      if (!signal.aborted || cancel.signal.aborted)
        await this.#record(reportAfter(this.#last, { begun, request }, outcome));
      return outcome;
    });
    this.#running = { progress, cancel, recorded };
    return needsRetry(await recorded) ? RETRY_MS : undefined;
  }

  async #record(last: AdminBackup): Promise<void> {
    this.#last = last;
    if (last.result === "Failed") {
      // The key may have been revoked since the last check, and the bucket may have stored the backup all the same.
      this.#bucket.expire();
      this.#followNewestBackup();
    }
    this.#ended += 1;
    this.#publish();
    const { available } = this.status();
    await writeDurably(this.#file, JSON.stringify({ ...this.#last, available })).catch((error: unknown) =>
      this.#parts.logger.warn({ err: error }, "could not save the result of the backup; it is lost at the next start"),
    );
    this.#checks.runNow();
  }
}

/** The request that the next backup fulfils. After a failure that is the retry. */
function openRequest(requests: RequestSource, { requested }: AdminBackup): string | undefined {
  const request = requests.current()?.backup;
  return requested?.state === "Succeeded" && requested.request === request ? undefined : request;
}

interface Outcome extends Pick<AdminBackup, "message" | "leftAtSources" | "isCancelled"> {
  readonly result: "Succeeded" | "Failed";
  /** Name of the backup that was made. */
  readonly name?: string;
}

function reportAfter(
  { message: _former, leftAtSources: _left, isCancelled: _cancelled, ...before }: AdminBackup,
  { begun, request }: { readonly begun: string; readonly request: string | undefined },
  { name, ...outcome }: Outcome,
): AdminBackup {
  const made = name === undefined ? {} : { backup: name };
  return {
    ...before,
    begun,
    ...outcome,
    ...(outcome.result === "Succeeded" ? { lastSuccess: begun } : {}),
    ...(request === undefined ? {} : { requested: { request, state: outcome.result, ...made } }),
  };
}

async function attempt(
  parts: BackupsParts,
  run: Omit<BackupParts, "collections" | "stored" | "secrets" | "survey" | "expire" | "onLossAccepted">,
  signal: AbortSignal,
): Promise<Outcome> {
  const { collectionList, stored, secrets, survey, logger, unlessRead, recoverRestrictions, journalFixity } = parts;
  try {
    await journalFixity.requireIntact(signal);
    await recoverRestrictions(signal);
    // Loaded lazily: most nodes have no backups, and the S3 client takes memory and time to load.
    const { backUp } = await import("./back-up.ts");
    const expire: ExpiryStep = async (deletion) => secrets.damage === undefined && unlessRead(deletion);
    const collections = collectionList.declared();
    const { name, damaged, leftAtSources, listsProblem } = await backUp(
      {
        ...run,
        collections,
        stored,
        secrets,
        survey,
        expire,
        onLossAccepted: () => parts.lastingWarnings.dismiss("volume-lost"),
        erasedElsewhere: await parts.history.erasedElsewhere(signal),
      },
      signal,
    );
    const made = { result: "Succeeded", name, ...(leftAtSources > 0 && { leftAtSources }) } as const;
    logger.info({ damaged: damaged.length, leftAtSources }, "the archive is backed up");
    if (damaged.length === 0 && leftAtSources > 0 && run.place.includeInPlace === true)
      return {
        ...made,
        message: `${leftAtSources} files are not in the backup, because their source could not be read`,
      };
    if (damaged.length === 0) return { ...made, ...(listsProblem && { message: listsProblem }) };
    const message = `${damaged.length} files of the archive are damaged or missing and not in the backup, such as ${damaged[0]}: upload them again, or copy them from a peer`;
    return { ...made, message };
  } catch (error) {
    if (isCausedBy(signal, error))
      return { result: "Failed", message: reportedMessage(signal.reason), isCancelled: true };
    logger.error({ err: error }, "the backup failed; will retry within an hour");
    return { result: "Failed", message: reportedMessage(error) };
  }
}

/** A node that ran without files leaves a journal that lists none, and an index that has applied none. */
async function hadFiles(dataDir: string): Promise<boolean> {
  const { journal, catalog } = dataFiles(dataDir);
  if (existsSync(journal) && statSync(journal).size > 0) return namesFiles(createReadStream(journal));
  if (!existsSync(catalog)) return false;
  using database = openForReading(catalog);
  return journalBytes(database) > 0;
}

/** Starts before the archive, which must not start empty if there is a backup to restore. */
export function createRestore({ config, ...parts }: Omit<RestoreParts, "from">): Component {
  const { restoreFrom: from } = config;
  return {
    name: "restore",
    start: async (signal) => {
      if (from === undefined || (await hadFiles(config.dataDir))) return;
      const { restore } = await import("./restore.ts");
      await restore({ ...parts, config, from }, signal);
    },
    stop: async () => undefined,
  };
}
