/** The condition `PeersReachable`. Pure. */
import { isAdmittedByRule } from "../../../model/admission-rule.ts";
import { type Finding, LEARNT_REMEDIES } from "../../../model/peer-finding.ts";
import { displayNameOf } from "../../../model/peer-names.ts";
import type { ResolvedPeer } from "../../../model/resolved-peers.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

const TYPE = "PeersReachable";
const NAMES_SHOWN = 5;
const MESSAGE_CHARS = 1_024;

interface CalledPeer {
  /** Absent for a peer of an allow list that has no FederationPeer. */
  readonly peer?: ResolvedPeer;
  readonly finding: Finding;
}

/** @param isKnown - whether the pods have reported on all peers */
export function reachableCondition(peers: readonly CalledPeer[], isKnown: boolean): Decision<typeof TYPE> {
  const { length } = peers;
  if (!isKnown)
    return storedOrPending(
      TYPE,
      "waiting for the pods to report which peers they reach",
      length > 0 ? ["NoPeers"] : [],
    );
  if (length === 0)
    return verdict(
      TYPE,
      "True",
      "NoPeers",
      "no approved peer to connect to; create a FederationPeer to join a federation",
    );
  const lost = peers.filter(({ finding }) => finding.state === "unreachable");
  if (lost.length === 0) return verdict(TYPE, "True", "AllReachable", `${length} of ${length} peers respond`);
  const message = `${length - lost.length} of ${length} peers respond${objectsOf(lost)}${learntCause(lost)}`;
  const reason = lost.length === length ? "NoneReachable" : "SomeUnreachable";
  return verdict(TYPE, "False", reason, message.slice(0, MESSAGE_CHARS).toWellFormed());
}

function objectsOf(lost: readonly CalledPeer[]): string {
  const objects = lost.flatMap(({ peer, finding }) => (peer === undefined ? [] : { peer, finding }));
  if (objects.length === 0) return "";
  const first = objects.toSorted((a, b) => (a.peer.name < b.peer.name ? -1 : 1)).slice(0, NAMES_SHOWN);
  const shown = first.map(({ peer }) => peer.name).join(" ");
  const names = first.map(({ peer, finding }) => displayNameOf(peer, [finding]) ?? peer.name);
  const named = names.join(" ") === shown ? "" : `, but not ${names.map((name) => JSON.stringify(name)).join(", ")}`;
  const more = objects.length > NAMES_SHOWN ? ` and ${objects.length - NAMES_SHOWN} more` : "";
  return `${named}; kubectl describe fpeer ${shown}${more}`;
}

/** Such a peer has no object, or one that is Ready as long as any ArchiveNode reaches the peer. */
function learntCause(lost: readonly CalledPeer[]): string {
  const finding = lost.find(({ peer }) => peer === undefined || isAdmittedByRule(peer.object))?.finding;
  if (finding?.state !== "unreachable") return "";
  const { report, failure } = finding;
  return `; ${JSON.stringify(report.name ?? report.nodeID)}: ${failure.message}; ${LEARNT_REMEDIES[failure.reason]}`;
}
