/**
 * An outgoing session with one peer: its connections, and the authentication of requests. Requests that change state
 * are also signed, and so are their responses, if the peer supports signatures.
 */
import type { KeyObject } from "node:crypto";
import { checkDelegation } from "../../contract/identity/delegation.ts";
import type { Channel, OutgoingRequest, OutgoingResponse } from "../../platform/outgoing/channel.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { Session } from "../../protocol/handshake.ts";
import { type Headers, SIGNATURES, signRequest, verifyResponse } from "../../protocol/message-signature.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import type { CertificateCalls } from "./certificate-calls.ts";

interface SignedFor {
  readonly signed: SignedPeerRecord;
  /** Base URL at which the handshake took place. */
  readonly endpoint: string;
  /**
   * The peer's clock offset as reported in the handshake. Requests are signed with that clock however large the offset:
   * a peer that lies only gets signatures that no other node accepts.
   */
  readonly clockAheadMs: number;
}

interface OutgoingSessionParts extends SignedFor {
  readonly session: Session;
  readonly channel: Channel;
  /** Epoch milliseconds. */
  readonly endsAtMs: number;
  /** Tried first, where the peer offers it. */
  readonly byCertificate: CertificateCalls | undefined;
}

interface Caller {
  readonly nodeId: string;
  readonly serviceKey: KeyObject;
}

export class OutgoingSession {
  readonly #parts: OutgoingSessionParts;

  constructor(parts: OutgoingSessionParts) {
    this.#parts = parts;
  }

  get endsAtMs(): number {
    return this.#parts.endsAtMs;
  }

  get clockAheadMs(): number {
    return this.#parts.clockAheadMs;
  }

  get isByCertificate(): boolean {
    return this.#parts.byCertificate?.isWorking === true;
  }

  isOn(channel: Channel): boolean {
    return this.#parts.channel === channel;
  }

  /**
   * @param nowMs - epoch milliseconds
   * @param took - called with the time to first byte, in milliseconds
   * @throws {PeerError} @throws the signal's reason
   */
  async send(
    request: OutgoingRequest,
    signal: AbortSignal,
    by: Caller,
    { nowMs, took }: { readonly nowMs: number; readonly took: (ms: number) => void },
  ): Promise<OutgoingResponse> {
    const { session, channel, byCertificate } = this.#parts;
    const timed = async <T>(answering: Promise<T>): Promise<T> => {
      const beganMs = performance.now();
      const response = await answering;
      if (response !== undefined) took(performance.now() - beganMs);
      return response;
    };
    const certified = await timed(Promise.resolve(byCertificate?.request(request, signal)));
    if (certified !== undefined) return certified;
    const headers = { ...request.headers, authorization: `ASFP ${session.token}` };
    const signing = signedCall({ ...request, headers }, this.#parts, by, nowMs);
    const response = await timed(channel.request({ ...request, headers: signing?.headers ?? headers }, signal));
    return signing === undefined ? response : { ...response, check: (body) => signing.check(response, body) };
  }

  /** Running calls may finish. */
  async close(): Promise<void> {
    await Promise.all([this.#parts.channel.close(), this.#parts.byCertificate?.close()]);
  }

  /** Aborts running calls. */
  async destroy(): Promise<void> {
    await Promise.all([this.#parts.channel.destroy(), this.#parts.byCertificate?.destroy()]);
  }
}

export interface SignedCall {
  readonly headers: Headers;
  /** @throws {PeerError} `BAD_ANSWER` if the response is not signed by the peer for this request */
  readonly check: (response: Pick<OutgoingResponse, "status" | "headers">, body: Uint8Array) => Promise<void>;
}

/**
 * Only these requests are signed, because they change state or their response must be authenticated. The session token
 * is enough for the other, more frequent ones.
 */
const SIGNED_PATHS = /^\/(peers|probe|sync|audit|blob\/[0-9a-f]{64}\/retain)(\?|$)/;
const isSigned = ({ method, path }: OutgoingRequest) => method === "POST" && SIGNED_PATHS.test(path);

/** @returns `undefined` for calls that need no signature */
export function signedCall(
  request: OutgoingRequest,
  peer: SignedFor,
  by: Caller,
  nowMs: number,
): SignedCall | undefined {
  const { record } = peer.signed;
  if (!isSigned(request) || !record.features.includes(SIGNATURES.feature)) return undefined;
  const delegation = checkDelegation(record.delegation);
  if ("refused" in delegation) return undefined;
  const url = `${peer.endpoint.replace(/\/+$/, "")}${request.path}`;
  const plain = { method: request.method, url, headers: request.headers, body: request.body ?? "" };
  const headers = signRequest(plain, record.node_id, by, nowMs + peer.clockAheadMs);
  return {
    headers,
    check: async (response, body) => {
      // A proxy may reject a request without the peer's signature. Only successful responses must be signed.
      if (response.status !== 200) return;
      await verifyResponse({ ...response, body }, { ...plain, headers }, delegation.serviceKey).catch(
        (cause: unknown) => {
          const reason = `its signature: ${cause instanceof Error ? cause.message : "it does not verify"}`;
          throw new PeerError("BAD_ANSWER", { reason }, { cause });
        },
      );
    },
  };
}
