/**
 * Polls every pod, often while something lags and rarely otherwise. One poll reads the status, pushes the documents
 * that the pod lacks, and reads its reports on peers, policies, discoveries and copies, all over one connection. Each response
 * has an ETag, so an idle pod responds with 304.
 *
 * Responses are published as facts without interpretation. Nothing runs between polls: the ArchiveNode controller
 * passes on changes of pods and documents.
 */
import { addAbortListener } from "node:events";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { NO_QUEUE_METRICS, WorkQueue } from "@archivestream/kube-runtime/runtime/work-queue.ts";
import { ADMIN_PATHS, type AdminStatus } from "@archivestream/node/contract";
import { type FactBoard, nodeFacts } from "../../model/facts.ts";
import type { AdminClient, PushOutcome } from "./client.ts";
import { AdminError, isSilence } from "./errors.ts";
import type { PolledPod } from "./polled-pod.ts";
import { REPORT_PAGES, type ReportPage } from "./reports.ts";
import { ADMIN_PACE, FAILURE_SPACING_MS, Pace, PollSlots, promotionPollMs, retryPollMs } from "./schedule.ts";

export interface PollerDeps {
  readonly client: Pick<AdminClient, "status" | "push" | "report">;
  readonly facts: FactBoard;
  readonly clock: Clock;
  /** Whether the node has peers, discovery, open invitations, wanted copies, crawls or ArchiveCollections. Only then does its primary have reports. */
  readonly hasPeering: (node: string) => boolean;
  /** Polling interval for reports when there are few pods, in milliseconds. */
  readonly reportPeriodMs?: number | undefined;
  /** Called with errors other than failed requests. */
  readonly failed: (error: unknown) => void;
  readonly random: () => number;
}

interface PollState {
  pod: PolledPod;
  etag: string | undefined;
  status: AdminStatus | undefined;
  /** Failed polls in a row. */
  failures: number;
  /** Its last poll got no answer at all. */
  isSilent?: boolean;
  /** Monotonic time of the last failure that was counted. */
  failedAtMs: number;
  /** Monotonic time at which a promotion in its archive last advanced. */
  promotionStepMs: number;
  /** Monotonic time of its next routine poll. */
  slotMs: number;
  /** Until this monotonic time, handshakes and first copies after a new federation document are followed closely. */
  settlingUntilMs: number;
  /** Whether its reports are read. */
  hasReports: boolean;
  reportEtags: Partial<Record<ReportPage, string | undefined>>;
}

interface Pushed {
  readonly name: "trust" | "federation" | "settings";
  readonly outcome: PushOutcome;
}

/** Concurrent polls. Even if every one times out after 5 s, 1,000 pods are polled in about five minutes. */
const CONCURRENCY = 16;
/** The pods of a dead machine must leave workers for the pods that take over from them. */
const SILENT_CONCURRENCY = 12;
/** A single lost packet must not change a condition. */
const FAILURES_BEFORE_REPORT = 3;
const STATUS_PERIOD_MS = 60_000;
const REPORT_PERIOD_MS = 10_000;
/**
 * Routine polls per period, for pods without and with reports: three a second. Each needs a TLS handshake, and these are
 * most of the work of an idle operator.
 */
const STATUS_POLLS = 180;
const REPORT_POLLS = 30;
/** Delay before polling a pod that accepted a document, or that could not be polled for lack of a client certificate. */
const SOON_MS = 500;
/** A pod that has a new federation document will soon have new reports. */
const AFTER_DOCUMENT_MS = 1_000;
const SETTLING_MS = 60_000;
/** Queue priorities: a changed pod or document comes before the polls of a restart. */
const CHANGED = 100;
const ROUTINE = 0;

export class AdminPoller {
  readonly #deps: PollerDeps;
  /** UIDs of pods. */
  readonly #queue: WorkQueue;
  readonly #pace: Pace;
  /** By pod UID. */
  readonly #states = new Map<string, PollState>();
  /** By `namespace/name` of the ArchiveNode. */
  readonly #podsOfNodes = new Map<string, readonly PolledPod[]>();
  /** UIDs of the silent pods that are being polled. */
  readonly #silentPolls = new Set<string>();
  readonly #statusSlots = new PollSlots(STATUS_PERIOD_MS, STATUS_POLLS);
  readonly #reportSlots: PollSlots;

  constructor(deps: PollerDeps) {
    this.#deps = deps;
    this.#queue = new WorkQueue(deps.clock, NO_QUEUE_METRICS);
    this.#pace = new Pace(deps.clock, ADMIN_PACE);
    this.#reportSlots = new PollSlots(deps.reportPeriodMs ?? REPORT_PERIOD_MS, REPORT_POLLS);
  }

  /** Replaces the pods of a node. New pods, and those with new documents, are polled immediately. */
  setPods(node: string, pods: readonly PolledPod[]): void {
    const before = this.#podsOfNodes.get(node) ?? [];
    for (const { uid } of before) if (!pods.some((pod) => pod.uid === uid)) this.#remove(uid);
    if (pods.length === 0) this.#podsOfNodes.delete(node);
    else this.#podsOfNodes.set(node, pods);
    for (const pod of pods) this.#update(pod);
    // A failover chooses its successor by the reports of the replicas.
    if (before.some(isReadyPrimary) && !pods.some(isReadyPrimary)) {
      for (const { uid } of pods) this.#queue.add(uid, CHANGED);
    }
  }

  /** Polls the pod with this UID ahead of the routine polls. */
  pollNow(uid: string): void {
    if (this.#states.has(uid)) this.#queue.add(uid, CHANGED);
  }

  /** Whether it has been given any pod of the node. */
  has(node: string): boolean {
    return this.#podsOfNodes.has(node);
  }

  /** Polls until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    using _listening = addAbortListener(signal, () => this.#queue.close());
    await Promise.all(Array.from({ length: CONCURRENCY }, () => this.#work(signal)));
  }

  #add(pod: PolledPod): void {
    const isPromoting = pod.promotion?.isUnderWay === true;
    this.#states.set(pod.uid, {
      pod,
      etag: undefined,
      status: undefined,
      failures: 0,
      failedAtMs: Number.NEGATIVE_INFINITY,
      promotionStepMs: isPromoting ? this.#deps.clock.monotonicMs() : Number.NEGATIVE_INFINITY,
      slotMs: Number.NEGATIVE_INFINITY,
      settlingUntilMs: Number.NEGATIVE_INFINITY,
      hasReports: false,
      reportEtags: {},
    });
    this.#queue.add(pod.uid, isPromoting ? CHANGED : ROUTINE);
  }

  #update(pod: PolledPod): void {
    const state = this.#states.get(pod.uid);
    if (state === undefined) {
      this.#add(pod);
      return;
    }
    const before = state.pod;
    state.pod = pod;
    if (hasPromotionAdvanced(pod, before)) {
      state.promotionStepMs = this.#deps.clock.monotonicMs();
      this.#queue.add(pod.uid, CHANGED);
    }
    const becameReady = pod.ready && !before.ready;
    // Failures from before the pod was ready do not count, because the program may not have been running yet.
    if (becameReady) state.failures = 0;
    const needsReports = this.#needsReports(pod);
    if (!needsReports) this.#dropReports(state);
    const lacksReports = needsReports && state.status !== undefined && !state.hasReports;
    const hasNewIdentity =
      pod.nodeID !== before.nodeID && state.status !== undefined && pod.nodeID !== state.status.nodeID;
    const becamePrimary = pod.isPrimary && !before.isPrimary;
    if (becameReady || becamePrimary || lacksReports || hasNewIdentity || isNewer(pod, before))
      this.#queue.add(pod.uid, CHANGED);
  }

  #remove(uid: string): void {
    const state = this.#states.get(uid);
    if (state === undefined) return;
    this.#states.delete(uid);
    this.#dropReports(state);
    this.#deps.facts.put("pod", state.pod.node, state.pod.podName, undefined);
  }

  #needsReports({ ready, isPrimary, node }: PolledPod): boolean {
    return ready && isPrimary && this.#deps.hasPeering(node);
  }

  #dropReports(state: PollState): void {
    if (!state.hasReports) return;
    state.hasReports = false;
    state.reportEtags = {};
    this.#deps.facts.put("federation", state.pod.node, state.pod.podName, undefined);
  }

  async #work(signal: AbortSignal): Promise<void> {
    for (;;) {
      const taken = await this.#queue.take();
      if (taken === undefined) return;
      const state = this.#states.get(taken.key);
      if (state !== undefined) await this.#pollAndSchedule(state, signal);
      this.#queue.done(taken.key);
    }
  }

  async #pollAndSchedule(state: PollState, signal: AbortSignal): Promise<void> {
    const { uid, node, isPrimary } = state.pod;
    const isSilent =
      state.isSilent || (isPrimary && nodeFacts(this.#deps.facts, node).contact?.silentSince !== undefined);
    if (isSilent && this.#silentPolls.size >= SILENT_CONCURRENCY) {
      this.#queue.addAfter(uid, ROUTINE, retryPollMs(0, this.#deps.random));
      return;
    }
    if (isSilent) this.#silentPolls.add(uid);
    state.isSilent = false;
    await this.#pace.turn(signal);
    const delayMs = await this.#poll(state, signal).catch((error: unknown) => this.#fail(state, error, signal));
    const soonMs = lags(state.pod, state.status) ? this.#promotionPollMs(state) : undefined;
    this.#queue.addAfter(uid, soonMs === undefined ? ROUTINE : CHANGED, Math.min(delayMs, soonMs ?? delayMs));
    this.#silentPolls.delete(uid);
  }

  /** @returns milliseconds until the next poll */
  async #poll(state: PollState, signal: AbortSignal): Promise<number> {
    const { pod, status: before } = state;
    const response = await this.#deps.client.status(pod, state.etag, signal);
    if (response !== "unchanged") {
      state.etag = response.etag;
      state.status = response.status;
    }
    const { status } = state;
    if (status === undefined) return this.#delayMs(state);
    const pushed = [...(await this.#push(pod, status, signal)), ...(await this.#pushSettings(pod, status, signal))];
    state.failures = 0;
    if (!this.#states.has(pod.uid)) return SOON_MS;
    const refused = pushed.filter(({ outcome }) => outcome === "refused").map(({ name }) => name);
    const report = {
      state: "answered",
      podUid: pod.uid,
      status,
      ...(pod.isTerminating && { isTerminating: true as const }),
    } as const;
    this.#deps.facts.put("pod", pod.node, pod.podName, refused.length === 0 ? report : { ...report, refused });
    if (pushed.some(({ outcome }) => outcome === "taken")) return SOON_MS;
    if (this.#needsReports(state.pod)) await this.#readReports(state, signal);
    else this.#dropReports(state);
    const hasNewDocument = before !== undefined && sequencesOf(before) !== sequencesOf(status);
    if (!hasNewDocument || !state.hasReports) return this.#delayMs(state);
    state.settlingUntilMs = this.#deps.clock.monotonicMs() + SETTLING_MS;
    return AFTER_DOCUMENT_MS;
  }

  /** @returns milliseconds until the next poll */
  #fail(state: PollState, error: unknown, signal: AbortSignal): number {
    if (signal.aborted || (error instanceof AdminError && error.code === "NO_CREDENTIALS")) return SOON_MS;
    state.etag = undefined;
    state.status = undefined;
    state.isSilent = error instanceof AdminError && isSilence(error);
    const nowMs = this.#deps.clock.monotonicMs();
    if (this.#promotionPollMs(state) === undefined || nowMs - state.failedAtMs >= FAILURE_SPACING_MS) {
      state.failures += 1;
      state.failedAtMs = nowMs;
    }
    if (error instanceof AdminError) this.#reportFailure(state, error);
    else this.#deps.failed(error);
    return this.#delayMs(state);
  }

  #reportFailure(state: PollState, { code, message }: AdminError): void {
    const { node, podName, uid } = state.pod;
    const isTooOld = code === "RELEASE_TOO_OLD";
    if (!(isTooOld || state.failures >= FAILURES_BEFORE_REPORT) || !this.#states.has(uid)) return;
    this.#deps.facts.put("pod", node, podName, {
      state: "unreachable",
      podUid: uid,
      message,
      ...(isTooOld && { isTooOld }),
    });
    this.#dropCopies(state);
  }

  /** An old count of copies is no evidence that they still exist. */
  #dropCopies({ pod, reportEtags }: PollState): void {
    const { facts } = this.#deps;
    const { collections, ...others } = facts.of("federation", pod.node).get(pod.podName) ?? {};
    reportEtags.collections = undefined;
    if (collections !== undefined) facts.put("federation", pod.node, pod.podName, others);
  }

  /** Sends the pod the documents that it does not have. */
  async #push(pod: PolledPod, status: AdminStatus, signal: AbortSignal): Promise<readonly Pushed[]> {
    const wanted = pod.documents;
    if (wanted === undefined) return [];
    const pushed: Pushed[] = [];
    for (const name of ["trust", "federation"] as const) {
      if (status[name].sequence >= wanted[name].sequence) continue;
      if (name === "trust" && pod.takesTrustFromVolume === true) continue;
      const outcome = await this.#deps.client.push(pod, ADMIN_PATHS[name], wanted[name].text, signal);
      pushed.push({ name, outcome });
    }
    return pushed;
  }

  /** The pod names the seed lists that it lacks once it has the document. */
  async #pushSettings(pod: PolledPod, status: AdminStatus, signal: AbortSignal): Promise<readonly Pushed[]> {
    const { client } = this.#deps;
    const [wanted, held] = [pod.settings, status.settings.document];
    if (wanted === undefined || held === undefined) return [];
    if (held.sequence < wanted.sequence) {
      const options = { isSecret: wanted.hasCredentials };
      return [
        { name: "settings", outcome: await client.push(pod, ADMIN_PATHS.settings, wanted.text, signal, options) },
      ];
    }
    const pushed: Pushed[] = [];
    for (const base64 of held.missingSeedLists.flatMap((hash) => wanted.seedLists.get(hash) ?? [])) {
      // A pod with a full volume must still be reported with its status.
      const outcome = await client
        .push(pod, ADMIN_PATHS.seedLists, JSON.stringify({ base64 }), signal)
        .catch(() => undefined);
      if (outcome !== undefined) pushed.push({ name: "settings", outcome });
    }
    return pushed;
  }

  /** A failure changes nothing: the status request determines whether a pod is reachable. */
  async #readReports(state: PollState, signal: AbortSignal): Promise<void> {
    const { client, facts } = this.#deps;
    const { node, podName } = state.pod;
    if (!state.hasReports) state.slotMs = Number.NEGATIVE_INFINITY;
    state.hasReports = true;
    try {
      for (const page of REPORT_PAGES) {
        const response = await client.report(state.pod, page, state.reportEtags[page], signal);
        if (!state.hasReports) return;
        if (response === "unchanged" || response === "unknown") continue;
        state.reportEtags[page] = response.etag;
        facts.put("federation", node, podName, {
          ...facts.of("federation", node).get(podName),
          [page]: response.report,
        });
      }
    } catch (error) {
      if (!(error instanceof AdminError)) throw error;
    }
  }

  #promotionPollMs({ promotionStepMs, failures }: PollState): number | undefined {
    // Each poll of a dead pod occupies a worker until it times out.
    if (failures >= FAILURES_BEFORE_REPORT) return undefined;
    return promotionPollMs(this.#deps.clock.monotonicMs() - promotionStepMs);
  }

  #delayMs(state: PollState): number {
    const { clock, random } = this.#deps;
    if (lags(state.pod, state.status)) return retryPollMs(state.failures, random);
    const nowMs = clock.monotonicMs();
    // A pod that was polled early keeps its slot, so that no slot is wasted.
    if (state.slotMs <= nowMs) state.slotMs = (state.hasReports ? this.#reportSlots : this.#statusSlots).reserve(nowMs);
    const untilSlotMs = state.slotMs - nowMs;
    return nowMs < state.settlingUntilMs ? Math.min(untilSlotMs, REPORT_PERIOD_MS) : untilSlotMs;
  }
}

/** Of what changes the reports. */
function sequencesOf({ federation, settings }: AdminStatus): string {
  return [federation.sequence, settings.document?.sequence, settings.document?.missingSeedLists.length].join();
}

function hasPromotionAdvanced({ promotion: now }: PolledPod, { promotion: before }: PolledPod): boolean {
  return now !== undefined && now.step !== before?.step && (now.isUnderWay || before?.isUnderWay === true);
}

function isReadyPrimary({ ready, isPrimary }: PolledPod): boolean {
  return ready && isPrimary;
}

/** Whether there is a newer document than when the pod was last polled. */
function isNewer({ documents: now, settings }: PolledPod, { documents: before, ...earlier }: PolledPod): boolean {
  if (settings?.sequence !== earlier.settings?.sequence) return true;
  if (now === undefined) return false;
  return now.trust.sequence !== before?.trust.sequence || now.federation.sequence !== before.federation.sequence;
}

function lags(pod: PolledPod, status: AdminStatus | undefined): boolean {
  if (status === undefined || status.phase !== "Serving") return true;
  if (isBusy(status) || isCutOff(status) || status.role?.isStopping === true) return true;
  if (pod.nodeID !== undefined && pod.nodeID !== status.nodeID) return true;
  const held = status.settings.document;
  if (held !== undefined && held.sequence < (pod.settings?.sequence ?? 0)) return true;
  if (held?.missingSeedLists.some((hash) => pod.settings?.seedLists.has(hash))) return true;
  if (pod.documents === undefined) return false;
  return (
    status.trust.sequence < pod.documents.trust.sequence ||
    status.federation.sequence < pod.documents.federation.sequence
  );
}

/** Whether a promotion is in progress, or a backup or restore that a user waits for. */
function isBusy({ role, backup, restore }: AdminStatus): boolean {
  return (
    (role?.state ?? "Active") !== "Active" || backup?.requested?.state === "Running" || restore?.state === "Running"
  );
}

/** Otherwise `ReplicasSynced` would stay False for a minute after each restart of the primary. */
function isCutOff({ problems = [] }: AdminStatus): boolean {
  return problems.some(({ code }) => code === "replica-not-following");
}
