/** Opens the saved logins in the folder of a stopped node. */
import { SavedSessions } from "../../collect/sessions/saved-sessions.ts";
import type { SessionNeeds } from "../../features/collect/crawls/sessions/operations.ts";
import { openStoppedSecrets } from "../../start/secrets.ts";
import { ensureNodeId } from "./stopped-identity.ts";

export async function openStoppedSessions(dataDir: string, isManaged: boolean): Promise<SessionNeeds> {
  // Before the first start, the folder has no keys to encrypt a login with.
  if (!isManaged) await ensureNodeId(dataDir);
  const secrets = await openStoppedSecrets(dataDir);
  return { crawls: { sessions: new SavedSessions({ secrets, nowMs: () => Date.now(), changed: () => {} }) } };
}
