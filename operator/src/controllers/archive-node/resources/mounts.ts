/** Where a node finds its files. Whole folders are mounted: a `subPath` is never updated by the kubelet. */

/** In the image. */
export const PROGRAM = "/app/node/src/main.ts";

export const MOUNTS = {
  data: "/var/lib/archive-node",
  config: "/etc/archive-node/config",
  keys: "/etc/archive-node/keys",
  access: "/etc/archive-node/access",
  trust: "/etc/archive-node/trust",
  federation: "/etc/archive-node/federation",
  adminTls: "/etc/archive-node/admin-tls",
  /** URL and CA of Redis, where the spec names one. */
  redis: "/etc/archive-node/redis",
  /** Credentials for the bucket of `spec.storage.objectStore`. */
  objectStore: "/etc/archive-node/object-store",
  /** Credentials and CA of `spec.index.openSearch`. */
  openSearch: "/etc/archive-node/opensearch",
  /** The token that pods exchange for keys of a bucket. */
  webIdentity: "/etc/archive-node/web-identity",
  /** How to reach the buckets of `spec.backup` and `spec.restoreFrom`. */
  backup: "/etc/archive-node/backup",
  restore: "/etc/archive-node/restore",
  /** A folder for each claim that takes the place of a bucket. */
  folders: "/var/lib/archive-folders",
  /** This archive's client credentials for the provider of `spec.login`. */
  login: "/etc/archive-node/login",
  /** The settings document. */
  settings: "/etc/archive-node/settings",
  /** In memory: a folder for each Secret in the settings document. */
  credentials: "/run/archive-node/credentials",
  /** A folder for each claim of `spec.ingest` and `spec.allowInCollections`. */
  volumes: "/etc/archive-node/volumes",
  /** A folder for each claim and Secret of `spec.allowInBrowser`. */
  allowed: "/etc/archive-node/allowed",
  /** Scratch space: the root file system is read-only. */
  temporary: "/tmp",
} as const;

/** Key of ConfigMap `<n>-config`, and the file's name below `MOUNTS.config`. */
export const CONFIG_FILE = "config.json";

/** Names of the files below `MOUNTS.redis`. */
export const REDIS_FILES = { url: "url", ca: "ca.crt" } as const;

/** Name of the file below `MOUNTS.openSearch`. */
export const OPENSEARCH_CA_FILE = "ca.crt";

/** Name of the file below `MOUNTS.webIdentity`. */
export const WEB_IDENTITY_TOKEN_FILE = "token";

/** Key of a seed list in its ConfigMap. */
export const SEEDS_FILE = "seeds";

/** Key of the URL in a Secret of `spec.notifications`, and the name of its file. */
export const NOTIFICATION_FILE = "url";

/** Only these keys of the users' Secrets reach the pods. */
export const BUCKET_KEYS = ["access-key-id", "secret-access-key", "session-token", "ca.crt"] as const;
export const AZURE_KEYS = ["account-key", "sas-token", "host", "ca.crt"] as const;
export const WASAPI_KEYS = ["host", "username", "password", "token"] as const;
export const SOURCE_KEYS = [...new Set([...WASAPI_KEYS, ...BUCKET_KEYS, ...AZURE_KEYS])];
