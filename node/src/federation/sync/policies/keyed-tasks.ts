/** The keys of a queue that a plan wants. When the plan changes, only the tasks whose own input changed are stopped. */
import { type ReconcileOptions, ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";

interface TaskOptions<T> extends Pick<ReconcileOptions, "retry" | "resyncMs"> {
  /** Reports its own failures. A rejection is retried with backoff. @param signal - aborts when the task is stopped */
  readonly run: (value: T, signal: AbortSignal) => Promise<Requeue>;
}

interface Task<T> {
  readonly value: T;
  /** Identifies the input that the task was started with. */
  readonly version: string;
  readonly abort: AbortController;
  lastRun?: Promise<Requeue>;
}

export class KeyedTasks<T> {
  readonly #tasks = new Map<string, Task<T>>();
  readonly #queue: ReconcileQueue;
  #isStarted = false;

  constructor({ run, ...timing }: TaskOptions<T>) {
    const reconcile = async (key: string): Promise<Requeue> => {
      const task = this.#tasks.get(key);
      if (task !== undefined) task.lastRun = run(task.value, task.abort.signal);
      return task?.lastRun;
    };
    this.#queue = new ReconcileQueue({ ...timing, reconcile, keys: () => this.#tasks.keys(), onError: () => {} });
  }

  get(key: string): T | undefined {
    return this.#tasks.get(key)?.value;
  }

  get values(): readonly T[] {
    return [...this.#tasks.values()].map(({ value }) => value);
  }

  start(key: string, version: string, value: T): void {
    if (!this.#isStarted) this.#queue.start();
    this.#isStarted = true;
    this.#tasks.set(key, { value, version, abort: new AbortController() });
    this.#queue.run(key).catch(() => undefined);
  }

  /** Reports an event to the tasks that it concerns. */
  add(isConcerned: (value: T) => boolean, withinMs: number): void {
    for (const [key, { value }] of this.#tasks) if (isConcerned(value)) this.#queue.add(key, withinMs);
  }

  /**
   * Stops the tasks that are not wanted in their current version, by default all. Resolves when they have ended.
   *
   * @param wanted - versions by key
   */
  async keepOnly(wanted: ReadonlyMap<string, string> = new Map()): Promise<void> {
    const outdated = [...this.#tasks].filter(([key, { version }]) => wanted.get(key) !== version);
    for (const [key, { abort }] of outdated) {
      this.#tasks.delete(key);
      abort.abort(new DOMException("the policy changed, or the node is stopping", "AbortError"));
    }
    await Promise.allSettled(outdated.flatMap(([, { lastRun }]) => lastRun ?? []));
  }

  async stop(): Promise<void> {
    await this.keepOnly();
    await this.#queue.stop();
  }
}
