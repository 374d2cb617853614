/** Creates the client for a single Redis server, for one that sentinels name, or for a cluster, from the files with the URL and the CA. */

import { isIP } from "node:net";
import type { Cluster, Redis } from "ioredis";
import { redisTarget } from "../../contract/config/redis-url.ts";
import { readSavedFile } from "../../platform/files/saved-file.ts";
import { defaultAuthorities } from "../../platform/outgoing/authorities.ts";
import { CoordinationError } from "./errors.ts";

export type RedisClient = Redis | Cluster;

export interface RedisFiles {
  /** Holds the URL. */
  readonly urlFile: string;
  /** PEM certificates trusted instead of the default ones. */
  readonly caFile: string | undefined;
}

/** Redis responds within a millisecond, but a CPU-starved node may notice much later. */
const CALL_MS = 500;
/** Total for DNS, TCP, TLS, authentication and the test write. */
export const CONNECT_MS = 3_000;
/** For one of several addresses, so that the next one is tried within `CONNECT_MS`. */
const ONE_OF_SEVERAL_MS = 1_000;

const OPTIONS = {
  connectTimeout: CONNECT_MS,
  commandTimeout: CALL_MS,
  // A hung server does not acknowledge a disconnect either.
  disconnectTimeout: 0,
  // The Redis user should need only permission to read and write keys.
  enableReadyCheck: false,
  disableClientInfo: true,
  maintNotifications: "disabled",
} as const;
/** Each connection is created from the current files, and commands are not queued for the next one. */
const ONE_CONNECTION = { lazyConnect: true, retryStrategy: null, enableOfflineQueue: false } as const;

/** It is not connected yet. @throws {CoordinationError} `BAD_SETTINGS` */
export async function newClient({ urlFile, caFile }: RedisFiles): Promise<RedisClient> {
  const target = redisTarget(await settingsIn(urlFile));
  if (target === undefined) {
    const reason = "expected a URL such as rediss://USER:PASSWORD@redis.example.org:6379";
    throw new CoordinationError("BAD_SETTINGS", { file: urlFile, reason });
  }
  const { login, db } = target;
  // Clients try them in order, and the first ones may be down for good.
  const addresses = rotated(target.addresses);
  const tls = { ca: caFile === undefined ? defaultAuthorities() : await settingsIn(caFile) };
  // Only here: a node without Redis does not load the library.
  const { Cluster, Redis } = await import("ioredis");
  switch (target.mode) {
    case "server": {
      const [address] = target.addresses;
      // SNI names the intended host; an IP address is not a valid name.
      const named = isIP(address.host) === 0 ? { ...tls, servername: address.host } : tls;
      return new Redis({ ...OPTIONS, ...ONE_CONNECTION, ...address, ...login, db, tls: named });
    }
    case "sentinel":
      return new Redis({
        ...OPTIONS,
        ...ONE_CONNECTION,
        ...login,
        db,
        tls,
        connectTimeout: ONE_OF_SEVERAL_MS,
        name: target.master,
        sentinels: addresses,
        sentinelUsername: target.sentinelLogin.username,
        sentinelPassword: target.sentinelLogin.password,
        sentinelTLS: tls,
        enableTLSForSentinelMode: true,
        sentinelCommandTimeout: ONE_OF_SEVERAL_MS,
        sentinelRetryStrategy: () => null,
        updateSentinels: false,
      });
    case "cluster":
      return new Cluster(addresses, {
        lazyConnect: true,
        clusterRetryStrategy: () => null,
        enableOfflineQueue: false,
        enableReadyCheck: false,
        slotsRefreshTimeout: ONE_OF_SEVERAL_MS,
        // Enough to follow a slot that moves. After a failover the call fails, and the next connection finds the new server.
        maxRedirections: 2,
        // Certificates name hosts, so these must not be replaced by their addresses.
        dnsLookup: (host, found) => found(null, host),
        redisOptions: { ...OPTIONS, ...login, tls },
      });
  }
}

function rotated<T>(items: readonly T[]): T[] {
  const first = Math.floor(Math.random() * items.length);
  return [...items.slice(first), ...items.slice(0, first)];
}

export async function settingsIn(file: string): Promise<string> {
  try {
    return await readSavedFile(file);
  } catch (error) {
    throw new CoordinationError(
      "BAD_SETTINGS",
      { file, reason: "it does not exist, or cannot be read as UTF-8" },
      { cause: error },
    );
  }
}
