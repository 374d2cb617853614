/**
 * Sends requests to one archive at its pace. Only its configured hosts may have private addresses: those in its
 * responses pass the address filter.
 */
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { createGunzip } from "node:zlib";
import { messageOf } from "../../contract/coded-error.ts";
import { FORWARDED_LOOKUP_HEADER } from "../../contract/collections/replay-path.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { requestedWaitMs } from "../../model/crawls/retry-after.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { ERROR_PAGE_BYTES, explanationIn } from "../../platform/outgoing/error-page.ts";
import { peerText } from "../../platform/outgoing/errors.ts";
import {
  asciiLocation,
  configuredSites,
  headersOf,
  siteOf,
  WebClient,
  type WebResponse,
} from "../../platform/outgoing/web-client.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { ArchivePace, RequestKind } from "./archive-pace.ts";
import { unchanged } from "./conventions.ts";
import { OtherArchiveError } from "./errors.ts";
import type { OtherArchiveMetrics } from "./metrics.ts";
import type { ArchiveAddress } from "./other-archive.ts";

/** On whose behalf a request is sent. */
export interface Asking {
  /** A reader's requests come first, but are not repeated, and do not wait long for their turn. */
  readonly isForReader: boolean;
  /** For captures, it applies until the response starts. */
  readonly signal: AbortSignal;
}

export interface ArchiveResponse extends Pick<WebResponse, "status" | "body"> {
  /** After redirects. */
  readonly url: string;
  readonly fields: readonly (readonly [name: string, value: string])[];
}

export interface IndexResponse extends Pick<ArchiveResponse, "status" | "url" | "fields"> {
  readonly text: string;
  /** The limit in bytes, if the text exceeded it. The text then ends with its last complete line. */
  readonly cutAtBytes: number | undefined;
}

const HEADERS = { [FORWARDED_LOOKUP_HEADER]: "1" };
/** pywb removes the `Content-Encoding` of a capture unless it is accepted, even if it cannot decode the body. */
const CODINGS = { index: "gzip", capture: "gzip, deflate, br, zstd" };
const CONCURRENT = { all: 6, background: 2 };
const READER_WAIT_MS = 15_000;
/** For a whole list, or the start of a capture. */
const RESPONSE_MS = 120_000;
const MAX_REDIRECTS = 5;
const ATTEMPTS = { BUSY: 6, UNREACHABLE: 3, FAILED: 3 } as const;
const RETRY = { firstMs: 500, maxMs: 5_000, jitter: 0.5 };
const INDEX_BYTES = { reader: 8 * 1024 ** 2, background: 64 * 1024 ** 2 };

export class ArchiveRequests {
  readonly #id: string;
  readonly #pace: ArchivePace;
  readonly #metrics: OtherArchiveMetrics;
  readonly #sites: ReadonlySet<string>;
  readonly #web: WebClient;
  readonly #slots = new Semaphore();

  constructor({ id, url, replayUrl = url }: ArchiveAddress, pace: ArchivePace, metrics: OtherArchiveMetrics) {
    this.#id = id;
    this.#pace = pace;
    this.#metrics = metrics;
    this.#sites = new Set([url, replayUrl].flatMap((one) => configuredSites(new URL(one))));
    this.#web = new WebClient({ isNamed: (site) => this.#sites.has(site) });
  }

  close(): Promise<void> {
    return this.#web.close();
  }

  /** Whether a URL is on a configured host. */
  isOwn(url: URL): boolean {
    return /^https?:$/.test(url.protocol) && this.#sites.has(siteOf(url));
  }

  /**
   * The response is read at once, so that a slow consumer keeps no connection open.
   *
   * @param parse - what it throws counts as a failure of the archive
   */
  index<T>(url: string, asking: Asking, parse: (response: IndexResponse) => T): Promise<T> {
    const maxBytes = asking.isForReader ? INDEX_BYTES.reader : INDEX_BYTES.background;
    return this.#retried("index", url, asking, async (response) =>
      parse({
        status: response.status,
        url: response.url,
        fields: response.fields,
        ...(await textOf(response, maxBytes)),
      }),
    );
  }

  /** @param take - owns the body unless it throws */
  capture<T>(url: string, asking: Asking, take: (response: ArchiveResponse) => T | Promise<T>): Promise<T> {
    return this.#retried("capture", url, asking, async (response) => take(response));
  }

  async #retried<T>(
    kind: RequestKind,
    url: string,
    asking: Asking,
    read: (response: ArchiveResponse) => Promise<T>,
  ): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.#followed(kind, url, asking, read);
      } catch (error) {
        if (asking.isForReader || this.#pace.outage !== undefined || attempt >= attemptsAfter(error)) throw error;
        await wait(backoffMs(RETRY, attempt), asking.signal);
      }
    }
  }

  async #followed<T>(
    kind: RequestKind,
    first: string,
    asking: Asking,
    read: (response: ArchiveResponse) => Promise<T>,
  ): Promise<T> {
    let url = first;
    for (let redirects = 0; ; redirects += 1) {
      const step = await this.#exchange(kind, url, asking, async (response) => {
        const target = this.#targetOf(response);
        if (target === undefined) return { result: await read(response) };
        if (redirects === MAX_REDIRECTS) throw new OtherArchiveError("BAD_RESPONSE", { reason: "too many redirects" });
        discard(response);
        return { target };
      });
      if ("result" in step) return step.result;
      url = kind === "capture" ? unchanged(step.target) : step.target;
    }
  }

  /** Only redirects within the archive are followed: some lead to the live web if a URL is not archived. */
  #targetOf({ status, fields, url }: ArchiveResponse): string | undefined {
    const location = fieldOf(fields, "location");
    if (status < 300 || status >= 400 || location === undefined || isCapture(fields)) return undefined;
    const target = URL.parse(asciiLocation(location), url);
    return target !== null && (this.isOwn(target) || target.origin === new URL(url).origin) ? target.href : undefined;
  }

  async #exchange<T>(
    kind: RequestKind,
    url: string,
    asking: Asking,
    read: (response: ArchiveResponse) => Promise<T>,
  ): Promise<T> {
    const { signal } = asking;
    using _slot = await this.#turn(kind, asking);
    const ended = new AbortController();
    const giveUp = (): void => ended.abort(signal.reason);
    signal.addEventListener("abort", giveUp, { once: true });
    const timer = setTimeout(() => ended.abort(new Error(`no response in ${RESPONSE_MS / 1_000} s`)), RESPONSE_MS);
    const count = (outcome: string): void => this.#metrics.requests.inc({ archive: this.#id, kind, outcome });
    try {
      signal.throwIfAborted();
      const headers = { ...HEADERS, accept: "*/*", "accept-encoding": CODINGS[kind] };
      const received = await this.#web.request("GET", url, headers, ended.signal);
      // Readers get errors from the iteration.
      received.body.on("error", () => undefined);
      const response = { url, status: received.status, fields: headersOf(received), body: received.body };
      await this.#checkStatus(response, kind, asking);
      const result = await read(response);
      this.#pace.answered();
      count("answered");
      return result;
    } catch (cause) {
      ended.abort(cause);
      signal.throwIfAborted();
      const error = asArchiveError(cause);
      count(error.code === "BUSY" ? "throttled" : "failed");
      // A refusal is about one URL, and a failure of another host says nothing about this archive.
      if (error.code !== "BUSY" && error.code !== "REFUSED" && this.isOwn(new URL(url)))
        this.#pace.failed(withoutExplanation(error).message);
      throw error;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", giveUp);
    }
  }

  /** The status of a capture is the recorded one, whatever it is. */
  async #checkStatus(response: ArchiveResponse, kind: RequestKind, { isForReader }: Asking): Promise<void> {
    const { status, fields } = response;
    if (kind === "capture" && isCapture(fields)) return;
    const requestedMs = requestedWaitMs(fieldOf(fields, "retry-after"), Date.now());
    if (status === 429 || (status >= 400 && requestedMs !== undefined)) {
      throw new OtherArchiveError("BUSY", { waitMs: this.#pace.throttled(status, requestedMs) });
    }
    const isRefused = [401, 403, 451].includes(status);
    if (!isRefused && status < 500) return;
    const said = isForReader ? undefined : await explanationOf(response);
    throw new OtherArchiveError(isRefused ? "REFUSED" : "FAILED", { status, said });
  }

  /** The pace is checked last, because a pause may begin while the request waits for a connection. */
  async #turn(kind: RequestKind, { isForReader, signal }: Asking): Promise<Disposable> {
    const all = { key: "all", limit: CONCURRENT.all };
    const quotas = isForReader ? [all] : [all, { key: "background", limit: CONCURRENT.background }];
    for (let waitedMs = 0; ;) {
      const permit = await this.#slots.acquire(quotas, signal);
      const { outage } = this.#pace;
      const waitMs = outage === undefined ? this.#pace.take(kind, isForReader) : Number.POSITIVE_INFINITY;
      if (waitMs === 0) return permit;
      permit.release();
      if (outage !== undefined) throw new OtherArchiveError("UNREACHABLE", { reason: `its last problem: ${outage}` });
      waitedMs += waitMs;
      const isHopeless = waitedMs > READER_WAIT_MS || this.#pace.health().retryAtMs !== undefined;
      if (isForReader && isHopeless) throw new OtherArchiveError("BUSY", { waitMs });
      await wait(waitMs, signal);
    }
  }
}

export function discard({ body }: Pick<ArchiveResponse, "body">): void {
  // A short body is read, so that the connection can be used again.
  body.dump({ limit: 64 * 1024, signal: AbortSignal.timeout(5_000) }).catch(() => undefined);
}

export function asArchiveError(cause: unknown): OtherArchiveError {
  if (cause instanceof OtherArchiveError) return cause;
  // The path has the address that a reader asked for, which does not belong into a status.
  const reason = peerText(messageOf(cause).replace(/(https?:\/\/[^\s/]+)\/\S*/g, "$1"));
  return new OtherArchiveError("UNREACHABLE", { reason }, { cause });
}

/** Reads the body of an error response. */
export async function explanationOf(response: ArchiveResponse): Promise<string | undefined> {
  const body = await textOf(response, ERROR_PAGE_BYTES).catch(() => undefined);
  return explanationIn(fieldOf(response.fields, "x-archive-wayback-runtime-error") ?? body?.text ?? "");
}

/** The explanation may repeat the address that was asked for, which does not belong into a status. */
function withoutExplanation(error: OtherArchiveError): OtherArchiveError {
  return error.code === "FAILED" ? new OtherArchiveError("FAILED", { status: error.details.status }) : error;
}

export function isCapture(fields: ArchiveResponse["fields"]): boolean {
  return fieldOf(fields, "memento-datetime") !== undefined;
}

function attemptsAfter(error: unknown): number {
  if (!(error instanceof OtherArchiveError)) return 1;
  if (error.code === "FAILED") return error.details.status >= 500 ? ATTEMPTS.FAILED : 1;
  return error.code === "BUSY" || error.code === "UNREACHABLE" ? ATTEMPTS[error.code] : 1;
}

/** @throws the signal's reason */
async function wait(delayMs: number, signal: AbortSignal): Promise<void> {
  await sleep(delayMs, undefined, { signal }).catch(() => signal.throwIfAborted());
}

async function textOf(
  response: ArchiveResponse,
  maxBytes: number,
): Promise<Pick<IndexResponse, "text" | "cutAtBytes">> {
  const isCompressed = /gzip/i.test(fieldOf(response.fields, "content-encoding") ?? "");
  const body = isCompressed ? pipeline(response.body, createGunzip(), () => undefined) : response.body;
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of body as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > maxBytes) break;
  }
  const text = new TextDecoder().decode(Buffer.concat(chunks));
  if (size <= maxBytes) return { text, cutAtBytes: undefined };
  return { text: text.slice(0, text.lastIndexOf("\n") + 1), cutAtBytes: maxBytes };
}
