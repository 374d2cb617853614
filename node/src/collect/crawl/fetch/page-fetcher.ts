/** Fetches pages for one crawl, and truncates bodies that would exceed its limit or fill the volume. */
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { SiteClient } from "../../../platform/outgoing/sites/site-client.ts";
import type { RouteOptions } from "../../../platform/outgoing/web-client.ts";
import { type FreeSpace, HEADROOM_BYTES } from "../run/free-space.ts";
import { CookieJar } from "./cookies.ts";
import { type Allowance, type FetchedPage, fetchPage, type PageRequest } from "./fetched-page.ts";
import { type BudgetShare, MAX_REQUESTS } from "./request-budget.ts";
import { asForPage, type HeadersFor, type RequestHeaders, withAgent, withReferer } from "./request-headers.ts";

/** Time limit for one body. Some never end, such as radio streams. */
const LONGEST_BODY_MS = 30 * 60_000;
/** Bytes received between checks of free space. All open requests together stay within the headroom. */
const SPACE_CHECK_BYTES = HEADROOM_BYTES / MAX_REQUESTS;
/** Responses that are parsed and stored at a time. The links of each can take megabytes until it is stored. */
const MAX_IN_WORK = 8;

export interface FetcherParts {
  /** Folder for response bodies. */
  readonly folder: string;
  readonly room: FreeSpace;
  readonly nowMs: () => number;
  /** Bytes that the crawl may still receive, without what is being fetched. */
  readonly leftBytes: () => number;
  /** Whether a user specified this site, `host:port`. */
  readonly isNamed: (site: string) => boolean;
  /** Networks that those sites may be in. */
  readonly networks?: RouteOptions["networks"];
  readonly proxy?: RouteOptions["proxy"];
  readonly headersFor: HeadersFor;
  /** Counts the responses until they are disposed of. */
  readonly share?: Pick<BudgetShare, "response">;
}

/** The bytes that one response may still use. They count until the budget is disposed of. */
export interface Budget extends Disposable {
  readonly take: Allowance;
}

/** Why a URL is fetched. */
interface Cause extends Pick<PageRequest, "checkHead"> {
  readonly referer?: string | undefined;
  readonly isPage?: boolean;
  /** Replaces the crawler's, if the URL is fetched for a browser. */
  readonly userAgent?: string | undefined;
}

export class PageFetcher {
  readonly cookies: CookieJar;
  /** Accepts any certificate, and old versions of TLS. */
  readonly #client: SiteClient;
  readonly #checkingClient: SiteClient;
  readonly #parts: FetcherParts;
  readonly #inWork = new Semaphore(MAX_IN_WORK);
  /** Bytes of all pages that are being fetched. */
  #inFlightBytes = 0;
  #mayHaveCut: boolean;

  constructor(parts: FetcherParts) {
    this.cookies = new CookieJar(parts.nowMs);
    this.#parts = parts;
    // It is unknown how the bytes were used up before a restart.
    this.#mayHaveCut = parts.leftBytes() <= 0;
    const { isNamed, networks, proxy } = parts;
    this.#client = new SiteClient({ isNamed, networks, proxy, checksCertificates: false });
    this.#checkingClient = new SiteClient({ isNamed, networks, proxy, checksCertificates: true });
  }

  /** Whether the crawl's bytes are used up, and may not have been enough for a response. */
  get isShortOfBytes(): boolean {
    return this.#mayHaveCut && this.#parts.leftBytes() <= 0;
  }

  /** The client to use for a request with these headers. */
  readonly clientFor = ({ isSecret }: RequestHeaders): SiteClient => (isSecret ? this.#checkingClient : this.#client);

  /** @param maxBytes - limit for this response, in addition to the crawl's limits */
  budget(maxBytes: number): Budget {
    const { nowMs } = this.#parts;
    const endMs = nowMs() + LONGEST_BODY_MS;
    let received = 0;
    const take = async (chunkBytes: number) => {
      const isCheckDue =
        Math.floor(received / SPACE_CHECK_BYTES) < Math.floor((received + chunkBytes) / SPACE_CHECK_BYTES);
      if (nowMs() > endMs || (isCheckDue && !(await this.#parts.room.isEnough()))) return 0;
      const left = Math.min(maxBytes - received, this.#parts.leftBytes() - this.#inFlightBytes);
      const wanted = Math.max(0, Math.min(chunkBytes, left));
      this.#mayHaveCut ||= wanted < chunkBytes;
      received += wanted;
      this.#count(wanted);
      return wanted;
    };
    return { take, [Symbol.dispose]: () => this.#count(-received) };
  }

  /** @throws {PeerError}; the signal's reason; file system errors */
  async get(
    url: string,
    maxBytes: number,
    signal: AbortSignal,
    { referer, isPage, userAgent, checkHead }: Cause = {},
  ): Promise<FetchedPage> {
    const { folder, nowMs } = this.#parts;
    const budget = this.budget(maxBytes);
    const plain = withReferer(withAgent(this.#parts.headersFor(url), userAgent), referer);
    const headers = isPage === true ? asForPage(plain) : plain;
    try {
      const page = await fetchPage(
        { client: this.clientFor(headers), folder, now: () => new Date(nowMs()) },
        { url, cookies: this.cookies.header(url), headers, checkHead },
        budget.take,
        signal,
      );
      this.cookies.store(url, page.headers);
      const counted = this.#parts.share?.response(page.body.size);
      // Not those that are kept while their caller waits for a tab or for a second try.
      const isKept = userAgent !== undefined || page.earlyEnd !== undefined;
      const permit = isKept ? undefined : await this.#inWork.acquire();
      const remove = async () => {
        permit?.release();
        counted?.[Symbol.dispose]();
        budget[Symbol.dispose]();
        await page[Symbol.asyncDispose]();
      };
      return { ...page, [Symbol.asyncDispose]: remove };
    } catch (error) {
      budget[Symbol.dispose]();
      throw error;
    }
  }

  /** See `SiteClient.addressOf`. */
  addressOf(url: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#client.addressOf(url, signal);
  }

  /** Aborts running requests. */
  async close(): Promise<void> {
    this.#client.close();
    this.#checkingClient.close();
  }

  #count(bytes: number): void {
    this.#inFlightBytes += bytes;
    this.#parts.room.count(bytes);
  }
}
