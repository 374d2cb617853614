/** The status of a SyncPolicy. Pure; every negative message includes the next step. */

import type {
  ConditionStatus,
  SyncPolicy,
  SyncPolicyConditionType,
  SyncPolicyReason,
  SyncPolicyStatus,
} from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import { outsideOfRange, partsOfBytes } from "../../model/adjusted-values.ts";
import { type Kept, mergeConditions, type Verdict, wholeSeconds } from "../../model/kstatus.ts";
import { isDryRun, isProgrammable, pulls } from "../../model/resolved-policies.ts";
import { transferStatus } from "../../model/transfer-status.ts";
import type { Conflicts } from "./conflicts.ts";
import { copyConditions } from "./copies.ts";
import { dryRunMessage, dryRunOf } from "./dry-run.ts";
import { mirrorProblem, mirrorStatus } from "./mirror.ts";
import { failingVerdict, peersStatus } from "./peers.ts";
import { requestedRunOf } from "./requested-run.ts";
import {
  byProblem,
  incompleteMessage,
  isProgrammed,
  type RunResult,
  resultOf,
  storedTargets,
  type Target,
  targetOf,
} from "./targets.ts";
import type { PolicyAtNode, PolicyView } from "./view.ts";

export interface PolicyStatusInput extends PolicyView {
  readonly now: Date;
}

type PolicyVerdict = Verdict<SyncPolicyConditionType>;
type Decision = PolicyVerdict | Kept<SyncPolicyConditionType>;

const TARGETS_SHOWN = 32;

export function policyStatus(input: PolicyStatusInput): SyncPolicyStatus {
  const { metadata, status: stored = {} } = input.policy.object;
  const context = { generation: metadata.generation ?? 0, now: input.now };
  const before = stored.conditions ?? [];
  const targetBefore = storedTargets(stored);
  const active = nodesWithPolicy(input);
  const targets = active.map((at) => targetOf(at, targetBefore(at.node))).sort(byProblem);
  const requestedRun = requestedRunOf(input, active);
  const peers = peersStatus(
    input,
    active,
    input.now,
    requestedRun !== stored.requestedRun && requestedRun?.result !== "Running",
  );
  const decisions = [
    ...decide(input, targets),
    ...copyConditions(input, active),
    ...[failingVerdict(peers) ?? []].flat(),
  ];
  const merged = mergeConditions<SyncPolicyConditionType>(before, decisions, context);
  const running = active.map((at) => (pulls(input.policy) ? withoutAnnouncements(at) : at));
  const result = isProgrammable(input.policy) ? resultOf(running, targets, stored.lastRun?.result) : undefined;
  const ready = readyOf({ ...input, nodes: running }, merged, { targets, result });
  const isPropagating = ready.reason === "NotProgrammed" && merged.some(({ reason }) => reason === "Propagating");
  const summary: PolicyVerdict[] = [
    ready,
    ...(ready.status === "Unknown" || isPropagating
      ? [verdict("Reconciling", "True", "Progressing", ready.message)]
      : []),
    ...(ready.reason === "NotAccepted" ? [verdict("Stalled", "True", "InvalidSpec", ready.message)] : []),
  ];
  const {
    lastRun: lastBefore,
    dryRun: _before,
    mirror: _mirror,
    transfer: _transfer,
    peersOmitted: _omitted,
    requestedRun: _requested,
    ...rest
  } = stored;
  const lastRun = lastRunOf(result, lastBefore, input.now);
  return {
    ...rest,
    observedGeneration: context.generation,
    matched: {
      nodes: input.nodes.length,
      peers: input.matchedPeers,
      pairs: input.nodes.reduce((sum, { pairs }) => sum + pairs, 0),
    },
    programmed: { nodes: targets.filter(isProgrammed).length },
    conflicts: { pairs: input.conflicts.pairs },
    targets: targets.slice(0, TARGETS_SHOWN),
    targetsOmitted: Math.max(0, targets.length - TARGETS_SHOWN),
    ...peers,
    ...(lastRun === undefined ? {} : { lastRun }),
    ...(requestedRun && { requestedRun }),
    ...dryRunOf(input),
    ...mirrorStatus(input, targets),
    ...transferStatus(active.flatMap(({ transfers = [] }) => transfers)),
    conditions: [...merged, ...mergeConditions<SyncPolicyConditionType>(before, summary, context)],
  };
}

/** Nodes keep a mirror that is suspended or invalid, or whose owner they do not trust. */
function nodesWithPolicy({ policy, nodes }: PolicyView): readonly PolicyAtNode[] {
  if (policy.mirror !== undefined) return nodes.filter(({ hasMirror }) => hasMirror);
  return isProgrammable(policy) ? nodes.filter(({ pairs }) => pairs > 0) : [];
}

function lastRunOf(result: RunResult | undefined, before: SyncPolicyStatus["lastRun"], now: Date) {
  if (result === undefined || result === before?.result) return before;
  return { result, since: wholeSeconds(now) };
}

function decide(input: PolicyStatusInput, targets: readonly Target[]): Decision[] {
  const { policy, conflicts } = input;
  return [
    acceptedCondition(input),
    resolvedCondition(input),
    programmedCondition(input, targets),
    ...conflictedCondition(conflicts),
    ...(policy.object.spec.suspend === true
      ? [verdict("Suspended", "True", "SuspendedByUser", "no runs start; set spec.suspend to false to resume")]
      : []),
  ];
}

/** Both sides of a conflict name the other, so that it is found from either. */
function conflictedCondition({ pairs, winners, losers }: Conflicts): PolicyVerdict[] {
  const over = losers.length === 0 ? "" : `it wins over SyncPolicy ${listNames(losers)}`;
  if (winners.length > 0) {
    const message = `SyncPolicy ${listNames(winners)} wins for ${pairs} pairs of node and peer; raise spec.priority or narrow the selectors`;
    return [verdict("Conflicted", "True", "LowerPrecedence", over === "" ? message : `${message}; ${over}`)];
  }
  if (over === "") return [];
  return [verdict("Conflicted", "False", "HigherPrecedence", `${over} where their selections overlap`)];
}

const NAMES_SHOWN = 5;

function listNames(names: readonly string[]): string {
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : "";
  return `${names.slice(0, NAMES_SHOWN).join(", ")}${more}`;
}

function acceptedCondition({ policy }: PolicyStatusInput): PolicyVerdict {
  if (policy.refused !== undefined) return verdict("Accepted", "False", policy.refused.reason, policy.refused.message);
  const adjusted = adjustedValues(policy.object.spec);
  if (adjusted.length > 0) return verdict("Accepted", "True", "ValuesAdjusted", adjusted.join("; "));
  return verdict("Accepted", "True", "Accepted", "the spec is valid, and all fields take effect");
}

/** Reports values of a SyncPolicy whose effect differs from what they specify. */
function adjustedValues({ interval, limits }: SyncPolicy["spec"]): readonly string[] {
  return [
    ...outsideOfRange("spec.interval", interval, { shortest: "10s", longest: "8760h", tolerated: "1y" }),
    ...partsOfBytes("spec.limits.bandwidth", limits?.bandwidth),
    ...partsOfBytes("spec.limits.maxItemSize", limits?.maxItemSize),
  ];
}

function resolvedCondition(input: PolicyStatusInput): PolicyVerdict {
  const { policy, nodes, matchedPeers, unknownPeers = [], unknownCollections } = input;
  const { nodeName } = policy.object.spec;
  if (nodes.length === 0)
    return verdict(
      "ResolvedRefs",
      "False",
      "NoMatchingNode",
      nodeName === undefined
        ? "spec.nodeSelector matches no ArchiveNode; correct it or label one"
        : `spec.nodeName matches no ArchiveNode; correct it, or create ArchiveNode ${nodeName}`,
    );
  const owner = policy.object.spec.mirror?.peerRef.name;
  if (matchedPeers === 0 && owner !== undefined) {
    const message = `FederationPeer ${owner} does not exist or has no node id yet; create it, or correct spec.mirror.peerRef. A mirror that has started keeps its files and last rules`;
    return verdict("ResolvedRefs", "False", "NoMatchingPeer", message);
  }
  const [contested] = input.contestedPeers ?? [];
  if (contested !== undefined) {
    const [id, names] = contested;
    const message = `different archives claim node id ${id}, so its key may be stolen, and it does not select FederationPeer ${listNames(names)}; ask the partner for its present id, and put that into spec.peerIDs`;
    return verdict("ResolvedRefs", "False", "ContestedPeerID", message);
  }
  if (unknownPeers.length > 0) {
    const message = `no FederationPeer has node id ${listNames(unknownPeers)}; correct spec.peerIDs, or add the peer`;
    return verdict("ResolvedRefs", "False", "NoMatchingPeer", message);
  }
  if (matchedPeers === 0)
    return verdict(
      "ResolvedRefs",
      "False",
      "NoMatchingPeer",
      "spec.peerSelector matches no FederationPeer; correct it or label one",
    );
  if (unknownCollections.length > 0)
    return verdict(
      "ResolvedRefs",
      "False",
      "NoMatchingCollection",
      `no matched ArchiveNode has collection ${listNames(unknownCollections)}; correct spec.collections.include, add it to spec.collections of an ArchiveNode, or create it in the browser`,
    );
  return verdict("ResolvedRefs", "True", "Resolved", `${nodes.length} nodes and ${matchedPeers} peers`);
}

function programmedCondition(input: PolicyStatusInput, targets: readonly Target[]): Decision {
  const { policy, nodes } = input;
  const no = (reason: SyncPolicyReason<"Programmed">, message: string) =>
    verdict("Programmed", "False", reason, message);
  if (policy.refused !== undefined) return no("NotAccepted", policy.refused.message);
  if (policy.object.spec.suspend === true) return no("Suspended", "spec.suspend is true; set it to false to resume");
  if (isDryRun(policy) && nodes.some(({ pairs }) => pairs > 0)) return no("DryRun", dryRunMessage(dryRunOf(input)));
  const unpaired = missingPair(nodes, targets);
  if (unpaired !== undefined) return no("NoPairs", unpaired);
  if (policy.mirror !== undefined && targets.length === 0)
    return no("NameTaken", "another mirror with this name applies at every matched node; see the Conflicted condition");
  if (nodesWithPolicy(input).some(({ isIssued, observed }) => !isIssued || observed === undefined))
    return untilReported("waiting for the nodes to report their federation documents");
  const lagging = targets.find((target) => !isProgrammed(target));
  if (lagging !== undefined)
    return no(
      "Propagating",
      `${archiveNamed(lagging.node)} lags: it has not loaded the policy yet; this takes up to two minutes`,
    );
  return verdict("Programmed", "True", "Programmed", `every matched node has loaded the policy (${targets.length})`);
}

/** A policy needs a peer at some node, and a mirror needs its owner at each. */
function missingPair(nodes: readonly PolicyAtNode[], targets: readonly Target[]): string | undefined {
  if (nodes.every(({ pairs }) => pairs === 0))
    return (
      (nodes.find(({ hasMirror }) => hasMirror) ?? nodes[0])?.notConnected ??
      "no matched node trusts a matched peer; check that the FederationPeers are approved, and apply to the same ArchiveNodes as this policy"
    );
  // An archive may reach the owner without the FederationPeer, for example as a peer that its administrator added.
  const answered = new Set(
    targets
      .filter(({ mirror }) => mirror?.state === "Following" || mirror?.state === "Refused")
      .map(({ node }) => node),
  );
  return nodes.find(({ node, hasMirror, notConnected }) => hasMirror && notConnected && !answered.has(node))
    ?.notConnected;
}

function untilReported(message: string): Decision {
  const ruledOut: readonly SyncPolicyReason<"Programmed">[] = ["NotAccepted", "Suspended", "DryRun", "NoPairs"];
  return { type: "Programmed", keep: verdict("Programmed", "Unknown", "Pending", message), ruledOut };
}

function readyOf(
  input: PolicyStatusInput,
  conditions: readonly { type: string; status: string; reason: string; message: string }[],
  { targets, result }: { readonly targets: readonly Target[]; readonly result: RunResult | undefined },
): PolicyVerdict {
  const { policy } = input;
  const of = (type: SyncPolicyConditionType) => conditions.find((one) => one.type === type);
  const no = (reason: SyncPolicyReason<"Ready">, type: SyncPolicyConditionType) =>
    verdict("Ready", "False", reason, of(type)?.message ?? "");
  if (of("Accepted")?.status === "False") return no("NotAccepted", "Accepted");
  if (policy.object.spec.suspend === true) return no("Suspended", "Suspended");
  const resolved = of("ResolvedRefs");
  if (resolved?.reason === "NoMatchingCollection") return no(resolved.reason, "ResolvedRefs");
  if (resolved?.status === "False") return no("NotResolved", "ResolvedRefs");
  if (of("Programmed")?.status === "False") return no("NotProgrammed", "Programmed");
  if (of("Programmed")?.status !== "True")
    return verdict("Ready", "Unknown", "Pending", of("Programmed")?.message ?? "waiting");
  const problem = problemAtNodes(input, targets);
  if (problem !== undefined) return problem;
  if (selectsNothing(input)) {
    const message =
      "the peers offer none of the selected collections; give the ArchiveNodes collections with the peers' names, or correct spec.collections";
    return verdict("Ready", "False", "NothingOffered", message);
  }
  if (result === "Failed") {
    const message = `all runs fail${incompleteMessage(targets)}; check spec.collections and whether the peers are reachable, or run kubectl archive why`;
    return verdict("Ready", "False", "RunsFail", message);
  }
  const copies = of("CopiesSufficient");
  const tooFew = copies?.status === "False" ? `, but ${copies.message}` : "";
  return verdict("Ready", "True", "Ready", `every matched node runs the policy${incompleteMessage(targets)}${tooFew}`);
}

/** The last reports of an archive whose primary is down are no evidence. */
function problemAtNodes(input: PolicyStatusInput, targets: readonly Target[]): PolicyVerdict | undefined {
  const down = input.nodes.find(({ hasOutage }) => hasOutage);
  if (down === undefined) return input.policy.mirror && mirrorProblem(input, targets);
  return verdict("Ready", "Unknown", "Pending", `the primary of ArchiveNode ${down.node} does not report`);
}

/** Announcements succeed whether or not the policy can copy anything. */
function withoutAnnouncements(at: PolicyAtNode): PolicyAtNode {
  return { ...at, runs: at.runs?.filter(({ isAnnouncement }) => isAnnouncement !== true) };
}

/** For a node whose runs are not known yet, as after a restart, the stored condition applies. */
function selectsNothing({ policy, nodes, conflicts }: PolicyStatusInput): boolean {
  // A policy also has no runs if another one takes precedence, or if its peers are suspended.
  if (conflicts.winners.length > 0 || nodes.some(({ hasSuspendedPeer }) => hasSuspendedPeer)) return false;
  const wasNothingOffered =
    policy.object.status?.conditions?.some(({ reason }) => reason === "NothingOffered") ?? false;
  return nodes.every(
    ({ runs }) => runs?.length === 0 || (wasNothingOffered && (runs ?? []).every(({ state }) => state === "Pending")),
  );
}

function verdict<T extends SyncPolicyConditionType>(
  type: T,
  status: ConditionStatus,
  reason: SyncPolicyReason<T> & string,
  message: string,
): Verdict<T> {
  return { type, status, reason, message };
}
