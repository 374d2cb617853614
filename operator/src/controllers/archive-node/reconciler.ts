/**
 * Reconciles one ArchiveNode: observe, plan, apply, report.
 *
 * Level-based: the triggering event is not an input, and every step is idempotent. Decisions are made in `plan.ts`,
 * `volumes/volume-growth.ts`, `status/conditions.ts` and `requeue.ts` (pure); this file only moves data between the cluster
 * and the plan.
 */
import { ANNOTATIONS, type ArchiveNode, type ArchiveNodeStatus, notImplementedFields } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { awaitAll } from "@archivestream/kube-runtime/runtime/await-all.ts";
import {
  DONE,
  type ReconcileResult,
  type Reconciler,
  requeueAfter,
} from "@archivestream/kube-runtime/runtime/reconciler.ts";
import type { CalledServer } from "../../cluster/called-server.ts";
import { childNames } from "../../cluster/names.ts";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { serversOf } from "../../documents/federation-content.ts";
import type { Documents } from "../../documents/issued-documents.ts";
import { nodeFacts } from "../../model/facts.ts";
import type { ControllerContext } from "../../wiring/wiring.ts";
import { openRequests } from "./backup-requests.ts";
import type { Children } from "./children/children.ts";
import type { ForeignObjects } from "./children/foreign-objects.ts";
import { retryAfterQuota, withRefusal } from "./children/missing-pods.ts";
import type { DataRetention } from "./deletion/data-retention.ts";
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
import { missingClaims, withoutSourcesOn } from "./references/source-claims.ts";
import { requeueMs } from "./requeue.ts";
import { withRestart } from "./resources/stateful-set.ts";
import { podToReplace } from "./rollout/failed-pods.ts";
import type { Rollouts } from "./rollout/rollouts.ts";
import { type Blocked, blockedBy } from "./status/blocked.ts";
import { peeringOf } from "./status/peering.ts";
import { archiveNodeStatus } from "./status/status.ts";
import { growVolumes, resizeCaches } from "./volumes/volume-effects.ts";
import { planGrowth, type VolumeGrowth, withGrownVolumes } from "./volumes/volume-growth.ts";

interface Deps extends Pick<ControllerContext, "client" | "caches" | "facts" | "archiveNodes" | "now"> {
  readonly settings: OperatorSettings;
  readonly issuer: DocumentIssuer;
  readonly references: References;
  readonly children: Children;
  readonly rollouts: Rollouts;
  readonly deletion: Deletion;
  /** @returns the requeue delay in milliseconds if the write was deferred */
  readonly writeStatus: (
    node: ArchiveNode,
    status: ArchiveNodeStatus,
    signal: AbortSignal,
  ) => Promise<number | undefined>;
  /** Watches the foreign object that blocks a node, if there is one. */
  readonly watchBlocker: ForeignObjects["follow"];
}

interface Deletion {
  readonly deleteData: DataRetention["deleteData"];
  readonly updateFinalizer: (node: ArchiveNode, signal: AbortSignal) => Promise<void>;
  /** Notifies the peers of a node that is being deleted. */
  readonly announce: (node: ArchiveNode, signal: AbortSignal) => Promise<ReconcileResult>;
  /** Drops the facts and watches of a node that is gone. */
  readonly forgetInputs: (key: ObjectKey) => void;
}

/**
 * Recording a promotion step triggers a reconcile. This is the fallback for when the object had changed and nothing was
 * recorded.
 */
const RECORDED_RECHECK_MS = 500;

/** The reconciler writes the status and throws a TerminalError if only a change to the spec or a child can help. */
export function createArchiveNodeReconciler(deps: Deps): Reconciler {
  const { caches, client, facts, deletion } = deps;
  const readClaim = (key: ObjectKey, signal: AbortSignal) => client.get(RESOURCES.PersistentVolumeClaim, key, signal);
  return async (key, signal) => {
    await deletion.deleteData(key, signal);
    const object = deps.archiveNodes.get(key);
    if (object === undefined) {
      deps.issuer.forget(key);
      deps.rollouts.forget(key);
      deletion.forgetInputs(key);
      return DONE;
    }
    if (object.metadata.deletionTimestamp !== undefined) return deletion.announce(object, signal);
    await deletion.updateFinalizer(object, signal);

    const now = deps.now();
    const missing = await missingClaims(object, readClaim, signal);
    const cached = observe(object, caches, facts);
    const node = withGrownVolumes(withoutSourcesOn(missing, effectiveNode(object, deps.settings)), cached);
    const observed = await withRefusal(client, { object, node, observed: cached, now }, signal);
    const work = { object, node, observed, now, ...(await deps.references.of(object, signal)) };

    const done = node.spec.suspend === true ? keepAsIs(deps, work) : await applyPlan(deps, work, signal);
    if (done.promotion?.next !== undefined) return requeueAfter(RECORDED_RECHECK_MS);
    deps.watchBlocker(key, done.blocked);

    const contested = await deps.children.contests.of(object.metadata, signal);
    const outcome = { ...done, now, contested, missingClaims: missing };
    const status = archiveNodeStatus(object, {
      ...outcome,
      ...combinedArchive(work),
      notImplemented: notImplementedFields("ArchiveNode", object.spec),
      peering: peeringOf(work.peering),
      redis: work.redis,
      backup: work.backup,
    });
    deps.rollouts.record(work, done, status);
    const deferredMs = await deps.writeStatus(object, status, signal);
    return requeueAfter(deferredMs ?? requeueMs({ ...outcome, observed }, status));
  };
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
    const browserImage = deps.rollouts.browserImage(work);
    const planned = plan({ node, observed, documents, called, settings: { ...deps.settings, browserImage } });
    const podsHash = planned.pods?.metadata.annotations?.[ANNOTATIONS.podsHash];
    const waits = deps.rollouts.mustWait(work, podsHash);
    const allowed = waits ? withoutPods(node, planned) : withReaders(planned, work);
    const refused =
      (await applyChildren(deps, node, allowed, signal)) ??
      (waits ? undefined : await resizeCaches(deps.client, node, planCacheResize(work), signal));
    if (refused !== undefined) growth = { step: "not-expandable", message: refused };
    for (const pod of failedPods(work, waits)) await replacePod(deps, node, pod, signal);
    await retryAfterQuota(deps.client, work, signal);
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
  const keepsPods = waits || node.updateStrategy === "OnDelete";
  const ofArchive = keepsPods ? undefined : podToReplace(observed);
  const ofBrowser = observed.browser && podToReplace(observed.browser);
  const ofReaders = keepsPods ? undefined : observed.readers && podToReplace(observed.readers);
  return [ofArchive, ofReaders, ofBrowser].filter((pod) => pod !== undefined);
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
