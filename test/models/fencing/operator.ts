/** A process of the operator with its real decisions, confirmer and poller. The election and the caches are modelled. */
import { isDeepStrictEqual } from "node:util";
import { ANNOTATIONS, type ArchiveNode, type ArchiveNodeStatus } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import { LeaseFence } from "@archivestream/kube-runtime/client/write-fence.ts";
import { LEASE_TIMINGS } from "@archivestream/kube-runtime/runtime/leader-election.ts";
import type { Caches } from "../../../operator/src/cluster/caches.ts";
import type { PodObject } from "../../../operator/src/cluster/workload-objects.ts";
import { type EffectiveNode, effectiveNode } from "../../../operator/src/controllers/archive-node/effective.ts";
import { observe } from "../../../operator/src/controllers/archive-node/observe.ts";
import {
  type ObservedPod,
  type ObservedState,
  podResponses,
  primaryResponse,
} from "../../../operator/src/controllers/archive-node/observed.ts";
import { CurrentRecords } from "../../../operator/src/controllers/archive-node/promotion/current-records.ts";
import { planPromotion } from "../../../operator/src/controllers/archive-node/promotion/promotion.ts";
import {
  primaryStatus,
  promotedCondition,
} from "../../../operator/src/controllers/archive-node/promotion/promotion-status.ts";
import type { PromotionStep } from "../../../operator/src/controllers/archive-node/promotion/promotion-step.ts";
import { assignmentOf } from "../../../operator/src/controllers/archive-node/resources/node-config.ts";
import { planRollout, type RolloutStep } from "../../../operator/src/controllers/archive-node/rollout/pod-order.ts";
import type { AdminClient, AdminTarget } from "../../../operator/src/documents/delivery/client.ts";
import { Confirmer } from "../../../operator/src/documents/delivery/confirmer.ts";
import { AdminError } from "../../../operator/src/documents/delivery/errors.ts";
import { fencedArchive } from "../../../operator/src/documents/delivery/fenced-archive.ts";
import { polledPods } from "../../../operator/src/documents/delivery/polled-pod.ts";
import { AdminPoller } from "../../../operator/src/documents/delivery/poller.ts";
import { type Issued, sequenced } from "../../../operator/src/documents/sequences.ts";
import { FactBoard } from "../../../operator/src/model/facts.ts";
import { type PrimaryRecord, recordAnnotations, revised } from "../../../operator/src/model/primary-record.ts";
import { SETTINGS } from "../../testkit/operator/archive-node-status.ts";
import type { AssigningDocument, Member } from "./member.ts";
import { type Network, Process } from "./network.ts";
import { type ModelledSet, setObject } from "./stateful-set.ts";

export const API_SERVER = "api-server";

/** What a test can remove, to show that the model notices. */
export const GUARDS = [
  "the wait",
  "the proof of leadership",
  "the read of a new leader",
  "the acknowledgement",
  "the deletion of a pod that has not acknowledged",
  "the copy on the claims",
] as const;
export type Guard = (typeof GUARDS)[number];

export interface Objects {
  readonly archive: ArchiveNode;
  /** The template that follows from the spec. */
  readonly template: string;
  readonly set: ModelledSet;
  readonly pods: readonly PodObject[];
  /** Stands for all claims. */
  readonly claim: { readonly metadata: { readonly annotations?: Readonly<Record<string, string>> } };
  /** The condition `Promoted`. */
  readonly promoted?: { readonly reason: string; readonly message: string } | undefined;
  readonly document?: AssigningDocument & Issued;
}

interface Surroundings {
  readonly network: Network;
  readonly random: () => number;
  readonly without: Guard | undefined;
  readonly objects: Objects;
  lease: { readonly holder: string; readonly renewedMs: number };
  readonly write: (changes: Partial<Objects>) => void;
  readonly annotate: (name: string, value: string) => void;
  readonly deletePod: (name: string) => void;
  readonly member: (name: string) => Member;
  readonly checkWriters: () => void;
}

const failed = (error: unknown): never => {
  throw error;
};

export class Operator {
  readonly process: Process;
  /** Its watches deliver nothing until then. */
  staleUntilMs = 0;
  readonly #around: Surroundings;
  readonly #fence: LeaseFence;
  readonly #facts = new FactBoard();
  readonly #signal = new AbortController().signal;
  readonly #records: CurrentRecords;
  readonly #poller: AdminPoller;
  readonly #confirmer: Confirmer;
  #cached: Objects;
  #state: "follower" | "leader" | "deposed" = "follower";
  #issued: Issued | undefined;
  #unfitSinceMs: number | undefined;
  #isQueued = false;
  #cancelRecheck: (() => void) | undefined;

  constructor(host: string, around: Surroundings) {
    const [clock, facts] = [new Process(host), this.#facts];
    this.process = clock;
    this.#around = around;
    this.#cached = around.objects;
    this.#fence = new LeaseFence(clock, LEASE_TIMINGS);
    const read = () => (around.without === "the read of a new leader" ? this.#cached : around.objects);
    const claimsIn = ({ claim }: Objects) => (around.without === "the copy on the claims" ? [] : [claim]);
    this.#records = new CurrentRecords({
      readNode: async () => read().archive,
      readClaims: async () => claimsIn(read()),
      cachedClaims: () => claimsIn(this.#cached),
    });
    const client = this.#client();
    this.#poller = new AdminPoller({ client, facts, clock, failed, hasPeering: () => false, random: around.random });
    this.#confirmer = new Confirmer({
      client,
      facts,
      clock:
        around.without === "the wait"
          ? {
              now: () => clock.now(),
              after: (delayMs, callback) => clock.after(delayMs, callback),
              monotonicMs: () => 100 * clock.monotonicMs(),
            }
          : clock,
      archive: (node) => fencedArchive(this.#cached.archive, this.#cached.pods, facts.of("pod", node), 0),
      isLeading: () => this.#fence.isOpen() || around.without === "the proof of leadership",
      pollNow: (uid) => this.#poller.pollNow(uid),
      failed,
    });
    facts.changes.listen(() => this.#enqueue());
    clock.every(LEASE_TIMINGS.retryMs, () => this.#elect());
  }

  /** Brings its cache up to date, if it can. */
  watch(): void {
    if (this.#cached === this.#around.objects || !this.isInformed) return;
    this.#cached = this.#around.objects;
    this.#enqueue();
  }

  /** Stands for the stop listener, which has the primary polled at once. */
  hearStop({ metadata: { name, uid = "" } }: PodObject): void {
    if (this.#around.network.connects(name, this.process.host)) this.process.after(20, () => this.#poller.pollNow(uid));
  }

  get isInformed(): boolean {
    return this.#reachesApi && Date.now() >= this.staleUntilMs;
  }

  get #reachesApi(): boolean {
    return this.process.isRunning && this.#around.network.connects(this.process.host, API_SERVER);
  }

  #elect(): void {
    this.watch();
    if (this.#state === "leader" && !this.#fence.isOpen()) {
      this.#state = "deposed";
      // A real process exits at once, but safety must not depend on that.
      this.process.after(120_000 * this.#around.random(), () => {
        this.process.isAlive = false;
      });
    }
    if (this.#state === "deposed" || !this.#reachesApi) return;
    if (this.#state === "follower") {
      // A real candidate may see both the last renewal and the expiry one retry late.
      if (Date.now() - this.#around.lease.renewedMs < LEASE_TIMINGS.leaseDurationMs + 7_000) return;
      this.#state = "leader";
      void this.#poller.run(this.#signal);
      this.#enqueue();
    }
    this.#around.lease = { holder: this.process.host, renewedMs: Date.now() };
    this.#fence.renewed(this.process.monotonicMs());
  }

  #enqueue(delayMs = 100): void {
    if (this.#isQueued || this.#state !== "leader") return;
    this.#isQueued = true;
    const run = async () => {
      this.#isQueued = false;
      const { archive } = this.#cached;
      const mayWrite = this.#reachesApi && this.#fence.isOpen();
      if (!mayWrite || !(await this.#records.learn(archive.metadata, archive, this.#signal)))
        return this.#enqueue(1_000);
      const lost = this.#records.lostBy(archive);
      if (lost === undefined) this.#reconcile(archive);
      else this.#record(archive, lost);
    };
    this.process.after(delayMs, () => void run());
  }

  #record(archive: ArchiveNode, record: PrimaryRecord): void {
    if (archive === this.#around.objects.archive) this.#around.annotate(ANNOTATIONS.primary, JSON.stringify(record));
  }

  /** The steps of `reconciler.ts` that concern the primary, in the same order. */
  #reconcile(archive: ArchiveNode): void {
    const around = this.#around;
    const { template, set, pods, document, claim } = this.#cached;
    const [key, now] = [keyText(archive.metadata), new Date()];
    this.#confirmer.update(key);
    const node = effectiveNode(archive, SETTINGS);
    const observed = observe(archive, cachesWith(set, pods), this.#facts);
    if (around.without === "the acknowledgement") forgeAcknowledgement(node, observed);
    if (around.without === "the deletion of a pod that has not acknowledged") trustPresentPod(node, observed);
    const annotations = recordAnnotations(node.primary);
    if (!isDeepStrictEqual(annotations, claim.metadata.annotations))
      around.write({ claim: { metadata: { annotations } } });
    const wanted = { content: assignmentOf(node), digest: JSON.stringify(assignmentOf(node)) };
    const held = podResponses(observed).map(({ report }) => report.status.federation);
    const { issued, content } = sequenced(wanted, { before: this.#issued ?? document, held, createdAt: "", now });
    if (issued !== this.#issued) around.write({ document: content });
    this.#issued = issued;

    const [request, stored] = [archive.metadata.annotations?.[ANNOTATIONS.promote], archive.status?.primary];
    const step = planPromotion({ node, observed, request, stored, unfitSinceMs: this.#unfitSinceMs, now });
    this.#unfitSinceMs = step.unfitSinceMs;
    if (step.replace !== undefined) this.#delete(step.replace);
    const rollout = planRollout({ node, observed, hasNewTemplate: template !== set.template, now });
    this.#advanceRollout(set, template, rollout, step);
    const recheckMs = Math.min(step.recheckMs ?? Infinity, rollout.recheckMs ?? Infinity);
    this.#cancelRecheck?.();
    this.#cancelRecheck = recheckMs < Infinity ? this.process.after(recheckMs, () => this.#enqueue()) : undefined;
    if (step.next === undefined) this.#writeStatus({ node, observed, promotion: step }, stored);
    else this.#record(archive, revised(node.primary, step.next));
    const federation = { sequence: issued.sequence, text: JSON.stringify(content) };
    const documents = { trust: { sequence: 0, text: "" }, federation };
    this.#poller.setPods(key, polledPods(archive, pods, { port: 0, nodeID: undefined, documents }));
  }

  /** An apply has no precondition, so it also succeeds with a stale cache. A deletion does not. */
  #advanceRollout(set: ModelledSet, template: string, rollout: RolloutStep, promotion: PromotionStep): void {
    const { strategy, replace } = rollout;
    const applied = { ...this.#around.objects.set, template, strategy };
    const isShown = template === set.template && isDeepStrictEqual(strategy, set.strategy);
    if (!isShown && !isDeepStrictEqual(applied, this.#around.objects.set)) this.#around.write({ set: applied });
    if (set === this.#around.objects.set && replace !== undefined && promotion.next === undefined)
      this.#delete(replace);
  }

  #delete({ name, uid }: ObservedPod): void {
    if (this.#around.objects.pods.some(({ metadata }) => metadata.uid === uid)) this.#around.deletePod(name);
  }

  #writeStatus(input: Parameters<typeof primaryStatus>[0], stored: ArchiveNodeStatus["primary"]): void {
    const around = this.#around;
    const [status, decision] = [primaryStatus(input, stored, new Date()), promotedCondition(input)];
    const promoted = decision !== undefined && "reason" in decision ? decision : undefined;
    const { archive } = around.objects;
    if (!isDeepStrictEqual(status, archive.status)) around.write({ archive: { ...archive, status } });
    if (!isDeepStrictEqual(promoted, around.objects.promoted)) around.write({ promoted });
  }

  #client(): Pick<AdminClient, "status" | "push" | "report" | "confirm"> {
    const around = this.#around;
    const call = <T>({ address }: AdminTarget, handle: (member: Member) => T | AdminError): Promise<T> => {
      const member = around.member(address);
      return around.network.call<T>(this.process, member.process, () => handle(member));
    };
    return {
      status: (pod) => call(pod, (member) => ({ etag: undefined, status: member.status() })),
      push: (pod, _path, text) => call(pod, (member) => member.take(JSON.parse(text) as AssigningDocument)),
      report: async () => "unknown",
      confirm: (pod, request) =>
        call(pod, ({ lease }) => {
          const response = lease?.fromOperator(request);
          around.checkWriters();
          return response ?? new AdminError("BAD_ANSWER", { pod: pod.pod, status: 404, reason: "confirmation" });
        }),
    };
  }
}

/** Makes the primary's last report name the latest choice, whether or not that has reached it. */
function forgeAcknowledgement(node: EffectiveNode, observed: ObservedState): void {
  const role = primaryResponse(node, observed)?.status.role;
  if (role && node.primary.fencing) role.fencing = { choice: node.primary.fencing.choice };
}

/** Treats the present pod of a revoked primary as the one that acknowledged the successor. */
function trustPresentPod({ primary: { fencing, ordinal } }: EffectiveNode, { pods }: ObservedState): void {
  const pod = pods.find(({ name }) => name === `alpha-${ordinal}`);
  if (fencing?.isRevoked && pod !== undefined) fencing.acknowledgedBy = pod.uid;
}

function cachesWith(set: ModelledSet, pods: readonly PodObject[]): Caches {
  const empty = { get: () => undefined, numbered: () => [] };
  const statefulSets = { get: ({ name }: { name: string }) => (name === "alpha" ? setObject(set) : undefined) };
  const others = { statefulSets, claims: empty, services: empty, secrets: empty, of: () => undefined };
  return { ...others, pods: { numbered: () => pods } } as unknown as Caches; // all that `observe` reads
}
