/** The changes of a FederationPeer that get an Event. The stored status is the memory, so each gets one. Pure. */
import type { FederationPeer, FederationPeerStatus } from "@archivestream/crds";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { isAdmittedByRule } from "../../model/admission-rule.ts";
import { isOtherArchive } from "../../model/other-archives.ts";
import { hasReason, notesOfReport } from "../../wiring/transitions.ts";

const conditionNotes = notesOfReport(
  ["Moved", "Banned", "Shadowed"],
  ["Suspended", "Blocked", "AdmissionPending", "NotApproved", "Leaving", "Pending", "NewIdentity"],
);

/** The name is quoted, because the peer may have chosen it. */
export function peerNotes(
  before: FederationPeerStatus | undefined,
  after: FederationPeerStatus,
  peer: FederationPeer,
): readonly EventNote[] {
  const name = after.displayName === undefined ? "" : ` (peer ${JSON.stringify(after.displayName)})`;
  const ofTrust = isOtherArchive(peer) ? [] : trustNotes(before ?? {}, after, peer);
  return [...ofTrust, ...conditionNotes(before, after)].map((event) => ({ ...event, note: `${event.note}${name}` }));
}

/** The reason of an Event, and what it says about the archive. */
type Change = readonly [reason: string, text: string];

function trustNotes(before: FederationPeerStatus, after: FederationPeerStatus, peer: FederationPeer): EventNote[] {
  const nodeID = peer.spec.nodeID ?? after.invitation?.nodeID;
  const archive = nodeID === undefined ? "the archive" : `node id ${nodeID}`;
  const changes: Change[] = [];
  if (peer.spec.origin === "Discovered" && before.admission === undefined)
    changes.push(["PeerDiscovered", `was discovered at ${after.address ?? "an unknown address"}`]);
  changes.push(...admissionChange(admissionOf(before), admissionOf(after), peer));
  const successor = after.successor?.nodeID;
  if (successor !== undefined && successor !== before.successor?.nodeID)
    changes.push(["PeerKeyChanged", `has a new identity key, with the node id ${successor}`]);
  return changes.map(([reason, text]) => ({ type: "Normal", reason, action: "Reconcile", note: `${archive} ${text}` }));
}

type Admission = FederationPeerStatus["admission"];

function admissionChange(was: Admission, is: Admission, peer: FederationPeer): readonly Change[] {
  if (is === was || is === undefined) return [];
  if (is === "Blocked") return [["PeerBlocked", "is blocked"]];
  if (is === "Approved")
    return [
      ["PeerAdmitted", isAdmittedByRule(peer) ? "is admitted by an allow list or its certificate" : "is admitted"],
    ];
  if (was === "Blocked") return [["PeerUnblocked", "is unblocked, and awaits a decision"]];
  return was === undefined ? [] : [["PeerNoLongerAdmitted", "is no longer admitted, and awaits a decision"]];
}

/** A peer that is known only by its address is not trusted yet. */
function admissionOf(status: FederationPeerStatus): Admission {
  return status.admission === "Approved" && hasReason(status, ["Accepted/NodeIDRequired"])
    ? undefined
    : status.admission;
}

/** Whether the peer is not ready because documents or handshakes are under way. A wrong key or address is not among these. */
export function isConnecting(status: FederationPeerStatus, peer: FederationPeer): boolean {
  if (hasReason(status, ["Ready/NotReachable"]))
    return hasReason(status, ["Reachable/DialFailed", "Reachable/NotAdmitted", "Reachable/Away"]);
  if (!hasReason(status, ["Ready/NotTrusted"])) return hasReason(status, ["Ready/BlockPending"]);
  // The rule's approval ends shortly after the last list has dropped the peer.
  const isDropped = isAdmittedByRule(peer) && hasReason(status, ["Trusted/NoMatchingNode"]);
  return isDropped || hasReason(status, ["Trusted/Propagating", "Trusted/NoRoom"]);
}
