/**
 * Finds the collections whose pages may be missing from the results of a search, so that the reader can be told. That is the
 * case if an archive that holds a collection has no complete full-text index of it, and no other archive has searched it
 * instead. Pure.
 */
import type { FederatedRequest, FederatedResponse, FoundCollection } from "../../archive/services/search-services.ts";
import { cleanTitle } from "../../contract/identity/peer-name.ts";
import { copyNameOf, withoutOwner } from "../../model/collections/copy-name.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";
import { joinNotices, NOTICES } from "./federated-response.ts";
import type { Leaf } from "./leaf-response.ts";

/**
 * What one peer reports about its collections, in its response to this search and in its profile (the summary of what it
 * holds).
 */
export interface PeerClaims {
  readonly nodeId: string;
  readonly isTrusted: boolean;
  /** True if the peer has responded to the search, or if its response was not needed because it could add no results. */
  readonly hasAnswered: boolean;
  /** The names of the collections to which the search is limited at this peer. `undefined` if it covers all collections. */
  readonly filter: readonly string[] | undefined;
  readonly unindexed: readonly OriginMessage[];
  /** The peer's mirrors that have all files of their owner. */
  readonly copies: readonly OriginMessage[];
}

export interface SearchedCopies {
  /**
   * This node's id. Collections that this node owns are never listed as missing here, because the search response names those
   * without full text in a field of their own, `withoutFullText`.
   */
  readonly self: string;
  /** The collections and mirrors at this archive that the search covers, but whose full-text index is switched off. */
  readonly withoutText: readonly OriginMessage[];
  readonly peers: readonly PeerClaims[];
  /**
   * Whether to ignore this peer's report that it has not indexed a collection. That is so if this archive holds the collection
   * itself, and does not depend on that peer's index to search it.
   */
  readonly isDecidedHere: (origin: OriginMessage, peer: string) => boolean;
}

/**
 * The most collections that a search response lists as not indexed on the word of peers, so that peers cannot fill the results
 * page with such names.
 */
const MAX_LISTED = 20;

const originKey = ({ owner, collection }: OriginMessage): string => `${owner}/${collection}`;

const passes = (filter: PeerClaims["filter"], origin: OriginMessage): boolean =>
  filter === undefined || filter.includes(origin.name) || filter.includes(copyNameOf(origin));

/**
 * The collections of which a peer has no complete full-text index. The peer reports them in its search response (`leaf`) and in
 * its profile (`summarized`). The response is newer, but covers only the collections that the search selected, so the profile
 * is used for all others, and when there is no response.
 */
export function unindexedAt(
  leaf: Pick<Leaf, "collections" | "unindexed"> | undefined,
  summarized: readonly OriginMessage[] = [],
): readonly OriginMessage[] {
  if (leaf === undefined) return summarized;
  return [...(leaf.unindexed ?? []), ...summarized.filter((one) => !passes(leaf.collections, one))];
}

export function missingCollections({ self, withoutText, peers, isDecidedHere }: SearchedCopies): FoundCollection[] {
  const local = withoutText.filter(({ owner }) => owner !== self);
  const isAnswered = answeredBy(peers);
  // Collects the collections that peers report as not indexed. In a search of all collections, two kinds of report are ignored:
  // one by an untrusted peer, which could otherwise put a warning on every search, and one by an owner about its own
  // collection. In a search of named collections, every peer's report about these collections counts.
  const claimed = peers.flatMap(({ nodeId, isTrusted, filter, unindexed }) =>
    unindexed
      .filter((one) => (filter === undefined ? isTrusted && one.owner !== nodeId : passes(filter, one)))
      .filter((one) => one.owner !== self && !isDecidedHere(one, nodeId)),
  );
  const localKeys = new Set(local.map(originKey));
  const ofPeers = [...new Map(claimed.map((one) => [originKey(one), one])).values()]
    .filter((one) => !localKeys.has(originKey(one)) && !isAnswered(one))
    .slice(0, MAX_LISTED);
  return [
    ...local.flatMap((one) =>
      isAnswered(one) ? [] : { value: one.name, title: one.title, owner: one.owner, local: one.name },
    ),
    ...ofPeers.map((one) => ({
      value: copyNameOf(one),
      title: cleanTitle(one.title) ?? withoutOwner(one.collection),
      owner: one.owner,
    })),
  ];
}

/**
 * Returns a function that tells whether a peer has searched a given collection. The peer must be the collection's owner or a
 * partner that holds all its files, must have a complete index of it, and must have answered a search that included it.
 */
function answeredBy(peers: readonly PeerClaims[]): (origin: OriginMessage) => boolean {
  const owners = new Map<string, (origin: OriginMessage) => boolean>();
  const searchedInCopies = new Set<string>();
  for (const { nodeId, isTrusted, filter, unindexed, copies } of peers.filter(({ hasAnswered }) => hasAnswered)) {
    const lacked = new Set(unindexed.map(originKey));
    const hasSearched = (one: OriginMessage): boolean => passes(filter, one) && !lacked.has(originKey(one));
    owners.set(nodeId, hasSearched);
    for (const one of isTrusted ? copies.filter(hasSearched) : []) searchedInCopies.add(originKey(one));
  }
  return (origin) =>
    owners.get(origin.owner)?.({ ...origin, name: origin.collection }) === true ||
    searchedInCopies.has(originKey(origin));
}

export function withMissingCollections(
  response: FederatedResponse,
  unindexed: FoundCollection[],
  scope: FederatedRequest["scope"],
): FederatedResponse {
  if (unindexed.length === 0) return response;
  const reason = scope === "local" ? NOTICES.unindexedHere : NOTICES.unindexed;
  const notice = joinNotices(response.notice, reason) ?? reason;
  return { ...response, unindexed, notice, totalIsLowerBound: true, ranking: "approximate" };
}
