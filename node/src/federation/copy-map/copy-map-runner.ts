/**
 * Runs the mapping as a component of the node. At first, its thread starts only when a collection has a number of copies or a mirror,
 * when someone asks, or else before the first fixity pass, whose results it stores.
 */

import { existsSync } from "node:fs";
import type { CopySummary } from "../../contract/reports/copy-map.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { aborted, unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { ReconcileQueue, type Requeue } from "../../platform/scheduling/reconcile-queue.ts";
import { onFileChange } from "../mirrors/loop/collection-events.ts";
import type { CopyEvidence } from "../sync/replication/copy-evidence.ts";
import { evidenceOf } from "./evidence.ts";
import { BATCH_MS } from "./mapped-collection.ts";
import { Mapping } from "./mapping.ts";
import type { CopyMapParts } from "./parts.ts";
import { type CollectionPlan, planOf } from "./plan.ts";
import { openStore } from "./store/store.ts";
import { keepersOf, uncountedSummary } from "./views.ts";

const MAP = "map";
const LATEST_START_MS = 9 * 60_000;
/** Verifications that wait for the store. Further ones are lost, and repeated when they are due. */
const MAX_UNSTORED = 100_000;

export class CopyMapRunner implements Component {
  readonly name = "copy map";
  readonly #parts: CopyMapParts;
  readonly #queue = new ReconcileQueue({
    keys: () => [MAP],
    reconcile: async () => this.#reconcile(),
    onError: (err) => this.#parts.logger.warn({ err }, "cannot update the copy map; will retry"),
  });
  readonly #listeners = new Set<(summaries: readonly CopySummary[]) => void>();
  #verifiedMs = new Map<string, number>();
  #isNeeded = false;
  #mapping: Mapping | undefined;
  /** Resolves when the mapping has started, or has failed to. */
  #started = Promise.withResolvers<void>();
  #published = "";
  #unreliability = { reasons: "", revision: 0 };
  /** Monotonic; `undefined` until the component starts. */
  #latestStartMs: number | undefined;

  constructor(parts: CopyMapParts) {
    this.#parts = parts;
    parts.stored.onVerified((hash) => {
      if (this.#verifiedMs.size < MAX_UNSTORED) this.#verifiedMs.set(hash, parts.nowMs());
      this.#mapping?.changed("files");
    });
  }

  async start(): Promise<void> {
    const { file, holdings, onPlanChange, onPeerChange, monotonicMs } = this.#parts;
    this.#latestStartMs = monotonicMs() + (existsSync(file) ? 0 : LATEST_START_MS);
    onPlanChange(() => {
      this.#queue.add(MAP, BATCH_MS);
      this.#mapping?.changed("settings");
    });
    // The journal also has withdrawn pages, which decide who may hold a collection.
    onFileChange(holdings, () => this.#mapping?.changed("settings"));
    onPeerChange(() => this.#mapping?.changed("peers"));
    this.#queue.start();
  }

  async stop(): Promise<void> {
    await this.#queue.stop();
    this.#started.resolve();
  }

  /** Starts the mapping if necessary. @returns `undefined` while its store is failing, and after the stop */
  async mapping(signal: AbortSignal): Promise<Mapping | undefined> {
    this.#need();
    if (this.#latestStartMs !== undefined) await unlessAborted(this.#started.promise, signal);
    return this.#mapping;
  }

  readonly summaries = (): readonly CopySummary[] =>
    this.#parts.collections().map((config) => {
      const summary = this.#mapping?.summary(config) ?? this.uncounted(config);
      // That is known without counting.
      return summary.minCopies === undefined ? { ...summary, state: "NoMinimum" } : summary;
    });

  /**
   * The trusted archives whose copies of a collection count. If it has a policy, this opens its map without waiting, so
   * that later calls name the policy's peers too.
   */
  holdersOf(collection: string): readonly string[] {
    const known = this.#mapping?.get(collection);
    const config = this.#parts.collections().find(({ name }) => name === collection);
    if (config !== undefined && this.#planOf(config).sameName.length > 0) {
      known?.open();
      this.#need();
    }
    const isTrusted = ({ peer }: { readonly peer: string }) => this.#parts.peerOf(peer).isTrusted;
    const states = known?.states().filter(({ holder }) => known.isAdmitted(holder) && isTrusted(holder)) ?? [];
    return states.flatMap(({ holder, state }) => (state === "current" ? holder.peer : [])).sort();
  }

  /** A failure of the store is reported by the mapping. */
  readonly evidence: CopyEvidence = {
    of: async (name, hashes) => {
      const collection = this.#mapping?.get(name);
      if (collection === undefined) return new Map();
      return evidenceOf(collection, hashes, this.#parts.monotonicMs()).catch(() => new Map());
    },
    record: async (peer, file, outcome) => {
      const collection = this.#mapping?.get(file.collection);
      const holder = collection?.holders.get(peer);
      if (collection === undefined || holder === undefined) return;
      await this.#mapping?.audits.record({ collection, holder }, file.hash, outcome).catch(() => undefined);
    },
    revision: () => {
      const reasons = this.#mapping?.unreliability ?? "";
      const before = this.#unreliability;
      if (reasons !== before.reasons) this.#unreliability = { reasons, revision: before.revision + 1 };
      return this.#unreliability.revision;
    },
  };

  readonly holderIdsOf = (name: string): readonly string[] => this.#mapping?.holderIds(name) ?? [];

  readonly keepersOf = (name: string): readonly string[] => {
    const collection = this.#mapping?.get(name);
    return collection === undefined ? [] : keepersOf(collection);
  };

  readonly subscribe = (listener: (summaries: readonly CopySummary[]) => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  uncounted(config: CollectionConfig): CopySummary {
    return uncountedSummary(config, this.#planOf(config).wanted);
  }

  #need(): void {
    if (!this.#isNeeded) this.#queue.schedule(MAP);
    this.#isNeeded = true;
  }

  #planOf(config: CollectionConfig): CollectionPlan {
    return planOf(config, this.#parts.policiesOf(config.name), this.#parts.mirrorsOf(config));
  }

  #reconcile(): Requeue {
    const leftMs = (this.#latestStartMs ?? 0) - this.#parts.monotonicMs();
    this.#isNeeded ||= leftMs <= 0 || this.#isPlanned();
    if (!this.#isNeeded) return Math.ceil(leftMs);
    this.#queue.setTask(MAP, "mapping", { run: (signal) => this.#map(signal) });
    this.#publish();
    return undefined;
  }

  #isPlanned(): boolean {
    const plans = this.#parts.collections().map((config) => this.#planOf(config));
    return plans.some(({ wanted, mirrors }) => wanted !== undefined || mirrors.length > 0);
  }

  /** Runs until the node stops or the store fails. @throws the reason */
  async #map(lifetime: AbortSignal): Promise<void> {
    const { file, logger } = this.#parts;
    const failure = new AbortController();
    const signal = anySignal([lifetime, failure.signal]);
    const failed = (error: unknown) => failure.abort(error);
    const counted = () => this.#queue.add(MAP);
    const store = openStore(file, signal, failed);
    const takeVerified = () => this.#takeVerified();
    const mapping = new Mapping({ ...this.#parts, call: store.call, signal, failed, counted, takeVerified });
    await mapping.refresh().catch(failed);
    if (!signal.aborted) this.#mapping = mapping;
    this.#started.resolve();
    const running = mapping.run();
    await aborted(signal);
    this.#mapping = undefined;
    counted();
    await running;
    await store.close().catch((error: unknown) => logger.warn({ err: error }, "cannot delete the unreadable copy map"));
    signal.throwIfAborted();
  }

  #takeVerified(): ReadonlyMap<string, number> {
    const taken = this.#verifiedMs;
    this.#verifiedMs = new Map();
    return taken;
  }

  #publish(): void {
    const summaries = this.summaries();
    const published = JSON.stringify(summaries);
    if (published === this.#published) return;
    this.#published = published;
    for (const listener of this.#listeners) listener(summaries);
  }
}
