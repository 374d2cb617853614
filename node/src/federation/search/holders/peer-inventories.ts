/**
 * Fetches the inventories of trusted peers and compares them with this archive's. Queries start this in the background
 * and never wait for it. A peer without an inventory gets every query.
 */
import type { FederatedRequest, LeafSearchService } from "../../../archive/archive.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { type Clock, Deadline } from "../../../platform/lifecycle/deadline.ts";
import { type CollectionInventory, INVENTORY, InventorySchema, withinPartLimit } from "../../../protocol/inventory.ts";
import { type KnownPeer, maySearch, type PeerCalls, type PeerDirectory } from "../../peers/peer-calls.ts";
import { noLongerNeeded } from "../peer-client.ts";
import { type Share, sharesOf } from "./shares.ts";

type Audience = FederatedRequest["audience"];
type Inventories = ReadonlyMap<string, readonly CollectionInventory[]>;

const REFRESH_MS = 15_000;
/** From the start of the refresh that confirmed them. */
const TTL_MS = 75_000;
const CALL_MS = 5_000;
const CONCURRENT_FETCHES = 8;
/** Parts of all peers that are held for one audience. Near this limit, each further collection is held as one part. */
const MAX_PARTS = 100_000;
/** Of these, how many are kept free for each peer that is still to be fetched. */
const RESERVED_PARTS = 64;
/** How long the inventory of a peer is ignored after others lacked its matches. */
const DISPROVED_MS = 600_000;

const isInventory = lazyValidator(InventorySchema);

export interface PeerInventoriesDeps {
  readonly calls: Pick<PeerCalls, "json">;
  readonly directory: PeerDirectory;
  readonly leaf: Pick<LeafSearchService, "inventory">;
  /** Whether a peer has announced the call. */
  readonly hasInventory: (audience: Audience, nodeId: string) => boolean;
  readonly self: () => string;
  readonly clock: Clock;
}

interface Fetched {
  readonly collections: readonly CollectionInventory[];
  readonly etag: string | undefined;
}

interface Comparison {
  readonly atMs: number;
  readonly fetched: ReadonlyMap<string, Fetched>;
  /** Including this archive's. */
  readonly inventories: Inventories;
  readonly shares: readonly Share[];
}

export class PeerInventories {
  readonly #deps: PeerInventoriesDeps;
  readonly #comparisons = new Map<Audience, Comparison>();
  readonly #dueMs = new Map<Audience, number>();
  /** When each collection of this archive was last searched. */
  readonly #wanted = { public: new Map<string, number>(), member: new Map<string, number>() };
  readonly #ignoredUntilMs = new Map<string, number>();
  readonly #closed = new AbortController();

  constructor(deps: PeerInventoriesDeps) {
    this.#deps = deps;
  }

  /** Call for each query. @returns the shares of this archive and its peers, as far as they are known now */
  sharesFor({ audience, collections }: Pick<FederatedRequest, "audience" | "collections">): readonly Share[] {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const name of collections) this.#wanted[audience].set(name, nowMs);
    if (nowMs >= (this.#dueMs.get(audience) ?? 0)) void this.#refresh(audience);
    const comparison = this.#comparisons.get(audience);
    if (comparison === undefined || nowMs - comparison.atMs > TTL_MS) return [];
    return comparison.shares.filter(({ nodeId }) => (this.#ignoredUntilMs.get(nodeId) ?? 0) <= nowMs);
  }

  /** A peer had matches that those who answered for it lacked. */
  disproved(nodeId: string): void {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const [other, untilMs] of this.#ignoredUntilMs) if (untilMs <= nowMs) this.#ignoredUntilMs.delete(other);
    this.#ignoredUntilMs.set(nodeId, nowMs + DISPROVED_MS);
  }

  close(): void {
    this.#closed.abort(noLongerNeeded());
  }

  async #refresh(audience: Audience): Promise<void> {
    const { directory, leaf, self, hasInventory, clock } = this.#deps;
    const peers = directory
      .known()
      .filter((peer) => peer.isTrusted && peer.isConnected && maySearch(peer) && hasInventory(audience, peer.nodeId));
    if (peers.length === 0) return;
    const atMs = clock.monotonicMs();
    const before = this.#comparisons.get(audience);
    this.#dueMs.set(audience, Number.POSITIVE_INFINITY);
    const fetched = await this.#fetchAll(audience, peers, before?.fetched);
    const wanted = this.#wanted[audience];
    for (const [name, searchedMs] of wanted) if (atMs - searchedMs > TTL_MS) wanted.delete(name);
    const names = [...wanted.keys()].sort();
    const own = await leaf.inventory(names, this.#closed.signal).catch(() => []);
    const ofPeers = Array.from(fetched, ([nodeId, { collections }]) => [nodeId, collections] as const);
    const inventories = new Map([...ofPeers, [self(), own]]);
    const shares = before && isSame(before.inventories, inventories) ? before.shares : sharesOf(inventories);
    this.#comparisons.set(audience, { atMs, fetched, inventories, shares });
    this.#dueMs.set(audience, clock.monotonicMs() + REFRESH_MS);
  }

  async #fetchAll(audience: Audience, peers: readonly KnownPeer[], known: Comparison["fetched"] | undefined) {
    const fetched = new Map<string, Fetched>();
    const waiting = peers.map(({ nodeId }) => nodeId);
    let partsLeft = MAX_PARTS;
    const worker = async (): Promise<void> => {
      for (let nodeId = waiting.pop(); nodeId !== undefined; nodeId = waiting.pop()) {
        const one = await this.#fetch(audience, nodeId, known?.get(nodeId));
        if (one === undefined) continue;
        const spare = partsLeft - waiting.length * RESERVED_PARTS;
        const collections = withinPartLimit(one.collections, Math.min(INVENTORY.parts, spare));
        const parts = collections.reduce((sum, each) => sum + Math.max(1, each.parts?.length ?? 0), 0);
        if (parts > partsLeft) continue;
        partsLeft -= parts;
        fetched.set(nodeId, { ...one, collections });
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_FETCHES }, worker));
    return fetched;
  }

  /** Never throws. */
  async #fetch(audience: Audience, nodeId: string, known: Fetched | undefined): Promise<Fetched | undefined> {
    const { calls, clock } = this.#deps;
    using deadline = new Deadline(clock, CALL_MS, this.#closed.signal, noLongerNeeded);
    const headers = known?.etag === undefined ? {} : { "if-none-match": known.etag };
    const call = { method: "GET", path: `${INVENTORY.path}?audience=${audience}`, headers } as const;
    const response = await calls
      .json(nodeId, call, { maxBytes: INVENTORY.bytes, signal: deadline.signal })
      .catch(() => undefined);
    if (response?.status === 304) return known;
    if (response?.status !== 200 || !isInventory(response.body)) return undefined;
    return { collections: response.body.collections, etag: response.headers["etag"] };
  }
}

/** An inventory that has not changed is still the same object. */
function isSame(before: Inventories, now: Inventories): boolean {
  const isUnchanged = ([nodeId, collections]: readonly [string, readonly CollectionInventory[]]): boolean => {
    const known = before.get(nodeId);
    return known?.length === collections.length && collections.every((one, at) => one === known[at]);
  };
  return before.size === now.size && [...now].every(isUnchanged);
}
