/** A controller on a fake clock, with its reconcile results, log and metrics. */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { OwnWrites } from "@archivestream/kube-runtime/client/own-writes.ts";
import { Controller } from "@archivestream/kube-runtime/runtime/controller.ts";
import { createControllerMetrics } from "@archivestream/kube-runtime/runtime/controller-metrics.ts";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import type { Reconciler } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { Registry } from "prom-client";
import { createFakeClock } from "../clocks/fake-clock.ts";
import { waitUntil } from "../wait-until.ts";

export const DEADLINE = { deadlineMs: 20_000, everyMs: 1 };
/** Key of the object that most tests enqueue. */
export const KEY = { namespace: "n", name: "a" };
const OBJECT = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "", uid: "u", generation: 7 } };

interface Run {
  readonly name: string;
  readonly atMs: number;
}

interface Options {
  readonly workers?: number;
  readonly timeoutMs?: number;
  readonly ownWrites?: OwnWrites;
}

export function controllerUnderTest(reconcile: Reconciler, { ownWrites, ...options }: Options = {}) {
  const clock = createFakeClock();
  const registry = new Registry();
  const runs: Run[] = [];
  const metrics = createControllerMetrics(registry);
  /** Of the enqueued object; mutable. */
  const metadata = { ...OBJECT.metadata };
  const heldBack: boolean[] = [];
  /** Log lines about failures, and the Events. */
  const told: string[] = [];
  const warn = ({ failures, uid, generation }: Readonly<Record<string, unknown>>, text: string) =>
    void told.push(`${text} ${String(failures)} ${String(uid)}/${String(generation)}`);
  const recordEvent = async ({ metadata }: KubeObject, { reason, note }: EventNote) =>
    void told.push(`Event of ${metadata.name}: ${reason} ${note}`);
  const controller = new Controller(
    {
      name: "test",
      workers: 1,
      ...options,
      object: ({ name }) => ({ ...OBJECT, metadata: { ...metadata, name } }),
      heldBack: (_key, isHeldBack) => void heldBack.push(isHeldBack),
      reconcile: (key, signal) => {
        runs.push({ name: key.name, atMs: clock.monotonicMs() });
        return reconcile(key, signal);
      },
    },
    {
      clock,
      log: { ...SILENT, warn },
      metrics,
      random: () => 0.5,
      recordEvent,
      ...(ownWrites === undefined ? {} : { ownWrites }),
    },
  );
  const drain = new AbortController();
  const abort = new AbortController();
  const running = controller.run(drain.signal, abort.signal);
  const settled = () => waitUntil("the controller to be idle", () => controller.idle, DEADLINE);
  return {
    clock,
    controller,
    runs,
    told,
    metadata,
    heldBack,
    drain,
    abort,
    running,
    settled,
    /** Enqueues `KEY` and waits until the reconcile ends. */
    wake: async () => {
      controller.enqueue(KEY, 0);
      await settled();
    },
    metric: async (name: string, labels: Readonly<Record<string, string>> = {}) => {
      const { values } = (await registry.getSingleMetric(name)?.get()) ?? { values: [] };
      return values.find((one) => Object.entries(labels).every(([label, value]) => one.labels[label] === value))?.value;
    },
    [Symbol.asyncDispose]: async () => {
      drain.abort();
      abort.abort();
      await running;
    },
  };
}
