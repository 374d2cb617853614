/** Asks one peer about sites, and rejects answers that do not fit the question. */
import { setTimeout as sleep } from "node:timers/promises";
import Type from "typebox";
import { surt } from "../../../archive/captures/surt.ts";
import type { CaptureOfPeer } from "../../../archive/catalog/calls.ts";
import { isOfSite } from "../../../archive/catalog/sites/site-keys.ts";
import type { SiteSummary } from "../../../archive/services/site-summaries.ts";
import type { Audience } from "../../../archive/services/view.ts";
import type { PeerCall, PeerCalls } from "../../../federation/peers/peer-calls.ts";
import { requestedWaitMs } from "../../../model/crawls/retry-after.ts";
import { withScheme } from "../../../model/input/with-scheme.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { CAPTURE_LIST, CaptureListSchema } from "../../../protocol/capture-messages.ts";
import {
  COVERAGE,
  type CoverageRequest,
  CoverageResponseSchema,
  type SiteMessage,
} from "../../../protocol/coverage-messages.ts";
import { cdxPathOf, type IndexedCapture, type IndexedPages, pagesIn } from "./cdx-pages.ts";
import { CoverageError } from "./errors.ts";
import type { ListedSite } from "./site-list.ts";

export type DatedCapture = CaptureOfPeer & { readonly timestamp: string };

const CALL_MS = 40_000;
/** For a peer that is busy or limits the rate. */
const RETRIES = { times: 8, pauseMs: 1_000, longestPauseMs: 10_000 };
const LOOKUP_BYTES = 128 * 1024;
const INDEX_BYTES = 8 * 1024 ** 2;
/** Statuses for which a call has no result, without ending the questions to the peer. */
const NOT_OFFERED = [403, 404, 405, 415, 501];
const REFUSED_SITE = [400, 414, 431, 504];

const isResponse = lazyValidator(CoverageResponseSchema);
const isCaptureList = lazyValidator(CaptureListSchema);
const Collection = Type.Object({ name: Type.String({ maxLength: 63 }), access: Type.String() });
const isCollectionList = lazyValidator(Type.Object({ collections: Type.Array(Collection) }));

/** Its methods throw `CoverageError` (`PEER_FAILED`), `PeerError` and the signal's reason. */
export class PeerSites {
  readonly #calls: Pick<PeerCalls, "json">;
  readonly #nodeId: string;
  readonly #audience: Audience;

  constructor(calls: Pick<PeerCalls, "json">, nodeId: string, audience: Audience) {
    this.#calls = calls;
    this.#nodeId = nodeId;
    this.#audience = audience;
  }

  async connect(signal: AbortSignal): Promise<void> {
    await this.#call({ method: "HEAD", path: "/peers" }, LOOKUP_BYTES, signal);
  }

  /** Of the first sites, at least one. */
  async summaries(keys: readonly string[], captures: boolean, signal: AbortSignal): Promise<readonly SiteSummary[]> {
    const body: CoverageRequest = { sites: [...keys], audience: this.#audience, ...(captures && { captures }) };
    const response = await this.#call({ method: "POST", path: COVERAGE.path, body }, COVERAGE.responseBytes, signal);
    if (!isResponse(response) || !response.sites.every((site, at) => fits(site, keys[at], captures))) throw invalid();
    return response.sites;
  }

  /**
   * Those that the audience may read. A CDX server has no parameter for the audience.
   *
   * @returns `undefined` if the peer does not list them
   */
  async collections(signal: AbortSignal): Promise<readonly string[] | undefined> {
    const call = { method: "GET", path: "/api/v1/collections", isFromRoot: true } as const;
    const response = await this.#call(call, LOOKUP_BYTES, signal, NOT_OFFERED);
    if (!isCollectionList(response)) return undefined;
    const isShown = (access: string) => access === "Public" || (access === "Federation" && this.#audience === "member");
    return response.collections.filter(({ access }) => isShown(access)).map(({ name }) => name);
  }

  async hasCdxServer(signal: AbortSignal): Promise<boolean> {
    const call = { method: "GET", path: "/cdx/search/cdx?url=asfp.invalid&output=json", isFromRoot: true } as const;
    return Array.isArray(await this.#call(call, LOOKUP_BYTES, signal, NOT_OFFERED));
  }

  /** From the peer's CDX server. */
  async indexed(site: ListedSite, collections: readonly string[], signal: AbortSignal): Promise<IndexedPages> {
    // A query that names no collection would read all.
    if (collections.length === 0) return { captures: [], more: false };
    const call = { method: "GET", path: cdxPathOf(site, collections), isFromRoot: true } as const;
    const response = await this.#call(call, INDEX_BYTES, signal, REFUSED_SITE);
    const pages = response === undefined ? { captures: [], more: true } : pagesIn(response, site.key);
    if (pages === undefined) throw invalid();
    return pages;
  }

  /** Adds the hashes of their files, which a CDX server does not give. @param versions - of one page */
  async withFiles(versions: readonly IndexedCapture[], signal: AbortSignal): Promise<readonly DatedCapture[]> {
    const [{ url, urlkey } = { url: "", urlkey: "" }] = versions;
    const path = `${CAPTURE_LIST.path}?${new URLSearchParams({ url, audience: this.#audience }).toString()}`;
    const response = await this.#call({ method: "GET", path }, INDEX_BYTES, signal);
    if (!isCaptureList(response)) throw invalid();
    const times = new Set(versions.map(({ timestamp }) => timestamp));
    return response.captures.flatMap(({ timestamp, file }) =>
      times.has(timestamp) ? { urlkey, timestamp, file } : [],
    );
  }

  /** With the look-up that earlier versions have: the latest capture of one address, unless it is an error or a redirect. */
  async startPage(site: string, now: string, signal: AbortSignal): Promise<readonly DatedCapture[]> {
    const url = withScheme(site);
    const query = new URLSearchParams({ url, audience: this.#audience, near: now, limit: "1" });
    const path = `${CAPTURE_LIST.path}?${query.toString()}`;
    const response = await this.#call({ method: "GET", path }, LOOKUP_BYTES, signal);
    if (!isCaptureList(response)) throw invalid();
    const urlkey = surt(url);
    return response.captures
      .slice(0, 1)
      .filter(({ url: recorded, status = 200 }) => surt(recorded) === urlkey && status >= 200 && status < 300)
      .map(({ timestamp, file }) => ({ urlkey, timestamp, file }));
  }

  async #call(
    call: PeerCall,
    maxBytes: number,
    signal: AbortSignal,
    tolerated: readonly number[] = [],
  ): Promise<unknown> {
    for (let retries = 0; ; retries += 1) {
      const deadline = anySignal([signal, AbortSignal.timeout(CALL_MS)]);
      const { status, headers, body } = await this.#calls.json(this.#nodeId, call, { maxBytes, signal: deadline });
      if (status === 200) return body;
      if (tolerated.includes(status)) return undefined;
      const isBusy = status === 429 || status === 503;
      if (!isBusy || retries >= RETRIES.times) throw new CoverageError("PEER_FAILED", { reason: `HTTP ${status}` });
      const wantedMs = Math.max(RETRIES.pauseMs, requestedWaitMs(headers["retry-after"], Date.now()) ?? 0);
      await sleep(Math.min(wantedMs, RETRIES.longestPauseMs), undefined, { signal });
    }
  }
}

const invalid = () => new CoverageError("PEER_FAILED", { reason: "an invalid response" });

function fits({ pages, newest, captures }: SiteMessage, key: string | undefined, withCaptures: boolean): boolean {
  if (key === undefined || (pages > 0 && newest === undefined)) return false;
  if (!withCaptures) return true;
  return captures !== undefined && captures.length >= pages && captures.every(({ urlkey }) => isOfSite(key, urlkey));
}
