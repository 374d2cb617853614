/**
 * Queries peers for their captures of a URL. A peer that times out is skipped for a while, so that a page with a
 * hundred images does not wait for it a hundred times.
 */
import Value from "typebox/value";
import type { Audience, CaptureQueryOutcome, ListedCapture } from "../../archive/archive.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";
import { CAPTURE_LIST, CaptureListSchema } from "../../protocol/capture-messages.ts";
import { type KnownPeer, maySearch, type PeerCalls, type PeerDirectory } from "../peers/peer-calls.ts";

/** Peers queried concurrently per URL, most likely first. */
const MAX_PEERS = 16;
/** Upper bound on the size of one capture in a response, however its URL is encoded. */
const CAPTURE_BYTES = 128 * 1024;
/**
 * Response size limit for untrusted peers: enough for a full list with 200-character URLs. An attacker can run all 16
 * queried peers, and responses are parsed on the main thread.
 */
const UNTRUSTED_RESPONSE_BYTES = 4 * 1024 ** 2;
/** How long a peer that did not respond is skipped. */
const SKIP_MS = 30_000;

export interface PeerQuery {
  readonly audience: Audience;
  readonly url: string;
  /** Additional query parameters. */
  readonly asked: Readonly<Record<string, string>>;
  /** Maximum number of captures used. */
  readonly limit: number;
}

export interface PeerCaptureList extends CaptureQueryOutcome {
  readonly peer: KnownPeer;
  readonly nodeId: string;
  readonly captures: readonly ListedCapture[];
}

export interface PeerCaptureQueriesDeps {
  readonly calls: Pick<PeerCalls, "json">;
  readonly directory: PeerDirectory;
  /** Whether a peer's profile lists pages of a host. It may also have images from other hosts. */
  readonly hasPagesOf: (audience: Audience, nodeId: string, host: string) => boolean;
  readonly withheld: Withheld;
  readonly monotonicMs: () => number;
}

export class PeerCaptureQueries {
  readonly #deps: PeerCaptureQueriesDeps;
  readonly #skipUntilMs = new Map<string, number>();

  constructor(deps: PeerCaptureQueriesDeps) {
    this.#deps = deps;
  }

  /**
   * Returns one result for each selected peer.
   *
   * @param deadline - a peer that has not responded by then counts as having no captures
   */
  ask(query: PeerQuery, deadline: AbortSignal): readonly Promise<PeerCaptureList>[] {
    return this.#selectPeers(query).map((peer) => this.#queryOne(peer, query, deadline));
  }

  #selectPeers({ audience, url }: PeerQuery): readonly KnownPeer[] {
    const { directory, hasPagesOf, monotonicMs } = this.#deps;
    const host = URL.parse(url)?.hostname ?? "";
    const nowMs = monotonicMs();
    for (const [nodeId, untilMs] of this.#skipUntilMs) if (untilMs <= nowMs) this.#skipUntilMs.delete(nodeId);
    return directory
      .known()
      .filter((peer) => mayBeQueried(peer) && !this.#skipUntilMs.has(peer.nodeId))
      .map((peer) => ({ peer, isLikely: hasPagesOf(audience, peer.nodeId, host) }))
      .sort(
        (a, b) =>
          Number(b.isLikely) - Number(a.isLikely) ||
          Number(b.peer.isTrusted) - Number(a.peer.isTrusted) ||
          (a.peer.rttMs ?? Number.MAX_VALUE) - (b.peer.rttMs ?? Number.MAX_VALUE),
      )
      .slice(0, MAX_PEERS)
      .map(({ peer }) => peer);
  }

  async #queryOne(peer: KnownPeer, query: PeerQuery, signal: AbortSignal): Promise<PeerCaptureList> {
    const { nodeId, isTrusted } = peer;
    const { url, audience, asked, limit } = query;
    const { near, ...others } = asked;
    const path = `${CAPTURE_LIST.path}?${new URLSearchParams({ url, audience, ...asked }).toString()}`;
    const maxBytes = Math.min(isTrusted ? CAPTURE_LIST.bytes : UNTRUSTED_RESPONSE_BYTES, limit * CAPTURE_BYTES);
    try {
      const response = await this.#deps.calls.json(nodeId, { method: "GET", path }, { maxBytes, signal });
      if (response.status === 200 && Value.Check(CaptureListSchema, response.body)) {
        const captures = response.body.captures.slice(0, limit).map((one) => ({ ...one, status: one.status }));
        const listed = matchingUrl(captures, url);
        const shown = await this.shown(listed, query, signal);
        const isHidden = near !== undefined && listed.length > 0 && shown.length === 0;
        // The peer's nearest capture is withheld here, but it may have others.
        if (isHidden) return await this.#queryOne(peer, { ...query, asked: others, limit: CAPTURE_LIST.rows }, signal);
        return { peer, nodeId, hasAnswered: true, captures: shown };
      }
    } catch {
      // The cause (connection, trust or timeout) is already reported in the peer list.
    }
    // Do not penalise the peer if the client cancelled the request.
    if (!signal.aborted || isTimeout(signal.reason)) {
      this.#skipUntilMs.set(nodeId, this.#deps.monotonicMs() + SKIP_MS);
    }
    return { peer, nodeId, hasAnswered: false, captures: [] };
  }

  /** Those captures of a URL that this archive does not withhold from the audience. */
  async shown<C extends Pick<ListedCapture, "timestamp" | "file">>(
    captures: readonly C[],
    { url, audience }: Pick<PeerQuery, "url" | "audience">,
    signal: AbortSignal,
  ): Promise<readonly C[]> {
    const urlkey = surt(url);
    const listed = captures.map((capture) => ({
      capture,
      urlkey,
      timestamp: capture.timestamp,
      file: capture.file,
    }));
    const withheld = await this.#deps.withheld(listed, signal, audience);
    return listed.filter((one) => !withheld.has(one)).map(({ capture }) => capture);
  }
}

function isTimeout(reason: unknown): boolean {
  return reason instanceof Error && reason.name === "TimeoutError";
}

function mayBeQueried(peer: KnownPeer): boolean {
  return maySearch(peer) && peer.isConnected && peer.state !== "dead" && peer.weight > 0;
}

/** Drops captures of other URLs. */
function matchingUrl(captures: readonly ListedCapture[], url: string): readonly ListedCapture[] {
  const key = surt(url);
  const known = new Map<string, boolean>();
  return captures.filter((capture) => {
    const isRight = known.get(capture.url) ?? surt(capture.url) === key;
    known.set(capture.url, isRight);
    return isRight;
  });
}
