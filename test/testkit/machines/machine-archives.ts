/** The operator and one archive of each kind in the cluster `archive-machines`, and the placement of their pods. */
import { helmArguments, OPERATOR_NAMESPACE, RELEASE } from "../../../demo/kubernetes/release.mjs";
import { repair, workersOf } from "../../../tools/cluster/faults.mjs";
import { clusterWithImages } from "../../../tools/cluster/images.mjs";
import { createVolumes } from "../../../tools/cluster/machines.mjs";
import { helm, kubectl } from "../cluster/e2e-cluster.ts";
import { applyObjects } from "../cluster/peering-in-cluster.ts";
import { waitUntil } from "../wait-until.ts";

export const NAMESPACE = "archives";
/** Longer than the five minutes that a kubelet may wait before it restarts a container. */
export const PATIENCE = { deadlineMs: 7 * 60_000, everyMs: 2_000 };

export interface ArchiveKind {
  readonly pods: readonly string[];
  /** The volumes cannot move, and alternate between the workers. */
  readonly isLocal?: boolean;
  readonly storage?: object;
  readonly failover?: object;
  readonly index?: object;
  /** The number of pages that the client keeps searching. */
  readonly stock?: number;
}

/** Starts the cluster, or removes the faults and archives of an earlier run from it. */
export async function machineCluster() {
  const { cluster, images } = await clusterWithImages("archive-machines");
  const workers = workersOf(cluster) as [string, string];
  const described = { ...cluster, images, workers, controlPlane: `${cluster.name}-control-plane` };
  await repair(cluster);
  await kubectl(described, ["delete", "namespace", NAMESPACE, "--ignore-not-found", "--timeout=5m"]);
  await kubectl(described, ["create", "namespace", NAMESPACE]);
  // Unlike real machines, these have no idle cores, so a pod gets no more than the share that it requests.
  const values = "resources.requests.cpu=400m,image.pullPolicy=Never,nodeImage.pullPolicy=Never";
  await helm(described, [...helmArguments(images), "--set", values]);
  return described;
}

export type MachineCluster = Awaited<ReturnType<typeof machineCluster>>;

export class MachineArchives {
  readonly cluster: MachineCluster;
  readonly names: readonly string[];
  readonly #kinds: Readonly<Record<string, ArchiveKind>>;

  constructor(cluster: MachineCluster, kinds: Readonly<Record<string, ArchiveKind>>) {
    this.cluster = cluster;
    this.names = Object.keys(kinds);
    this.#kinds = kinds;
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return kubectl(this.cluster, ["-n", NAMESPACE, ...args]);
  }

  field(object: string, path: string): Promise<string> {
    return this.kubectl("get", object, "-o", `jsonpath=${path}`);
  }

  podsOf(name: string): readonly string[] {
    return this.#kinds[name]?.pods ?? [];
  }

  stockOf(name: string): number | undefined {
    return this.#kinds[name]?.stock;
  }

  primaryOf(name: string): Promise<string> {
    return this.field(`archivenode/${name}`, "{.status.primary.pod}");
  }

  async create(failoverDelay: string): Promise<void> {
    const kinds = Object.entries(this.#kinds);
    const claims = kinds.flatMap(([, { pods, isLocal }]) =>
      pods.map((pod, at) => ({
        namespace: NAMESPACE,
        name: `${pod.includes("-reader-") ? "cache" : "data"}-${pod}`,
        machine: isLocal ? this.cluster.workers[at % 2] : undefined,
      })),
    );
    await createVolumes(this.cluster, claims);
    const archives = kinds.map(([name, { pods, storage, failover, index }]) => ({
      apiVersion: "archivestream.io/v1alpha1",
      kind: "ArchiveNode",
      metadata: { namespace: NAMESPACE, name },
      spec: {
        replicas: pods.length,
        storage: { size: "1Gi", ...storage },
        browser: { mode: "Never" },
        failover: { delay: failoverDelay, ...failover },
        index,
      },
    }));
    await applyObjects(this.cluster, ...archives);
    await this.untilReady();
  }

  /** Also checks the pods, because the status of an archive may be older than a fault. */
  async untilReady(): Promise<void> {
    const path =
      '{range .items[*]}{.metadata.name}={.metadata.deletionTimestamp}{.status.conditions[?(@.type=="Ready")].status} {end}';
    const wanted = this.names.flatMap((name) => [name, ...this.podsOf(name)]);
    const areReady = async () => {
      const states = (await this.field("archivenodes,pods", path)).split(" ");
      const unready = wanted.filter((name) => !states.includes(`${name}=True`));
      if (unready.length > 0) throw new Error(`not ready: ${unready.join(", ")}`);
      return true;
    };
    await waitUntil("all archives and their pods", areReady, PATIENCE);
  }

  /** Waits until the primary has acknowledged a successor, and returns that pod. */
  untilSuccessor(name: string): Promise<string> {
    const successor = async () => (await this.field(`archivenode/${name}`, "{.status.primary.successor}")) || undefined;
    return waitUntil(`a successor in ${name}`, successor, PATIENCE);
  }

  /** Evicts a pod as a drain does. Throws if its disruption budget forbids that. */
  evict(name: string): Promise<string> {
    const path = `/api/v1/namespaces/${NAMESPACE}/pods/${name}/eviction`;
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
    return kubectl(this.cluster, ["create", "--raw", path, "-f", "-"], JSON.stringify(eviction));
  }

  /** Puts each archive's primary on the first worker, its second pod on the other, and both operator pods on `operatorMachine`. */
  async arrange(operatorMachine: string): Promise<void> {
    await this.#move(OPERATOR_NAMESPACE, `app.kubernetes.io/instance=${RELEASE}`, operatorMachine, () =>
      kubectl(this.cluster, ["-n", OPERATOR_NAMESPACE, "rollout", "status", `deployment/${RELEASE}`, "--timeout=7m"]),
    );
    for (const [at, machine] of this.cluster.workers.entries()) {
      const pods = this.names.flatMap((name) => this.podsOf(name)[at] ?? []);
      const selector = `statefulset.kubernetes.io/pod-name in (${pods.join(",")})`;
      await this.#move(NAMESPACE, selector, machine, () => this.untilReady());
    }
    await Promise.all(this.names.map((name) => this.promote(name, `${name}-0`)));
    await this.untilReady();
  }

  async #move(namespace: string, selector: string, machine: string, untilReplaced: () => Promise<unknown>) {
    const others = this.cluster.workers.filter((worker) => worker !== machine);
    await this.kubectl("cordon", ...others);
    const misplaced = [`--selector=${selector}`, `--field-selector=spec.nodeName!=${machine}`];
    await kubectl(this.cluster, ["-n", namespace, "delete", "pods", ...misplaced]);
    await untilReplaced();
    await this.kubectl("uncordon", ...others);
  }

  async promote(name: string, pod: string): Promise<void> {
    if ([pod, ""].includes(await this.primaryOf(name))) return;
    const term = await this.field(`archivenode/${name}`, "{.status.primary.term}");
    await this.kubectl("annotate", "--overwrite", `archivenode/${name}`, `archivestream.io/promote=${pod}@${term}`);
    await waitUntil(`the promotion of ${pod}`, async () => (await this.primaryOf(name)) === pod, PATIENCE);
  }
}
