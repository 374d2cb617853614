/** The client side of a handshake. Both rounds use one new connection, which is kept for the calls that follow. */
import { type KeyObject, randomBytes } from "node:crypto";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { requestedWaitMs } from "../../model/crawls/retry-after.ts";
import type { Channel, OutgoingResponse } from "../../platform/outgoing/channel.ts";
import { PeerError, peerText } from "../../platform/outgoing/errors.ts";
import { parseJsonBody, readUpTo } from "../../platform/outgoing/read-body.ts";
import type { DialTarget, TlsDetails } from "../../platform/outgoing/tls-dialler.ts";
import {
  type Accepted,
  AcceptedSchema,
  type FirstResponse,
  FirstResponseSchema,
  type FirstRound,
  HANDSHAKE_PATH,
  type HandshakeContext,
  initiatorTranscript,
  keyChannel,
  type PresentedCertificate,
  responderTranscript,
  type SecondRound,
  type Session,
  signInitiatorProof,
  verifyResponderProof,
} from "../../protocol/handshake.ts";
import {
  ASFP_FEATURES,
  ASFP_LIMITS,
  ASFP_VERSION,
  ASFP_VERSIONS,
  supportsOurMajorVersion,
} from "../../protocol/limits.ts";
import { checkPeerRecord, type SignedPeerRecord } from "../../protocol/peer-record.ts";
import type { OwnRecord } from "./own-record.ts";
import type { RefusedRequests } from "./refused-requests.ts";

/** Characters available in a body for the peer record and a certificate, after ids, lists, challenge and proof. */
const ROOM_CHARS = ASFP_LIMITS.handshakeBodyBytes - 1_800;

export interface HandshakeClientParts {
  readonly nodeId: () => string;
  readonly serviceKey: () => KeyObject;
  /** This node's certificate proof within a size limit; undefined if its certificate is self-signed. */
  readonly certificate: (roomChars: number) => PresentedCertificate | undefined;
  readonly own: OwnRecord;
  /** Called when a different node than the expected one is found at an endpoint. */
  readonly onOtherNode: (found: SignedPeerRecord, at: DialTarget) => void;
  readonly nowMs: () => number;
  readonly refused?: Pick<RefusedRequests, "inspect">;
}

/** The result of a handshake: the verified peer, and whether it admits this node. */
export interface HandshakeResult {
  readonly nodeId: string;
  readonly signed: SignedPeerRecord;
  /** `sha256:<hex>` of the key of the server certificate. */
  readonly spki: string;
  /** DER: the peer's certificate, followed by its intermediates. */
  readonly chain: readonly Uint8Array[];
  /** The receiver must close it. */
  readonly channel: Channel;
  /** How far the peer's reported clock is ahead of this node's. */
  readonly clockAheadMs: number;
  /** The session, or the refusal if the peer does not admit this node (yet). */
  readonly admission: { readonly session: Session } | { readonly refusal: PeerError<"NOT_ADMITTED"> };
}

/**
 * @param expected - node id; `undefined` to accept any node
 * @param checkKey - checks the server certificate's key before anything is sent
 * @throws {PeerError} @throws the signal's reason
 */
export async function handshake(
  parts: HandshakeClientParts,
  target: DialTarget,
  expected: string | undefined,
  checkKey: (spki: string) => PeerError | undefined,
  signal: AbortSignal,
): Promise<HandshakeResult> {
  // Loaded lazily with its HTTP client, because an archive without peers needs neither.
  const outgoing = await import("../../platform/outgoing/channel.ts");
  const channel = new outgoing.Channel(target);
  channel.accept(checkKey);
  try {
    const { second, features: _features, ...server } = await proveServer(parts, { channel, target }, expected, signal);
    return { ...server, admission: await admissionOf(parts, channel, second, signal) };
  } catch (error) {
    await channel.destroy();
    throw error;
  }
}

/** A server that has proved its key, and this node's second round for it. */
export interface ProvenServer extends Omit<HandshakeResult, "admission"> {
  readonly features: readonly string[];
  readonly second: SecondRound;
}

/**
 * Runs the first round.
 *
 * @throws {PeerError}
 * @throws the signal's reason
 */
export async function proveServer(
  parts: HandshakeClientParts,
  { channel, target }: { readonly channel: Channel; readonly target: DialTarget },
  expected: string | undefined,
  signal: AbortSignal,
): Promise<ProvenServer> {
  const { endpoint } = channel;
  const record = await parts.own.current();
  const certificate = parts.certificate(ROOM_CHARS - JSON.stringify(record).length);
  const first: FirstRound = {
    node_id: parts.nodeId(),
    version: ASFP_VERSION,
    endpoint: record.record.endpoint,
    versions: [...ASFP_VERSIONS],
    features: [...ASFP_FEATURES],
    nonce: randomBytes(24).toString("base64url"),
    to: expected ?? null,
    record,
    ...(certificate === undefined ? {} : { certificate }),
  };
  const response = checkedResponse<FirstResponse>(FirstResponseSchema, await postRound(parts, channel, first, signal));
  const answeredMs = parts.nowMs();
  if (response.node_id === first.node_id) throw new PeerError("OWN_NODE", { endpoint });
  const connection = channel.onlyConnection;
  if (connection === undefined) throw new PeerError("UNREACHABLE", { endpoint, reason: "the connection broke" });
  const { signed, meeting } = provenContext(first, response, { channel, connection }, parts.nowMs());
  if (expected !== undefined && expected !== response.node_id) {
    parts.onOtherNode(signed, target);
    throw new PeerError("IDENTITY_MISMATCH", { endpoint, expected, actual: response.node_id });
  }
  if (!supportsOurMajorVersion(response.versions))
    throw new PeerError("VERSION_UNSUPPORTED", { versions: response.versions });
  const { challenge } = response;
  const proof = signInitiatorProof(initiatorTranscript(meeting, challenge, record), parts.serviceKey());
  const second = { ...first, challenge, proof };
  const clockAheadMs = response.server_time - answeredMs;
  const { spki, chain } = connection;
  return { nodeId: response.node_id, signed, spki, chain, channel, clockAheadMs, features: response.features, second };
}

function contextOf(
  first: FirstRound,
  response: FirstResponse,
  channel: Channel,
  connection: TlsDetails,
): HandshakeContext {
  const { authority } = channel;
  return {
    from: first.node_id,
    to: response.node_id,
    authority,
    offered: first,
    answered: response,
    channel: connection.channel,
  };
}

/**
 * The server must prove its key for this connection before this node sends its own proof. If a proxy terminates its
 * TLS, it proves instead that the presented certificate is its own: its signed record must list the key.
 */
function provenContext(
  first: FirstRound,
  response: FirstResponse,
  { channel, connection }: { readonly channel: Channel; readonly connection: TlsDetails },
  nowMs: number,
): { readonly signed: SignedPeerRecord; readonly meeting: HandshakeContext } {
  const { endpoint } = channel;
  const expected = first.to ?? "any";
  const checked = checkPeerRecord(response.record, nowMs);
  if ("refused" in checked)
    throw new PeerError("BAD_ANSWER", { reason: `its record: ${checked.refused}`, skew: checked.skew });
  const { record, signed, serviceKey } = checked;
  const direct = contextOf(first, response, channel, connection);
  const proxied = { ...direct, channel: keyChannel(connection.spki) };
  const isProven = (meeting: HandshakeContext, proof: string) =>
    record.node_id === response.node_id &&
    verifyResponderProof(responderTranscript(meeting, first.nonce, signed), proof, serviceKey);
  if (isProven(direct, response.proof)) return { signed, meeting: direct };
  const isNamed = record.tls_spki.includes(connection.spki);
  if (!isNamed || response.proxy_proof === undefined || !isProven(proxied, response.proxy_proof)) {
    const actual = `one that claims to be ${response.node_id} without proof`;
    throw new PeerError("IDENTITY_MISMATCH", { endpoint, expected, actual, lacksProof: true });
  }
  return { signed, meeting: proxied };
}

async function admissionOf(
  parts: HandshakeClientParts,
  channel: Channel,
  second: object,
  signal: AbortSignal,
): Promise<HandshakeResult["admission"]> {
  try {
    const accepted = checkedResponse<Accepted>(AcceptedSchema, await postRound(parts, channel, second, signal));
    return { session: accepted.session };
  } catch (error) {
    if (error instanceof PeerError && error.code === "NOT_ADMITTED") return { refusal: error };
    throw error;
  }
}

const MAX_RESPONSE_BYTES = 2 * ASFP_LIMITS.handshakeBodyBytes;

const jsonRequest = (path: string, body: object) =>
  ({ method: "POST", path, headers: { "content-type": "application/json" }, body: JSON.stringify(body) }) as const;

async function postRound(
  { refused }: HandshakeClientParts,
  channel: Channel,
  round: object,
  signal: AbortSignal,
): Promise<unknown> {
  const request = jsonRequest(HANDSHAKE_PATH, round);
  const response = await channel.request(request, signal);
  const inspected = await refused?.inspect(channel.endpoint, request, response, signal);
  return acceptedBody(channel, inspected ?? response, signal, MAX_RESPONSE_BYTES);
}

/** @returns the body of a response with status 200 */
export async function post(
  channel: Channel,
  path: string,
  body: object,
  signal: AbortSignal,
  maxBytes = MAX_RESPONSE_BYTES,
): Promise<unknown> {
  return acceptedBody(channel, await channel.request(jsonRequest(path, body), signal), signal, maxBytes);
}

async function acceptedBody(
  channel: Channel,
  response: OutgoingResponse,
  signal: AbortSignal,
  maxBytes: number,
): Promise<unknown> {
  let parsed: unknown;
  try {
    parsed = parseJsonBody(await readUpTo(response.body, maxBytes));
  } catch (error) {
    throw channel.failure(error, signal);
  }
  if (response.status === 200) return parsed;
  throw refusalOf(response.status, parsed, response.headers["retry-after"]);
}

/** Pause for an overloaded peer that sends no `Retry-After`. */
const DEFAULT_BACKOFF_MS = 5_000;

/** Converts a status other than 200 to an error. */
function refusalOf(status: number, body: unknown, retryAfter: string | undefined): PeerError {
  const { code, detail, versions } = (body ?? {}) as Readonly<Record<string, unknown>>;
  const message = typeof detail === "string" ? peerText(detail) : `status ${status}`;
  if (status === 202) return new PeerError("NOT_ADMITTED", { status: "pending", reason: "it waits for approval" });
  // Without problem details, it comes from a firewall in front of a web address, which may still pass a tunnel.
  if (status === 403 && (code ?? detail) !== undefined)
    return new PeerError("NOT_ADMITTED", { status: "refused", reason: message });
  if (status === 426) return new PeerError("VERSION_UNSUPPORTED", { versions: reportedVersions(versions) });
  if (status === 429 || status === 503)
    return new PeerError("TOO_MANY", { retryAfterMs: requestedWaitMs(retryAfter, Date.now()) ?? DEFAULT_BACKOFF_MS });
  return new PeerError("BAD_ANSWER", { reason: message });
}

function reportedVersions(versions: unknown): readonly string[] {
  return Array.isArray(versions) ? versions.slice(0, 8).map(String).map(peerText) : [];
}

function checkedResponse<T>(schema: TSchema & { readonly static?: T }, value: unknown): T {
  if (Value.Check(schema, value)) return value as T;
  const members = typeof value === "object" && value !== null ? value : {};
  const isDocumentOnly = "challenge" in members && !("proof" in members) && !("session" in members);
  throw new PeerError("BAD_ANSWER", {
    reason: isDocumentOnly ? "it does not prove who it is" : "it is not a valid handshake response",
  });
}
