/** Opens the invitations of a stopped node, so that they can be listed and revoked. */
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import { IssuedInvitations } from "../../federation/invitations/issued-invitations.ts";
import { openStoppedArchive } from "./stopped-archive.ts";

/** The caller must hold the folder's lock. */
export async function openStoppedInvitations(
  dataDir: string,
  changes: Pick<AuditLogService, "record">,
  opened: AsyncDisposableStack,
): Promise<IssuedInvitations> {
  const { services } = opened.use(await openStoppedArchive(dataDir));
  await services.invitationStore.start();
  return new IssuedInvitations({
    services,
    changes,
    nameOf: (nodeId) => services.peerMarks.nameOf(nodeId) ?? "-",
    nowMs: () => Date.now(),
  });
}
