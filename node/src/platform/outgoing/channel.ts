/**
 * Connections to one endpoint, and requests over them. Redirects are not followed, responses are not decompressed, and
 * a connection is used only if the key of its certificate is accepted.
 */

import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { buildConnector, Client, Dispatcher, Pool } from "undici";
import { messageOf } from "../../contract/coded-error.ts";
import { ASFP_LIMITS } from "../../protocol/limits.ts";
import { innerBaseUrl } from "../../protocol/tunnel.ts";
import { unlessAborted } from "../lifecycle/unless-aborted.ts";
import { PeerError } from "./errors.ts";
import type { RingReader } from "./file-connection.ts";
import { FileConnections } from "./file-response.ts";
import { type DialTarget, dial, endpointUrl, type TlsDetails, tlsDetailsOf } from "./tls-dialler.ts";
import { undici, withoutLateErrors } from "./undici.ts";
import { requestUpgrade, type UpgradeRequest } from "./upgrade-request.ts";
import { withUserAgent } from "./user-agent.ts";

/** Maximum concurrent connections: enough for eight file transfers plus other calls. */
const CONNECTIONS = 12;
/** A last guard against a silent peer, in addition to the deadline of the caller. */
const SILENCE_MS = 60_000;

/**
 * How much of a response is buffered when it arrives faster than it is read. The buffer is read as one chunk. With the
 * library's 64 KiB, a large file would arrive in chunks a tenth as large and take 1.5 times the CPU time.
 */
const BUFFERED_BYTES = 1024 ** 2;

export interface OutgoingRequest {
  readonly method: "GET" | "HEAD" | "POST";
  /** Below the base URL, with its query. */
  readonly path: string;
  /** The path begins at the root of the server instead. */
  readonly isFromRoot?: boolean | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
  /** The response is a file. Its chunks are then large, and each is valid only until the next iteration. */
  readonly isFile?: boolean | undefined;
  /** The peer may work for over a minute before it responds. Only the signal limits that time. */
  readonly isSlow?: boolean | undefined;
  /** Asks to switch to this protocol, on a connection of its own. */
  readonly upgrade?: string | undefined;
}

export interface OutgoingResponse {
  readonly status: number;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  /** `dump` reads and discards the rest. */
  readonly body: AsyncIterable<Uint8Array> & { dump(): Promise<void> };
  /** With status 101: the connection, which the receiver must close. */
  readonly stream?: Duplex | undefined;
  /** For a signed request: verifies the response signature over this body. @throws {PeerError} `BAD_ANSWER` */
  readonly check?: (body: Uint8Array) => Promise<void>;
}

export class Channel {
  /** As configured or advertised. */
  readonly endpoint: string;
  /** What precedes the path of a request. */
  readonly baseUrl: string;
  /** A single connection until `widen`, because both rounds of a handshake must use the same one. */
  #requests: Client | Pool;
  readonly #files: FileConnections;
  readonly #target: DialTarget;
  readonly #origin: string;
  readonly #options: Client.Options;
  readonly #basePath: string;
  readonly #opened: TLSSocket[] = [];
  #accepts: (spki: string) => PeerError | undefined = () => undefined;

  /** @throws {PeerError} `ADDRESS_FORBIDDEN` when the endpoint is not a valid base URL */
  constructor(target: DialTarget) {
    const url = endpointUrl(target.endpoint);
    this.endpoint = target.endpoint;
    this.#target = target;
    this.baseUrl = target.stream === undefined ? target.endpoint : innerBaseUrl(target.endpoint);
    this.#basePath = new URL(this.baseUrl).pathname.replace(/\/+$/, "");
    this.#origin = url.origin;
    this.#options = {
      pipelining: 1,
      headersTimeout: SILENCE_MS,
      bodyTimeout: SILENCE_MS,
      maxHeaderSize: ASFP_LIMITS.headerBytes,
      connect: (_options, callback) => {
        void this.#connect(callback);
      },
    };
    this.#files = new FileConnections(url.host, (onread) => this.#open(onread));
    this.#requests = new (undici().Client)(this.#origin, this.#options);
  }

  /** Switches to a connection pool for concurrent requests. */
  usePool(): void {
    const first = this.#requests;
    this.#requests = new (undici().Pool)(this.#origin, { ...this.#options, connections: CONNECTIONS });
    first.close().catch(() => undefined);
  }

  /** `host:port` as the other side sees it in `Host`. */
  get authority(): string {
    return new URL(this.endpoint).host;
  }

  /** The TLS details of the only connection; `undefined` if there is none or more than one. */
  get onlyConnection(): TlsDetails | undefined {
    const [socket] = this.#opened;
    return socket === undefined || this.#opened.length > 1 || socket.destroyed ? undefined : tlsDetailsOf(socket);
  }

  /** Sets the key check for new connections. A returned error fails the request that opened the connection. */
  accept(check: (spki: string) => PeerError | undefined): void {
    this.#accepts = check;
  }

  /** @throws {PeerError} @throws the signal's reason */
  async request(request: OutgoingRequest, signal: AbortSignal): Promise<OutgoingResponse> {
    const { method, headers, body, isFile = false, upgrade } = request;
    const outgoing = {
      method,
      headers: withUserAgent(headers),
      path: request.isFromRoot ? request.path : `${this.#basePath}${request.path}`,
      ...(body === undefined ? {} : { body }),
    };
    try {
      if (upgrade !== undefined) return await this.#upgrade({ ...outgoing, protocol: upgrade }, signal);
      const file = isFile ? await this.#files.request(outgoing, signal) : undefined;
      if (file !== undefined) return file;
      // Without `reset`, the library closes the connection after HEAD, and the next request would need a handshake.
      const options = { ...outgoing, reset: false, signal, highWaterMark: BUFFERED_BYTES };
      const sent = this.#requests.request(request.isSlow ? { ...options, headersTimeout: 0 } : options);
      // The library ignores the signal until the request has a connection, and calls to a silent peer can occupy them all.
      const response = await unlessAborted(sent, signal);
      return { status: response.statusCode, headers: singleHeaders(response.headers), body: response.body };
    } catch (error) {
      throw this.failure(error, signal);
    }
  }

  /** Converts the error of a request or body to the one that the caller gets. */
  failure(error: unknown, signal: AbortSignal): unknown {
    if (signal.aborted) return signal.reason;
    if (error instanceof PeerError) return error;
    const reason = messageOf(error);
    return new PeerError("UNREACHABLE", { endpoint: this.endpoint, reason }, { cause: error });
  }

  /** Closes the connections once their requests have finished. */
  async close(): Promise<void> {
    this.#files.close();
    await this.#requests.close();
  }

  /** Aborts running requests. */
  async destroy(): Promise<void> {
    this.#files.destroy();
    await this.#requests.destroy();
  }

  async #upgrade(request: UpgradeRequest, signal: AbortSignal): Promise<OutgoingResponse> {
    const headers = { ...request.headers, host: this.authority };
    const { response, stream } = await requestUpgrade(await this.#open(), { ...request, headers }, signal);
    const body = Object.assign(response, { dump: async () => void response.destroy() });
    return { status: response.statusCode ?? 0, headers: singleHeaders(response.headers), body, stream };
  }

  async #connect(callback: buildConnector.Callback): Promise<void> {
    let socket: TLSSocket;
    try {
      socket = await this.#open();
    } catch (error) {
      callback(error as Error, null);
      return;
    }
    callback(null, withoutLateErrors(socket));
  }

  async #open(onread?: RingReader): Promise<TLSSocket> {
    const socket = await dial({ ...this.#target, onread });
    const refused = this.#accepts(tlsDetailsOf(socket).spki);
    if (refused !== undefined) {
      socket.destroy();
      throw refused;
    }
    this.#opened.push(socket);
    socket.once("close", () => this.#opened.splice(this.#opened.indexOf(socket), 1));
    return socket;
  }
}

function singleHeaders(headers: Dispatcher.ResponseData["headers"]): Record<string, string> {
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) =>
      value === undefined ? [] : [[name.toLowerCase(), Array.isArray(value) ? value.join(", ") : value]],
    ),
  );
}
