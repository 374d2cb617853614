/**
 * Queries peers, or the holders of a divided collection, for their captures of a URL. A peer that times out is skipped
 * for a while, so that a page with a hundred images does not wait for it a hundred times.
 */
import type { Audience, CaptureQueryOutcome, ListedCapture, View } from "../../archive/archive.ts";
import { withoutSession } from "../../archive/captures/session-ids.ts";
import { surt } from "../../archive/captures/surt.ts";
import { requestedKeysOf } from "../../archive/catalog/access.ts";
import type { DividedCollection, Holder } from "../../archive/services/divided-collections.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";
import { MAX_SEARCH_PEERS } from "../../contract/documents/search-peers.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { CAPTURE_LIST } from "../../protocol/capture-messages.ts";
import { READ } from "../../protocol/read-messages.ts";
import { type KnownPeer, maySearch, type PeerDirectory } from "../peers/peer-calls.ts";
import type { Lookup, PeerReads } from "./peer-reads.ts";

/** Requests for one URL that run at a time. The most likely peers are asked first. */
const PEERS_AT_ONCE = 64;
/** Upper bound on the size of one capture in a response, however its URL is encoded. */
const CAPTURE_BYTES = 128 * 1024;
/**
 * Response size limits for untrusted peers: `each` is enough for a full list with 200-character URLs. An attacker can run
 * all of them, and responses are parsed on the main thread.
 */
const UNTRUSTED_RESPONSE_BYTES = { each: 4 * 1024 ** 2, together: 64 * 1024 ** 2 };
/** The largest body that each peer sends with its response, most likely peer first. At most one of them is used. */
const CONTENT_BYTES = [READ.contentBytes, 256 * 1024, 256 * 1024, 256 * 1024];
/** How long a peer that did not respond is skipped. A holder that fails at once delays nobody, so it is soon retried. */
const SKIP_MS = { usual: 30_000, failedHolder: 2_000 } as const;
/** A request line and its headers have at most 32 KiB. */
const QUERY_CHARS = 28 * 1024;
export const HOLDER_TIMEOUT_MS = 5_000;

export interface PeerQuery extends Pick<View, "peers" | "requestedUrl"> {
  readonly audience: Audience;
  /** Asks only its holders, under its rules. Absent: all peers, for all their collections. */
  readonly divided?: DividedCollection | undefined;
  readonly url: string;
  /** Additional query parameters. */
  readonly asked: Readonly<Record<string, string>>;
  /** Maximum number of captures used. */
  readonly limit: number;
}

export interface PeerCaptureList extends CaptureQueryOutcome, Lookup {
  readonly peer: KnownPeer;
  readonly nodeId: string;
}

export interface PeerCaptureQueriesDeps {
  readonly reads: Pick<PeerReads, "lookUp">;
  readonly directory: PeerDirectory;
  /** Whether a peer's profile lists pages of a host. It may also have images from other hosts. */
  readonly hasPagesOf: (audience: Audience, nodeId: string, host: string) => boolean;
  readonly withheld: Withheld;
  readonly monotonicMs: () => number;
}

interface Target {
  readonly peer: KnownPeer;
  /** Absent: all its collections. */
  readonly collection?: string | undefined;
}

/** The largest list, and the largest body, that a peer may send. */
interface Allowance {
  readonly listBytes: number;
  readonly contentBytes: number;
}

type Skipped = Pick<Holder, "nodeId"> & Pick<Target, "collection">;

export class PeerCaptureQueries {
  readonly #deps: PeerCaptureQueriesDeps;
  readonly #skipUntilMs = new Map<string, number>();
  /** The peer that served the last capture probably has the other resources of the page. */
  #lastServed: string | undefined;

  constructor(deps: PeerCaptureQueriesDeps) {
    this.#deps = deps;
  }

  /**
   * Returns one result for each available peer, also for those that are not asked.
   *
   * @param deadline - a peer that has not responded by then counts as having no captures
   */
  ask(query: PeerQuery, deadline: AbortSignal): readonly Promise<PeerCaptureList>[] {
    const targets = this.#select(query);
    const last = targets.filter(({ peer }) => peer.nodeId === this.#lastServed);
    const withContent = query.asked["near"] === undefined ? [] : [...new Set([...last, ...targets])];
    const { each, together } = UNTRUSTED_RESPONSE_BYTES;
    const untrusted = targets.slice(0, MAX_SEARCH_PEERS).filter(({ peer }) => !peer.isTrusted).length;
    const turns = new Semaphore(PEERS_AT_ONCE);
    const canAsk = fitsRequest(query);
    return targets.map(async (target, at) => {
      const { peer } = target;
      const waiting = canAsk && at < MAX_SEARCH_PEERS ? turns.acquire(undefined, deadline) : undefined;
      using turn = await waiting?.catch(() => undefined);
      if (turn === undefined) return { peer, nodeId: peer.nodeId, hasAnswered: false, isUnasked: true, captures: [] };
      const listBytes = peer.isTrusted ? CAPTURE_LIST.bytes : Math.min(each, Math.floor(together / untrusted));
      const contentBytes = CONTENT_BYTES[withContent.indexOf(target)] ?? 0;
      return await this.#queryOne(target, query, { listBytes, contentBytes }, deadline);
    });
  }

  /** The peers of a view of all archives, apart from those that `ask` has results for. */
  away(choice: View["peers"], asked: readonly CaptureQueryOutcome[]): readonly CaptureQueryOutcome[] {
    const ids = new Set(asked.map(({ nodeId }) => nodeId));
    return this.#peers()
      .filter((peer) => isChosen(peer, choice) && !ids.has(peer.nodeId))
      .map(({ nodeId }) => ({ nodeId, hasAnswered: false, isUnasked: true, isAway: true }));
  }

  served(nodeId: string): void {
    this.#lastServed = nodeId;
  }

  /** The holders whose index can be read now. */
  readableHolders(divided: DividedCollection): readonly Holder[] {
    const readable = this.#holders(divided);
    return readable.slice(0, MAX_SEARCH_PEERS).map(({ peer: { nodeId }, collection }) => ({ nodeId, collection }));
  }

  /** For each holder of a mirror, whether it answered the queries that have just been made. */
  outcomes(divided: DividedCollection): readonly CaptureQueryOutcome[] {
    const readable = new Set(this.readableHolders(divided).map(({ nodeId }) => nodeId));
    return divided.holders.map(({ nodeId }) => ({ nodeId, hasAnswered: readable.has(nodeId) }));
  }

  /** Skips the peer for a while, unless the client cancelled the request. */
  failed(skipped: Skipped, deadline: AbortSignal): void {
    if (deadline.aborted && !isTimeout(deadline.reason)) return;
    const forMs = skipped.collection === undefined || deadline.aborted ? SKIP_MS.usual : SKIP_MS.failedHolder;
    this.#skipUntilMs.set(skipKey(skipped), this.#deps.monotonicMs() + forMs);
  }

  /** Those captures of a URL that this archive does not withhold from the audience. */
  async shown<C extends Pick<ListedCapture, "url" | "timestamp" | "file"> & { readonly digest?: string }>(
    captures: readonly C[],
    { url, requestedUrl, audience, divided }: Pick<PeerQuery, "url" | "requestedUrl" | "audience" | "divided">,
    signal: AbortSignal,
  ): Promise<readonly C[]> {
    // The requested URL may have a request body or a session id that the recorded one lacks.
    const keysOf = memoized((recorded) => [...new Set([surt(url), surt(recorded), ...requestedKeysOf(requestedUrl)])]);
    const listed = captures.flatMap((capture) =>
      keysOf(capture.url).map((urlkey) => ({
        capture,
        urlkey,
        timestamp: capture.timestamp,
        file: capture.file,
        digest: capture.digest,
        lacksFile: capture.file === undefined,
      })),
    );
    const withheld = divided?.kind === "mirror" ? new Set() : await this.#deps.withheld(listed, signal, audience);
    const allowed = new Set(divided === undefined ? listed : await divided.shown(listed, signal));
    const hidden = new Set(listed.filter((one) => withheld.has(one) || !allowed.has(one)).map((one) => one.capture));
    return captures.filter((capture) => !hidden.has(capture));
  }

  #select({ audience, url, divided, peers }: PeerQuery): readonly Target[] {
    const host = URL.parse(url)?.hostname ?? "";
    const available = () => this.#peers().flatMap((peer) => (this.#isAvailable(peer, undefined) ? { peer } : []));
    const targets: readonly Target[] = divided === undefined ? available() : this.#holders(divided);
    return targets
      .filter(({ peer }) => isChosen(peer, peers))
      .map((target) => ({ ...target, isLikely: this.#deps.hasPagesOf(audience, target.peer.nodeId, host) }))
      .sort(
        (a, b) =>
          Number(b.isLikely) - Number(a.isLikely) ||
          Number(b.peer.isTrusted) - Number(a.peer.isTrusted) ||
          (a.peer.rttMs ?? Number.MAX_VALUE) - (b.peer.rttMs ?? Number.MAX_VALUE),
      );
  }

  /** A plain peer takes no look-ups. Whether a peer is one is unknown before its first connection. */
  #peers(): readonly KnownPeer[] {
    const mayRead = ({ features, capabilities, isConnected }: KnownPeer) =>
      features?.includes(READ.feature) === true || (!isConnected && capabilities.length === 0);
    return this.#deps.directory.known().filter((peer) => maySearch(peer) && peer.weight > 0 && mayRead(peer));
  }

  /** Roles and weights select peers for searches of all archives. A holder is needed whatever they say. */
  #holders({ holders }: DividedCollection): readonly (Target & Pick<Holder, "collection">)[] {
    const known = new Map(this.#deps.directory.known().map((peer) => [peer.nodeId, peer]));
    return holders.flatMap(({ nodeId, collection }) => {
      const peer = known.get(nodeId);
      if (peer?.isTrusted !== true || !maySearch({ capabilities: peer.capabilities })) return [];
      return this.#isAvailable(peer, collection) ? { peer, collection } : [];
    });
  }

  #isAvailable({ nodeId, isConnected, state, features = [] }: KnownPeer, collection: string | undefined): boolean {
    const nowMs = this.#deps.monotonicMs();
    // Entries are few, and mostly in the order in which they expire.
    for (const [key, untilMs] of this.#skipUntilMs) {
      if (untilMs > nowMs) break;
      this.#skipUntilMs.delete(key);
    }
    const isSkipped = (this.#skipUntilMs.get(skipKey({ nodeId, collection })) ?? nowMs) > nowMs;
    return features.includes(READ.feature) && isConnected && state !== "dead" && !isSkipped;
  }

  async #queryOne(
    target: Target,
    query: PeerQuery,
    allowance: Allowance,
    signal: AbortSignal,
  ): Promise<PeerCaptureList> {
    const { peer, collection } = target;
    const { nodeId } = peer;
    const { near, ...others } = query.asked;
    try {
      const found = await this.#lookUp(target, query, allowance, signal);
      if (found !== undefined) {
        const listed = matchingUrl(found.captures.slice(0, query.limit), query.url);
        // Only the rules of that collection are applied here.
        const wanted = listed.filter((capture) => capture.collection === (collection ?? capture.collection));
        const captures = await this.shown(wanted, query, signal);
        const isHidden = near !== undefined && listed.length > 0 && captures.length === 0;
        // The peer's nearest capture is withheld here, but it may have others.
        if (isHidden)
          return await this.#queryOne(
            target,
            { ...query, asked: others, limit: CAPTURE_LIST.rows },
            { ...allowance, contentBytes: 0 },
            signal,
          );
        return { ...(near !== undefined && found), peer, nodeId, hasAnswered: true, captures };
      }
    } catch {
      // The cause (connection, trust or timeout) is already reported in the peer list.
    }
    this.failed({ nodeId, collection }, signal);
    return { peer, nodeId, hasAnswered: false, captures: [] };
  }

  #lookUp(
    { peer, collection }: Target,
    { url, audience, asked, limit }: PeerQuery,
    { listBytes, contentBytes }: Allowance,
    signal: AbortSignal,
  ): Promise<Lookup | undefined> {
    const query = new URLSearchParams({ url, audience, ...asked, ...(collection !== undefined && { collection }) });
    const maxBytes = Math.min(listBytes, limit * CAPTURE_BYTES) + 3 * READ.headerChars;
    return this.#deps.reads.lookUp(peer.nodeId, query.toString(), { maxBytes, contentBytes }, signal);
  }
}

/** A peer refuses a longer address, and would then be skipped for all readers as if it had failed. */
function fitsRequest({ url, asked }: PeerQuery): boolean {
  const { length } = new URLSearchParams({ url, ...asked }).toString();
  const fitsSchema = url.length <= CAPTURE_LIST.urlChars && (asked["requested_url"]?.length ?? 0) <= READ.textChars;
  return fitsSchema && length <= QUERY_CHARS;
}

function isChosen({ nodeId, isTrusted, isMember }: KnownPeer, choice: View["peers"]): boolean {
  if (choice === undefined) return true;
  const isOfKind = choice.kind === "trusted" ? isTrusted : !isTrusted && isMember === true;
  return isOfKind && (choice.nodeId ?? nodeId) === nodeId;
}

function skipKey({ nodeId, collection = "" }: Skipped): string {
  return `${nodeId} ${collection}`;
}

function isTimeout(reason: unknown): boolean {
  return reason instanceof Error && reason.name === "TimeoutError";
}

/** Whether a URL stands for a request with a body (`archive/captures/post-append.ts`). */
export function hasRequestBody(url: string): boolean {
  return /[?&]__wb_method=/.test(url);
}

/** Drops captures of other URLs. The recorded URL lacks the request body, and may lack a session id. */
function matchingUrl(captures: readonly ListedCapture[], url: string): readonly ListedCapture[] {
  const keyOf = hasRequestBody(url) ? (one: string) => surt(one.replace(/\?.*/s, "")) : (one: string) => surt(one);
  const keys = [keyOf(url), keyOf(withoutSession(url))];
  const isRight = memoized((recorded) => keys.includes(keyOf(recorded)));
  return captures.filter((capture) => isRight(capture.url));
}

/** Most captures of a URL share a few spellings of it. */
function memoized<T>(compute: (url: string) => T): (url: string) => T {
  const known = new Map<string, T>();
  return (url) => {
    const value = known.get(url) ?? compute(url);
    known.set(url, value);
    return value;
  };
}
