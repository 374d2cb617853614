/** The changes of a SyncPolicy that get an Event. Pure. */
import type { SyncPolicyStatus } from "@archivestream/crds";
import { hasReason, notesOfReport } from "../../wiring/transitions.ts";

export const policyNotes = notesOfReport(
  ["Conflicted", "PeersFailing", "CopyingStopped", "ConsentPending"],
  ["Suspended", "Pending"],
);

/** Whether the policy is not ready for a reason that is normal while its peers are discovered, admitted and connected. */
export function awaitsPeers(status: SyncPolicyStatus): boolean {
  if (hasReason(status, ["Ready/NotResolved"])) return hasReason(status, ["ResolvedRefs/NoMatchingPeer"]);
  if (hasReason(status, ["Ready/NotProgrammed"]))
    return hasReason(status, ["Programmed/Propagating", "Programmed/NoPairs"]);
  return hasReason(status, ["Ready/RunsFail", "Ready/OwnerUnreachable"]);
}
