/**
 * A scripted peer with its own keys that can misbehave: a test can alter the handshakes it sends and the responses it
 * gives. Otherwise it follows the protocol.
 */
import { generateKeyPairSync, type KeyObject, randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { connect, type TLSSocket } from "node:tls";
import { Client } from "undici";
import { signDelegation } from "../../../node/src/contract/identity/delegation.ts";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { selfSigned } from "../../../node/src/federation/identity/certificate.ts";
import { firstTrustDocument } from "../../../node/src/federation/identity/first-documents.ts";
import type { NodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { HandshakeService } from "../../../node/src/federation/peers/handshake-service.ts";
import { OwnRecord } from "../../../node/src/federation/peers/own-record.ts";
import { PeerTable } from "../../../node/src/federation/peers/peer-table.ts";
import { PeerSessions } from "../../../node/src/federation/peers/sessions.ts";
import { Trust } from "../../../node/src/federation/peers/trust.ts";
import { HandshakeError } from "../../../node/src/platform/outgoing/errors.ts";
import {
  CHANNEL,
  type FirstResponse,
  type FirstRound,
  HANDSHAKE_PATH,
  type HandshakeContext,
  initiatorTranscript,
  signInitiatorProof,
} from "../../../node/src/protocol/handshake.ts";
import { ATTACHMENTS_FEATURE } from "../../../node/src/protocol/limits.ts";
import type { PeerRecord, SignedPeerRecord } from "../../../node/src/protocol/peer-record.ts";
import { signPeerRecord } from "../../../node/src/protocol/peer-record.ts";
import { tempDir } from "../temp-dir.ts";

const DAY_MS = 24 * 3_600_000;
const CALL_MS = 30_000;

export interface ScriptedResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Record<string, unknown>;
  /** The raw body. */
  readonly text: string;
}

/** A connection from the peer to a node; requests are sent sequentially over one socket. */
export interface ScriptedConnection extends AsyncDisposable {
  readonly channel: Uint8Array;
  readonly authority: string;
  /** The node's certificate, DER. */
  readonly certificate: Uint8Array;
  readonly socket: TLSSocket;
  /** A string is sent unchanged, so it can be JSON that no value serializes to. */
  post(path: string, body: unknown, headers?: Readonly<Record<string, string>>): Promise<ScriptedResponse>;
  get(path: string, headers?: Readonly<Record<string, string>>): Promise<ScriptedResponse>;
}

export interface SecondRoundChange {
  /** Signed instead of the connection's own. */
  readonly meeting?: Partial<HandshakeContext>;
  /** Sent, and signed. */
  readonly challenge?: string;
  /** Sent instead of what was signed. */
  readonly members?: Readonly<Record<string, unknown>>;
}

export interface ScriptedPeer extends AsyncDisposable {
  readonly nodeId: string;
  readonly keys: NodeKeys;
  readonly identityKey: KeyObject;
  readonly own: OwnRecord;
  /** Base URL while it listens. */
  readonly endpoint: string;
  /** The requests it has served, in order. */
  readonly requests: readonly string[];
  record(change?: Partial<PeerRecord>): SignedPeerRecord;
  firstRound(to: string | null, change?: Partial<FirstRound>): FirstRound;
  secondRound(
    first: FirstRound,
    answer: FirstResponse,
    at: Pick<ScriptedConnection, "channel" | "authority">,
    change?: SecondRoundChange,
  ): object;
  /**
   * @param nodeUrl - of the node, without base path
   * @param stream - carries the connection, such as a tunnel
   */
  connect(nodeUrl: string, stream?: Duplex): Promise<ScriptedConnection>;
  /** Both rounds over one new connection, which stays open. */
  handshake(
    nodeUrl: string,
    to: string | null,
  ): Promise<ScriptedResponse & { readonly connection: ScriptedConnection }>;
}

export interface ScriptedPeerOptions {
  /** Its clock is that far ahead (or behind, when negative), milliseconds. */
  readonly clockAheadMs?: number;
  /** Its certificate and the key, PEM, instead of self-signed ones. */
  readonly tls?: Pick<NodeKeys["tls"], "key" | "cert">;
  /** In its record, besides `token` and the feature without which it would be a plain peer. */
  readonly features?: readonly string[];
  /** How long it keeps an idle connection open; absent: the default of Node. */
  readonly keepAliveMs?: number;
  /** Accepts connections and requests, and never responds. */
  readonly isSilent?: boolean;
  /** Accepts every request, over any TLS version; or rejects every request as too busy. */
  readonly isCredulous?: boolean;
  readonly isDeaf?: boolean;
  /** Handles all requests with a session, except handshakes; absent: 404. */
  readonly answer?: (request: IncomingMessage, response: ServerResponse, caller: string) => void;
}

export async function scriptedPeer(options: ScriptedPeerOptions = {}): Promise<ScriptedPeer> {
  const nowMs = () => Date.now() + (options.clockAheadMs ?? 0);
  const identityKey = generateKeyPairSync("ed25519").privateKey;
  const made = await newKeys(identityKey, nowMs());
  const keys = { ...made, tls: { ...made.tls, ...options.tls } };
  const folder = await tempDir("engineered-peer");
  let endpoint = `https://127.0.0.1:1${FEDERATION_PATH}`;
  const own = new OwnRecord({
    file: join(folder.path, "record.json"),
    keys: () => keys,
    endpoint: () => endpoint,
    nowMs,
    capabilities: ["store", "search", "index"],
    program: "engineered",
    features: ["token", ATTACHMENTS_FEATURE, ...(options.features ?? [])],
  });
  const requests: string[] = [];
  const server = answering(keys, own, options, nowMs, requests);
  if (options.keepAliveMs !== undefined) server.keepAliveTimeout = options.keepAliveMs;
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}${FEDERATION_PATH}`;
  const base = (await own.current()).record;
  const record = (change: Partial<PeerRecord> = {}) => signPeerRecord({ ...base, ...change }, keys.serviceKey);
  const firstRound = (to: string | null, change: Partial<FirstRound> = {}): FirstRound => ({
    node_id: keys.nodeId,
    version: "1.0",
    endpoint,
    versions: ["1.0"],
    features: ["token"],
    nonce: randomBytes(24).toString("base64url"),
    to,
    record: record(),
    ...change,
  });
  const secondRound: ScriptedPeer["secondRound"] = (first, answer, at, change = {}) =>
    secondRoundOf(keys.serviceKey, first, answer, at, change);
  const opened: ScriptedConnection[] = [];
  const connectTo = async (nodeUrl: string, stream?: Duplex) => {
    const connection = await connectionTo(nodeUrl, stream);
    opened.push(connection);
    return connection;
  };
  return {
    nodeId: keys.nodeId,
    keys,
    identityKey,
    own,
    endpoint,
    requests,
    record,
    firstRound,
    secondRound,
    connect: connectTo,
    handshake: async (nodeUrl, to) => {
      const connection = await connectTo(nodeUrl);
      const first = firstRound(to);
      const answer = await connection.post(HANDSHAKE_PATH, first);
      if (answer.status !== 200) return { ...answer, connection };
      const second = secondRound(first, answer.body as unknown as FirstResponse, connection);
      return { ...(await connection.post(HANDSHAKE_PATH, second)), connection };
    },
    [Symbol.asyncDispose]: async () => {
      await Promise.all(opened.map((connection) => connection[Symbol.asyncDispose]()));
      server.closeAllConnections();
      server.close();
      await folder.remove();
    },
  };
}

async function newKeys(identityKey: KeyObject, nowMs: number): Promise<NodeKeys> {
  const service = generateKeyPairSync("ed25519");
  const period = { notBefore: nowMs - 1_000, notAfter: nowMs + 90 * DAY_MS };
  const delegation = signDelegation(identityKey, service.publicKey, period);
  const { key, certificate } = await selfSigned({
    commonName: delegation.delegation.node_id,
    dnsNames: ["localhost"],
    ipAddresses: ["127.0.0.1"],
    notBefore: new Date(period.notBefore),
    notAfter: new Date(period.notAfter),
  });
  const tls = { key, cert: certificate, notAfter: new Date(period.notAfter), serial: "00" };
  return {
    nodeId: delegation.delegation.node_id,
    serviceKey: service.privateKey,
    delegation,
    tls,
    moves: [],
    sealingKeys: [],
  };
}

function secondRoundOf(
  serviceKey: KeyObject,
  first: FirstRound,
  answer: FirstResponse,
  at: Pick<ScriptedConnection, "channel" | "authority">,
  change: SecondRoundChange,
): object {
  const meeting: HandshakeContext = {
    from: first.node_id,
    to: answer.node_id,
    authority: at.authority,
    channel: at.channel,
    offered: first,
    answered: answer,
    ...change.meeting,
  };
  const challenge = change.challenge ?? answer.challenge;
  const proof = signInitiatorProof(initiatorTranscript(meeting, challenge, first.record), serviceKey);
  return { ...first, challenge, proof, ...change.members };
}

async function connectionTo(nodeUrl: string, stream?: Duplex): Promise<ScriptedConnection> {
  const { origin, host, hostname, port } = new URL(nodeUrl);
  const socket = connect({
    ...(stream ? { socket: stream } : { host: hostname, port: Number(port) }),
    rejectUnauthorized: false,
    minVersion: "TLSv1.3",
  });
  await once(socket, "secureConnect");
  const certificate = socket.getPeerCertificate().raw;
  const client = new Client(origin, {
    // Asynchronously, like a real connection: the client is not ready for it immediately.
    connect: (_options, callback) => void setImmediate(() => callback(null, socket)),
    pipelining: 1,
    headersTimeout: CALL_MS,
  });
  const send = async (method: "GET" | "POST", path: string, headers: Record<string, string>, body?: string) => {
    const request = { method, path: `${FEDERATION_PATH}${path}`, headers, ...(body === undefined ? {} : { body }) };
    const answer = await client.request(request);
    const text = await answer.body.text();
    const parsed = text.trimStart().startsWith("{") ? (JSON.parse(text) as Record<string, unknown>) : {};
    return { status: answer.statusCode, headers: answer.headers, body: parsed, text };
  };
  return {
    channel: socket.exportKeyingMaterial(CHANNEL.bytes, CHANNEL.label, Buffer.alloc(0)),
    authority: host,
    certificate,
    socket,
    post: (path, body, headers = {}) => {
      const text = typeof body === "string" ? body : JSON.stringify(body);
      return send("POST", path, { ...headers, "content-type": "application/json" }, text);
    },
    get: (path, headers = {}) => send("GET", path, { ...headers }),
    [Symbol.asyncDispose]: () => client.destroy(),
  };
}

/** Admits every caller. */
function answering(
  keys: NodeKeys,
  own: OwnRecord,
  options: ScriptedPeerOptions,
  nowMs: () => number,
  requests: string[],
) {
  const document = firstTrustDocument("engineered", new Date(), "Public");
  const trust = new Trust(
    () => document,
    () => keys.nodeId,
    nowMs,
  );
  const sessions = new PeerSessions(() => keys.serviceKey, trust, nowMs);
  const service = new HandshakeService({
    nodeId: () => keys.nodeId,
    serviceKey: () => keys.serviceKey,
    own,
    trust,
    sessions,
    nowMs,
    table: new PeerTable(() => false),
    isListed: () => true,
    admitted: () => {},
    ended: () => {},
    follows: () => false,
  });
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    if (request.url?.endsWith(HANDSHAKE_PATH) === true) {
      answerHandshake(service, request, response, options.isCredulous === true).catch((error: unknown) =>
        response.destroy(error as Error),
      );
      return;
    }
    const token = /^ASFP (.+)$/.exec(request.headers.authorization ?? "")?.[1];
    const caller = token === undefined ? undefined : sessions.peerOf(token, request.socket);
    if (options.isCredulous === true) reply(response.setHeader("etag", '"1"'), 200, {});
    else if (caller === undefined) reply(response, 401, {});
    else if (options.answer === undefined) reply(response, 404, {});
    else options.answer(request, response, caller.nodeId);
  };
  const minVersion = options.isCredulous === true ? "TLSv1.2" : "TLSv1.3";
  return createServer({ key: keys.tls.key, cert: keys.tls.cert, minVersion }, (request, response) => {
    requests.push(`${request.method} ${request.url}`);
    if (options.isDeaf === true) reply(response, 429, {});
    else if (options.isSilent !== true) answer(request, response);
  });
}

/** How a peer that accepts everything responds to requests that it should reject. */
const WELCOME = {
  status: "accepted",
  challenge: "A".repeat(80),
  trust: "proven",
  session: { token: "A".repeat(80), expires_in_ms: 600_000, scope: ["blob", "sync", "search"] },
};

async function answerHandshake(
  service: HandshakeService,
  request: IncomingMessage,
  response: ServerResponse,
  isCredulous: boolean,
) {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  const channel = (request.socket as TLSSocket).exportKeyingMaterial(CHANNEL.bytes, CHANNEL.label, Buffer.alloc(0));
  try {
    const body: unknown = JSON.parse(Buffer.concat(chunks).toString("utf8"));
    // Each call has another source address, so that rate limits for unknown peers do not affect the responses.
    const address = randomBytes(8).toString("hex");
    const call = { body, authority: request.headers.host ?? "", channel, address };
    const answer = await service.answer(call);
    reply(response, answer.status, answer.body);
  } catch (error) {
    if (isCredulous) return reply(response, 200, WELCOME);
    if (!(error instanceof HandshakeError)) throw error;
    reply(response, 403, { detail: error.message });
  }
}

function reply(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}
