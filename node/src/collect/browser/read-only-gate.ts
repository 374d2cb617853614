/**
 * Stands between a browser and the web. Only requests that the safety rule admits pass,
 * whichever page, frame or worker sends them. WebSockets never pass the proxy.
 */
import type { ServerResponse } from "node:http";
import { type Cause, isNavigation, isPassive, RequestRule } from "../safety/request-rule.ts";
import { holdBack } from "./held-requests.ts";
import type { PageGaps } from "./page-gaps.ts";
import type { PageRecorder } from "./page-recorder.ts";
import { asksForPageOrData } from "./press-politeness.ts";
import type { ProxiedRequest, ProxyHandler } from "./recording-proxy.ts";
import { unnumberedName } from "./request-names.ts";

const MAX_NOTED_URLS = 1_000;
const MAX_REFUSED_URLS = 20_000;

export class ReadOnlyGate {
  cause: Cause = "page";
  /** The page is being loaded again, to return to its first state. */
  isReloading = false;
  /** The site's search is being tried. */
  isSearching = false;
  /** Counts the requests that have passed. */
  passed = 0;
  readonly #recorder: Pick<PageRecorder, "handler" | "repeat" | "isDisallowed">;
  readonly #isLoggedIn: (url: string) => boolean;
  readonly #rule: RequestRule;
  readonly #refused = new Set<string>();
  #pageUrl: string | undefined;
  #gaps: PageGaps | undefined;
  #urls: string[] = [];

  constructor(
    recorder: Pick<PageRecorder, "handler" | "repeat" | "isDisallowed">,
    isLoggedIn: (url: string) => boolean,
    readOnlyPosts: readonly string[] = [],
  ) {
    this.#recorder = recorder;
    this.#rule = new RequestRule(readOnlyPosts);
    this.#isLoggedIn = isLoggedIn;
  }

  /** The crawl has fetched the page already, so the browser gets it whatever its URL. */
  beginPage(url: string, gaps: PageGaps): void {
    this.#gaps = gaps;
    this.#pageUrl = url;
    this.#urls = [];
    this.#refused.clear();
  }

  /** Whether a request of this page was stopped, or may have been. The crawl must not send it in another way. */
  wasRefused(url: string): boolean {
    return this.#refused.has(url) || this.#refused.size >= MAX_REFUSED_URLS;
  }

  readonly handler: ProxyHandler = async (request, response) => {
    const isOfControl = this.isReloading || this.cause.endsWith("control");
    const isRepeatable = this.isReloading || (isOfControl && !isNavigation(request));
    const repeated = isRepeatable ? this.#recorder.repeat(request, response, this.isReloading) : undefined;
    if (repeated === undefined) return this.#forward(request, response, isOfControl);
    this.#note(request);
    await repeated;
  };

  async #forward(request: ProxiedRequest, response: ServerResponse, isOfControl: boolean): Promise<void> {
    const admitted = this.#admit(request);
    const isLeaving = !isPassive(this.cause) && this.cause !== "prompt" && isTopLevel(request);
    if (admitted === undefined || (isNavigation(request) && isLeaving)) return holdBack(request, response);
    const isPolite = !isPassive(this.cause) && asksForPageOrData(request);
    // Otherwise its control would seem to load something at each press.
    if (!(isPolite && this.#recorder.isDisallowed(request.url))) this.#note(request);
    const isOfSearch = this.isSearching && !this.isReloading && (request.method !== "GET" || request.url.includes("?"));
    await this.#recorder.handler({ ...admitted, isOfControl, isOfSearch, isPolite }, response);
  }

  #note({ url, body, headers }: ProxiedRequest): void {
    this.passed += 1;
    if (this.#urls.length < MAX_NOTED_URLS) this.#urls.push(unnumberedName(url, body, headers["content-type"]));
  }

  /** The names of the requests that have passed since the last call. */
  takeUrls(): readonly string[] {
    const urls = this.#urls;
    this.#urls = [];
    return urls;
  }

  /** @returns the request as it may be sent */
  #admit(request: ProxiedRequest): ProxiedRequest | undefined {
    const { url } = request;
    if (url === this.#pageUrl && isNavigation(request)) {
      this.#pageUrl = undefined;
      return request;
    }
    const admitted = this.#rule.admit(request, this.cause, this.#isLoggedIn(url));
    if (admitted !== undefined) return admitted;
    if (this.#refused.size < MAX_REFUSED_URLS) this.#refused.add(url);
    // The page has sent its own requests on the first load.
    if (!this.isReloading) this.#gaps?.addRequest("held-request", request);
    return undefined;
  }
}

const isTopLevel = ({ headers }: ProxiedRequest): boolean => headers["sec-fetch-dest"] === "document";
