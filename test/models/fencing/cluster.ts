/** Kubernetes as the model of fencing needs it: one archive with a machine for each pod, and two pods of the operator. */
import { type ArchiveNodeSpec, LABELS } from "@archivestream/crds";
import type { PodObject } from "../../../operator/src/cluster/workload-objects.ts";
import { type PrimaryRecord, primaryRecord } from "../../../operator/src/model/primary-record.ts";
import { archiveNode } from "../../testkit/operator/archive-node-builder.ts";
import { type Defect, KUBELET_PERIOD_MS, Kubelet } from "./kubelet.ts";
import { Member } from "./member.ts";
import { Network, Process } from "./network.ts";
import { API_SERVER, type Guard, type Objects, Operator } from "./operator.ts";
import { firstSet, isComplete, newestRevision, podToReplace, REVISION_LABEL, revisionOf } from "./stateful-set.ts";

export class Cluster implements Disposable {
  readonly random: () => number;
  readonly without: Guard | undefined;
  readonly network: Network;
  readonly clock = new Process(API_SERVER);
  readonly members: readonly Member[];
  operators: readonly Operator[] = [];
  objects: Objects;
  lease = { holder: "", renewedMs: 0 };
  /** The first members that could write at the same time. */
  conflict: string | undefined;
  readonly defects = new Set<{ readonly defect: Defect; readonly affects: (member: Member) => boolean }>();
  #createdPods = 0;
  #changes = 0;

  constructor(spec: ArchiveNodeSpec, random: () => number, without?: Guard) {
    this.random = random;
    this.without = without;
    this.network = new Network(random);
    this.members = Array.from({ length: spec.replicas ?? 1 }, (_none, at) => new Member(`alpha-${at}`, this));
    const set = firstSet(this.members.length);
    this.objects = {
      archive: archiveNode({ spec }),
      template: set.template,
      set,
      pods: [],
      claim: { metadata: {} },
    };
    this.write({ pods: this.members.map(({ name }) => this.#newPod(name)) });
    const kubelets = this.members.map((member) => new Kubelet(member, this));
    for (const kubelet of kubelets) kubelet.tick();
    this.operators = ["operator-a", "operator-b"].map((host) => new Operator(host, this));
    this.clock.every(KUBELET_PERIOD_MS, () => {
      for (const kubelet of kubelets) kubelet.tick();
      const outdated = podToReplace(this.objects.set, this.objects.pods);
      if (outdated !== undefined) this.deletePod(outdated.metadata.name);
      this.operators = this.operators.map((one) => (one.process.isAlive ? one : new Operator(one.process.host, this)));
    });
  }

  get record(): PrimaryRecord {
    const [own, copy] = [this.objects.archive, this.objects.claim].map(({ metadata }) => metadata.annotations);
    return primaryRecord({ ...copy, ...own });
  }

  get writers(): readonly string[] {
    return this.members.filter(({ mayWrite, process }) => mayWrite && process.isListening).map(({ name }) => name);
  }

  get processes(): readonly Process[] {
    return [...this.members, ...this.operators].map(({ process }) => process);
  }

  get isRolledOut(): boolean {
    const { template, set, pods } = this.objects;
    return set.template === template && isComplete(set, pods);
  }

  /**
   * Changes the spec, so that the operator writes a new template.
   *
   * @param defect - of the pods that get the change
   * @returns a function that reverts it
   */
  change(defect?: Defect): () => void {
    this.#changes += 1;
    const change = ` ${defect ?? "good"}(${this.#changes})`;
    this.write({ template: this.objects.template + change });
    return () => this.write({ template: this.objects.template.replace(change, "") });
  }

  /** As `kubectl rollout restart` does. */
  restart(): void {
    const { set } = this.objects;
    this.write({ set: { ...set, restarts: set.restarts + 1 } });
  }

  /** As the kubelet does when its machine shuts down. The pod is not deleted. */
  tellToStop(name: string): void {
    const { process } = this.member(name);
    process.isStopping = true;
    for (const operator of this.operators) operator.hearStop(this.pod(name));
    process.after(8_000, () => this.kill(name));
  }

  checkWriters(): void {
    const names = this.members.filter(({ mayWrite }) => mayWrite).map(({ name }) => name);
    if (names.length > 1) this.conflict ??= `${names.join(" and ")}: ${JSON.stringify(this.record)}`;
  }

  hasDefect(member: Member, defect: Defect): boolean {
    if (revisionOf(this.pod(member.name)).includes(defect)) return true;
    return [...this.defects].some((one) => one.defect === defect && one.affects(member));
  }

  member(name: string): Member {
    return this.members.find((one) => one.name === name) as Member;
  }

  write(changes: Partial<Objects>): void {
    this.objects = { ...this.objects, ...changes };
    for (const operator of this.operators) operator.watch();
  }

  annotate(name: string, value: string | undefined): void {
    const { archive } = this.objects;
    const { [name]: _before, ...others } = archive.metadata.annotations ?? {};
    const annotations = value === undefined ? others : { ...others, [name]: value };
    this.write({ archive: { ...archive, metadata: { ...archive.metadata, annotations } } });
  }

  kill(host: string): void {
    for (const process of this.processes) if (process.host === host) process.isAlive = false;
  }

  powerOff(host: string): void {
    this.network.off.add(host);
    this.kill(host);
  }

  deletePod(name: string): void {
    const pod = this.pod(name);
    const deletionTimestamp = new Date(Date.now() + 60_000).toISOString();
    if (pod.spec !== undefined) this.putPod({ ...pod, metadata: { deletionTimestamp, ...pod.metadata } });
  }

  /** As the taint `out-of-service` does. The replacement waits for its machine. */
  replacePod(name: string): void {
    this.putPod(this.#newPod(name));
  }

  [Symbol.dispose](): void {
    for (const process of [this.clock, ...this.processes]) process.isAlive = false;
  }

  pod(name: string): PodObject {
    return this.objects.pods.find(({ metadata }) => metadata.name === name) as PodObject;
  }

  putPod(pod: PodObject): void {
    const before = this.pod(pod.metadata.name);
    if (JSON.stringify(before) === JSON.stringify(pod)) return;
    this.write({ pods: this.objects.pods.map((one) => (one === before ? pod : one)) });
  }

  #newPod(name: string): PodObject {
    this.#createdPods += 1;
    const [uid, creationTimestamp] = [`pod-${this.#createdPods}`, new Date().toISOString()];
    const labels = { [LABELS.node]: "alpha", [REVISION_LABEL]: newestRevision(this.objects.set) };
    const metadata = { name, uid, creationTimestamp, labels };
    return {
      apiVersion: "v1",
      kind: "Pod",
      metadata,
      status: { conditions: [{ type: "PodScheduled", status: "False" }] },
    };
  }
}
