/**
 * Simulates archives that keep a number of copies of each file, in virtual time. It runs the real decisions about
 * copying, promising and releasing. Files are only names.
 */
import { hash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Edit } from "../../node/src/archive/edits/edits.ts";
import { SYSTEM_CLOCK } from "../../node/src/federation/gossip/clock.ts";
import { CopyError } from "../../node/src/federation/sync/replication/errors.ts";
import { freeCopy } from "../../node/src/federation/sync/replication/free-copy.ts";
import { type CopyCounts, placementOf } from "../../node/src/federation/sync/replication/placement.ts";
import { Presences } from "../../node/src/federation/sync/replication/presences.ts";
import { Promises, type PromisesParts } from "../../node/src/federation/sync/replication/promises.ts";
import { randomFrom } from "../testkit/seeded-random.ts";

export interface CopiesOptions {
  readonly nodes: number;
  readonly files: number;
  readonly counts: CopyCounts;
  readonly seed: number;
}

interface CopyNode {
  readonly nodeId: string;
  readonly held: Set<string>;
  readonly presences: Presences;
  readonly promises: Promises;
  /** Files that other nodes should copy first, with their deadlines. */
  readonly standingBy: Map<string, number>;
  isUp: boolean;
}

const LATENCY_MS = 200;
const KEEP_DAYS = 30;

export class CopyFederation {
  readonly nodes: readonly CopyNode[];
  readonly files: readonly string[];
  /** Copies that were made since the beginning. */
  made = 0;
  /** Copies that were released. */
  freed = 0;
  /** The fewest copies that any file had after a node released one. */
  fewest = Number.POSITIVE_INFINITY;
  /**
   * Sybil nodes of one untrusted owner. Each has passed its audits, claims to have every file and the most free space,
   * promises everything, and stores nothing.
   */
  readonly #sybils = new Set<string>();
  readonly #counts: CopyCounts;
  readonly #random: () => number;

  /** Each file begins with one copy. */
  constructor({ nodes, files, counts, seed }: CopiesOptions) {
    this.#counts = counts;
    this.#random = randomFrom(seed);
    this.files = Array.from({ length: files }, (_, at) => hash("sha256", `file ${at}`));
    this.nodes = Array.from({ length: nodes }, (_, at) => this.#node(`node ${at}`));
    for (const file of this.files) this.#any().held.add(file);
  }

  copiesOf(file: string): number {
    return this.nodes.filter(({ held }) => held.has(file)).length;
  }

  sybilsJoin(count: number): void {
    for (let at = 0; at < count; at += 1) this.#sybils.add(hash("sha256", `sybil ${at}`));
  }

  /** Advances the clock. Every ten minutes each node checks which peers are present and copies its files. */
  async pass(hours: number): Promise<void> {
    for (let turns = hours * 6; turns > 0; turns -= 1) {
      for (const node of this.nodes) if (node.isUp) this.#copy(node);
      await delay(10 * 60_000);
    }
  }

  /** Every node tries to free every file that it has, all at once. */
  async freeAll(): Promise<void> {
    const tries = this.nodes.flatMap((node) => [...node.held].map((file) => this.#free(node, file)));
    await Promise.all(tries);
  }

  #any(): CopyNode {
    return this.nodes[Math.floor(this.#random() * this.nodes.length)] as CopyNode;
  }

  #node(name: string): CopyNode {
    const held = new Set<string>();
    const stored = new Map<string, Edit>();
    const edits: PromisesParts["edits"] = {
      get: async (_kind, key) => stored.get(key),
      list: async () => [...stored.values()],
      write: async (...written) => {
        for (const edit of written) stored.set(edit.key, { ...edit, editedAt: "" });
      },
    };
    const promises = new Promises({ edits, nowMs: SYSTEM_CLOCK.nowMs, holds: async (file) => held.has(file) });
    const presences = new Presences(SYSTEM_CLOCK.nowMs);
    return { nodeId: hash("sha256", name), held, presences, promises, standingBy: new Map(), isUp: true };
  }

  #copy(node: CopyNode): void {
    const others = this.nodes.filter((other) => other !== node);
    node.presences.observe(others.map(({ nodeId, isUp }) => ({ nodeId, answers: isUp })));
    const site = (nodeId: string, isTrusted = true) => {
      const presence = node.presences.of(nodeId);
      return { nodeId, presence, isTrusted, group: nodeId, freeBytes: isTrusted ? 1_000 : 1_000_000 };
    };
    const sites = [...others.map(({ nodeId }) => site(nodeId)), ...[...this.#sybils].map((id) => site(id, false))];
    const self = site(node.nodeId);
    for (const file of this.files) {
      if (node.held.has(file)) continue;
      const having = others.filter(({ held }) => held.has(file)).map(({ nodeId }) => nodeId);
      const holders = new Set([...having, ...this.#sybils]);
      const until = node.standingBy.get(file);
      const hasStoodBy = until !== undefined && until <= performance.now();
      const placement = placementOf({ hash: file, self, others: sites, holders, hasStoodBy }, this.#counts);
      if (placement.kind !== "stand-by") node.standingBy.delete(file);
      else if (until === undefined) node.standingBy.set(file, performance.now() + placement.waitMs);
      // A file cannot be copied if no node can serve it.
      if (placement.kind !== "copy" || having.length === 0) continue;
      node.held.add(file);
      this.made += 1;
    }
  }

  async #free(node: CopyNode, file: string): Promise<void> {
    const { signal } = new AbortController();
    const late = () => SYSTEM_CLOCK.sleep(this.#random() * LATENCY_MS, signal);
    const secure = async (peer: string) => {
      await late();
      if (this.#sybils.has(peer)) return true;
      const other = this.nodes.find(({ nodeId }) => nodeId === peer);
      const promise = other?.isUp === true ? await other.promises.give(file, KEEP_DAYS) : undefined;
      await late();
      if (promise === undefined) throw new Error("it promises nothing");
      return true;
    };
    const letGo = async () => {
      await late();
      node.held.delete(file);
      this.freed += 1;
      this.fewest = Math.min(this.fewest, this.copiesOf(file));
    };
    const others = this.nodes.filter((other) => other !== node).map(({ nodeId }) => nodeId);
    const known = { peers: () => [...this.#sybils, ...others], isTrusted: (peer: string) => !this.#sybils.has(peer) };
    await late();
    const { minCopies } = this.#counts;
    const parts = { promises: node.promises, ...known, obtainPromise: secure, deleteCopy: letGo };
    await freeCopy(parts, { hash: file, minCopies }, signal).catch((error: unknown) => {
      if (!(error instanceof CopyError)) throw error;
    });
  }
}
