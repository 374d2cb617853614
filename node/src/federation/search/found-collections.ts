/** Finds out which collections of the responses are copies of each other, so that readers see each once. Pure. */
import type { FederatedHit, FederatedResponse, FoundCollection } from "../../archive/services/search-services.ts";
import { ALL_ARCHIVES } from "../../contract/collections/replay-path.ts";
import { cleanTitle } from "../../contract/identity/peer-name.ts";
import { type CollectionOrigin, copyNameOf, withoutOwner } from "../../model/collections/copy-name.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";
import { SHOWN_VALUES } from "../../search/query/facets.ts";
import type { CollectionCount } from "./counts.ts";
import type { Leaf } from "./leaf-response.ts";

export interface SearchedArchives {
  readonly self: string;
  /** The collections of this archive that the user may read and has searched. */
  readonly local: readonly OriginMessage[];
  /** The filter of the search. */
  readonly named: readonly string[];
  readonly leaves: readonly Leaf[];
  /** Their word does not make a collection a copy of another one. */
  readonly untrusted: ReadonlySet<string>;
}

const keyOf = ({ owner, collection }: CollectionOrigin): string => `${owner}/${collection}`;

export class FoundCollections {
  readonly #archives: SearchedArchives;
  /** By the archive and its stored name. */
  readonly #claims = new Map<string, OriginMessage>();
  /** By origin. */
  readonly #found = new Map<string, FoundCollection>();
  readonly #local = new Map<string, OriginMessage>();

  constructor(archives: SearchedArchives) {
    this.#archives = archives;
    const { self, local, leaves } = archives;
    for (const { nodeId, origins = [] } of [...leaves, { nodeId: self, origins: local }]) {
      for (const one of origins) this.#claims.set(`${nodeId}/${one.name}`, one);
    }
    for (const one of local.toReversed()) this.#local.set(keyOf(this.#originOf(self, one.name)), one);
  }

  /** The same object for all copies. @param name - as that archive stores it */
  of(nodeId: string, name: string): FoundCollection {
    const origin = this.#originOf(nodeId, name);
    const found = this.#found.get(keyOf(origin)) ?? this.#describe(origin, nodeId, name);
    this.#found.set(keyOf(origin), found);
    return found;
  }

  /** The copies of untrusted archives neither add to a collection's count nor appear beside it. */
  readonly countedIn = (nodeId: string, name: string): FoundCollection | undefined => {
    const { owner = nodeId } = this.#claims.get(`${nodeId}/${name}`) ?? {};
    return owner !== nodeId && this.#archives.untrusted.has(nodeId) ? undefined : this.of(nodeId, name);
  };

  /** Adds the collections with the most pages, those that the search names, and that of each peer's hit. */
  addTo<R extends Pick<FederatedResponse, "hits">>(response: R, counts: readonly CollectionCount[]): R {
    const { self, local, named, leaves, untrusted } = this.#archives;
    const rank = ({ collection }: CollectionCount) =>
      Number(collection.local === undefined && untrusted.has(collection.owner));
    const first = counts
      .toSorted((a, b) => rank(a) - rank(b) || b.count - a.count || (a.collection.value < b.collection.value ? -1 : 1))
      .slice(0, SHOWN_VALUES);
    const described = named.length === 0 ? [] : [{ nodeId: self, origins: local }, ...leaves];
    const all = new Set(
      described.flatMap(({ nodeId, origins = [] }) => origins.map(({ name }) => this.of(nodeId, name))),
    );
    const empty = [...all].filter(
      (one) => named.includes(one.value) && !first.some(({ collection }) => collection === one),
    );
    return {
      ...response,
      hits: response.hits.map((hit) => (hit.here === undefined ? this.#withCollection(hit) : hit)),
      collections: [
        ...first.map(({ collection, ...count }) => ({ ...collection, ...count })),
        ...empty.map((one) => ({ ...one, count: 0 })),
      ],
    };
  }

  #withCollection(hit: FederatedHit): FederatedHit {
    const { self, leaves, untrusted } = this.#archives;
    const senders = leaves.filter(
      ({ nodeId, hits }) =>
        hit.sources.includes(nodeId) &&
        hits.some(({ shown }) => shown?.url === hit.url && shown.collection === hit.collection),
    );
    const sender = senders.find(({ nodeId }) => !untrusted.has(nodeId)) ?? senders[0];
    if (sender === undefined) return hit;
    const foundIn = this.of(sender.nodeId, hit.collection);
    if (!hit.sources.includes(self)) return { ...hit, foundIn };
    // The local index has only ranked this page, so the hit has the name under which a peer stores it.
    const collection = foundIn.local ?? this.#claims.get(`${self}/${hit.collection}`)?.name;
    const here = { collection: collection ?? ALL_ARCHIVES, timestamp: hit.timestamp, url: hit.url };
    return { ...hit, here, ...(collection === undefined ? { foundIn } : { collection }) };
  }

  /** Two steps, because a holder may still follow a former owner, which now has a mirror itself. */
  #originOf(nodeId: string, name: string): CollectionOrigin {
    return this.#copiedFrom(this.#copiedFrom({ owner: nodeId, collection: name }));
  }

  #copiedFrom(copy: CollectionOrigin): CollectionOrigin {
    const { self, untrusted } = this.#archives;
    if (untrusted.has(copy.owner)) return copy;
    const origin = this.#claims.get(keyOf(copy)) ?? copy;
    // Nothing is attributed to this archive unless the user can see it here.
    return origin.owner === self && !this.#claims.has(keyOf(origin)) ? copy : origin;
  }

  #describe(origin: CollectionOrigin, nodeId: string, name: string): FoundCollection {
    const { owner } = origin;
    const local = this.#local.get(keyOf(origin));
    if (local !== undefined) return { value: this.#valueOf(local), title: local.title, owner, local: local.name };
    const claim = this.#claims.get(keyOf(origin)) ?? this.#claims.get(`${nodeId}/${name}`);
    const title = cleanTitle(claim?.title) ?? withoutOwner(origin.collection);
    return { value: claim === undefined ? name : copyNameOf(origin), title, owner };
  }

  /** The plain name of an own collection also selects the collections of that name at peers. */
  #valueOf(local: OriginMessage): string {
    const { self, leaves, named } = this.#archives;
    if (local.owner !== self) return local.name;
    const hasNamesake = leaves.some(({ origins }) =>
      origins?.some(({ name, owner }) => name === local.name && owner !== self),
    );
    return hasNamesake || named.includes(copyNameOf(local)) ? copyNameOf(local) : local.name;
  }
}
