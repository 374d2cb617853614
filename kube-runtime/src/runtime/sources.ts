/** Event sources of controllers. They run on every replica, so that a new leader's queue is already full. */
import { aborted } from "../client/aborted.ts";
import { type Clock, pause } from "../client/clock.ts";
import { type KubeObject, keyOf, type ObjectKey } from "../client/objects.ts";
import type { Change } from "./cache.ts";
import type { Controller } from "./controller.ts";
import { isDueIn } from "./periodic-schedule.ts";
import type { Predicate } from "./predicates.ts";
import type { Reflector } from "./reflector.ts";
import type { Topic } from "./topic.ts";
import type { Priority } from "./work-queue.ts";

/** One kind whose changes wake a controller. */
export interface Source<T extends KubeObject> {
  readonly reflector: Reflector<T>;
  /** Keys to wake; default the object's own key. */
  readonly keysOf?: (object: T) => readonly ObjectKey[];
  /** All changes when absent. */
  readonly predicate?: Predicate<T>;
  /** Priority of live changes; default 0. Objects from the first list are queued at -100. */
  readonly priority?: Priority;
  /**
   * Resync period: every cached object is queued once per period, each at its own offset, at -100. No resync if absent.
   * Beyond 1,000 objects the period grows with their number, so that the work per second stays constant.
   */
  readonly resyncMs?: number;
}

/** Anything that wakes a controller: changes in a cache, or messages on a topic. */
export type BoundSource = (controller: Wakeable, clock: Clock) => { start(signal: AbortSignal): Promise<void> };

type Wakeable = Pick<Controller, "enqueue" | "wake">;

/** Checks per resync period. By default they are 30 s apart, and each queues a sixtieth of all objects. */
const RESYNC_SLICES = 60;
const MAX_RESYNCS_PER_PERIOD = 1_000;

/** Binds a source to its object type; see {@link Source}. */
export function source<T extends KubeObject>(options: Source<T>): BoundSource {
  const { cache } = options.reflector;
  const keysOf = options.keysOf ?? ((object: T) => [keyOf(object)]);
  return (controller, clock) => ({
    start: async (signal) => {
      const unsubscribe = cache.onChange((change) => wake(controller, change, { ...options, keysOf }));
      if (options.resyncMs === undefined) await aborted(signal);
      else {
        const wakeDue = (due: readonly T[]) => wakeAll(controller, due.flatMap(keysOf));
        await resync({ periodMs: options.resyncMs, list: () => cache.list(), wakeDue }, clock, signal);
      }
      unsubscribe();
    },
  });
}

interface Resync<T> {
  readonly periodMs: number;
  readonly list: () => readonly T[];
  readonly wakeDue: (due: readonly T[]) => void;
}

/** Calls `wakeDue` at regular times with the objects that are due then, until `signal` aborts. */
async function resync<T extends KubeObject>(
  { periodMs, list, wakeDue }: Resync<T>,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  // From here on the monotonic clock counts, so that a jump of the wall clock does not make all objects due at once.
  const aheadMs = clock.now() - clock.monotonicMs();
  let fromMs = clock.now();
  while (!signal.aborted) {
    await pause(clock, periodMs / RESYNC_SLICES, signal);
    if (signal.aborted) return;
    const span = { fromMs, toMs: aheadMs + clock.monotonicMs() };
    const objects = list();
    const stretchedMs = periodMs * Math.ceil(objects.length / MAX_RESYNCS_PER_PERIOD);
    wakeDue(objects.filter(({ metadata }) => isDueIn(metadata.uid ?? metadata.name, stretchedMs, span)));
    fromMs = span.toMs;
  }
}

function wakeAll(controller: Wakeable, keys: readonly ObjectKey[]): void {
  for (const key of keys) controller.enqueue(key, -100);
}

function wake<T extends KubeObject>(
  controller: Wakeable,
  change: Change<T>,
  { predicate, keysOf, priority = 0 }: Source<T> & Required<Pick<Source<T>, "keysOf">>,
): void {
  if (predicate !== undefined && !predicate(change)) return;
  const band = change.type === "added" && change.initial ? -100 : priority;
  // When a child gets another owner, the former owner is woken too.
  const before = change.type === "updated" ? keysOf(change.previous) : [];
  const waking = { priority: band, object: change.object, gone: change.type === "deleted" } as const;
  for (const key of [...keysOf(change.object), ...before]) controller.wake(key, waking);
}

/**
 * A source that wakes a controller on the messages of a topic.
 *
 * @param keysOf - the objects that a message concerns
 */
export function topicSource<T>(
  topic: Pick<Topic<T>, "listen">,
  keysOf: (event: T) => readonly ObjectKey[],
  priority: Priority = 0,
): BoundSource {
  return (controller) => ({
    start: async (signal) => {
      const unsubscribe = topic.listen((event) => {
        for (const key of keysOf(event)) controller.enqueue(key, priority);
      });
      await aborted(signal);
      unsubscribe();
    },
  });
}
