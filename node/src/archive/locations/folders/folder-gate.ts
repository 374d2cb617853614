/**
 * Limits how many threads a folder can block, and how long callers wait for it. A system call cannot be cancelled: its
 * caller gets an error, and the call keeps its place until it returns, which shows that the folder has recovered.
 */
import { NOT_RESPONDING, SourceError } from "../errors.ts";
import { mountOf } from "./mounts.ts";
import type { FolderPath } from "./system-calls.ts";

export const CALLS_PER_FOLDER = 4;
/** Hundreds of sources may be on one file server. */
const CALLS_PER_MOUNT = 12;
/** Time is counted in ticks, so that a pause of this process is not blamed on a folder. */
const TICK_MS = 1_000;
/** Well below the time in which a peer expects the response to an audit. */
const LIMIT_TICKS = 10;
const MAX_LISTING_TICKS = 900;
/** Other files of the folder are then tried again: a single one may be slow, for example because it is on tape. */
const REFUSAL_TICKS = 30;

export interface FolderWork<T> extends FolderPath {
  /** A `listing` that was slow gets more time in its next attempt. A `cleanup` is never refused. */
  readonly kind: "read" | "listing" | "cleanup";
  /** Settles when its thread is no longer blocked. */
  readonly start: () => Promise<T>;
  /** Changes whenever the folder responds; 0 while the work is not waiting for the folder. */
  readonly progress: () => number;
  /** Gets a result that came too late for the caller. */
  readonly discard?: (result: T) => void;
}

interface Task {
  readonly work: Omit<FolderWork<unknown>, "discard">;
  readonly mount: string;
  readonly run: () => Promise<void>;
  readonly reject: (error: unknown) => void;
  readonly limitTicks: number;
  progress: number;
  silentTicks: number;
  longestSilence: number;
}

const isOverdue = (task: Task): boolean => task.longestSilence >= task.limitTicks;

export class FolderGate {
  readonly #running = new Set<Task>();
  readonly #waiting = new Set<Task>();
  /** Time limits by path. Some file systems read a whole folder before they return its first entry. */
  readonly #slowListings = new Map<string, number>();
  readonly #listeners = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;

  /** The folders with an overdue call. */
  get hanging(): readonly string[] {
    const overdue = [...this.#running].filter((task) => isOverdue(task) && task.mount === mountOf(task.work.path));
    return [...new Set(overdue.map(({ work }) => work.root))];
  }

  /** Also true if the folder of an overdue call has been unmounted since. */
  get hasBlockedThreads(): boolean {
    return [...this.#running].some(isOverdue);
  }

  /** Calls the listener whenever the last overdue call of a folder has returned. */
  onRecovery(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** @throws {SourceError} `UNREACHABLE` if the folder does not respond; what the work throws */
  run<T>(work: FolderWork<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const run = async (): Promise<void> => {
      try {
        const result = await work.start();
        if (isOverdue(task)) work.discard?.(result);
        else resolve(result);
      } catch (error) {
        reject(error);
      }
      this.#finish(task);
    };
    const limitTicks = (work.kind === "listing" ? this.#slowListings.get(work.path) : undefined) ?? LIMIT_TICKS;
    const mount = mountOf(work.path);
    const task: Task = { work, mount, run, reject, limitTicks, progress: 0, silentTicks: 0, longestSilence: 0 };
    if (this.#isRefused(task)) refuse(task);
    else if (hasRoom(task, this.#running)) this.#start(task);
    else this.#waiting.add(task);
    return promise;
  }

  #isRefused(task: Task): boolean {
    if (task.work.kind === "cleanup" || !this.hasBlockedThreads) return false;
    const overdue = [...this.#running].filter((other) => isOverdue(other) && other.mount === task.mount);
    const isInTheWay = ({ work, silentTicks, limitTicks }: Task): boolean =>
      work.path === task.work.path || (work.root === task.work.root && silentTicks < limitTicks + REFUSAL_TICKS);
    return overdue.some(isInTheWay) || !hasRoom(task, overdue);
  }

  #start(task: Task): void {
    this.#waiting.delete(task);
    this.#running.add(task);
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS);
    this.#timer.ref();
    void task.run();
  }

  #finish(task: Task): void {
    const { kind, path, root } = task.work;
    this.#running.delete(task);
    if (kind === "listing") {
      const neededTicks = Math.min(2 * task.longestSilence, MAX_LISTING_TICKS);
      if (neededTicks > LIMIT_TICKS) this.#slowListings.set(path, neededTicks);
      else this.#slowListings.delete(path);
    }
    const next = [...this.#waiting].find((waiting) => hasRoom(waiting, this.#running));
    if (next !== undefined) this.#start(next);
    if (this.#running.size === 0) this.#timer?.unref();
    if (isOverdue(task) && !this.hanging.includes(root)) for (const listener of this.#listeners) listener();
  }

  #tick(): void {
    for (const task of this.#running) {
      const progress = task.work.progress();
      task.silentTicks = progress !== 0 && progress === task.progress ? task.silentTicks + 1 : 0;
      task.longestSilence = Math.max(task.longestSilence, task.silentTicks);
      task.progress = progress;
      if (task.silentTicks === task.limitTicks) refuse(task);
    }
    for (const task of this.#waiting) {
      if (!this.#isRefused(task)) continue;
      this.#waiting.delete(task);
      refuse(task);
    }
    // The timer keeps the process running while a caller waits.
    if ([...this.#running].every(isOverdue)) this.#timer?.unref();
    if (this.#running.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}

function hasRoom({ mount, work }: Task, others: Iterable<Task>): boolean {
  const onMount = [...others].filter((other) => other.mount === mount);
  const inFolder = onMount.filter((other) => other.work.root === work.root);
  return onMount.length < CALLS_PER_MOUNT && inFolder.length < CALLS_PER_FOLDER;
}

function refuse({ work, reject }: Task): void {
  reject(new SourceError("UNREACHABLE", { location: work.root, reason: NOT_RESPONDING, isSilent: true }));
}
