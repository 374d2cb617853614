/**
 * Sends a query to one peer and classifies the outcome; a failure is a status, not an exception. Slow requests are
 * hedged, and peers that failed before get trial queries.
 */

import type { Audience } from "../../archive/services/view.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";
import { requestedWaitMs } from "../../model/crawls/retry-after.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { type Clock, Deadline } from "../../platform/lifecycle/deadline.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import { CONDITIONS_FEATURE, SITE_PATHS_FEATURE } from "../../protocol/limits.ts";
import { REQUEST_ID_HEADER } from "../../protocol/request-id.ts";
import { SEARCH_LIMITS, type SearchRequestMessage } from "../../protocol/search-messages.ts";
import { WORD_FORMS_FEATURE, withoutWordForms } from "../../protocol/word-forms.ts";
import { isTimeout, SearchError } from "../../search/errors.ts";
import { filtersByPath } from "../../search/query-parser.ts";
import type { KnownPeer, PeerCall, PeerCalls } from "../peers/peer-calls.ts";
import {
  type Leaf,
  type ValidatedResponse,
  validateResponse,
  withoutWithheld,
  withUncheckedMatches,
} from "./leaf-response.ts";
import type { FederatedMetrics } from "./metrics.ts";
import { OVERLOAD_STATUSES, type PeerHealth } from "./peer-health.ts";
import type { PeerSearchStatus } from "./peer-selection.ts";

/** The time that this node reserves for merging the responses. */
export const MERGE_MS = 10;
/** Timeout of a trial. A slower peer is of no use to waiting users. */
const TRIAL_TIMEOUT_MS = 2_000;
const MAX_TRIALS = 8;
/** A timeout counts as a failure only if the peer had at least this much time. */
const FAIR_TIMEOUT_MS = 1_000;
/** Hedged requests per original request. */
const HEDGE_RATE = 0.05;
/** Maximum number of hedged requests in a row, after a quiet period. */
const HEDGE_BURST = 3;

/** The outcome of querying one archive. */
export interface Outcome {
  readonly status: PeerSearchStatus;
  readonly tookMs: number;
  /** True when the missing response does not count against the peer: its connection counts it, or the query was bad. */
  readonly isExcused?: boolean;
  /** How long an overloaded peer asks not to be queried. */
  readonly retryAfterMs?: number | undefined;
  /** Absent when there was no usable response. */
  readonly leaf?: Leaf;
}

export interface PeerQuery {
  /** Without the time budget, which is added when it is sent. */
  readonly message: SearchRequestMessage;
  /** Number of words in the query, as counted in responses. */
  readonly units: number;
  /** The same for all requests of one search. */
  readonly requestId?: string;
  /** Set if the peer is asked as a holder of mirrors. */
  readonly mirrors?: {
    /** The peer's names for them. */
    readonly names: readonly string[];
    /** It is asked for nothing else. */
    readonly isOnlyMirrors: boolean;
    /** Applies their rules and local names. */
    readonly shown: (leaf: Leaf, signal: AbortSignal) => Promise<Leaf>;
  };
}

/** Calls over addresses of peers that other calls do not use. */
export interface AlternateAddresses extends Pick<PeerCalls, "json"> {
  /** Whether a session exists. If not, one is opened in the background for next time. */
  readonly isReady: (nodeId: string) => boolean;
}

export interface PeerClientDeps {
  readonly calls: Pick<PeerCalls, "json">;
  readonly alternates: AlternateAddresses;
  readonly health: PeerHealth;
  /** Finds the hits of peers that this archive does not show. */
  readonly withheld: Withheld;
  /** Whether it could also withhold matches that a peer counts and does not send. */
  readonly hasRestrictions: (audience: Audience) => Promise<boolean>;
  readonly clock: Clock;
  readonly metrics: Pick<FederatedMetrics, "asked">;
}

type PeerResponse = Awaited<ReturnType<PeerCalls["json"]>>;

/**
 * The abort reason for calls whose response is no longer needed. It is not a timeout: the connection would count a
 * timeout as a failure of the peer, and that would also affect gossip and sync.
 */
export const noLongerNeeded = (): Error => new DOMException("the search continues without this peer", "AbortError");

export class PeerClient {
  readonly #deps: PeerClientDeps;
  /** The peers with a trial in progress. */
  readonly #trials = new Set<string>();
  #hedgeTokens = 1;

  constructor(deps: PeerClientDeps) {
    this.#deps = deps;
  }

  /** Never throws. The caller may stop waiting earlier, so it records the outcome itself: {@link record}. */
  async search(peer: KnownPeer, query: PeerQuery, deadline: Deadline): Promise<Outcome> {
    const { message, units, mirrors } = query;
    const { clock } = this.#deps;
    const startedMs = clock.monotonicMs();
    const tookMs = (): number => Math.round(clock.monotonicMs() - startedMs);
    if (lacksPaths(peer, message)) return { status: "unsupported", tookMs: 0 };
    const isByStems = !hasWordForms(peer);
    const body = messageFor(peer, message, deadline);
    // The names of collections and the hits of a second round can make a long query too long.
    if (Buffer.byteLength(JSON.stringify(body)) > SEARCH_LIMITS.requestBytes) {
      return { status: "refused", tookMs: 0, isExcused: true };
    }
    try {
      const response = await this.#send(peer.nodeId, searchCall(body, query), deadline.signal);
      if (lacksCondition(peer, message, response)) return { status: "unsupported", tookMs: tookMs() };
      if (response.status !== 200) {
        return {
          status: statusOfHttpError(response.status),
          tookMs: tookMs(),
          retryAfterMs: retryAfterOf(response),
          // A peer that rejects this query as invalid may still accept the next.
          isExcused: response.status === 400,
        };
      }
      const expected = { nodeId: peer.nodeId, size: message.size ?? SEARCH_LIMITS.size, depth: message.depth, units };
      const validated = validateResponse(response.body, expected);
      if (validated === undefined) return { status: "incompatible", tookMs: tookMs() };
      const status = statusOfResponse(validated);
      if (status === "timeout") return { status, tookMs: tookMs(), isExcused: true };
      const sent = isByStems ? { ...validated.leaf, isByStems, isAsWritten: false } : validated.leaf;
      const leaf = await this.#shown(sent, query, deadline.signal);
      const lacksMirror = mirrors?.names.some((name) => leaf.collections?.includes(name) === false) === true;
      return { status: lacksMirror ? "refused" : status, leaf, tookMs: tookMs() };
    } catch (error) {
      if (deadline.signal.aborted) return { status: "timeout", tookMs: tookMs() };
      return { status: statusOfError(error), tookMs: tookMs(), isExcused: isConnectionError(error) };
    }
  }

  /** A mirror has only its own rules. All other hits of peers pass those of every collection. */
  async #shown(sent: Leaf, { message, mirrors }: PeerQuery, signal: AbortSignal): Promise<Leaf> {
    const { withheld, hasRestrictions } = this.#deps;
    const audience = message.audience === "member" ? "member" : "public";
    const checked = (await hasRestrictions(audience)) ? withUncheckedMatches(sent) : sent;
    const leaf = (await mirrors?.shown(checked, signal)) ?? checked;
    if (mirrors?.isOnlyMirrors === true) return leaf;
    return withoutWithheld(leaf, (hits) => withheld(hits, signal, audience), signal);
  }

  /**
   * Queries a peer with a deadline of its own, and records the outcome. The user's search need not wait: a trial
   * continues in the background and decides whether the peer is queried again.
   *
   * @returns `undefined` when this peer, or too many others, already have a trial in progress
   */
  async trial(peer: KnownPeer, query: PeerQuery): Promise<Outcome | undefined> {
    const { health, clock } = this.#deps;
    if (this.#trials.size >= MAX_TRIALS || this.#trials.has(peer.nodeId)) return undefined;
    this.#trials.add(peer.nodeId);
    try {
      health.trialStarted(peer.nodeId);
      const startedMs = clock.monotonicMs();
      using deadline = new Deadline(clock, TRIAL_TIMEOUT_MS, new AbortController().signal, noLongerNeeded);
      const inTime = await untilAborted(this.search(peer, query, deadline), deadline.signal);
      const outcome = inTime ?? { status: "timeout", tookMs: Math.round(clock.monotonicMs() - startedMs) };
      this.record(peer.nodeId, outcome, TRIAL_TIMEOUT_MS);
      return outcome;
    } finally {
      this.#trials.delete(peer.nodeId);
    }
  }

  /**
   * Records an outcome in the metrics and the peer's health.
   *
   * @param budgetMs - the time that the peer had
   */
  record(nodeId: string, { status, isExcused, retryAfterMs, leaf }: Outcome, budgetMs: number): void {
    const { health, metrics } = this.#deps;
    metrics.asked(status);
    if (retryAfterMs !== undefined) health.backOff(nodeId, retryAfterMs);
    else if (leaf !== undefined || status === "unsupported") health.succeeded(nodeId);
    else if (status === "timeout" && budgetMs < FAIR_TIMEOUT_MS) health.missed(nodeId, budgetMs);
    else if (isExcused) health.missed(nodeId);
    else health.failed(nodeId, status);
  }

  /** Sends a request that counts towards the peer's concurrency limit. */
  async #send(nodeId: string, call: PeerCall, signal: AbortSignal): Promise<PeerResponse> {
    const { health } = this.#deps;
    let response: PeerResponse | undefined;
    health.requestStarted(nodeId);
    try {
      response = await this.#sendHedged(nodeId, call, signal);
      return response;
    } finally {
      health.requestEnded(nodeId, response);
    }
  }

  /**
   * If a peer is slower than usual, repeats the request on another of its addresses, so that one slow route adds little
   * latency. Both requests are byte-identical, so that the peer can recognise them as one query.
   */
  async #sendHedged(nodeId: string, call: PeerCall, signal: AbortSignal): Promise<PeerResponse> {
    const { calls, alternates, health, clock } = this.#deps;
    const maxBytes = SEARCH_LIMITS.responseBytes;
    this.#hedgeTokens = Math.min(HEDGE_BURST, this.#hedgeTokens + HEDGE_RATE);
    const delayMs = health.p95LatencyMs(nodeId);
    if (delayMs === undefined || !alternates.isReady(nodeId)) return calls.json(nodeId, call, { maxBytes, signal });
    const finished = new AbortController();
    const options = { maxBytes, signal: anySignal([signal, finished.signal]) };
    const original = calls.json(nodeId, call, options);
    try {
      using delay = new Deadline(clock, delayMs, signal, noLongerNeeded);
      const isInTime = (await untilAborted(original, delay.signal)) !== undefined;
      if (isInTime || signal.aborted || this.#hedgeTokens < 1 || health.isBusy(nodeId)) return await original;
      this.#hedgeTokens -= 1;
      // Any response to the original request is used; a response to the hedged one only if it is successful.
      const hedged = alternates
        .json(nodeId, call, options)
        .then((response) => (response.status === 200 ? response : Promise.reject(new Error("hedged request failed"))));
      return await Promise.any([original, hedged]).catch(() => original);
    } finally {
      finished.abort(noLongerNeeded());
    }
  }
}

function searchCall(body: SearchRequestMessage, { requestId }: PeerQuery): PeerCall {
  const headers = requestId === undefined ? {} : { [REQUEST_ID_HEADER]: requestId };
  return { method: "POST", path: "/search", headers, body };
}

function messageFor(peer: KnownPeer, message: SearchRequestMessage, { leftMs }: Deadline): SearchRequestMessage {
  const budgetMs = Math.floor(leftMs - (peer.rttMs ?? 0) - MERGE_MS);
  const timeoutMs = Math.max(SEARCH_LIMITS.minTimeoutMs, budgetMs);
  return { ...(hasWordForms(peer) ? message : withoutWordForms(message)), timeout_ms: timeoutMs };
}

export function hasWordForms({ features }: KnownPeer): boolean {
  return features?.includes(WORD_FORMS_FEATURE) === true;
}

/** Such a peer would read the path as a part of the host, and find nothing. */
function lacksPaths({ features }: KnownPeer, message: SearchRequestMessage): boolean {
  return features?.includes(SITE_PATHS_FEATURE) !== true && filtersByPath(message);
}

/** Peers without the feature ignore a condition. They find too many pages, or refuse what remains of the query. */
function lacksCondition(
  { features }: KnownPeer,
  { condition }: SearchRequestMessage,
  { status, body }: PeerResponse,
): boolean {
  if (condition === undefined) return false;
  const isConfirmed = typeof body === "object" && body !== null && "condition" in body && body.condition === true;
  return status === 400 ? features?.includes(CONDITIONS_FEATURE) !== true : status === 200 && !isConfirmed;
}

/** The status of an archive that responded. */
export function statusOfResponse({ leaf, dropped, timedOut }: ValidatedResponse): PeerSearchStatus {
  if (leaf.stats === undefined) return "incompatible";
  if (timedOut && leaf.hits.length === 0 && leaf.stats.docs === 0) return "timeout";
  const isPartial = timedOut || dropped > 0 || (leaf.leftOut ?? []).length > 0;
  return isPartial ? "partial" : "ok";
}

/** HTTP statuses by which a peer refuses: temporarily, this caller, or this query. */
const REFUSALS = new Set([400, 401, 403, 429, 503]);

function statusOfHttpError(http: number): PeerSearchStatus {
  if (REFUSALS.has(http)) return "refused";
  // The peer is reachable: the query ran out of time there.
  if (http === 504) return "timeout";
  // An incompatible peer is up but cannot run this query: it has no search, no such path, or different rules.
  return http >= 500 && http !== 501 && http !== 508 ? "unreachable" : "incompatible";
}

/** Pause for an overloaded peer that sends no `Retry-After`. */
const DEFAULT_BACKOFF_MS = 1_000;

/** How long a peer asks not to be queried; `undefined` if it did not report overload. */
function retryAfterOf({ status, headers }: PeerResponse): number | undefined {
  if (!OVERLOAD_STATUSES.has(status)) return undefined;
  return requestedWaitMs(headers["retry-after"], Date.now()) ?? DEFAULT_BACKOFF_MS;
}

/** Exhaustive by type: a new code does not compile until it is mapped to a search status. */
const STATUS_BY_CODE: Readonly<Record<PeerError["code"], PeerSearchStatus>> = {
  UNREACHABLE: "unreachable",
  NO_TUNNEL: "unreachable",
  TUNNEL_FAILED: "unreachable",
  TLS_FAILED: "unreachable",
  IDENTITY_MISMATCH: "unreachable",
  PIN_MISMATCH: "unreachable",
  CERTIFICATE_REFUSED: "unreachable",
  ADDRESS_FORBIDDEN: "unreachable",
  UNPROVEN: "unreachable",
  NO_ENDPOINT: "unreachable",
  OWN_NODE: "unreachable",
  VERSION_UNSUPPORTED: "incompatible",
  ANSWER_TOO_LARGE: "incompatible",
  BAD_ANSWER: "incompatible",
  NOT_ADMITTED: "refused",
  NOT_TRUSTED: "refused",
  TOO_MANY: "refused",
  BREAKER_OPEN: "breaker_open",
};

/** The status of an archive whose search threw an error. */
export function statusOfError(error: unknown): PeerSearchStatus {
  if (error instanceof PeerError) return STATUS_BY_CODE[error.code];
  if (isTimeout(error)) return "timeout";
  return error instanceof SearchError ? "refused" : "unreachable";
}

/** Errors that the breaker of a connection does not count, because the peer did respond, though not as expected. */
const INVALID_RESPONSE_CODES: readonly string[] = ["ANSWER_TOO_LARGE", "BAD_ANSWER"] satisfies PeerError["code"][];

/** Whether a call failed before there was a response. */
export function isConnectionError(error: unknown): boolean {
  return error instanceof PeerError && !INVALID_RESPONSE_CODES.includes(error.code);
}
