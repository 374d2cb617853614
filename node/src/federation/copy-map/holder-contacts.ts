/**
 * Reads the lists of holders and audits them when that is due. One request covers all collections of a peer, so the keys of
 * this queue are peers. Results add the collections to their own loops.
 */
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { background } from "../../platform/scheduling/background.ts";
import { delayUntil, ReconcileQueue, type Requeue } from "../../platform/scheduling/reconcile-queue.ts";
import type { HolderAudits } from "./holder-audits.ts";
import { type ExchangeParts, HolderExchange, type Holding } from "./holder-exchange.ts";
import type { MappedCollection } from "./mapped-collection.ts";
import type { CopyMapParts } from "./parts.ts";

interface ContactParts extends ExchangeParts, Pick<CopyMapParts, "isInDoubt" | "logger"> {
  readonly mapped: ReadonlyMap<string, MappedCollection>;
  readonly audits: HolderAudits;
  /** Called for a new contact. */
  readonly added: () => void;
}

interface Contact {
  readonly exchange: HolderExchange;
  /** The `PeerFacts` of the last run, as JSON. */
  readonly facts?: string;
}

/** Between two exchanges with a peer, for each peer: at most five requests a second while files keep arriving. */
const PAUSE_MS_PER_PEER = 200;
const EXCHANGES = 16;
/** Gossip raises no event when it declares a peer dead or alive. */
const PRESENCE_MS = { inDoubt: 1_000, otherwise: 30_000 } as const;

export class HolderContacts {
  readonly #parts: ContactParts;
  readonly #contacts = new Map<string, Contact>();
  readonly #exchanging = new Semaphore(EXCHANGES);
  readonly queue = new ReconcileQueue({
    keys: () => [...this.#parts.mapped.values()].flatMap(({ holders }) => [...holders.keys()]),
    reconcile: async (peer) => this.#reconcile(peer),
    onError: (err, peer) => this.#parts.logger.debug({ err, peer }, "could not read the lists of a holder; will retry"),
  });

  constructor(parts: ContactParts) {
    this.#parts = parts;
  }

  /** A peer has called, so it may be called again even if that failed recently. */
  heardFrom(peer: string): void {
    this.#contacts.get(peer)?.exchange.resetBackoff();
    this.queue.add(peer);
  }

  /** Adds the peers whose facts have changed. */
  comparePresence(): Requeue {
    const { peerOf, isInDoubt } = this.#parts;
    for (const [peer, { facts }] of this.#contacts) if (facts !== JSON.stringify(peerOf(peer))) this.queue.add(peer);
    if (this.#contacts.size === 0) return undefined;
    return PRESENCE_MS[[...this.#contacts.keys()].some(isInDoubt) ? "inDoubt" : "otherwise"];
  }

  #reconcile(peer: string): Requeue {
    const { audits, monotonicMs } = this.#parts;
    const { all, allowed, obsolete } = this.#holdingsOf(peer);
    if (all.length === 0) return void this.#contacts.delete(peer);
    const exchange = this.#observe(peer, all);
    const nowMs = monotonicMs();
    if (obsolete.length > 0 || exchange.due(allowed, nowMs).length > 0)
      this.queue.setTask(peer, "lists", { input: exchange.resets, run: () => this.#exchange(peer, exchange) });
    const audited = allowed.find((holding) => audits.dueMs(holding) <= nowMs);
    if (audited !== undefined) this.queue.setTask(peer, "audit", { run: () => audits.run(audited) });
    const timesMs = allowed.flatMap((holding) => [holding.holder.dueMs, audits.dueMs(holding)]);
    return delayUntil(timesMs, nowMs);
  }

  #holdingsOf(peer: string): Record<"all" | "allowed" | "obsolete", readonly Holding[]> {
    const all = [...this.#parts.mapped.values()].flatMap((collection) => {
      const holder = collection.holders.get(peer);
      return holder !== undefined && collection.isReady ? { collection, holder } : [];
    });
    const allowed = all.filter(({ collection, holder }) => collection.mayAsk(holder));
    return { all, allowed, obsolete: all.filter(({ collection, holder }) => collection.isObsolete(holder)) };
  }

  #observe(peer: string, holdings: readonly Holding[]): HolderExchange {
    const contact = this.#contacts.get(peer) ?? { exchange: new HolderExchange(this.#parts, peer) };
    if (contact.facts === undefined) this.#parts.added();
    const known = this.#parts.peerOf(peer);
    const facts = JSON.stringify(known);
    if (!known.answers) for (const { holder } of holdings) holder.fail("unreachable");
    if (facts !== contact.facts) {
      contact.exchange.resetBackoff();
      for (const { collection } of holdings) collection.enqueue();
    }
    this.#contacts.set(peer, { ...contact, facts });
    return contact.exchange;
  }

  async #exchange(peer: string, exchange: HolderExchange): Promise<void> {
    const signal = this.queue.lifetime;
    for (const { collection, holder } of this.#holdingsOf(peer).obsolete) {
      collection.holders.delete(peer);
      collection.enqueue();
      await collection.dropList(holder);
    }
    try {
      using _permit = await this.#exchanging.acquire("", signal);
      await exchange.run(exchange.due(this.#holdingsOf(peer).allowed, this.#parts.monotonicMs()));
    } finally {
      await background.pause(this.#contacts.size * PAUSE_MS_PER_PEER, { signal });
    }
  }
}
