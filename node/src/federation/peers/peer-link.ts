/**
 * The link to one peer: connects, authenticates both sides, maintains the session and its connections, and backs off
 * after failures.
 */
import { X509Certificate } from "node:crypto";
import type { FederationPeerEntry } from "../../contract/documents.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { AddressRule } from "../../platform/outgoing/address-filter.ts";
import type { Channel, OutgoingRequest, OutgoingResponse } from "../../platform/outgoing/channel.ts";
import { isPeerError, PeerError, type PeerErrorCode, peerFailure } from "../../platform/outgoing/errors.ts";
import type { DialTarget } from "../../platform/outgoing/tls-dialler.ts";
import { Breaker, type BreakerState } from "./breaker.ts";
import { type CertificateCallsParts, callsByCertificate } from "./certificate-calls.ts";
import { isOfNode } from "./certificate-proof.ts";
import type { DialBacks } from "./dial-backs.ts";
import { type HandshakeClientParts, type HandshakeResult, handshake } from "./handshake-client.ts";
import { OutgoingSession } from "./outgoing-session.ts";
import type { PeerTable } from "./peer-table.ts";
import { needsCertificate, type Trust } from "./trust.ts";

/** Timeout of a complete handshake at one endpoint. */
const HANDSHAKE_MS = 10_000;
/** A session is renewed in the background when less than this remains. */
const RENEW_BEFORE_MS = 60_000;
/** Retry delay after a peer refused to admit this node. Its operator may add the node at any time. */
const NOT_ADMITTED_PAUSE_MS = 20_000;
const ROUND_TRIPS = 9;

/** Errors that come from the peer itself. They would be the same at its other endpoints, so these are not tried. */
const FINAL: readonly PeerErrorCode[] = ["NOT_ADMITTED", "TOO_MANY", "CERTIFICATE_REFUSED", "VERSION_UNSUPPORTED"];

export interface PeerLinkParts extends HandshakeClientParts, CertificateCallsParts {
  readonly trust: Trust;
  readonly table: PeerTable;
  /** Of the federation document. */
  readonly authored: (nodeId: string) => FederationPeerEntry | undefined;
  readonly dialBacks: DialBacks;
  readonly handshakeEnded: (result: string) => void;
  /** See `Moves`. */
  readonly successorOf: (nodeId: string) => string | undefined;
}

export class PeerLink {
  #nodeId: string;
  readonly #parts: PeerLinkParts;
  readonly #breaker = new Breaker();
  readonly #roundTripsMs: number[] = [];
  #open: OutgoingSession | undefined;
  #opening: Promise<OutgoingSession> | undefined;
  /** Why no handshake is attempted, and until when. */
  #pause: { readonly untilMs: number; readonly error: PeerError } | undefined;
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

  get breaker(): BreakerState {
    return this.#breaker.state(this.#parts.nowMs());
  }

  get rttMs(): number | undefined {
    return [...this.#roundTripsMs].sort((a, b) => a - b)[this.#roundTripsMs.length >> 1];
  }

  resetBackoff(): void {
    this.#pause = undefined;
    this.#breaker.resetBackoff(this.#parts.nowMs());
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
    return this.#guarded(signal, async () => {
      const open = await this.#opened(signal);
      const response = await this.#sendOnce(open, request, signal);
      if (response !== undefined && response.status !== 401) return take(response);
      await response?.body.dump();
      if (this.#open === open) this.#drop();
      return take(await this.#send(await this.#opened(signal), request, signal));
    });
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
  async #guarded<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    signal.throwIfAborted();
    const { trust, nowMs } = this.#parts;
    const admission = trust.admits(this.#nodeId);
    if (!trust.mayDial(this.#nodeId) && (admission.kind === "refused" || admission.kind === "pending")) {
      const reason = admission.kind === "pending" ? "it has not been added as a peer" : `refused (${admission.reason})`;
      throw new PeerError("NOT_TRUSTED", { nodeId: this.#nodeId, reason });
    }
    if (this.#pause !== undefined && nowMs() < this.#pause.untilMs) throw this.#pause.error;
    const closed = this.#breaker.enter(nowMs());
    if (closed !== undefined) throw new PeerError("BREAKER_OPEN", { retryAfterMs: closed.waitMs, last: closed.last });
    try {
      const result = await work();
      this.#breaker.succeeded();
      return result;
    } catch (error) {
      this.#recordFailure(error);
      throw error;
    }
  }

  #recordFailure(error: unknown): void {
    const { nowMs, table } = this.#parts;
    if (!(error instanceof PeerError)) {
      const isLate = error instanceof Error && error.name === "TimeoutError";
      if (isLate) this.#breaker.failed(nowMs(), "the request timed out");
      else this.#breaker.left();
      return;
    }
    const known = error;
    const failure = peerFailure(known);
    if (failure !== undefined) table.failed(this.#nodeId, failure);
    if (known.code === "NOT_ADMITTED" || known.code === "TOO_MANY") {
      const { retryAfterMs } = known.details as { readonly retryAfterMs?: number };
      this.#pause = { untilMs: nowMs() + (retryAfterMs ?? NOT_ADMITTED_PAUSE_MS), error: known };
      // The peer answered, so it does not count as unreachable.
      this.#breaker.succeeded();
    } else if (failure === undefined) this.#breaker.left();
    else this.#breaker.failed(nowMs(), known.message);
  }

  /** Returns the session, and renews it in the background if it is about to expire. */
  async #opened(signal: AbortSignal): Promise<OutgoingSession> {
    const nowMs = this.#parts.nowMs();
    const open = this.#open;
    if (open !== undefined && nowMs < open.endsAtMs && this.#parts.trust.isAdmitted(this.#nodeId)) {
      if (nowMs > open.endsAtMs - RENEW_BEFORE_MS)
        this.#openOnce().catch((error: unknown) => this.#recordFailure(error));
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
    const errors: unknown[] = [];
    for (const endpoint of this.#endpoints()) {
      try {
        return await this.#handshakeAcrossMove(endpoint);
      } catch (error) {
        if (this.#closed.signal.aborted) throw this.#closed.signal.reason;
        errors.push(error);
        if (isPeerError(error, FINAL)) break;
      }
    }
    // Prefer the error of an endpoint that was actually tried.
    const tried = errors.findLast((error) => !isPeerError(error, ["UNPROVEN"]));
    const failure: unknown = tried ?? errors.at(-1) ?? new PeerError("NO_ENDPOINT", { nodeId: this.#nodeId });
    throw failure;
  }

  /** A peer that has moved fails the handshake for its former id. If the link has followed it, it tries once more. */
  async #handshakeAcrossMove(endpoint: string): Promise<OutgoingSession> {
    try {
      return await this.#handshakeAt(endpoint);
    } catch (error) {
      if (!this.#isFollowedMove(error)) throw error;
      return this.#handshakeAt(endpoint);
    }
  }

  /** Whether a handshake found the node id to which this link has moved on in the meantime. */
  #isFollowedMove(error: unknown): boolean {
    if (!(error instanceof PeerError) || error.code !== "IDENTITY_MISMATCH") return false;
    return (error.details as { readonly actual?: string }).actual === this.#nodeId;
  }

  /** Endpoints to try: the configured ones, the one that worked last, and the advertised one. */
  #endpoints(): readonly string[] {
    const entry = this.#parts.table.get(this.#nodeId);
    const authored = this.#parts.authored(this.#nodeId)?.endpoints ?? [];
    const learnt = [entry?.lastWorked, entry?.signed?.record.endpoint].filter((url) => url !== undefined);
    return [...new Set([...authored, ...learnt])].filter((url) => URL.canParse(url));
  }

  async #handshakeAt(endpoint: string): Promise<OutgoingSession> {
    const { authored, allowedNetworks, lookup, table, trust, handshakeEnded, dialBacks } = this.#parts;
    const isAuthored = authored(this.#nodeId)?.endpoints.includes(endpoint) === true;
    const rule: AddressRule = isAuthored ? { kind: "authored" } : { kind: "learnt", allowed: allowedNetworks };
    const isKnown = isAuthored || trust.isNamed(this.#nodeId) || table.get(this.#nodeId)?.lastWorked === endpoint;
    const dialBack = isKnown ? undefined : dialBacks.begin(this.#nodeId, endpoint);
    const target = { endpoint, rule, onResolved: dialBack?.onResolved, ...(lookup === undefined ? {} : { lookup }) };
    const timeout = AbortSignal.timeout(HANDSHAKE_MS);
    try {
      const signal = AbortSignal.any([timeout, this.#closed.signal]);
      const result = await handshake(this.#parts, target, this.#nodeId, (spki) => this.#pinned(endpoint, spki), signal);
      dialBack?.proven();
      table.learn(result.signed, "verified", "handshake");
      const refused = await this.#refusalOf(result, endpoint);
      if (refused !== undefined) {
        await result.channel.destroy();
        throw refused;
      }
      const open = await this.#admitted(result, target);
      table.worked(this.#nodeId, endpoint);
      handshakeEnded("accepted");
      return open;
    } catch (error) {
      handshakeEnded(this.#resultOf(error));
      if (timeout.aborted && !(error instanceof PeerError)) {
        const reason = `no handshake within ${HANDSHAKE_MS} ms`;
        throw new PeerError("UNREACHABLE", { endpoint, reason }, { cause: error });
      }
      throw error;
    }
  }

  /** The metric label of a failed handshake. An identity change must not trigger the alert for mismatches. */
  #resultOf(error: unknown): string {
    if (this.#isFollowedMove(error)) return "moved";
    return error instanceof PeerError ? error.code.toLowerCase() : "timeout";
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

  async #admitted(result: HandshakeResult, at: DialTarget): Promise<OutgoingSession> {
    const { channel, admission, signed, spki, clockAheadMs } = result;
    if ("refusal" in admission) {
      await channel.destroy();
      throw admission.refusal;
    }
    const known = new Set([spki, ...signed.record.tls_spki]);
    const keyOn = (on: Channel) => (offered: string) => this.#keyOfSession(on, known, offered);
    channel.accept(keyOn(channel));
    channel.usePool();
    const endsAtMs = this.#parts.nowMs() + admission.session.expires_in_ms;
    const { endpoint } = channel;
    const { authored, trust } = this.#parts;
    const named = { authored: authored(this.#nodeId)?.endpoints ?? [], isNamed: trust.isNamed(this.#nodeId) };
    const byCertificate = await callsByCertificate({ record: signed.record, at, ...named }, this.#parts, keyOn);
    const { session } = admission;
    const open = new OutgoingSession({ session, channel, endsAtMs, signed, endpoint, clockAheadMs, byCertificate });
    this.#drop();
    this.#open = open;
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
