/**
 * Stands between a browser and the web. While the crawl operates a page, only requests that cannot change a site pass,
 * whichever page, frame or worker sends them. WebSockets never pass the proxy.
 */
import { hash } from "node:crypto";
import { endpointOf, isReadOnly, trustIn } from "./read-requests.ts";
import type { ProxiedRequest, ProxyHandler } from "./recording-proxy.ts";

/**
 * Who causes the requests. `page`: the page by itself, as for any visitor. `prompt`: a press on a cookie banner, a pop-up
 * or "load more", after which the page may load itself again.
 */
export type Cause = "page" | "prompt" | "known-control" | "unknown-control";

/** A browser that gets this status for a navigation stays on its page. */
const NO_CONTENT = 204;
/**
 * What replay will answer to a request that was not sent. The page then goes on as it will there, whereas a failed
 * connection stops many scripts.
 */
const NOT_FOUND = 404;
const MAX_NOTED_URLS = 1_000;
const MAX_ENDPOINTS = 20_000;

export class ReadOnlyGate {
  cause: Cause = "page";
  /** Counts the requests that have passed. */
  passed = 0;
  readonly #next: ProxyHandler;
  /** Digests of those that pages have used by themselves. */
  readonly #endpoints = new Set<string>();
  #urls: string[] = [];

  constructor(next: ProxyHandler) {
    this.#next = next;
  }

  readonly handler: ProxyHandler = async (request, response) => {
    const admitted = this.#admit(request);
    const isLeaving = isNavigation(request) && this.cause !== "page";
    if (isLeaving && (admitted === undefined || (this.cause !== "prompt" && isTopLevel(request)))) {
      response.writeHead(NO_CONTENT).end();
      return;
    }
    if (admitted === undefined) {
      response.writeHead(NOT_FOUND, { "cache-control": "no-store" }).end();
      return;
    }
    this.passed += 1;
    if (this.#urls.length < MAX_NOTED_URLS) this.#urls.push(request.url);
    await this.#next({ ...admitted, isOfControl: this.cause.endsWith("control") }, response);
  };

  /** The URLs that have passed since the last call. */
  takeUrls(): readonly string[] {
    const urls = this.#urls;
    this.#urls = [];
    return urls;
  }

  /** @returns the request as it may be sent */
  #admit(request: ProxiedRequest): ProxiedRequest | undefined {
    const endpoint = isNavigation(request) ? undefined : endpointOf(request);
    const key = endpoint === undefined ? undefined : hash("sha1", endpoint, "base64");
    if (this.cause === "page") {
      if (this.#endpoints.size >= MAX_ENDPOINTS) this.#endpoints.clear();
      if (key !== undefined) this.#endpoints.add(key);
      return request;
    }
    const isKnown = this.#endpoints.has(key ?? "");
    if (!isReadOnly(request, isKnown)) return undefined;
    const trust = this.cause === "unknown-control" ? trustIn(request, isKnown) : "full";
    const { cookie: _cookie, authorization: _authorization, ...headers } = request.headers;
    return { full: request, anonymous: { ...request, headers }, none: undefined }[trust];
  }
}

/** Browsers send `Sec-Fetch-*` only over HTTPS and to this machine. */
const isNavigation = ({ headers }: ProxiedRequest): boolean => "upgrade-insecure-requests" in headers;
const isTopLevel = ({ headers }: ProxiedRequest): boolean => headers["sec-fetch-dest"] === "document";
