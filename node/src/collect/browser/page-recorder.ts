/**
 * Proxies a browser's requests to the web and records requests and responses. Each chunk is forwarded as it arrives,
 * and kept until it is written as a record.
 */
import { hash, randomUUID } from "node:crypto";
import type { ServerResponse } from "node:http";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import { type StorageError, storageErrorOf } from "../../archive/storage/errors.ts";
import type { HeaderField } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { SiteClient, SiteResponse } from "../../platform/outgoing/sites/site-client.ts";
import type { WebRequest } from "../../platform/outgoing/web-client.ts";
import type { CookieJar } from "../crawl/fetch/cookies.ts";
import {
  type FetchedPage,
  headOf,
  payloadKey,
  receive,
  requestBytes,
  storedHeaders,
} from "../crawl/fetch/fetched-page.ts";
import type { Budget, PageFetcher } from "../crawl/fetch/page-fetcher.ts";
import { type HeadersFor, variantHeadersOf, withVariantHeaders } from "../crawl/fetch/request-headers.ts";
import type { KnownPayload } from "../crawl/frontier/targets.ts";
import { discardBody, streamOf } from "../crawl/warc/held-body.ts";
import { isNavigation } from "../safety/request-rule.ts";
import { BudgetClock } from "./budget-clock.ts";
import { renewalsIn } from "./control-cookies.ts";
import { holdBack } from "./held-requests.ts";
import { HostWaits, LONGEST_HOLD_MS, MAX_TRIES } from "./host-waits.ts";
import { PageAnswers, withoutCookies } from "./page-answers.ts";
import { PageGaps } from "./page-gaps.ts";
import { type CrawlPoliteness, PressPoliteness } from "./press-politeness.ts";
import type { ProxiedRequest } from "./recording-proxy.ts";

export interface RecorderParts {
  readonly clientFor: PageFetcher["clientFor"];
  readonly headersFor: HeadersFor;
  /** Whether the crawl settings exclude a URL. */
  readonly isExcluded: (url: string) => boolean;
  /** Folder for response bodies. */
  readonly folder: string;
  readonly nowMs: () => number;
  /** The budget for one response. */
  readonly budget: () => Budget;
  readonly cookies: CookieJar;
  /** Called before the body of a response is received. */
  readonly begun?: (response: ResponseHead) => void;
  readonly record: (upstream: FetchedPage) => Promise<void>;
  /** Called when a host asks for a pause, so that the crawl's other requests wait too. */
  readonly pauseHost?: (host: string, pauseMs: number) => void;
  readonly politeness?: CrawlPoliteness;
}

export interface ResponseHead extends Pick<FetchedPage, "url" | "status" | "headers"> {
  readonly method: string;
  readonly referer: string | undefined;
}

/** What was loaded for a page. */
export interface LoadedResource {
  readonly url: string;
  readonly method: string;
  readonly status: number;
  readonly mime: string;
  /** For recognising the payload in a later response; present only for a complete response to a `GET`. */
  readonly payload: KnownPayload | undefined;
  /** A link to the same URL may lead to a page. */
  readonly isVariant?: boolean;
  /** Why the archive lacks it, or a part. `postponed`: the site named a time at which it is to be requested again. */
  readonly gap?: "truncated" | "rate-limited" | "postponed" | undefined;
}

const METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "OPTIONS"]);
/** Their responses have no body, and replay would serve them instead of the ones that do. */
const UNRECORDED: ReadonlySet<string> = new Set(["HEAD", "OPTIONS"]);
/** These headers would make the site return an empty or partial body. */
const CONDITIONAL_HEADERS: ReadonlySet<string> = new Set(["if-none-match", "if-modified-since", "if-range"]);
/** Response headers not forwarded to the browser, whose connections belong to the proxy. */
const NOT_FORWARDED = /^(?:connection|keep-alive|proxy-.*|alt-svc|strict-transport-security|upgrade|trailer)$/i;
const OK = 200;
const PARTIAL_CONTENT = 206;
const TOO_MANY_REQUESTS = 429;
/** A browser that is asked for a password would wait for its user. */
const PASSWORD_PROMPT = /^www-authenticate:(?:.*,)? *(?:basic|digest|ntlm|negotiate)\b/i;
/** It would make the browser forget the password of the proxy. */
const PROXY_LOGIN_REQUIRED = 407;
const FORBIDDEN = 403;
const POLL_MS = 50;
const MAX_CACHED = 50_000;
/** Total length of the URLs in a page's resource list. Some pages keep loading for as long as they are open. */
const MAX_LOADED_CHARS = 4 * 1024 ** 2;
/** Maximum number of responses that continue after the browser has abandoned them, as it does with videos. */
const MAX_ABANDONED = 4;
/** A longer request, such as an event stream, does not keep a page from counting as complete. */
const LONG_MS = 15_000;
/** A younger request at the end of a visit is taken for that of a page which polls. */
const OVERDUE_MS = 5_000;
/** The same as `LONG_MS` for a response that declares itself a stream. */
const STREAM_MS = 3_000;
const SERVER_ERROR = 500;
const STREAM_TYPE = /^(?:text\/event-stream|multipart\/x-mixed-replace|audio\/|video\/)/i;

interface RunningRequest {
  readonly request: ProxiedRequest;
  readonly sinceMs: number;
  /** Those of the page that sent it. */
  readonly gaps: PageGaps;
  readonly answers: PageAnswers;
  /** `file`: the crawl fetches it later if the browser does not get all of it. */
  body?: "file" | "stream" | undefined;
}

export class PageRecorder {
  readonly clock = new BudgetClock();
  readonly #parts: RecorderParts;
  readonly #lifetime = new AbortController();
  readonly #running = new Set<RunningRequest>();
  readonly #work = new Set<Promise<void>>();
  /** Responses that the browser has abandoned. */
  readonly #abandoned = new Set<ServerResponse>();
  /** Pages that were fetched already, by URL: the browser gets them once. */
  readonly #fetched = new Map<string, FetchedPage>();
  readonly #waits: HostWaits;
  /** Of the responses that the browser may have cached, by the digest of their URL. */
  readonly #mimes = new Map<string, string>();
  #loaded: LoadedResource[] = [];
  #loadedChars = 0;
  #lastMs = 0;
  #gaps = new PageGaps();
  #answers = new PageAnswers();
  #page: FetchedPage | undefined;
  #longMs = LONG_MS;
  #politeness: PressPoliteness | undefined;
  #failure: StorageError | undefined;

  constructor(parts: RecorderParts) {
    this.#parts = parts;
    this.#waits = new HostWaits(parts.nowMs);
  }

  /**
   * Serves an already recorded page on the browser's first request for it.
   *
   * @param budget - the factor for the time that its requests are waited for
   */
  offer(page: FetchedPage, gaps: PageGaps, budget: number): void {
    this.#gaps = gaps;
    this.#answers = new PageAnswers();
    this.#page = page;
    this.#longMs = LONG_MS * budget;
    const { politeness } = this.#parts;
    this.#politeness?.end();
    this.#politeness = politeness && new PressPoliteness(politeness, this.clock, budget);
    // An earlier one that was not requested has lost its file.
    this.#fetched.clear();
    this.#fetched.set(page.url, page);
  }

  /**
   * What was loaded since the last call.
   *
   * @param used - URLs that the page got, perhaps from the browser's cache
   */
  takeLoaded(used: readonly string[] = []): readonly LoadedResource[] {
    const listed = new Set(this.#loaded.map(({ url }) => url));
    const cached = used.flatMap((url) => {
      const mime = listed.has(url) ? undefined : this.#mimes.get(hash("sha1", url, "base64"));
      return mime === undefined ? [] : { url, method: "GET", status: OK, mime, payload: undefined };
    });
    const loaded = [...this.#loaded, ...cached];
    this.#loaded = [];
    this.#loadedChars = 0;
    return loaded;
  }

  isDisallowed(url: string): boolean {
    return this.#politeness?.isDisallowed(url) === true;
  }

  /** Reports the requests that the page is still waiting for. */
  noteUnfinished(): void {
    for (const { request, sinceMs, gaps, body } of this.#running) {
      const isOverdue = body === undefined && this.clock.nowMs() - sinceMs > OVERDUE_MS;
      if (gaps !== this.#gaps) continue;
      if (body === "stream" || isOverdue) gaps.addRequest(isOverdue ? "loading" : "endless-response", request);
    }
  }

  #patienceMs({ body, gaps }: RunningRequest): number {
    if (body === "stream") return STREAM_MS;
    return body === undefined && gaps === this.#gaps ? this.#longMs : LONG_MS;
  }

  /** Resolves after `forMs` without network activity, or after `maxMs` at the latest. @throws the signal's reason */
  async waitForIdle(forMs: number, maxMs: number, signal: AbortSignal): Promise<void> {
    const endMs = this.clock.nowMs() + maxMs;
    for (;;) {
      const nowMs = this.clock.nowMs();
      const isBusy = [...this.#running].some((running) => nowMs - running.sinceMs < this.#patienceMs(running));
      const leftMs = Math.min(endMs - nowMs, isBusy ? Math.max(POLL_MS, forMs) : this.#lastMs + forMs - nowMs);
      if (leftMs <= 0) return;
      await this.clock.sleep(leftMs, signal);
    }
  }

  /** Rejects when the site or the volume fails; the browser then sees a failed connection. */
  readonly handler = async (request: ProxiedRequest, response: ServerResponse): Promise<void> => {
    const running: RunningRequest = { request, sinceMs: this.clock.nowMs(), gaps: this.#gaps, answers: this.#answers };
    this.#running.add(running);
    const handling = this.#handle(running, response).finally(() => {
      this.#running.delete(running);
      this.#lastMs = this.clock.nowMs();
    });
    const settled = handling
      .catch((error: unknown) => {
        this.#failure ??= storageErrorOf(error, this.#parts.folder);
      })
      .finally(() => this.#work.delete(settled));
    this.#work.add(settled);
    await handling;
  };

  /**
   * Answers a request that the current page has sent before, without the site.
   *
   * @param isSimilarEnough - for a `POST` with another body
   * @returns `undefined` if there is no such response
   */
  readonly repeat = (
    request: ProxiedRequest,
    response: ServerResponse,
    isSimilarEnough: boolean,
  ): Promise<void> | undefined => {
    const page = this.#page;
    const isPage = page?.url === request.url && request.method === "GET" && isNavigation(request);
    const answer = this.#answers.find(request) ?? (isSimilarEnough ? this.#answers.findSimilar(request) : undefined);
    if (isPage || answer !== undefined) this.#lastMs = this.clock.nowMs();
    if (isPage) return sendPage({ ...page, headers: withoutCookies(page.headers) }, response);
    if (answer === undefined) return undefined;
    writeHead(response, answer.status, answer.headers);
    return pipeline(answer.chunks, response);
  };

  /** @throws {StorageError} when a response could not be written */
  check(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Aborts running responses, which are recorded as far as they were received. @throws {StorageError} */
  async close(): Promise<void> {
    this.#lifetime.abort(new DOMException("the browser is closed", "AbortError"));
    await Promise.all(this.#work);
    this.check();
  }

  async #handle(running: RunningRequest, response: ServerResponse): Promise<void> {
    const { request, gaps } = running;
    const { method, url } = request;
    const known = method === "GET" ? this.#fetched.get(url) : undefined;
    if (known !== undefined) {
      this.#fetched.delete(url);
      return sendPage(known, response);
    }
    if (!METHODS.has(method)) throw new Error(`${method} is not supported`);
    if (this.#parts.isExcluded(url)) throw new Error(`${url} is excluded`);
    if (request.isPolite === true && !(await this.#isAdmitted(running))) return holdBack(request, response);
    const ending = new AbortController();
    const abandon = () => {
      if (response.writableFinished) return;
      if (this.#abandoned.size < MAX_ABANDONED) this.#abandoned.add(response);
      else ending.abort(new DOMException("the browser abandoned too many requests", "AbortError"));
    };
    // The page may have given up during the delay. In replay it will get the response in time.
    if (response.destroyed) abandon();
    else response.once("close", abandon);
    try {
      await this.#fetch(running, response, anySignal([this.#lifetime.signal, ending.signal]));
    } catch (error) {
      if (!ending.signal.aborted) gaps.addRequest("failed-request", request, "no response");
      throw error;
    } finally {
      // Frees the connection of a response that was not read.
      ending.abort();
      response.off("close", abandon);
      this.#abandoned.delete(response);
    }
  }

  /** Reports a request that is not admitted. */
  async #isAdmitted({ request, gaps }: RunningRequest): Promise<boolean> {
    const admission = await this.#politeness?.admit(request.url, this.#lifetime.signal).catch((error: unknown) => {
      gaps.addRequest("failed-request", request, "its robots.txt could not be read");
      throw error;
    });
    if (admission === "disallowed") gaps.addRequest("robots", request);
    if (admission === "out-of-time") gaps.addRequest("controls", request, "no time was left for the delay");
    return admission === undefined || admission === "admitted";
  }

  async #fetch(running: RunningRequest, response: ServerResponse, signal: AbortSignal): Promise<void> {
    const { method, url, headers, body, isOfControl } = running.request;
    const { clientFor, headersFor, folder, budget, cookies, record } = this.#parts;
    const requestHeaders = headersFor(url, wholeRequest(headers));
    const { sent, stored } = requestHeaders;
    const request = { method: method as WebRequest["method"], url, headers: sent, body };
    const upstream = await this.#sendPatiently(clientFor(requestHeaders), request, signal);
    if (upstream === undefined) return this.#postpone(request, response);
    const { date, fields: responseHeaders } = upstream;
    noteResponse(running, upstream);
    cookies.store(url, isOfControl ? renewalsIn(responseHeaders, headers["cookie"]) : responseHeaders);
    this.#parts.begun?.({
      method,
      url,
      status: upstream.status,
      headers: responseHeaders,
      referer: headers["referer"],
    });
    writeHead(response, upstream.status, responseHeaders);
    const head = headOf(upstream, storedHeaders(responseHeaders, requestHeaders));
    const path = join(folder, `${randomUUID()}.body`);
    using allowed = budget();
    const answer = running.answers.begin(running.request, upstream.status, responseHeaders);
    const received = await receive(untilAborted(upstream.body, signal), path, head, allowed.take, (chunk) => {
      answer.add(chunk);
      return forwardChunk(chunk, response);
    });
    try {
      const { earlyEnd } = received;
      const isCut = received.isCut || signal.aborted;
      // The browser gets what has arrived, and then sees the connection end too.
      if (isCut) response.write("", () => response.destroy());
      else {
        answer.end();
        response.end();
      }
      if (UNRECORDED.has(method)) return;
      const mime = mimeOf(fieldOf(responseHeaders, "content-type"));
      const isResults = answersSearch(running.request, mime);
      await record({
        url,
        cookies: stored["cookie"] ?? "",
        date,
        status: upstream.status,
        request: requestBytes({
          method,
          url,
          headers: withVariantHeaders(requestHeaders, headers, responseHeaders),
          body,
        }),
        head,
        headers: responseHeaders,
        transport: upstream.transport,
        body: received.body,
        isCut,
        earlyEnd,
        payloadSha1: received.payloadSha1,
        blockSha1: received.blockSha1,
        isResults,
        [Symbol.asyncDispose]: async () => {},
      });
      if (running.body === "stream" && isCut) running.gaps.addRequest("endless-response", running.request);
      const isWhole = method === "GET" && upstream.status !== PARTIAL_CONTENT && !isCut && received.body.size > 0;
      const digest = payloadKey({ ...received, isResults });
      const payload = isWhole ? { digest, date: date.toISOString() } : undefined;
      const isVariant = variantHeadersOf(headers, responseHeaders).length > 0;
      const gap = gapOf(running, upstream, received);
      this.#addLoaded({ url, method, status: upstream.status, mime, payload, isVariant, gap });
    } finally {
      await discardBody(received.body);
    }
  }

  /**
   * Waits for a host that has asked for it, and sends the request again if it is refused as too frequent.
   *
   * @returns `undefined` if the page cannot wait as long as the host has asked
   */
  async #sendPatiently(
    client: SiteClient,
    request: WebRequest,
    signal: AbortSignal,
  ): Promise<(SiteResponse & { readonly date: Date }) | undefined> {
    const { nowMs, pauseHost } = this.#parts;
    const { host } = new URL(request.url);
    const endMs = nowMs() + LONGEST_HOLD_MS;
    for (let tries = 1; tries <= MAX_TRIES; tries += 1) {
      if (!(await this.#waitFor(host, endMs, signal))) return undefined;
      const date = new Date(nowMs());
      const refused = new AbortController();
      const response = await client.send(request, anySignal([signal, refused.signal]));
      const wait = this.#waits.note(host, response, tries);
      if (wait === "named") pauseHost?.(host, this.#waits.leftMs(host));
      // After any other status, the site may have acted on the request.
      const isRepeatable = request.method === "GET" || response.status === TOO_MANY_REQUESTS;
      if (wait === undefined || !isRepeatable || (wait === "guessed" && tries === MAX_TRIES))
        return { ...response, date };
      refused.abort();
    }
    return undefined;
  }

  /** @returns false if the host's pause lasts beyond `endMs` */
  async #waitFor(host: string, endMs: number, signal: AbortSignal): Promise<boolean> {
    for (let leftMs = this.#waits.leftMs(host); leftMs > 0; leftMs = this.#waits.leftMs(host)) {
      if (this.#parts.nowMs() + leftMs > endMs) return false;
      await delay(leftMs, undefined, { signal });
    }
    return true;
  }

  /** The refusal is not recorded: replay would prefer it to the later response, since it is closer to the page. */
  #postpone({ method, url }: WebRequest, response: ServerResponse): void {
    const leftMs = this.#waits.leftMs(new URL(url).host);
    response
      .writeHead(TOO_MANY_REQUESTS, { "retry-after": String(Math.ceil(leftMs / 1_000)), "cache-control": "no-store" })
      .end();
    const gap = method === "GET" ? "postponed" : "rate-limited";
    this.#addLoaded({ url, method, status: TOO_MANY_REQUESTS, mime: "", payload: undefined, gap });
  }

  #addLoaded(resource: LoadedResource): void {
    if (this.#mimes.size >= MAX_CACHED) this.#mimes.delete(this.#mimes.keys().next().value ?? "");
    if (resource.status === OK) this.#mimes.set(hash("sha1", resource.url, "base64"), resource.mime.slice(0, 100));
    if (this.#loadedChars >= MAX_LOADED_CHARS) return;
    this.#loadedChars += resource.url.length;
    this.#loaded.push(resource);
  }
}

const mimeOf = (contentType = ""): string => contentType.split(";", 1)[0]?.trim() ?? "";

async function sendPage(page: FetchedPage, response: ServerResponse): Promise<void> {
  // A truncated page is shown as far as it goes.
  const headers = page.headers.filter(([name]) => !page.isCut || name.toLowerCase() !== "content-length");
  // The next visit is to get the capture of that visit.
  writeHead(response, page.status, [...headers, ["cache-control", "no-store"]]);
  await pipeline(streamOf(page.body), response);
}

function noteResponse(running: RunningRequest, { status, fields }: SiteResponse): void {
  const { request, gaps } = running;
  if (status >= SERVER_ERROR) gaps.addRequest("failed-request", request, `status ${status}`);
  const hasLength = fieldOf(fields, "content-length") !== undefined;
  if (hasLength && request.method === "GET") running.body = "file";
  else if (!hasLength && STREAM_TYPE.test(fieldOf(fields, "content-type") ?? "")) running.body = "stream";
}

function gapOf(
  { body }: RunningRequest,
  { status }: SiteResponse,
  { isCut }: { readonly isCut: boolean },
): LoadedResource["gap"] {
  if (status === TOO_MANY_REQUESTS) return "rate-limited";
  // No budget gets a stream to its end.
  return isCut && body !== "stream" ? "truncated" : undefined;
}

/** Ends the body instead of failing when the signal aborts, so that the received part is kept. */
async function* untilAborted(body: SiteResponse["body"], signal: AbortSignal): SiteResponse["body"] {
  try {
    return yield* body;
  } catch (error) {
    if (!signal.aborted) throw error;
    return undefined;
  }
}

/**
 * Applies backpressure from the browser. If it has disconnected, nothing is forwarded, but the response is still
 * recorded.
 */
async function forwardChunk(chunk: Buffer, response: ServerResponse): Promise<void> {
  if (response.destroyed || response.write(chunk)) return;
  await new Promise<void>((resolve) => {
    const go = () => {
      response.off("drain", go);
      response.off("close", go);
      resolve();
    };
    response.once("drain", go);
    response.once("close", go);
  });
}

/** Requests the whole resource if the browser would accept it too. */
function wholeRequest(headers: ProxiedRequest["headers"]): ProxiedRequest["headers"] {
  return Object.fromEntries(
    Object.entries(headers).filter(
      ([name, value]) => !CONDITIONAL_HEADERS.has(name) && !(name === "range" && value === "bytes=0-"),
    ),
  );
}

function writeHead(response: ServerResponse, status: number, headers: readonly HeaderField[]): void {
  const forwarded = headers
    .filter(([name, value]) => !NOT_FORWARDED.test(name) && !PASSWORD_PROMPT.test(`${name}:${value}`))
    // Sites send control characters, which Node.js refuses to pass on.
    .flatMap(([name, value]) => [name, value.replace(/[^\t -~\x80-\xff]/g, " ")]);
  response.writeHead(status === PROXY_LOGIN_REQUIRED ? FORBIDDEN : status, forwarded);
}

const answersSearch = ({ isOfSearch }: ProxiedRequest, mime: string): boolean =>
  isOfSearch === true && /json|html|xml|plain/.test(mime);
