/**
 * The peer list that this node serves: live peers that it has reached by a handshake. Changes are numbered, so that
 * callers can fetch only what is new.
 */

import { ASFP_LIMITS } from "../../protocol/limits.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import { PEERS_PAGE, peersDigest } from "../../protocol/peers-page.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

interface Numbered {
  readonly number: number;
  readonly changedMs: number;
  readonly signed: SignedPeerRecord;
}

/** An entry of a page. The fields of the original protocol come first. */
export interface AdvertisedPeer {
  readonly node_id: string;
  readonly endpoint: string;
  readonly capabilities: readonly string[];
  readonly version: string;
  readonly last_seen_ms_ago: number;
  readonly state: "alive";
  readonly record: SignedPeerRecord["record"];
  readonly sig: string;
}

export interface ViewPage {
  readonly peers: readonly AdvertisedPeer[];
  readonly cursor: string;
  readonly more: boolean;
  readonly count: number;
}

/** Bytes reserved beside the entries: suspicions and revocations, each with its comma, and a kibibyte for the rest. */
const ENVELOPE_BYTES =
  1024 + (GOSSIP_LIMITS.suspicionsRelayed + GOSSIP_LIMITS.revocationsRelayed) * (ASFP_LIMITS.statementBytes + 1);

export interface ViewParts {
  /** Random, so that cursors from a previous process are ignored. */
  readonly epoch: string;
  /** The record to advertise for a node; `undefined` if it is not advertised. */
  readonly advertised: (nodeId: string) => SignedPeerRecord | undefined;
  /** Time since the peer's last response. */
  readonly silentMs: (nodeId: string) => number;
  /** Monotonic clock. */
  readonly nowMs: () => number;
}

/** What a caller has not read yet. */
export interface PageQuery {
  /** A cursor. One from another epoch is ignored. */
  readonly since?: string | undefined;
  /** Without a cursor: return only changes within this time. */
  readonly withinMs?: number | undefined;
  /** Digest of the list that the caller already has. */
  readonly digest?: string | undefined;
}

export class SharedView {
  readonly #parts: ViewParts;
  /** Ordered by number and time, because a changed entry is reinserted. */
  readonly #peers = new Map<string, Numbered>();
  /** The same entries as an array, built on demand. */
  #inOrder: readonly Numbered[] | undefined;
  /** Nodes that changed since the list was last read. */
  readonly #stale = new Set<string>();
  #number = 0;
  #digest: string | undefined;

  constructor(parts: ViewParts) {
    this.#parts = parts;
  }

  /** Marks a node's entry as stale. */
  changed(nodeId: string): void {
    this.#stale.add(nodeId);
  }

  /** Digest of the whole list. */
  get digest(): string {
    this.#refresh();
    this.#digest ??= peersDigest(Array.from(this.#peers.values(), ({ signed }) => signed.record));
    return this.#digest;
  }

  page({ since, withinMs = Number.POSITIVE_INFINITY, digest }: PageQuery, limit: number): ViewPage {
    this.#refresh();
    const { epoch, silentMs, nowMs } = this.#parts;
    const after = digest !== undefined && digest === this.digest ? this.#number : this.#after(since);
    // A small list is always sent in full: it is cheap, and nodes that rarely change are discovered without delay.
    const isSmall = this.#peers.size <= GOSSIP_LIMITS.smallList;
    const fromMs = after > 0 || isSmall ? 0 : nowMs() - withinMs;
    const peers: AdvertisedPeer[] = [];
    const count = this.#peers.size;
    if (after === this.#number) return { peers, cursor: `${epoch}:${after}`, more: false, count };
    let last = after;
    let size = ENVELOPE_BYTES;
    let more = false;
    // Search from the end, because most callers lack only the newest changes.
    const read = this.#list.findLastIndex(({ number, changedMs }) => number <= after || changedMs < fromMs);
    for (const { number, signed } of this.#list.slice(read + 1)) {
      size += sizeOf(signed) + 1;
      more = peers.length >= Math.min(limit, PEERS_PAGE.records) || size > PEERS_PAGE.bytes;
      if (more) break;
      peers.push(advertisedPeer(signed, silentMs(signed.record.node_id)));
      last = number;
    }
    if (!more) last = this.#number;
    return { peers, cursor: `${epoch}:${last}`, more, count };
  }

  /** The newest changes after a number, and the number to continue from. */
  newest(after: number, limit: number): { readonly changed: readonly SignedPeerRecord[]; readonly number: number } {
    this.#refresh();
    if (after === this.#number) return { changed: [], number: after };
    const newest = this.#list.slice(-limit).filter(({ number }) => number > after);
    return { changed: newest.map(({ signed }) => signed), number: this.#number };
  }

  get #list(): readonly Numbered[] {
    this.#inOrder ??= [...this.#peers.values()];
    return this.#inOrder;
  }

  #refresh(): void {
    for (const nodeId of this.#stale) this.#keep(nodeId, this.#parts.advertised(nodeId));
    this.#stale.clear();
  }

  #keep(nodeId: string, signed: SignedPeerRecord | undefined): void {
    if (this.#peers.get(nodeId)?.signed.record.seq === signed?.record.seq) return;
    this.#digest = undefined;
    this.#inOrder = undefined;
    this.#peers.delete(nodeId);
    if (signed === undefined) return;
    this.#number += 1;
    this.#peers.set(nodeId, { number: this.#number, changedMs: this.#parts.nowMs(), signed });
  }

  #after(since: string | undefined): number {
    const [epoch, number = ""] = since?.split(":") ?? [];
    return epoch === this.#parts.epoch && /^\d{1,15}$/.test(number) ? Number(number) : 0;
  }
}

const sizes = new WeakMap<SignedPeerRecord, number>();

/** Bytes of an entry of a page. */
function sizeOf(signed: SignedPeerRecord): number {
  const size = sizes.get(signed) ?? Buffer.byteLength(JSON.stringify(advertisedPeer(signed, Number.MAX_SAFE_INTEGER)));
  sizes.set(signed, size);
  return size;
}

function advertisedPeer({ record, sig }: SignedPeerRecord, silentMs: number): AdvertisedPeer {
  const { node_id, endpoint, capabilities, versions } = record;
  return {
    node_id,
    endpoint,
    capabilities,
    version: versions[0] ?? "1.0",
    last_seen_ms_ago: Math.max(0, Math.round(silentMs)),
    state: "alive",
    record,
    sig,
  };
}
