/**
 * Finds the collections that a result may lack because a copy has no complete index, and no other archive has answered
 * in its place. Pure.
 */
import type { FederatedRequest, FederatedResponse, FoundCollection } from "../../archive/services/search-services.ts";
import { copyNameOf, withoutOwner } from "../../contract/copy-name.ts";
import { cleanTitle } from "../../contract/peer-name.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";
import { joinNotices, NOTICES } from "./federated-response.ts";
import type { Leaf } from "./leaf-response.ts";

/** What a peer has said in its response and its summary. */
export interface PeerClaims {
  readonly nodeId: string;
  readonly isTrusted: boolean;
  /** The peer has searched, or is known to have nothing to add. */
  readonly hasAnswered: boolean;
  /** The names of collections that the search has for this peer. `undefined`: all collections. */
  readonly filter: readonly string[] | undefined;
  readonly unindexed: readonly OriginMessage[];
  /** The peer's mirrors that have all files of their owner. */
  readonly copies: readonly OriginMessage[];
}

export interface SearchedCopies {
  /** This node's id. The archive's own collections are reported elsewhere. */
  readonly self: string;
  /** The searched collections of this archive that have no full text. */
  readonly withoutText: readonly OriginMessage[];
  readonly peers: readonly PeerClaims[];
  /** Whether this archive's own rules and index decide about a collection, whatever this peer says about it. */
  readonly isDecidedHere: (origin: OriginMessage, peer: string) => boolean;
}

/** Limits how many collections from the claims of peers are listed, so that peers cannot fill a page. */
const MAX_LISTED = 20;

const originKey = ({ owner, collection }: OriginMessage): string => `${owner}/${collection}`;

const passes = (filter: PeerClaims["filter"], origin: OriginMessage): boolean =>
  filter === undefined || filter.includes(origin.name) || filter.includes(copyNameOf(origin));

/**
 * The collections that a peer has not indexed. Its response is newer than its summary, but covers only the collections that
 * the request selected, so the summary supplies the others.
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
  // Unless the search names the collection, two claims are ignored: that of an untrusted peer, which could put a notice on
  // every search, and that of an owner about its own collection.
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
 * Returns a test of whether a collection was searched elsewhere: by its owner, or by a trusted holder of all its files,
 * with a request that selected it.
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
