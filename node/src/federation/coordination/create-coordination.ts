/** Creates the coordination store of this node's replicas: Redis if it is configured, otherwise memory. */
import type { Registry } from "prom-client";
import type { AdminStatus } from "../../contract/admin/admin-api.ts";
import type { LoadedConfig } from "../../platform/config/config.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { WatchedFiles } from "../../platform/config/file-watcher.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { SIGNATURES } from "../../protocol/message-signature.ts";
import type { Coordination } from "./coordination.ts";
import { InMemoryStore } from "./in-memory-store.ts";
import { createCoordinationMetrics } from "./metrics.ts";
import { RedisConnection } from "./redis-connection.ts";
import { redisCoordination, redisCounter } from "./redis-coordination.ts";
import { RedisGeneration } from "./redis-generation.ts";

export interface CoordinationParts {
  readonly config: LoadedConfig["config"];
  readonly nodeId: () => string;
  readonly logger: Logger;
  readonly registry: Registry;
  readonly state: NodeState;
}

export interface SharedState {
  readonly coordination: Coordination;
  /** A separate store for untrusted callers, so that they can exhaust only this one. */
  readonly untrusted: Pick<Coordination, "useOnce">;
  /** Counts requests over all pods; absent without Redis. */
  readonly counter?: ReturnType<typeof redisCounter>;
  /** Its part of the node's status. */
  readonly status: () => Pick<AdminStatus, "redis">;
  readonly components: readonly Component[];
  readonly watched: readonly WatchedFiles[];
}

/** The status reports a loss of data for this long, so that the operator sees it and an alert can fire. */
const LOSS_REPORTED_MS = 600_000;

export function createCoordination({ config, nodeId, registry, state, logger }: CoordinationParts): SharedState {
  const ownMemory = () => new InMemoryStore(() => performance.now());
  const { redis } = config.coordination ?? {};
  const untrusted = ownMemory();
  if (redis === undefined) {
    return { coordination: ownMemory(), untrusted, status: () => ({}), components: [], watched: [] };
  }
  const note = state.reporter("redis-unavailable");
  let problem: string | undefined;
  const onStatus = (now: string | undefined): void => {
    if (now === problem) return;
    problem = now;
    note(now && `Redis cannot be used, so signed requests of peers are refused: ${now}`);
    if (now === undefined) logger.info("connected to Redis again");
    else
      logger.warn(
        { trouble: problem },
        "Redis cannot be used; signed requests of peers are refused, and responses are not cached",
      );
  };
  const generation = new RedisGeneration({
    file: dataFiles(config.dataDir).redis,
    nowMs: () => Date.now(),
    lost: () => {
      metrics.dataLost();
      logger.warn("Redis lost the data of this archive; signed requests that could be replays are refused");
    },
    notSaved: (error) => logger.warn({ err: error }, "could not save the generation of the data in Redis"),
  });
  const connection = new RedisConnection({
    urlFile: redis.urlFile,
    caFile: redis.caFile,
    // Several archives may share a Redis. In a cluster, the hash tag keeps the generation on the same server as the keys that it vouches for.
    prefix: (isCluster) => (isCluster ? `archivestream:{${nodeId()}}:` : `archivestream:${nodeId()}:`),
    check: (client, prefix) => generation.check(client, prefix),
    onStatus,
    random: Math.random,
  });
  const metrics = createCoordinationMetrics(registry, () => connection.isConnected);
  const inRedis = redisCoordination({ connection, generation, metrics });
  const trusted = ownMemory();
  return {
    coordination: {
      ...inRedis,
      // A failover, or a restart from an older dump, loses only the newest keys, which the generation does not show.
      useOnce: async (...use) => (await inRedis.useOnce(...use)) && (await trusted.useOnce(use[0], use[1])),
    },
    untrusted: {
      useOnce: async (...use) => (await untrusted.useOnce(use[0], use[1])) && (await inRedis.useOnce(...use)),
    },
    counter: redisCounter({ connection, metrics }, () =>
      logger.warn("the Redis user may not run INCR, so each pod counts requests for its own rate limit"),
    ),
    status: () => ({ redis: statusOf(problem, generation.completeSinceMs) }),
    components: [generation, connection],
    watched: [
      {
        files: [redis.urlFile, ...(redis.caFile === undefined ? [] : [redis.caFile])],
        changed: () => connection.renew(),
      },
    ],
  };
}

function statusOf(problem: string | undefined, lostAtMs: number): NonNullable<AdminStatus["redis"]> {
  if (problem !== undefined) return { state: "Unavailable", message: problem.slice(0, 1_000) };
  if (Date.now() >= lostAtMs + LOSS_REPORTED_MS) return { state: "Connected" };
  const message = `Redis was found empty at ${new Date(lostAtMs).toISOString()}, and signed requests of peers were refused for ${SIGNATURES.futureSeconds} s after that; check why it restarted or was flushed`;
  return { state: "DataLost", message };
}
