/** The combined captures of an archive and its peers, in the test's own process. */
import type { ArchiveServices, CaptureSearchService } from "../../../node/src/archive/archive.ts";
import { createFederatedCaptures } from "../../../node/src/federation/captures/federated-captures.ts";
import { PeerCaptures } from "../../../node/src/federation/captures/peer-capture.ts";
import { PeerReads } from "../../../node/src/federation/captures/peer-reads.ts";
import { PeerCaptureQueries } from "../../../node/src/federation/captures/query-peers.ts";
import type { KnownPeer, PeerCalls } from "../../../node/src/federation/peers/peer-calls.ts";
import { nothingWithheld } from "../search/federation-in-process.ts";

export interface PeersOfArchive {
  readonly calls: Pick<PeerCalls, "json" | "stream">;
  readonly known: readonly KnownPeer[];
}

const noPeer = (): Promise<never> => Promise.reject(new Error("there is no peer"));
const ALONE: PeersOfArchive = { calls: { json: noPeer, stream: noPeer }, known: [] };

export function mementosOf(
  { captures, captureLists }: Pick<ArchiveServices, "captures" | "captureLists">,
  { calls, known } = ALONE,
): CaptureSearchService {
  return createFederatedCaptures({
    captures,
    lists: captureLists,
    dividedOf: () => undefined,
    remote: new PeerCaptures(calls),
    mayAskAnonymously: () => true,
    peers: new PeerCaptureQueries({
      reads: new PeerReads(calls, () => performance.now()),
      directory: { known: () => known },
      hasPagesOf: () => true,
      withheld: nothingWithheld,
      monotonicMs: () => performance.now(),
    }),
  });
}
