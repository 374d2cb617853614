/** Does the work of the kubelet and of cluster DNS for the pods of archives, and runs the real node in each. */
import { randomInt } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { type KubeObject, keyOf, keyText } from "@archivestream/kube-runtime/client/objects.ts";
import { wholeSeconds } from "../../../node/src/model/whole-seconds.ts";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { type PodCaches, startPodCaches } from "../../testkit/operator/pod-caches.ts";
import type { PodSimulatorReader } from "../../testkit/operator/pod-mounts.ts";
import { PodSimulator } from "../../testkit/operator/pod-simulator.ts";
import { mountedFiles, type Pod } from "./pod-files.ts";
import { PodProcess } from "./pod-process.ts";

const PERIOD_MS = 1_000;

interface Claim extends KubeObject {
  readonly spec: { readonly resources: { readonly requests: { readonly storage: string } } };
}

interface Slot {
  readonly process: PodProcess;
  volumeBytes: number;
  /** Of the Pod object that the process belongs to. */
  uid?: string | undefined;
  /** As last reported for that object. */
  isReady?: boolean | undefined;
}

export class Kubelet implements AsyncDisposable {
  readonly #client: KubeClient;
  readonly #folder: string;
  readonly #caches: PodCaches;
  readonly #stop = new AbortController();
  /** By `namespace/name` of the pod. */
  readonly #slots = new Map<string, Slot>();
  /** Addresses by DNS name. */
  readonly #hosts = new Map([["localhost", "127.0.0.1"]]);
  /** A part of loopback that other test runs are unlikely to use. */
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  readonly #running: Promise<void>;

  /** @param folder - for the files and logs of the pods */
  constructor(client: KubeClient, folder: string) {
    this.#client = client;
    this.#folder = folder;
    this.#caches = startPodCaches({ client, namespaces: [] });
    this.#running = this.#run();
  }

  get pods(): readonly Pod[] {
    return this.#caches.reader.list<Pod>("Pod");
  }

  /** @throws {Error} the pod has never run */
  process(namespace: string, name: string): PodProcess {
    const slot = this.#slots.get(keyText({ namespace, name }));
    if (slot === undefined) throw new Error(`pod ${namespace}/${name} has never run`);
    return slot.process;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    const { reader } = this.#caches;
    const claimsOnly: PodSimulatorReader = { ...reader, list: (kind) => (kind === "Pod" ? [] : reader.list(kind)) };
    const provisioner = new PodSimulator({ client: this.#client, signal, reader: claimsOnly });
    while (!signal.aborted) {
      const uids = new Set(this.pods.map(({ metadata }) => metadata.uid));
      const orphans = [...this.#slots.values()].filter(({ uid }) => !uids.has(uid));
      await Promise.all(orphans.map(({ process }) => process.stop()));
      // Objects are deleted while a round works on them. The next round follows soon.
      await Promise.allSettled([provisioner.step(), ...this.pods.map((pod) => this.#sync(pod))]);
      await sleep(PERIOD_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #sync(pod: Pod): Promise<void> {
    const files = mountedFiles(this.#caches.reader, pod);
    const slot = this.#slotOf(pod);
    // The API server deletes these pods at once, because they are not assigned to a machine.
    if (files === undefined || slot === undefined || pod.metadata.deletionTimestamp !== undefined) return;
    const { process } = slot;
    if (slot.uid !== pod.metadata.uid) {
      await process.stop();
      slot.uid = pod.metadata.uid;
      slot.isReady = undefined;
    }
    const hosts = [...this.#hosts].map(([name, address]) => `${address} ${name}\n`).join("");
    await process.write("/etc/hosts", Buffer.from(hosts));
    await process.write("/etc/nsswitch.conf", Buffer.from("hosts: files\n"));
    for (const [path, content] of files) await process.write(path, content);
    if (!process.isRunning && !process.isDown) await process.start(pod);
    const isReady = await process.isReady();
    if (isReady !== slot.isReady) await this.#report(pod, process.address, isReady);
    slot.isReady = isReady;
  }

  /** @returns `undefined` while the pod has no claim */
  #slotOf(pod: Pod): Slot | undefined {
    const { namespace = "", name } = pod.metadata;
    const [claimName = ""] = pod.spec.volumes.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []);
    const claim = this.#caches.reader.get<Claim>("PersistentVolumeClaim", { namespace, name: claimName });
    if (claim === undefined) return undefined;
    const volumeBytes = bytesOf(claim.spec.resources.requests.storage);
    const key = keyText(keyOf(pod));
    const address = `${this.#network}.${this.#slots.size + 1}`;
    const slot = this.#slots.get(key) ?? {
      process: new PodProcess(join(this.#folder, key), address, volumeBytes),
      volumeBytes,
    };
    this.#slots.set(key, slot);
    if (slot.volumeBytes !== volumeBytes) slot.process.resizeVolume(volumeBytes);
    slot.volumeBytes = volumeBytes;
    this.#hosts.set(`${pod.spec.hostname}.${pod.spec.subdomain}.${namespace}.svc`, slot.process.address);
    // The Service of an archive leads to its first pod.
    if (name.endsWith("-0")) this.#hosts.set(`${name.slice(0, -2)}.${namespace}.svc`, slot.process.address);
    return slot;
  }

  async #report(pod: Pod, podIP: string, isReady: boolean): Promise<void> {
    const lastTransitionTime = wholeSeconds(new Date());
    const statuses = { PodScheduled: true, Initialized: true, ContainersReady: isReady, Ready: isReady };
    const conditions = Object.entries(statuses).map(([type, holds]) => ({
      type,
      status: holds ? "True" : "False",
      lastTransitionTime,
    }));
    await this.#client.patch(
      { resource: RESOURCES.Pod, key: keyOf(pod) },
      { status: { phase: "Running", podIP, podIPs: [{ ip: podIP }], conditions } },
      { subresource: "status", contentType: "application/merge-patch+json", fieldManager: "kubelet" },
      this.#stop.signal,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#running;
    await Promise.all([...this.#slots.values()].map(({ process }) => process[Symbol.asyncDispose]()));
    await this.#caches[Symbol.asyncDispose]();
  }
}

/** Sizes in these tests are whole gibibytes. */
function bytesOf(quantity: string): number {
  if (!/^\d+Gi$/.test(quantity)) throw new Error(`unsupported size ${quantity}`);
  return Number.parseInt(quantity, 10) * 2 ** 30;
}
