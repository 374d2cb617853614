/**
 * Reconciles one ArchiveNode: observe, plan, apply, report.
 *
 * Level-based: the triggering event is not an input, and every step is idempotent. Decisions are made in `plan.ts`,
 * `volume-growth.ts` and `conditions.ts` (pure); this file only moves data between the cluster and the plan.
 */
import { ANNOTATIONS, type ArchiveNode, type ArchiveNodeStatus, notImplementedFields } from "@archivestream/crds";
import { isOverQuota } from "@archivestream/kube-runtime/client/api-errors.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import {
  DONE,
  lookAgainAfter,
  type Reconciler,
  TerminalError,
} from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { together } from "@archivestream/kube-runtime/runtime/together.ts";
import type { CalledServer } from "../../cluster/called-server.ts";
import { childNames } from "../../cluster/names.ts";
import type { Child } from "../../cluster/ownership.ts";
import { serversOf } from "../../documents/federation-content.ts";
import type { Documents } from "../../documents/issued-documents.ts";
import { wholeSeconds } from "../../model/kstatus.ts";
import { withGrownVolumes } from "./automatic-growth.ts";
import { openRequests } from "./backup-requests.ts";
import type { BackupFinding } from "./backup-secrets.ts";
import { type Blocked, blockedBy } from "./blocked.ts";
import { browserImageNow, browserStage } from "./browser-rollout.ts";
import type { Contest } from "./contests.ts";
import {
  announceDeparture,
  type DepartureAnnouncementDeps,
  updateDepartureFinalizer,
} from "./departure-announcement.ts";
import type { DocumentIssuer, StoredDocuments } from "./documents.ts";
import { type EffectiveNode, effectiveNode, type OperatorSettings } from "./effective.ts";
import { podToReplace } from "./failed-pods.ts";
import { type FleetRollout, stageOf, waitsForTurn } from "./fleet-rollout.ts";
import type { ObservedPod, ObservedState } from "./observed.ts";
import { type PeeringInput, peeringOf } from "./peering.ts";
import { type Plan, plan } from "./plan.ts";
import { type PromotionStep, planPromotion } from "./promotion.ts";
import { newerOnClaims, type PrimaryRecords } from "./promotion-effects.ts";
import { type CacheResize, planCacheResize, withReaders } from "./readers/plan.ts";
import { wholeArchive } from "./readers/whole-archive.ts";
import type { RedisFinding } from "./redis-secrets.ts";
import type { MissingPods } from "./refusal-events.ts";
import { withRestart } from "./resources/stateful-set.ts";
import { CLAIM_RECHECK_MS, withoutSourcesOn } from "./source-claims.ts";
import { archiveNodeStatus, TAKES_LONG_MS } from "./status.ts";
import type { GrowthEffects } from "./volume-effects.ts";
import { planGrowth, type VolumeGrowth } from "./volume-growth.ts";

export interface ArchiveNodeReconcilerDeps {
  readonly archiveNodes: { get(key: ObjectKey): ArchiveNode | undefined };
  readonly observe: (node: ArchiveNode) => ObservedState;
  /**
   * When the pods were last restarted by `kubectl rollout restart`. Read right before the apply, which would undo a
   * later one.
   */
  readonly restartedAt: (node: ObjectKey) => string | undefined;
  readonly departureAnnouncement: DepartureAnnouncementDeps;
  /** The StatefulSet controller's message on why no pod can be created. */
  readonly refusal: (missing: MissingPods, signal: AbortSignal) => Promise<string | undefined>;
  readonly storedDocuments: (node: ArchiveNode) => StoredDocuments;
  readonly issuer: DocumentIssuer;
  /** The node's peers, and what its pods report about them. */
  readonly peering: (node: ArchiveNode, signal: AbortSignal) => Promise<PeeringInput>;
  /** Findings from the Redis Secrets; undefined without Redis. */
  readonly redis: (node: ArchiveNode, signal: AbortSignal) => Promise<RedisFinding | undefined>;
  /** Findings from the backup Secrets; undefined without backups. */
  readonly backup: (node: ArchiveNode, signal: AbortSignal) => Promise<BackupFinding | undefined>;
  /**
   * Server-side apply under our field manager; repeats are no-ops.
   *
   * @throws {ArchiveNodeError} CHILD_NOT_OWNED
   */
  readonly apply: (child: Child, signal: AbortSignal) => Promise<void>;
  /**
   * Called with what blocks a node, or with nothing. A blocking foreign object is watched, and its deletion triggers a
   * reconcile.
   */
  readonly followBlocker: (node: ObjectKey, blocked: Blocked | undefined) => void;
  /** Fields that other programs keep changing. */
  readonly contested: (node: ArchiveNode["metadata"], signal: AbortSignal) => Promise<readonly Contest[]>;
  /** Claims of `spec.ingest` that do not exist. */
  readonly missingClaims: (node: ArchiveNode, signal: AbortSignal) => Promise<readonly string[]>;
  /** Deletes an owned child if it exists. */
  readonly remove: (child: Child, signal: AbortSignal) => Promise<void>;
  /** Deletes a pod, so that the StatefulSet recreates it. */
  readonly replacePod: (node: EffectiveNode, pod: ObservedPod, signal: AbortSignal) => Promise<void>;
  readonly primary: PrimaryRecords;
  readonly grow: (node: EffectiveNode, growth: Plan["growth"], signal: AbortSignal) => Promise<GrowthEffects>;
  /** @returns why a cache volume cannot grow, if one cannot */
  readonly resizeCaches: (node: EffectiveNode, resize: CacheResize, signal: AbortSignal) => Promise<string | undefined>;
  /** @returns the requeue delay in milliseconds if the write was deferred */
  readonly writeStatus: (
    node: ArchiveNode,
    status: ArchiveNodeStatus,
    signal: AbortSignal,
  ) => Promise<number | undefined>;
  readonly forget: (key: ObjectKey) => void;
  /** Deletes the data of a deleted node with this name, if its spec requested that. */
  readonly deleteLeftData: (key: ObjectKey, signal: AbortSignal) => Promise<void>;
  readonly rollout: FleetRollout;
  /** Rollout of browser pods. */
  readonly browserRollout: FleetRollout;
  /** Digest of a document. */
  readonly digestOf: (document: unknown) => string;
  readonly settings: OperatorSettings;
  readonly now: () => Date;
}

/** A certificate expires without an event, so conditions are computed again this often. */
export const SAFETY_RECHECK_MS = 3_600_000;

/**
 * A blocker, such as a missing permission, may disappear without an event. The first rechecks come soon, because
 * someone may be fixing it. Quotas are always rechecked at the short interval, because deleting something else can also
 * free room.
 */
const BLOCKED_RECHECK_MS = { first: 30_000, longest: 300_000 } as const;

/** Fallback in case an archive misses the notification that its turn has come. */
const TURN_RECHECK_MS = 600_000;

/**
 * Recording a promotion step triggers a reconcile. This is the fallback for when the object had changed and nothing was
 * recorded.
 */
const RECORDED_RECHECK_MS = 500;

/** The reconciler writes the status and throws a TerminalError if only a change to the spec or a child can help. */
export function createArchiveNodeReconciler(deps: ArchiveNodeReconcilerDeps): Reconciler {
  return async (key, signal) => {
    await deps.deleteLeftData(key, signal);
    const object = deps.archiveNodes.get(key);
    if (object === undefined) {
      forget(deps, key);
      return DONE;
    }
    if (object.metadata.deletionTimestamp !== undefined)
      return announceDeparture(deps.departureAnnouncement, object, signal);
    await updateDepartureFinalizer(deps.departureAnnouncement, object, signal);

    const now = deps.now();
    const missingClaims = await deps.missingClaims(object, signal);
    const seen = deps.observe(object);
    const node = withGrownVolumes(withoutSourcesOn(missingClaims, effectiveNode(object, deps.settings)), seen);
    const observed = await withRefusal(deps, { object, node, observed: seen, now }, signal);
    const peering = await deps.peering(object, signal);
    const redis = await deps.redis(object, signal);
    const backup = await deps.backup(object, signal);
    const work = { object, node, observed, peering, redis, backup, now };
    const done = node.spec.suspend === true ? keepAsIs(deps, work) : await applyPlan(deps, work, signal);
    const { documents, growth, blocked, promotion } = done;
    if (promotion?.next !== undefined) return lookAgainAfter(RECORDED_RECHECK_MS);
    deps.followBlocker(key, blocked);
    const notImplemented = notImplementedFields("ArchiveNode", object.spec);
    const contested = await deps.contested(object.metadata, signal);
    const status = archiveNodeStatus(object, {
      ...wholeArchive(work),
      notImplemented,
      documents,
      growth,
      blocked,
      now,
      peering: peeringOf(peering),
      redis,
      backup,
      contested,
      missingClaims,
      promotion,
      waitsForTurn: done.waitsForTurn,
    });
    noteTurn(deps.rollout, work, done, status);
    noteBrowser(deps, work, done);
    const putOffMs = await deps.writeStatus(object, status, signal);
    if (putOffMs !== undefined) return lookAgainAfter(putOffMs);
    if (blocked !== undefined) return lookAgainAfter(blockedRecheckMs(blocked, status, now));
    return lookAgainAfter(Math.min(recheckMs(status, observed, now), ...retriesMs(contested, missingClaims, done)));
  };
}

function retriesMs(contested: readonly Contest[], missingClaims: readonly string[], done: Done): readonly number[] {
  return [
    ...contested.map(({ retryMs }) => retryMs),
    ...missingClaims.map(() => CLAIM_RECHECK_MS),
    // StorageClasses are not watched.
    ...(done.growth.step === "not-expandable" ? [BLOCKED_RECHECK_MS.first] : []),
    ...(done.waitsForTurn ? [TURN_RECHECK_MS] : []),
    done.promotion?.recheckMs ?? SAFETY_RECHECK_MS,
  ];
}

function forget({ issuer, rollout, browserRollout, ...deps }: ArchiveNodeReconcilerDeps, key: ObjectKey): void {
  issuer.forget(key);
  rollout.forget(key);
  browserRollout.forget(key);
  deps.forget(key);
}

/** @throws {TerminalError} there is nothing to wait for */
function blockedRecheckMs(
  { reason, message, cause }: Blocked,
  { conditions = [] }: ArchiveNodeStatus,
  now: Date,
): number {
  if (reason === "InvalidSpec") throw new TerminalError(message, { cause });
  const since = conditions.find(({ type }) => type === "Stalled")?.lastTransitionTime;
  const blockedForMs = since === undefined ? 0 : now.getTime() - Date.parse(since);
  const { first, longest } = BLOCKED_RECHECK_MS;
  if (isOverQuota(cause)) return first;
  return Math.min(longest, Math.max(first, blockedForMs / 2));
}

/**
 * The operator does not watch Events, so it polls for why a pod is missing, with a back-off that starts at this
 * interval.
 */
const MISSING_RECHECK_MS = 2_000;

/** No event fires when something takes too long, so the reconciler requeues itself. */
function recheckMs({ conditions = [] }: ArchiveNodeStatus, observed: ObservedState, now: Date): number {
  const isUnderWay = conditions.some(({ reason }) => reason === "Progressing");
  const since = conditions.find(({ type, status }) => type === "Available" && status === "False")?.lastTransitionTime;
  if (since === undefined || observed.pods.length > 0) return isUnderWay ? TAKES_LONG_MS : SAFETY_RECHECK_MS;
  return Math.min(TAKES_LONG_MS, Math.max(MISSING_RECHECK_MS, now.getTime() - Date.parse(since)));
}

/**
 * Adds why no pod can be created. This is fetched only when there are fewer pods than there should be, also counting
 * those that are being deleted.
 */
async function withRefusal(
  deps: ArchiveNodeReconcilerDeps,
  { object, node, observed, now }: Omit<Work, "peering" | "redis" | "backup">,
  signal: AbortSignal,
): Promise<ObservedState> {
  const { statefulSet, pods, leavingPods } = observed;
  if (statefulSet === undefined || pods.length + leavingPods.length >= node.replicas) return observed;
  const isLacking = ({ type, status }: { readonly type: string; readonly status: string }) =>
    (type === "Available" || type === "Ready") && status !== "True";
  const since = object.status?.conditions?.find(isLacking)?.lastTransitionTime ?? wholeSeconds(now);
  const refusal = await deps.refusal({ namespace: node.namespace, uid: statefulSet.uid, since }, signal);
  return refusal === undefined ? observed : { ...observed, refusal };
}

interface Work {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly peering: PeeringInput;
  readonly redis: RedisFinding | undefined;
  readonly backup: BackupFinding | undefined;
  readonly now: Date;
}

/** The result of the steps that were completed. */
interface Done {
  /** The node's documents; undefined if no valid ones could be rendered and there are no earlier ones. */
  readonly documents: Documents | undefined;
  readonly growth: VolumeGrowth;
  readonly blocked: Blocked | undefined;
  /** Hash of the desired pods; undefined if there should be none, or they are left unchanged. */
  readonly podsHash?: string | undefined;
  readonly waitsForTurn: boolean;
  readonly promotion?: PromotionStep;
}

/** While a node is suspended, its children stay as they are, and its pods get no newer documents. */
function keepAsIs(deps: ArchiveNodeReconcilerDeps, { node, observed }: Work): Done {
  const growth = planGrowth(node.storage, observed);
  return { documents: deps.issuer.issued(node.uid), growth, blocked: undefined, waitsForTurn: false };
}

async function applyPlan(deps: ArchiveNodeReconcilerDeps, work: Work, signal: AbortSignal): Promise<Done> {
  const { node, observed } = work;
  let growth = planGrowth(node.storage, observed);
  try {
    const next = newerOnClaims(node, observed);
    if (next !== undefined) {
      await deps.primary.record(work.object, next, signal);
      return { documents: undefined, growth, blocked: undefined, waitsForTurn: false, promotion: { next } };
    }
    await deps.primary.copyToClaims(node, observed, signal);
    const documents = issueDocuments(deps, work);
    const called = calledServers(work);
    const browserImage = browserImageNow(deps.browserRollout, work, deps.settings.browserImage);
    const planned = plan({ node, observed, documents, called, settings: { ...deps.settings, browserImage } });
    const podsHash = planned.pods && deps.digestOf(planned.pods["spec"]);
    const waits = podsHash !== undefined && waitsForTurn(deps.rollout, { ...work, podsHash });
    const carriedOut = waits ? withoutPods(node, planned) : withReaders(marked(planned, podsHash), work, deps.digestOf);
    const refused =
      (await carryOut(deps, node, carriedOut, signal)) ??
      (waits ? undefined : await deps.resizeCaches(node, planCacheResize(work), signal));
    if (refused !== undefined) growth = { step: "not-expandable", message: refused };
    for (const pod of failedPods(work, waits)) await deps.replacePod(node, pod, signal);
    const promotion = await promote(deps, work, signal);
    return { documents, growth, blocked: undefined, podsHash, waitsForTurn: waits, promotion };
  } catch (error) {
    const blocked = blockedBy(error);
    if (blocked === undefined) throw error;
    return { documents: deps.issuer.issued(node.uid), growth, blocked, waitsForTurn: false };
  }
}

/** The servers that the pods connect to, for the NetworkPolicy. */
function calledServers({ peering, redis, backup }: Work): readonly CalledServer[] {
  const ofRedis = redis?.server === undefined ? [] : [redis.server];
  return [...serversOf(peering.federation.federation), ...ofRedis, ...(backup?.servers ?? [])];
}

async function promote(deps: ArchiveNodeReconcilerDeps, work: Work, signal: AbortSignal): Promise<PromotionStep> {
  const { object, node, now } = work;
  const request = object.metadata.annotations?.[ANNOTATIONS.promote];
  // Observed again: only pods that exist after the documents were stored can have started without them.
  const observed = node.primary.state === "Released" ? deps.observe(object) : work.observed;
  const step = planPromotion({ node, observed, request, stored: object.status?.primary, now });
  if (step.replace !== undefined) await deps.replacePod(node, step.replace, signal);
  if (step.next !== undefined) await deps.primary.record(object, step.next, signal);
  return step;
}

/** Pods that only the operator would replace: at most one archive pod, and the browser pod. */
function failedPods({ node, observed }: Work, waits: boolean): readonly ObservedPod[] {
  const isLeft = waits || node.updateStrategy === "OnDelete";
  const ofArchive = isLeft ? undefined : podToReplace(observed);
  const ofBrowser = observed.browser && podToReplace(observed.browser);
  const ofReaders = isLeft ? undefined : observed.readers && podToReplace(observed.readers);
  return [ofArchive, ofReaders, ofBrowser].filter((pod) => pod !== undefined);
}

/** A blocked archive keeps its current pods, so it does not hold up other rollouts. */
function noteTurn(rollout: FleetRollout, { node, observed }: Work, done: Done, status: ArchiveNodeStatus): void {
  const { podsHash, blocked, waitsForTurn: waits } = done;
  if (!waits) rollout.leave(node);
  rollout.note(node, blocked === undefined ? stageOf({ node, observed, podsHash }, status) : undefined);
}

function noteBrowser({ browserRollout, settings }: ArchiveNodeReconcilerDeps, work: Work, { blocked }: Done): void {
  const { namespace, name } = work.node;
  const stage = blocked === undefined ? browserStage(work, settings.browserImage) : undefined;
  if (stage !== "changing") browserRollout.leave(work.node);
  browserRollout.note({ namespace, name, image: settings.browserImage }, stage);
}

/** A pod that terminates meanwhile is recreated with the old spec, so its configuration is kept too. */
function withoutPods({ name }: EffectiveNode, planned: Plan): Plan {
  const { config } = childNames(name);
  return { ...planned, apply: planned.apply.filter(({ metadata }) => metadata.name !== config), pods: undefined };
}

function marked(planned: Plan, podsHash: string | undefined): Plan {
  if (planned.pods === undefined || podsHash === undefined) return planned;
  const { metadata } = planned.pods;
  const annotations = { ...metadata.annotations, [ANNOTATIONS.podsHash]: podsHash };
  return { ...planned, pods: { ...planned.pods, metadata: { ...metadata, annotations } } };
}

/** @returns why the volumes cannot grow, if they cannot */
async function carryOut(
  deps: ArchiveNodeReconcilerDeps,
  node: EffectiveNode,
  planned: Plan,
  signal: AbortSignal,
): Promise<string | undefined> {
  await together(planned.apply.map((child) => deps.apply(child, signal)));
  if (planned.pods !== undefined) await deps.apply(withRestart(planned.pods, deps.restartedAt(node)), signal);
  await together(planned.remove.map((child) => deps.remove(child, signal)));
  return (await deps.grow(node, planned.growth, signal)).growthRefused;
}

function issueDocuments(deps: ArchiveNodeReconcilerDeps, { object, node, peering, now }: Work): Documents {
  const createdAt = object.metadata.creationTimestamp;
  if (createdAt === undefined) throw new TypeError(`${keyText(node)} has no creationTimestamp`);
  return deps.issuer.issue({
    node,
    createdAt,
    now,
    stored: deps.storedDocuments(object),
    federation: peering.federation,
    requests: openRequests(object),
  });
}
