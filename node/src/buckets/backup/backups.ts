/** The components that run scheduled backups and that restore a backup into a new archive. */

import { createReadStream, existsSync, statSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { ArchiveServices } from "../../archive/archive.ts";
import { journalBytes } from "../../archive/catalog/journal-bytes.ts";
import { openForReading } from "../../archive/storage/database.ts";
import { type AdminBackup, AdminBackupSchema } from "../../contract/admin-api.ts";
import { LISTED_BACKUPS } from "../../contract/backup-requests.ts";
import type { BackupConfig, NodeConfig } from "../../contract/config-schema.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { nextTimeMs, scheduleProblem } from "../../platform/config/schedule.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { ListedBackup } from "./bucket-layout.ts";
import { namesFiles } from "./journal-lines.ts";
import type { BackupMetrics } from "./metrics.ts";
import { messageOf, parseReport, type RequestSource } from "./requests.ts";

export interface BackupsParts {
  readonly config: NodeConfig;
  readonly stored: ArchiveServices["stored"];
  readonly nodeId: () => string;
  /** Called only if backups are configured, so that other nodes do not appear to be missing one. */
  readonly metrics: () => BackupMetrics;
  readonly requests: RequestSource;
  /** No backup is deleted while a restore may read it. */
  readonly isRestoring: () => boolean;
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
}

export interface BackupsOnDemand {
  /** Starts a backup, or queues one after the running one. @returns the number of ended backups once it has ended */
  readonly begin: () => number;
  /** The number of backups that have ended since the node started, and the result of the last. */
  readonly progress: () => { readonly ended: number; readonly last: AdminBackup };
  /** The backups of all archives in the bucket, newest first. */
  readonly list: (signal: AbortSignal) => Promise<readonly ListedBackup[]>;
}

const DAY_MS = 24 * 3_600_000;
/** Retry delay after a failure, so that a fix takes effect soon. */
const RETRY_MS = 3_600_000;
/** The clock may be corrected while the node waits. */
const CHECK_INTERVAL_MS = 3_600_000;

/**
 * When the next backup starts, epoch milliseconds. It is due immediately if one was missed while the node was down, or
 * if the last one is dated in the future, because its real age is then unknown.
 *
 * @param at - now, and when the node started
 */
export function nextBackupMs(
  schedule: string | undefined,
  last: AdminBackup,
  { nowMs, startedMs }: { readonly nowMs: number; readonly startedMs: number },
): number {
  const isAhead = last.begun !== undefined && Date.parse(last.begun) > nowMs;
  return isAhead ? nowMs : plannedMs(schedule, last, startedMs);
}

function plannedMs(schedule: string | undefined, last: AdminBackup, startedMs: number): number {
  const begunMs = last.begun === undefined ? undefined : Date.parse(last.begun);
  if (schedule === undefined || scheduleProblem(schedule) !== undefined) {
    return begunMs === undefined ? startedMs : begunMs + (last.result === "Failed" ? RETRY_MS : DAY_MS);
  }
  const next = nextTimeMs(schedule, begunMs ?? startedMs) ?? Number.POSITIVE_INFINITY;
  return last.result === "Failed" && begunMs !== undefined ? Math.min(next, begunMs + RETRY_MS) : next;
}

export function createBackups(parts: BackupsParts): Backups {
  const { config, state, logger } = parts;
  const { backup } = config;
  const metrics = backup === undefined ? undefined : parts.metrics();
  const file = dataFiles(config.dataDir).backup;
  const lifetime = new AbortController();
  const { signal } = lifetime;
  let last: AdminBackup = {};
  let ended = 0;
  let running: Promise<unknown> | undefined;
  /** Aborted to end the pause when a backup is requested. */
  let requested = new AbortController();
  let following: Promise<void> = Promise.resolve();

  const updateMetrics = () =>
    metrics?.ended(
      last.result === "Succeeded" && last.message === undefined,
      last.lastSuccess === undefined ? undefined : Date.parse(last.lastSuccess),
    );
  const isNew = (request: string | undefined) => request !== undefined && request !== last.requested?.request;
  const wakeForRequest = (): void => {
    if (isNew(parts.requests.current()?.backup)) requested.abort();
  };
  const run = async (place: BackupConfig): Promise<void> => {
    const begun = wholeSeconds(new Date());
    requested = new AbortController();
    const request = openRequest(parts.requests, last);
    if (request !== undefined && isNew(request)) last = { ...last, requested: { request, state: "Running" } };
    const attempted = attempt({ ...parts, place, begun, sent: (bytes) => metrics?.sent(bytes) }, signal);
    running = attempted;
    const outcome = await attempted;
    running = undefined;
    if (signal.aborted) return;
    last = reportAfter(last, { begun, request }, outcome);
    ended += 1;
    updateMetrics();
    await writeDurably(file, JSON.stringify(last)).catch((error: unknown) =>
      logger.warn({ err: error }, "could not save the result of the backup; it is lost at the next start"),
    );
  };
  const follow = async (place: BackupConfig): Promise<void> => {
    let startedMs = Date.now();
    while (!signal.aborted) {
      const nowMs = Date.now();
      startedMs = Math.min(startedMs, nowMs);
      const pauseMs = nextBackupMs(place.schedule, last, { nowMs, startedMs }) - nowMs;
      if (pauseMs <= 0 || requested.signal.aborted) await run(place);
      else {
        const woken = AbortSignal.any([signal, requested.signal]);
        await delay(Math.min(pauseMs, CHECK_INTERVAL_MS), undefined, { signal: woken }).catch(() => undefined);
      }
    }
  };
  return {
    name: "backups",
    status: () => (backup === undefined ? undefined : last),
    onDemand: backup && {
      begin: () => {
        requested.abort();
        return ended + (running === undefined ? 1 : 2);
      },
      progress: () => ({ ended, last }),
      list: async (during) => (await import("./list-backups.ts")).listBackups(backup.destination, during),
    },
    idle: async () => void (await running),
    start: async () => {
      if (backup === undefined) return;
      const problem = scheduleProblem(backup.schedule);
      if (problem !== undefined) state.note()(`backup: ${problem}; until then a backup is made once a day`);
      last = parseReport(AdminBackupSchema, await readIfExists(file)) ?? {};
      parts.requests.onChange(wakeForRequest);
      wakeForRequest();
      updateMetrics();
      following = follow(backup);
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await following;
    },
  };
}

/** The request that the next backup fulfils. After a failure that is the retry. */
function openRequest(requests: RequestSource, { requested }: AdminBackup): string | undefined {
  const request = requests.current()?.backup;
  return requested?.state === "Succeeded" && requested.request === request ? undefined : request;
}

interface Outcome extends Pick<AdminBackup, "message" | "available"> {
  readonly result: "Succeeded" | "Failed";
  /** Name of the backup that was made. */
  readonly name?: string;
}

function reportAfter(
  { message: _former, ...before }: AdminBackup,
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

interface Attempt extends BackupsParts {
  readonly place: BackupConfig;
  readonly begun: string;
  readonly sent: (bytes: number) => void;
}

async function attempt(
  { config, stored, nodeId, logger, place, begun: at, sent, isRestoring }: Attempt,
  signal: AbortSignal,
): Promise<Outcome> {
  try {
    // Loaded lazily: most nodes have no backups, and the S3 client takes memory and time to load.
    const { backUp } = await import("./back-up.ts");
    const archive = { archive: nodeId(), journal: dataFiles(config.dataDir).journal, stored };
    const mayDeleteOld = () => !isRestoring();
    const { name, damaged, available } = await backUp({ ...archive, place, at, sent, mayDeleteOld }, signal);
    const made = { result: "Succeeded", name, available: available.slice(0, LISTED_BACKUPS) } as const;
    logger.info({ damaged: damaged.length }, "the archive is backed up");
    if (damaged.length === 0) return made;
    const message = `${damaged.length} files of the archive are damaged or missing and not in the backup, such as ${damaged[0]}: upload them again, or copy them from a peer`;
    return { ...made, message };
  } catch (error) {
    if (!signal.aborted) logger.error({ err: error }, "the backup failed; will retry within an hour");
    return { result: "Failed", message: messageOf(error) };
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
export function createRestore({
  config,
  nodeId,
  logger,
}: Pick<BackupsParts, "config" | "nodeId" | "logger">): Component {
  const { restoreFrom: from } = config;
  return {
    name: "restore",
    start: async (signal) => {
      if (from === undefined || (await hadFiles(config.dataDir))) return;
      const { restore } = await import("./restore.ts");
      await restore({ config, from, nodeId, logger }, signal);
    },
    stop: async () => undefined,
  };
}
