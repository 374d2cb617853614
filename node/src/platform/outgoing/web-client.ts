/**
 * The HTTP client for the open web, used by sources, buckets and other services. Only sites that a user configured may have
 * non-public addresses, so that no page can make this node connect to its internal network.
 */

import { isIP, type Socket } from "node:net";
import { callbackify } from "node:util";
import type { Agent, buildConnector, Dispatcher } from "undici";
import { messageOf } from "../../contract/coded-error.ts";
import { anySignal } from "../lifecycle/any-signal.ts";
import { unlessAborted } from "../lifecycle/unless-aborted.ts";
import { type AddressRule, forbidden } from "./address-filter.ts";
import { trustedAuthorities } from "./authorities.ts";
import {
  type ChosenProxy,
  hasProxySetting,
  type Lookup,
  type OwnProxy,
  planConnection,
  type SocketTarget,
} from "./connection-plan.ts";
import { PeerError } from "./errors.ts";
import { isProxyError, siteFields } from "./forwarded-response.ts";
import { connectAsPlanned, connectToProxy, proxyAuthorization, proxyRefusal } from "./open-socket.ts";
import { undici, withoutLateErrors } from "./undici.ts";
import { withUserAgent } from "./user-agent.ts";

const CONNECT_MS = 15_000;
/** Timeout between two chunks of a response. */
const SILENCE_MS = 30_000;
/** Timeout for sending a request body and receiving the response header. */
const SENDING_MS = 300_000;
const KEEP_ALIVE_MS = 10_000;
const PROBE_AFTER_MS = 60_000;
const MAX_HEADER_BYTES = 64 * 1024;
const WEB_PORTS: readonly number[] = [80, 443, 8080, 8443];
const NONE: readonly string[] = [];
/** Private networks, without the link-local ones used by cloud metadata services (169.254.0.0/16, fe80::/10). */
const PRIVATE: readonly string[] =
  "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 127.0.0.0/8 ::1/128 fc00::/7".split(" ");
/** What to do when the address filter refuses a site. */
const REMEDIES = {
  configured: "check the configured host name and its DNS records",
  other:
    "only configured hosts may have private addresses or other ports, not those that a redirect or a response names",
};

export interface WebRequest {
  readonly method: "GET" | "HEAD" | "POST" | "PUT" | "DELETE" | "PATCH" | "OPTIONS";
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Buffer | undefined;
}

export interface WebResponse {
  readonly status: number;
  readonly statusText: string;
  /** Alternating names and values, as received. Each character of a value is one byte. */
  readonly rawHeaders: readonly string[];
  /** Without transfer coding, with its content coding. */
  readonly body: Dispatcher.ResponseData["body"];
}

/** Which addresses a configured site may have: only `public` ones, or also those in `private` or in listed networks. */
export type Networks = "public" | "private" | readonly string[];

/** Which sites may be connected to, and how. */
export interface RouteOptions {
  /** Whether a user configured this site (`host:port`). */
  readonly isNamed: (site: string) => boolean;
  /** For configured sites. If absent: `private`, plus any IP address that the user wrote literally. */
  readonly networks?: Networks | undefined;
  /** Replaces the system resolver. */
  readonly lookup?: Lookup | undefined;
  /** Replaces the node's proxy. */
  readonly proxy?: OwnProxy | undefined;
}

export interface WebClientOptions extends RouteOptions {
  /** Called for each connection: CA certificates (PEM) that replace the public ones. */
  readonly ca?: () => string | undefined;
}

export class WebClient {
  readonly #options: WebClientOptions;
  readonly #rules: SiteRules;
  /** Each is created for its first request. */
  readonly #agents: { site?: Agent; proxy?: Agent } = {};
  /** The proxy that forwards plain HTTP. */
  #forwarder: ChosenProxy | undefined;
  #isClosed = false;

  constructor(options: WebClientOptions) {
    this.#options = options;
    this.#rules = new SiteRules(options);
  }

  /** Redirects are not followed. @throws {PeerError} `ADDRESS_FORBIDDEN`, `UNREACHABLE`; the signal's reason */
  request(
    method: "GET" | "HEAD",
    url: string,
    headers: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<WebResponse> {
    return this.send({ method, url, headers }, signal);
  }

  /** The same for requests with a body. */
  async send(request: WebRequest, signal: AbortSignal): Promise<WebResponse> {
    const url = new URL(request.url);
    try {
      const proxy = await forwarderFor(this.#rules.targetOf(url), signal);
      if (proxy !== undefined) return await this.#forward(proxy, request, signal);
      return await exchange(this.#agent("site"), "", request, signal);
    } catch (error) {
      if (signal.aborted) throw signal.reason;
      throw requestError(error, request.url);
    }
  }

  /** Aborts running requests. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Object.values(this.#agents).map((agent) => agent.destroy()));
  }

  async #forward(proxy: ChosenProxy, request: WebRequest, signal: AbortSignal): Promise<WebResponse> {
    const { url } = request;
    this.#forwarder = proxy;
    const headers = await forwardingHeaders(proxy, request);
    const response = await exchange(this.#agent("proxy"), new URL(url).origin, { ...request, headers }, signal);
    const fields = headersOf(response);
    if (!isProxyError(response.status, fields)) return { ...response, rawHeaders: siteFields(fields).flat() };
    response.body.on("error", () => undefined).destroy();
    throw proxyRefusal(proxy, url, response.status);
  }

  /** @param to - where its connections end */
  #agent(to: "site" | "proxy"): Agent {
    if (this.#isClosed) throw new Error("the client is closed");
    const known = this.#agents[to];
    if (known !== undefined) return known;
    const connect = callbackify((options: buildConnector.Options) =>
      this.#connect(options, to === "proxy" ? this.#forwarder : undefined),
    );
    this.#agents[to] = new (undici().Agent)({
      connect: (options, callback) =>
        connect(options, (error, socket) =>
          error === null ? callback(null, withoutLateErrors(socket)) : callback(error, null),
        ),
      headersTimeout: SILENCE_MS,
      bodyTimeout: SILENCE_MS,
      keepAliveTimeout: KEEP_ALIVE_MS,
      maxHeaderSize: MAX_HEADER_BYTES,
    });
    return this.#agents[to];
  }

  async #connect(options: buildConnector.Options, forwarder: ChosenProxy | undefined): Promise<Socket> {
    const url = new URL(`${options.protocol}//${options.host}`);
    const deadline = AbortSignal.timeout(CONNECT_MS);
    if (forwarder !== undefined) return connectToProxy(forwarder, url.origin, deadline);
    const isTls = url.protocol === "https:";
    const authorities = isTls ? await trustedAuthorities(this.#options.ca?.()) : {};
    const plan = await planConnection(this.#rules.targetOf(url), deadline);
    const socket = (await connectAsPlanned(plan, deadline)).setKeepAlive(true, PROBE_AFTER_MS);
    if (!isTls) return socket;
    const secure = undici().buildConnector({
      ...authorities,
      timeout: CONNECT_MS,
      rejectUnauthorized: true,
    });
    return new Promise((resolve, reject) => {
      secure({ ...options, httpSocket: socket }, (error, secured) =>
        error === null ? resolve(secured) : reject(error),
      );
    });
  }
}

/** Most proxies allow `CONNECT` only to port 443, so they get plain HTTP as requests with the whole URL. */
export async function forwarderFor(target: SocketTarget, signal: AbortSignal): Promise<ChosenProxy | undefined> {
  if (target.url.protocol !== "http:" || !hasProxySetting(target)) return undefined;
  return (await planConnection(target, anySignal([signal, AbortSignal.timeout(CONNECT_MS)]))).proxy;
}

/** The headers of a request that a proxy forwards. */
export async function forwardingHeaders(
  proxy: ChosenProxy,
  { method, url, headers }: WebRequest,
): Promise<WebRequest["headers"]> {
  // Otherwise the proxy could respond from its cache.
  const fresh = method === "GET" || method === "HEAD" ? { "cache-control": "no-cache" } : {};
  return { ...headers, ...fresh, ...(await proxyAuthorization(proxy, url)) };
}

/** @param prefix - precedes the path in the request line */
async function exchange(agent: Agent, prefix: string, request: WebRequest, signal: AbortSignal): Promise<WebResponse> {
  const { method, url, headers, body } = request;
  const { origin, pathname, search } = new URL(url);
  const sent = agent.request({
    origin,
    path: `${prefix}${pathname}${search}`,
    method,
    headers: withUserAgent(headers),
    signal,
    responseHeaders: "raw",
    ...(body === undefined ? {} : { body, headersTimeout: SENDING_MS }),
  });
  // The library ignores the signal while it connects.
  const response = await unlessAborted(sent, signal);
  return {
    status: response.statusCode,
    statusText: response.statusText,
    // The library's types do not follow `responseHeaders`.
    rawHeaders: response.headers as unknown as readonly string[],
    body: response.body,
  };
}

function requestError(error: unknown, endpoint: string): PeerError {
  if (!(error instanceof PeerError)) {
    const reason = messageOf(error);
    return new PeerError("UNREACHABLE", { endpoint, reason }, { cause: error });
  }
  if (error.code !== "UNREACHABLE") return error;
  return new PeerError("UNREACHABLE", { ...error.details, endpoint }, { cause: error.cause });
}

/** Decides which addresses a site may have, based on whether it was configured and on its earlier addresses. */
export class SiteRules {
  readonly #options: RouteOptions;
  /** Configured sites that have resolved to public addresses only. */
  readonly #public = new Set<string>();

  constructor(options: RouteOptions) {
    this.#options = options;
  }

  targetOf(url: URL): SocketTarget {
    const { isNamed, lookup, proxy } = this.#options;
    const site = siteOf(url);
    const colon = site.lastIndexOf(":");
    const [host, port] = [site.slice(0, colon), Number(site.slice(colon + 1))];
    return {
      url,
      rule: this.ruleOf(host, port),
      remedy: isNamed(site) ? REMEDIES.configured : REMEDIES.other,
      onResolved: (addresses) => this.found(host, port, addresses),
      lookup,
      proxy,
    };
  }

  /** Prevents DNS rebinding: a site that once had only public addresses may not resolve to a private one later. */
  ruleOf(host: string, port: number): AddressRule {
    const site = `${host}:${port}`;
    if (!this.#options.isNamed(site)) return { kind: "learnt", allowed: NONE, ports: WEB_PORTS };
    return ruleOfConfigured(host, port, this.#public.has(site) ? "public" : this.#options.networks);
  }

  /** Records a site's resolved addresses. */
  found(host: string, port: number, addresses: readonly string[]): void {
    const site = `${host}:${port}`;
    const rule: AddressRule = { kind: "learnt", allowed: NONE, ports: [port] };
    const arePublic =
      addresses.length > 0 && addresses.every((address) => forbidden(address, port, rule) === undefined);
    if (arePublic && this.#options.isNamed(site)) this.#public.add(site);
  }
}

/** The rule for a configured site. @param host - name or address */
export function ruleOfConfigured(host: string, port: number, networks: Networks | undefined): AddressRule {
  if (networks === undefined && isIP(host) !== 0) return { kind: "authored" };
  if (networks === "public") return { kind: "learnt", allowed: NONE, ports: [port] };
  if (typeof networks === "object") return { kind: "learnt", allowed: networks, ports: [port] };
  return { kind: "learnt", allowed: PRIVATE, ports: [port], allowsInternalNames: true };
}

/** Percent-encodes the non-ASCII bytes of a `Location` header as browsers do. Servers send them in any charset. */
export function asciiLocation(value: string): string {
  return value.replace(/[\u0080-\u00ff]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`);
}

export function headersOf({ rawHeaders }: WebResponse): readonly (readonly [name: string, value: string])[] {
  return Array.from({ length: rawHeaders.length / 2 }, (_, index) => [
    rawHeaders[2 * index] ?? "",
    rawHeaders[2 * index + 1] ?? "",
  ]);
}

/** `host:port` of a URL, including a default port. */
export function siteOf({ hostname, port, protocol }: URL): string {
  return `${hostname.replace(/^\[|\]$/g, "")}:${port === "" ? (protocol === "https:" ? 443 : 80) : port}`;
}

/**
 * The sites that a configured URL covers: its own and that of the other scheme, because most sites redirect from http
 * to https.
 */
export function configuredSites(url: URL): readonly string[] {
  const { hostname, port } = url;
  return port === "" ? ["http", "https"].map((scheme) => siteOf(new URL(`${scheme}://${hostname}`))) : [siteOf(url)];
}
