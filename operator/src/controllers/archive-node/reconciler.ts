/**
 * Reconciles one ArchiveNode: observe, plan, apply, report.
 *
 * Level-based: the triggering event is not an input, and every step is idempotent. Decisions are made in `plan.ts`,
 * `volumes/volume-growth.ts`, `status/conditions.ts` and `requeue.ts` (pure); this file only moves data between the cluster
 * and the plan. If the plan cannot be applied, the documents and promotions still are.
 */
import { ANNOTATIONS, type ArchiveNode, type ArchiveNodeStatus } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { awaitAll } from "@archivestream/kube-runtime/runtime/await-all.ts";
import {
  DONE,
  type ReconcileResult,
  type Reconciler,
  requeueAfter,
  TerminalError,
} from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { type CalledServer, calledServer } from "../../cluster/called-server.ts";
import { childNames } from "../../cluster/names.ts";
import type { Child } from "../../cluster/ownership.ts";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { serversOf } from "../../documents/federation-content.ts";
import type { Document, Documents } from "../../documents/issued-documents.ts";
import { parseIssued } from "../../documents/sequences.ts";
import { nodeFacts } from "../../model/facts.ts";
import { peersOf, peersWith } from "../../model/resolved-peers.ts";
import type { ControllerContext } from "../../wiring/wiring.ts";
import { openRequests } from "./backup-requests.ts";
import { withBrowserScale } from "./browser-scale.ts";
import type { Children } from "./children/children.ts";
import type { ForeignObjects } from "./children/foreign-objects.ts";
import { retryAfterQuota, withRefusal } from "./children/missing-pods.ts";
import { observeObjects, publishDeliveries } from "./collection-objects/observe.ts";
import type { CrawlObjects } from "./crawl-objects/crawl-objects.ts";
import { type Defaulted, withDefaults } from "./defaults.ts";
import type { DataRetention } from "./deletion/data-retention.ts";
import { type DocumentIssuer, type IssueContext, wantedDigests } from "./documents.ts";
import { type EffectiveNode, effectiveNode } from "./effective.ts";
import { ArchiveNodeError } from "./errors.ts";
import { observe, restartedAt, storedDocuments } from "./observe.ts";
import { type ObservedState, podResponses, primaryResponse } from "./observed.ts";
import { type Plan, plan } from "./plan.ts";
import { planPromotion } from "./promotion/promotion.ts";
import {
  copyPrimaryToClaims,
  missesUninformedPod,
  recordPrimary,
  routeToPrimary,
} from "./promotion/promotion-effects.ts";
import type { PromotionStep } from "./promotion/promotion-step.ts";
import { switchFencingOff } from "./promotion/suspended-fencing.ts";
import { combinedArchive } from "./readers/combined-archive.ts";
import { planCacheResize, withKeptReaders, withReaders } from "./readers/plan.ts";
import { readersName } from "./readers/reader-names.ts";
import { awsSecretsOf } from "./references/bucket-logins.ts";
import type { ReferencedSecrets, References } from "./references/references.ts";
import { missingClaims, withoutSourcesOn } from "./references/source-claims.ts";
import { requeueMs } from "./requeue.ts";
import { withoutTimeouts } from "./resources/route-timeouts.ts";
import { withRestart } from "./resources/stateful-set.ts";
import { DOCUMENT_ANNOTATION, federationConfigMap } from "./resources/stored-documents.ts";
import { keepsPods } from "./rollout/kept-pods.ts";
import type { RolloutStep } from "./rollout/pod-order.ts";
import { advanceRollout, replacePod, replaceUnreadyHelpers, withStrategy } from "./rollout/replace-pods.ts";
import type { Rollouts, Turn } from "./rollout/rollouts.ts";
import { mustStop, stopPods } from "./rollout/unfit-pods.ts";
import { announceChanges } from "./settings/announce-changes.ts";
import type { PeerIds } from "./settings/collections.ts";
import { groupServers } from "./settings/groups.ts";
import { type Entries, lastDocument, readEntries } from "./settings/read-entries.ts";
import { type SettingsIssuer, settingsDigest } from "./settings/settings-issuer.ts";
import { type Blocked, blockedBy } from "./status/blocked.ts";
import { copiesOf } from "./status/copies.ts";
import { crawlResultsOf } from "./status/crawl-results.ts";
import { type PeeringInput, peeringOf } from "./status/peering.ts";
import { archiveNodeStatus, interruptedStatus, withRollout } from "./status/status.ts";
import { type SyncInput, TRUST_UNREADABLE } from "./status/sync-conditions.ts";
import { storeDocuments } from "./store-documents.ts";
import { growVolumes, labelClaims, resizeCaches } from "./volumes/volume-effects.ts";
import { planGrowth, type VolumeGrowth, withGrownVolumes } from "./volumes/volume-growth.ts";

interface Deps
  extends Pick<
    ControllerContext,
    "client" | "caches" | "facts" | "archiveNodes" | "neighbourhoods" | "groups" | "collections" | "recordEvent" | "now"
  > {
  readonly issuer: DocumentIssuer;
  readonly settingsIssuer: SettingsIssuer;
  readonly references: References;
  readonly crawlObjects: CrawlObjects;
  readonly children: Children;
  readonly rollouts: Rollouts;
  readonly deletion: Deletion;
  /** {@link PromotionStep.unfitSinceMs}, by `namespace/name`. */
  readonly unfitSuccessors: Map<string, number>;
  /** @returns the requeue delay in milliseconds if the write was deferred */
  readonly writeStatus: (
    node: ArchiveNode,
    status: ArchiveNodeStatus,
    signal: AbortSignal,
  ) => Promise<number | undefined>;
  /** Whether a pod is ready, and will be polled for the first time after this reconcile. */
  readonly awaitsFirstPoll: (node: ObjectKey) => boolean;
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
/** A pod's response triggers a reconcile. This is the fallback for when there is none. */
const FIRST_POLL_RECHECK_MS = 15_000;

/** The reconciler writes the status and throws a TerminalError if only a change to the spec or a child can help. */
export function createArchiveNodeReconciler(deps: Deps): Reconciler {
  const { deletion } = deps;
  return async (key, signal) => {
    await deletion.deleteData(key, signal);
    const stored = deps.archiveNodes.get(key);
    if (stored !== undefined && stored.metadata.deletionTimestamp === undefined) return reconcile(deps, stored, signal);
    deps.rollouts.forget(key);
    if (stored !== undefined) return deletion.announce(stored, signal);
    deps.issuer.forget(key);
    deps.unfitSuccessors.delete(keyText(key));
    deps.settingsIssuer.forget(key);
    deletion.forgetInputs(key);
    return DONE;
  };
}

async function reconcile(deps: Deps, stored: ArchiveNode, signal: AbortSignal): Promise<ReconcileResult> {
  const turn = await deps.rollouts.begin(stored, signal);
  const observed = observe(stored, deps.caches, deps.facts);
  const object = { ...stored, ...withDefaults(stored, turn.settings.defaults ?? {}, observed) };
  const peerIds = peerIdsOf(object, deps.neighbourhoods);
  const wanted = withKeptReaders(effectiveNode(object, turn.settings, peerIds), observed);
  const { failure, ...entries } = await readEntries(
    deps,
    object,
    wanted,
    observeObjects(deps, object, observed, peerIds),
    signal,
  );
  const archive = {
    object,
    stored,
    turn,
    observed,
    now: deps.now(),
    ...entries,
    node: withBrowserScale(entries.node, observed),
  };
  let peering: PeeringInput | undefined;
  try {
    peering = await deps.references.peering(stored, observed.facts, signal);
    if (failure !== undefined) throw failure.error;
    return await converge(deps, { ...archive, peering }, signal);
  } catch (error) {
    if (!(error instanceof TerminalError || signal.aborted)) await afterFailure(deps, archive, peering, signal);
    throw error;
  }
}

function peerIdsOf(node: ArchiveNode, neighbourhoods: Deps["neighbourhoods"]): PeerIds {
  return (name) => {
    const peer = neighbourhoods.peer({ namespace: node.metadata.namespace, name });
    return peer !== undefined && peersWith(node, peer) ? peer.nodeID : undefined;
  };
}

interface Archive extends Entries {
  /** With the chart's defaults in its spec. */
  readonly object: ArchiveNode & Defaulted;
  readonly stored: ArchiveNode;
  readonly turn: Turn;
  readonly observed: ObservedState;
  readonly now: Date;
}

interface PeeredArchive extends Archive {
  readonly peering: PeeringInput;
}

async function converge(deps: Deps, archive: PeeredArchive, signal: AbortSignal): Promise<ReconcileResult> {
  const { client } = deps;
  const { object, stored, observed: cached, now } = archive;
  await deps.deletion.updateFinalizer(object, signal);
  const readClaim = (key: ObjectKey) => client.get(RESOURCES.PersistentVolumeClaim, key, signal);
  const missing = await missingClaims(object, readClaim, signal);
  const node = withGrownVolumes(withoutSourcesOn(missing, archive.node), cached);
  const observed = await withRefusal(client, { object, node, observed: cached, now }, signal);
  const secrets = await deps.references.secrets(object, signal);
  const awsSecrets = awsSecretsOf({ ...archive.keyNames, ...secrets.backup?.keyNames }, observed);
  const work = { ...archive, node: { ...node, awsSecrets }, observed, ...secrets };

  const done = await (node.spec.suspend === true ? keepAsIs : applyPlan)(deps, work, signal);
  publishDeliveries(deps, work, done.withheld?.settings ?? done.settings?.digest);
  if (done.promotion?.next !== undefined) return requeueAfter(RECORDED_RECHECK_MS);
  deps.watchBlocker(node, done.blocked);

  const contested = await deps.children.contests.of(object.metadata, signal);
  const outcome = { ...done, now, contested, missingClaims: missing };
  const found = archiveNodeStatus(object, {
    ...outcome,
    fromDefaults: object.fromDefaults,
    ...combinedArchive(work),
    peering: peeringOf(work.peering),
    copies: copiesOf(work),
    crawls: crawlResultsOf(work),
    redis: work.redis,
    backup: work.backup,
    unresolved: work.unresolved,
  });
  const report = deps.rollouts.finish(stored, { ...done, node, observed }, found);
  const status = withRollout(stored, found, report, now);
  // The pod's response would replace this status at once. The stored one says that the archive is not ready yet.
  if (done.blocked === undefined && isReportedAsStarting(stored) && deps.awaitsFirstPoll(node))
    return requeueAfter(FIRST_POLL_RECHECK_MS);
  const statusMs = await deps.writeStatus(stored, status, signal);
  return requeueAfter(requeueMs({ ...outcome, observed, rolloutMs: report.recheckMs, statusMs }, status));
}

/** Whether the status covers this generation, and no pod has ever responded. */
function isReportedAsStarting({ metadata, status }: ArchiveNode): boolean {
  const isCurrent = status !== undefined && status.observedGeneration === metadata.generation;
  return isCurrent && status.version?.current === undefined;
}

/**
 * A reconcile may fail for hours, as when a webhook is down. Restrictions take effect all the same, or the status says
 * that they do not.
 *
 * @param peering - undefined if it could not be read
 */
async function afterFailure(
  deps: Deps,
  archive: Archive,
  peering: PeeringInput | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { object, node, observed, now } = archive;
  if (node.spec.suspend === true || observed.statefulSet === undefined) return;
  const documents = peering && deps.issuer.issue(issueContext(deps, { ...archive, peering }));
  const settings = await issueSettings(deps, archive, signal);
  publishDeliveries(deps, archive, settings?.digest);
  const restrictions = await storeDocuments(deps.children, { ...archive, documents, settings }, signal);
  // The caller reports the first failure, and retries.
  const step = mustStop(archive)
    ? stopPods(deps.client, archive, signal)
    : advanceRollout(deps.client, archive, undefined, signal);
  await step.catch(() => undefined);
  if (object.status?.conditions === undefined) return;
  const trustProblem = peering === undefined ? TRUST_UNREADABLE : peeringOf(peering).trustProblem;
  const input = { ...combinedArchive(archive), documents, settings, restrictions, peering: { trustProblem }, now };
  await deps.writeStatus(archive.stored, interruptedStatus(object, input), signal).catch(() => undefined);
}

interface Work extends PeeredArchive, ReferencedSecrets {}

/** The result of the steps that were completed. */
interface Done extends Pick<SyncInput, "documents" | "settings" | "restrictions" | "withheld"> {
  readonly growth: VolumeGrowth;
  readonly blocked: Blocked | undefined;
  /** Hash of the desired pods; undefined if there should be none, or they are left unchanged. */
  readonly podsHash?: string | undefined;
  /** They are those of another release of the operator, until the archive's turn. */
  readonly keepsPods: boolean;
  readonly promotion?: PromotionStep;
  readonly podRollout?: RolloutStep | undefined;
}

/** While a node is suspended, its children stay as they are, and its pods get no changes other than the end of fencing. */
async function keepAsIs(deps: Deps, work: Work, signal: AbortSignal): Promise<Done> {
  await copyPrimaryToClaims(deps.client, work.node, work.observed, signal);
  const next = await switchFencingOff(deps, work, signal);
  const { node, observed } = work;
  const settings = work.files && settingsDigest(node, work.files);
  const withheld = { ...wantedDigests(issueContext(deps, work)), settings };
  const growth = planGrowth(node.storage, observed);
  const issued = { documents: deps.issuer.issued(node.uid), settings: deps.settingsIssuer.issued(node) };
  return { ...issued, withheld, growth, blocked: undefined, keepsPods: false, ...(next && { promotion: { next } }) };
}

async function applyPlan(deps: Deps, work: Work, signal: AbortSignal): Promise<Done> {
  const { node, observed } = work;
  const documents = deps.issuer.issue(issueContext(deps, work));
  const settings = await issueSettings(deps, work, signal);
  let growth = planGrowth(node.storage, observed);
  if (mustStop(work)) return stop(deps, work, { documents, settings, growth }, signal);
  try {
    await copyPrimaryToClaims(deps.client, node, observed, signal);
    if (documents.problem !== undefined) throw new ArchiveNodeError("CONFIG_INVALID", documents.problem);
    const called = calledServers(work);
    const planned = plan({
      node,
      observed,
      documents,
      settingsDocument: settings,
      called,
      settings: work.turn.settings,
    });
    const podsHash = planned.pods?.metadata.annotations?.[ANNOTATIONS.podsHash];
    const waits = keepsPods(work, planned.pods);
    const allowed = waits ? withoutPods(node, planned) : withReaders(withValuesHash(planned, work.turn), work);
    const pods = withStrategy(allowed.pods, work);
    const refused =
      (await applyChildren(deps, node, { ...allowed, pods }, signal)) ??
      (waits ? undefined : await resizeCaches(deps.client, node, planCacheResize(work), signal));
    if (refused !== undefined) growth = { step: "not-expandable", message: refused };
    await replaceUnreadyHelpers(deps.client, work, waits, signal);
    await retryAfterQuota(deps.client, work, signal);
    const promotion = await promote(deps, work, signal);
    const podRollout = await advanceRollout(deps.client, { ...work, promotion }, pods, signal);
    return { documents, settings, growth, blocked: undefined, podsHash, keepsPods: waits, promotion, podRollout };
  } catch (error) {
    const blocked = blockedBy(error);
    if (blocked === undefined) throw error;
    const restrictions = await storeDocuments(deps.children, { ...work, documents, settings }, signal);
    const promotion = await promoteWhileBlocked(deps, work, documents, signal);
    const podRollout = await rollOutWhileBlocked(deps, { ...work, promotion }, signal);
    return { documents, settings, restrictions, growth, blocked, keepsPods: false, promotion, podRollout };
  }
}

/** Roles do not move meanwhile, because the operator cannot know the state of a pod that is too old. */
async function stop(
  deps: Deps,
  work: Work,
  issued: Pick<Done, "growth"> & { readonly documents: Documents; readonly settings: Document | undefined },
  signal: AbortSignal,
): Promise<Done> {
  await storeDocuments(deps.children, { ...work, ...issued }, signal);
  const done = { ...issued, blocked: undefined, keepsPods: false };
  try {
    await stopPods(deps.client, work, signal);
    return done;
  } catch (error) {
    const blocked = blockedBy(error);
    if (blocked === undefined) throw error;
    return { ...done, blocked };
  }
}

/** The pods still get the template that the StatefulSet has. */
async function rollOutWhileBlocked(
  deps: Deps,
  work: Work & Pick<Done, "promotion">,
  signal: AbortSignal,
): Promise<RolloutStep | undefined> {
  try {
    return await advanceRollout(deps.client, work, undefined, signal);
  } catch (error) {
    if (blockedBy(error) === undefined) throw error;
    return undefined;
  }
}

/** A blocker may last for days. A promotion needs only the federation document and the selector of the Service. */
async function promoteWhileBlocked(
  deps: Deps,
  work: Work,
  { federation }: Documents,
  signal: AbortSignal,
): Promise<PromotionStep> {
  const { node, observed } = work;
  if (observed.statefulSet === undefined) return {};
  try {
    if (!(await routeToPrimary(deps, node, signal))) return {};
    await deps.children.apply(federationConfigMap(node, federation), signal);
    return await promote(deps, work, signal);
  } catch (error) {
    if (blockedBy(error) === undefined) throw error;
    return {};
  }
}

/** The servers that the pods connect to, for the NetworkPolicy. */
function calledServers({ peering, redis, backup, files }: Work): readonly CalledServer[] {
  const ofRedis = redis?.server === undefined ? [] : [redis.server];
  const ofPeers = serversOf(peering.federation.federation, peersOf(peering.node, peering.neighbourhood.peers));
  const others = (files?.otherArchives ?? []).flatMap(({ url, replayUrl = url }) => [url, replayUrl]);
  const ofGroups = files === undefined ? [] : groupServers(files);
  return [
    ...ofPeers,
    ...others.flatMap((url) => calledServer(url) ?? []),
    ...ofGroups,
    ...ofRedis,
    ...(backup?.servers ?? []),
  ];
}

async function promote(deps: Deps, work: Work, signal: AbortSignal): Promise<PromotionStep> {
  const { object, node, now } = work;
  const request = object.metadata.annotations?.[ANNOTATIONS.promote];
  // Observed again: only pods that exist after the documents were stored can have started without them.
  const observed = node.primary.state === "Released" ? observe(object, deps.caches, deps.facts) : work.observed;
  const unfitSinceMs = deps.unfitSuccessors.get(keyText(node));
  const step = planPromotion({ node, observed, request, stored: object.status?.primary, unfitSinceMs, now });
  if (step.unfitSinceMs === undefined) deps.unfitSuccessors.delete(keyText(node));
  else deps.unfitSuccessors.set(keyText(node), step.unfitSinceMs);
  if (step.replace !== undefined) await replacePod(deps.client, node, step.replace, signal);
  if (step.next !== undefined && !(await missesUninformedPod(deps.client, node, step.next, signal)))
    await recordPrimary(deps.client, object, step.next, signal);
  return step;
}

/** Stored with the pods, so that it is known which values they have although the status was not written. */
function withValuesHash(planned: Plan, { rendered }: Turn): Plan {
  const { pods } = planned;
  const annotations = { ...pods?.metadata.annotations, [ANNOTATIONS.valuesHash]: documentDigest(rendered) };
  return { ...planned, pods: pods && { ...pods, metadata: { ...pods.metadata, annotations } } };
}

/** A pod that terminates meanwhile is recreated with the old spec, so its configuration is kept too. */
function withoutPods({ name }: EffectiveNode, planned: Plan): Plan {
  const { config } = childNames(name);
  return { ...planned, apply: planned.apply.filter(({ metadata }) => metadata.name !== config), pods: undefined };
}

/** @returns why the volumes cannot grow, if they cannot */
async function applyChildren(
  deps: Deps,
  node: EffectiveNode,
  planned: Plan,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { children, caches } = deps;
  // Readers must not be restarted for a configuration that could not be stored.
  const isReaders = ({ kind, metadata }: Child) => kind === "StatefulSet" && metadata.name === readersName(node.name);
  const prerequisites = planned.apply.filter((child) => !isReaders(child));
  await awaitAll(prerequisites.map((child) => applyChild(children, node, child, signal)));
  for (const readers of planned.apply.filter(isReaders)) await children.apply(readers, signal);
  // The restart time is read right before the apply, which would otherwise undo a later `kubectl rollout restart`.
  if (planned.pods !== undefined) await children.apply(withRestart(planned.pods, restartedAt(node, caches)), signal);
  await awaitAll(planned.remove.map((child) => children.remove(child, signal)));
  await labelClaims(deps, node, signal);
  return growVolumes(deps, node, planned.growth, signal);
}

/** Before Gateway API 1.2, the standard channel of HTTPRoute has no timeouts. */
async function applyChild(children: Children, node: EffectiveNode, child: Child, signal: AbortSignal): Promise<void> {
  try {
    await children.apply(child, signal);
  } catch (error) {
    const lacksTimeouts = error instanceof KubeError && /\.timeouts: field not declared/.test(error.message);
    if (!lacksTimeouts) throw error;
    await children.apply(withoutTimeouts(child, node), signal);
  }
}

/** @returns undefined if neither the files of the entries nor the previous document could be read */
async function issueSettings(deps: Deps, { object, node, observed, files, now }: Archive, signal: AbortSignal) {
  if (files === undefined) return undefined;
  const { settingsIssuer, caches } = deps;
  const stored = caches.secrets.get({ namespace: node.namespace, name: childNames(node.name).settings });
  const annotation = stored?.metadata.annotations?.[DOCUMENT_ANNOTATION];
  const held = podResponses(observed).flatMap(({ report }) => report.status.settings.document ?? []);
  const createdAt = object.metadata.creationTimestamp ?? "";
  const last = settingsIssuer.issued(node);
  const issued = settingsIssuer.issue(node, files, { annotation, held, createdAt, now });
  if (((last ?? parseIssued(annotation))?.digest ?? issued.digest) === issued.digest) return issued;
  // An Event is no reason to hold back a restriction.
  const previous = await lastDocument(deps.client, node, last, signal).catch(() => undefined);
  if (previous === undefined) return issued;
  const applied = primaryResponse(node, observed)?.status.settings.document?.sequence;
  void announceChanges(deps, { object, previous, collections: node.collections, hidden: issued.hidden, applied });
  settingsIssuer.rememberHidden(node, previous);
  return issued;
}

function issueContext(deps: Deps, { object, node, observed, peering, now }: PeeredArchive): IssueContext {
  const createdAt = object.metadata.creationTimestamp;
  if (createdAt === undefined) throw new TypeError(`${keyText(node)} has no creationTimestamp`);
  return {
    node,
    createdAt,
    now,
    stored: storedDocuments(object, deps.caches, nodeFacts(deps.facts, keyText(node))),
    federation: peering.federation,
    requests: openRequests(object),
    hadFiles: object.status?.storage?.hadFiles,
    spareVolumes: observed.claims.flatMap(({ name, isSpare, bound }) => (isSpare && bound ? name : [])),
  };
}
