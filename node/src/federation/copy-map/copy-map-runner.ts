/**
 * Runs the mapping as a component of the node. At first, its thread starts only when a collection has a number of copies or a mirror,
 * when someone asks, or else before the first scrub, whose results it stores.
 */

import { existsSync } from "node:fs";
import type { CopySummary } from "../../contract/copy-map.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { unlessAborted, untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../platform/scheduling/background.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { Wakeup } from "../../platform/scheduling/wakeup.ts";
import type { CopyEvidence } from "../sync/replication/copy-evidence.ts";
import { evidenceOf } from "./evidence.ts";
import { Mapping } from "./mapping.ts";
import type { CopyMapParts } from "./parts.ts";
import { type CollectionPlan, planOf } from "./plan.ts";
import { openStore } from "./store/store.ts";
import { uncountedSummary } from "./views.ts";

const TICK_MS = 250;
/** A request adds its work only after it has woken the mapping. */
const TICKS_AFTER_WAKEUP = 20;
/** While nothing happens, the time between two steps grows with their cost. */
const QUIET = { msPerHolding: 40, maxMs: 5_000 } as const;
/** Without holders or tasks. Damage and the expiry of verifications do not wake the mapping. */
const IDLE_MS = 30_000;
const LATEST_START_MS = 9 * 60_000;
const RESTART = { firstMs: 1_000, maxMs: 5 * 60_000 } as const;
/** Verifications that wait for the store. Further ones are lost, and repeated when they are due. */
const MAX_UNSTORED = 100_000;

export class CopyMapRunner implements Component {
  readonly name = "copy map";
  readonly #parts: CopyMapParts;
  readonly #lifetime = new AbortController();
  readonly #listeners = new Set<() => void>();
  #verifiedMs = new Map<string, number>();
  readonly #wakeup = new Wakeup();
  #ticksLeft = TICKS_AFTER_WAKEUP;
  #isNeeded = false;
  #mapping: Mapping | undefined;
  /** Resolves when the mapping has started, or has failed to. */
  #started = Promise.withResolvers<void>();
  #published = "";
  #unreliability = { reasons: "", revision: 0 };
  #running: Promise<void> | undefined;

  constructor(parts: CopyMapParts) {
    this.#parts = parts;
    parts.stored.onVerified((hash) => {
      if (this.#verifiedMs.size < MAX_UNSTORED) this.#verifiedMs.set(hash, parts.nowMs());
      this.#wake();
    });
  }

  async start(): Promise<void> {
    this.#parts.onPlanChange(this.#wake);
    this.#running = this.#run(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#running;
  }

  /** Starts the mapping if necessary. @returns `undefined` while its store is failing, and after the stop */
  async mapping(signal: AbortSignal): Promise<Mapping | undefined> {
    this.#isNeeded = true;
    this.#wake();
    if (this.#running !== undefined) await unlessAborted(this.#started.promise, signal);
    return this.#mapping;
  }

  readonly summaries = (): readonly CopySummary[] =>
    this.#parts.collections().map((config) => {
      const summary = this.#mapping?.summary(config.name) ?? this.uncounted(config);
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
    if (known?.isOpened !== true && config !== undefined && this.#planOf(config).sameName.length > 0) {
      if (known !== undefined) known.isOpened = true;
      this.#isNeeded = true;
      this.#wake();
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

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  uncounted(config: CollectionConfig): CopySummary {
    return uncountedSummary(config, this.#planOf(config).wanted);
  }

  readonly #wake = (): void => {
    this.#ticksLeft = TICKS_AFTER_WAKEUP;
    this.#wakeup.wake();
  };

  #planOf(config: CollectionConfig): CollectionPlan {
    return planOf(config, this.#parts.policiesOf(config.name), this.#parts.mirrorsOf(config));
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { monotonicMs } = this.#parts;
    const latestMs = monotonicMs() + (existsSync(this.#parts.file) ? 0 : LATEST_START_MS);
    while (!signal.aborted && !this.#isNeeded && monotonicMs() < latestMs && !this.#isPlanned())
      await this.#wakeup.wait(signal, latestMs - monotonicMs());
    for (let failures = 1; !signal.aborted; failures += 1) {
      await this.#map(signal);
      this.#started.resolve();
      await pause(backoffMs(RESTART, failures), signal);
    }
    this.#started.resolve();
  }

  #isPlanned(): boolean {
    const plans = this.#parts.collections().map((config) => this.#planOf(config));
    return plans.some(({ wanted, mirrors }) => wanted !== undefined || mirrors.length > 0);
  }

  /** Runs until the node stops or the store fails. */
  async #map(lifetime: AbortSignal): Promise<void> {
    const { file, logger } = this.#parts;
    const failure = new AbortController();
    const signal = anySignal([lifetime, failure.signal]);
    const store = openStore(file, signal, (error) => failure.abort(error));
    const mapping = new Mapping({ ...this.#parts, call: store.call, signal, takeVerified: () => this.#takeVerified() });
    const watching = this.#watchFiles(signal);
    try {
      await mapping.refresh();
      this.#mapping = mapping;
      this.#started.resolve();
      for (;;) {
        const hasMore = await mapping.step();
        this.#publish();
        if (!hasMore) await this.#rest(mapping, signal);
      }
    } catch (error) {
      failure.abort(error);
      if (!lifetime.aborted) logger.warn({ err: failure.signal.reason }, "cannot update the copy map; will retry");
    }
    this.#mapping = undefined;
    if (!lifetime.aborted) this.#publish();
    await Promise.all([mapping.ended(), watching]);
    await store.close().catch((error: unknown) => logger.warn({ err: error }, "cannot delete the unreadable copy map"));
  }

  /** @throws the signal's reason */
  async #rest(mapping: Mapping, signal: AbortSignal): Promise<void> {
    const { isBusy, holdings } = mapping;
    const quietMs = Math.min(QUIET.maxMs, holdings * QUIET.msPerHolding) - TICK_MS;
    if (isBusy || holdings > 0) this.#ticksLeft = TICKS_AFTER_WAKEUP;
    if (!isBusy && quietMs > 0) await this.#wakeup.wait(signal, quietMs);
    else if (this.#ticksLeft > 0) this.#ticksLeft -= 1;
    else await this.#wakeup.wait(signal, IDLE_MS);
    await background.pause(TICK_MS, { signal, ref: false });
  }

  async #watchFiles(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await untilAborted(this.#parts.holdings.nextChange(), signal);
      this.#wake();
    }
  }

  #takeVerified(): ReadonlyMap<string, number> {
    const taken = this.#verifiedMs;
    this.#verifiedMs = new Map();
    return taken;
  }

  #publish(): void {
    const published = JSON.stringify(this.summaries());
    if (published === this.#published) return;
    this.#published = published;
    for (const listener of this.#listeners) listener();
  }
}

function pause(delayMs: number, signal: AbortSignal): Promise<void> {
  return background.pause(delayMs, { signal, ref: false }).catch(() => undefined);
}
