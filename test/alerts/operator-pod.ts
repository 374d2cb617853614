/** An installation of the operator as a process of its own, with the scrape target that the chart gives it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { PORTS } from "@archivestream/node/contract";
import { renderIn } from "../testkit/api-server/chart.ts";
import { freePort } from "../testkit/free-port.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { DEADLINE_MS } from "./deadline.ts";
import type { Pod } from "./pods/pod-files.ts";
import { type Service, type ServiceMonitor, type Target, targetsOf } from "./scrape.ts";

const ENTRY = fileURLToPath(new URL("../testkit/operator/operator-process.worker.ts", import.meta.url));

export interface OperatorSettings {
  readonly namespace: string;
  readonly kubeconfig: string;
  readonly environment: Readonly<Record<string, string>>;
}

export interface OperatorPod extends AsyncDisposable {
  readonly name: string;
  readonly targets: readonly Target[];
  /** Lets time pass for its timers. A leader would lose its Lease. */
  skip(ms: number): void;
  signal(name: NodeJS.Signals): void;
}

export async function startOperatorPod({ namespace, kubeconfig, environment }: OperatorSettings): Promise<OperatorPod> {
  const port = await freePort();
  const manifests = (await renderIn(namespace, ["metrics.serviceMonitor.enabled=true"])) as readonly KubeObject[];
  const rendered = <T extends KubeObject>(kind: string) => manifests.find((one) => one.kind === kind) as T;
  const deployment = rendered<KubeObject & { readonly spec: { readonly template: Pod } }>("Deployment");
  const { template } = deployment.spec;
  const name = `${deployment.metadata.name}-${port}`;
  const pod = { ...template, metadata: { ...template.metadata, namespace, name }, status: { podIP: "127.0.0.1" } };
  const targets = targetsOf(rendered<ServiceMonitor>("ServiceMonitor"), [rendered<Service>("Service")], [pod]);
  // The kernel kills it when the test ends, however that ends.
  const child = spawn("setpriv", ["--pdeathsig", "KILL", process.execPath, ENTRY], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    env: {
      PATH: process.env["PATH"],
      NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
      KUBECONFIG: kubeconfig,
      ADMIN_PORT: String(PORTS.admin),
      METRICS_HOST: "127.0.0.1",
      METRICS_PORT: String(port),
      POD_NAME: name,
      POD_NAMESPACE: namespace,
      NODE_IMAGE: "example.test/archive-node",
      ...environment,
    },
  });
  const ended = once(child, "exit");
  const stop = async () => {
    child.kill("SIGCONT");
    child.kill("SIGTERM");
    await ended;
  };
  const isLive = async () => (await fetch(`http://127.0.0.1:${port}/healthz`)).ok;
  await waitUntil("the operator to start", isLive, { deadlineMs: DEADLINE_MS, everyMs: 500 }).catch(async (error) => {
    await stop();
    throw error;
  });
  return {
    name,
    targets: targets.map(({ url, labels }) => ({
      url: url.replace(/:\d+\//, `:${port}/`),
      labels: { ...labels, instance: `127.0.0.1:${port}` },
    })),
    skip: (skipMs) => void child.send({ skipMs }),
    signal: (signal) => void child.kill(signal),
    [Symbol.asyncDispose]: stop,
  };
}
