/** Opens the invitations of a stopped node, so that they can be listed and revoked. */
import { recordOfflineChange } from "../archive/edits/audit-log.ts";
import { IssuedInvitations } from "../federation/invitations/issued-invitations.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { openStoppedArchive } from "./stopped-archive.ts";

/** The caller must hold the folder's lock. */
export async function openStoppedInvitations(dataDir: string, opened: AsyncDisposableStack) {
  const { services } = opened.use(await openStoppedArchive(dataDir));
  await services.invitationStore.start();
  const { changes } = dataFiles(dataDir);
  return new IssuedInvitations({
    services,
    changes: {
      record: (author, change) => recordOfflineChange(changes, { ...change, author, at: new Date().toISOString() }),
    },
    nameOf: (nodeId) => services.peerMarks.nameOf(nodeId) ?? "-",
    nowMs: () => Date.now(),
  });
}
