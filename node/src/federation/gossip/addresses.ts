/**
 * Tracks addresses whose node ids are not known yet: seeds, and addresses without a node id in the federation document.
 */

import type { PeerFailure } from "../../contract/reports/federation-reports.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { PeerLinks } from "../peers/peer-links.ts";
import type { GossipClock } from "./clock.ts";
import type { Documents } from "./members.ts";
import type { AddressResult } from "./reports.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

interface AddressParts {
  readonly links: Pick<PeerLinks, "identify">;
  readonly documents: () => Documents;
  readonly mayDial: (nodeId: string) => boolean;
  readonly seeds: readonly string[];
  readonly failureOf: (error: unknown) => PeerFailure;
  readonly clock: GossipClock;
  readonly logger: Logger;
}

/** Retry delay after a seed did not respond. */
const SEED_RETRY_MS = 10_000;
/** Interval after a seed responded. It is long, because the node is then probed as a peer. */
const SEED_REFRESH_MS = 600_000;

export class AddressBook {
  readonly #parts: AddressParts;
  readonly #changed: () => void;
  readonly #results = new Map<string, AddressResult>();
  readonly #dueMs = new Map<string, number>();
  readonly #loggedSeeds = new Set<string>();

  constructor(parts: AddressParts, changed: () => void) {
    this.#parts = parts;
    this.#changed = changed;
  }

  /** The result for each address of the federation document, in order, omitting those not tried yet. */
  get report(): readonly AddressResult[] {
    return (this.#parts.documents().federation?.addresses ?? []).flatMap((address) => this.#results.get(address) ?? []);
  }

  /** Node ids that answered at seeds. */
  get seedIds(): readonly string[] {
    return this.#seeds().flatMap((address) => this.#results.get(address)?.claims ?? []);
  }

  /** Delay until the next check. Kept short, because the documents may change. */
  pauseMs(nowMs: number): number {
    const next = Math.min(...this.#all().map((address) => this.#dueMs.get(address) ?? nowMs));
    return Math.min(GOSSIP_LIMITS.probeMs, Math.max(500, next - nowMs));
  }

  async identifyDue(signal: AbortSignal): Promise<void> {
    const all = this.#all();
    for (const address of this.#dueMs.keys()) if (!all.includes(address)) this.#drop(address);
    const nowMs = this.#parts.clock.nowMs();
    const due = all.filter((address) => (this.#dueMs.get(address) ?? nowMs) <= nowMs);
    await Promise.all(due.map((address) => this.#identify(address, signal)));
  }

  #seeds(): readonly string[] {
    const { seeds = [], advertised } = this.#parts.documents().federation ?? {};
    // All archives of a federation may have the same list, in which the seed finds itself.
    return [...this.#parts.seeds, ...seeds].filter((address) => address !== advertised);
  }

  #isReported(address: string): boolean {
    return this.#parts.documents().federation?.addresses?.includes(address) === true;
  }

  #all(): readonly string[] {
    return [...new Set([...this.#seeds(), ...(this.#parts.documents().federation?.addresses ?? [])])];
  }

  #drop(address: string): void {
    this.#dueMs.delete(address);
    this.#results.delete(address);
    this.#changed();
  }

  async #identify(address: string, stop: AbortSignal): Promise<void> {
    const { links, clock, failureOf } = this.#parts;
    const signal = clock.within(GOSSIP_LIMITS.connectTimeoutMs, stop);
    try {
      const { nodeId, admission } = await links.identify(address, true, signal);
      this.#record({ address, claims: nodeId });
      this.#logSeed(address, nodeId, admission);
      const againMs = this.#isReported(address) ? GOSSIP_LIMITS.addressMs : SEED_REFRESH_MS;
      this.#dueMs.set(address, clock.nowMs() + againMs);
    } catch (error) {
      if (stop.aborted) return;
      this.#record({ address, failure: failureOf(error) });
      const retryMs = this.#seeds().includes(address) ? SEED_RETRY_MS : GOSSIP_LIMITS.addressMs;
      this.#dueMs.set(address, clock.nowMs() + retryMs);
    }
  }

  #record(requested: AddressResult): void {
    const before = this.#results.get(requested.address);
    if (JSON.stringify(before) === JSON.stringify(requested)) return;
    this.#results.set(requested.address, requested);
    this.#changed();
    if (requested.failure !== undefined)
      this.#parts.logger.warn(requested, "could not identify the peer at this address");
  }

  /** Logged once for each node that answers at a seed. */
  #logSeed(address: string, nodeId: string, admission: string): void {
    if (this.#loggedSeeds.has(nodeId) || !this.#seeds().includes(address)) return;
    this.#loggedSeeds.add(nodeId);
    const { mayDial, logger } = this.#parts;
    if (mayDial(nodeId)) logger.info({ address, nodeId, admission }, "connected to a seed");
    else {
      const command = `archive-node peer approve ${nodeId}`;
      logger.warn({ address, nodeId, command }, "a seed is awaiting approval: verify its node id with its owner");
    }
  }
}
