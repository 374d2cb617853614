/** Records in the data folder how its node last ran, for commands that do not read the node's configuration. */
import { resolve } from "node:path";
import type { BackupLocation } from "../../contract/config/bucket-fields.ts";
import type { NodeConfig, ObjectStoreConfig } from "../../contract/config/config-schema.ts";
import type { OutgoingConfig } from "../../contract/config/outgoing-proxy.ts";
import { embeddedConfig, type ResolvedConfig } from "../../platform/config/config.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { useOutgoingConfig } from "../../platform/outgoing/outgoing-settings.ts";

interface LastRun {
  /** Names the folder of the credentials, and does not contain them. */
  readonly objectStore?: ObjectStoreConfig;
  /** Has no credentials either. The variables, which may have some, are not recorded. */
  readonly outgoing?: OutgoingConfig;
  /** A folder with backups, or with the settings of their bucket. */
  readonly backups?: BackupLocation;
  readonly isReplica?: boolean;
  /** Its keys and peers are outside its folder, as under the operator. */
  readonly isManaged?: boolean;
}

const NO_RECORD = "{}";

export async function recordRun(
  {
    dataDir,
    objectStore,
    outgoing,
    files,
    backup,
  }: Pick<NodeConfig, "dataDir" | "objectStore" | "outgoing" | "files" | "backup">,
  isReplica: boolean,
): Promise<void> {
  const run: LastRun = {
    ...(objectStore && { objectStore: storeWithAbsolutePaths(objectStore) }),
    ...(outgoing && { outgoing: withAbsolutePaths(outgoing) }),
    ...(backup && { backups: absoluteLocation(backup.destination) }),
    ...(isReplica && { isReplica }),
    ...(files !== undefined && resolve(files.keys) !== resolve(dataFiles(dataDir).keys) && { isManaged: true }),
  };
  const [file, text] = [dataFiles(dataDir).lastRun, JSON.stringify(run)];
  if (((await readIfExists(file)) ?? NO_RECORD) !== text) await writeDurably(file, text);
}

function absoluteLocation(location: BackupLocation): BackupLocation {
  return typeof location === "string" ? resolve(location) : { ...location, folder: resolve(location.folder) };
}

function storeWithAbsolutePaths(store: ObjectStoreConfig): ObjectStoreConfig {
  if ("folder" in store) return { ...store, folder: resolve(store.folder) };
  return store.credentials === undefined ? store : { ...store, credentials: resolve(store.credentials) };
}

function withAbsolutePaths({ proxyCredentials, caFile, ...others }: OutgoingConfig): OutgoingConfig {
  return {
    ...others,
    ...(proxyCredentials && { proxyCredentials: resolve(proxyCredentials) }),
    ...(caFile && { caFile: resolve(caFile) }),
  };
}

export async function lastRun(dataDir: string): Promise<LastRun> {
  return JSON.parse((await readIfExists(dataFiles(dataDir).lastRun)) ?? NO_RECORD) as LastRun;
}

/** The default configuration, with the bucket and the proxy that the node last ran with. Puts that proxy into effect. */
export async function stoppedConfig(dataDir: string): Promise<ResolvedConfig> {
  const { objectStore, outgoing } = await lastRun(dataDir);
  useOutgoingConfig(outgoing);
  return { ...embeddedConfig(dataDir), ...(objectStore && { objectStore }), ...(outgoing && { outgoing }) };
}
