/** Tracks an operator's reconciles and queues, so that tests know when it is idle. */
import { LABELS } from "@archivestream/crds";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { Log } from "@archivestream/kube-runtime/runtime/log.ts";
import { CONFIG_MAPS } from "../api-server/kube-connection.ts";
import { waitUntil } from "../wait-until.ts";

const DEADLINE_MS = 60_000;
/** Longer than the operator defers any write that a change causes. */
const PUT_OFF_MS = 3_000;

/** An operator that a test can wait for. */
export interface TrackedOperator {
  /** Waits until the operator has seen all earlier changes and is idle. Deferred work may still follow. */
  idle(): Promise<void>;
  /** Runs the work that it deferred by up to `ms`. */
  skip(ms: number): void;
}

/** An operator logger that reports the name of each reconciled ArchiveNode, whether or not it exists. */
export function reconcileLogger(log: Log, looked: (name: string) => void): Log {
  return {
    error: (data, text) => log.error(data, text),
    warn: (data, text) => log.warn(data, text),
    info: (data, text) => log.info(data, text),
    debug: (data, text) => {
      if (text === "reconciled" && data["controller"] === "archive-node") looked(String(data["name"]));
      log.debug(data, text);
    },
  };
}

export interface ReconcileTracking {
  readonly admin: KubeClient;
  /** One that the operator watches. */
  readonly namespace: string;
  /** Names that {@link reconcileLogger} reported. */
  readonly looks: ReadonlySet<string>;
  readonly metrics: () => Promise<string>;
}

/** Waits until the operator has seen a change that is made now, and its queues are empty. */
export async function untilIdle({ admin, namespace, looks, metrics }: ReconcileTracking): Promise<void> {
  // A child of a missing ArchiveNode: the operator reconciles that name, finds nothing, and writes nothing.
  const name = `marker-${crypto.randomUUID().slice(0, 8)}`;
  const metadata = { namespace, name, labels: { [LABELS.node]: name } };
  const signal = AbortSignal.timeout(DEADLINE_MS);
  await admin.create(CONFIG_MAPS, { apiVersion: "v1", kind: "ConfigMap", metadata }, signal);
  const wait = { deadlineMs: DEADLINE_MS, everyMs: 10 };
  await waitUntil("the operator to reconcile a marker", () => looks.has(name), wait);
  const hasWork = async () => /^(workqueue_depth|controller_runtime_active_workers)\{.*\} [1-9]/m.test(await metrics());
  await waitUntil("the operator to have nothing to do", async () => !(await hasWork()), wait);
}

/** Waits until the operators have no more work. @returns the number of writes so far */
export async function untilQuiet(
  operators: readonly TrackedOperator[],
  countWrites: () => Promise<number>,
): Promise<number> {
  const areIdle = () => Promise.all(operators.map((operator) => operator.idle()));
  await areIdle();
  let writes = await countWrites();
  for (;;) {
    for (const operator of operators) operator.skip(PUT_OFF_MS);
    await areIdle();
    const before = writes;
    writes = await countWrites();
    if (writes === before) return writes;
  }
}
