/**
 * Keeps a connection to Redis and reconnects when it breaks.
 *
 * Each connection must first pass a test: a key is written and read. A call that fails or times out closes the
 * connection, and calls fail immediately until a test succeeds. Callers therefore never wait for a server that hangs,
 * is full or refuses this user. The URL and the CA are re-read for each connection, because their Secret may have
 * changed.
 */

import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../platform/scheduling/background.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { CoordinationError } from "./errors.ts";
import { CONNECT_MS, newClient, type RedisClient, type RedisFiles, settingsIn } from "./redis-client.ts";
import { redisProblem } from "./redis-problem.ts";

export interface RedisConnectionOptions extends RedisFiles {
  /** Prefix of every key that the node uses. */
  readonly prefix: (isCluster: boolean) => string;
  /** Runs for each new connection before it is used, and then regularly. When it throws, the connection ends. */
  readonly check?: (client: RedisClient, prefix: string) => Promise<void>;
  /** Called with the reason when connecting fails, and with `undefined` once connected. */
  readonly onStatus: (problem: string | undefined) => void;
  /** Returns 0 to 1, for jitter, so that nodes that lost the same Redis do not all reconnect at once. */
  readonly random: () => number;
}

const RETRY = { firstMs: 100, maxMs: 5_000, jitter: 0.5 } as const;
const TRIAL_MS = 1_000;
const CHECK_MS = 5_000;

interface Open {
  readonly client: RedisClient;
  /** Resolves with the reason when the connection becomes unusable. */
  readonly lost: PromiseWithResolvers<string>;
}

export class RedisConnection implements Component {
  readonly name = "redis";
  readonly #options: RedisConnectionOptions;
  readonly #stopping = new AbortController();
  #open: Open | undefined;
  #reason = "still connecting";
  #running: Promise<void> = Promise.resolve();

  constructor(options: RedisConnectionOptions) {
    this.#options = options;
  }

  get isConnected(): boolean {
    return this.#open !== undefined;
  }

  /** Resolves after the first attempt, even if it failed: a node without its Redis still serves the archive. */
  async start(signal: AbortSignal): Promise<void> {
    const tried = Promise.withResolvers<void>();
    this.#running = this.#stayConnected(tried.resolve);
    try {
      await unlessAborted(tried.promise, signal);
    } catch (error) {
      // `stop` is not called for a component that failed to start.
      await this.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#open?.lost.resolve("the node stops");
    await this.#running;
  }

  /** Reconnects with the current contents of the files. While they are missing, the existing connection is kept. */
  async renew(): Promise<void> {
    const lost = this.#open?.lost;
    await settingsIn(this.#options.urlFile).then(
      () => lost?.resolve("its settings have changed"),
      () => undefined,
    );
  }

  /** @throws {CoordinationError} `NOT_CONNECTED` at once, `FAILED` within half a second */
  async call<T>(command: (client: RedisClient, prefix: string) => Promise<T>): Promise<T> {
    const open = this.#open;
    if (open === undefined) throw new CoordinationError("NOT_CONNECTED", { reason: this.#reason });
    try {
      return await command(open.client, this.#options.prefix(open.client.isCluster));
    } catch (error) {
      const reason = redisProblem(error);
      open.lost.resolve(reason);
      throw new CoordinationError("FAILED", { reason }, { cause: error });
    }
  }

  #check(): void {
    const { check } = this.#options;
    if (check !== undefined) this.call(check).catch(() => undefined);
  }

  async #stayConnected(tried: () => void): Promise<void> {
    const { signal } = this.#stopping;
    for (let failures = 0; !signal.aborted; failures += 1) {
      try {
        this.#open = await connected(this.#options, signal);
        failures = 0;
        this.#options.onStatus(undefined);
        tried();
        using _checking = setInterval(() => this.#check(), CHECK_MS);
        this.#reason = await this.#open.lost.promise;
      } catch (error) {
        this.#reason = error instanceof CoordinationError ? error.message : redisProblem(error);
        if (!signal.aborted) this.#options.onStatus(this.#reason);
        tried();
      }
      this.#open?.client.disconnect();
      this.#open = undefined;
      await background.pause(backoffMs(RETRY, failures + 1, this.#options.random), { signal }).catch(() => {});
    }
  }
}

/** A connection that has passed its test. */
async function connected(options: RedisConnectionOptions, stopping: AbortSignal): Promise<Open> {
  const client = await newClient(options);
  const lost = Promise.withResolvers<string>();
  const failed = Promise.withResolvers<never>();
  const fail = (error: unknown): void => {
    lost.resolve(redisProblem(error));
    failed.reject(error);
  };
  client.on("error", fail);
  // No effect after an error. A server that shuts down closes the connection without one.
  client.on("end", () => fail(new Error("Socket closed unexpectedly")));
  const tried = async (): Promise<void> => {
    await client.connect();
    const prefix = options.prefix(client.isCluster);
    const key = `${prefix}trial`;
    await client.set(key, "", "PX", TRIAL_MS);
    await client.get(key);
    await options.check?.(client, prefix);
  };
  const limit = anySignal([stopping, AbortSignal.timeout(CONNECT_MS)]);
  try {
    // The client reports the cause in an event; the connect promise only says that the connection was closed.
    await unlessAborted(Promise.race([failed.promise, tried()]), limit);
    return { client, lost };
  } catch (error) {
    client.disconnect();
    throw error;
  }
}
