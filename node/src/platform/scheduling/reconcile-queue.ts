/**
 * Runs one function for each key that may need work, like the queue of a Kubernetes controller. Events only add keys. The
 * runs of a key never overlap, and no key waits for another. The queue owns all timing: retries with backoff, requested
 * delays, and a slow periodic run of each key, which turns a missed event into a delay.
 */
import { anySignal } from "../lifecycle/any-signal.ts";
import { aborted, unlessAborted } from "../lifecycle/unless-aborted.ts";
import { type Permit, Semaphore } from "../limits/semaphore.ts";
import { background, type Timer } from "./background.ts";
import { type Backoff, backoffMs } from "./backoff.ts";

/** When to run again without an event: after milliseconds, with backoff, or (`undefined`) in the periodic run. */
export type Requeue = number | "retry" | undefined;

export interface ReconcileOptions {
  /** A rejection is retried with backoff. @param signal - aborts when the queue stops */
  readonly reconcile: (key: string, signal: AbortSignal) => Promise<Requeue>;
  /** The keys that run at the start, and periodically. */
  readonly keys: () => Iterable<string>;
  /** Gets the rejections of runs and tasks, except after they were aborted. */
  readonly onError: (error: unknown, key: string) => void;
  readonly retry?: Backoff;
  /** The longest time between two runs of a key. */
  readonly resyncMs?: number;
}

/** Work outside the key's turn, such as a transfer or a request to a peer. */
export interface Task {
  /** The task is replaced when this changes, by `===`. */
  readonly input?: unknown;
  /** @returns `retry` to back off without an error */
  readonly run: (signal: AbortSignal) => Promise<void> | Promise<"retry" | undefined>;
}

interface RunningTask {
  readonly input: unknown;
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}

interface KeyState {
  /** `atMs` is monotonic. */
  due?: { readonly atMs: number; readonly timer: Timer } | undefined;
  /** The run that waits for its turn. It has read nothing yet, so it covers all events until then. */
  waiting?: Promise<void> | undefined;
  failures: number;
  /** `keys` no longer lists it. */
  isGone: boolean;
}

const RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000, jitter: 0.25 };
export const RESYNC_MS = 600_000;

/** The delay until the first of these times that has not come yet. */
export function delayUntil(timesMs: readonly number[], nowMs: number): number | undefined {
  const firstMs = timesMs.reduce((first, ms) => (ms > nowMs ? Math.min(first, ms) : first), Number.POSITIVE_INFINITY);
  return Number.isFinite(firstMs) ? Math.ceil(firstMs - nowMs) : undefined;
}

let isDropped = (): boolean => false;
let periodMs = RESYNC_MS;

/** The period of the queues that have none of their own. */
export const defaultResyncMs = (): number => periodMs;

/**
 * For the simulation: `add` does nothing whenever the function returns true.
 *
 * @param resyncMs - the default period of the queues that are created afterwards
 */
export function useDroppedWakeups(replacement: () => boolean, resyncMs = RESYNC_MS): void {
  periodMs = resyncMs;
  isDropped = replacement;
}

export class ReconcileQueue {
  readonly #options: Required<ReconcileOptions>;
  readonly #lifetime = new AbortController();
  readonly #turns = new Semaphore();
  readonly #states = new Map<string, KeyState>();
  readonly #tasks = new Map<string, RunningTask>();
  readonly #taskFailures = new Map<string, number>();
  #resync: Timer | undefined;

  constructor(options: ReconcileOptions) {
    this.#options = { retry: RETRY, resyncMs: periodMs, ...options };
  }

  /** Aborts when the queue stops. */
  get lifetime(): AbortSignal {
    return this.#lifetime.signal;
  }

  start(): void {
    this.#resync = background.every(this.#options.resyncMs, () => this.#compareKeys());
    for (const key of new Set([...this.#states.keys(), ...this.#options.keys()])) this.schedule(key);
  }

  /** Aborts runs and tasks, and waits for them and for all turns. A stopped queue cannot be started again. */
  async stop(): Promise<void> {
    this.#lifetime.abort();
    this.#resync?.cancel();
    for (const { due } of this.#states.values()) due?.timer.cancel();
    await Promise.all([...this.#tasks.values()].map(({ ended }) => ended));
    for (const key of [...this.#states.keys()]) (await this.#turns.acquire(key)).release();
  }

  /** Starts the queue, and stops it when the signal aborts. */
  async runUntil(signal: AbortSignal): Promise<void> {
    this.start();
    await aborted(signal);
    await this.stop();
  }

  /** Reports an event. The key runs within `delayMs`, so the events of that time share a run. */
  readonly add = (key: string, delayMs = 0): void => {
    if (!isDropped()) this.schedule(key, delayMs);
  };

  /** Like `add`, for work that no event causes. The earliest time wins, and each run replaces it with its `Requeue`. */
  schedule(key: string, withinMs = 0): void {
    const state = this.#stateOf(key);
    if (this.#resync === undefined || this.lifetime.aborted || state.waiting !== undefined) return;
    const delayMs = Math.max(0, Math.min(withinMs, this.#options.resyncMs));
    const atMs = performance.now() + delayMs;
    if (state.due !== undefined && state.due.atMs <= atMs) return;
    state.due?.timer.cancel();
    // `onError` gets the rejection.
    state.due = { atMs, timer: background.after(delayMs, () => void this.run(key).catch(() => undefined)) };
  }

  /**
   * Resolves when a run that began after the call has ended. Never await it in the turn of the same key.
   *
   * @param signal - ends the wait, but not the run
   * @throws whatever that run throws
   */
  run(key: string, signal?: AbortSignal): Promise<void> {
    const state = this.#stateOf(key);
    state.waiting ??= this.#run(key, state);
    return signal === undefined ? state.waiting : unlessAborted(state.waiting, signal);
  }

  /** For a request that changes what the runs of a key read: none runs until the permit is released. Not reentrant. */
  turn(key: string, signal?: AbortSignal): Promise<Permit> {
    this.#stateOf(key).isGone = false;
    return this.#turns.acquire(key, signal === undefined ? this.lifetime : anySignal([signal, this.lifetime]));
  }

  /**
   * Starts the task unless it is running, and adds the key when it ends. A failed one ends only after its backoff, so every
   * run can state the tasks that it wants.
   *
   * @param task - `undefined` aborts the task of this name. A replacement starts when its predecessor has ended.
   */
  setTask(key: string, name: string, task: Task | undefined): void {
    const id = JSON.stringify([key, name]);
    const before = this.#tasks.get(id);
    if (task !== undefined && before?.stop.signal.aborted === false && before.input === task.input) return;
    before?.stop.abort();
    if (task === undefined || this.lifetime.aborted) return void this.#taskFailures.delete(id);
    const stop = new AbortController();
    const ended = Promise.resolve(before?.ended).then(async () => {
      await this.#runTask(key, id, task, anySignal([stop.signal, this.lifetime]));
      if (this.#tasks.get(id)?.stop === stop) this.#tasks.delete(id);
      return this.add(key);
    });
    this.#tasks.set(id, { input: task.input, stop, ended });
  }

  async #runTask(key: string, id: string, task: Task, signal: AbortSignal): Promise<void> {
    try {
      signal.throwIfAborted();
      if ((await task.run(signal)) !== "retry") return void this.#taskFailures.delete(id);
    } catch (error) {
      if (signal.aborted) return;
      this.#options.onError(error, key);
    }
    const failures = (this.#taskFailures.get(id) ?? 0) + 1;
    this.#taskFailures.set(id, failures);
    await background.pause(backoffMs(this.#options.retry, failures), { signal }).catch(() => undefined);
  }

  async #run(key: string, state: KeyState): Promise<void> {
    using _turn = await this.#turns.acquire(key, this.lifetime);
    state.due?.timer.cancel();
    state.due = undefined;
    state.waiting = undefined;
    try {
      this.#requeue(key, state, await this.#options.reconcile(key, this.lifetime));
    } catch (error) {
      this.#requeue(key, state, "retry");
      if (!this.lifetime.aborted) this.#options.onError(error, key);
      throw error;
    }
  }

  #requeue(key: string, state: KeyState, requeue: Requeue): void {
    const { retry, resyncMs } = this.#options;
    state.failures = requeue === "retry" ? state.failures + 1 : 0;
    if (state.isGone && (requeue ?? state.due ?? state.waiting) === undefined) return void this.#states.delete(key);
    const delayMs = requeue === "retry" ? backoffMs(retry, state.failures) : (requeue ?? resyncMs);
    // Random, so that keys that ran together drift apart.
    this.schedule(key, Math.min(delayMs, Math.round(resyncMs * (1 - Math.random() / 4))));
  }

  /** Finds the keys whose first event was missed, and those that need only one more run. */
  #compareKeys(): void {
    const listed = new Set(this.#options.keys());
    for (const key of new Set([...listed, ...this.#states.keys()])) {
      const state = this.#stateOf(key);
      state.isGone = !listed.has(key);
      if (state.due === undefined) this.schedule(key);
    }
  }

  #stateOf(key: string): KeyState {
    const state = this.#states.get(key) ?? { failures: 0, isGone: false };
    this.#states.set(key, state);
    return state;
  }
}
