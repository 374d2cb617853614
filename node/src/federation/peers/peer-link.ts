/**
 * The link to one peer: connects, authenticates both sides, maintains the session and its connections, and backs off
 * after failures.
 */

import { X509Certificate } from "node:crypto";
import type { FederationPeerEntry } from "../../contract/documents/documents.ts";
import type { PeerRoute } from "../../contract/reports/federation-reports.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Channel, OutgoingRequest, OutgoingResponse } from "../../platform/outgoing/channel.ts";
import { isPeerError, PeerError, peerFailure } from "../../platform/outgoing/errors.ts";
import { parseJsonBody, readUpTo } from "../../platform/outgoing/read-body.ts";
import type { DialTarget } from "../../platform/outgoing/tls-dialler.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { Session } from "../../protocol/handshake.ts";
import { Breaker, type BreakerState } from "./breaker.ts";
import { type CertificateCallsParts, callsByCertificate } from "./certificate-calls.ts";
import { isOfNode } from "./certificate-proof.ts";
import type { DialBack, DialBacks } from "./dial-backs.ts";
import { type HandshakeClientParts, type HandshakeResult, handshake } from "./handshake-client.ts";
import { OutgoingSession } from "./outgoing-session.ts";
import type { PeerTable } from "./peer-table.ts";
import { handshakeResultOf, reportedError, significantFailures } from "./route-failures.ts";
import { firstWorkingRoute, type RaceResult, type RouteProgress } from "./route-race.ts";
import { betterThan, type Route, rememberedFirst, routesTo, targetOf } from "./routes.ts";
import type { SeedRoutes } from "./seed-routes.ts";
import { needsCertificate, type Trust } from "./trust.ts";

/** Timeout of a complete handshake on one route. */
const HANDSHAKE_MS = 10_000;
/** A session is renewed in the background when less than this remains. */
const RENEW_BEFORE_MS = 60_000;
/** Retry delay after a peer refused to admit this node. Its operator may add the node at any time. */
const NOT_ADMITTED_PAUSE_MS = 20_000;
/** The same for a member of a group, which is about to get the list with a new member. */
const MEMBER_PAUSE = { firstMs: 1_000, maxMs: NOT_ADMITTED_PAUSE_MS, jitter: 0.2 } as const;
const ROUND_TRIPS = 9;

/** Intervals at which a link looks for a better route than the one in use. */
const BETTER_ROUTE = { firstMs: 60_000, maxMs: 1_800_000, jitter: 0.2 } as const;

/** A peer that has proved its key and admits this node. */
interface Proven extends Omit<HandshakeResult, "admission"> {
  readonly session: Session;
  readonly at: DialTarget;
}

/** The calls to unverified addresses in one attempt to connect, by `host:port`. Routes to one address share a call. */
type DialBacksBegun = Map<string, DialBack>;

/** Follows the steps of a handshake. */
export interface HandshakeObserver extends Pick<DialTarget, "onPlanned">, Pick<RouteProgress, "onConnected"> {
  /** TLS is established. */
  readonly onSecured?: () => void;
  /** The peer has proved its key. It may still refuse this node, or be refused. */
  readonly onProven?: (result: HandshakeResult) => void;
}

export interface PeerLinkParts extends HandshakeClientParts, CertificateCallsParts {
  readonly trust: Trust;
  readonly table: PeerTable;
  /** Of the federation document. */
  readonly authored: (nodeId: string) => FederationPeerEntry | undefined;
  readonly seeds?: SeedRoutes | undefined;
  readonly dialBacks: DialBacks;
  /** The routes in the reverse direction and through relays, as they are now. */
  readonly indirect?: ((nodeId: string) => readonly Route[]) | undefined;
  readonly handshakeEnded: (result: string) => void;
  /** See `Moves`. */
  readonly successorOf: (nodeId: string) => string | undefined;
  /** Called when a peer responds whose calls were paused after failures. */
  readonly reachable?: (nodeId: string) => void;
}

export class PeerLink {
  #nodeId: string;
  readonly #parts: PeerLinkParts;
  readonly #breaker = new Breaker();
  readonly #roundTripsMs: number[] = [];
  #open: OutgoingSession | undefined;
  /** The peer's time when the monotonic clock was 0. */
  #peerOriginMs: number | undefined;
  #opening: Promise<OutgoingSession> | undefined;
  /** Why no handshake is attempted, and until when. */
  #pause: { readonly sinceMs: number; readonly untilMs: number; readonly error: PeerError } | undefined;
  #refusals = 0;
  /** Of the last session. */
  #route: PeerRoute | undefined;
  /** When the last call succeeded, unless one has failed since. Epoch milliseconds. */
  respondedMs: number | undefined;
  #better = { tries: 0, dueMs: 0 };
  readonly #closed = new AbortController();

  constructor(nodeId: string, parts: PeerLinkParts) {
    this.#nodeId = nodeId;
    this.#parts = parts;
  }

  get isConnected(): boolean {
    const nowMs = this.#parts.nowMs();
    const isBeingRenewed = this.#opening !== undefined && this.#roundTripsMs.length > 0;
    const isOpen = this.#open !== undefined && nowMs < this.#open.endsAtMs;
    return (isOpen || isBeingRenewed) && this.#breaker.state(nowMs) === "closed";
  }

  get isByCertificate(): boolean {
    return this.isConnected && this.#open?.isByCertificate === true;
  }

  /** The route in use; `undefined` while the link is not connected. */
  get route(): PeerRoute | undefined {
    return this.isConnected ? this.#route : undefined;
  }

  get breaker(): BreakerState {
    return this.#breaker.state(this.#parts.nowMs());
  }

  get rttMs(): number | undefined {
    return [...this.#roundTripsMs].sort((a, b) => a - b)[this.#roundTripsMs.length >> 1];
  }

  /** How far the peer's clock is ahead of this node's; `undefined` without a session. */
  get clockAheadMs(): number | undefined {
    return this.isConnected ? this.#open?.clockAheadMs : undefined;
  }

  /** By the last handshake. A jump of this node's clock ends the session, and does not change this. */
  get peerTimeMs(): number | undefined {
    return this.#peerOriginMs === undefined ? undefined : this.#peerOriginMs + performance.now();
  }

  /**
   * A handshake that ignores the backoff, and whose session is not used.
   *
   * @throws {PeerError} @throws the signal's reason
   */
  async test(route: Route, observer: HandshakeObserver, signal: AbortSignal): Promise<void> {
    const { channel } = await this.#handshakeAcrossMove(route, { ...observer, signal }, new Map());
    await channel.destroy();
  }

  resetBackoff(): void {
    this.#pause = undefined;
    this.#breaker.resetBackoff(this.#parts.nowMs());
  }

  endSession(): void {
    this.#drop();
  }

  /** Switches the link to the peer's new node id, keeping the session. */
  follow(nodeId: string): void {
    this.#nodeId = nodeId;
  }

  /** @throws {PeerError} @throws the signal's reason */
  async connect(signal: AbortSignal): Promise<void> {
    await this.#guarded(signal, async () => void (await this.#opened(signal)));
  }

  /**
   * If the peer no longer accepts the session, or it ended because of a new certificate, the call is retried once with
   * a new session.
   *
   * @param take - reads the part of the response that determines whether the call succeeded
   * @throws {PeerError} @throws the signal's reason
   */
  async call<T>(
    request: OutgoingRequest,
    signal: AbortSignal,
    take: (response: OutgoingResponse) => Promise<T>,
  ): Promise<T> {
    const send = async (): Promise<T> => {
      const open = await this.#opened(signal);
      const response = await this.#sendOnce(open, request, signal);
      if (response !== undefined && response.status !== 401) return take(response);
      await response?.body.dump();
      if (this.#open === open) this.#drop();
      return take(await this.#send(await this.#opened(signal), request, signal));
    };
    // A host cannot tell a connection that was never attempted from an outage, and would back off in turn.
    const result = await this.#guarded(signal, send, { ignoresBreaker: request.upgrade !== undefined });
    this.respondedMs = this.#parts.nowMs();
    return result;
  }

  /** See `PeerLinks`. @throws the signal's reason */
  async withoutSession(path: string, maxBytes: number, signal: AbortSignal): Promise<unknown> {
    const { trust } = this.#parts;
    if (trust.admits(this.#nodeId).kind === "refused" && !trust.mayDial(this.#nodeId)) return undefined;
    const outgoing = await import("../../platform/outgoing/channel.ts");
    const entry = this.#parts.table.get(this.#nodeId);
    for (const route of rememberedFirst(this.routes(), entry).filter((one) => this.#isKnown(one))) {
      const channel = new outgoing.Channel(targetOf(route, this.#parts));
      channel.accept((spki) => this.#pinned(route.endpoint, spki));
      try {
        const limit = anySignal([signal, this.#closed.signal, AbortSignal.timeout(HANDSHAKE_MS)]);
        const { status, body } = await channel.request({ method: "GET", path, headers: {} }, limit);
        const bytes = await readUpTo(body, maxBytes);
        if (status === 200) return parseJsonBody(bytes);
      } catch {
        signal.throwIfAborted();
      } finally {
        await channel.destroy();
      }
    }
    return undefined;
  }

  /** Closes everything immediately, even in the middle of a response. */
  async destroy(): Promise<void> {
    this.#closed.abort(new PeerError("NOT_TRUSTED", { nodeId: this.#nodeId, reason: "it was removed" }));
    const open = this.#open;
    this.#open = undefined;
    await open?.destroy();
  }

  /**
   * @returns `undefined` when the peer presented a new certificate, which ended the session before anything was sent
   */
  async #sendOnce(
    open: OutgoingSession,
    request: OutgoingRequest,
    signal: AbortSignal,
  ): Promise<OutgoingResponse | undefined> {
    try {
      return await this.#send(open, request, signal);
    } catch (error) {
      if (this.#open !== open && isPeerError(error, ["TLS_FAILED"])) return undefined;
      throw error;
    }
  }

  #send(open: OutgoingSession, request: OutgoingRequest, signal: AbortSignal): Promise<OutgoingResponse> {
    const { nodeId, serviceKey, nowMs } = this.#parts;
    const took = (ms: number) => {
      this.#roundTripsMs.push(ms);
      if (this.#roundTripsMs.length > ROUND_TRIPS) this.#roundTripsMs.shift();
    };
    return open.send(request, signal, { nodeId: nodeId(), serviceKey: serviceKey() }, { nowMs: nowMs(), took });
  }

  /** Checks trust and the breaker first, then records the outcome in the table and the breaker. */
  async #guarded<T>(signal: AbortSignal, work: () => Promise<T>, { ignoresBreaker = false } = {}): Promise<T> {
    signal.throwIfAborted();
    const { trust, nowMs } = this.#parts;
    const admission = trust.admits(this.#nodeId);
    if (!trust.mayDial(this.#nodeId) && (admission.kind === "refused" || admission.kind === "pending")) {
      const reason = admission.kind === "pending" ? "it has not been added as a peer" : `refused (${admission.reason})`;
      throw new PeerError("NOT_TRUSTED", { nodeId: this.#nodeId, reason });
    }
    // A clock that is set back ends the pause.
    if (this.#pause !== undefined && nowMs() >= this.#pause.sinceMs && nowMs() < this.#pause.untilMs)
      throw this.#pause.error;
    const closed = this.#breaker.enter(nowMs());
    // Its outcome is not recorded, because the breaker would take it for that of its trial call.
    if (closed !== undefined && ignoresBreaker) return work();
    if (closed !== undefined) throw new PeerError("BREAKER_OPEN", { retryAfterMs: closed.waitMs, last: closed.last });
    try {
      const result = await work();
      const wasUnreachable = this.breaker !== "closed";
      this.#breaker.succeeded();
      if (wasUnreachable) this.#parts.reachable?.(this.#nodeId);
      return result;
    } catch (error) {
      this.respondedMs = undefined;
      this.#recordFailure(error);
      throw error;
    }
  }

  #recordFailure(error: unknown): void {
    // Closing the link interrupts its calls, which says nothing about the peer.
    if (this.#closed.signal.aborted) return;
    const { nowMs, table } = this.#parts;
    if (!(error instanceof PeerError)) {
      const isLate = error instanceof Error && error.name === "TimeoutError";
      if (isLate) this.#failed("the request timed out");
      else this.#breaker.left();
      return;
    }
    const known = error;
    const failure = peerFailure(known);
    if (failure !== undefined) table.failed(this.#nodeId, failure);
    if (known.code === "NOT_ADMITTED" || known.code === "TOO_MANY") {
      const { retryAfterMs } = known.details as { readonly retryAfterMs?: number };
      this.#pause = { sinceMs: nowMs(), untilMs: nowMs() + (retryAfterMs ?? this.#pauseAfterRefusal()), error: known };
      // The peer answered, so it does not count as unreachable.
      this.#breaker.succeeded();
    } else if (failure === undefined) this.#breaker.left();
    else this.#failed(known.message);
  }

  /** Concurrent calls share a refusal. */
  #pauseAfterRefusal(): number {
    const { trust, nowMs } = this.#parts;
    if (trust.memberOf(this.#nodeId) === undefined) return NOT_ADMITTED_PAUSE_MS;
    if (nowMs() >= (this.#pause?.untilMs ?? 0)) this.#refusals += 1;
    return backoffMs(MEMBER_PAUSE, this.#refusals);
  }

  /** A session is tied to its route. If that keeps failing and there is another, the next call starts with a handshake. */
  #failed(reason: string): void {
    this.#breaker.failed(this.#parts.nowMs(), reason);
    if (this.#open === undefined || this.breaker === "closed") return;
    if (this.#route !== "direct" || new Set(this.routes().map(({ endpoint }) => endpoint)).size > 1) this.#drop();
  }

  /** Returns the session, and renews it in the background if it is about to expire. */
  async #opened(signal: AbortSignal): Promise<OutgoingSession> {
    const nowMs = this.#parts.nowMs();
    const open = this.#open;
    if (open !== undefined && nowMs < open.endsAtMs && this.#parts.trust.isAdmitted(this.#nodeId)) {
      if (nowMs > open.endsAtMs - RENEW_BEFORE_MS)
        this.#openOnce().catch((error: unknown) => this.#recordFailure(error));
      else if (this.#route !== undefined && this.#route !== "direct" && nowMs >= this.#better.dueMs)
        this.#tryBetterRoutes(this.#route).catch(() => undefined);
      return open;
    }
    return unlessAborted(this.#openOnce(), signal);
  }

  /** All callers share one handshake, which continues if the first of them aborts. */
  #openOnce(): Promise<OutgoingSession> {
    this.#opening ??= this.#handshakes().finally(() => {
      this.#opening = undefined;
    });
    return this.#opening;
  }

  async #handshakes(): Promise<OutgoingSession> {
    const { table, handshakeEnded } = this.#parts;
    const entry = table.get(this.#nodeId);
    const { working, failures } = await this.#race(rememberedFirst(this.routes(), entry));
    for (const { error } of significantFailures(failures, working?.route)) handshakeEnded(handshakeResultOf(error));
    if (working !== undefined) return this.#admitted(working.result, working.route);
    const failure: unknown = reportedError(failures, entry) ?? new PeerError("NO_ENDPOINT", { nodeId: this.#nodeId });
    throw failure;
  }

  /** Runs in the background. Its failures are expected, so they are neither counted nor reported. */
  async #tryBetterRoutes(current: PeerRoute): Promise<void> {
    this.#better = { tries: this.#better.tries + 1, dueMs: Number.POSITIVE_INFINITY };
    try {
      const { working } = await this.#race(betterThan(current, this.routes()));
      if (working !== undefined) await this.#admitted(working.result, working.route);
    } finally {
      this.#scheduleBetterRoutes(this.#better.tries);
    }
  }

  #scheduleBetterRoutes(tries: number): void {
    this.#better = { tries, dueMs: this.#parts.nowMs() + backoffMs(BETTER_ROUTE, tries + 1) };
  }

  routes(): readonly Route[] {
    const { authored, seeds, table, indirect, trust } = this.#parts;
    const nodeId = this.#nodeId;
    return routesTo({
      authored: authored(nodeId)?.endpoints ?? [],
      seeds: seeds?.to(nodeId),
      entry: table.get(nodeId),
      named: trust.signedAddressesOf(nodeId),
      indirect: indirect?.(nodeId),
    });
  }

  /** @throws why the link was closed */
  async #race(routes: readonly Route[]): Promise<RaceResult<Proven>> {
    const begun: DialBacksBegun = new Map();
    const discard = ({ channel }: Proven) => void channel.destroy().catch(() => undefined);
    const attempt = (route: Route, progress: RouteProgress) => this.#handshakeAcrossMove(route, progress, begun);
    const outcome = await firstWorkingRoute(routes, { attempt, discard });
    if (this.#closed.signal.aborted && outcome.working !== undefined) discard(outcome.working.result);
    this.#closed.signal.throwIfAborted();
    return outcome;
  }

  /** A peer that has moved fails the handshake for its former id. If the link has followed it, it tries once more. */
  async #handshakeAcrossMove(route: Route, progress: RouteProgress, begun: DialBacksBegun): Promise<Proven> {
    try {
      return await this.#handshakeBy(route, progress, begun);
    } catch (error) {
      if (!this.#isFollowedMove(error)) throw error;
      // An identity change must not trigger the alert for mismatches.
      this.#parts.handshakeEnded("moved");
      return this.#handshakeBy(route, progress, begun);
    }
  }

  /** Whether a handshake found the node id to which this link has moved on in the meantime. */
  #isFollowedMove(error: unknown): boolean {
    if (!(error instanceof PeerError) || error.code !== "IDENTITY_MISMATCH") return false;
    return (error.details as { readonly actual?: string }).actual === this.#nodeId;
  }

  /** Other addresses are unverified, and are called only within the limits of `DialBacks`. */
  #isKnown({ endpoint, isAuthored }: Route): boolean {
    const { trust, table } = this.#parts;
    if (isAuthored === true || trust.isNamed(this.#nodeId)) return true;
    const isSigned = trust.signedAddressesOf(this.#nodeId)?.includes(endpoint) === true;
    return isSigned || table.get(this.#nodeId)?.lastWorked === endpoint;
  }

  /** @throws {PeerError} `UNPROVEN` */
  #dialBackFor(route: Route, begun: DialBacksBegun): DialBack | undefined {
    const { dialBacks } = this.#parts;
    const { endpoint, stream } = route;
    if (stream !== undefined || this.#isKnown(route)) return undefined;
    const { host } = new URL(endpoint);
    const dialBack = begun.get(host) ?? dialBacks.begin(this.#nodeId, endpoint);
    begun.set(host, dialBack);
    return dialBack;
  }

  async #handshakeBy(
    route: Route,
    { onPlanned, onConnected, onSecured, onProven, signal: lost }: RouteProgress & HandshakeObserver,
    begun: DialBacksBegun,
  ): Promise<Proven> {
    const { endpoint } = route;
    this.#closed.signal.throwIfAborted();
    const dialBack = this.#dialBackFor(route, begun);
    const at = targetOf(route, this.#parts, { onResolved: dialBack?.onResolved, onPlanned, onConnected });
    const timeout = AbortSignal.timeout(HANDSHAKE_MS);
    try {
      const signal = anySignal([timeout, lost, this.#closed.signal]);
      const checkKey = (spki: string) => {
        onSecured?.();
        return this.#pinned(endpoint, spki);
      };
      const result = await handshake(this.#parts, at, this.#nodeId, checkKey, signal);
      onProven?.(result);
      dialBack?.proven();
      this.#parts.table.learn(result.signed, "verified", "handshake");
      const refused = await this.#refusalOf(result, endpoint);
      const admission = refused === undefined ? result.admission : { refusal: refused };
      if ("session" in admission) return { ...result, session: admission.session, at };
      await result.channel.destroy();
      throw admission.refusal;
    } catch (error) {
      if (timeout.aborted && !(error instanceof PeerError)) {
        const reason = `no handshake within ${HANDSHAKE_MS} ms`;
        throw new PeerError("UNREACHABLE", { endpoint, reason, isHandshakeLate: true }, { cause: error });
      }
      throw error;
    }
  }

  /** Why a peer that proved its key is still refused: its certificate, its version or a pin. */
  async #refusalOf(
    { signed: { record }, chain, spki }: HandshakeResult,
    endpoint: string,
  ): Promise<PeerError | undefined> {
    const [leaf] = chain;
    const isOwn = leaf !== undefined && isOfNode(new X509Certificate(leaf), record.node_id, record.tls_spki);
    const admission = await this.#parts.trust.admitVerified(record, isOwn ? chain : []);
    if (needsCertificate(admission)) return new PeerError("CERTIFICATE_REFUSED", { endpoint });
    if (admission.kind === "refused" && admission.reason === "version")
      return new PeerError("VERSION_UNSUPPORTED", { versions: record.versions });
    return this.#pinned(endpoint, spki);
  }

  async #admitted(
    { channel, session, signed, spki, clockAheadMs, at }: Proven,
    route: Route,
  ): Promise<OutgoingSession> {
    const known = new Set([spki, ...signed.record.tls_spki]);
    const keyOn = (on: Channel) => (offered: string) => this.#keyOfSession(on, known, offered);
    channel.accept(keyOn(channel));
    channel.usePool();
    const endsAtMs = this.#parts.nowMs() + session.expires_in_ms;
    const { authored, trust, table, handshakeEnded } = this.#parts;
    const named = { authored: authored(this.#nodeId)?.endpoints ?? [], isNamed: trust.isNamed(this.#nodeId) };
    const hasAddress = route.stream === undefined;
    const peer = { record: signed.record, at, ...named };
    const byCertificate = hasAddress ? await callsByCertificate(peer, this.#parts, keyOn) : undefined;
    const endpoint = channel.baseUrl;
    const open = new OutgoingSession({ session, channel, endsAtMs, signed, endpoint, clockAheadMs, byCertificate });
    this.#drop();
    this.#open = open;
    this.#peerOriginMs = this.#parts.nowMs() + clockAheadMs - performance.now();
    this.#refusals = 0;
    if (route.kind !== this.#route) this.#scheduleBetterRoutes(0);
    this.#route = route.kind;
    table.worked(this.#nodeId, hasAddress ? route.endpoint : undefined, route.kind);
    handshakeEnded("accepted");
    return open;
  }

  /**
   * A certificate key that the record does not list requires a new handshake: the peer may have renewed its
   * certificate.
   */
  #keyOfSession(channel: Channel, known: ReadonlySet<string>, spki: string): PeerError | undefined {
    if (known.has(spki)) return this.#pinned(channel.endpoint, spki);
    if (this.#open?.isOn(channel) === true) this.#drop();
    return new PeerError("TLS_FAILED", { endpoint: channel.endpoint, reason: "its certificate key has changed" });
  }

  #pinned(endpoint: string, spki: string): PeerError | undefined {
    const admission = this.#parts.trust.admits(this.#nodeId);
    const pins = [
      ...(this.#parts.authored(this.#nodeId)?.pins ?? []),
      ...(admission.kind === "trusted" ? admission.pins : []),
    ];
    if (pins.length === 0 || pins.includes(spki)) return undefined;
    return new PeerError("PIN_MISMATCH", { endpoint, actual: spki });
  }

  /** Running calls on the old connections may finish. */
  #drop(): void {
    const open = this.#open;
    this.#open = undefined;
    open?.close().catch(() => undefined);
  }
}
