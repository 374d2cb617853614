/** Reads the node's folder in the bucket, and how far its files have been sent there. */
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists } from "../../platform/files/durable-file.ts";
import { type Identity, inOwnFolder, type OffloadState } from "./own-folder.ts";

export interface OffloadStateParts {
  readonly config: NodeConfig;
  readonly identity: () => Identity;
}

export async function readOffloadState({ config, identity }: OffloadStateParts): Promise<OffloadState> {
  const { objectStore, bucketFolder } = dataFiles(config.dataDir);
  const [text, noted] = await Promise.all([readIfExists(objectStore), readIfExists(bucketFolder)]);
  return inOwnFolder(text === undefined ? undefined : (JSON.parse(text) as OffloadState), identity(), noted);
}
