/** Where a pod finds the files that entries refer to. Pure. */
import {
  type GroupSetting,
  type OtherArchiveSetting,
  SEED_LISTS_FOLDER,
  type SettingsDocument,
} from "@archivestream/node/contract";
import type { DeliveredCrawl } from "../crawl-objects/delivered-crawl.ts";
import { MOUNTS, NOTIFICATION_FILE } from "../resources/mounts.ts";

/** What the Secrets and ConfigMaps of the entries hold. */
export interface EntryFiles extends Pick<SettingsDocument, "credentials" | "seedLists"> {
  /** Base64, by SHA-256. */
  readonly seedContents: ReadonlyMap<string, string>;
  /** Those of `spec.translations`, packed, by language. */
  readonly catalogs?: ReadonlyMap<string, string>;
  /** The entries of Crawl objects, with their lists. */
  readonly crawlObjects?: readonly DeliveredCrawl[];
  /** The entries of FederationGroups. */
  readonly groups?: readonly GroupSetting[];
  /** The entries of FederationPeers with the protocol `memento` or `cdx`. */
  readonly otherArchives?: readonly OtherArchiveSetting[];
}

/** The SHA-256 of each seed list, by ConfigMap. */
export type SeedListHashes = EntryFiles["seedLists"];

export function volumeFolder(claim: string): string {
  return `${MOUNTS.volumes}/${claim}`;
}

/** It is named after the Secret, so an entry never gets the credentials of another one. */
export function credentialsFolder(secret: string): string {
  return `${MOUNTS.credentials}/${secret}`;
}

export function notificationFile(secret: string): string {
  return `${credentialsFolder(secret)}/${NOTIFICATION_FILE}`;
}

/** A changed seed list has another path, and so changes its crawl. */
export function seedsFile(configMap: string, hashes: SeedListHashes): string {
  return `${MOUNTS.data}/${SEED_LISTS_FOLDER}/${Object.hasOwn(hashes, configMap) ? hashes[configMap] : configMap}`;
}
