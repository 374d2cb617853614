/**
 * Fetches peers' summaries of their contents. This runs in the background, never within a query, and only while queries
 * arrive. A summary is valid only briefly, because the peer may have archived more since.
 */
import type { FederatedRequest } from "../../archive/archive.ts";
import { type Clock, Deadline } from "../../platform/lifecycle/deadline.ts";
import { INVENTORY } from "../../protocol/inventory.ts";
import { PROFILE, type Profile, readProfile } from "../../protocol/profile.ts";
import { ANALYZER } from "../../search/text/analyzer.ts";
import { type KnownPeer, maySearch, type PeerCalls, type PeerDirectory } from "../peers/peer-calls.ts";
import { noLongerNeeded } from "./peer-client.ts";
import { OVERLOAD_STATUSES } from "./peer-health.ts";

type Audience = FederatedRequest["audience"];

/** Interval between refreshes of all peers. */
const REFRESH_MS = 30_000;
/** A summary expires if it is not confirmed for this long. */
const TTL_MS = 75_000;
/** Summaries are kept up to date for this long after the last query. */
const ACTIVE_MS = 900_000;
/** Retry delay for a peer that has no summary, or whose summary proved wrong. */
const UNAVAILABLE_RETRY_MS = 3_600_000;
const CALL_MS = 10_000;
const CONCURRENT_FETCHES = 8;
/** At most this many summaries are held, each of up to 170 kB. */
const MAX_PROFILES = 400;

export interface PeerProfilesDeps {
  readonly calls: Pick<PeerCalls, "json">;
  readonly directory: PeerDirectory;
  readonly clock: Clock;
  /** Called with each new summary. */
  readonly onProfile: (audience: Audience, nodeId: string, profile: Profile) => void;
}

interface CachedProfile {
  readonly profile: Profile;
  readonly etag: string | undefined;
  readonly atMs: number;
}

export class PeerProfiles {
  readonly #deps: PeerProfilesDeps;
  readonly #profiles = new Map<string, CachedProfile>();
  /** Until when peers count as having no summary. */
  readonly #unavailableUntilMs = new Map<string, number>();
  /** The peers that announced an inventory, by the key of their summary. They keep it if that summary proves wrong. */
  readonly #withInventory = new Map<string, string>();
  readonly #activeUntilMs = new Map<Audience, number>();
  readonly #closed = new AbortController();
  /** Peers that were known at the last full refresh. */
  #refreshed: ReadonlySet<string> = new Set();
  #isFetching = false;
  #cancelNext: (() => unknown) | undefined;

  constructor(deps: PeerProfilesDeps) {
    this.#deps = deps;
  }

  /** What a peer shows to this audience; `undefined` when that is not known now. */
  of(audience: Audience, nodeId: string): Profile | undefined {
    const cached = this.#profiles.get(keyOf(audience, nodeId));
    return cached === undefined || this.#nowMs - cached.atMs > TTL_MS ? undefined : cached.profile;
  }

  /** Whether a peer announced its inventory with its summary. */
  readonly hasInventory = (audience: Audience, nodeId: string): boolean =>
    this.#withInventory.has(keyOf(audience, nodeId));

  /** Call for each query: starts fetching summaries for this audience, immediately for new peers. */
  want(audience: Audience): void {
    this.#activeUntilMs.set(audience, this.#nowMs + ACTIVE_MS);
    if (this.#isFetching) return;
    if (this.#cancelNext === undefined) void this.#refreshAll();
    else void this.#fetchFrom(this.#due().filter(({ nodeId }) => !this.#refreshed.has(nodeId)));
  }

  /** A peer returned a hit that its summary had ruled out. */
  disproved(nodeId: string): void {
    this.#unavailableUntilMs.set(nodeId, this.#nowMs + UNAVAILABLE_RETRY_MS);
    for (const audience of this.#activeUntilMs.keys()) this.#profiles.delete(keyOf(audience, nodeId));
  }

  close(): void {
    this.#cancelNext?.();
    this.#closed.abort(noLongerNeeded());
  }

  get #nowMs(): number {
    return this.#deps.clock.monotonicMs();
  }

  get #audiences(): readonly Audience[] {
    return [...this.#activeUntilMs].filter(([, untilMs]) => untilMs > this.#nowMs).map(([audience]) => audience);
  }

  async #refreshAll(): Promise<void> {
    this.#refreshed = new Set();
    this.#dropExpired();
    await this.#fetchFrom(this.#due());
    if (this.#closed.signal.aborted) return;
    this.#cancelNext = this.#deps.clock.after(REFRESH_MS, () => {
      this.#cancelNext = undefined;
      if (this.#audiences.length > 0) void this.#refreshAll();
    });
  }

  async #fetchFrom(peers: readonly KnownPeer[]): Promise<void> {
    if (peers.length === 0) return;
    this.#isFetching = true;
    this.#refreshed = new Set([...this.#refreshed, ...peers.map(({ nodeId }) => nodeId)]);
    const audiences = this.#audiences;
    const chosen = peers.slice(0, Math.floor(MAX_PROFILES / Math.max(1, audiences.length)));
    const waiting = chosen.flatMap(({ nodeId }) => audiences.map((audience) => ({ audience, nodeId })));
    const worker = async (): Promise<void> => {
      for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
        await this.#fetch(next.audience, next.nodeId);
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_FETCHES }, worker));
    this.#isFetching = false;
  }

  #due(): readonly KnownPeer[] {
    const known = this.#deps.directory.known();
    return known.filter((peer) => maySearch(peer) && peer.isConnected && !this.#isUnavailable(peer.nodeId));
  }

  #isUnavailable(nodeId: string): boolean {
    return (this.#unavailableUntilMs.get(nodeId) ?? 0) > this.#nowMs;
  }

  /** Never throws: a peer without a summary gets every query. */
  async #fetch(audience: Audience, nodeId: string): Promise<void> {
    const { calls, clock, onProfile } = this.#deps;
    const key = keyOf(audience, nodeId);
    const known = this.#profiles.get(key);
    const headers = known?.etag === undefined ? {} : { "if-none-match": known.etag };
    using deadline = new Deadline(clock, CALL_MS, this.#closed.signal, noLongerNeeded);
    const path = `${PROFILE.path}?audience=${audience}`;
    const call = { method: "GET", path, headers } as const;
    const response = await calls
      .json(nodeId, call, { maxBytes: PROFILE.bytes, signal: deadline.signal })
      .catch(() => undefined);
    // The last summary of an overloaded peer stays valid until it expires; without it the peer would get even more
    // queries. A summary requested before the peer was proved wrong is discarded.
    if (response === undefined || OVERLOAD_STATUSES.has(response.status) || this.#isUnavailable(nodeId)) return;
    if (response.headers[INVENTORY.header] === undefined) this.#withInventory.delete(key);
    else this.#withInventory.set(key, nodeId);
    if (response.status === 304 && known !== undefined) {
      this.#profiles.set(key, { ...known, atMs: this.#nowMs });
      return;
    }
    const profile = response.status === 200 ? readProfile(response.body, ANALYZER) : undefined;
    if (profile === undefined) {
      this.#profiles.delete(key);
      if (isUnsupported(response.status)) this.#unavailableUntilMs.set(nodeId, this.#nowMs + UNAVAILABLE_RETRY_MS);
      return;
    }
    this.#profiles.set(key, { profile, etag: response.headers["etag"], atMs: this.#nowMs });
    onProfile(audience, nodeId, profile);
  }

  #dropExpired(): void {
    for (const [key, { atMs }] of this.#profiles) if (this.#nowMs - atMs > TTL_MS) this.#profiles.delete(key);
    for (const [key, nodeId] of this.#withInventory) {
      if (!this.#profiles.has(key) && !this.#unavailableUntilMs.has(nodeId)) this.#withInventory.delete(key);
    }
    for (const [nodeId, untilMs] of this.#unavailableUntilMs) {
      if (untilMs <= this.#nowMs) this.#unavailableUntilMs.delete(nodeId);
    }
  }
}

/** HTTP statuses of peers that do not support summaries, and of those that send something else. */
function isUnsupported(status: number): boolean {
  return status === 200 || status === 404 || status === 501;
}

function keyOf(audience: Audience, nodeId: string): string {
  return `${audience}\n${nodeId}`;
}
