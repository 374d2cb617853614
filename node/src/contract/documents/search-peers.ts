/** How the federation document holds the number of peers per search, so that earlier releases can read it. Pure. */

export const MAX_SEARCH_PEERS = 256;
/** Earlier releases refuse a document with a larger `maxPeers`, and do not start with it. */
const RELEASED_MAX_SEARCH_PEERS = 64;

interface SearchPeers {
  readonly maxPeers?: number;
  readonly raisedMaxPeers?: number;
}

/** Earlier releases ignore `raisedMaxPeers`, and so query as many peers as they can. */
export function searchPeersMembers(maxPeers: number): SearchPeers {
  if (maxPeers <= RELEASED_MAX_SEARCH_PEERS) return { maxPeers };
  return { maxPeers: RELEASED_MAX_SEARCH_PEERS, raisedMaxPeers: maxPeers };
}

export function maxSearchPeers({ maxPeers, raisedMaxPeers }: SearchPeers): number | undefined {
  return raisedMaxPeers ?? maxPeers;
}
