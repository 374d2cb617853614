/**
 * Shares crawls with trusted peers that have the same ones: exchanges progress with them and decides which sites this
 * node takes. No peer can make it crawl anything outside its own configuration.
 */
import Value from "typebox/value";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { KnownPeer, PeerCalls, PeerDirectory } from "../../../federation/peers/peer-calls.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { cronOf, nextRunMs, scheduleProblem } from "../../../platform/scheduling/schedule.ts";
import { campaignOf, SHARED_CRAWL, type SharedCrawl, SharedCrawlSchema } from "../../../protocol/shared-crawl.ts";
import { seedListOf } from "../frontier/seed-list.ts";
import type { CrawlProgress } from "../run/crawl-calls.ts";
import { siteOf } from "../scope/scope.ts";
import { type Partner, shareOf } from "./site-shares.ts";

export interface SharedCrawlsParts {
  /** All crawls. It returns the same array until they change. */
  readonly crawls: () => readonly CrawlConfig[];
  readonly nodeId: () => string;
  readonly calls: Pick<PeerCalls, "json">;
  readonly directory: PeerDirectory;
  readonly monotonicMs: () => number;
}

/** How long nodes wait for each other at the beginning: their clocks differ, and not all start at once. */
const START_GRACE_MS = 120_000;
/** A node that does not respond for this long loses its sites. Those that it had finished may be gone with it. */
const LEASE_MS = 600_000;
/** Poll interval, and the interval while waiting for other nodes at the start and at the end. */
const POLL_MS = { usual: 30_000, first: 2_000 };

interface PeerProgress {
  readonly progress: SharedCrawl;
  readonly atMs: number;
}

/** Sites of this run that are in a peer's archive. */
interface HeldSites {
  readonly sites: readonly string[];
  /** When the peer last responded. */
  readonly atMs: number;
}

interface Shared {
  readonly config: CrawlConfig;
  readonly campaign: string;
  readonly sites: readonly string[];
  own: SharedCrawl;
  /** Counts the runs of this node, which a user can repeat within one round of the campaign. */
  localRound?: number | undefined;
  /** When this node found out that the run has begun. */
  begunMs: number;
  polledMs: number;
  /** By node id; `undefined` for a peer that does not take part. */
  readonly peerProgress: Map<string, PeerProgress | undefined>;
  /**
   * When each peer last polled this node, by node id. Such peers take part, and may start before this node has polled
   * them.
   */
  readonly polledByMs: Map<string, number>;
  /** By node id. */
  readonly held: Map<string, HeldSites>;
  /** At one poll of this run, every site was in the archive of this node or of a peer that responded. */
  isConfirmed: boolean;
}

const NOT_STARTED: SharedCrawl = { round: "", done: [], open: [], takes_more: true };

export class SharedCrawls {
  readonly #parts: SharedCrawlsParts;
  #crawls: readonly CrawlConfig[] = [];
  #known: readonly Shared[] = [];

  constructor(parts: SharedCrawlsParts) {
    this.#parts = parts;
  }

  /** A crawl keeps its state for as long as its campaign stays the same. */
  get #shared(): readonly Shared[] {
    const crawls = this.#parts.crawls();
    if (crawls === this.#crawls) return this.#known;
    this.#crawls = crawls;
    this.#known = crawls
      .filter(({ share }) => share === "Federation")
      .map((config) => {
        const campaign = campaignOf(config);
        const known = this.#known.find((one) => one.config.name === config.name && one.campaign === campaign);
        return known ?? newShared(config, campaign);
      });
    return this.#known;
  }

  /**
   * This node's progress, for peers with the same crawl.
   *
   * @param peer - node id of the requesting peer
   * @returns `undefined` when this node does not have it
   */
  progress(campaign: string, peer: string | undefined): SharedCrawl | undefined {
    const shared = this.#shared.find((one) => one.campaign === campaign);
    if (peer !== undefined) shared?.polledByMs.set(peer, this.#parts.monotonicMs());
    return shared?.own;
  }

  /** Applies the crawl thread's progress report. Peers rely on it, so its files must be in the archive. */
  applyProgress(crawls: readonly CrawlProgress[]): void {
    for (const shared of this.#shared) {
      const progress = crawls.find(({ name }) => name === shared.config.name);
      const own = progress === undefined ? NOT_STARTED : ownOf(shared.config, progress);
      if (own.round !== shared.own.round || progress?.round !== shared.localRound) {
        shared.localRound = progress?.round;
        shared.begunMs = this.#parts.monotonicMs();
        shared.polledMs = Number.NEGATIVE_INFINITY;
        shared.peerProgress.clear();
        shared.held.clear();
        shared.isConfirmed = false;
      }
      shared.own = own;
    }
  }

  /** A shared crawl has not ended until every site is in a running archive, even if this node has finished its own part. */
  overall(progress: CrawlProgress): CrawlProgress {
    const shared = this.#shared.find(({ config }) => config.name === progress.name);
    if (shared === undefined || !isOpen(shared)) return progress;
    const sitesLeft = countLeft(shared);
    const { endedMs: _ended, ...open } = progress;
    const state = progress.state === "running" ? "running" : "elsewhere";
    return { ...open, state, ...(sitesLeft === 0 ? {} : { sitesLeft }) };
  }

  /**
   * Polls the peers unless they were polled recently. Those that do not respond are retried later. @throws the signal's
   * reason
   */
  async pollPeers(signal: AbortSignal): Promise<void> {
    const nowMs = this.#parts.monotonicMs();
    const due = this.#shared.filter((one) => isOpen(one) && nowMs - one.polledMs >= this.#intervalMs(one));
    const peers = this.#peers().filter(isAvailable);
    await Promise.all(
      due.flatMap((one) => {
        one.polledMs = nowMs;
        return peers.map(({ nodeId }) => this.#pollPeer(one, nodeId, signal));
      }),
    );
    signal.throwIfAborted();
    for (const one of due) one.isConfirmed = countLeft(one) === 0;
  }

  /** Sites to start now, by crawl name. */
  shares(): ReadonlyMap<string, readonly string[]> {
    return new Map(
      this.#shared.flatMap((one) => {
        const take = this.#shareOf(one);
        return take.length === 0 || this.#isEarly(one) ? [] : [[one.config.name, take]];
      }),
    );
  }

  /** Delay until the next poll, milliseconds; `undefined` if no work remains that this node might have to take. */
  get pauseMs(): number | undefined {
    const open = this.#shared.filter(isOpen);
    return open.length === 0 ? undefined : Math.min(...open.map((one) => this.#intervalMs(one)));
  }

  #intervalMs(shared: Shared): number {
    return this.#isEarly(shared) || countLeft(shared) === 0 ? POLL_MS.first : POLL_MS.usual;
  }

  /** A peer that may take part has not responded yet and may be about to start. */
  #isEarly({ begunMs, peerProgress }: Shared): boolean {
    const isNew = this.#parts.monotonicMs() - begunMs < START_GRACE_MS;
    return isNew && this.#peers().some((peer) => isAvailable(peer) && !peerProgress.has(peer.nodeId));
  }

  #peers(): readonly KnownPeer[] {
    return this.#parts.directory.known().filter(mayCrawl);
  }

  #shareOf(shared: Shared): readonly string[] {
    if (!isOpen(shared)) return [];
    const { own, sites } = shared;
    const doneElsewhere = heldSince(shared, this.#parts.monotonicMs() - LEASE_MS);
    const partners = this.#peers().flatMap(({ nodeId }) => this.#partner(shared, nodeId));
    return shareOf({ self: this.#parts.nodeId(), sites, own, partners, doneElsewhere });
  }

  /** @returns nothing if the peer does not take part, or no longer does */
  #partner({ own, peerProgress, polledByMs, begunMs }: Shared, nodeId: string): readonly Partner[] {
    const nowMs = this.#parts.monotonicMs();
    const last = peerProgress.get(nodeId);
    const polledMs = polledByMs.get(nodeId) ?? Number.NEGATIVE_INFINITY;
    if (last?.progress.round === own.round && nowMs - last.atMs <= LEASE_MS) return [{ nodeId, ...last.progress }];
    // Its run is about to start, as this node's just did, or this node has not polled it yet.
    const isJoining = last === undefined ? nowMs - polledMs <= LEASE_MS : nowMs - begunMs < START_GRACE_MS;
    return isJoining ? [{ nodeId, open: [], takes_more: true }] : [];
  }

  async #pollPeer(shared: Shared, nodeId: string, signal: AbortSignal): Promise<void> {
    const { calls, monotonicMs } = this.#parts;
    const call = { method: "GET", path: `${SHARED_CRAWL.path}/${shared.campaign}` } as const;
    const waiting = anySignal([signal, AbortSignal.timeout(SHARED_CRAWL.responseMs)]);
    const response = await calls
      .json(nodeId, call, { maxBytes: SHARED_CRAWL.responseBytes, signal: waiting })
      .catch(() => undefined);
    if (response === undefined) return;
    const { status, body } = response;
    const progress = status === 200 && Value.Check(SharedCrawlSchema, body) ? body : undefined;
    if (progress === undefined && (status < 400 || status >= 500)) return;
    const atMs = monotonicMs();
    shared.peerProgress.set(nodeId, progress && { progress, atMs });
    // It has just started, perhaps with an empty volume.
    if (progress?.round === "") return;
    // A peer that has left the crawl or begun its next run still has its files.
    const sites = progress?.round === shared.own.round ? storedSites(progress) : shared.held.get(nodeId)?.sites;
    if (sites !== undefined) shared.held.set(nodeId, { sites, atMs });
  }
}

function newShared(config: CrawlConfig, campaign: string): Shared {
  return {
    config,
    campaign,
    own: NOT_STARTED,
    peerProgress: new Map(),
    polledByMs: new Map(),
    held: new Map(),
    isConfirmed: false,
    sites: [...new Set(seedListOf(config).urls.map(siteOf))],
    begunMs: 0,
    polledMs: Number.NEGATIVE_INFINITY,
  };
}

function storedSites(progress: SharedCrawl): readonly string[] {
  const failed = new Set(progress.failed);
  return progress.done.filter((site) => !failed.has(site));
}

/** Sites in the archives of the peers that have responded since then. */
function heldSince({ held }: Shared, sinceMs: number): ReadonlySet<string> {
  return new Set([...held.values()].flatMap(({ sites, atMs }) => (atMs >= sinceMs ? sites : [])));
}

/** Sites that neither this node has done, nor a peer that responded to the last poll. */
function countLeft(shared: Shared): number {
  const done = new Set([...heldSince(shared, shared.polledMs), ...shared.own.done]);
  return shared.sites.filter((site) => !done.has(site)).length;
}

/** Whether this node may still have to take a site. */
function isOpen({ own, sites, isConfirmed }: Shared): boolean {
  return own.round !== "" && own.takes_more && !isConfirmed && own.done.length < sites.length;
}

/** Capabilities are ignored: the record of a peer that has just got its first crawl arrives later than its run begins. */
function mayCrawl({ isTrusted, roles }: KnownPeer): boolean {
  return isTrusted && roles?.includes("crawl") !== false;
}

/** A briefly unavailable peer keeps the sites that it started, but its response is not awaited. */
const isAvailable = ({ state }: KnownPeer): boolean => state !== "dead";

function ownOf(crawl: CrawlConfig, { state, begunMs, sites }: CrawlProgress): SharedCrawl {
  if (sites === undefined || state === "waiting") return NOT_STARTED;
  const isPlanned = crawl.schedule !== undefined && scheduleProblem(crawl) === undefined;
  return { round: isPlanned ? String(nextRunMs(cronOf(crawl), begunMs) ?? "last") : "once", ...sites };
}
