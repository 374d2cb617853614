/** Asks one peer about sites, and rejects answers that do not fit the question. */
import { setTimeout as sleep } from "node:timers/promises";
import { surt } from "../../archive/captures/surt.ts";
import type { CaptureOfPeer } from "../../archive/catalog/calls.ts";
import { isOfSite } from "../../archive/catalog/sites/site-keys.ts";
import type { SiteSummary } from "../../archive/services/site-summaries.ts";
import type { Audience } from "../../archive/services/view.ts";
import { requestedWaitMs } from "../../contract/retry-after.ts";
import { withScheme } from "../../contract/with-scheme.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { CAPTURE_LIST, CaptureListSchema } from "../../protocol/capture-messages.ts";
import {
  COVERAGE,
  type CoverageRequest,
  CoverageResponseSchema,
  type SiteMessage,
} from "../../protocol/coverage-messages.ts";
import type { PeerCall, PeerCalls } from "../peers/peer-calls.ts";
import { CoverageError } from "./errors.ts";

export type DatedCapture = CaptureOfPeer & { readonly timestamp: string };

const CALL_MS = 40_000;
/** For a peer that is busy or limits the rate. */
const RETRIES = { times: 8, pauseMs: 1_000, longestPauseMs: 10_000 };
const LOOKUP_BYTES = 128 * 1024;

const isResponse = lazyValidator(CoverageResponseSchema);
const isCaptureList = lazyValidator(CaptureListSchema);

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

  async #call(call: PeerCall, maxBytes: number, signal: AbortSignal): Promise<unknown> {
    for (let retries = 0; ; retries += 1) {
      const deadline = AbortSignal.any([signal, AbortSignal.timeout(CALL_MS)]);
      const { status, headers, body } = await this.#calls.json(this.#nodeId, call, { maxBytes, signal: deadline });
      if (status === 200) return body;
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
