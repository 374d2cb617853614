/** The status of a FederationPeer that shows a member of a group, from the report of its ArchiveNode. Pure. */

import type {
  FederationPeer,
  FederationPeerConditionType,
  FederationPeerReason,
  FederationPeerStatus,
} from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import type { AdminGroup } from "@archivestream/node/contract";
import type { GroupReports } from "../../model/group-reports.ts";
import { mergeConditions, type Verdict } from "../../model/kstatus.ts";
import { oneLine } from "../../model/peer-names.ts";
import { given } from "../../model/speed-limits.ts";

type Member = AdminGroup["members"][number];
type PeerVerdict = Verdict<FederationPeerConditionType>;

function verdict<T extends FederationPeerConditionType>(
  type: T,
  status: PeerVerdict["status"],
  reason: FederationPeerReason<T>,
  message: string,
): PeerVerdict {
  return { type, status, reason: reason as string, message };
}

export function memberStatus(peer: FederationPeer, reports: GroupReports, now: Date): FederationPeerStatus {
  const { metadata, spec, status: stored = {} } = peer;
  const generation = metadata.generation ?? 0;
  if (reports === "unpolled" && stored.observedGeneration === generation) return stored;
  const seats = typeof reports === "string" ? [] : reports.flatMap(({ members }) => members);
  const own = seats.filter(({ nodeID }) => nodeID === spec.nodeID);
  const member = own.find(({ departure }) => departure === undefined) ?? own[0];
  const { nodeName = "", approved = false } = spec.membership ?? {};
  const archive = archiveNamed(nodeName);
  const [trusted, reachable] = [trustedOf(member, approved, archive), reachableOf(member, archive)];
  const accepted = verdict("Accepted", "True", "Accepted", "it shows a member of a group");
  const verdicts = [accepted, trusted, reachable, readyOf(member, trusted, reachable)];
  return {
    observedGeneration: generation,
    admission: approved ? "Approved" : "Pending",
    ...(member === undefined
      ? {
          ...given("displayName", stored.displayName),
          ...given("address", stored.address),
          ...(stored.admission === "Blocked" && { admission: stored.admission }),
        }
      : shownOf(member)),
    nodes: { matched: 1, connected: reachable.status === "True" ? 1 : 0 },
    conditions: mergeConditions(stored.conditions ?? [], verdicts, { generation, now }),
  };
}

function shownOf({ name, address = "", health }: Member): FederationPeerStatus {
  return {
    ...given("displayName", oneLine(name)),
    ...given("address", URL.parse(address)?.origin),
    ...(health === "blocked" && { admission: "Blocked" }),
  };
}

function trustedOf(member: Member | undefined, approved: boolean, archive: string): PeerVerdict {
  if (member === undefined) return verdict("Trusted", "Unknown", "Pending", `${archive} does not report it`);
  if (member.health === "blocked") return verdict("Trusted", "False", "BlockedByAdministrator", `${archive} blocks it`);
  if (approved) return verdict("Trusted", "True", "Trusted", `${archive} has approved the member`);
  const message = `${archive} has not approved the member; add ${member.nodeID} to spec.approve of the FederationGroup`;
  return verdict("Trusted", "False", "NotApproved", message);
}

function reachableOf(member: Member | undefined, archive: string): PeerVerdict {
  const type = "Reachable";
  if (member?.health === "connected") return verdict(type, "True", "Connected", `it responds to ${archive}`);
  if (member?.health === "away") return verdict(type, "False", "Away", `it does not respond to ${archive}`);
  if (member?.health === "lost") return verdict(type, "False", "Lost", "it is away for longer than the grace period");
  return verdict(type, "Unknown", "Pending", `${archive} has not reached it`);
}

function readyOf(member: Member | undefined, trusted: PeerVerdict, reachable: PeerVerdict): PeerVerdict {
  const type = "Ready";
  if (member?.departure === "removed")
    return verdict(type, "False", "Removed", "the coordinator has removed the member");
  if (member?.departure === "leaving") return verdict(type, "False", "Leaving", "the member is leaving the group");
  if (trusted.status === "False") {
    return verdict(type, "False", trusted.reason === "NotApproved" ? "NotApproved" : "NotTrusted", trusted.message);
  }
  if (reachable.status === "Unknown") return verdict(type, "Unknown", "Pending", reachable.message);
  if (reachable.status === "False") return verdict(type, "False", "NotReachable", reachable.message);
  return verdict(type, "True", "Ready", "the member is approved, and responds");
}
