/** Where a pod finds the files that entries refer to. Pure. */
import {
  type GroupSetting,
  type OtherArchiveSetting,
  SEED_LISTS_FOLDER,
  type SettingsDocument,
} from "@archivestream/node/contract";
import type { DeliveredCrawl } from "../crawl-objects/delivered-crawl.ts";
import type { EffectiveNode } from "../effective.ts";
import { MOUNTS, NOTIFICATION_FILE, SEEDS_FILE } from "../resources/mounts.ts";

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

export interface EntryPaths {
  readonly volume: (source: string, claim: string) => string;
  readonly sourceCredentials: (source: string, secret: string) => string;
  readonly notificationUrl: (channel: "webhook" | "email", secret: string) => string;
  readonly seeds: (crawl: string, configMap: string) => string;
}

/** For the configuration file: each Secret, ConfigMap and claim is a volume of the pod. */
export function mountedPaths({ ingest = [] }: EffectiveNode["spec"]): EntryPaths {
  const ofSource = (source: string) => `${MOUNTS.sources}/${ingest.findIndex(({ name }) => name === source)}`;
  return {
    volume: ofSource,
    sourceCredentials: ofSource,
    notificationUrl: (channel) => `${MOUNTS.notifications}/${channel}/${NOTIFICATION_FILE}`,
    seeds: (crawl) => `${MOUNTS.seeds}/${crawl}/${SEEDS_FILE}`,
  };
}

/**
 * For the settings document. Folders are named after the Secret, so an entry never gets the credentials of another one.
 * A changed seed list has another path, and so changes its crawl.
 */
export function deliveredPaths({ seedLists }: Pick<EntryFiles, "seedLists">): EntryPaths {
  const hashes = new Map(Object.entries(seedLists));
  return {
    volume: (_source, claim) => `${MOUNTS.volumes}/${claim}`,
    sourceCredentials: (_source, secret) => `${MOUNTS.credentials}/${secret}`,
    notificationUrl: (_channel, secret) => `${MOUNTS.credentials}/${secret}/${NOTIFICATION_FILE}`,
    seeds: (_crawl, configMap) => `${MOUNTS.data}/${SEED_LISTS_FOLDER}/${hashes.get(configMap) ?? configMap}`,
  };
}
