/**
 * The operator as a process that is restarted whenever it exits, as by a kubelet; with leader election and the chart's
 * permissions.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { freePorts } from "../free-port.ts";
import type { OperatorEnv } from "./operator-env.ts";
import { type TrackedOperator, untilIdle } from "./operator-idle.ts";
import { OPERATOR_NAMESPACE } from "./operator-installation.ts";
import type { RunningPodSimulator } from "./running-operator.ts";

const ENTRY = fileURLToPath(new URL("operator-process.worker.ts", import.meta.url));
/** A kubelet waits ten seconds before the first restart and then backs off; tests cannot wait that long. */
const RESTART_DELAY_MS = 500;

export interface SupervisedOperator extends TrackedOperator, AsyncDisposable {
  /** Exit code or signal of each exited process, in order. */
  readonly ends: readonly (number | string)[];
  /** Queries the current process; throws while none is listening. */
  get(path: "/readyz" | "/healthz" | "/metrics"): Promise<{ readonly status: number; readonly text: string }>;
  /** Kills the current process without cleanup. */
  kill(): void;
}

/** @param pods - simulates its pods */
export async function superviseOperator(world: OperatorEnv, pods: RunningPodSimulator): Promise<SupervisedOperator> {
  const { admin, namespace, server, installation } = world;
  const kubeconfig = await server.userKubeconfig(installation.user, []);
  const [metricsPort = 0] = await freePorts(1);
  const stop = new AbortController();
  const ends: (number | string)[] = [];
  const looks = new Set<string>();
  let child: ChildProcess | undefined;
  const running = (async () => {
    for (let count = 0; !stop.signal.aborted; count++) {
      child = start({ kubeconfig, adminPort: pods.adminPort, metricsPort, podName: `operator-${count}` });
      child.on("message", (name) => {
        if (typeof name === "string") looks.add(name);
      });
      const [code, signal] = (await once(child, "exit")) as [number | null, string | null];
      ends.push(code ?? signal ?? "unknown");
      await sleep(RESTART_DELAY_MS, undefined, { signal: stop.signal }).catch(() => undefined);
    }
  })();
  const get: SupervisedOperator["get"] = async (path) => {
    const answer = await fetch(`http://127.0.0.1:${metricsPort}${path}`, { signal: AbortSignal.timeout(5_000) });
    return { status: answer.status, text: await answer.text() };
  };
  return {
    ends,
    get,
    idle: async () => {
      await pods.looked();
      await untilIdle({ admin, namespace, looks, metrics: async () => (await get("/metrics")).text });
    },
    skip: (skipMs) => {
      // The process may be exiting, and then the write fails.
      if (child?.connected === true) child.send({ skipMs }, () => {});
    },
    kill: () => void child?.kill("SIGKILL"),
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      child?.kill("SIGTERM");
      await running;
    },
  };
}

interface ProcessSettings {
  readonly kubeconfig: string;
  readonly adminPort: number;
  readonly metricsPort: number;
  readonly podName: string;
}

function start({ kubeconfig, adminPort, metricsPort, podName }: ProcessSettings): ChildProcess {
  return spawn(process.execPath, [ENTRY], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    env: {
      PATH: process.env["PATH"],
      KUBECONFIG: kubeconfig,
      ADMIN_PORT: String(adminPort),
      METRICS_PORT: String(metricsPort),
      METRICS_HOST: "127.0.0.1",
      POD_NAME: podName,
      POD_NAMESPACE: OPERATOR_NAMESPACE,
      NODE_IMAGE: "example.test/archive-node",
    },
  });
}
