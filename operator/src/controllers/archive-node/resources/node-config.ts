/** Converts the spec to the configuration file that a node reads at start. Its entries are in the settings document. */
import { hasFileStore } from "@archivestream/crds";
import {
  type BackupPolicy,
  CLOSED_RULES,
  type CollectionConfig,
  DEFAULT_LIMITS,
  type FederationDocument,
  type NodeConfig,
  PORTS,
} from "@archivestream/node/contract";
import { durationMs } from "../../../cluster/duration.ts";
import { podHost, podName } from "../../../cluster/names.ts";
import { timesForNode } from "../../../cluster/schedule.ts";
import { NO_RISK } from "../../../model/primary-record.ts";
import { hasBackups } from "../destinations.ts";
import type { EffectiveNode } from "../effective.ts";
import { unmergedPods } from "../promotion/former-primaries.ts";
import { MOUNTS, OPENSEARCH_CA_FILE, REDIS_FILES } from "./mounts.ts";
import { hasMtls } from "./ports.ts";

/**
 * Only a pod without the settings document reads it, as after `kubectl rollout undo`. Without any collection, that pod
 * would publish `default`. With a closed collection of that name, it would revoke the mirrors of the real one.
 */
const CLOSED_COLLECTION: CollectionConfig = { name: "settings-document-missing", ...CLOSED_RULES, networks: [] };

/** The configuration file's content. The caller checks it against the contract's schema before it is applied. */
export function nodeConfig(node: EffectiveNode): NodeConfig {
  const { trustedProxies } = node.spec.endpoint ?? {};
  return {
    schemaVersion: 1,
    name: node.name,
    dataDir: MOUNTS.data,
    capabilities: [...node.capabilities],
    collections: [CLOSED_COLLECTION],
    ...objectStoreOf(node),
    ...backupOf(node),
    ...loginOf(node),
    ...openSearchOf(node),
    listen: {
      federation: everyAddress(PORTS.federation),
      ...(hasMtls(node) ? { mtls: everyAddress(PORTS.mtls) } : {}),
      web: everyAddress(PORTS.web),
      replay: everyAddress(PORTS.replay),
      admin: everyAddress(PORTS.admin),
      metrics: everyAddress(PORTS.metrics),
    },
    // With other types of Service, clients can reach the pods without the Ingress, and could spoof any address in
    // `X-Forwarded-For`.
    ...((node.spec.endpoint?.service?.type ?? "ClusterIP") === "ClusterIP" ? {} : { behindProxy: false }),
    ...(trustedProxies !== undefined && { trustedProxies: trustedProxies.toSorted() }),
    ...publicAddresses(node),
    ...(node.spec.endpoint?.archivedSites === undefined ? {} : { archivedSites: node.spec.endpoint.archivedSites }),
    ...(node.spec.endpoint?.termination === "Proxy" ? { tlsEndsAt: "proxy" as const } : {}),
    files: {
      keys: MOUNTS.keys,
      access: MOUNTS.access,
      trust: MOUNTS.trust,
      federation: MOUNTS.federation,
      adminTls: MOUNTS.adminTls,
    },
    primary: memberAt(node, 0),
    ...coordination(node),
    limits: DEFAULT_LIMITS,
    logLevel: "info",
  };
}

/**
 * The configuration always names the first pod, so that neither scaling nor a promotion restarts any. The document
 * overrides it.
 */
export function assignmentOf(node: EffectiveNode): Pick<FederationDocument, "primary"> {
  const { term, state, ordinal, fencing, risk, cause } = node.primary;
  const switchover = node.primary.isSwitchover && { isSwitchover: true };
  const lossless = state === "Starting" && risk === NO_RISK && { isLossless: true };
  const failover = state === "Starting" && cause === "Failover" && { isFailover: true };
  const fenced = fencing && {
    fencing: {
      choice: fencing.choice,
      successor: memberAt(node, fencing.successor),
      ...(fencing.isRevoked && { isRevoked: true }),
    },
  };
  // The primary keeps the objects in the bucket that the changes of these pods may need.
  const unmerged = hasFileStore(node.spec) ? unmergedPods(node) : [];
  const notes = { ...lossless, ...failover, ...switchover, ...fenced, ...(unmerged.length > 0 && { unmerged }) };
  return term === 0 && state === "Active" && fenced === undefined
    ? {}
    : { primary: { term, state, ...memberAt(node, ordinal), ...notes } };
}

/** The node reads the namespace for its backups from this URL. */
function memberAt({ name, namespace }: EffectiveNode, ordinal: number): { name: string; url: string } {
  const pod = podName(name, ordinal);
  return { name: pod, url: `https://${podHost(name, pod, namespace)}:${PORTS.federation}` };
}

function coordination({ spec }: EffectiveNode): Pick<NodeConfig, "coordination"> {
  const { redis } = spec.coordination ?? {};
  if (redis === undefined) return {};
  const caFile = redis.caRef === undefined ? {} : { caFile: `${MOUNTS.redis}/${REDIS_FILES.ca}` };
  return { coordination: { redis: { urlFile: `${MOUNTS.redis}/${REDIS_FILES.url}`, ...caFile } } };
}

function everyAddress(port: number): string {
  return `0.0.0.0:${port}`;
}

function folderOn({ claimName, archive }: { readonly claimName: string; readonly archive?: string }) {
  return { folder: `${MOUNTS.folders}/${claimName}`, ...(archive !== undefined && { archive: archive.toLowerCase() }) };
}

function objectStoreOf({ spec }: EffectiveNode): Pick<NodeConfig, "objectStore"> {
  const { objectStore, filesVolume } = spec.storage ?? {};
  if (filesVolume !== undefined) return { objectStore: folderOn(filesVolume) };
  if (objectStore === undefined) return {};
  const { credentialsRef, ...place } = objectStore;
  return { objectStore: { ...place, ...(credentialsRef === undefined ? {} : { credentials: MOUNTS.objectStore }) } };
}

export function backupPolicyOf(spec: EffectiveNode["spec"]): BackupPolicy {
  const { includeInPlace, drillDays, retention: { copies, age } = {} } = spec.backup ?? {};
  return {
    ...timesForNode(spec.backup ?? {}),
    ...(copies === undefined ? {} : { copies }),
    ...(age === undefined ? {} : { ageSeconds: Math.ceil(durationMs(age) / 1_000) }),
    ...(drillDays !== undefined && { drillDays }),
    ...(includeInPlace === true && { includeInPlace }),
  };
}

function backupOf({
  spec,
}: EffectiveNode): Pick<NodeConfig, "backup" | "restoreFrom" | "restoreBackup" | "restoreIfPresent"> {
  const backup = {
    destination: spec.backup?.volume ? folderOn(spec.backup.volume) : MOUNTS.backup,
    ...backupPolicyOf(spec),
  };
  return {
    ...(hasBackups(spec) && { backup }),
    ...(spec.restoreFrom?.volume && { restoreFrom: folderOn(spec.restoreFrom.volume) }),
    ...(spec.restoreFrom?.backupRef === undefined ? {} : { restoreFrom: MOUNTS.restore }),
    ...(spec.restoreFrom?.backup === undefined ? {} : { restoreBackup: spec.restoreFrom.backup }),
    ...(spec.restoreFrom?.ifPresent === true ? { restoreIfPresent: true } : {}),
  };
}

function loginOf({ spec }: EffectiveNode): Pick<NodeConfig, "login"> {
  if (spec.login === undefined) return {};
  const { clientID, secretRef, roles: _inDocument, ...others } = spec.login;
  const credentials = secretRef === undefined ? {} : { credentials: MOUNTS.login };
  return { login: { ...others, clientId: clientID, ...credentials, roles: [] } };
}

/**
 * Earlier releases accepted the field and ignored it, so it has no effect until the user confirms it with `enabled`.
 */
export function enabledOpenSearch({ spec }: Pick<EffectiveNode, "spec">) {
  const openSearch = spec.index?.openSearch;
  return openSearch?.enabled === true ? openSearch : undefined;
}

function openSearchOf(node: EffectiveNode): Pick<NodeConfig, "openSearch"> {
  const wanted = enabledOpenSearch(node);
  if (wanted === undefined) return {};
  const { endpoints, indexName, shards, embeddedIndex, credentialsRef, caRef } = wanted;
  return {
    openSearch: {
      endpoints: [...endpoints],
      // Kubernetes names have no underscore, so two archives of a cluster never get the same index.
      index: indexName ?? `archive_${node.namespace}_${node.name}`,
      ...(credentialsRef && { credentials: MOUNTS.openSearch }),
      ...(caRef && { caFile: `${MOUNTS.openSearch}/${OPENSEARCH_CA_FILE}` }),
      ...(shards !== undefined && { shards }),
      ...(embeddedIndex && { embeddedIndex }),
    },
  };
}

function publicAddresses(node: EffectiveNode): Pick<NodeConfig, "publicUrl" | "replayHost"> {
  const { publicURL: publicUrl, replayHost } = node.spec.endpoint ?? {};
  if (publicUrl === undefined) return {};
  return replayHost === undefined ? { publicUrl } : { publicUrl, replayHost };
}
