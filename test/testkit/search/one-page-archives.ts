/** Archives of one page each, for testing which peers are queried and with what outcome. */
import type { ArchiveServices, FederatedResponse } from "../../../node/src/archive/archive.ts";
import type { SearchResponseMessage } from "../../../node/src/protocol/search-messages.ts";
import { SCORER } from "../../../node/src/search/query/ranking.ts";
import { parsePeerQuery } from "../../../node/src/search/query-parser.ts";
import { ANALYZER } from "../../../node/src/search/text/analyzer.ts";
import type { PeerHandler } from "./federation-in-process.ts";

const TIME = "20240101000000";

/** @param name - of its page and host */
export function onePageResponse(name: string, docs = 1): SearchResponseMessage {
  const none = { host: [], type: [], language: [], year: [] };
  const total = { value: 1, relation: "eq" as const };
  return {
    took_ms: 1,
    timed_out: false,
    total,
    levels: [{ level: 0 as const, total, facets: none }],
    stats: { epoch: "1", docs, units: [[{ term: "word", df: 1 }]], analyzer: ANALYZER, scorer: SCORER },
    results: [
      {
        url: `https://${name}.example/`,
        urlkey: `example,${name})/`,
        timestamp: TIME,
        digest: name,
        title: name,
        snippet: name,
        score: 1,
        collection: "web",
        captures: { count: 1, first: TIME, last: TIME, times: [TIME] },
        features: { level: 0, impacts: [9], depth: 0, simhash: "0000000000000000" },
      },
    ],
  };
}

export const never = (): Promise<never> => new Promise(() => {});
export const fastPeer: PeerHandler = async () => ({ status: 200, body: onePageResponse("quick") });
export const failingPeer =
  (error: Error): PeerHandler =>
  async () => {
    throw error;
  };
/** The index of the queried node. */
export const localServices: Pick<ArchiveServices, "search" | "leaf"> = {
  search: {
    search: async () => ({
      total: 0,
      totalIsLowerBound: false,
      hits: [],
      tookMs: 0,
      documents: 2,
      facets: { host: [], type: [], language: [], year: [] },
    }),
  },
  leaf: {
    parse: parsePeerQuery,
    ask: async () => onePageResponse("own"),
    unindexed: async () => [],
    inventory: async () => [],
    profile: () => Promise.reject(new Error("not used in tests")),
  },
};

/** The status of each peer. */
export const statuses = ({ peers }: FederatedResponse) =>
  Object.fromEntries(peers.map((peer) => [peer.node_id, peer.status]));
