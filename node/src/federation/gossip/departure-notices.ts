/** Notifies peers immediately that this node is leaving or has a new identity, so that they need not detect it. */

import type { AdminDeparture } from "../../contract/admin/admin-api.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import type { PeerLinks } from "../peers/peer-links.ts";
import type { GossipClock } from "./clock.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

export interface DepartureNoticesParts {
  readonly links: Pick<PeerLinks, "isConnected" | "json">;
  /** Creates the record that announces the departure. */
  readonly own: { leave(): Promise<SignedPeerRecord> };
  readonly clock: GossipClock;
  /** Live peers that accept pushes. */
  readonly present: () => readonly string[];
}

export class DepartureNotices {
  readonly #parts: DepartureNoticesParts;
  readonly #notified = new Set<string>();

  constructor(parts: DepartureNoticesParts) {
    this.#parts = parts;
  }

  /** On shutdown: notifies some of the connected peers, which pass it on. */
  async stopping(): Promise<void> {
    const { links, present } = this.#parts;
    const connected = present().filter((nodeId) => links.isConnected(nodeId));
    await this.#notify(connected.slice(0, GOSSIP_LIMITS.shutdownNotices), GOSSIP_LIMITS.noticeTimeoutMs);
  }

  /** Before deletion: notifies all peers. Those that miss it are retried by the next call. */
  async depart(): Promise<AdminDeparture> {
    const present = this.#parts.present();
    await this.#notify(present, GOSSIP_LIMITS.departureMs);
    return { peers: present.length, told: present.filter((nodeId) => this.#notified.has(nodeId)).length };
  }

  /** After a move to a new identity: notifies all connected peers. */
  async moved(record: SignedPeerRecord): Promise<void> {
    const { links, present } = this.#parts;
    const connected = present().filter((nodeId) => links.isConnected(nodeId));
    await this.#send(record, connected, GOSSIP_LIMITS.noticeTimeoutMs);
  }

  async #notify(nodeIds: readonly string[], timeoutMs: number): Promise<void> {
    const unaware = nodeIds.filter((nodeId) => !this.#notified.has(nodeId));
    if (unaware.length === 0) return;
    const accepted = await this.#send(await this.#parts.own.leave(), unaware, timeoutMs);
    for (const nodeId of accepted) this.#notified.add(nodeId);
  }

  /** @returns the peers that accepted the record */
  async #send({ record, sig }: SignedPeerRecord, nodeIds: readonly string[], timeoutMs: number) {
    const { links, clock } = this.#parts;
    const body = { peers: [{ node_id: record.node_id, record, sig }] };
    const options = { maxBytes: GOSSIP_LIMITS.pageBytes, signal: clock.within(timeoutMs) };
    const responses = await Promise.allSettled(
      nodeIds.map((nodeId) => links.json(nodeId, { method: "POST", path: "/peers", body }, options)),
    );
    return nodeIds.filter((_nodeId, at) => {
      const response = responses[at];
      return response?.status === "fulfilled" && response.value.status === 200;
    });
  }
}
