/**
 * Finds the collections that a result may lack because a copy has no complete index, and no other archive has answered
 * in its place. Pure.
 */
import type { FederatedResponse, FoundCollection } from "../../archive/services/search-services.ts";
import { copyNameOf, withoutOwner } from "../../contract/copy-name.ts";
import { cleanTitle } from "../../contract/peer-name.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";
import { joinNotices, NOTICES } from "./federated-response.ts";
import { isNamedAs } from "./leaf-response.ts";

/** What a peer has said in its response, or else in its summary. */
export interface PeerClaims {
  readonly nodeId: string;
  readonly isTrusted: boolean;
  /** It has searched, or is known to add nothing. */
  readonly hasAnswered: boolean;
  readonly unindexed: readonly OriginMessage[];
  /** The collections that its response describes. */
  readonly origins: readonly OriginMessage[];
}

export interface SearchedCopies {
  /** The filter of the search. */
  readonly named: readonly string[];
  /** The searched mirrors of this archive that have no full text. */
  readonly local: readonly OriginMessage[];
  readonly peers: readonly PeerClaims[];
  /** Whether this archive's own rules and index decide about a collection, whatever peers say about their copies. */
  readonly isDecidedHere: (origin: OriginMessage) => boolean;
}

/** Of the peers' claims, so that they cannot fill a page. */
const MAX_LISTED = 20;

const originKey = ({ owner, collection }: OriginMessage): string => `${owner}/${collection}`;

export function missingCollections({ named, local, peers, isDecidedHere }: SearchedCopies): FoundCollection[] {
  const isAnswered = answeredBy(peers);
  const isNamed = (origin: OriginMessage) => named.some((name) => isNamedAs(origin, name));
  // A stranger must not put a notice on every search. An owner without full text is mentioned only when asked for.
  const claimed = peers.flatMap(({ nodeId, isTrusted, unindexed }) =>
    unindexed.filter((one) => (named.length > 0 ? isNamed(one) : isTrusted && one.owner !== nodeId)),
  );
  const ofPeers = [...new Map(claimed.map((one) => [originKey(one), one])).values()]
    .filter((one) => !isAnswered(one) && !isDecidedHere(one))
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

/** Another holder is known to have searched only if its response describes the collection. */
function answeredBy(peers: readonly PeerClaims[]): (origin: OriginMessage) => boolean {
  const lackedBy = new Map<string, ReadonlySet<string>>();
  const searchedInCopies = new Set<string>();
  for (const { nodeId, isTrusted, unindexed, origins } of peers.filter(({ hasAnswered }) => hasAnswered)) {
    const lacked = new Set(unindexed.map(originKey));
    lackedBy.set(nodeId, lacked);
    for (const one of isTrusted ? origins : []) {
      if (one.divided !== true && !lacked.has(originKey(one))) searchedInCopies.add(originKey(one));
    }
  }
  return (origin) =>
    lackedBy.get(origin.owner)?.has(originKey(origin)) === false || searchedInCopies.has(originKey(origin));
}

export function withMissingCollections(response: FederatedResponse, unindexed: FoundCollection[]): FederatedResponse {
  if (unindexed.length === 0) return response;
  const notice = joinNotices(response.notice, NOTICES.unindexed) ?? NOTICES.unindexed;
  return { ...response, unindexed, notice, totalIsLowerBound: true, ranking: "approximate" };
}
