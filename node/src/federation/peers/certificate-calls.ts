/**
 * Calls a peer with profile `mtls`: this node presents its client certificate, so a request needs neither token nor
 * signature. If that fails, requests fall back to the session transparently.
 */

import type { AddressRule } from "../../platform/outgoing/address-filter.ts";
import type { Channel, OutgoingRequest, OutgoingResponse } from "../../platform/outgoing/channel.ts";
import type { PeerError } from "../../platform/outgoing/errors.ts";
import type { DialTarget, Lookup } from "../../platform/outgoing/tls-dialler.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { CERTIFICATE_PROFILE } from "../../protocol/certificate-profile.ts";
import type { PeerRecord } from "../../protocol/peer-record.ts";

/** Short, because a firewall may start dropping packets, and the affected request must still have time to fall back. */
const CONNECT_MS = 1_000;
const TRIAL = { method: "HEAD", path: "/peers", headers: {} } as const;
const TRIAL_MS = 10_000;
/**
 * Backoff after a failed trial; doubles each time. Retrying is worthwhile because the peer may have been busy or not
 * yet have known this node's certificate, and a session lasts for hours.
 */
const RETRY = { firstMs: 15_000, maxMs: 3_600_000 } as const;

export class CertificateCalls {
  readonly #channel: Channel;
  readonly #ownNodeId: string;
  /** Epoch milliseconds. */
  readonly #nowMs: () => number;
  #isWorking = false;
  #nextTrialMs = 0;
  #failures = 0;

  constructor(channel: Channel, ownNodeId: string, nowMs: () => number) {
    channel.usePool();
    this.#channel = channel;
    this.#ownNodeId = ownNodeId;
    this.#nowMs = nowMs;
  }

  get isWorking(): boolean {
    return this.#isWorking;
  }

  /**
   * The first request starts a trial in the background. Requests use the session until a trial succeeds.
   *
   * @returns undefined if the request must use the session
   * @throws the signal's reason
   */
  async request(request: OutgoingRequest, signal: AbortSignal): Promise<OutgoingResponse | undefined> {
    if (!this.#isWorking && this.#nowMs() >= this.#nextTrialMs) void this.#try();
    if (!this.#isWorking) return undefined;
    try {
      const response = await this.#channel.request(request, signal);
      if (response.status !== 401) return response;
      await response.body.dump();
    } catch (error) {
      const isGivenUp = signal.aborted && (error as Error | undefined)?.name !== "TimeoutError";
      if (isGivenUp) throw error;
    }
    this.#failed();
    signal.throwIfAborted();
    return undefined;
  }

  /** Running calls may finish. */
  async close(): Promise<void> {
    await this.#channel.close();
  }

  /** Aborts running calls. */
  async destroy(): Promise<void> {
    await this.#channel.destroy();
  }

  /**
   * The response must name this node. If the address is forwarded to another port, the node would be treated as
   * anonymous, and anonymous callers also get responses, only with less access.
   */
  async #try(): Promise<void> {
    this.#nextTrialMs = Number.POSITIVE_INFINITY;
    try {
      const { headers, body } = await this.#channel.request(TRIAL, AbortSignal.timeout(TRIAL_MS));
      await body.dump();
      this.#isWorking = headers[CERTIFICATE_PROFILE.callerHeader] === this.#ownNodeId;
    } catch {
      this.#isWorking = false;
    }
    if (this.#isWorking) this.#failures = 0;
    else this.#failed();
  }

  #failed(): void {
    this.#isWorking = false;
    this.#failures += 1;
    this.#nextTrialMs = this.#nowMs() + backoffMs(RETRY, this.#failures);
  }
}

export interface CertificateCallsParts {
  /** Of this node. */
  readonly nodeId: () => string;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  /** PEM, both: this node's certificate. */
  readonly tls: () => { readonly key: string; readonly cert: string };
  /** Networks in CIDR notation allowed for learnt endpoints. */
  readonly allowedNetworks: () => readonly string[];
  readonly lookup?: Lookup;
}

export interface VerifiedPeer {
  readonly record: PeerRecord;
  /** Where the handshake reached it. */
  readonly at: DialTarget;
  /** Base URLs that a user or the operator configured for it. */
  readonly authored: readonly string[];
  /** Whether the trust document lists it. */
  readonly isNamed: boolean;
}

/**
 * @param keyOn - returns the check of the peer's certificate key for a channel
 * @returns undefined if the peer is called only through its session
 */
export async function callsByCertificate(
  peer: VerifiedPeer,
  { nodeId, nowMs, tls, allowedNetworks, lookup }: CertificateCallsParts,
  keyOn: (channel: Channel) => (spki: string) => PeerError | undefined,
): Promise<CertificateCalls | undefined> {
  const target = certificateTarget(peer, allowedNetworks());
  if (target === undefined) return undefined;
  const outgoing = await import("../../platform/outgoing/channel.ts");
  const resolved = lookup === undefined ? {} : { lookup };
  const channel = new outgoing.Channel({ ...target, ...resolved, certificate: tls() });
  channel.accept(keyOn(channel));
  return new CertificateCalls(channel, nodeId(), nowMs);
}

/**
 * The peer's mTLS endpoint; undefined if it has none. Anyone can list a third party's address in a record, so an
 * untrusted peer is called only on the host of its handshake.
 *
 * @param allowed - networks in CIDR notation allowed for learnt addresses
 */
export function certificateTarget(
  { record, at, authored, isNamed }: VerifiedPeer,
  allowed: readonly string[],
): DialTarget | undefined {
  const { mtls_endpoint: endpoint, features } = record;
  const url = URL.parse(endpoint ?? "");
  if (endpoint === undefined || url === null || !features.includes(CERTIFICATE_PROFILE.feature)) return undefined;
  // The other end of a tunnel tells these calls from others by the client certificate.
  if (at.stream !== undefined) return at;
  const isHostOf = (other: string) => URL.parse(other)?.hostname === url.hostname;
  const to = (rule: AddressRule) => ({ endpoint, rule, connectMs: CONNECT_MS });
  if (isHostOf(at.endpoint)) return to(at.rule);
  if (authored.some(isHostOf)) return to({ kind: "authored" });
  return isNamed ? to({ kind: "learnt", allowed }) : undefined;
}
