/** The life cycle of a crawl: how its definition, its schedule, commands and its progress change its record. Pure. */
import type { Entry } from "../../../archive/settings/settings.ts";
import { isCutShort, type RetryKind } from "../../../model/crawls/crawl-requests.ts";
import { cronOf, nextRunMs } from "../../../platform/scheduling/schedule.ts";
import type { CrawlCommand, CrawlSettings, CrawlStatus, RetryCommand } from "../crawl-service.ts";
import { CrawlError } from "../errors.ts";
import { firstSeedUrls } from "../frontier/seed-list.ts";
import { type CrawlProgress, hasEnded, type Retry } from "../run/crawl-calls.ts";
import { type RunSummary, runSummaryOf } from "./run-summary.ts";

/** What the archive knows of a crawl besides its definition. */
export interface CrawlRecord {
  readonly createdMs: number;
  /** Counts its runs. 0: it has had none, or one that a version without records began. */
  readonly round: number;
  /** Identifies the definition with which that run began. */
  readonly runKey?: string | undefined;
  /** No run is in progress or requested. */
  readonly isOver: boolean;
  readonly isPaused: boolean;
  /** Its definition has `suspend`. */
  readonly isSuspended?: boolean | undefined;
  /** A stop of the current run was requested. */
  readonly isStopped: boolean;
  /** The current run does not refer to earlier ones, which is the default when a user requests it. */
  readonly isFull?: boolean;
  /** The trial to which the current or last run belongs. `isKept`: the crawl has been released from it. */
  readonly trial?: { readonly id: string; readonly isKept?: boolean } | undefined;
  /** See `CrawlDefinition`. */
  readonly encoding?: string | undefined;
  /** Set while the crawl is held: see `crawl-trials.ts`. */
  readonly hold?: CrawlStatus["hold"];
  /** When the schedule starts the next run. */
  readonly nextMs?: number | undefined;
  /** The schedule and the time from which `nextMs` was computed. */
  readonly schedule?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly plannedMs?: number;
  /** The volume was searched for a run that has no record. */
  readonly isAdopted?: boolean;
  /** For a Crawl object: UID of the ArchiveNode under which it was last defined. */
  readonly archiveUid?: string | undefined;
  /** Progress of the current or last run. */
  readonly progress?: CrawlProgress | undefined;
  /** The last retry of that run, and whether this or an earlier one needs a browser. */
  readonly retry?: (Retry & { readonly usesBrowser: boolean }) | undefined;
  /** The run before that one. */
  readonly previousRun?: RunSummary | undefined;
}

export function newRecord(nowMs: number): CrawlRecord {
  return { createdMs: nowMs, round: 0, isOver: true, isPaused: false, isStopped: false, encoding: "" };
}

/** The record of a run that is only on the volume. Released versions kept none for configured crawls. */
export function recordOfStoredRun(
  progress: CrawlProgress,
  { schedule, timeZone, runKey }: Pick<CrawlRecord, "schedule" | "timeZone" | "runKey">,
  nowMs: number,
): CrawlRecord {
  const record = planned({ ...newRecord(nowMs), schedule, timeZone }, progress.begunMs);
  return progress.state === "waiting" ? record : { ...record, runKey, progress, isOver: hasEnded(progress.state) };
}

function planned(record: CrawlRecord, plannedMs: number): CrawlRecord {
  return { ...record, plannedMs, nextMs: nextRunMs(cronOf(record), plannedMs) };
}

export function withNewRun(record: CrawlRecord, runKey: string | undefined, nowMs: number): CrawlRecord {
  const run = { round: record.round + 1, runKey, isFull: false, isOver: false, isStopped: false, progress: undefined };
  const previousRun = record.progress === undefined ? record.previousRun : runSummaryOf(record.round, record.progress);
  return planned({ ...record, ...run, retry: undefined, trial: undefined, previousRun }, nowMs);
}

/** The last run that has ended, also while the next one runs. */
export function lastRunOf({ isOver, round, progress, previousRun }: CrawlRecord): RunSummary | undefined {
  return isOver && progress !== undefined ? runSummaryOf(round, progress) : previousRun;
}

/** By a user, or by its definition. */
export const isHalted = ({ isPaused, isSuspended }: CrawlRecord): boolean => isPaused || isSuspended === true;

export const isRunning = ({ progress }: CrawlRecord): boolean => progress?.state === "running";

/** This node has nothing to fetch, although peers may still work on a shared crawl. */
export const isIdle = ({ isOver, progress }: CrawlRecord): boolean => isOver || progress?.state === "elsewhere";

/** When the schedule starts the next run; infinite while it cannot. */
export function dueMs(record: CrawlRecord): number {
  return (isIdle(record) && !isHalted(record) ? record.nextMs : undefined) ?? Number.POSITIVE_INFINITY;
}

/**
 * Starts the run that the definition or the schedule calls for. A changed definition replaces a run in progress, and
 * repeats an ended one unless a schedule will.
 *
 * @returns `before` itself if nothing changes
 */
export function withDefinition(
  before: CrawlRecord,
  { schedule, timeZone, runKey, isSuspended }: Pick<CrawlRecord, "schedule" | "timeZone" | "runKey" | "isSuspended">,
  nowMs: number,
): CrawlRecord {
  const record = (isSuspended === true) === (before.isSuspended === true) ? before : { ...before, isSuspended };
  // The next run may have been planned by a clock that was ahead.
  const isPlanned = schedule === record.schedule && timeZone === record.timeZone && (record.plannedMs ?? 0) <= nowMs;
  const isPaused = record.isPaused && (!record.isOver || schedule !== undefined);
  const current = isPlanned ? record : planned({ ...record, schedule, timeZone, isPaused }, nowMs);
  if (runKey === undefined) return current;
  const isOutdated = runKey !== current.runKey && (schedule === undefined || !isIdle(current));
  return isOutdated || dueMs(current) <= nowMs ? withNewRun(current, runKey, nowMs) : current;
}

/** Scheduled times that pass during a run are skipped. A shared crawl reopens when a peer loses its sites. */
export function withProgress(record: CrawlRecord, progress: CrawlProgress, nowMs: number): CrawlRecord {
  const isOver = hasEnded(progress.state);
  if (!isOver || record.isOver) return { ...record, progress, isOver };
  const isPaused = record.isPaused && record.schedule !== undefined;
  return planned({ ...record, progress, isOver, isStopped: false, isPaused }, nowMs);
}

const refused = (reason: string) => new CrawlError("CHANGE_REFUSED", { reason });

/** @throws {CrawlError} `CHANGE_REFUSED` */
export function withCommand(
  record: CrawlRecord,
  command: CrawlCommand | RetryCommand | "repeat-changes",
  runKey: string | undefined,
  nowMs: number,
): CrawlRecord {
  if (record.isSuspended === true && command !== "pause" && command !== "stop") {
    throw refused("the crawl is suspended: remove suspend from its definition");
  }
  switch (command) {
    case "pause":
      if (record.isOver && record.schedule === undefined) throw refused("the crawl has already ended");
      return { ...record, isPaused: true };
    case "resume":
      return planned({ ...record, isPaused: false }, nowMs);
    case "stop":
      return record.isOver ? record : { ...record, isStopped: true };
    case "repeat":
    case "repeat-changes":
      if (!isIdle(record)) throw refused("the crawl has not ended yet");
      return { ...withNewRun(record, runKey, nowMs), isFull: command === "repeat", isPaused: false };
    case "retry":
      return withRetry(record, "failures", runKey);
    case "retry-in-browser":
      return withRetry(record, "browser", runKey);
    case "continue":
      return withRetry(record, "cut-short", runKey);
  }
}

function withRetry(record: CrawlRecord, kind: RetryKind, runKey: string | undefined): CrawlRecord {
  if (!record.isOver)
    throw refused(`the crawl is ${isHalted(record) ? "paused" : "still running"}: try again when it has ended`);
  if (record.progress === undefined) throw refused("the crawl has no run that has ended");
  if (runKey !== record.runKey) throw refused("the crawl was changed after its last run: run it again");
  if (kind === "cut-short" && !isCutShort(record.progress)) throw refused("nothing was cut short in the last run");
  const { endedMs: _ended, ...progress } = record.progress;
  const usesBrowser = kind === "browser" || record.retry?.usesBrowser === true;
  const retry = { number: Math.max(record.retry?.number ?? 0, progress.retries ?? 0) + 1, kind, usesBrowser };
  return { ...record, retry, progress: { ...progress, state: "waiting" }, isOver: false, isPaused: false };
}

export function statusOf({ value, owner }: Entry<CrawlSettings>, record: CrawlRecord): Omit<CrawlStatus, "isCurrent"> {
  const { credentials: _credentials, ...settings } = {
    ...(record.encoding && { encoding: record.encoding }),
    ...value,
  };
  const { progress, isOver, round } = record;
  const { name: _name, round: _round, retries: _retries, sites: _sites, ...figures } = progress ?? NOT_STARTED;
  const { seedDate, seedUrl, ...counts } = figures;
  const isPaused = isHalted(record);
  const lastRun = lastRunOf(record);
  const isSuspended = isPaused && !isOver && counts.state !== "running";
  const nextMs = dueMs(record);
  return {
    ...counts,
    id: settings.name,
    owner,
    seed: seedUrl ?? firstSeedUrls(settings)[0] ?? "",
    collection: settings.collection,
    settings,
    state: isSuspended ? "paused" : counts.state === "paused" ? "waiting" : counts.state,
    isOver,
    isPaused,
    round,
    ...(lastRun && { lastRun }),
    ...(record.trial && { trialId: record.trial.id }),
    ...(record.hold && { hold: record.hold }),
    ...(Number.isFinite(nextMs) ? { nextMs } : {}),
    ...(seedDate === undefined ? {} : { timestamp: seedDate.replace(/\D/g, "").slice(0, 14) }),
  };
}

const NOT_STARTED: Omit<CrawlProgress, "begunMs" | "report"> = {
  name: "",
  state: "waiting",
  pages: 0,
  bytes: 0,
  excluded: 0,
  failed: 0,
};
