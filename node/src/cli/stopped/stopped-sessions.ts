/** Opens the saved logins in the folder of a stopped node. */
import { SavedSessions } from "../../collect/sessions/saved-sessions.ts";
import type { SessionNeeds } from "../../features/crawl-sessions/operations.ts";
import { ensureLocalIdentity } from "../../federation/identity/local-identity.ts";
import { tokenFileOf } from "../../federation/identity/node-identity.ts";
import { embeddedConfig } from "../../platform/config/config.ts";
import { openStoppedSecrets } from "../../start/secrets.ts";

export async function openStoppedSessions(dataDir: string, isManaged: boolean): Promise<SessionNeeds> {
  if (!isManaged) {
    // Before the first start, the folder has no keys to encrypt a login with.
    const config = embeddedConfig(dataDir);
    const files = { keys: config.files.keys, accessTokenFile: tokenFileOf({ config, embedded: true }) };
    await ensureLocalIdentity(files, new Date());
  }
  const secrets = await openStoppedSecrets(dataDir);
  return { crawls: { sessions: new SavedSessions({ secrets, nowMs: () => Date.now(), changed: () => {} }) } };
}
