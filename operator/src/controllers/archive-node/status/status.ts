/**
 * Computes the status of an ArchiveNode from observations and decisions. Pure; unknown facts keep their stored value.
 */
import {
  type ArchiveNode,
  type ArchiveNodeConditionType,
  type ArchiveNodeReason,
  type ArchiveNodeStatus,
  type Condition,
  mustBeApart,
  sharedMachineOf,
} from "@archivestream/crds";
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import { PORTS, REPLAY_ADVICE, REPLAY_MODES } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { podSelector } from "../../../cluster/ownership.ts";
import { balancerUrl, isBalanced } from "../../../cluster/service-addresses.ts";
import { afterLoss, lossOf, stateAfterLoss } from "../../../model/archive-loss.ts";
import { mergeConditions, type Verdict, wholeSeconds } from "../../../model/kstatus.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import type { ContestedField } from "../children/contested-fields.ts";
import { effectiveValues } from "../defaults.ts";
import { type ObservedPod, podResponses, primaryResponse, reportOf } from "../observed.ts";
import { primaryStatus } from "../promotion/promotion-status.ts";
import { hasMtls } from "../resources/ports.ts";
import { missingPods } from "./available-condition.ts";
import { backupGate, backupStatus, restoredStatus } from "./backup-condition.ts";
import { type ConditionInput, decideConditions } from "./conditions.ts";
import { replicasCondition } from "./replicas-condition.ts";
import { isTemplateBehind, withRolloutWait } from "./rollout-wait.ts";
import { sourcesStatus } from "./sources.ts";
import { roundedSize, smallestCapacity } from "./storage-conditions.ts";
import { pendingEntries, type SyncInput, trustCondition } from "./sync-conditions.ts";
import { type Decision, verdict } from "./verdict.ts";

type Stored = ArchiveNodeStatus;
type ArchiveNodeCondition = Condition<ArchiveNodeConditionType>;

/** After this time a node that is not ready gets an Event. Most of it is for pulling an image. */
export const TAKES_LONG_MS = 60_000;

const HELD_BACK =
  "this object is reconciled so often that the operator throttles it; spec changes are still applied immediately. Look for another controller that changes the operator's objects; if there is none, report a bug";

/** What makes `Ready` false, in the order in which a reader should look. */
const GATES = [
  ["CertificateValid", "CertificateInvalid"], // first, because pods wait for keys
  ["Available", "NotAvailable"],
  ["TrustSynced", "TrustNotSynced"],
  ["ConfigSynced", "ConfigNotSynced"],
  ["StorageReady", "StorageNotReady"],
] as const satisfies readonly (readonly [ArchiveNodeConditionType, ArchiveNodeReason<"Ready">])[];

export function archiveNodeStatus(object: ArchiveNode, input: ConditionInput): ArchiveNodeStatus {
  const stored: Stored = object.status ?? {};
  const { node, observed, fromDefaults = [] } = input;
  const statefulSet = observed.statefulSet;
  const endpoints = endpointsOf(input);
  const {
    backup: _former,
    primary: _primary,
    collections: _a,
    collectionsOmitted: _b,
    transfer: _c,
    crawls: _d,
    sources: _e,
    formerNodeIDs: _f,
    sharedMachine: _g,
    ...kept
  } = stored;
  const backup = { ...backupStatus(input, stored), ...restoredStatus(input, stored) };
  const conditions = conditionsOf(object, input, backup);
  const loss = lossOf({ metadata: object.metadata, status: { ...backup, conditions } });
  const collections = input.copies?.status.collections?.map((one) => ({
    ...one,
    state: stateAfterLoss(one.state, loss),
  }));
  const spreadPods = [...observed.pods, ...observed.leavingPods].filter(({ name }) => mustBeApart(object, name));
  return {
    ...kept,
    observedGeneration: object.metadata.generation ?? 0,
    effective: {
      version: node.version,
      image: node.image,
      replicas: node.replicas,
      updateStrategy: node.updateStrategy,
      ...(node.replicas > 0 && { primary: primaryPod(node) }),
      ...effectiveValues(node),
      ...(fromDefaults.length > 0 && { fromDefaults }),
    },
    replicas: statefulSet?.replicas ?? 0,
    readyReplicas: statefulSet?.readyReplicas ?? 0,
    ...defined("sharedMachine", sharedMachineOf(spreadPods.map(({ machine }) => machine))),
    selector: Object.entries(podSelector(node.name))
      .map(([key, value]) => `${key}=${value}`)
      .join(","),
    version: {
      ...runningVersion(input, stored),
      target: node.version,
      updatedReplicas: statefulSet?.updatedReplicas ?? 0,
    },
    ...identityStatus(input, stored),
    endpoints,
    ...replayStatus(input),
    trust: trustStatus(input, stored),
    federation: federationStatus(input, stored),
    ...input.peering?.policies,
    ...input.copies?.status,
    ...defined("collections", collections),
    ...input.crawls,
    ...sourcesStatus(input, stored),
    storage: storageStatus(input, stored),
    ...backup,
    ...primaryStatus(input, stored.primary, input.now),
    conditions,
  };
}

/**
 * An archive that is ready but waits for new images or defaults says so in `Reconciling`. GitOps tools wait for that
 * condition, so it is left out while the failure of another archive stops the rollout.
 */
export function withRollout(
  { metadata, status: stored }: ArchiveNode,
  status: ArchiveNodeStatus,
  { rollout, targetVersion }: { readonly rollout: NonNullable<Stored["rollout"]>; readonly targetVersion: string },
  now: Date,
): ArchiveNodeStatus {
  const { conditions = [] } = status;
  const { state, reason, message = "" } = rollout;
  const isSettled = conditions.every(({ type }) => type !== "Reconciling" && type !== "Stalled");
  const waiting = state === "Waiting" && reason !== undefined && reason !== "RolloutStopped" && isSettled;
  const verdicts = waiting ? [{ type: "Reconciling", status: "True", reason, message } as const] : [];
  const added = mergeConditions(stored?.conditions ?? [], verdicts, { generation: metadata.generation ?? 0, now });
  const version = { ...status.version, target: targetVersion };
  return { ...status, version, rollout, conditions: [...conditions, ...added] };
}

/**
 * The status after a reconcile that failed and is retried. It describes the same generation as before, but does not
 * claim that the pods have trust or restrictions that they lack.
 */
export function interruptedStatus(object: ArchiveNode, input: SyncInput & { readonly now: Date }): ArchiveNodeStatus {
  const stored: Stored = object.status ?? {};
  const before = stored.conditions ?? [];
  const context = { generation: stored.observedGeneration ?? 0, now: input.now };
  const trust = trustCondition({ ...input, storedTrust: stored.trust });
  const pending = pendingEntries(input);
  const decided: readonly Decision[] = pending === undefined ? [trust] : [trust, pending];
  const changed = mergeConditions(before, decided, context);
  const failing = changed.find(({ status }) => status === "False");
  if (failing !== undefined && before.some(({ type, status }) => type === "Ready" && status === "True")) {
    const reason = failing.type === "TrustSynced" ? "TrustNotSynced" : "ConfigNotSynced";
    changed.push(...mergeConditions(before, [verdict("Ready", "False", reason, failing.message)], context));
  }
  const replicas = replicasCondition(input);
  if (replicas !== undefined) changed.push(...mergeConditions(before, [replicas], context));
  const conditions = before.map((condition) => changed.find(({ type }) => type === condition.type) ?? condition);
  return { ...stored, trust: trustStatus(input, stored), conditions };
}

function conditionsOf(
  object: ArchiveNode,
  input: ConditionInput,
  backup: Pick<Stored, "backup" | "restoredFrom">,
): ArchiveNodeCondition[] {
  const context = { generation: object.metadata.generation ?? 0, now: input.now };
  const stored = object.status?.conditions ?? [];
  const hasStartedBefore = object.status?.version?.current !== undefined;
  const decided = decideConditions(
    {
      ...input,
      hasStartedBefore,
      storedBackup: object.status?.backup,
      storedTrust: object.status?.trust,
      storedFederation: object.status?.federation,
      storedSources: object.status?.sources,
    },
    stored,
  );
  const found = mergeConditions(stored, decided, context);
  const loss = lossOf({ metadata: object.metadata, status: { ...backup, conditions: found } });
  const merged =
    loss === undefined
      ? found
      : mergeConditions(
          stored,
          decided.map((one) => afterLoss(one, loss)),
          context,
        );
  const before = stored.find((condition) => condition.type === "Ready");
  const ready = whileSuspended(input, readyVerdict(input, merged, before));
  const unreadySince = before?.status === "True" ? undefined : before?.lastTransitionTime;
  const reconciling = reconcilingVerdict(input, ready, unreadySince);
  const summary: Decision[] = reconciling === undefined ? [ready] : [ready, reconciling];
  return [...merged, ...mergeConditions(stored, summary, context)];
}

/** Starting pods need no action. */
function gateReason(
  { reason }: ArchiveNodeCondition,
  otherwise: ArchiveNodeReason<"Ready">,
): ArchiveNodeReason<"Ready"> {
  return reason === "PodsStarting" ? "Starting" : otherwise;
}

/** Documents and claims wait for a pod that has failed, so that pod is the cause that a reader needs. */
function waitsForPod({ reason }: ArchiveNodeCondition, serving: Verdict<"Ready">): boolean {
  return serving.reason === "PodsMissing" && (reason === "Propagating" || reason === "Pending");
}

/** False comes before Unknown, because a known problem helps the reader more. */
function readyVerdict(
  input: ConditionInput,
  conditions: readonly ArchiveNodeCondition[],
  before: ArchiveNodeCondition | undefined,
): Verdict<"Ready"> {
  const of = (type: ArchiveNodeConditionType) => conditions.find((condition) => condition.type === type);
  const stalled = of("Stalled");
  if (stalled !== undefined) return verdict("Ready", "False", "Stalled", stalled.message);
  const serving = servingVerdict(input, of("Available"), before);
  for (const [type, reason] of GATES) {
    const condition = of(type);
    if (condition?.status !== "False" || waitsForPod(condition, serving)) continue;
    return verdict("Ready", "False", gateReason(condition, reason), condition.message);
  }
  if (serving.reason === "PodsMissing") return serving;
  for (const [type] of GATES) {
    const condition = of(type);
    if (condition?.status !== "True") return verdict("Ready", "Unknown", "Pending", condition?.message ?? "waiting");
  }
  return serving.reason === "Ready" ? withProblems(serving, of("BackupHealthy"), of("CrawlsFailed")) : serving;
}

/** For a node whose pods all serve. Problems that do not gate `Ready` are named in its message. */
function withProblems(
  ready: Verdict<"Ready">,
  backup: ArchiveNodeCondition | undefined,
  failedCrawls: ArchiveNodeCondition | undefined,
): Verdict<"Ready"> {
  const problem = failedCrawls ?? (backup?.status === "False" ? backup : undefined);
  const message = problem === undefined ? ready.message : `the archive is running, but ${problem.message}`;
  return backupGate(backup) ?? { ...ready, message, reason: failedCrawls ? "CrawlsFailed" : ready.reason };
}

/** For a node that serves, possibly with fewer pods than desired. */
function servingVerdict(
  input: ConditionInput,
  available: ArchiveNodeCondition | undefined,
  before: ArchiveNodeCondition | undefined,
): Verdict<"Ready"> {
  const { reason, message = "" } = available ?? {};
  const missing = missingPods(input, before)?.reason;
  if (missing !== undefined)
    return verdict("Ready", "False", missing === "PodsStarting" ? "Starting" : "PodsMissing", message);
  if (awaitsAddress(input)) return verdict("Ready", "False", "AddressPending", noAddress(input.node));
  if (reason === "Hibernated") return verdict("Ready", "True", "Hibernated", message);
  const outdated = outdatedPods(input);
  if (outdated !== undefined) return verdict("Ready", "False", "Updating", outdated);
  return verdict("Ready", "True", "Ready", "the archive is running as specified");
}

/** Pipelines take `Ready` for the success of a change, so it waits for the pods, unless the user has chosen to keep them. */
function outdatedPods(input: ConditionInput): string | undefined {
  const { node } = input;
  if (node.updateStrategy === "OnDelete" || node.spec.suspend === true) return undefined;
  return isTemplateBehind(input) ? `0 of ${node.replicas} pods updated` : unreplacedPods(input);
}

function awaitsAddress({ node, observed }: ConditionInput): boolean {
  return isBalanced(node) && observed.balancerHosts.length === 0;
}

function noAddress({ name }: ConditionInput["node"]): string {
  const { service } = childNames(name);
  return `Service ${service} has no load balancer address yet; the archive is reachable inside the cluster. See kubectl describe service ${service}; if the cluster has no load balancer controller, set spec.endpoint.service.type to NodePort or ClusterIP`;
}

/** A suspended node that is not ready stays so, because nothing is repaired. The next step is the user's. */
function whileSuspended({ node }: ConditionInput, ready: Verdict<"Ready">): Verdict<"Ready"> {
  if (node.spec.suspend !== true || ready.status === "True") return ready;
  const message = `${ready.message}; this is not fixed while spec.suspend is true: set it to false to resume`;
  return { ...ready, message };
}

/**
 * Work is in progress and will complete without intervention.
 *
 * @param unreadySince - RFC 3339; absent while the node is ready or new
 */
function reconcilingVerdict(
  input: ConditionInput,
  ready: Verdict<"Ready">,
  unreadySince: string | undefined,
): Verdict<"Reconciling"> | undefined {
  const { node, observed, now } = input;
  if (node.spec.suspend === true || ready.reason === "Stalled") return undefined;
  const isLate = unreadySince !== undefined && now.getTime() - Date.parse(unreadySince) >= TAKES_LONG_MS;
  const reason = isLate && ready.status !== "True" && !isAdvancing(input) ? "TakesLong" : "Progressing";
  if ((observed.facts.heldBack ?? []).length > 0)
    return { type: "Reconciling", status: "True", reason: "HeldBack", message: HELD_BACK };
  const [contested] = input.contested ?? [];
  if (contested !== undefined)
    return { type: "Reconciling", status: "True", reason: "FieldContested", message: contestedMessage(contested) };
  const progressing = (message: string) => ({ type: "Reconciling", status: "True", reason, message }) as const;
  if (ready.status !== "True") return progressing(withRolloutWait(ready.message, input));
  const rest = unreplacedPods(input);
  return rest === undefined ? undefined : progressing(withRolloutWait(rest, input));
}

/** Several pods are replaced one after the other, which takes long only if one of them does. */
function isAdvancing(input: ConditionInput): boolean {
  const { node, observed, now } = input;
  const isRecent = ({ createdAt, readySince = createdAt }: ObservedPod) =>
    now.getTime() - Date.parse(readySince) < TAKES_LONG_MS;
  const { pods } = observed;
  if (node.replicas <= 1 || !pods.some(({ ready }) => ready) || pods.some((pod) => !pod.ready && !isRecent(pod)))
    return false;
  const isReplacing = node.updateStrategy !== "OnDelete" && !isRolledOut(node, observed);
  return (isReplacing && missingPods(input, undefined)?.reason !== "PodsNotCreated") || pods.some(isRecent);
}

function unreplacedPods({ node, observed }: ConditionInput): string | undefined {
  const { statefulSet: set } = observed;
  if (set === undefined || isRolledOut(node, observed)) return undefined;
  return `${set.updatedReplicas} of ${node.replicas} pods updated`;
}

function contestedMessage({ what, isSecuritySetting }: ContestedField): string {
  const action = isSecuritySetting
    ? "which is a security setting, so the operator reverts it every ten seconds"
    : "so the operator leaves the field unchanged and retries every ten minutes";
  return `${what}, ${action}; stop that program, or set the same value in the spec`;
}

function identityStatus({ observed }: ConditionInput, stored: Stored): Partial<ArchiveNodeStatus> {
  const identity = observed.facts.identity;
  // Absent facts leave `nodeID` and `certificate` as stored; so does a lost identity.
  const kept = defined("formerNodeIDs", stored.formerNodeIDs);
  if (identity?.state !== "present") return kept;
  const { notAfter, renewAfter, serial } = identity.certificate;
  const certificate = { notAfter, renewAfter, serial };
  // Pods get the keys of a new identity a minute later. Peers that learned of it earlier would reject them. A pod that
  // this process has not polled yet, as after a restart, may have the old keys.
  const isStillOld =
    stored.nodeID !== undefined &&
    observed.pods.some((pod) => {
      const report = reportOf(observed, pod);
      return report === undefined || (report.state === "answered" && report.status.nodeID === stored.nodeID);
    });
  return isStillOld
    ? { ...kept, certificate }
    : { nodeID: identity.nodeID, ...defined("formerNodeIDs", identity.formerIDs), certificate };
}

function trustStatus(
  input: SyncInput & { readonly now: Date },
  stored: Stored,
): NonNullable<ArchiveNodeStatus["trust"]> {
  const before = stored.trust;
  const { sequence, entries } = input.documents?.trust ?? { sequence: before?.sequence, entries: before?.entries };
  const observed = observedSequence(input, "trust") ?? before?.observedSequence;
  const justPropagated = observed !== undefined && observed === sequence && before?.observedSequence !== observed;
  return {
    ...defined("sequence", sequence),
    ...defined("entries", entries),
    ...defined("observedSequence", observed),
    ...defined("lastPropagatedTime", justPropagated ? wholeSeconds(input.now) : before?.lastPropagatedTime),
  };
}

function federationStatus(input: ConditionInput, stored: Stored): NonNullable<ArchiveNodeStatus["federation"]> {
  const before = stored.federation;
  return {
    ...before,
    ...defined("peers", input.peering?.counts),
    ...defined("configSequence", input.documents?.federation.sequence ?? before?.configSequence),
    ...defined("observedConfigSequence", observedSequence(input, "federation") ?? before?.observedConfigSequence),
  };
}

/** Lowest sequence of any pod; absent until every pod has reported. */
function observedSequence(input: SyncInput, document: "trust" | "federation"): number | undefined {
  const known = podResponses(input.observed);
  if (known.length === 0 || known.length < input.observed.pods.length) return undefined;
  return Math.min(...known.map(({ report }) => report.status[document].sequence));
}

/**
 * The requested version once every pod runs it, and until then the one that all pods ran last. The version that pods
 * report is used only during the first rollout, because it never equals a tag such as `latest`.
 */
function runningVersion({ node, observed }: ConditionInput, stored: Stored): { current?: string } {
  const known = podResponses(observed);
  const [only, ...others] = new Set(known.map(({ report }) => report.status.version));
  const allReported = known.length > 0 && known.length === observed.pods.length;
  // Until a new spec has reached the StatefulSet, the rolled-out version is the previous one.
  const isTarget = observed.statefulSet?.image === node.image && isRolledOut(node, observed);
  if (allReported && isTarget) return { current: node.version };
  return defined("current", stored.version?.current ?? (others.length === 0 ? only : undefined));
}

/** Whether every pod has the latest StatefulSet revision. */
export function isRolledOut(node: ConditionInput["node"], { statefulSet }: ConditionInput["observed"]): boolean {
  if (statefulSet?.upToDate !== true) return false;
  return statefulSet.updatedReplicas >= node.replicas && statefulSet.replicas === node.replicas;
}

function storageStatus(
  { node, observed, growth }: ConditionInput,
  stored: Stored,
): NonNullable<ArchiveNodeStatus["storage"]> {
  const capacity = smallestCapacity(observed);
  const { bytes, files = 0 } = primaryResponse(node, observed)?.status.stored ?? {};
  return {
    // The schema accepts a negative size as a number, but not as text. So the value keeps the form in which it was
    // given.
    requested: node.spec.storage?.size ?? node.storage.size,
    ...defined("capacity", capacity),
    ...defined("files", bytes === undefined ? stored.storage?.files : roundedSize(bytes)),
    ...((files > 0 || stored.storage?.hadFiles === true) && { hadFiles: true }),
    resizing:
      (growth.step !== "none" && growth.step !== "rejected" && growth.step !== "not-expandable") ||
      (capacity !== undefined && growth.step === "none" && quantityBytes(capacity) < quantityBytes(node.storage.size)),
  };
}

/** The pods decide, because they ignore host names in an unsuitable domain. While they differ, the worst mode counts. */
function replayStatus({ observed }: ConditionInput): Pick<ArchiveNodeStatus, "replay"> {
  const reported = podResponses(observed).map(({ report }) => report.status.replayMode);
  const mode = REPLAY_MODES.findLast((known) => reported.includes(known));
  return mode === undefined ? {} : { replay: { mode, message: REPLAY_ADVICE[mode] } };
}

function endpointsOf({ node, observed }: ConditionInput): NonNullable<ArchiveNodeStatus["endpoints"]> {
  const { service, readService } = childNames(node.name);
  const host = `${service}.${node.namespace}.svc`;
  const readers = `${readService}.${node.namespace}.svc`;
  const { publicURL } = node.spec.endpoint ?? {};
  const [balancer] = observed.balancerHosts;
  const advertised = node.spec.endpoint?.advertised ?? (balancer === undefined ? undefined : balancerUrl(balancer));
  return [
    { name: "federation", url: `https://${host}:${PORTS.federation}` },
    { name: "web", url: `http://${readers}:${PORTS.web}` },
    { name: "replay", url: `http://${readers}:${PORTS.replay}` },
    ...(hasMtls(node) ? [{ name: "mtls", url: `https://${host}:${PORTS.mtls}` }] : []),
    ...(advertised === undefined ? [] : [{ name: "advertised", url: advertised }]),
    ...(publicURL === undefined ? [] : [{ name: "public", url: publicURL }]),
  ];
}

function defined<K extends string, V>(key: K, value: V | undefined): { [P in K]?: V } {
  return value === undefined ? {} : ({ [key]: value } as { [P in K]?: V });
}
