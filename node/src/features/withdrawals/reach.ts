/** How far a withdrawal of a file or a page reaches: to peers that are asked, and to other collections that are checked. */
import { type AccessPolicy, requireRole } from "../../archive/access.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { Candidate } from "../../archive/withdrawals/other-collections.ts";
import type { SentRequests } from "../../federation/withdrawals/sent-requests.ts";
import { ControlError } from "../../operations/errors.ts";
import type { Call } from "../../operations/operation.ts";

/** A stopped node lacks the optional members. */
export interface ReachNeeds {
  readonly access?: Pick<AccessPolicy, "allReadable">;
  readonly withdrawalRequests?: { readonly sent: Pick<SentRequests, "send"> };
  readonly collectionList: { readonly all: () => readonly Candidate[]; readonly checkOwn: (name: string) => void };
  readonly changes: Pick<AuditLogService, "record">;
}

export const ASK_PEERS =
  "Also ask this archive's trusted peers to withdraw it; each decides for itself. For administrators of the whole archive";

/** Suffix of the audit log subject of a withdrawal that was also requested of peers. */
export const PEERS_ASKED = " (request sent to peers)";

/** Call it before anything is withdrawn. @throws {AccessError} {ControlError} */
export function requestSender({ withdrawalRequests }: ReachNeeds, { caller }: Call): Pick<SentRequests, "send"> {
  // Peers treat the request as coming from the whole archive.
  requireRole(caller, "administrator");
  if (withdrawalRequests === undefined) throw new ControlError("NEEDS_NODE", {});
  return withdrawalRequests.sent;
}

/** The collections that a result may name. */
export function collectionsFor(
  { access, collectionList }: ReachNeeds,
  { caller, isLocal }: Call,
): readonly Candidate[] {
  return isLocal ? collectionList.all() : (access?.allReadable(caller) ?? []);
}
