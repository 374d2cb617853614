/** When a manager starts and when it resyncs all objects, with a fake clock. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { waitUntil } from "../../../test/testkit/wait-until.ts";
import type { KubeObject } from "../client/objects.ts";
import { ObjectCache } from "./cache.ts";
import { NO_CONTROLLER_METRICS } from "./controller-metrics.ts";
import type { LeaderElector } from "./leader-election.ts";
import { SILENT } from "./log.ts";
import { createManager } from "./manager.ts";
import { DONE } from "./reconciler.ts";
import type { Reflector } from "./reflector.ts";
import { source } from "./sources.ts";
import { Topic } from "./topic.ts";

const DEADLINE = { deadlineMs: 20_000, everyMs: 1 };
const OBJECTS = 300;
const RESYNC_MS = 600_000;

/** A manager for one kind whose cache is already synced. */
function setUp(given: { readonly startJitterMs?: number; readonly resyncMs?: number }) {
  const clock = createFakeClock();
  const cache = new ObjectCache<KubeObject>(() => {});
  cache.replace(
    Array.from({ length: OBJECTS }, (_, index) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace: "n", name: `o-${index}`, uid: `5f0c-${index}`, resourceVersion: "1" },
    })),
  );
  let started = 0;
  const reflector: Reflector<KubeObject> = {
    resource: { group: "", version: "v1", kind: "ConfigMap", plural: "configmaps", namespaced: true },
    cache,
    metadataOnly: false,
    optional: false,
    state: "watching",
    lastContactMs: 0,
    freshForMs: 600_000,
    served: new Topic<void>(),
    run: async (signal) => {
      started += 1;
      await new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
    },
  };
  const manager = createManager({
    clock,
    log: SILENT,
    metrics: NO_CONTROLLER_METRICS,
    random: () => 0.5,
    ...(given.startJitterMs === undefined ? {} : { startJitterMs: given.startJitterMs }),
  });
  manager.addReflector(reflector);
  const reconciled: string[] = [];
  const controller = manager.addController({
    name: "test",
    reconcile: async ({ name }) => {
      reconciled.push(name);
      return DONE;
    },
    sources: [source({ reflector, ...(given.resyncMs === undefined ? {} : { resyncMs: given.resyncMs }) })],
  });
  const stop = new AbortController();
  const running = manager.run(stop.signal);
  return {
    clock,
    reconciled,
    started: () => started,
    settled: () => waitUntil("the controller to be idle", () => controller.idle && clock.waiting > 0, DEADLINE),
    end: async () => {
      stop.abort();
      await running;
    },
  };
}

test("the start waits for its share of the jitter, and then lists", async () => {
  const world = setUp({ startJitterMs: 2_000 });
  world.clock.advance(999);
  await waitUntil("the wait to go on", () => world.clock.waiting > 0, DEADLINE);
  expect(world.started()).toBe(0);
  world.clock.advance(1);
  await waitUntil("the reflector to start", () => world.started() === 1, DEADLINE);
  await world.end();
});

test("a stop during the jitter ends at once, and without one the start is at once", async () => {
  const waiting = setUp({ startJitterMs: 2_000 });
  await waiting.end();
  expect(waiting.reconciled).toEqual([]);
  const plain = setUp({});
  await waitUntil("the reflector to start", () => plain.started() === 1, DEADLINE);
  await plain.end();
});

test("a resync queues every object once, a few at a time, each at the same offset in every period", async () => {
  const world = setUp({ resyncMs: RESYNC_MS });
  await waitUntil("the first list to be worked", () => world.reconciled.length === OBJECTS, DEADLINE);
  const period = async () => {
    const slices: string[][] = [];
    for (let slice = 0; slice < 60; slice++) {
      world.reconciled.length = 0;
      world.clock.advance(RESYNC_MS / 60);
      await world.settled();
      slices.push([...world.reconciled].sort());
    }
    return slices;
  };
  const first = await period();
  expect(new Set(first.flat()).size).toBe(OBJECTS);
  expect(first.flat()).toHaveLength(OBJECTS);
  expect(Math.max(...first.map((slice) => slice.length))).toBeLessThan(OBJECTS / 10);
  expect(await period()).toEqual(first);
  await world.end();
});

test("a kind that the cluster may lack is awaited, but not for long", async () => {
  const clock = createFakeClock();
  const run = (signal: AbortSignal) =>
    new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
  const manager = createManager({ clock, log: SILENT, metrics: NO_CONTROLLER_METRICS, random: () => 0 });
  manager.addReflector({
    resource: {
      group: "cert-manager.io",
      version: "v1",
      kind: "Certificate",
      plural: "certificates",
      namespaced: true,
    },
    cache: new ObjectCache<KubeObject>(() => {}),
    metadataOnly: false,
    optional: true,
    state: "starting" as const,
    lastContactMs: 0,
    freshForMs: 600_000,
    served: new Topic<void>(),
    run,
  });
  let begunMs: number | undefined;
  const begin = async () => {
    begunMs = clock.monotonicMs();
  };
  manager.addBackground({ name: "test", run: begin });
  const stop = new AbortController();
  const running = manager.run(stop.signal);
  const begins = () => {
    if (begunMs === undefined) clock.advance(100);
    return begunMs !== undefined;
  };
  await waitUntil("it to begin", begins, DEADLINE);
  expect(begunMs).toBeGreaterThanOrEqual(5_000);
  expect(begunMs).toBeLessThan(10_000);
  stop.abort();
  await running;
});

test("a lease is released only when the renewal under way is over", async () => {
  const steps: string[] = [];
  const renewal = Promise.withResolvers<void>();
  let leads = false;
  const elector = {
    isWedged: false,
    acquire: async () => {},
    hold: async () => {
      leads = true;
      await renewal.promise;
      steps.push("renewed");
    },
    release: async () => void steps.push("released"),
  } as unknown as LeaderElector;
  const otherOperators = {
    problem: undefined,
    untilNone: async () => {},
    refresh: async () => {},
    yieldToEarlierLeader: async () => {},
  };
  const deps = { clock: createFakeClock(), log: SILENT, metrics: NO_CONTROLLER_METRICS, random: () => 0 };
  const manager = createManager({ ...deps, elector, otherOperators });
  const stop = new AbortController();
  const running = manager.run(stop.signal);
  await waitUntil("it to lead", () => leads, DEADLINE);
  stop.abort();
  setImmediate(() => renewal.resolve());
  await running;
  expect(steps).toEqual(["renewed", "released"]);
});

test.each([
  ["stops", ["hook ran", "released"]],
  ["loses its lease", ["released"]],
])("a shutdown hook runs only while its leader holds the lease: the leader %s", async (end, expected) => {
  const steps: string[] = [];
  const held = Promise.withResolvers<void>();
  let leads = false;
  const elector = {
    isWedged: false,
    acquire: async () => {},
    hold: (signal: AbortSignal) => {
      leads = true;
      signal.addEventListener("abort", () => held.resolve());
      return held.promise;
    },
    release: async () => void steps.push("released"),
  } as unknown as LeaderElector;
  const deps = { clock: createFakeClock(), log: SILENT, metrics: NO_CONTROLLER_METRICS, random: () => 0 };
  const manager = createManager({ ...deps, elector });
  const onShutdown = async () => {
    steps.push("hook ran");
    throw new Error("a failure does not keep the lease");
  };
  manager.addController({ name: "test", reconcile: async () => DONE, sources: [], onShutdown });
  const stop = new AbortController();
  const running = Promise.allSettled([manager.run(stop.signal)]);
  await waitUntil("it to lead", () => leads, DEADLINE);
  if (end === "stops") stop.abort();
  else held.reject(new Error("lost"));
  await running;
  expect(steps).toEqual(expected);
});
