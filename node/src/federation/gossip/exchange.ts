/**
 * Exchanges peer lists with one peer: pulls the changes since the last exchange and pushes the local ones. Peers
 * without the feature `gossip-push` are only pulled from; they respond 304 when nothing changed.
 */
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import { PEERS_PAGE, PEERS_PUSH, type PeersPage, PeersPageSchema } from "../../protocol/peers-page.ts";
import type { SignedRevocation } from "../../protocol/revocation.ts";
import type { SignedSuspicion } from "../../protocol/suspicion.ts";
import type { PeerCall, PeerCalls } from "../peers/peer-calls.ts";
import type { ReceivedCounts } from "./relayed-records.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

export const PULL_RESULTS = ["unchanged", "changed", "refused", "garbage", "unreachable"] as const;
export type PullResult = (typeof PULL_RESULTS)[number];

interface Position {
  readonly etag: string | undefined;
  readonly cursor: string | undefined;
  /** Number of the newest local change that was pushed to the peer. */
  readonly pushedUpTo: number;
  /** Whether the peer's complete list was read, rather than only its recent changes. */
  readonly isWhole: boolean;
}

/** Compiled, because every exchange brings a page of up to 500 peers. */
const isPeersPage = lazyValidator(PeersPageSchema);

const START: Position = { etag: undefined, cursor: undefined, pushedUpTo: 0, isWhole: true };
const RECENT_ONLY: Position = { ...START, isWhole: false };

export interface ExchangeParts {
  readonly calls: Pick<PeerCalls, "json">;
  /** Monotonic clock. */
  readonly nowMs: () => number;
  /** Processes a page received from a peer. */
  readonly receive: (source: string, page: PeersPage) => ReceivedCounts;
  readonly takesPushes: (nodeId: string) => boolean;
  readonly newest: (after: number) => { readonly changed: readonly SignedPeerRecord[]; readonly number: number };
  /** Of this node's own list. */
  readonly digest: () => string;
  /** What is sent with every push. */
  readonly piggyback: () => {
    readonly departures: readonly SignedPeerRecord[];
    readonly suspicions: readonly SignedSuspicion[];
    readonly revocations: readonly SignedRevocation[];
  };
}

export class ListExchange {
  readonly #parts: ExchangeParts;
  readonly #positions = new Map<string, Position>();
  /** When a complete list was last read from any peer. */
  #wholeMs = Number.NEGATIVE_INFINITY;

  constructor(parts: ExchangeParts) {
    this.#parts = parts;
  }

  /** @throws {PeerError} @throws the signal's reason */
  async with(nodeId: string, signal: AbortSignal): Promise<PullResult> {
    const position = this.#positions.get(nodeId) ?? RECENT_ONLY;
    const beganMs = this.#parts.nowMs();
    const isTooSoon = beganMs - this.#wholeMs < GOSSIP_LIMITS.wholeListMs;
    if (position.isWhole || isTooSoon) return (await this.#read(nodeId, position, signal)).result;
    // Set before the read, so that only one complete list is read at a time.
    this.#wholeMs = beganMs;
    let isRead = false;
    try {
      const read = await this.#read(nodeId, START, signal);
      isRead = read.isToEnd;
      return read.result;
    } finally {
      if (!isRead) this.#wholeMs = Number.NEGATIVE_INFINITY;
    }
  }

  /** Reads from a position, up to the page limit of one round. */
  async #read(nodeId: string, position: Position, signal: AbortSignal) {
    let from = position;
    let learnt = 0;
    let isToEnd = false;
    for (let pages = 0; pages < GOSSIP_LIMITS.pagesPerRound && !isToEnd; pages += 1) {
      const response = await this.#requestPage(nodeId, from, signal);
      if (typeof response === "string") return { result: response, isToEnd };
      const received = this.#parts.receive(nodeId, response.page);
      learnt += received.learnt;
      if (received.leftOut > 0) break;
      const { cursor } = response.page;
      isToEnd = isLastPage(response.page, from.cursor);
      from = { ...from, etag: undefined, cursor, pushedUpTo: response.pushedUpTo };
      // An ETag covers the whole list, so it is sent only if the list was read to its end last time.
      this.#positions.set(nodeId, isToEnd ? { ...from, etag: response.etag } : from);
    }
    const result: PullResult = learnt > 0 ? "changed" : "unchanged";
    return { result, isToEnd };
  }

  async #requestPage(
    nodeId: string,
    from: Position,
    signal: AbortSignal,
  ): Promise<
    { readonly page: PeersPage; readonly etag: string | undefined; readonly pushedUpTo: number } | PullResult
  > {
    const { call, pushedUpTo } = this.#parts.takesPushes(nodeId)
      ? this.#push(from)
      : { call: pull(from), pushedUpTo: from.pushedUpTo };
    const response = await this.#parts.calls.json(nodeId, call, { maxBytes: PEERS_PAGE.bytes, signal });
    if (response.status === 304) return "unchanged";
    if (response.status !== 200) return "refused";
    if (!isPeersPage(response.body)) return "garbage";
    return { page: response.body, etag: response.headers["etag"], pushedUpTo };
  }

  #push({ cursor, pushedUpTo, isWhole }: Position): { readonly call: PeerCall; readonly pushedUpTo: number } {
    const { changed, number } = this.#parts.newest(pushedUpTo);
    const { departures, suspicions, revocations } = this.#parts.piggyback();
    const records = [...changed, ...departures].slice(0, PEERS_PUSH.records);
    const peers = records.map(({ record, sig }) => ({ node_id: record.node_id, record, sig }));
    const list = isWhole ? { digest: this.#parts.digest() } : { changed_within_ms: GOSSIP_LIMITS.newsMs };
    const wanted = cursor === undefined ? list : { since: cursor };
    return {
      call: { method: "POST", path: "/peers", body: { peers, suspicions, revocations, ...wanted } },
      pushedUpTo: number,
    };
  }

  /** Deletes the position of a removed peer. */
  forget(nodeId: string): void {
    this.#positions.delete(nodeId);
  }
}

function pull({ etag, cursor }: Position): PeerCall {
  return { method: "GET", path: pathOf(cursor), headers: etag === undefined ? {} : { "if-none-match": etag } };
}

/** A page whose cursor does not advance is treated as the last one. */
function isLastPage(page: PeersPage, askedCursor: string | undefined): boolean {
  return page.more !== true || page.cursor === undefined || page.cursor === askedCursor;
}

function pathOf(cursor: string | undefined): string {
  const since = cursor === undefined ? "" : `&since=${encodeURIComponent(cursor)}`;
  return `/peers?limit=${GOSSIP_LIMITS.pageRecords}${since}`;
}
