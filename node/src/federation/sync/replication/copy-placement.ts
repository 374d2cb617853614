/** Collects the known copies of files and the candidate nodes, as input for the placement of replication policies. */

import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { PlacedFilesOf } from "../policies/dry-runs.ts";
import type { ReportedTarget } from "../report.ts";
import type { DueItem } from "../wanted/calls.ts";
import type { WantedStore } from "../wanted/store.ts";
import type { CopyEvidence } from "./copy-evidence.ts";
import type { PlaceFiles } from "./placed-files.ts";
import { COPY, type CopyCounts, type FileSites, type OtherSite, type Placement, placementOf } from "./placement.ts";
import { Presences } from "./presences.ts";
import type { Site } from "./rendezvous.ts";
import { type Custody, placeRestricted } from "./restricted-files.ts";

/** What nodes advertise about themselves, and what this node has observed. */
export interface CopySites {
  /** This node, as its peers see it. */
  readonly own: () => Promise<Site>;
  /** For messages. */
  readonly nameOf?: ((nodeId: string) => string) | undefined;
  readonly of: (nodeId: string) => Site & {
    readonly answers: boolean;
    /** Whether the peer is explicitly trusted. */
    readonly isTrusted: boolean;
  };
}

export interface CopyPlacementParts {
  readonly sites: CopySites;
  /** Audits have shown that a peer keeps its files. */
  readonly isVetted: (nodeId: string) => boolean;
  readonly evidence: () => CopyEvidence;
  readonly custodyOf: (collection: string) => Custody | undefined;
  readonly store: Pick<WantedStore, "call">;
  /** Filters the hashes to the files that this node holds. */
  readonly heldOf: (collection: string, hashes: readonly string[]) => Promise<ReadonlySet<string>>;
  /** The same array until the plan changes. */
  readonly targets: () => readonly ReportedTarget[];
  /** Makes targets check for due files. */
  readonly wake: () => void;
  /** Called when peers appear or disappear, when the policies change, and periodically in case something was missed. */
  readonly changed: () => void;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "error">;
}

/** How long to wait for the peers' lists before placing files with incomplete information. */
const FIRST_LISTS_MS = 60_000;
const SITES = "sites";
/** Only while a policy or mirror counts copies. Gossip raises no event when it declares a peer dead or alive. */
const WATCH_MS = 5_000;
const NOTIFY_MS = 3_600_000;

export class CopyPlacement {
  readonly #parts: CopyPlacementParts;
  readonly #presences: Presences;
  #notifiedMs = Number.NEGATIVE_INFINITY;
  /** The targets at the last check, used to detect policy changes. */
  #seen: readonly ReportedTarget[] | undefined;
  #evidenceRevision = 0;
  #custodyVersions = "";
  #mirrorHolders: ReadonlySet<string> = new Set();
  /** When the current targets were planned. */
  #followed: { readonly targets: readonly ReportedTarget[]; readonly sinceMs: number } | undefined;
  /** The files that were placed on other nodes have not been re-evaluated since a change. */
  #isOutdated = false;
  readonly queue = new ReconcileQueue({
    keys: () => [SITES],
    reconcile: () => this.#watch(),
    onError: (err) =>
      this.#parts.logger.error({ err }, "could not re-evaluate the files placed on other nodes; will retry"),
  });

  constructor(parts: CopyPlacementParts) {
    this.#parts = parts;
    this.#presences = new Presences(parts.monotonicMs);
  }

  readonly place: PlaceFiles = (...files) => this.#decide(...files);

  /** Filters the files to those that this node would copy now. */
  readonly wouldCopy: PlacedFilesOf = async (counts, files, peers) => {
    const self = await this.#parts.sites.own();
    const others = new Map([...peers].map(([collection, ids]) => [collection, this.#sitesOf(ids)]));
    return files.filter(({ collection, hash, peers: holders }) => {
      const places = { hash, self, others: others.get(collection) ?? [], holders: new Set(holders), hasStoodBy: false };
      return placementOf(places, counts).kind === "copy";
    });
  };

  /** Trusted peers with the collection; `undefined` while one of them is temporarily offline. */
  holdersOf(collection: string): readonly string[] | undefined {
    const targets = this.#parts.targets().filter(({ planned }) => planned.collection === collection);
    const having = targets.filter((target) => target.report() !== undefined && !hasLeftMirror(target));
    const sites = this.#sitesOf(having.map(({ planned }) => planned.peer)).filter(({ isTrusted }) => isTrusted);
    if (sites.some(({ presence }) => presence === "away")) return undefined;
    return sites.flatMap(({ nodeId, presence }) => (presence === "here" ? nodeId : []));
  }

  targetsChanged(): void {
    this.queue.add(SITES, WATCH_MS);
  }

  /** Files placed on other nodes are re-evaluated when peers, the reliability of copies or restrictions change. */
  async #watch(): Promise<Requeue> {
    const { sites, targets, store, wake, changed, monotonicMs } = this.#parts;
    const counting = targets().filter(({ planned }) => planned.policy.replication !== undefined);
    const peers = new Set(counting.map(({ planned }) => planned.peer));
    const seen = [...peers].map((nodeId) => ({ nodeId, answers: sites.of(nodeId).answers }));
    const nowMs = monotonicMs();
    const policiesChanged = targets() !== this.#seen;
    const hasLostHolder = this.#hasLostHolder(counting);
    const revision = this.#parts.evidence().revision();
    const hasNewEvidence = seen.length > 0 && revision !== this.#evidenceRevision;
    this.#evidenceRevision = revision;
    const hasNewCustody = this.#hasNewCustody(counting);
    const isChanged = this.#presences.observe(seen) || hasLostHolder || hasNewEvidence || hasNewCustody;
    if (isChanged || (seen.length > 0 && (policiesChanged || nowMs - this.#notifiedMs >= NOTIFY_MS))) {
      this.#notifiedMs = nowMs;
      this.#seen = targets();
      changed();
    }
    this.#isOutdated ||= isChanged;
    if (this.#isOutdated) await store.call("reconsider", undefined).then(wake);
    this.#isOutdated = false;
    return counting.length === 0 ? undefined : WATCH_MS;
  }

  /** Whether a holder of a mirror has left since the last call, or no longer takes its share. */
  #hasLostHolder(targets: readonly ReportedTarget[]): boolean {
    const before = this.#mirrorHolders;
    const holders = targets.filter((target) => target.planned.mirror !== undefined && isHolder(target));
    this.#mirrorHolders = new Set(
      holders.map(({ planned: { peer, collection }, takesNoShare }) => `${peer}/${collection} ${takesNoShare}`),
    );
    return [...before].some((key) => !this.#mirrorHolders.has(key));
  }

  #hasNewCustody(targets: readonly ReportedTarget[]): boolean {
    const before = this.#custodyVersions;
    const mirrors = new Set(targets.flatMap(({ planned }) => (planned.mirror === undefined ? [] : planned.collection)));
    this.#custodyVersions = Array.from(mirrors, (name) => this.#parts.custodyOf(name)?.version).join("");
    return this.#custodyVersions !== before;
  }

  async #decide(
    collection: string,
    items: readonly DueItem[],
    counts: CopyCounts,
  ): Promise<readonly Placement[] | undefined> {
    const { store, sites, targets } = this.#parts;
    const all = targets();
    const own = all.filter(({ planned }) => planned.collection === collection);
    const isUnread = own.some((target) => target.report()?.state === "Pending");
    if (isUnread && this.#followedForMs(all) < FIRST_LISTS_MS) return undefined;
    const others = own
      .filter(isHolder)
      .flatMap(({ planned, takesNoShare = false }) =>
        this.#sitesOf([planned.peer], planned.mirror?.isPlaced).map((site) => ({ ...site, takesNoShare })),
      );
    const self = await sites.own();
    const hashes = items.map(({ hash }) => hash);
    const copies = await store.call("copies", { collection, hashes });
    const freed = new Map(
      (await store.call("freedOf", { collection, hashes })).map((copy) => [copy.hash, copy.holders]),
    );
    const holders = Map.groupBy(copies, ({ hash }) => hash);
    const held = await this.#parts.heldOf(collection, hashes);
    const evidence = await this.#parts.evidence().of(collection, hashes);
    const files = items.map(({ hash, reason, dueMs }): FileSites => {
      // Peers that promised to keep a file count as holders even before their lists are read again.
      const having = new Set([...(holders.get(hash) ?? []).map(({ peer }) => peer), ...(freed.get(hash) ?? [])]);
      // The due time is reset to 0 when another peer gets the file, which restarts the wait.
      const hasStoodBy = reason === "standing-by" && dueMs > 0;
      const unreliable = evidence.get(hash)?.unreliable;
      return { hash, self, others, holders: having, unreliable, hasStoodBy, isFreed: freed.has(hash) };
    });
    const custody = this.#parts.custodyOf(collection);
    const restricted = custody && (await placeRestricted(files, counts, custody));
    return files.map((file) => {
      // It came by another way. The attempt to fetch it counts it as held.
      if (held.has(file.hash)) return COPY;
      return restricted?.get(file.hash) ?? placementOf(file, counts);
    });
  }

  #followedForMs(targets: readonly ReportedTarget[]): number {
    const nowMs = this.#parts.monotonicMs();
    if (this.#followed?.targets !== targets) this.#followed = { targets, sinceMs: nowMs };
    return nowMs - (this.#followed?.sinceMs ?? nowMs);
  }

  /** Filters the peers to those whose copies count. */
  #sitesOf(peers: readonly string[], arePlaced = false): readonly OtherSite[] {
    return peers.flatMap((nodeId) => {
      const { answers: _answers, ...known } = this.#parts.sites.of(nodeId);
      const site = { ...known, isTrusted: known.isTrusted || arePlaced };
      return site.isTrusted || this.#parts.isVetted(nodeId) ? [{ ...site, presence: this.#presences.of(nodeId) }] : [];
    });
  }
}

/** A target has no report if its peer does not have the collection. */
function isHolder(target: ReportedTarget): boolean {
  return target.isKnown && target.report() !== undefined && !hasLeftMirror(target);
}

/** The peer no longer lists its copy, so what it listed earlier does not count. */
function hasLeftMirror(target: ReportedTarget): boolean {
  const { state, reason } = target.report() ?? {};
  return target.planned.mirror !== undefined && state === "Failed" && reason === "refused";
}
