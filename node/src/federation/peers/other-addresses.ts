/**
 * Calls peers over their alternative addresses, which the primary link does not use. Only configured addresses are
 * used: an advertised one may lead to the same place.
 */
import { OutgoingPeers } from "./outgoing-peers.ts";
import type { PeerCalls } from "./peer-calls.ts";
import type { PeerLinkParts } from "./peer-link.ts";
import { PeerTable } from "./peer-table.ts";

const CONNECT_MS = 10_000;

export class OtherAddresses {
  readonly json: PeerCalls["json"];
  readonly #links: OutgoingPeers;
  readonly #others: PeerLinkParts["authored"];

  /** @param usual - the parts of the primary links */
  constructor(usual: PeerLinkParts) {
    this.#others = (nodeId) => {
      const entry = usual.authored(nodeId);
      const used = usual.table.get(nodeId)?.lastWorked;
      return entry && { ...entry, endpoints: entry.endpoints.filter((endpoint) => endpoint !== used) };
    };
    // A separate table keeps a dead alternative address from counting as a failure of the peer.
    const table = new PeerTable(() => true);
    this.#links = new OutgoingPeers({ ...usual, authored: this.#others, table, seeds: undefined, indirect: undefined });
    this.json = (...call) => this.#links.json(...call);
  }

  /** Whether a session exists. If not, one is established in the background for the next call. */
  readonly isReady = (nodeId: string): boolean => {
    if ((this.#others(nodeId)?.endpoints.length ?? 0) === 0) return false;
    if (this.#links.isConnected(nodeId)) return true;
    this.#links.connect(nodeId, AbortSignal.timeout(CONNECT_MS)).catch(() => undefined);
    return false;
  };

  endRefused(): Promise<void> {
    return this.#links.endRefused();
  }

  close(): Promise<void> {
    return this.#links.close();
  }
}
