/** The kubelet and the node controller of one machine, for the model of fencing. The machine has the name of its only pod. */
import type { PodObject } from "../../../operator/src/cluster/workload-objects.ts";
import type { Member } from "./member.ts";
import type { Network, Process } from "./network.ts";
import { API_SERVER, type Objects } from "./operator.ts";

export const KUBELET_PERIOD_MS = 5_000;
const UNREADY_AFTER_MS = 45_000;
/** These two are shorter than in a real cluster, so that they happen during the faults. */
const EVICTED_AFTER_MS = 100_000;
const LONGEST_BACK_OFF_MS = 40_000;
/** A primary whose pod is deleted waits for a switchover until this long before the end of its grace period. */
const LAST_OF_GRACE_MS = 50_000;

/** What is wrong with a pod. `lacksFencing` applies to pods that begin meanwhile, and stays with them. */
export type Defect = "crashes" | "waitsForDisk" | "lacksImage" | "opensSlowly" | "lacksFencing";

interface Surroundings {
  readonly network: Network;
  readonly clock: Process;
  readonly random: () => number;
  readonly objects: Objects;
  readonly hasDefect: (member: Member, defect: Defect) => boolean;
  readonly kill: (host: string) => void;
  readonly pod: (name: string) => PodObject;
  readonly putPod: (pod: PodObject) => void;
  readonly deletePod: (name: string) => void;
  readonly replacePod: (name: string) => void;
}

/** The pod that has begun on this machine. */
interface Sandbox {
  readonly uid: string | undefined;
  readonly startTime: string;
  restarts: number;
  /** Absent while the container does not run. */
  startedAt: string | undefined;
  backOffMs: number;
  nextStartMs: number;
}

export class Kubelet {
  readonly #member: Member;
  readonly #cluster: Surroundings;
  #heartbeatMs = Date.now();
  #sandbox: Sandbox | undefined;

  constructor(member: Member, cluster: Surroundings) {
    this.#member = member;
    this.#cluster = cluster;
  }

  tick(): void {
    const cluster = this.#cluster;
    const { network } = cluster;
    const { name, process } = this.#member;
    const isConnected = network.connects(name, API_SERVER) && process.frozenUntilMs <= Date.now();
    if (isConnected || network.off.has(API_SERVER)) this.#heartbeatMs = Date.now();
    if (isConnected) this.#acceptPod();
    // A container restarts without the API server, with the documents that it had.
    if (!network.off.has(name) && this.#sandbox?.uid === cluster.pod(name).metadata.uid) this.#keepRunning();
    if (isConnected) this.#report();
    const pod = cluster.pod(name);
    if (pod.spec === undefined) return;
    const silentMs = Date.now() - this.#heartbeatMs;
    if (silentMs > UNREADY_AFTER_MS) cluster.putPod({ ...pod, status: { ...pod.status, ...readiness(pod, false) } });
    if (silentMs > EVICTED_AFTER_MS) cluster.deletePod(name);
  }

  #has(defect: Defect): boolean {
    return this.#cluster.hasDefect(this.#member, defect);
  }

  #acceptPod(): void {
    const [cluster, member] = [this.#cluster, this.#member];
    const { deletionTimestamp } = cluster.pod(member.name).metadata;
    if (deletionTimestamp !== undefined && !this.#awaitsSwitchover(deletionTimestamp)) cluster.replacePod(member.name);
    const { uid } = cluster.pod(member.name).metadata;
    const isNew = this.#sandbox?.uid !== uid;
    if (isNew) {
      cluster.kill(member.name);
      this.#sandbox = undefined;
      if (this.#has("waitsForDisk") || this.#has("lacksImage")) return;
      const startTime = new Date().toISOString();
      this.#sandbox = { uid, startTime, restarts: -1, startedAt: undefined, backOffMs: 0, nextStartMs: 0 };
      member.hasFencing = !this.#has("lacksFencing");
    }
    const { document } = cluster.objects;
    if (document !== undefined && (isNew || cluster.random() < 0.1)) member.take(document);
  }

  #awaitsSwitchover(endsBefore: string): boolean {
    const { process, lease } = this.#member;
    return process.isListening && lease !== undefined && Date.now() < Date.parse(endsBefore) - LAST_OF_GRACE_MS;
  }

  #keepRunning(): void {
    const [sandbox, member, { random, clock }] = [this.#sandbox, this.#member, this.#cluster];
    if (sandbox === undefined) return;
    if (member.process.isAlive) {
      if (this.#has("crashes")) this.#cluster.kill(member.name);
      else sandbox.backOffMs = 0;
      return;
    }
    if (sandbox.startedAt !== undefined) {
      sandbox.startedAt = undefined;
      sandbox.nextStartMs = Date.now() + sandbox.backOffMs;
      sandbox.backOffMs = Math.min(LONGEST_BACK_OFF_MS, 2 * sandbox.backOffMs || 10_000);
    }
    if (Date.now() < sandbox.nextStartMs) return;
    sandbox.restarts += 1;
    sandbox.startedAt = new Date().toISOString();
    member.restart();
    const { process } = member;
    // A container that keeps crashing is sometimes ready for a moment, but not at its pod's first start.
    const crashesEarly = this.#has("crashes") && (sandbox.restarts === 0 || random() < 0.9);
    if (!this.#has("opensSlowly") && !crashesEarly) return;
    process.isOpening = true;
    const open = (): void => {
      if (this.#has("opensSlowly") || this.#has("crashes")) process.after(KUBELET_PERIOD_MS, open);
      else process.isOpening = false;
    };
    clock.after(KUBELET_PERIOD_MS, open);
  }

  #report(): void {
    const { name, process } = this.#member;
    const pod = this.#cluster.pod(name);
    const { restarts = 0, startedAt } = this.#sandbox ?? {};
    const beforeStart = this.#has("lacksImage") ? "ImagePullBackOff" : "ContainerCreating";
    const reason = this.#sandbox === undefined ? beforeStart : "CrashLoopBackOff";
    const state = startedAt === undefined ? { waiting: { reason } } : { running: { startedAt } };
    const status = {
      ...(this.#sandbox && { podIP: name, startTime: this.#sandbox.startTime }),
      ...readiness(pod, process.isListening),
      containerStatuses: [{ name: "archive-node", restartCount: restarts, state }],
    };
    this.#cluster.putPod({ ...pod, spec: { nodeName: name }, status });
  }
}

function readiness(pod: PodObject, isReady: boolean) {
  const status = isReady ? "True" : "False";
  const before = pod.status?.conditions?.find((one) => one.type === "Ready" && one.status === status);
  return { conditions: [before ?? { type: "Ready", status, lastTransitionTime: new Date().toISOString() }] };
}
