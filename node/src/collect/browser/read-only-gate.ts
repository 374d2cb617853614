/**
 * Stands between a browser and the web. While it is closed, only requests that cannot change a site pass, whichever page,
 * frame or worker sends them. WebSockets never pass the proxy.
 */
import type { ProxiedRequest, ProxyHandler } from "./recording-proxy.ts";
import { isActionUrl } from "./site-actions.ts";

const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);
const METHOD_OVERRIDES = ["x-http-method-override", "x-http-method", "x-method-override"];
/** A browser that gets this status for a navigation stays on its page. */
const NO_CONTENT = 204;
const MAX_NOTED_URLS = 1_000;

export function isReadOnly({ method, url, headers, body }: ProxiedRequest): boolean {
  const isOverridden = METHOD_OVERRIDES.some((name) => name in headers);
  return SAFE_METHODS.has(method) && body === undefined && !isOverridden && !isActionUrl(url);
}

export class ReadOnlyGate {
  isClosed = false;
  /** Counts the requests that have passed. */
  passed = 0;
  readonly #next: ProxyHandler;
  #urls: string[] = [];

  constructor(next: ProxyHandler) {
    this.#next = next;
  }

  readonly handler: ProxyHandler = async (request, response) => {
    if (this.isClosed && !isReadOnly(request))
      throw new Error(`${request.method} ${request.url} could change the site`);
    if (this.isClosed && request.headers["sec-fetch-dest"] === "document") {
      response.writeHead(NO_CONTENT).end();
      return;
    }
    this.passed += 1;
    if (this.#urls.length < MAX_NOTED_URLS) this.#urls.push(request.url);
    await this.#next(request, response);
  };

  /** The URLs that have passed since the last call. */
  takeUrls(): readonly string[] {
    const urls = this.#urls;
    this.#urls = [];
    return urls;
  }
}
