/**
 * Maintenance and faults of the machines of `archive-machines`. `repair` ends all of them. No dependencies.
 * As a script: `node tools/cluster/faults.mjs drain|kill|freeze|partition WORKER`, `stop-control-plane` or `repair`.
 */
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { output } from "../scripts/command.mjs";
import { runScript } from "../scripts/script.mjs";
import { PlainError } from "../scripts/steps.mjs";
import { describeCluster, isReady } from "./kind.mjs";
import { connectMachines, containerEngine, runOnMachine } from "./machines.mjs";

/** @typedef {import("./kind.mjs").Cluster} Cluster */

const MANIFESTS = "/etc/kubernetes/manifests";
const STOPPED_MANIFESTS = "/etc/kubernetes/stopped";
const API_SERVER_MS = 180_000;

/** @type {(cluster: Cluster) => string[]} */
export const workersOf = ({ machines }) => machines.slice(1).map(({ name }) => name);

/** @type {(cluster: Cluster, worker: string) => Promise<unknown>} */
export const drain = ({ env }, worker) =>
  output("kubectl", ["drain", worker, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=6m"], { env });

/** @type {(cluster: Cluster, worker: string) => Promise<unknown>} */
export const kill = (cluster, worker) => containerEngine(cluster, "kill", worker);

/**
 * Stops all processes of the worker. Its clocks run on, and its kernel still accepts connections.
 *
 * @type {(cluster: Cluster, worker: string) => Promise<unknown>}
 */
export const freeze = (cluster, worker) => containerEngine(cluster, "pause", worker);

/**
 * Drops all packets to and from the worker. Its pods still reach each other.
 *
 * @param {Cluster} cluster
 * @param {string} worker
 * @param {string[]} clients addresses that still reach both sides
 */
export async function partition(cluster, worker, clients = []) {
  const rules = [...clients.flatMap((address) => [`-s ${address} -j RETURN`, `-d ${address} -j RETURN`]), "-j DROP"];
  await runOnMachine(cluster, worker, [
    "if iptables -t mangle -N PARTITION; then",
    "iptables -t mangle -A PREROUTING -i eth0 -j PARTITION",
    "iptables -t mangle -A POSTROUTING -o eth0 -j PARTITION",
    "fi",
    ...rules.map((rule) => `iptables -t mangle -A PARTITION ${rule}`),
  ]);
}

/**
 * Stops the API server, the scheduler and the controllers. DNS and other pods on their machine keep running.
 *
 * @param {Cluster} cluster
 */
export async function stopControlPlane(cluster) {
  const commands = [`mkdir -p ${STOPPED_MANIFESTS}`, `mv ${MANIFESTS}/kube-*.yaml ${STOPPED_MANIFESTS}`];
  await runOnMachine(cluster, cluster.machines[0].name, commands);
  await untilApiServer(cluster, "stop");
}

/** @type {(cluster: Cluster, change: "start" | "stop") => Promise<void>} */
async function untilApiServer(cluster, change) {
  const deadline = AbortSignal.timeout(API_SERVER_MS);
  while ((await isReady(cluster)) !== (change === "start")) {
    if (deadline.aborted) throw new PlainError(`The API server of ${cluster.name} did not ${change}.`);
    await delay(1_000);
  }
}

/**
 * Brings every machine back with its volumes, and lets it take pods again.
 *
 * @param {Cluster} cluster
 */
export async function repair(cluster) {
  for (const { name } of cluster.machines) {
    const state = await containerEngine(cluster, "inspect", "--format={{.State.Status}}", name);
    if (state !== "running") await containerEngine(cluster, state === "paused" ? "unpause" : "start", name);
    await runOnMachine(cluster, name, [
      "if iptables -t mangle -S PARTITION; then iptables -t mangle -F PARTITION; fi",
      `if [ -d ${STOPPED_MANIFESTS} ]; then mv ${STOPPED_MANIFESTS}/* ${MANIFESTS}; rmdir ${STOPPED_MANIFESTS}; fi`,
    ]);
  }
  await connectMachines(cluster);
  await untilApiServer(cluster, "start");
  await output("kubectl", ["uncordon", ...workersOf(cluster)], { env: cluster.env });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await runScript(async () => {
    const [verb, worker] = process.argv.slice(2);
    const cluster = await describeCluster("archive-machines");
    const workers = workersOf(cluster);
    const ofWorker = workers.includes(worker) ? { drain, kill, freeze, partition } : {};
    const action = { ...ofWorker, "stop-control-plane": stopControlPlane, repair }[verb];
    if (action === undefined) {
      throw new PlainError(
        `usage: node tools/cluster/faults.mjs drain|kill|freeze|partition ${workers.join("|")}\n       node tools/cluster/faults.mjs stop-control-plane|repair`,
      );
    }
    await action(cluster, worker);
  });
}
