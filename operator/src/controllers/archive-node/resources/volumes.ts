/**
 * The volumes of a node's pods other than the data volume, each with its mount. Secrets and ConfigMaps that users write
 * are optional: pods start without them, the status reports what is missing, and the node finds the files once they
 * exist.
 */
import { keyName } from "@archivestream/node/contract";
import { CONFIG_VOLUME, childNames, SETTINGS_VOLUME } from "../../../cluster/names.ts";
import { folderClaims } from "../destinations.ts";
import type { EffectiveNode } from "../effective.ts";
import { redisKeys } from "../references/redis-secrets.ts";
import { allowedClaims, allowedSecrets } from "./allow-in-browser.ts";
import {
  AZURE_KEYS,
  BUCKET_KEYS,
  MOUNTS,
  OPENSEARCH_CA_FILE,
  REDIS_FILES,
  SOURCE_KEYS,
  WEB_IDENTITY_TOKEN_FILE,
} from "./mounts.ts";
import { enabledOpenSearch } from "./node-config.ts";

export interface PodVolume {
  readonly volume: {
    readonly name: string;
    readonly persistentVolumeClaim?: { readonly claimName: string };
    readonly secret?: {
      readonly secretName: string;
      readonly items?: readonly { readonly key: string; readonly path: string }[];
    };
  };
  readonly mount: { readonly name: string; readonly mountPath: string; readonly readOnly?: true };
}

type Spec = EffectiveNode["spec"];

/** Read by owner and group only. */
const SECRET_MODE = 0o440;

/** Only these keys of the users' Secrets are mounted. */
const S3_BACKUP_KEYS = ["endpoint", "bucket", "prefix", "region", "addressing", "archive", ...BUCKET_KEYS] as const;
const RESTORE_KEYS = [...new Set([...S3_BACKUP_KEYS, "provider", ...AZURE_KEYS])];
const BACKUP_KEYS = [...RESTORE_KEYS, "encryption", "kms-key"];
const LOGIN_KEYS = ["client-secret", "ca.crt"] as const;

const WEB_IDENTITY_AUDIENCE = "sts.amazonaws.com";
/** The kubelet replaces the token when a fifth of its time is left. */
const WEB_IDENTITY_TOKEN_SECONDS = 3_600;

const CREDENTIALS = volumeAt(
  { name: "credentials", mountPath: MOUNTS.credentials },
  { emptyDir: { medium: "Memory", sizeLimit: "64Mi" } },
);

/** The order is part of the pod template: changing it restarts every archive. */
export function podVolumes(
  node: Pick<EffectiveNode, "name" | "spec" | "missingClaims" | "awsSecrets">,
): readonly PodVolume[] {
  const { name, spec, awsSecrets = [] } = node;
  const { objectStore } = spec.storage ?? {};
  const names = childNames(name);
  const configMap = (name: string) => ({ configMap: { name, defaultMode: SECRET_MODE } });
  const secret = (secretName: string) => ({ secret: { secretName, defaultMode: SECRET_MODE } });
  const volumes = [
    readOnly(CONFIG_VOLUME, MOUNTS.config, configMap(names.config)),
    readOnly("keys", MOUNTS.keys, secret(names.keys)),
    readOnly("access", MOUNTS.access, secret(names.access)),
    readOnly("trust", MOUNTS.trust, secret(names.trust)),
    readOnly("federation", MOUNTS.federation, configMap(names.federation)),
    readOnly("admin-tls", MOUNTS.adminTls, secret(names.adminTls)),
    ...redisVolume(spec),
    readOnly(SETTINGS_VOLUME, MOUNTS.settings, secret(names.settings)),
    CREDENTIALS,
    ...claimVolumes(spec),
    ...userSecret(
      "object-store",
      MOUNTS.objectStore,
      objectStore?.credentialsRef,
      objectStore?.provider === "Azure" ? AZURE_KEYS : BUCKET_KEYS,
    ),
    ...userSecret("backup", MOUNTS.backup, spec.backup?.destinationRef, BACKUP_KEYS),
    ...userSecret("restore", MOUNTS.restore, spec.restoreFrom?.backupRef, RESTORE_KEYS),
    ...userSecret("login", MOUNTS.login, spec.login?.secretRef, LOGIN_KEYS),
    ...openSearchVolume(spec),
    ...webIdentityVolume(spec),
    ...allowedVolumes(spec),
    volumeAt({ name: "temporary", mountPath: MOUNTS.temporary }, { emptyDir: {} }),
  ];
  return [...volumes.map((one) => withKeyNames(one, awsSecrets)), ...folderVolumes(node, volumes)];
}

/** The files keep this project's names, so pods of every release find them. */
function withKeyNames({ volume, mount }: PodVolume, awsSecrets: readonly string[]): PodVolume {
  const { secret } = volume;
  if (secret?.items === undefined || !awsSecrets.includes(secret.secretName)) return { volume, mount };
  const items = secret.items.map(({ key, path }) => ({ key: keyName(key, "aws"), path }));
  return { volume: { ...volume, secret: { ...secret, items } }, mount };
}

/** @param others - the volume of a source on the same claim is replaced, and the source's mount stays read-only */
function folderVolumes(
  { spec, missingClaims = [] }: Pick<EffectiveNode, "spec" | "missingClaims">,
  others: readonly PodVolume[],
): readonly PodVolume[] {
  const present = folderClaims(spec).filter(({ claimName }) => !missingClaims.includes(claimName));
  return [...Map.groupBy(present, ({ claimName }) => claimName)].map(([claimName, uses], index) => {
    const same = others.find(({ volume }) => volume.persistentVolumeClaim?.claimName === claimName);
    const access = uses.some(({ isWritten }) => isWritten) ? {} : ({ readOnly: true } as const);
    const mount = { name: same?.volume.name ?? `folder-${index}`, mountPath: `${MOUNTS.folders}/${claimName}` };
    return volumeAt({ ...mount, ...access }, { persistentVolumeClaim: { claimName, ...access } });
  });
}

function volumeAt(mount: PodVolume["mount"], source: object): PodVolume {
  return { volume: { name: mount.name, ...source }, mount };
}

function readOnly(name: string, mountPath: string, source: object): PodVolume {
  return volumeAt({ name, mountPath, readOnly: true }, source);
}

/** @returns no volume if the spec names no Secret */
function userSecret(
  name: string,
  mountPath: string,
  reference: { readonly name: string } | undefined,
  keys: readonly string[],
): readonly PodVolume[] {
  if (reference === undefined) return [];
  const secret = { secretName: reference.name, items: itemsOf(keys), defaultMode: SECRET_MODE, optional: true };
  return [readOnly(name, mountPath, { secret })];
}

function itemsOf(keys: readonly string[]): readonly object[] {
  return keys.map((key) => ({ key, path: key }));
}

function projected(sources: readonly object[]): object {
  return { projected: { defaultMode: SECRET_MODE, sources } };
}

function projectedSecret(name: string, items: readonly object[]): object {
  return { secret: { name, items, optional: true } };
}

function redisVolume({ coordination }: Spec): readonly PodVolume[] {
  if (coordination?.redis === undefined) return [];
  const { url, ca } = redisKeys(coordination.redis);
  const sources = [projectedSecret(url.name, [{ key: url.key, path: REDIS_FILES.url }])];
  if (ca !== undefined) sources.push(projectedSecret(ca.name, [{ key: ca.key, path: REDIS_FILES.ca }]));
  return [readOnly("redis", MOUNTS.redis, projected(sources))];
}

/** Sorted and without repetitions, so that only another set of claims restarts the pods. No ArchiveCollection changes it. */
function ingestClaims({ ingest = [], allowInCollections }: Spec): readonly string[] {
  const volumes = [...ingest.flatMap(({ volume }) => volume ?? []), ...(allowInCollections?.volumes ?? [])];
  return [...new Set(volumes.map(({ claimName }) => claimName))].sort();
}

function claimVolumes(spec: Spec): readonly PodVolume[] {
  return ingestClaims(spec).map((claimName, index) =>
    readOnly(`claim-${index}`, `${MOUNTS.volumes}/${claimName}`, {
      persistentVolumeClaim: { claimName, readOnly: true },
    }),
  );
}

function openSearchVolume(spec: Spec): readonly PodVolume[] {
  const { credentialsRef, caRef } = enabledOpenSearch({ spec }) ?? {};
  const sources: object[] = [];
  if (credentialsRef !== undefined)
    sources.push(projectedSecret(credentialsRef.name, itemsOf(["username", "password"])));
  if (caRef !== undefined)
    sources.push(projectedSecret(caRef.name, [{ key: caRef.key ?? OPENSEARCH_CA_FILE, path: OPENSEARCH_CA_FILE }]));
  return sources.length === 0 ? [] : [readOnly("opensearch", MOUNTS.openSearch, projected(sources))];
}

function allowedVolumes(spec: Spec): readonly PodVolume[] {
  // A pod that lists a claim twice may never start.
  const mounted = ingestClaims(spec);
  const claims = allowedClaims(spec).map(({ name, folder }, index) =>
    readOnly(mounted.includes(name) ? `claim-${mounted.indexOf(name)}` : `allowed-volume-${index}`, folder, {
      persistentVolumeClaim: { claimName: name, readOnly: true },
    }),
  );
  const secrets = allowedSecrets(spec).flatMap(({ name, folder }, index) =>
    userSecret(`allowed-credentials-${index}`, folder, { name }, SOURCE_KEYS),
  );
  return [...claims, ...secrets];
}

function webIdentityVolume({ podTemplate }: Spec): readonly PodVolume[] {
  if (podTemplate?.webIdentity === undefined) return [];
  const { audience = WEB_IDENTITY_AUDIENCE } = podTemplate.webIdentity;
  const serviceAccountToken = {
    audience,
    expirationSeconds: WEB_IDENTITY_TOKEN_SECONDS,
    path: WEB_IDENTITY_TOKEN_FILE,
  };
  return [readOnly("web-identity", MOUNTS.webIdentity, projected([{ serviceAccountToken }]))];
}
