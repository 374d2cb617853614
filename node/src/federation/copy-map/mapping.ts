/**
 * The running copy map. The loop of a collection counts its copies, and passes what is due to the queues for peers and for
 * verifications. If the store fails, the mapping is replaced by a new one.
 */

import type { CopySummary } from "../../contract/reports/copy-map.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { background } from "../../platform/scheduling/background.ts";
import { delayUntil, ReconcileQueue, type Requeue } from "../../platform/scheduling/reconcile-queue.ts";
import { unreliabilityOf } from "./evidence.ts";
import type { Holder } from "./holder.ts";
import { HolderAudits } from "./holder-audits.ts";
import { HolderClient } from "./holder-client.ts";
import { HolderContacts } from "./holder-contacts.ts";
import { BATCH_MS, MappedCollection } from "./mapped-collection.ts";
import { OwnCopies, type OwnCopiesParts } from "./own-copies.ts";
import { VALID_MS } from "./plan.ts";
import { Verifier } from "./verifier.ts";
import { type Census, holderIdsOf, summaryOf } from "./views.ts";

export interface MappingParts extends Omit<OwnCopiesParts, "mapped"> {
  /** Called when a summary may have changed. */
  readonly counted: () => void;
  /** Ends the mapping. */
  readonly failed: (error: unknown) => void;
}

/** The events of these do not name a collection, so a run finds those that have changed. */
const SOURCES = ["files", "settings", "peers"] as const;
type Source = (typeof SOURCES)[number];

export class Mapping {
  readonly client: HolderClient;
  readonly audits: HolderAudits;
  readonly verifier: Verifier;
  readonly #parts: MappingParts;
  readonly #mapped = new Map<string, MappedCollection>();
  readonly #own: OwnCopies;
  readonly #contacts: HolderContacts;
  readonly #sources = new ReconcileQueue({
    keys: () => SOURCES,
    reconcile: async (source) => {
      if (source === "peers") return this.#contacts.comparePresence();
      return source === "files" ? this.#followFiles() : this.#followSettings();
    },
    onError: (error) => this.#parts.failed(error),
  });
  /** As of the last run of each collection's loop. */
  readonly #planInputs = new WeakMap<MappedCollection, string>();
  /** With the inputs from which each was computed. */
  readonly #summaries = new WeakMap<
    MappedCollection,
    {
      readonly inputs: string;
      readonly config: CollectionConfig;
      readonly summary: CopySummary;
      readonly holderIds: readonly string[];
    }
  >();
  #configs: readonly CollectionConfig[] | undefined;

  constructor(parts: MappingParts) {
    this.#parts = parts;
    this.#own = new OwnCopies({ ...parts, mapped: this.#mapped });
    this.audits = new HolderAudits(parts);
    this.client = new HolderClient(parts.calls, parts.signal);
    const [{ audits, client }, mapped] = [this, this.#mapped];
    this.#contacts = new HolderContacts({ ...parts, audits, client, mapped, added: () => this.changed("peers") });
    this.verifier = new Verifier({ ...parts, mapped, refresh: () => this.refresh() });
  }

  /** Runs until the signal aborts. */
  async run(): Promise<void> {
    const { loop, signal } = this.#parts;
    const endRole = loop.register("copies", {
      keys: () => this.#mapped.keys(),
      reconcile: async (name) => this.#reconcile(name),
    });
    await Promise.all(
      [this.#sources, this.#contacts.queue, this.verifier.queue].map((queue) => queue.runUntil(signal)),
    );
    // Its runs are synchronous, and the turns of other roles may last until those stop.
    void endRole();
  }

  changed(source: Source): void {
    this.#sources.add(source, BATCH_MS);
  }

  /** See `unreliabilityOf`. */
  get unreliability(): string {
    const nowMs = this.#parts.monotonicMs();
    return Array.from(this.#mapped.values(), (collection) => unreliabilityOf(collection, nowMs)).join("");
  }

  get(name: string): MappedCollection | undefined {
    return this.#mapped.get(name);
  }

  summary(config: CollectionConfig): CopySummary | undefined {
    const collection = this.#mapped.get(config.name);
    const counted = collection && this.#summaries.get(collection);
    return counted && collection.hasOwnerOf(config, counted.config) ? counted.summary : undefined;
  }

  holderIds(name: string): readonly string[] {
    const collection = this.#mapped.get(name);
    return (collection && this.#summaries.get(collection)?.holderIds) ?? [];
  }

  /** Applies changes of the settings and of the own copies. It does not wait for the turn of any collection. */
  refresh(): Promise<void> {
    return this.#sources.run("files");
  }

  /** @param among - the only archives whose copies count */
  async census(collection: MappedCollection, among?: readonly string[]): Promise<Census> {
    await collection.readFailures();
    const { isReady, name } = collection;
    const states = collection.states();
    const rule = collection.ruleOf(states, among);
    const counts = await collection.call("count", {
      collection: name,
      rule,
      validSinceMs: this.#parts.nowMs() - VALID_MS,
    });
    for (const { holder } of states.filter(({ state }) => state === "current"))
      holder.noteUnverified(counts.holders[holder.slot ?? -1]?.unverified.files ?? 0, this.#parts.monotonicMs());
    const filesAt = ({ slot }: Holder) => counts.holders[slot ?? -1]?.claimed.files ?? 0;
    const shown = states.filter((one) => collection.isShown(one, filesAt(one.holder)));
    return { collection, states: shown, rule, counts, isReady };
  }

  /** A peer has called, so it may be called again even if that failed recently. */
  heardFrom(peer: string): void {
    this.#contacts.heardFrom(peer);
    this.changed("peers");
  }

  async #followFiles(): Promise<Requeue> {
    const configs = this.#parts.collections();
    if (configs !== this.#configs) await this.#load(configs);
    for (const config of configs) this.#mapped.get(config.name)?.update(config);
    return this.#own.step();
  }

  async #followSettings(): Promise<Requeue> {
    await this.refresh();
    for (const collection of this.#mapped.values())
      if (collection.planInputs !== this.#planInputs.get(collection)) collection.enqueue();
    return undefined;
  }

  async #load(configs: readonly CollectionConfig[]): Promise<void> {
    const byName = new Map(configs.map((config) => [config.name, config]));
    for (const [name, collection] of this.#mapped) {
      collection.isRemoved = !byName.has(name);
      if (!collection.isRemoved) continue;
      this.#mapped.delete(name);
      this.#announceRemoval(collection);
    }
    for (const stored of await this.#parts.call("load", [...byName.keys()])) {
      const config = byName.get(stored.collection);
      if (config === undefined || this.#mapped.has(config.name)) continue;
      this.#mapped.set(config.name, new MappedCollection(this.#parts, this.#parts.call, config, stored));
    }
    this.#configs = configs;
  }

  /**
   * A new head makes a holder ask for the list at once, and so find that this copy is gone. A holder that misses the call
   * finds out with its next confirmation. The mirrors of an own collection learn of its deletion from its record.
   */
  #announceRemoval(collection: MappedCollection): void {
    for (const { holder } of collection.states()) {
      if (!collection.mayAsk(holder) || (collection.config.mirror === undefined && !holder.isSameName)) continue;
      const { peer, cursor: since } = holder;
      void this.client
        .lists(peer, [{ ...collection.refFor(holder), ...(since && { since }), head: "removed" }])
        .catch((err: unknown) => this.#parts.logger.debug({ err, peer }, "could not tell a holder of a removed copy"));
    }
  }

  /** Reads only memory, so that the other roles never wait for the store. */
  #reconcile(name: string): Requeue {
    const { loop, monotonicMs, signal } = this.#parts;
    const collection = this.#mapped.get(name);
    if (collection === undefined || signal.aborted) return undefined;
    const nowMs = monotonicMs();
    collection.update(collection.config);
    this.#planInputs.set(collection, collection.planInputs);
    if (this.#summaries.get(collection)?.inputs !== collection.countInputs)
      loop.queue.setTask(name, "count copies", { run: () => this.#count(collection) });
    if (!collection.isReady) return undefined;
    for (const peer of collection.holders.keys()) this.#contacts.queue.add(peer);
    this.verifier.follow(collection);
    const timesMs = Array.from(collection.holders.values(), ({ staleMs }) => staleMs);
    return delayUntil(timesMs, nowMs);
  }

  async #count(collection: MappedCollection): Promise<void> {
    const { counted, failed, signal } = this.#parts;
    const { countInputs: inputs, config } = collection;
    try {
      const census = await this.census(collection);
      const holderIds = holderIdsOf(census, this.#parts.nodeId());
      this.#summaries.set(collection, { inputs, config, summary: summaryOf(census), holderIds });
      counted();
      await background.pause(BATCH_MS, { signal });
    } catch (error) {
      if (!collection.isRemoved) failed(error);
    }
  }
}
