/**
 * The HTTP client for the open web, used by crawls, sources and buckets. Only sites that a user configured may have
 * non-public addresses, so that no page can make this node connect to its internal network.
 */
import { type LookupAddress, lookup as systemLookup } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import type { Agent, buildConnector, Dispatcher } from "undici";
import { type AddressRule, forbidden } from "./address-filter.ts";
import { PeerError } from "./errors.ts";
import { undici } from "./undici.ts";

const CONNECT_MS = 15_000;
/** Timeout between two chunks of a response. */
const SILENCE_MS = 30_000;
/** Timeout for sending a request body and receiving the response header. */
const SENDING_MS = 300_000;
const KEEP_ALIVE_MS = 10_000;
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
  /** The server's address; `undefined` if the connection is already closed. */
  readonly address: string | undefined;
}

/** Which addresses a configured site may have: only `public` ones, or also those in `private` networks. */
export type Networks = "public" | "private";

export interface WebClientOptions {
  /** Whether a user configured this site (`host:port`). */
  readonly isNamed: (site: string) => boolean;
  /** For configured sites. If absent: `private`, plus any IP address that the user wrote literally. */
  readonly networks?: Networks | undefined;
  /**
   * Crawls record sites regardless of their certificate. Clients that send secrets or trust the response must verify
   * it.
   */
  readonly checksCertificates: boolean;
  /** Called for each connection: CA certificates (PEM) that replace the system's. */
  readonly ca?: () => string | undefined;
  /** Replaces the system resolver. */
  readonly lookup?: typeof systemLookup;
}

export class WebClient {
  readonly #options: WebClientOptions;
  #created: Agent | undefined;
  #isClosed = false;
  /** By `host:port`. */
  readonly #addresses = new Map<string, string>();

  constructor(options: WebClientOptions) {
    this.#options = options;
  }

  /** Created for the first request. */
  get #agent(): Agent {
    if (this.#isClosed) throw new Error("the client is closed");
    this.#created ??= new (undici().Agent)({
      connect: this.#connector(this.#options),
      headersTimeout: SILENCE_MS,
      bodyTimeout: SILENCE_MS,
      keepAliveTimeout: KEEP_ALIVE_MS,
      maxHeaderSize: MAX_HEADER_BYTES,
    });
    return this.#created;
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
  async send({ method, url, headers, body }: WebRequest, signal: AbortSignal): Promise<WebResponse> {
    const { origin, pathname, search } = new URL(url);
    try {
      const response = await this.#agent.request({
        origin,
        path: `${pathname}${search}`,
        method,
        headers,
        signal,
        responseHeaders: "raw",
        ...(body === undefined ? {} : { body, headersTimeout: SENDING_MS }),
      });
      return {
        status: response.statusCode,
        statusText: response.statusText,
        // The library's types do not follow `responseHeaders`.
        rawHeaders: response.headers as unknown as readonly string[],
        body: response.body,
        address: this.#addresses.get(siteOf(new URL(url))),
      };
    } catch (error) {
      if (signal.aborted) throw signal.reason;
      if (error instanceof PeerError) throw error;
      const reason = error instanceof Error ? error.message : String(error);
      throw new PeerError("UNREACHABLE", { endpoint: url, reason }, { cause: error });
    }
  }

  /** Aborts running requests. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#created?.destroy();
  }

  #connector(settings: WebClientOptions): buildConnector.connector {
    const { isNamed, checksCertificates, ca, lookup = systemLookup } = settings;
    const rules = new SiteRules(settings);
    return (options, callback) => {
      const port = Number(options.port) || (options.protocol === "https:" ? 443 : 80);
      const host = options.hostname.replace(/^\[|\]$/g, "");
      const site = `${host}:${port}`;
      const endpoint = `${options.protocol}//${options.host}`;
      const check = checker(
        endpoint,
        port,
        rules.ruleOf(host, port),
        isNamed(site) ? REMEDIES.configured : REMEDIES.other,
      );
      const refused = isIP(host) === 0 ? undefined : check(host);
      if (refused !== undefined) return callback(refused, null);
      const authorities = ca?.();
      const connect = undici().buildConnector({
        ...(authorities === undefined ? {} : { ca: authorities }),
        timeout: CONNECT_MS,
        rejectUnauthorized: checksCertificates,
        lookup: checkedLookup(lookup, check, (addresses) => rules.found(host, port, addresses)),
      });
      return connect(options, (error, socket) => {
        if (error !== null) return callback(error, null);
        if (socket.remoteAddress !== undefined) this.#addresses.set(site, socket.remoteAddress);
        return callback(null, socket);
      });
    };
  }
}

/** Decides which addresses a site may have, based on whether it was configured and on its earlier addresses. */
export class SiteRules {
  readonly #options: Pick<WebClientOptions, "isNamed" | "networks">;
  /** Configured sites that have resolved to public addresses only. */
  readonly #public = new Set<string>();

  constructor(options: Pick<WebClientOptions, "isNamed" | "networks">) {
    this.#options = options;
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
    const arePublic = addresses.every((address) => forbidden(address, port, rule) === undefined);
    if (arePublic && this.#options.isNamed(site)) this.#public.add(site);
  }
}

/** The rule for a configured site. @param host - name or address */
export function ruleOfConfigured(host: string, port: number, networks: Networks | undefined): AddressRule {
  if (networks === undefined && isIP(host) !== 0) return { kind: "authored" };
  return { kind: "learnt", allowed: networks === "public" ? NONE : PRIVATE, ports: [port] };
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

type Check = (address: string) => PeerError | undefined;

function checker(endpoint: string, port: number, rule: AddressRule, remedy: string): Check {
  return (address) => {
    const reason = forbidden(address, port, rule);
    return reason === undefined ? undefined : new PeerError("ADDRESS_FORBIDDEN", { endpoint, reason, remedy });
  };
}

/** A lookup function for the connection itself, so that the checked addresses are the ones connected to. */
function checkedLookup(
  lookup: typeof systemLookup,
  check: Check,
  allowed: (addresses: readonly string[]) => void,
): LookupFunction {
  return (hostname, options, callback) => {
    lookup(hostname, { ...options, all: true }, (error, found: readonly LookupAddress[]) => {
      const refused = error ?? found.map(({ address }) => check(address)).find((one) => one !== undefined);
      const [first] = found ?? [];
      if (refused !== null && refused !== undefined) return callback(refused, "", 0);
      allowed(found.map(({ address }) => address));
      if (options.all === true) return callback(null, [...found]);
      return callback(null, first?.address ?? "", first?.family);
    });
  };
}
