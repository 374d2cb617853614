/**
 * Fetches peers' summaries of their contents. This runs in the background, never within a query, and only while queries
 * arrive. A summary is valid only briefly, because the peer may have archived more since.
 */
import type { FederatedRequest } from "../../archive/archive.ts";
import { type Clock, Deadline } from "../../platform/lifecycle/deadline.ts";
import { PROFILE, type Profile, readProfile } from "../../protocol/profile.ts";
import { ANALYZER } from "../../search/text/analyzer.ts";
import { type KnownPeer, maySearch, type PeerCalls, type PeerDirectory } from "../peers/peer-calls.ts";
import { noLongerNeeded } from "./peer-client.ts";
import { OVERLOAD_STATUSES } from "./peer-health.ts";

type Audience = FederatedRequest["audience"];

/** Interval between refreshes of all peers. */
const EVERY_MS = 30_000;
/** A summary expires if it is not confirmed for this long. */
const HOLDS_MS = 75_000;
/** Summaries are kept up to date for this long after the last query. */
const WANTED_MS = 900_000;
/** Retry delay for a peer that has no summary, or whose summary proved wrong. */
const WITHOUT_MS = 3_600_000;
const CALL_MS = 10_000;
const AT_ONCE = 8;
/** At most this many summaries are held, each of up to 170 kB. */
const MOST_PROFILES = 400;

export interface PeerProfilesDeps {
  readonly calls: Pick<PeerCalls, "json">;
  readonly directory: PeerDirectory;
  readonly clock: Clock;
  /** Called with each new summary. */
  readonly onProfile: (audience: Audience, nodeId: string, profile: Profile) => void;
}

interface Learnt {
  readonly profile: Profile;
  readonly etag: string | undefined;
  readonly atMs: number;
}

export class PeerProfiles {
  readonly #deps: PeerProfilesDeps;
  readonly #learnt = new Map<string, Learnt>();
  /** Until when peers count as having no summary. */
  readonly #withoutUntilMs = new Map<string, number>();
  readonly #wantedUntilMs = new Map<Audience, number>();
  readonly #closed = new AbortController();
  /** Peers that were known at the last full refresh. */
  #met: ReadonlySet<string> = new Set();
  #isLearning = false;
  #cancelNext: (() => unknown) | undefined;

  constructor(deps: PeerProfilesDeps) {
    this.#deps = deps;
  }

  /** What a peer shows to this audience; `undefined` when that is not known now. */
  of(audience: Audience, nodeId: string): Profile | undefined {
    const learnt = this.#learnt.get(keyOf(audience, nodeId));
    return learnt === undefined || this.#nowMs - learnt.atMs > HOLDS_MS ? undefined : learnt.profile;
  }

  /** Call for each query: starts fetching summaries for this audience, immediately for new peers. */
  want(audience: Audience): void {
    this.#wantedUntilMs.set(audience, this.#nowMs + WANTED_MS);
    if (this.#isLearning) return;
    if (this.#cancelNext === undefined) void this.#learnAll();
    else void this.#learnFrom(this.#due().filter(({ nodeId }) => !this.#met.has(nodeId)));
  }

  /** A peer returned a hit that its summary had ruled out. */
  disproved(nodeId: string): void {
    this.#withoutUntilMs.set(nodeId, this.#nowMs + WITHOUT_MS);
    for (const audience of this.#wantedUntilMs.keys()) this.#learnt.delete(keyOf(audience, nodeId));
  }

  close(): void {
    this.#cancelNext?.();
    this.#closed.abort(noLongerNeeded());
  }

  get #nowMs(): number {
    return this.#deps.clock.monotonicMs();
  }

  get #audiences(): readonly Audience[] {
    return [...this.#wantedUntilMs].filter(([, untilMs]) => untilMs > this.#nowMs).map(([audience]) => audience);
  }

  async #learnAll(): Promise<void> {
    this.#met = new Set();
    this.#dropOld();
    await this.#learnFrom(this.#due());
    if (this.#closed.signal.aborted) return;
    this.#cancelNext = this.#deps.clock.after(EVERY_MS, () => {
      this.#cancelNext = undefined;
      if (this.#audiences.length > 0) void this.#learnAll();
    });
  }

  async #learnFrom(peers: readonly KnownPeer[]): Promise<void> {
    if (peers.length === 0) return;
    this.#isLearning = true;
    this.#met = new Set([...this.#met, ...peers.map(({ nodeId }) => nodeId)]);
    const audiences = this.#audiences;
    const chosen = peers.slice(0, Math.floor(MOST_PROFILES / Math.max(1, audiences.length)));
    const waiting = chosen.flatMap(({ nodeId }) => audiences.map((audience) => ({ audience, nodeId })));
    const some = async (): Promise<void> => {
      for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
        await this.#learn(next.audience, next.nodeId);
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, some));
    this.#isLearning = false;
  }

  #due(): readonly KnownPeer[] {
    const known = this.#deps.directory.known();
    return known.filter((peer) => maySearch(peer) && peer.isConnected && !this.#isLeftAlone(peer.nodeId));
  }

  #isLeftAlone(nodeId: string): boolean {
    return (this.#withoutUntilMs.get(nodeId) ?? 0) > this.#nowMs;
  }

  /** Never throws: a peer without a summary gets every query. */
  async #learn(audience: Audience, nodeId: string): Promise<void> {
    const { calls, clock, onProfile } = this.#deps;
    const key = keyOf(audience, nodeId);
    const known = this.#learnt.get(key);
    const headers = known?.etag === undefined ? {} : { "if-none-match": known.etag };
    using deadline = new Deadline(clock, CALL_MS, this.#closed.signal, noLongerNeeded);
    const path = `${PROFILE.path}?audience=${audience}`;
    const call = { method: "GET", path, headers } as const;
    const answer = await calls
      .json(nodeId, call, { maxBytes: PROFILE.bytes, signal: deadline.signal })
      .catch(() => undefined);
    // The last summary of an overloaded peer stays valid until it expires; without it the peer would get even more
    // queries. A summary requested before the peer was proved wrong is discarded.
    if (answer === undefined || OVERLOAD_STATUSES.has(answer.status) || this.#isLeftAlone(nodeId)) return;
    if (answer.status === 304 && known !== undefined) {
      this.#learnt.set(key, { ...known, atMs: this.#nowMs });
      return;
    }
    const profile = answer.status === 200 ? readProfile(answer.body, ANALYZER) : undefined;
    if (profile === undefined) {
      this.#learnt.delete(key);
      if (isWithout(answer.status)) this.#withoutUntilMs.set(nodeId, this.#nowMs + WITHOUT_MS);
      return;
    }
    this.#learnt.set(key, { profile, etag: answer.headers["etag"], atMs: this.#nowMs });
    onProfile(audience, nodeId, profile);
  }

  #dropOld(): void {
    for (const [key, { atMs }] of this.#learnt) if (this.#nowMs - atMs > HOLDS_MS) this.#learnt.delete(key);
    for (const [nodeId, untilMs] of this.#withoutUntilMs) {
      if (untilMs <= this.#nowMs) this.#withoutUntilMs.delete(nodeId);
    }
  }
}

/** HTTP statuses of peers that do not support summaries, and of those that send something else. */
function isWithout(status: number): boolean {
  return status === 200 || status === 404 || status === 501;
}

function keyOf(audience: Audience, nodeId: string): string {
  return `${audience}\n${nodeId}`;
}
