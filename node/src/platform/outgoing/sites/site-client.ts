/**
 * The HTTP client for crawled sites. It has the address filter and the proxies of `WebClient`, but accepts what browsers
 * accept, and reports how each response was transferred.
 */
import { validateHeaderName, validateHeaderValue } from "node:http";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { anySignal } from "../../lifecycle/any-signal.ts";
import { type ChosenProxy, planConnection } from "../connection-plan.ts";
import { isProxyError, siteFields } from "../forwarded-response.ts";
import { connectAsPlanned, connectToProxy, proxyRefusal } from "../open-socket.ts";
import { forwarderFor, forwardingHeaders, type RouteOptions, SiteRules, type WebRequest } from "../web-client.ts";
import type { Connection, WireRequest, WireResponse } from "./exchange.ts";
import { Http1Connection } from "./http1-connection.ts";
import { Http2Connection } from "./http2-connection.ts";
import { endedFailure, namedFailure } from "./site-failure.ts";
import { negotiated, secure, tlsSettings } from "./site-tls.ts";

const TIMEOUTS_MS = {
  /** For the name and the connection, and once more for the TLS handshake. */
  connect: 15_000,
  /** For the head of a response, and between two chunks of its body. */
  silence: 30_000,
  /** For sending a request body and receiving the head. */
  sending: 300_000,
};
/** A connection that was kept alive, a new one, and one with HTTP/1.1 instead of HTTP/2. */
const MAX_CONNECTIONS_TRIED = 3;
const MAX_HTTP1_SITES = 10_000;
const FRAMING = /^(?:content-length|transfer-encoding)$/;

export interface SiteClientOptions extends RouteOptions {
  /** For requests with secrets. Otherwise sites are recorded whatever their certificate and their version of TLS. */
  readonly checksCertificates: boolean;
  readonly timeoutsMs?: typeof TIMEOUTS_MS;
}

/** How a response was transferred. */
export interface Transport {
  /** The server's address; `undefined` if a proxy connected to it. */
  readonly address: string | undefined;
  /** As in `WARC-Protocol`: that of HTTP, and then that of TLS. */
  readonly protocols: readonly string[];
  readonly cipherSuite: string | undefined;
}

export interface SiteResponse extends Omit<WireResponse, "protocol"> {
  readonly transport: Transport;
}

interface OpenConnection {
  readonly connection: Connection;
  readonly address: string | undefined;
  readonly tls: ReturnType<typeof negotiated> | undefined;
}

export class SiteClient {
  readonly #options: SiteClientOptions;
  readonly #timeoutsMs: typeof TIMEOUTS_MS;
  readonly #rules: SiteRules;
  readonly #lifetime = new AbortController();
  /** By the origins of site and forwarding proxy. */
  readonly #connections = new Map<string, Set<OpenConnection>>();
  readonly #sockets = new Set<Socket>();
  /** Origins at which HTTP/2 has failed. */
  readonly #http1Sites = new Set<string>();

  constructor(options: SiteClientOptions) {
    this.#options = options;
    this.#timeoutsMs = options.timeoutsMs ?? TIMEOUTS_MS;
    this.#rules = new SiteRules(options);
  }

  /**
   * Redirects are not followed.
   *
   * @throws {PeerError} `ADDRESS_FORBIDDEN`; `UNREACHABLE` with a `siteCause`; the signal's reason
   */
  async send(request: WebRequest, signal: AbortSignal): Promise<SiteResponse> {
    const url = new URL(request.url);
    const within = anySignal([signal, this.#lifetime.signal]);
    try {
      const proxy = await forwarderFor(this.#rules.targetOf(url), within);
      if (proxy === undefined) return await this.#exchange(url, undefined, wireRequest(request, ""), within);
      return await this.#forward(proxy, request, within);
    } catch (error) {
      within.throwIfAborted();
      throw namedFailure(error, request.url);
    }
  }

  /** The lowest IP address of a site. `undefined` if a proxy connects to it, or if the request would fail. */
  async addressOf(url: string, signal: AbortSignal): Promise<string | undefined> {
    const within = anySignal([signal, this.#lifetime.signal, AbortSignal.timeout(this.#timeoutsMs.connect)]);
    try {
      const { proxy, addresses } = await planConnection(this.#rules.targetOf(new URL(url)), within);
      // Name servers rotate the addresses of a name.
      return proxy === undefined ? addresses.toSorted()[0] : undefined;
    } catch {
      return undefined;
    }
  }

  /** Aborts running requests. */
  close(): void {
    this.#lifetime.abort(new DOMException("the client is closed", "AbortError"));
    for (const socket of this.#sockets) socket.destroy();
  }

  async #forward(proxy: ChosenProxy, request: WebRequest, signal: AbortSignal): Promise<SiteResponse> {
    const url = new URL(request.url);
    const forwarded = wireRequest({ ...request, headers: await forwardingHeaders(proxy, request) }, url.origin);
    const refused = new AbortController();
    const response = await this.#exchange(url, proxy, forwarded, anySignal([signal, refused.signal]));
    if (!isProxyError(response.status, response.fields)) return { ...response, fields: siteFields(response.fields) };
    refused.abort();
    throw proxyRefusal(proxy, request.url, response.status);
  }

  async #exchange(
    url: URL,
    forwarder: ChosenProxy | undefined,
    request: WireRequest,
    signal: AbortSignal,
  ): Promise<SiteResponse> {
    const { silence, sending } = this.#timeoutsMs;
    const deadlines = { headMs: request.body === undefined ? silence : sending, silenceMs: silence };
    const key = `${url.origin} ${forwarder?.origin ?? ""}`;
    for (let tried = 0; tried < MAX_CONNECTIONS_TRIED; tried += 1) {
      const ready = tried === 0 ? [...(this.#connections.get(key) ?? [])].find(isReady) : undefined;
      const { connection, address, tls } = ready ?? (await this.#connect(key, url, forwarder, signal));
      const response = await connection.send(request, deadlines, signal);
      if (response === undefined) continue;
      const protocols = tls === undefined ? [response.protocol] : [response.protocol, tls.version];
      return { ...response, transport: { address, protocols, cipherSuite: tls?.cipherSuite } };
    }
    throw endedFailure(undefined);
  }

  async #connect(
    key: string,
    url: URL,
    forwarder: ChosenProxy | undefined,
    signal: AbortSignal,
  ): Promise<OpenConnection> {
    const { socket, address } = await this.#dial(url, forwarder, signal);
    if (signal.aborted) socket.destroy();
    signal.throwIfAborted();
    // TLS to a forwarding proxy says nothing about the site.
    const secured = forwarder === undefined && url.protocol === "https:" && socket instanceof TLSSocket;
    const tls = secured ? negotiated(socket) : undefined;
    const connection =
      secured && socket.alpnProtocol === "h2"
        ? new Http2Connection(socket, url, () => this.#avoidHttp2(url.origin))
        : new Http1Connection(socket, url);
    const open = { connection, address, tls };
    const ofSite = this.#connections.get(key) ?? new Set();
    this.#connections.set(key, ofSite.add(open));
    this.#sockets.add(socket);
    socket.once("close", () => {
      this.#sockets.delete(socket);
      ofSite.delete(open);
      if (ofSite.size === 0 && this.#connections.get(key) === ofSite) this.#connections.delete(key);
    });
    return open;
  }

  async #dial(url: URL, forwarder: ChosenProxy | undefined, signal: AbortSignal) {
    const deadline = () => anySignal([signal, AbortSignal.timeout(this.#timeoutsMs.connect)]);
    const connecting = deadline();
    if (forwarder !== undefined) {
      return { socket: await connectToProxy(forwarder, url.origin, connecting), address: undefined };
    }
    const settings = url.protocol === "https:" ? await tlsSettings(this.#options.checksCertificates) : undefined;
    const plan = await planConnection(this.#rules.targetOf(url), connecting);
    const socket = await connectAsPlanned(plan, connecting);
    const address = plan.proxy === undefined ? socket.remoteAddress : undefined;
    if (settings === undefined) return { socket, address };
    const offered = this.#http1Sites.has(url.origin) ? ["http/1.1"] : ["h2", "http/1.1"];
    return { socket: await secure(socket, url, { ...settings, ALPNProtocols: offered }, deadline()), address };
  }

  #avoidHttp2(origin: string): void {
    if (this.#http1Sites.size >= MAX_HTTP1_SITES) this.#http1Sites.clear();
    this.#http1Sites.add(origin);
  }
}

const isReady = ({ connection }: OpenConnection): boolean => connection.isReady;

/** @param prefix - precedes the path in the request line @throws if a header could end its line */
function wireRequest({ method, url, headers, body }: WebRequest, prefix: string): WireRequest {
  const { host, pathname, search } = new URL(url);
  const fields = Object.entries(headers).map(([name, value]) => {
    validateHeaderName(name);
    validateHeaderValue(name, value);
    return [name.toLowerCase(), value] as const;
  });
  const hasLength = body !== undefined || method === "POST" || method === "PUT" || method === "PATCH";
  const length = hasLength ? { "content-length": String(body?.length ?? 0) } : {};
  const own = Object.fromEntries(fields.filter(([name]) => !FRAMING.test(name)));
  return { method, target: `${prefix}${pathname}${search}`, headers: { host, ...own, ...length }, body };
}
