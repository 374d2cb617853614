/**
 * Copies the primary's progress files to the same paths on a read replica. They record background work, such as which files of
 * a source were imported, so a promoted replica continues that work as a restarted primary would. A copy is put in place only
 * when the replica's journal has caught up with what the primary's was after the download. So the progress may be older than
 * the journal, which repeats some work, but never newer, which would skip files that the replica does not have.
 */
import { randomUUID } from "node:crypto";
import { createWriteStream, existsSync } from "node:fs";
import { mkdir, rename, rm, utimes } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import {
  MEMBER_PATHS,
  type MemberCredentials,
  type ProgressFile,
  type ProgressList,
} from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { writeDurably } from "../../../platform/files/durable-file.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import type { MemberConnection } from "../../../platform/outgoing/member-connection.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import type { FileState } from "../../../platform/state/define-state.ts";
import type { JournalService } from "../../archive.ts";
import { type JournalPosition, journalPosition } from "../../catalog/journal-page.ts";
import type { BlobStore } from "../../storage/blob-store.ts";
import { enableWal } from "../../storage/database.ts";
import { isDatabase, isPartOf, PROGRESS, progressFiles, removeProgress } from "./progress-files.ts";

interface Parts {
  readonly dataDir: string;
  readonly connection: Pick<MemberConnection, "request">;
  readonly credentials: MemberCredentials;
  readonly journal: Pick<JournalService, "place">;
  readonly blobs: Pick<BlobStore, "checkRoom">;
  /** Whether the replica lacks some archive files that its journal lists. */
  readonly lacksFiles: () => boolean;
  readonly logger: Pick<Logger, "debug" | "warn">;
}

const ROUND_MS = 5_000;
const HURRIED = { roundMs: 200, forMs: 30_000 } as const;
const JOURNAL_POLL_MS = 250;
/**
 * How long to wait before a progress file or folder is copied again: 4 s for each megabyte that had changed, plus 4 s for each
 * 200 files in the folder, and at most an hour. The wait limits the load, because a changed file is always copied whole.
 */
const REST = { msPerByte: 0.004, msPerFile: 20, longestMs: 3_600_000 } as const;

export class ProgressFollower implements Component {
  readonly name = "progress of the primary";
  readonly #parts: Parts;
  readonly #drafts: string;
  /** When each progress file or folder may be copied from the primary again, as a time of `performance.now()`. */
  readonly #restsUntilMs = new Map<FileState, number>();
  #hurriesUntilMs = 0;
  /** For each progress file or folder, how many attempts in a row to copy it from the primary have failed. */
  readonly #failures = new Map<FileState, number>();
  readonly #rounds = new Scheduler({
    schedule: {},
    run: (signal) => this.#round(signal).then(() => this.#pauseMs),
    // Logged only for debugging, because the code that copies the journal already reports an unreachable primary.
    onError: (err) => {
      this.#parts.logger.debug({ err }, "cannot list the progress of the primary");
      return this.#pauseMs;
    },
  });

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#drafts = dataFiles(parts.dataDir).progressDrafts;
  }

  async start(): Promise<void> {
    this.#rounds.runNow();
    this.#rounds.start();
  }

  stop(): Promise<void> {
    return this.#rounds.stop();
  }

  /**
   * Checks the primary's progress files much more often for the next 30 seconds. Call this when the primary gives up its role,
   * to get its last changes. The promotion does not wait for these copies.
   */
  hurry(): void {
    this.#hurriesUntilMs = performance.now() + HURRIED.forMs;
    this.#rounds.runNow();
  }

  get #pauseMs(): number {
    return performance.now() < this.#hurriesUntilMs ? HURRIED.roundMs : ROUND_MS;
  }

  #mayCopy({ impliesFiles }: FileState): boolean {
    return impliesFiles !== true || !this.#parts.lacksFiles();
  }

  async #round(signal: AbortSignal): Promise<void> {
    const due = PROGRESS.filter((one) => this.#mayCopy(one) && (this.#restsUntilMs.get(one) ?? 0) <= performance.now());
    const { entries } = await this.#list(due, signal);
    for (const entry of due) {
      const files = entries[entry.file];
      if (files === undefined) continue;
      try {
        await this.#copy(entry, files, signal);
        this.#failures.delete(entry);
      } catch (err) {
        signal.throwIfAborted();
        const failures = (this.#failures.get(entry) ?? 0) + 1;
        this.#failures.set(entry, failures);
        // Only the second failure in a row is logged, because one is usual when the primary stops.
        if (failures === 2)
          this.#parts.logger.warn({ err, file: entry.file }, "cannot copy the progress of the primary; will retry");
      }
    }
  }

  async #copy(entry: FileState, listed: readonly ProgressFile[], signal: AbortSignal): Promise<void> {
    const { dataDir } = this.#parts;
    const own = new Map((await progressFiles(dataDir, entry)).map(({ path, modifiedMs }) => [path, modifiedMs]));
    const isChanged = ({ path, modifiedMs }: ProgressFile) => isPartOf(entry, path) && own.get(path) !== modifiedMs;
    const changed = listed.filter(isChanged);
    const removed = new Set(own.keys());
    for (const { path } of listed) removed.delete(path);
    const changedBytes = changed.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    const restMs = Math.min(REST.longestMs, changedBytes * REST.msPerByte + listed.length * REST.msPerFile);
    if (restMs > ROUND_MS) this.#restsUntilMs.set(entry, performance.now() + restMs);
    if (changed.length === 0 && removed.size === 0) return;

    await this.#parts.blobs.checkRoom(changedBytes);
    await mkdir(this.#drafts, { recursive: true });
    const drafts = new Map<string, string>();
    const download = (file: ProgressFile): Promise<void> => {
      const draft = join(this.#drafts, randomUUID());
      drafts.set(file.path, draft);
      return this.#download(file, draft, signal);
    };
    try {
      // A source has a list of its imported files, and a database of their contents, which must cover every file in the list.
      // So the databases are downloaded last, which makes them at least as new as the lists, and are put in place first.
      for (const file of changed.filter(({ path }) => !isDatabase(path))) await download(file);
      const latest = entry.file.endsWith("/") ? (await this.#list([entry], signal)).entries[entry.file] : changed;
      for (const file of (latest ?? []).filter((one) => isDatabase(one.path) && isChanged(one))) await download(file);
      const { journal } = await this.#list([], signal);
      if ((await this.#reaches(journal, signal)) && this.#mayCopy(entry)) await this.#apply(drafts, removed, signal);
    } finally {
      for (const draft of drafts.values()) await rm(draft, { force: true });
    }
  }

  /**
   * Downloads a progress file to the temporary path `draft`, and gives it the modification time that it has on the primary.
   * Comparing the two times later tells whether the copy is current, also after a restart or a promotion.
   */
  async #download({ path, modifiedMs }: ProgressFile, draft: string, signal: AbortSignal): Promise<void> {
    const content = await this.#get(`/file?path=${encodeURIComponent(path)}`, signal);
    await pipeline(content, createWriteStream(draft, { flush: true, mode: 0o600 }), { signal });
    if (isDatabase(path)) {
      // Switch the copy to SQLite's write-ahead logging now, while nobody uses it. If this replica did that only after becoming
      // the primary, the switch would have to wait for any other replica that is copying the database.
      enableWal(draft);
    }
    await utimes(draft, new Date(modifiedMs), new Date(modifiedMs));
  }

  /**
   * Waits until this replica's journal is at least as long as the primary's was at the given position.
   *
   * @returns false if the last bytes before that position differ from the primary's, which means that the journals have
   *   diverged
   */
  async #reaches({ bytes, mark }: JournalPosition, signal: AbortSignal): Promise<boolean> {
    const { journal, dataDir } = this.#parts;
    while ((await journal.place(signal)).bytes < bytes) await background.pause(JOURNAL_POLL_MS, { signal });
    return journalPosition(dataFiles(dataDir).journal, bytes).mark === mark;
  }

  async #apply(drafts: ReadonlyMap<string, string>, removed: Iterable<string>, signal: AbortSignal): Promise<void> {
    const { dataDir } = this.#parts;
    const { progressCopied } = dataFiles(dataDir);
    if (!existsSync(progressCopied)) await writeDurably(progressCopied, "");
    for (const [path, draft] of [...drafts].reverse()) {
      signal.throwIfAborted();
      const file = join(dataDir, path);
      // If this replica was once the primary, the old database may have left a write-ahead log. Remove both, because SQLite
      // would apply that log to the new copy.
      if (isDatabase(path) && existsSync(`${file}-wal`)) await removeProgress(dataDir, path);
      await mkdir(dirname(file), { recursive: true });
      await rename(draft, file);
    }
    for (const path of removed) await removeProgress(dataDir, path);
  }

  /**
   * Asks the primary which files it has for these progress files or folders, and for the present position of its journal.
   *
   * @throws {PeerError} if the primary refuses
   */
  async #list(entries: readonly FileState[], signal: AbortSignal): Promise<ProgressList> {
    const names = encodeURIComponent(entries.map(({ file }) => file).join());
    return (await json(await this.#get(`?entries=${names}`, signal))) as ProgressList;
  }

  async #get(suffix: string, signal: AbortSignal): Promise<Readable> {
    const { connection, credentials } = this.#parts;
    const path = `${MEMBER_PATHS.progress}${suffix}`;
    const { status, body } = await connection.request({ method: "GET", path, headers: await credentials() }, signal);
    if (status === 200) return body;
    await body.dump();
    throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for GET ${path}` });
  }
}
