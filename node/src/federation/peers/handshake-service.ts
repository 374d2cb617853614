/** The server side of a handshake. It is stateless between the two rounds, so any replica can handle either. */

import type { KeyObject } from "node:crypto";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { HandshakeError } from "../../platform/outgoing/errors.ts";
import {
  type Accepted,
  DocumentHandshakeSchema,
  type FirstResponse,
  type FirstRound,
  FirstRoundSchema,
  firstRoundHash,
  type HandshakeContext,
  initiatorTranscript,
  keyChannel,
  responderTranscript,
  type SecondRound,
  SecondRoundSchema,
  signResponderProof,
  verifyInitiatorProof,
} from "../../protocol/handshake.ts";
import { ASFP_FEATURES, ASFP_VERSION, ASFP_VERSIONS, supportsOurMajorVersion } from "../../protocol/limits.ts";
import { checkPeerRecord, type PeerRecord, type SignedPeerRecord } from "../../protocol/peer-record.ts";
import { recordRefusal } from "../../protocol/record-refusals.ts";
import { openChallenge, sealChallenge } from "../../protocol/sealed.ts";
import { provenChain } from "./certificate-proof.ts";
import { HandshakeLimits } from "./handshake-limits.ts";
import type { OwnRecord } from "./own-record.ts";
import type { PeerTable } from "./peer-table.ts";
import type { PeerSessions } from "./sessions.ts";
import { type Admission, needsCertificate, REFUSALS, type Refusal, type Trust } from "./trust.ts";

export interface HandshakeCall {
  readonly body: unknown;
  /** The request's `Host` header. */
  readonly authority: string;
  /** TLS exporter of the connection. */
  readonly channel: Uint8Array;
  /** IP address of the caller. */
  readonly address: string;
}

export interface HandshakeReply {
  readonly status: 200 | 202;
  readonly body: object;
}

export interface HandshakeServiceParts {
  readonly nodeId: () => string;
  readonly serviceKey: () => KeyObject;
  readonly own: OwnRecord;
  readonly trust: Trust;
  readonly table: PeerTable;
  readonly sessions: PeerSessions;
  /** Follows a node whose record shows a move from an id that a document lists. @returns whether it has such a move */
  readonly follows: (record: PeerRecord) => boolean;
  /** Whether an unknown node that proved its key is listed for approval. */
  readonly isListed: (nodeId: string) => boolean;
  /** Whether the owner revoked or replaced the identity. Other ids that the trust document revokes are blocked. */
  readonly isRetired?: (nodeId: string) => boolean;
  /** Called after a successful handshake with an admitted peer. */
  readonly admitted: (nodeId: string) => void;
  /** `sha256:<hex>` of the certificate key presented by a TLS-terminating proxy; undefined if there is none. */
  readonly proxyKey?: () => string | undefined;
  /** Called with the result of each handshake. */
  readonly ended: (result: string) => void;
  readonly nowMs: () => number;
}

const OURS = { versions: [...ASFP_VERSIONS], features: [...ASFP_FEATURES] };

export class HandshakeService {
  readonly #parts: HandshakeServiceParts;
  readonly #limits = new HandshakeLimits();

  constructor(parts: HandshakeServiceParts) {
    this.#parts = parts;
  }

  /** @throws {HandshakeError} */
  async answer(call: HandshakeCall): Promise<HandshakeReply> {
    try {
      return await this.#answer(call);
    } catch (error) {
      if (error instanceof HandshakeError) this.#parts.ended(error.code.toLowerCase());
      throw error;
    }
  }

  /**
   * Checks a second round that comes with an invitation. It opens no session and stores nothing.
   *
   * @throws {HandshakeError}
   */
  async verify(call: HandshakeCall): Promise<{ readonly signed: SignedPeerRecord; readonly admission: Admission }> {
    const message = checked<SecondRound>(SecondRoundSchema, call.body);
    const nowMs = this.#parts.nowMs();
    allow(this.#limits.second(false, nowMs));
    const record = this.#prove(message, call, nowMs);
    return { signed: message.record, admission: await this.#admission(message, record) };
  }

  #admission({ certificate }: SecondRound, record: PeerRecord): Promise<Admission> {
    const chain = certificate && (provenChain(certificate, record.node_id, record.tls_spki) ?? []);
    return this.#parts.trust.admitVerified(record, chain);
  }

  #refusal(nodeId: string, refusal: Refusal): HandshakeError {
    const isBlocked = refusal === "revoked" && this.#parts.isRetired?.(nodeId) !== true;
    return new HandshakeError("NOT_WHITELISTED", { reason: isBlocked ? "the node is blocked" : REFUSALS[refusal] });
  }

  async #answer(call: HandshakeCall): Promise<HandshakeReply> {
    const round = parse(call.body);
    const { node_id: nodeId } = round.message;
    const versions = round.kind === "document" ? [] : round.message.versions;
    if (!supportsOurMajorVersion([round.message.version, ...versions])) {
      throw new HandshakeError("VERSION_UNSUPPORTED", { versions: [...ASFP_VERSIONS] });
    }
    const admission = this.#parts.trust.admits(nodeId);
    // A certificate counts only once the key is proven, which is in the second round.
    const isToShow = round.kind !== "document" && needsCertificate(admission);
    if (admission.kind === "refused" && !isToShow) {
      throw this.#refusal(nodeId, admission.reason);
    }
    const { trust } = this.#parts;
    const claimsTrustedId =
      round.kind !== "document" && (trust.isNamed(nodeId) || trust.signedAddressesOf(nodeId) !== undefined);
    const nowMs = this.#parts.nowMs();
    if (round.kind === "second") {
      allow(this.#limits.second(claimsTrustedId, nowMs));
      return this.#second(round.message, call, nowMs);
    }
    allow(this.#limits.first(call.address, claimsTrustedId, nowMs));
    return round.kind === "first" ? this.#first(round.message, call, nowMs) : this.#documentOnly(nodeId, call, nowMs);
  }

  #documentOnly(nodeId: string, call: HandshakeCall, nowMs: number): HandshakeReply {
    if (this.#parts.trust.isPrivate) throw new HandshakeError("UNPROVEN_KEY", {});
    this.#parts.ended("claimed");
    return { status: 200, body: { status: "accepted", challenge: this.#challenge(nodeId, call, nowMs) } };
  }

  async #first(message: FirstRound, call: HandshakeCall, nowMs: number): Promise<HandshakeReply> {
    const challenge = this.#challenge(message.node_id, call, nowMs);
    const checked = checkPeerRecord(message.record, nowMs);
    if ("refused" in checked)
      throw new HandshakeError("BAD_PROOF", { reason: recordRefusal(checked.refused), challenge });
    if (checked.record.node_id !== message.node_id) {
      throw new HandshakeError("BAD_PROOF", { reason: "record: it belongs to another node", challenge });
    }
    const { nodeId, serviceKey, own } = this.#parts;
    const record = await own.current();
    const [proof, proxyProof] = this.#channels(call).map((channel) => {
      const transcript = responderTranscript(this.#context(message, call, channel), message.nonce, record);
      return signResponderProof(transcript, serviceKey());
    });
    const body: FirstResponse = {
      status: "accepted",
      challenge,
      node_id: nodeId(),
      record,
      version: ASFP_VERSION,
      ...OURS,
      proof: proof ?? "",
      ...(proxyProof === undefined ? {} : { proxy_proof: proxyProof }),
      server_time: nowMs,
    };
    return { status: 200, body };
  }

  async #second(message: SecondRound, call: HandshakeCall, nowMs: number): Promise<HandshakeReply> {
    const record = this.#prove(message, call, nowMs);
    const { table, sessions, isListed, admitted, ended, follows } = this.#parts;
    const { node_id: nodeId } = message;
    if (follows(record)) table.learn(message.record, "proven", "handshake");
    const admission = await this.#admission(message, record);
    if (admission.kind === "refused") {
      throw this.#refusal(nodeId, admission.reason);
    }
    if (admission.kind !== "trusted" && this.#parts.trust.signedAddressesOf(nodeId) === undefined)
      allow(this.#limits.proven(nodeId, nowMs));
    if (admission.kind === "pending") {
      if (!isListed(nodeId)) throw new HandshakeError("NOT_WHITELISTED", { reason: "this node is not on the list" });
      table.learn(message.record, "proven", "handshake");
      ended("pending");
      return { status: 202, body: { status: "pending", challenge: this.#challenge(nodeId, call, nowMs) } };
    }
    table.learn(message.record, "proven", "handshake");
    ended("accepted");
    admitted(nodeId);
    const session = sessions.issue(nodeId);
    const challenge = this.#challenge(nodeId, call, nowMs);
    const body: Accepted = { status: "accepted", challenge, trust: "proven", session };
    return { status: 200, body };
  }

  /** @returns its record */
  #prove(message: SecondRound, call: HandshakeCall, nowMs: number): PeerRecord {
    const { nodeId, serviceKey } = this.#parts;
    const bad = (reason: string) =>
      new HandshakeError("BAD_PROOF", { reason, challenge: this.#challenge(message.node_id, call, nowMs) });
    const state = openChallenge(serviceKey(), message.challenge, this.#challengeOf(message.node_id, call), nowMs);
    if (state === "foreign") throw bad("the challenge was not issued by this node for this first round");
    if (state === "expired") {
      const challenge = this.#challenge(message.node_id, call, nowMs);
      throw new HandshakeError("CHALLENGE_EXPIRED", { challenge });
    }
    if (message.to !== null && message.to !== nodeId()) throw bad("it is addressed to another node");
    const checked = checkPeerRecord(message.record, nowMs);
    if ("refused" in checked) throw bad(recordRefusal(checked.refused));
    if (checked.record.node_id !== message.node_id) throw bad("record: it belongs to another node");
    const isProven = this.#channels(call).some((channel) => {
      const transcript = initiatorTranscript(this.#context(message, call, channel), message.challenge, checked.signed);
      return verifyInitiatorProof(transcript, message.proof, checked.serviceKey);
    });
    if (!isProven) {
      throw bad("the proof does not verify for this node, address and connection");
    }
    return checked.record;
  }

  /** The channel bindings that the caller may have used: peers inside the cluster bypass the proxy. */
  #channels({ channel }: HandshakeCall): readonly Uint8Array[] {
    const key = this.#parts.proxyKey?.();
    return key === undefined ? [channel] : [channel, keyChannel(key)];
  }

  #context(message: FirstRound, { authority }: HandshakeCall, channel: Uint8Array): HandshakeContext {
    return { from: message.node_id, to: this.#parts.nodeId(), authority, offered: message, answered: OURS, channel };
  }

  #challenge(from: string, call: HandshakeCall, nowMs: number): string {
    return sealChallenge(this.#parts.serviceKey(), this.#challengeOf(from, call), nowMs);
  }

  #challengeOf(from: string, { authority, body }: HandshakeCall) {
    return { from, authority, firstRoundHash: hashOf(body) };
  }
}

function allow(waitMs: number): void {
  if (waitMs > 0) throw new HandshakeError("RATE_LIMITED", { retryAfterMs: waitMs });
}

type Round =
  | { readonly kind: "document"; readonly message: { readonly node_id: string; readonly version: string } }
  | { readonly kind: "first"; readonly message: FirstRound }
  | { readonly kind: "second"; readonly message: SecondRound };

/** A body without nonce and record is the short form of the original protocol, whatever else it contains. */
function parse(body: unknown): Round {
  const members = typeof body === "object" && body !== null ? body : {};
  if ("proof" in members) return { kind: "second", message: checked(SecondRoundSchema, body) };
  if ("nonce" in members || "record" in members) return { kind: "first", message: checked(FirstRoundSchema, body) };
  return { kind: "document", message: checked(DocumentHandshakeSchema, body) };
}

function checked<T>(schema: TSchema & { readonly static?: T }, body: unknown): T {
  if (Value.Check(schema, body)) return body as T;
  const [first] = Value.Errors(schema, body);
  const reason = `body${first?.instancePath ?? ""} ${first?.message ?? "does not match the schema"}`;
  throw new HandshakeError("BAD_ROUND", { reason });
}

/** Unknown fields may hold values without a canonical form, such as a lone surrogate or very deep nesting. */
function hashOf(body: unknown): Buffer {
  try {
    return firstRoundHash(body as object);
  } catch (error) {
    throw new HandshakeError("BAD_ROUND", { reason: "body has no canonical form" }, { cause: error });
  }
}
