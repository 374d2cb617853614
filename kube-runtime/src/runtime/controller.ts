/** Takes keys from one queue and reconciles them: deadline, retry, metrics, one log line per run. */
import { randomUUID } from "node:crypto";
import { addAbortListener } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { KubeError } from "../client/api-errors.ts";
import type { Clock } from "../client/clock.ts";
import { Deadline } from "../client/deadline.ts";
import { type KubeObject, keyText, type ObjectKey, parseKey } from "../client/objects.ts";
import { OwnWrites } from "../client/own-writes.ts";
import type { ControllerMetrics, ControllerMetricsFactory, ReconcileOutcome } from "./controller-metrics.ts";
import type { RecordEvent } from "./event-recorder.ts";
import { HotLoopBreaker, type LoopVerdict, WakeCauses } from "./hot-loop.ts";
import type { Log } from "./log.ts";
import { retryDelayMs } from "./rate-limiter.ts";
import { type ReconcileResult, type Reconciler, TerminalError } from "./reconciler.ts";
import { type Priority, type Taken, WorkQueue } from "./work-queue.ts";

export interface ControllerOptions {
  readonly name: string;
  readonly reconcile: Reconciler;
  /** The cached object of a key, for log lines and for Events about repeated failures. */
  readonly object?: (key: ObjectKey) => KubeObject | undefined;
  /** Maximum concurrent reconciles; default 8. */
  readonly workers?: number;
  /** Deadline of one reconcile, milliseconds; default 60 s. */
  readonly timeoutMs?: number;
  /** Called when an object's reconciles start or stop being throttled. */
  readonly heldBack?: (key: ObjectKey, isHeldBack: boolean) => void;
}

export interface ControllerDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: ControllerMetricsFactory;
  readonly random: () => number;
  /** The client's own writes, to distinguish loops that we cause from those that others cause. */
  readonly ownWrites?: Pick<OwnWrites, "has">;
  /** If absent, no Events are recorded. */
  readonly recordEvent?: RecordEvent;
}

/** A change that wakes a key. */
export interface WakeEvent {
  readonly priority: Priority;
  readonly object: KubeObject;
  readonly gone: boolean;
}

const WORKERS = 8;
const TIMEOUT_MS = 60_000;
/** Fewer failures in a row are normal, for example when the cache is behind or the API server restarts. */
const LASTING_FAILURES = 5;

export class Controller {
  readonly name: string;
  readonly #reconcile: Reconciler;
  readonly #object: (key: ObjectKey) => KubeObject | undefined;
  readonly #workers: number;
  readonly #timeoutMs: number;
  readonly #deps: ControllerDeps;
  readonly #metrics: ControllerMetrics;
  readonly #queue: WorkQueue;
  readonly #hotLoops: HotLoopBreaker;
  readonly #causes: WakeCauses;
  readonly #onHeldBack: (key: ObjectKey, isHeldBack: boolean) => void;
  /** The object state of each throttled key; see `#stateOf`. */
  readonly #heldBack = new Map<string, string>();

  constructor(options: ControllerOptions, deps: ControllerDeps) {
    this.name = options.name;
    this.#reconcile = options.reconcile;
    this.#object = options.object ?? (() => undefined);
    this.#workers = options.workers ?? WORKERS;
    this.#timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
    this.#onHeldBack = options.heldBack ?? (() => {});
    this.#deps = deps;
    this.#metrics = deps.metrics({
      name: options.name,
      workers: this.#workers,
      startedAt: () => this.#queue.startedAt,
      monotonicMs: () => deps.clock.monotonicMs(),
    });
    this.#queue = new WorkQueue(deps.clock, this.#metrics.queue, Math.ceil(this.#workers / 2));
    this.#hotLoops = new HotLoopBreaker(deps.clock);
    this.#causes = new WakeCauses(deps.ownWrites ?? new OwnWrites());
  }

  /** Keys also collect here while this process waits to lead. */
  enqueue(key: ObjectKey, priority: Priority, delayMs = 0): void {
    this.#queue.addAfter(keyText(key), priority, delayMs);
  }

  /** Like `enqueue`, for a change of an object. A user's change to the key's own object is never throttled. */
  wake(key: ObjectKey, { priority, object, gone }: WakeEvent): void {
    const text = keyText(key);
    this.#causes.woken(text, object, gone);
    this.enqueue(key, priority);
    const about = this.#heldBack.get(text);
    if (about !== undefined && about !== this.#stateOf(text)) this.#queue.release(text);
  }

  /** True when no key is queued or being processed. Delayed keys do not count. */
  get idle(): boolean {
    return this.#queue.depth === 0 && this.#queue.processing === 0;
  }

  /**
   * Processes keys until `drain` aborts, then finishes the running reconciles.
   *
   * @param drain - stop taking keys
   * @param abort - also abort running reconciles
   */
  async run(drain: AbortSignal, abort: AbortSignal): Promise<void> {
    if (drain.aborted) return this.#queue.close();
    using _listening = addAbortListener(drain, () => this.#queue.close());
    await Promise.all(Array.from({ length: this.#workers }, () => this.#work(abort)));
  }

  async #work(abort: AbortSignal): Promise<void> {
    for (;;) {
      const taken = await this.#queue.take();
      if (taken === undefined) return;
      this.#metrics.active(this.#queue.processing);
      // Reconciles that make no request never yield to the event loop. Thousands in a row would delay the renewal of the
      // lease.
      await nextTurn();
      this.#queue.begin(taken.key);
      const about = this.#stateOf(taken.key);
      const brake = this.#hotLoops.ran(taken.key, this.#causes.take(taken.key), about);
      await this.#handle(taken, abort);
      await this.#noteLoop(taken, brake, abort);
      const isHeldBack = brake.delayMs > 0 && about === this.#stateOf(taken.key);
      this.#holdBack(taken.key, isHeldBack ? about : undefined);
      // An object that is reconciled in a loop must not overload the API server, nor keep a worker from other objects.
      this.#queue.done(taken.key, isHeldBack ? brake.delayMs : 0);
      this.#metrics.active(this.#queue.processing);
    }
  }

  /**
   * Identifies an object and its spec. It stays the same when only the operator or the object's children change
   * something.
   */
  #stateOf(key: string): string {
    const { uid = "", generation = 0, deletionTimestamp = "" } = this.#object(parseKey(key))?.metadata ?? {};
    return `${uid} ${generation} ${deletionTimestamp}`;
  }

  /** @param about - the throttled object state; `undefined` when throttling ends */
  #holdBack(key: string, about: string | undefined): void {
    const wasHeldBack = this.#heldBack.delete(key);
    if (about !== undefined) this.#heldBack.set(key, about);
    if (wasHeldBack !== (about !== undefined)) this.#onHeldBack(parseKey(key), !wasHeldBack);
  }

  async #handle(taken: Taken, abort: AbortSignal): Promise<void> {
    const startedMs = this.#deps.clock.monotonicMs();
    const reconcileID = randomUUID();
    const deadline = new Deadline(this.#deps.clock, this.#timeoutMs, [abort]);
    let outcome: ReconcileOutcome;
    try {
      outcome = this.#accept(taken, await this.#reconcile(parseKey(taken.key), deadline.signal));
    } catch (error) {
      if (deadline.hasPassed) this.#metrics.timedOut();
      outcome = await this.#fail(taken, error, { abort, reconcileID });
    } finally {
      deadline.end();
    }
    const durationMs = this.#deps.clock.monotonicMs() - startedMs;
    this.#metrics.reconciled(outcome, durationMs / 1000);
    this.#log("debug", taken, { outcome, durationMs, reconcileID }, "reconciled");
  }

  #accept(taken: Taken, result: ReconcileResult): ReconcileOutcome {
    switch (result.kind) {
      case "done":
        this.#queue.forget(taken.key);
        return "success";
      case "requeueAfter":
        this.#queue.forget(taken.key);
        // A requeued key has the priority of an observed change, because no user changed anything.
        this.#queue.addAfter(taken.key, 0, result.delayMs);
        return "requeue_after";
    }
  }

  async #fail(
    taken: Taken,
    error: unknown,
    at: { readonly abort: AbortSignal; readonly reconcileID: string },
  ): Promise<ReconcileOutcome> {
    if (at.abort.aborted) return "error"; // shutting down or no longer the leader: no retry here
    this.#metrics.failed();
    const data = { err: error, reconcileID: at.reconcileID };
    if (error instanceof TerminalError) {
      this.#metrics.terminal();
      this.#queue.forget(taken.key);
      this.#log("warn", taken, data, "reconcile failed permanently");
      return "error";
    }
    if (isBug(error)) this.#metrics.panicked();
    const failures = this.#queue.retry(taken, (before) => retryDelayMs(error, before, this.#deps.random));
    const level = isBug(error) ? "error" : failures < LASTING_FAILURES ? "debug" : "warn";
    this.#log(level, taken, { ...data, failures }, "reconcile failed");
    if (failures === LASTING_FAILURES) await this.#recordFailureEvent(taken, error, at.abort);
    return "error";
  }

  /** Records one Event per series of failures, because users do not see the operator's log. */
  async #recordFailureEvent(taken: Taken, error: unknown, signal: AbortSignal): Promise<void> {
    const message = error instanceof Error ? error.message : String(error);
    const note = `${this.name} failed ${LASTING_FAILURES} times in a row and is retried with increasing delays: ${message}`;
    await this.#warn(taken, "ReconcileFailed", note, signal);
  }

  async #warn({ key }: Taken, reason: string, note: string, signal: AbortSignal): Promise<void> {
    const object = this.#object(parseKey(key));
    if (object === undefined) return;
    await this.#deps.recordEvent?.(object, { type: "Warning", reason, action: "Reconcile", note }, signal);
  }

  async #noteLoop(taken: Taken, { delayMs, first, hotLoop }: LoopVerdict, signal: AbortSignal): Promise<void> {
    if (first) {
      this.#log("warn", taken, { delayMs }, "throttling an object that is reconciled in a loop");
      const note = `${this.name} reconciles this object in a loop and is throttled; spec changes are still applied immediately. Check for another program that modifies the operator's objects; otherwise report a bug`;
      await this.#warn(taken, "HeldBack", note, signal);
    }
    if (!hotLoop) return;
    this.#metrics.hotLoop();
    this.#log("error", taken, {}, "our own writes keep waking this object");
  }

  #log(level: "debug" | "warn" | "error", taken: Taken, data: Readonly<Record<string, unknown>>, text: string): void {
    const key = parseKey(taken.key);
    const { uid, generation } = this.#object(key)?.metadata ?? {};
    this.#deps.log[level]({ controller: this.name, ...key, uid, generation, ...data }, text);
  }
}

/** Whether an error can only come from a bug in the operator, and not from the cluster or the network. */
function isBug(error: unknown): boolean {
  if (error instanceof KubeError) return false;
  return (
    !(error instanceof Error) ||
    error instanceof TypeError ||
    error instanceof ReferenceError ||
    error instanceof RangeError ||
    error instanceof SyntaxError
  );
}
