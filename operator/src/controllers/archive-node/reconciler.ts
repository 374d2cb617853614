/**
 * Reconciles one ArchiveNode: observe, plan, apply, report.
 *
 * Level-based: the triggering event is not an input, and every step is idempotent. Decisions are made in `plan.ts`,
 * `volumes/volume-growth.ts` and `status/conditions.ts` (pure); this file only moves data between the cluster and the plan.
 */
import { ANNOTATIONS, type ArchiveNode, type ArchiveNodeStatus, notImplementedFields } from "@archivestream/crds";
import { isOverQuota } from "@archivestream/kube-runtime/client/api-errors.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { awaitAll } from "@archivestream/kube-runtime/runtime/await-all.ts";
import { DONE, type Reconciler, requeueAfter, TerminalError } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import type { CalledServer } from "../../cluster/called-server.ts";
import { childNames } from "../../cluster/names.ts";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { serversOf } from "../../documents/federation-content.ts";
import type { Documents } from "../../documents/issued-documents.ts";
import { nodeFacts } from "../../model/facts.ts";
import { wholeSeconds } from "../../model/kstatus.ts";
import { createAnnouncedStatus } from "../../wiring/announced-status.ts";
import { type ControllerContext, statusWriter } from "../../wiring/wiring.ts";
import { openRequests } from "./backup-requests.ts";
import { Children } from "./children/children.ts";
import type { ContestedField } from "./children/contested-fields.ts";
import type { ForeignObjects } from "./children/foreign-objects.ts";
import type { DataRetention } from "./deletion/data-retention.ts";
import {
  announceDeparture,
  type DepartureAnnouncementDeps,
  updateDepartureFinalizer,
} from "./deletion/departure-announcement.ts";
import type { DocumentIssuer } from "./documents.ts";
import { type EffectiveNode, effectiveNode, type OperatorSettings } from "./effective.ts";
import { observe, restartedAt, storedDocuments } from "./observe.ts";
import type { ObservedPod, ObservedState } from "./observed.ts";
import { type Plan, plan } from "./plan.ts";
import { type PromotionStep, planPromotion } from "./promotion/promotion.ts";
import { copyPrimaryToClaims, newerOnClaims, recordPrimary } from "./promotion/promotion-effects.ts";
import { combinedArchive } from "./readers/combined-archive.ts";
import { planCacheResize, withReaders } from "./readers/plan.ts";
import type { Referenced, References } from "./references/references.ts";
import { CLAIM_RECHECK_MS, missingClaims, withoutSourcesOn } from "./references/source-claims.ts";
import { withRestart } from "./resources/stateful-set.ts";
import { browserImageNow, browserStage } from "./rollout/browser-rollout.ts";
import { podToReplace } from "./rollout/failed-pods.ts";
import { type FleetRollout, stageOf, waitsForTurn } from "./rollout/fleet-rollout.ts";
import { type Blocked, blockedBy } from "./status/blocked.ts";
import { peeringOf } from "./status/peering.ts";
import { lastRefusal } from "./status/refusal-events.ts";
import { archiveNodeStatus, TAKES_LONG_MS } from "./status/status.ts";
import { transitionNotes } from "./status/transitions.ts";
import { withGrownVolumes } from "./volumes/automatic-growth.ts";
import { growVolumes, resizeCaches } from "./volumes/volume-effects.ts";
import { planGrowth, type VolumeGrowth } from "./volumes/volume-growth.ts";

/** The state that the reconciler shares with the event sources and with other controllers. */
export interface ReconcilerParts extends Pick<DepartureAnnouncementDeps, "depart"> {
  readonly settings: OperatorSettings;
  readonly issuer: DocumentIssuer;
  readonly references: References;
  readonly foreignObjects: ForeignObjects;
  readonly dataRetention: DataRetention;
  readonly rollout: FleetRollout;
  readonly browserRollout: FleetRollout;
}

interface Deps extends ControllerContext, ReconcilerParts {
  readonly children: Children;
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
export function createArchiveNodeReconciler(context: ControllerContext, parts: ReconcilerParts): Reconciler {
  const deps: Deps = { ...context, ...parts, children: new Children(context) };
  const { caches, client, facts } = context;
  const writeStatus = createAnnouncedStatus({
    write: statusWriter(context, "ArchiveNode"),
    announce: context.recordEvent,
    notes: transitionNotes,
  });
  const readClaim = (key: ObjectKey, signal: AbortSignal) => client.get(RESOURCES.PersistentVolumeClaim, key, signal);
  return async (key, signal) => {
    await deps.dataRetention.deleteData(key, signal);
    const object = deps.archiveNodes.get(key);
    if (object === undefined) {
      forget(deps, key);
      return DONE;
    }
    if (object.metadata.deletionTimestamp !== undefined) return announceDeparture(deps, object, signal);
    await updateDepartureFinalizer(deps, object, signal);

    const now = deps.now();
    const missing = await missingClaims(object, readClaim, signal);
    const cached = observe(object, caches, facts);
    const node = withGrownVolumes(withoutSourcesOn(missing, effectiveNode(object, deps.settings)), cached);
    const observed = await withRefusal(deps, { object, node, observed: cached, now }, signal);
    const work = { object, node, observed, now, ...(await deps.references.of(object, signal)) };

    const done = node.spec.suspend === true ? keepAsIs(deps, work) : await applyPlan(deps, work, signal);
    const { documents, growth, blocked, promotion } = done;
    if (promotion?.next !== undefined) return requeueAfter(RECORDED_RECHECK_MS);
    deps.foreignObjects.follow(key, blocked);

    const contested = await deps.children.contests.of(object.metadata, signal);
    const status = archiveNodeStatus(object, {
      ...combinedArchive(work),
      notImplemented: notImplementedFields("ArchiveNode", object.spec),
      documents,
      growth,
      blocked,
      now,
      peering: peeringOf(work.peering),
      redis: work.redis,
      backup: work.backup,
      contested,
      missingClaims: missing,
      promotion,
      waitsForTurn: done.waitsForTurn,
    });
    recordRolloutStage(deps.rollout, work, done, status);
    recordBrowserStage(deps, work, done);
    const deferredMs = await writeStatus(object, status, signal);
    if (deferredMs !== undefined) return requeueAfter(deferredMs);
    if (blocked !== undefined) return requeueAfter(blockedRecheckMs(blocked, status, now));
    return requeueAfter(Math.min(recheckMs(status, observed, now), ...retriesMs(contested, missing, done)));
  };
}

function retriesMs(
  contested: readonly ContestedField[],
  missingClaims: readonly string[],
  done: Done,
): readonly number[] {
  return [
    ...contested.map(({ retryMs }) => retryMs),
    ...missingClaims.map(() => CLAIM_RECHECK_MS),
    // StorageClasses are not watched.
    ...(done.growth.step === "not-expandable" ? [BLOCKED_RECHECK_MS.first] : []),
    ...(done.waitsForTurn ? [TURN_RECHECK_MS] : []),
    done.promotion?.recheckMs ?? SAFETY_RECHECK_MS,
  ];
}

function forget(deps: Deps, key: ObjectKey): void {
  deps.issuer.forget(key);
  deps.rollout.forget(key);
  deps.browserRollout.forget(key);
  forgetInputs(deps, key);
}

/** Drops what is known about a deleted node, so that a new node with its name does not inherit it. */
export function forgetInputs(
  { facts, foreignObjects, references }: Pick<Deps, "facts" | "foreignObjects" | "references">,
  key: ObjectKey,
): void {
  facts.forget(keyText(key));
  foreignObjects.follow(key, undefined);
  references.forget(key);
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
  const isInProgress = conditions.some(({ reason }) => reason === "Progressing");
  const since = conditions.find(({ type, status }) => type === "Available" && status === "False")?.lastTransitionTime;
  if (since === undefined || observed.pods.length > 0) return isInProgress ? TAKES_LONG_MS : SAFETY_RECHECK_MS;
  return Math.min(TAKES_LONG_MS, Math.max(MISSING_RECHECK_MS, now.getTime() - Date.parse(since)));
}

/**
 * Adds why no pod can be created. This is fetched only when there are fewer pods than there should be, also counting
 * those that are being deleted.
 */
async function withRefusal(
  deps: Deps,
  { object, node, observed, now }: Omit<Work, keyof Referenced>,
  signal: AbortSignal,
): Promise<ObservedState> {
  const { statefulSet, pods, leavingPods } = observed;
  if (statefulSet === undefined || pods.length + leavingPods.length >= node.replicas) return observed;
  const isLacking = ({ type, status }: { readonly type: string; readonly status: string }) =>
    (type === "Available" || type === "Ready") && status !== "True";
  const since = object.status?.conditions?.find(isLacking)?.lastTransitionTime ?? wholeSeconds(now);
  const refusal = await lastRefusal(deps.client, { namespace: node.namespace, uid: statefulSet.uid, since }, signal);
  return refusal === undefined ? observed : { ...observed, refusal };
}

interface Work extends Referenced {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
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
function keepAsIs(deps: Deps, { node, observed }: Work): Done {
  const growth = planGrowth(node.storage, observed);
  return { documents: deps.issuer.issued(node.uid), growth, blocked: undefined, waitsForTurn: false };
}

async function applyPlan(deps: Deps, work: Work, signal: AbortSignal): Promise<Done> {
  const { node, observed } = work;
  let growth = planGrowth(node.storage, observed);
  try {
    const next = newerOnClaims(node, observed);
    if (next !== undefined) {
      await recordPrimary(deps.client, work.object, next, signal);
      return { documents: undefined, growth, blocked: undefined, waitsForTurn: false, promotion: { next } };
    }
    await copyPrimaryToClaims(deps.client, node, observed, signal);
    const documents = issueDocuments(deps, work);
    const called = calledServers(work);
    const browserImage = browserImageNow(deps.browserRollout, work, deps.settings.browserImage);
    const planned = plan({ node, observed, documents, called, settings: { ...deps.settings, browserImage } });
    const podsHash = planned.pods?.metadata.annotations?.[ANNOTATIONS.podsHash];
    const waits = podsHash !== undefined && waitsForTurn(deps.rollout, { ...work, podsHash });
    const allowed = waits ? withoutPods(node, planned) : withReaders(planned, work);
    const refused =
      (await applyChildren(deps, node, allowed, signal)) ??
      (waits ? undefined : await resizeCaches(deps.client, node, planCacheResize(work), signal));
    if (refused !== undefined) growth = { step: "not-expandable", message: refused };
    for (const pod of failedPods(work, waits)) await replacePod(deps, node, pod, signal);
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

async function promote(deps: Deps, work: Work, signal: AbortSignal): Promise<PromotionStep> {
  const { object, node, now } = work;
  const request = object.metadata.annotations?.[ANNOTATIONS.promote];
  // Observed again: only pods that exist after the documents were stored can have started without them.
  const observed = node.primary.state === "Released" ? observe(object, deps.caches, deps.facts) : work.observed;
  const step = planPromotion({ node, observed, request, stored: object.status?.primary, now });
  if (step.replace !== undefined) await replacePod(deps, node, step.replace, signal);
  if (step.next !== undefined) await recordPrimary(deps.client, object, step.next, signal);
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
function recordRolloutStage(
  rollout: FleetRollout,
  { node, observed }: Work,
  done: Done,
  status: ArchiveNodeStatus,
): void {
  const { podsHash, blocked, waitsForTurn: waits } = done;
  if (!waits) rollout.leave(node);
  rollout.note(node, blocked === undefined ? stageOf({ node, observed, podsHash }, status) : undefined);
}

function recordBrowserStage({ browserRollout, settings }: Deps, work: Work, { blocked }: Done): void {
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

/** Deletes a pod, so that the StatefulSet recreates it. */
async function replacePod(
  { client }: Deps,
  { namespace }: EffectiveNode,
  { name, uid }: ObservedPod,
  signal: AbortSignal,
): Promise<void> {
  await client.delete({ resource: RESOURCES.Pod, key: { namespace, name } }, { uid }, signal);
}

/** @returns why the volumes cannot grow, if they cannot */
async function applyChildren(
  deps: Deps,
  node: EffectiveNode,
  planned: Plan,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { children, caches } = deps;
  await awaitAll(planned.apply.map((child) => children.apply(child, signal)));
  // The restart time is read right before the apply, which would otherwise undo a later `kubectl rollout restart`.
  if (planned.pods !== undefined) await children.apply(withRestart(planned.pods, restartedAt(node, caches)), signal);
  await awaitAll(planned.remove.map((child) => children.remove(child, signal)));
  return growVolumes(deps, node, planned.growth, signal);
}

function issueDocuments(deps: Deps, { object, node, peering, now }: Work): Documents {
  const createdAt = object.metadata.creationTimestamp;
  if (createdAt === undefined) throw new TypeError(`${keyText(node)} has no creationTimestamp`);
  return deps.issuer.issue({
    node,
    createdAt,
    now,
    stored: storedDocuments(object, deps.caches, nodeFacts(deps.facts, keyText(node))),
    federation: peering.federation,
    requests: openRequests(object),
  });
}
