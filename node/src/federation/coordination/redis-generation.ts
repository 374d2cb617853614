/**
 * Detects that Redis lost the data of this archive. A key without expiry holds a random value, the generation, and each member remembers on
 * its volume which one it saw last. Another value means that nonces which were stored before are gone.
 */
import { randomUUID } from "node:crypto";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { RedisClient } from "./redis-client.ts";

export interface RedisGenerationParts {
  readonly file: string;
  readonly nowMs: () => number;
  readonly lost: () => void;
  /** A full volume must not end the use of Redis. */
  readonly notSaved: (error: unknown) => void;
}

interface Seen {
  /** Contains the node id. Requests for another identity are refused anyway. */
  readonly prefix: string;
  readonly generation: string;
  readonly completeSinceMs: number;
}

export class RedisGeneration implements Component {
  readonly name = "generation of redis";
  readonly #parts: RedisGenerationParts;
  #seen: Seen | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(parts: RedisGenerationParts) {
    this.#parts = parts;
  }

  /** Epoch time since which Redis has everything that was stored; 0 when no loss is known. */
  get completeSinceMs(): number {
    return this.#seen?.completeSinceMs ?? 0;
  }

  async start(): Promise<void> {
    const text = await readIfExists(this.#parts.file);
    if (text !== undefined) this.#seen = JSON.parse(text) as Seen;
  }

  stop(): Promise<void> {
    return this.#saving;
  }

  /** Updates `completeSinceMs`. @throws what the client throws */
  async check(client: RedisClient, prefix: string): Promise<void> {
    const { file, nowMs, lost, notSaved } = this.#parts;
    const key = `${prefix}generation`;
    let generation = await client.get(key);
    if (generation === null) {
      const proposed = randomUUID();
      await client.set(key, proposed, "NX");
      generation = (await client.get(key)) ?? proposed;
    }
    const isSameNode = this.#seen?.prefix.replace(/[{}]/g, "") === prefix.replace(/[{}]/g, "");
    if (isSameNode && this.#seen?.generation === generation) return;
    const seen = { prefix, generation, completeSinceMs: isSameNode ? nowMs() : 0 };
    this.#seen = seen;
    if (isSameNode) lost();
    this.#saving = writeDurably(file, JSON.stringify(seen)).catch(notSaved);
    await this.#saving;
  }
}
