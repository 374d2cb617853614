/** The whole operator in the test's process, with a simulator for kubelet and node program. */
import { setTimeout as sleep } from "node:timers/promises";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { type Log, SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import type { Config } from "../../../operator/src/config/config.ts";
import { createOperator } from "../../../operator/src/start/operator.ts";
import type { ApiServer } from "../api-server/api-server-handle.ts";
import { createSkippingClock, type SkippingClock } from "../clocks/skipping-clock.ts";
import { waitUntil } from "../wait-until.ts";
import { reconcileLogger, type TrackedOperator, untilIdle } from "./operator-idle.ts";
import type { Installation } from "./operator-installation.ts";
import { startPodCaches } from "./pod-caches.ts";
import { PodSimulator } from "./pod-simulator.ts";

const STAND_IN_PERIOD_MS = 50;
/** A tenth of the production values: many tests wait for the next report of a pod. */
const REPORT_PERIOD_MS = 1_000;
/** A real cluster has a kubelet per machine. */
const STAND_IN_CONCURRENCY = 8;
const IDLE_DEADLINE_MS = 60_000;
/** Speed-up factor of the operator's clock. Its requests must still meet their deadlines on busy machines. */
export const OPERATOR_CLOCK_SPEED = 3;

export interface RunningPodSimulator extends AsyncDisposable {
  readonly standIn: PodSimulator;
  readonly adminPort: number;
  /** Waits until it has completed another full pass. */
  looked(): Promise<void>;
}

export interface StartPodSimulatorOptions {
  /** Default: all. */
  readonly namespaces?: readonly string[];
  /** As {@link PodSimulatorOptions.remount}; default true. */
  readonly remount?: boolean | undefined;
  /** As {@link PodSimulatorOptions.address}. */
  readonly address?: string | undefined;
}

/** Simulates kubelet and node program until it is disposed of. */
export async function startPodSimulator(
  admin: KubeClient,
  options: StartPodSimulatorOptions = {},
): Promise<RunningPodSimulator> {
  const { namespaces = [], remount = true, address } = options;
  const stop = new AbortController();
  const { signal } = stop;
  const caches = startPodCaches({ client: admin, namespaces });
  const { reader } = caches;
  const concurrency = STAND_IN_CONCURRENCY;
  const standIn = new PodSimulator({ client: admin, signal, concurrency, remount, reader, address });
  const adminPort = await standIn.listen();
  let looks = 0;
  const kubelet = (async () => {
    while (!stop.signal.aborted) {
      await standIn.step().catch(() => undefined); // objects can disappear during a pass; the next pass follows soon
      looks += 1;
      await sleep(STAND_IN_PERIOD_MS, undefined, { signal: stop.signal }).catch(() => undefined);
    }
  })();
  return {
    standIn,
    adminPort,
    looked: async () => {
      const wanted = looks + 2; // the first pass may already have been running
      await waitUntil("the stand-in for pods", () => looks >= wanted, { deadlineMs: IDLE_DEADLINE_MS, everyMs: 10 });
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await kubelet;
      await caches[Symbol.asyncDispose]();
      await standIn.close();
    },
  };
}

export interface RunningOperator extends TrackedOperator, AsyncDisposable {
  readonly standIn: PodSimulator;
  /** On which it calls every pod. */
  readonly adminPort: number;
  readonly healthPort: () => number | undefined;
  /** Of the metrics over HTTPS, when `metricsSecurePort` is set. */
  readonly securePort: () => number | undefined;
  /** Restarts the operator with these settings changed. */
  restart(changed?: Partial<Config>): Promise<void>;
}

export interface OperatorOptions {
  readonly config?: Partial<Config>;
  /** Default: an accelerated clock, or real time if the operator holds a lease. */
  readonly clock?: SkippingClock;
  /** Default: none. */
  readonly log?: Log;
  readonly remount?: boolean;
}

export interface OperatorTarget {
  readonly server: ApiServer;
  readonly admin: KubeClient;
  readonly installation: Installation;
  /** Where the test's ArchiveNodes are. */
  readonly namespace: string;
}

export async function startOperator(place: OperatorTarget, options: OperatorOptions = {}): Promise<RunningOperator> {
  const { server, admin, installation, namespace } = place;
  const { log = SILENT, remount } = options;
  // Lease renewal must keep up with the real clock of the API server.
  const pace = options.config?.leaderElection === true ? 1 : OPERATOR_CLOCK_SPEED;
  const { clock = createSkippingClock(undefined, pace) } = options;
  const watchNamespaces = [...installation.watchNamespaces];
  const address = new URL(server.url).hostname.replace(/^\[|\]$/g, "");
  const pods = await startPodSimulator(admin, { namespaces: watchNamespaces, remount, address });
  let config: Config = {
    podName: "operator-0",
    namespace: installation.namespace,
    watchNamespaces,
    inClusterServer: undefined,
    kubeconfigPath: await server.userKubeconfig(installation.user, []),
    logLevel: "info",
    metricsHost: "127.0.0.1",
    metricsPort: 0,
    leaderElection: false,
    workers: 8,
    resyncMs: 1_800_000,
    nodeImage: "example.test/archive-node",
    nodeVersion: "0.1.0",
    nodeDigest: undefined,
    nodePullPolicy: "IfNotPresent",
    nodePullSecrets: [],
    browserImage: "example.test/archive-browser:0.1.0",
    podUser: "Image",
    monitorLabels: {},
    archivesAtOnce: 1_000,
    className: "",
    ...options.config,
  };
  const looks = new Set<string>();
  const start = () => {
    const stop = new AbortController();
    const operator = createOperator(
      config,
      reconcileLogger(log, (name) => looks.add(name)),
      {
        adminPort: pods.adminPort,
        startJitterMs: 0,
        reportPeriodMs: REPORT_PERIOD_MS,
        clock,
      },
    );
    return { stop, operator, running: operator.run(stop.signal) };
  };
  let current = start();
  const end = async () => {
    current.stop.abort();
    await current.running;
  };
  const metrics = async () => (await fetch(`http://127.0.0.1:${current.operator.healthPort()}/metrics`)).text();
  return {
    standIn: pods.standIn,
    adminPort: pods.adminPort,
    healthPort: () => current.operator.healthPort(),
    securePort: () => current.operator.securePort(),
    restart: async (changed = {}) => {
      await end();
      config = { ...config, ...changed };
      current = start();
    },
    idle: async () => {
      await pods.looked();
      await untilIdle({ admin, namespace, looks, metrics });
    },
    skip: (ms) => clock.skip(ms),
    [Symbol.asyncDispose]: async () => {
      await end();
      await pods[Symbol.asyncDispose]();
    },
  };
}
