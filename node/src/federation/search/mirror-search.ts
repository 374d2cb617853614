/**
 * Adapts a search that names mirrors. Their holders are asked for their own names of the collection, and their hits
 * pass the mirror's rules. Other peers are not asked for a mirror's name: their collections of that name are unrelated.
 */
import type { FederatedRequest, FederatedResponse } from "../../archive/archive.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { DividedCollection, DividedOf, Holder } from "../../archive/services/divided-collections.ts";
import type { SearchFilters } from "../../protocol/search-messages.ts";
import type { KnownPeer } from "../peers/peer-calls.ts";
import { type Leaf, type LeafHit, withoutRemoved, withUncheckedMatches } from "./leaf-response.ts";
import type { PeerQuery } from "./peer-client.ts";

export class MirrorSearch {
  readonly #mirrors: readonly DividedCollection[];
  /** The named collections that are no mirrors. */
  readonly #others: readonly string[];
  readonly holders: ReadonlySet<string>;

  private constructor(mirrors: readonly DividedCollection[], others: readonly string[]) {
    this.#mirrors = mirrors;
    this.#others = others;
    this.holders = new Set(mirrors.flatMap(({ holders }) => holders.map(({ nodeId }) => nodeId)));
  }

  /**
   * @param unindexed - the mirrors that cannot answer for themselves
   * @param canAnswer - whether a holder is expected to respond, with a complete index
   * @returns `undefined` if the request names no mirror that the user may read
   */
  static of(
    { named = [], collections }: FederatedRequest,
    dividedOf: DividedOf,
    unindexed: readonly string[],
    canAnswer: (holder: Holder) => boolean,
  ): MirrorSearch | undefined {
    const divided = collections.flatMap((name) => (named.includes(name) && dividedOf(name)) || []);
    const mirrors = divided
      .filter(({ kind }) => kind === "mirror")
      .map((one) => (unindexed.includes(one.name) ? { ...one, holders: standInsOf(one, canAnswer) } : one));
    const others = named.filter((name) => !mirrors.some((mirror) => mirror.name === name));
    return mirrors.length === 0 ? undefined : new MirrorSearch(mirrors, others);
  }

  /** The peers to select from. A holder is needed whatever its roles and weight say, and only if it is trusted. */
  candidates(known: readonly KnownPeer[]): readonly KnownPeer[] {
    return known.flatMap((peer) => {
      if (!this.holders.has(peer.nodeId) || !peer.isTrusted) return this.#others.length > 0 ? peer : [];
      const { roles: _roles, ...holder } = peer;
      return { ...holder, weight: Number.MAX_SAFE_INTEGER };
    });
  }

  /** The configured number applies to the other peers. */
  maxPeers(configured: number | undefined): number | undefined {
    return configured === undefined ? undefined : configured + this.holders.size;
  }

  queryFor({ nodeId, isTrusted }: KnownPeer, query: PeerQuery): PeerQuery {
    const held = new Map(
      this.#mirrors.flatMap((mirror) =>
        mirror.holders.filter((one) => isTrusted && one.nodeId === nodeId).map((one) => [one.collection, mirror]),
      ),
    );
    const { message } = query;
    const filters = { ...message.filters, collections: [...new Set([...this.#others, ...held.keys()])] };
    if (held.size === 0) return { ...query, message: { ...message, filters } };
    const mirrors = [...held.values()];
    const isOnlyMirrors = this.#others.length === 0;
    const isForMembers = isOnlyMirrors && mirrors.some(({ audience }) => audience === "member");
    const [only] = isOnlyMirrors && mirrors.length === 1 ? mirrors : [];
    return {
      ...query,
      message: { ...message, ...(isForMembers && { audience: "member" }), filters: within(filters, only) },
      mirrors: { names: [...held.keys()], isOnlyMirrors, shown: (leaf, signal) => shownOf(leaf, held, only, signal) },
    };
  }

  /** Hits of holders are replayed in the mirror. */
  marked<R extends Pick<FederatedResponse, "hits">>(response: R): R {
    const names = new Set(this.#mirrors.map(({ name }) => name));
    return {
      ...response,
      hits: response.hits.map((hit) => (names.has(hit.collection) ? { ...hit, isInMirror: true } : hit)),
    };
  }
}

/** The owner has all files, so others are asked only if it may not answer. A divided mirror asks all its holders anyway. */
function standInsOf(mirror: DividedCollection, canAnswer: (holder: Holder) => boolean): readonly Holder[] {
  const [owner, ...others] = mirror.allHolders ?? [];
  if (mirror.holders.length > 0 || owner === undefined) return mirror.holders;
  return canAnswer(owner) ? [owner] : [owner, ...others.filter(canAnswer)];
}

/** A holder returns the newest matching capture of a page, which must be one that the mirror shows. */
function within(filters: SearchFilters, mirror: DividedCollection | undefined): SearchFilters {
  const { from, to } = mirror?.period ?? {};
  const isLater = from !== undefined && from > (filters.from ?? "").padEnd(14, "0");
  const isEarlier = to !== undefined && to < (filters.to ?? "").padEnd(14, "9");
  return { ...filters, ...(isLater && { from }), ...(isEarlier && { to }) };
}

/**
 * @param held - by the holder's names
 * @param only - the mirror that all hits belong to, if the holder was asked for nothing else
 */
async function shownOf(
  leaf: Leaf,
  held: ReadonlyMap<string, DividedCollection>,
  only: DividedCollection | undefined,
  signal: AbortSignal,
): Promise<Leaf> {
  const removed = new Set<LeafHit>();
  for (const [name, mirror] of held) {
    // Hits without text do not name their collection, so they must pass the rules of all.
    const hits = leaf.hits.filter(({ shown }) => only !== undefined || (shown?.collection ?? name) === name);
    const captures = hits.map((hit) => {
      const { urlkey, file, shown } = hit;
      return {
        hit,
        file,
        timestamp: shown?.timestamp ?? hit.timestamp,
        urlkey: shown === undefined ? urlkey : surt(shown.url),
      };
    });
    const allowed = new Set(await mirror.shown(captures, signal));
    for (const capture of captures) if (!allowed.has(capture)) removed.add(capture.hit);
  }
  const isLimited = [...held.values()].some(
    ({ hasSites, period }) => hasSites || (only === undefined && (period.from ?? period.to) !== undefined),
  );
  const rest = withoutRemoved(leaf, removed);
  const hits = rest.hits.map((hit) => {
    const mirror = hit.shown && (only ?? held.get(hit.shown.collection));
    return hit.shown && mirror ? { ...hit, shown: { ...hit.shown, collection: mirror.name } } : hit;
  });
  // The holder's names of collections mean nothing here.
  const levels = rest.levels.map(({ facets: { collection: _names, ...facets }, ...level }) => ({ ...level, facets }));
  return isLimited ? withUncheckedMatches({ ...rest, hits, levels }) : { ...rest, hits, levels };
}
