/**
 * Recovers what a primary's volume lost. At each start the primary asks the read replicas whether they have more of its
 * journal, and copies that with the files before it serves requests. If no replica responds, it serves what it has, and
 * restarts when a replica with a longer journal appears.
 */
import { rm } from "node:fs/promises";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState, Report } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import type { JournalPage, JournalPosition, JournalService } from "../archive.ts";
import { JOURNAL_START } from "../catalog/journal-page.ts";
import { isJournalDamage, StorageError } from "../storage/errors.ts";
import { estimateLines, lastLines, lineGroups } from "./line-groups.ts";
import type { MissingFiles } from "./missing-files.ts";
import type { MemberPage, Primary } from "./primary.ts";

/** A read replica, which serves the same calls as a primary. */
export type ReplicaSource = Primary & { readonly url: string; readonly close: () => Promise<void> };

export interface PrimaryRecoveryParts {
  readonly journal: Pick<JournalService, "place" | "page" | "take">;
  readonly replicas: readonly ReplicaSource[];
  /** The term of this primary. Default: 0. */
  readonly term?: number | undefined;
  readonly missing: Pick<MissingFiles, "load" | "follow" | "skip" | "take" | "watch">;
  /** Restarts the node when a replica turns out to have a longer journal. */
  readonly restart: () => void;
  /**
   * Exists while recovery is incomplete. It names the replica with the longest journal seen, and that journal's length.
   */
  readonly unfinishedFile: string;
  readonly state: NodeState;
  readonly logger: Pick<Logger, "info" | "warn">;
  readonly monotonicMs: () => number;
}

const RESPONSE_MS = 3_000;
/** How long an archive that has no files, or lost some, waits for replicas that are still starting. */
const STARTING_MS = 10_000;
const PAUSE_MS = 1_000;
/** Names of nonexistent pods are resolved too, and a process runs only a few DNS lookups at a time. */
const CONCURRENT_REQUESTS = 8;
/** Attempts per file, each starting with a different replica. After that, recovery continues without the file. */
const MAX_ATTEMPTS = 5;

const LOST =
  "this primary lacks files that a read replica has: its volume was lost or restored to an older state. It is recovering them, and serves no requests until it has finished";
const OTHER_JOURNAL =
  "this primary lacks files that a read replica has, and has stored others since it lost them. It serves no requests until that is resolved: stop both and copy the replica's data folder to the primary; or, to discard the files that only replicas have, delete their volumes";

type ReplicaState = { readonly replica: ReplicaSource; readonly isTimedOut?: boolean } & (
  | { readonly kind: "ahead"; readonly page: JournalPage }
  /** `even`: it has nothing that this primary lacks. `absent`: there is no replica of this name. */
  | { readonly kind: "even" | "other" | "absent" | "silent" | "damaged" }
);

/** The position up to which this archive recovers its journal. */
interface Goal {
  readonly url: string;
  readonly bytes: number;
}

export class PrimaryRecovery implements Component {
  readonly name = "files of the read replicas";
  readonly #parts: PrimaryRecoveryParts;
  readonly #note: Report;
  readonly #attempts = new Map<string, number>();
  #left: number | undefined;
  /** Set if a replica was found to have more, in this run or before the last restart. */
  #goal: Goal | undefined;
  /** Replicas that responded the last time. */
  #responding: readonly ReplicaSource[] = [];
  readonly #lifetime = new AbortController();
  #watching: Promise<void> = Promise.resolve();
  #checking: Promise<void> | undefined;
  #problem: string | undefined;

  constructor(parts: PrimaryRecoveryParts) {
    this.#parts = parts;
    this.#note = parts.state.reporter("primary-recovering");
  }

  /** Approximate number of files left to recover; `undefined` if none was lost. */
  get left(): number | undefined {
    return this.#left;
  }

  async start(signal: AbortSignal): Promise<void> {
    const { replicas, missing } = this.#parts;
    try {
      await missing.load();
      if (replicas.length > 0) await this.#recover(signal);
      // Files that a promoted replica never got are still missing when the other members are removed.
      else await missing.take([], signal);
    } catch (error) {
      // `stop` is not called for a component that failed to start.
      await this.#close();
      throw error;
    }
    this.#watching = this.#watch(this.#lifetime.signal);
  }

  async #recover(signal: AbortSignal): Promise<void> {
    const { unfinishedFile, missing, monotonicMs } = this.#parts;
    this.#goal = goalOf(await readIfExists(unfinishedFile));
    const untilMs = monotonicMs() + STARTING_MS;
    while (!(await this.#step(monotonicMs() >= untilMs, signal)));
    await missing.take(this.#responding, signal);
    this.#attempts.clear();
    if (this.#goal !== undefined) await rm(unfinishedFile, { force: true });
    this.#left = undefined;
    this.#reportProblem(undefined);
  }

  /** @param isLate - whether the wait for starting replicas is over. @returns whether no replica has more */
  async #step(isLate: boolean, signal: AbortSignal): Promise<boolean> {
    const place = await this.#parts.journal.place(signal);
    const found = await this.#queryAll(place, signal);
    this.#responding = found.flatMap(({ kind, replica }) => (kind === "silent" || kind === "absent" ? [] : replica));
    const best = furthest(found);
    if (best !== undefined) {
      await this.#takeFrom(best, place, signal);
      return false;
    }
    // A primary that lacks nothing must start, because the replica repairs its journal from it.
    const isIncomplete = place.bytes === 0 || place.bytes < (this.#goal?.bytes ?? 0);
    const damaged = isIncomplete ? found.find(({ kind }) => kind === "damaged") : undefined;
    const isOther = found.some(({ kind }) => kind === "other");
    const source = this.#missedSource(place);
    if (isOther) this.#reportProblem(OTHER_JOURNAL);
    else if (damaged !== undefined) this.#reportProblem(damagedMessage(damaged.replica.url));
    else if (source !== undefined) this.#reportProblem(incompleteMessage(source, this.#parts.unfinishedFile));
    // New replicas respond only once this primary serves, so the wait for them must be bounded.
    const mayLack = !isLate && (this.#goal !== undefined || place.bytes === 0);
    const isWaiting = mayLack && found.some(({ kind }) => kind === "silent");
    if (!isOther && damaged === undefined && source === undefined && !isWaiting) return true;
    await background.pause(PAUSE_MS, { signal });
    return false;
  }

  /** @returns URL of the replica that has the rest of a partial recovery, while it does not respond */
  #missedSource(place: JournalPosition): string | undefined {
    const goal = this.#goal;
    if (goal === undefined || place.bytes >= goal.bytes) return undefined;
    const isSource = ({ url }: ReplicaSource) => url === goal.url;
    // The name of a pod that is starting may not be known yet.
    return this.#parts.replicas.some(isSource) && !this.#responding.some(isSource) ? goal.url : undefined;
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await Promise.all([this.#watching, this.#checking]);
    await this.#close();
  }

  async #close(): Promise<void> {
    await Promise.all(this.#parts.replicas.map((replica) => replica.close()));
  }

  /** Runs while the archive is serving. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { missing, logger } = this.#parts;
    try {
      await missing.watch(signal);
    } catch (error) {
      if (!signal.aborted) logger.warn({ err: error }, "stopped checking for missing files until the next restart");
    }
  }

  /** Called when a member asks for a position that the journal lacks. A replica repeats that request until it is served. */
  readonly checkReplicas = (): void => {
    const { signal } = this.#lifetime;
    if (signal.aborted) return;
    this.#checking ??= this.#restartIfBehind(signal)
      .catch((error: unknown) => {
        if (!signal.aborted) this.#parts.logger.warn({ err: error }, "could not compare with the read replicas");
      })
      .finally(() => {
        this.#checking = undefined;
      });
  };

  /** Polls for a while, because a starting replica asks the primary before it opens its own listeners. */
  async #restartIfBehind(signal: AbortSignal): Promise<void> {
    const { journal, restart, logger, monotonicMs } = this.#parts;
    for (const untilMs = monotonicMs() + STARTING_MS; monotonicMs() < untilMs;) {
      const longest = furthest(await this.#queryAll(JOURNAL_START, signal));
      // Read after the replicas, which may be copying new lines. `place` would wait for running uploads.
      const own = await journal.page(JOURNAL_START, signal);
      if (longest !== undefined && own !== undefined && longest.page.end > own.end) {
        logger.warn({ replica: longest.replica.url }, "a read replica has files that this primary lacks; restarting");
        restart();
        return;
      }
      await background.pause(PAUSE_MS, { signal });
    }
  }

  async #queryAll(place: JournalPosition, signal: AbortSignal): Promise<readonly ReplicaState[]> {
    const { replicas } = this.#parts;
    const found: ReplicaState[] = [];
    for (let at = 0; at < replicas.length; at += CONCURRENT_REQUESTS) {
      const requests = replicas
        .slice(at, at + CONCURRENT_REQUESTS)
        .map((replica) => this.#query(replica, place, signal));
      const some = await Promise.all(requests);
      found.push(...some);
      // The pods of a StatefulSet are numbered without gaps.
      if (some.every(({ kind }) => kind === "absent")) break;
      // With a slow DNS, nonexistent pods time out too, and their lookups delay all other connections. Should a later
      // replica have more, its first request leads to `checkReplicas`, which asks all from the start of the journal.
      const seemsComplete = place.bytes > 0 && this.#goal === undefined;
      if (seemsComplete && some.every(({ kind, isTimedOut }) => kind === "absent" || isTimedOut === true)) break;
    }
    return found;
  }

  async #query(replica: ReplicaSource, place: JournalPosition, signal: AbortSignal): Promise<ReplicaState> {
    const within = anySignal([signal, AbortSignal.timeout(RESPONSE_MS)]);
    try {
      const page = await replica.page(place, false, within);
      if (page !== undefined)
        return page.lines.length === 0 || this.#isOfFormerPrimary(page)
          ? { kind: "even", replica }
          : { kind: "ahead", replica, page };
      // Replicas are often behind. Only a longer journal has what this one lacks.
      const whole = await replica.page(JOURNAL_START, false, within);
      return { kind: (whole?.end ?? 0) > place.bytes && !this.#isOfFormerPrimary(whole) ? "other" : "even", replica };
    } catch (error) {
      signal.throwIfAborted();
      if (isJournalDamage(error)) return { kind: "damaged", replica };
      return { kind: isNameUnknown(error) ? "absent" : "silent", replica, isTimedOut: within.aborted };
    }
  }

  /**
   * A replaced primary that has not learnt of it yet sends its changes when it rejoins. Its longer journal is no sign of a
   * loss here, and a recovery from it would never end if it fell silent again.
   */
  #isOfFormerPrimary(page: MemberPage | undefined): boolean {
    return page?.primaryTerm !== undefined && page.primaryTerm < (this.#parts.term ?? 0);
  }

  async #takeFrom(
    { replica, page }: Extract<ReplicaState, { kind: "ahead" }>,
    place: JournalPosition,
    signal: AbortSignal,
  ) {
    const { journal, missing, unfinishedFile, logger } = this.#parts;
    const { lines, end } = page;
    if (this.#goal === undefined || this.#goal.bytes < end) {
      await writeDurably(unfinishedFile, `${replica.url} ${end}\n`);
      this.#goal = { url: replica.url, bytes: end };
    }
    this.#reportProblem(LOST);
    this.#left = estimateLines(place.bytes, page);
    try {
      for (const group of lineGroups({ start: place.bytes, lines })) {
        const last = lastLines(group);
        await missing.follow(last);
        await journal.take(
          group,
          async (hash, during) => {
            const body = await this.#fetch(replica, hash, during);
            const left = last.flatMap((line) => ("size" in line && line.hash === hash ? line : []));
            // Recorded first: otherwise a crash between the two steps would lose track of what is missing.
            if (body === undefined) await missing.skip(left);
            return body;
          },
          signal,
        );
        this.#left -= group.count;
      }
    } catch (error) {
      signal.throwIfAborted();
      // A local storage error does not mean that the file is unavailable, so it is not skipped.
      if (error instanceof StorageError) this.#attempts.clear();
      logger.warn({ err: error, replica: replica.url }, "could not recover files from a read replica; will retry");
      await background.pause(PAUSE_MS, { signal });
    }
  }

  /**
   * @param source - tried first, unless it has returned wrong data. @returns `undefined` when none of the replicas has
   * the file
   */
  async #fetch(source: ReplicaSource, hash: string, signal: AbortSignal): ReturnType<Primary["file"]> {
    const replicas = [source, ...this.#responding.filter((replica) => replica !== source)];
    const tries = this.#attempts.get(hash) ?? 0;
    if (tries >= Math.max(MAX_ATTEMPTS, replicas.length)) return undefined;
    this.#attempts.set(hash, tries + 1);
    const first = tries % replicas.length;
    const failures: unknown[] = [];
    for (const replica of [...replicas.slice(first), ...replicas.slice(0, first)]) {
      try {
        const body = await replica.file(hash, signal);
        if (body !== undefined) return body;
      } catch (error) {
        signal.throwIfAborted();
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
    return undefined;
  }

  #reportProblem(problem: string | undefined): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    this.#note(problem);
    const { logger } = this.#parts;
    if (problem !== undefined) logger.warn({ trouble: problem }, "the primary lacks files that a read replica has");
  }
}

function goalOf(text: string | undefined): Goal | undefined {
  if (text === undefined) return undefined;
  const [url = "", bytes] = text.trim().split(" ");
  return { url, bytes: Number(bytes ?? Number.POSITIVE_INFINITY) };
}

function incompleteMessage(url: string, unfinishedFile: string): string {
  return `this primary recovered only some of its lost files, and is waiting for ${url}, which has the others. It serves no requests until that read replica responds; to discard the others, delete ${unfinishedFile} and restart`;
}

function damagedMessage(url: string): string {
  return `this primary is recovering its files from ${url}, whose journal is damaged. It serves no requests until that is resolved: keep that read replica's volume, and run archive-node journal repair in its pod`;
}

function furthest(found: readonly ReplicaState[]): Extract<ReplicaState, { kind: "ahead" }> | undefined {
  return found.filter((one) => one.kind === "ahead").toSorted((a, b) => b.page.end - a.page.end)[0];
}

export function isNameUnknown(error: unknown): boolean {
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    if ("code" in cause && (cause.code === "ENOTFOUND" || cause.code === "EAI_NONAME")) return true;
  }
  return false;
}
