/**
 * Occasionally verifies a peer's hit: after the user has the response, the page is fetched from the peer and scored
 * locally. A peer that overstated a page is demoted for a day: other peers are preferred, and its hits are treated as
 * untrusted.
 */

import type { ParsedQuery } from "../../archive/archive.ts";
import { isDocument } from "../../archive/captures/document-formats.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { type Clock, Deadline } from "../../platform/lifecycle/deadline.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { IndexQuery } from "../../search/query/index-query.ts";
import type { RecordedPage, ScoredPage } from "../../search/query/score-page.ts";
import { matchedByStems } from "../../search/syntax/query-clauses.ts";
import type { KnownPeer, PeerCalls, PeerDirectory } from "../peers/peer-calls.ts";
import { claimHolds, hasOtherReading } from "./claims.ts";
import { type FetchedPage, fetchPage, fetchRenderedText } from "./fetch-page.ts";
import type { Leaf, LeafHit, LeafPresentation } from "./leaf-response.ts";
import { wordsOf } from "./may-match.ts";
import type { CheckResult, FederatedMetrics } from "./metrics.ts";
import { isConnectionError, noLongerNeeded } from "./peer-client.ts";

/** Fraction of responses with peer hits that are followed by a check. */
const CHECK_RATE = 0.1;
/** A check takes about 300 ms of processor time. With this pause, checks take a hundredth of a core at most. */
const PAUSE_MS = 30_000;
/** Enough for a large page over a slow connection. */
export const FETCH_MS = 20_000;
const SCORE_MS = 30_000;
const TTL_MS = 24 * 3_600_000;

export interface SpotChecksDeps {
  readonly calls: Pick<PeerCalls, "stream">;
  readonly directory: PeerDirectory;
  readonly scorePage: (
    page: RecordedPage,
    query: Omit<IndexQuery, "scopes">,
    signal: AbortSignal,
  ) => Promise<ScoredPage | undefined>;
  readonly clock: Clock;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
  readonly metrics: Pick<FederatedMetrics, "checked">;
  readonly logger: Pick<Logger, "warn">;
}

/** A hit that the user saw, and the peer that sent it. */
export interface ShownHit {
  readonly leaf: Pick<Leaf, "nodeId" | "stats" | "isAsWritten" | "isByStems">;
  readonly hit: LeafHit;
}

/** A query, with the languages whose word forms were searched for. */
type CheckedQuery = ParsedQuery & { readonly languages: readonly string[] };

type ClaimedHit = { readonly [Field in "features" | "shown" | "urlkey" | "indexedTitle"]: NonNullable<LeafHit[Field]> };

/** The ways in which an honest peer may have matched the words. During its upgrade, some pages have only stems. */
function possibleQueries(query: CheckedQuery, { isAsWritten, isByStems }: ShownHit["leaf"]): readonly CheckedQuery[] {
  if (isByStems === true) return [matchedByStems(query)];
  return isAsWritten === true ? [query] : [query, matchedByStems(query)];
}

export class SpotChecks {
  readonly #deps: SpotChecksDeps;
  /** By node id, when each false claim expires. */
  readonly #falseClaims = new Map<string, readonly number[]>();
  readonly #closed = new AbortController();
  #nextMs = 0;

  constructor(deps: SpotChecksDeps) {
    this.#deps = deps;
  }

  /** The same peers, with less weight and no trust for those that made false claims. */
  withDemotions(peers: readonly KnownPeer[]): readonly KnownPeer[] {
    return peers.map((peer) => {
      const falseClaims = this.#falseClaimsOf(peer.nodeId).length;
      return falseClaims === 0 ? peer : { ...peer, weight: peer.weight / 2 ** falseClaims, isTrusted: false };
    });
  }

  /** Occasionally checks one of these hits in the background. */
  offer(query: ParsedQuery, languages: readonly string[], hits: readonly ShownHit[]): void {
    const { clock, random } = this.#deps;
    const nowMs = clock.monotonicMs();
    if (hits.length === 0 || nowMs < this.#nextMs || random() < 1 - CHECK_RATE) return;
    this.#nextMs = nowMs + PAUSE_MS;
    const chosen = hits[Math.floor(random() * hits.length)];
    if (chosen !== undefined) void this.#check({ ...query, languages }, chosen);
  }

  close(): void {
    this.#closed.abort(noLongerNeeded());
  }

  /** Never throws. */
  async #check(query: CheckedQuery, { leaf, hit }: ShownHit): Promise<void> {
    const { nodeId, stats } = leaf;
    const { clock, metrics, logger } = this.#deps;
    const languages = [...new Set([...query.languages, ...(stats?.languages ?? [])])];
    const queries = possibleQueries({ ...query, languages }, leaf);
    const result = await this.#resultOf(queries, nodeId, hit).catch((): CheckResult => "failed");
    metrics.checked(result);
    const isUntrusted = !this.#deps.directory.known().some((peer) => peer.nodeId === nodeId && peer.isTrusted);
    // A plain peer may serve no captures. An untrusted peer that serves none is demoted anyway.
    if (result !== "false" && !(result === "withheld" && isUntrusted)) return;
    this.#falseClaims.set(nodeId, [...this.#falseClaimsOf(nodeId), clock.monotonicMs() + TTL_MS]);
    logger.warn(
      { peer: nodeId, url: hit.shown?.url, timestamp: hit.shown?.timestamp, claimed: hit.features, result },
      "a peer's hit failed a spot check: the peer is demoted for a day",
    );
  }

  async #resultOf(queries: readonly CheckedQuery[], nodeId: string, hit: LeafHit): Promise<CheckResult> {
    const { features, shown, urlkey } = hit;
    if (features === undefined || shown === undefined) return "failed";
    const fetched = await this.#fetch(nodeId, shown, fetchPage);
    if (fetched === undefined) return "withheld";
    const claimed = { features, shown, urlkey, indexedTitle: hit.indexedTitle ?? shown.title };
    const result = await this.#compareAll(queries, claimed, fetched);
    if (result !== "false" || fetched.isShownText) return result;
    // The hit may be in a rendered text that has the same time as its page.
    const rendered = await this.#fetch(nodeId, shown, fetchRenderedText);
    return rendered === undefined ? result : this.#compareAll(queries, claimed, rendered);
  }

  /** A claim is false only if it is false for every query. */
  async #compareAll(queries: readonly CheckedQuery[], claimed: ClaimedHit, fetched: FetchedPage): Promise<CheckResult> {
    for (const query of queries) {
      const result = await this.#compare(query, claimed, fetched);
      if (result !== "false") return result;
    }
    return "false";
  }

  async #compare(
    query: CheckedQuery,
    { features, shown, urlkey, indexedTitle }: ClaimedHit,
    fetched: FetchedPage,
  ): Promise<CheckResult> {
    const { clock, scorePage } = this.#deps;
    const { url, timestamp, mime, title } = shown;
    // The peer indexed the whole document, and a truncated one cannot be read.
    if (fetched.isCut && isDocument(mime)) return "failed";
    using deadline = new Deadline(clock, SCORE_MS, this.#closed.signal);
    const page = { url, urlkey, timestamp, mime, title: indexedTitle, shownTitle: title, ...fetched };
    const found = await scorePage(page, query, deadline.signal);
    const searched = { words: wordsOf(query.groups), languages: query.languages };
    if (claimHolds({ url, title, features }, searched, found)) return "true";
    return hasOtherReading(searched, found) ? "failed" : "false";
  }

  /**
   * Fetches the page of a hit. A peer that stalls or disconnects is treated like one that refuses.
   *
   * @throws when the peer could not be contacted, or when this node stops
   */
  async #fetch(nodeId: string, shown: LeafPresentation, fetchFrom: typeof fetchPage): Promise<FetchedPage | undefined> {
    const { calls, clock } = this.#deps;
    const ended = new AbortController();
    const stop = anySignal([this.#closed.signal, ended.signal]);
    using deadline = new Deadline(clock, FETCH_MS, stop, noLongerNeeded);
    try {
      return await fetchFrom(calls, nodeId, shown, deadline.signal);
    } catch (error) {
      if (this.#closed.signal.aborted || isConnectionError(error)) throw error;
      return undefined;
    } finally {
      ended.abort(noLongerNeeded());
    }
  }

  #falseClaimsOf(nodeId: string): readonly number[] {
    return (this.#falseClaims.get(nodeId) ?? []).filter((untilMs) => untilMs > this.#deps.clock.monotonicMs());
  }
}
