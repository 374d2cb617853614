/** The identity in the folder of a node that may not have run yet. */
import { lockDataFolder } from "../../archive/storage/data-lock.ts";
import { ensureLocalIdentity, localNodeId } from "../../federation/identity/local-identity.ts";
import { tokenFileOf } from "../../federation/identity/node-identity.ts";
import { embeddedConfig } from "../../platform/config/config.ts";

/**
 * Returns the node id of a folder. Creates the identity if needed, so that ids can be exchanged before the first start.
 */
export async function nodeIdIn(dataDir: string): Promise<string> {
  const held = await localNodeId(localFilesOf(dataDir).keys);
  if (held !== undefined) return held;
  using _lock = lockDataFolder(dataDir);
  return await ensureNodeId(dataDir);
}

/** The same, for a caller that holds the folder's lock. */
export async function ensureNodeId(dataDir: string): Promise<string> {
  const files = localFilesOf(dataDir);
  await ensureLocalIdentity(files, new Date());
  return (await localNodeId(files.keys)) ?? "";
}

/** Where a node without an operator keeps keys and token. */
export function localFilesOf(dataDir: string) {
  const config = embeddedConfig(dataDir);
  return { keys: config.files.keys, accessTokenFile: tokenFileOf({ config, embedded: true }) };
}
