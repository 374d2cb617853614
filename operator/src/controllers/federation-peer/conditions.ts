/** Computes a peer's conditions from the nodes' reports. Pure; every negative message includes the next step. */

import type {
  Condition,
  ConditionStatus,
  FederationPeerConditionType,
  FederationPeerReason,
} from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import { isAdmittedByRule } from "../../model/admission-rule.ts";
import type { Kept, Verdict } from "../../model/kstatus.ts";
import { type Finding, LEARNT_REMEDIES, REMEDIES } from "../../model/peer-finding.ts";
import { blocks, type Refusal, type ResolvedPeer } from "../../model/resolved-peers.ts";
import { INVITATION_PENDING, type Invitee, invitationVerdict, isRefusal, type ReadInvitation } from "./invitation.ts";
import { movedVerdict } from "./successor.ts";

/** The state of the peer at one matched ArchiveNode. */
export interface PeerAtNode {
  readonly node: string;
  /**
   * `absent`: its trust document omits the peer. `unknown`: this process has not issued a document to it, or its pods
   * have not responded yet.
   */
  readonly trust: "enforced" | "propagating" | "absent" | "unknown";
  /** Whether all its pods reject the peer. `unknown`: this process has not issued a document to it. */
  readonly block: "enforced" | "pending" | "unknown";
  /** Lowest sequence that any pod enforces. */
  readonly sequence: number | undefined;
  readonly finding: Finding;
  /** The pods block the peer, whatever its object says. Undefined until one has reported on it. */
  readonly isRefused?: boolean | undefined;
  /** The ids that the archive had before its present one. Undefined until a pod has reported on it. */
  readonly formerIDs?: readonly string[] | undefined;
  /** Another id of the same archive that the node's trust document blocks. */
  readonly blockedAs?: string | undefined;
  /** Its primary is down or silent, so an earlier connection is no evidence. */
  readonly hasOutage?: boolean;
}

export interface PeerView {
  readonly peer: ResolvedPeer;
  /** Matched nodes, in the order of their names. */
  readonly nodes: readonly PeerAtNode[];
  /** The matched nodes that have `spec.replicas: 0`, and so are not among `nodes`. */
  readonly hibernated?: readonly string[];
  /** Node ids that the pods found at the address, when only the peer's address is known. */
  readonly claims: readonly string[];
  /** Why the peer at that address could not be identified. */
  readonly claimFailure: string | undefined;
  /** Node ids to which the archive moved; undefined until a pod has reported on it. */
  readonly successors: readonly string[] | undefined;
  /** The name by which a pod lists it among the archives that it has discovered. */
  readonly discoveredName?: string | undefined;
  /** Absent without `spec.invitationRef`. */
  readonly invitation?: ReadInvitation | undefined;
  /** Empty without `spec.invitationRef`. */
  readonly invitees?: readonly Invitee[];
  readonly now: Date;
}

export type PeerDecision = Verdict<FederationPeerConditionType> | Kept<FederationPeerConditionType>;

type PeerVerdict = Verdict<FederationPeerConditionType>;

/** All but `Ready` and `Reconciling`, which follow from these. */
export function decidePeer(view: PeerView): PeerDecision[] {
  const { peer } = view;
  const always: PeerDecision[] = [
    acceptedCondition(view),
    trustedCondition(view),
    ...(peer.shadowedBy === undefined
      ? []
      : [verdict("Shadowed", "True", "DuplicateNodeID", duplicateMessage(peer.shadowedBy))]),
    ...movedCondition(view),
    ...bannedCondition(view),
    ...(peer.object.spec.suspend === true
      ? [
          verdict(
            "Suspended",
            "True",
            "SuspendedByUser",
            "no node connects to the peer; set spec.suspend to false to resume",
          ),
        ]
      : []),
  ];
  // Nodes do not dial a peer before it is approved.
  if (!isDialled(view)) return always;
  return [...always, ...invitationCondition(view), reachableCondition(view), compatibleCondition(view)];
}

function invitationCondition({ peer: { object }, invitation, invitees = [] }: PeerView): PeerDecision[] {
  if (invitation === undefined) return [];
  const decided = invitationVerdict(invitees);
  if (decided !== undefined) return [decided];
  // The stored result does not apply to a new invitation, or to other nodes.
  const stored = object.status?.conditions?.find(({ type }) => type === "InvitationAccepted");
  const isOutdated =
    stored?.reason === "SeveralNodes" ||
    invitation.invitation?.nodeID !== object.status?.invitation?.nodeID ||
    invitation.invitation?.expires !== object.status?.invitation?.expires;
  return [isOutdated ? INVITATION_PENDING : { type: "InvitationAccepted", keep: INVITATION_PENDING }];
}

/** Present only while there is something to report, like `Shadowed`. */
function movedCondition({ peer: { object }, successors }: PeerView): PeerDecision[] {
  if (successors !== undefined) return [movedVerdict(object, successors) ?? []].flat();
  const stored = object.status?.conditions?.find(({ type }) => type === "Moved");
  return stored === undefined ? [] : [{ type: "Moved", keep: { ...stored, type: "Moved" } }];
}

/** The stored condition is kept until a pod has reported, as after a restart of this process. */
function bannedCondition({ peer: { object }, nodes }: PeerView): PeerDecision[] {
  for (const { node, finding } of nodes) {
    const banned = finding.state === "unknown" ? undefined : finding.report.banned;
    if (banned === undefined) continue;
    const message = `ArchiveNode ${node} fetches no new files from it until ${banned.until}: ${banned.reason}; ask its administrator to check its volume`;
    return [verdict("Banned", "True", "WrongFiles", message)];
  }
  const stored = object.status?.conditions?.find(({ type }) => type === "Banned");
  const isKnown = nodes.every(({ finding }) => finding.state !== "unknown");
  return stored === undefined || isKnown ? [] : [{ type: "Banned", keep: { ...stored, type: "Banned" } }];
}

/** A peer is also blocked if every matched node refuses it. Nodes that have not reported keep their state. */
export function effectiveAdmission({ peer, nodes }: PeerView): ResolvedPeer["admission"] {
  const { metadata, status } = peer.object;
  const wasRefused = status?.admission === "Blocked" && status.observedGeneration === metadata.generation;
  const isRefusedByAll = nodes.length > 0 && nodes.every(({ isRefused = wasRefused }) => isRefused);
  return isRefusedByAll ? "Blocked" : peer.admission;
}

function isDialled(view: PeerView): boolean {
  const { refused, shadowedBy, nodeID } = view.peer;
  return (
    effectiveAdmission(view) === "Approved" && refused === undefined && shadowedBy === undefined && nodeID !== undefined
  );
}

function acceptedCondition({ peer, invitation, claims, claimFailure }: PeerView): PeerDecision {
  const refused = peer.refused ?? invitation?.problem;
  if (refused !== undefined) return verdict("Accepted", "False", refused.reason, refused.message);
  if ((peer.nodeID ?? peer.nodeRef ?? invitation) === undefined) {
    const why =
      claimFailure === undefined
        ? "the address has not been contacted yet"
        : `could not identify the peer at this address: ${claimFailure}`;
    const message =
      claims.length === 0
        ? `${why}; set spec.nodeID to trust it`
        : `the peer at this address claims node id ${claims.join(", ")}; set spec.nodeID to trust it`;
    const decided = verdict("Accepted", "False", "NodeIDRequired", message);
    const isStored = peer.object.status?.conditions?.some(({ reason }) => reason === decided.reason) === true;
    return isStored && claims.length === 0 && claimFailure === undefined
      ? { type: "Accepted", keep: decided }
      : decided;
  }
  return verdict("Accepted", "True", "Accepted", "the spec is valid, and all fields take effect");
}

function blockedCondition({ peer, nodes }: PeerView): PeerDecision {
  const notYet = (why: string) => verdict("Trusted", "Unknown", "BlockPending", `the block is not in effect: ${why}`);
  if (!blocks(peer)) return notYet(duplicateMessage(peer.shadowedBy ?? ""));
  if (peer.nodeID === undefined) return notYet("the peer's node id is unknown; set spec.nodeID");
  const { metadata, status } = peer.object;
  const wasBlocked = status?.conditions?.some(
    ({ reason, observedGeneration }) => reason === "Blocked" && observedGeneration === metadata.generation,
  );
  // After a restart of this process, what the pods confirmed before still holds.
  const open = nodes.find(({ block }) => block === "pending" || (block === "unknown" && wasBlocked !== true));
  if (open !== undefined)
    return notYet(`not all pods of ${archiveNamed(open.node)} have confirmed it; see its TrustSynced condition`);
  return verdict("Trusted", "False", "Blocked", "spec.admission is Blocked; set it to Approved to admit the peer");
}

function trustedCondition(view: PeerView): PeerDecision {
  const { peer, nodes, now } = view;
  const no = (reason: FederationPeerReason<"Trusted">, message: string) => verdict("Trusted", "False", reason, message);
  if (peer.admission === "Blocked") return blockedCondition(view);
  const refused = refusalOf(view);
  if (refused !== undefined) return no("NotAccepted", refused.message);
  if (peer.admission === "Pending") return undecidedCondition(view);
  const expires = peer.object.spec.trust?.expires;
  if (expires !== undefined && Date.parse(expires) <= now.getTime())
    return no("Expired", `trust expired at ${expires}; extend or remove spec.trust.expires`);
  if (nodes.length === 0) return withoutNodes("Trusted", view);
  if (peer.shadowedBy !== undefined) return no("NotAccepted", duplicateMessage(peer.shadowedBy));
  const absent = nodes.find(({ trust }) => trust === "absent");
  if (absent !== undefined && peer.nodeID !== undefined)
    return no(
      "NoRoom",
      `${archiveNamed(absent.node)} omits the peer from its trust document; kubectl describe anode ${absent.node}`,
    );
  const lagging = nodes.find(({ trust }) => trust === "propagating");
  if (lagging !== undefined)
    return no(
      "Propagating",
      `${archiveNamed(lagging.node)} has not loaded the trust document yet; this takes up to two minutes`,
    );
  return loadedVerdict(view);
}

function undecidedCondition(view: PeerView): PeerDecision {
  if (effectiveAdmission(view) === "Pending")
    return verdict("Trusted", "False", "AdmissionPending", pendingMessage(view));
  const refusing = view.nodes.find(({ blockedAs }) => blockedAs !== undefined);
  return refusing === undefined ? pending("Trusted", STILL_BLOCKED) : blockedUnderOtherId(refusing);
}

const STILL_BLOCKED = "waiting for the nodes to report whether they still block the peer";

function blockedUnderOtherId({ node, blockedAs }: PeerAtNode): PeerVerdict {
  const message = `ArchiveNode ${node} blocks the archive under its other node id ${blockedAs}; to admit it, delete the FederationPeer that blocks that id, or remove the id from spec.discovery.deny`;
  return verdict("Trusted", "False", "BlockedUnderOtherID", message);
}

function pendingMessage({ peer, successors }: PeerView): string {
  const successor = successors === undefined ? peer.object.status?.successor?.nodeID : successors[0];
  return successor === undefined
    ? "the peer awaits a decision; set spec.admission to Approved or Blocked"
    : `this is a former id of the archive ${successor}, and a block would apply to that too; delete this object, and decide on the new id`;
}

/** A mistake in the Secret does not end the trust that its last valid invitation gave. */
function refusalOf({ peer, invitation }: PeerView): Refusal | undefined {
  return peer.refused ?? (peer.nodeID === undefined ? invitation?.problem : undefined);
}

function withoutNodes(type: "Trusted" | "Reachable", { peer, hibernated: [name] = [] }: PeerView): PeerVerdict {
  if (name === undefined) return verdict(type, "False", "NoMatchingNode", noNodeMessage(peer));
  return verdict(type, "Unknown", "Hibernated", hibernatedMessage(name));
}

export function hibernatedMessage(node: string): string {
  return `ArchiveNode ${node} has spec.replicas 0, so it connects to no peer`;
}

function noNodeMessage({ origin, object }: ResolvedPeer): string {
  const { spec } = object;
  if (isAdmittedByRule(object))
    return "no running ArchiveNode lists the peer or has a rule for it; add its id to an allow list";
  if (origin === "Invited")
    return "the ArchiveNode of spec.invitedBy is gone or has another identity; restore it, or delete this object";
  return `spec.${spec.nodeName === undefined ? "nodeSelector" : "nodeName"} matches no other ArchiveNode; correct it`;
}

const REFUSALS: ReadonlySet<string> = new Set(["BlockedByAdministrator", "BlockedUnderOtherID"]);

/** No matched node lags behind its trust document. */
function loadedVerdict(view: PeerView): PeerDecision {
  const { peer, nodes } = view;
  if (peer.nodeID === undefined || nodes.some(({ trust }) => trust === "unknown"))
    return pending("Trusted", "waiting for the nodes to report their trust documents");
  const refusing = nodes.find(({ isRefused }) => isRefused === true);
  if (refusing?.blockedAs !== undefined) return blockedUnderOtherId(refusing);
  if (refusing !== undefined) {
    const message = `an administrator of ArchiveNode ${refusing.node} has blocked the peer; unblock it on the archive's page /peers`;
    return verdict("Trusted", "False", "BlockedByAdministrator", message);
  }
  const conditions = peer.object.status?.conditions ?? [];
  const wasRefused = effectiveAdmission(view) === "Blocked" || conditions.some(({ reason }) => REFUSALS.has(reason));
  if (wasRefused && nodes.some(({ isRefused }) => isRefused === undefined)) return pending("Trusted", STILL_BLOCKED);
  return verdict("Trusted", "True", "Trusted", `every matched node (${nodes.length}) trusts the peer`);
}

/** Number of matched nodes connected to the peer. Nodes that have not reported yet keep their previous state. */
export function connectedNodes(view: PeerView): number {
  const nodes = callingNodes(view);
  const connected = nodes.filter(({ finding }) => finding.state === "connected").length;
  const unknown = nodes.filter(({ finding, hasOutage }) => finding.state === "unknown" && !hasOutage).length;
  const before = view.peer.object.status?.nodes?.connected ?? 0;
  return Math.max(connected, Math.min(before, connected + unknown));
}

/** A node that blocks the peer stops observing it, so it would keep its previous state for ever. */
function callingNodes({ nodes }: PeerView): readonly PeerAtNode[] {
  return nodes.filter(({ isRefused }) => isRefused !== true);
}

function reachableCondition(view: PeerView): PeerDecision {
  const { peer } = view;
  const nodes = callingNodes(view);
  if (nodes.length === 0) return withoutNodes("Reachable", view);
  if (peer.object.spec.suspend === true)
    return verdict(
      "Reachable",
      "Unknown",
      "Suspended",
      "no node connects to the peer while spec.suspend is true; set it to false",
    );
  const connected = connectedNodes(view);
  if (connected > 0)
    return verdict(
      "Reachable",
      "True",
      "Connected",
      `${connected} of ${view.nodes.length} matched nodes are connected to the peer`,
    );
  // The stored result ends when every node that could have reported it is down.
  const isLapsed = nodes.every(({ finding, hasOutage }) => finding.state !== "unknown" || hasOutage);
  const waiting = "waiting for the nodes to report whether the peer is reachable";
  const failed = nodes.find(({ finding }) => finding.state === "unreachable");
  if (failed?.finding.state !== "unreachable" || nodes.some(({ finding }) => finding.state === "unknown"))
    return isLapsed ? verdict("Reachable", "Unknown", "Pending", waiting) : pending("Reachable", waiting);
  const { reason, message } = failed.finding.failure;
  const remedy = (isAdmittedByRule(peer.object) ? LEARNT_REMEDIES : REMEDIES)[reason];
  return verdict("Reachable", "False", reason, `from ArchiveNode ${failed.node}: ${message}; ${remedy}`);
}

function compatibleCondition({ nodes }: PeerView): PeerDecision {
  for (const { node, finding } of nodes) {
    if (finding.state !== "unreachable") continue;
    const { reason, message } = finding.failure;
    if (reason === "ProtocolTooOld" || reason === "ProtocolTooNew")
      return verdict("Compatible", "False", reason, `from ArchiveNode ${node}: ${message}; ${REMEDIES[reason]}`);
  }
  if (nodes.some(({ finding }) => finding.state === "connected"))
    return verdict("Compatible", "True", "Compatible", "protocol versions overlap");
  return pending("Compatible", "waiting for a node to reach it");
}

/** False comes before Unknown, because a known problem helps the reader more. */
export function readyOf(view: PeerView, conditions: readonly ConditionSummary[]): PeerVerdict {
  const { peer } = view;
  const of = (type: FederationPeerConditionType) => conditions.find((one) => one.type === type);
  const no = (reason: FederationPeerReason<"Ready">, why: FederationPeerConditionType) =>
    verdict("Ready", "False", reason, of(why)?.message ?? "");
  if (peer.shadowedBy !== undefined) return no("DuplicateNodeID", "Shadowed");
  if (of("Accepted")?.status === "False") return no("NotAccepted", "Accepted");
  if (peer.admission === "Blocked")
    return no(of("Trusted")?.status === "False" ? "Blocked" : "BlockPending", "Trusted");
  if (effectiveAdmission(view) === "Pending") return no("AdmissionPending", "Trusted");
  if (peer.object.spec.suspend === true) return no("Suspended", "Suspended");
  const gates = dependsOnInvitation(of("InvitationAccepted"), of("Reachable")) ? GATES_WITH_INVITATION : GATES;
  for (const [type, reason] of gates) if (of(type)?.status === "False") return no(reason, type);
  return readyUnless(gates.map(([type]) => of(type)).find((one) => one?.status !== "True"));
}

function readyUnless(unknown: ConditionSummary | undefined): PeerVerdict {
  if (unknown === undefined) return verdict("Ready", "True", "Ready", "trusted and reachable");
  if (unknown.reason === "Hibernated") return verdict("Ready", "True", "Hibernated", unknown.message);
  return verdict("Ready", "Unknown", "Pending", unknown.message);
}

type ConditionSummary = Pick<Condition, "type" | "status" | "reason" | "message">;

/** An invitation that cannot be presented does not matter if the peer admits the node anyway. */
function dependsOnInvitation(invitation?: ConditionSummary, reachable?: ConditionSummary): boolean {
  if (invitation === undefined) return false;
  return invitation.status !== "False" || isRefusal(invitation.reason) || reachable?.status !== "True";
}

const GATES = [
  ["Trusted", "NotTrusted"],
  ["Reachable", "NotReachable"],
] as const;
const GATES_WITH_INVITATION = [GATES[0], ["InvitationAccepted", "InvitationNotAccepted"], GATES[1]] as const;

function duplicateMessage(winner: string): string {
  return `FederationPeer ${winner} has the same node id and takes precedence; delete one of the two`;
}

function verdict<T extends FederationPeerConditionType>(
  type: T,
  status: ConditionStatus,
  reason: FederationPeerReason<T> & string,
  message: string,
): Verdict<T> {
  return { type, status, reason, message };
}

/** The reasons that are decided without a report of a node, and before any is awaited. */
const RULED_OUT: { readonly [T in "Trusted" | "Reachable" | "Compatible"]: readonly FederationPeerReason<T>[] } = {
  Trusted: ["Blocked", "BlockPending", "NotAccepted", "AdmissionPending", "Expired", "NoMatchingNode", "Hibernated"],
  Reachable: ["NoMatchingNode", "Suspended", "Hibernated"],
  Compatible: [],
};

function pending(type: keyof typeof RULED_OUT, message: string): PeerDecision {
  return { type, keep: { type, status: "Unknown", reason: "Pending", message }, ruledOut: RULED_OUT[type] };
}
