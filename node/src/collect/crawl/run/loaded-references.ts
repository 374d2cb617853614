/** Collects what the responses that a browser loads refer to, so that the crawl also fetches what the browser did not. */
import { hash } from "node:crypto";
import { fieldOf } from "../../../model/captures/header-field.ts";
import type { ResponseHead } from "../../browser/page-recorder.ts";
import type { FetchedPage } from "../fetch/fetched-page.ts";
import type { LinkSource, Target } from "../frontier/targets.ts";
import { NO_PAGES } from "../links/page-links.ts";
import type { PageReader } from "../links/page-reader.ts";
import { declaredFormat, isHtmlType } from "../links/references.ts";
import { type Omission, omitted } from "../report/omissions.ts";
import { crawlableUrl } from "../scope/scope.ts";

/** For one page. Live streams and generated scripts would add more for as long as it is open. */
const MAX_LINKS = 200_000;
/** Responses that are remembered, so that the styles and scripts which all pages share are read once. */
const MAX_KNOWN = 20_000;

export interface OpenPage {
  readonly target: Target;
  readonly source: LinkSource | undefined;
}

export interface FoundReferences {
  readonly links: readonly Target[];
  readonly omissions: readonly Omission[];
}

export class LoadedReferences {
  readonly #reader: PageReader;
  /** The browser shows them in this order. */
  readonly #open = new Set<OpenPage>();
  readonly #known = new Set<string>();
  /** Responses may arrive after their page was closed. Their links go with the next page. */
  #last: OpenPage | undefined;
  readonly #links = new Map<string, Target>();
  /** Files of which the browser has only a part so far. */
  readonly #incomplete = new Map<string, Target>();
  #omissions: Omission[] = [];

  constructor(reader: PageReader) {
    this.#reader = reader;
  }

  /** Attributes responses to a page until the result is disposed of. */
  during(page: OpenPage): Disposable {
    this.#open.add(page);
    this.#last = page;
    return { [Symbol.dispose]: () => void this.#open.delete(page) };
  }

  /** Players and viewers read ranges, or stop reading. Streams without an end have no length, and are not repeated. */
  readonly begun = ({ method, url, status, headers, referer }: ResponseHead): void => {
    const hasLength = status === 200 && Number(fieldOf(headers, "content-length")) > 0;
    const isFile = (status === 206 || hasLength) && !isHtmlType(fieldOf(headers, "content-type") ?? "");
    const target = method === "GET" && isFile ? this.#targetOf(url, referer) : undefined;
    if (target !== undefined && this.#incomplete.size < MAX_LINKS) this.#incomplete.set(url, target);
  };

  /** @param response - its body must exist until this has resolved */
  async read(response: FetchedPage): Promise<void> {
    const { url, status, isCut, request, headers } = response;
    const requestHead = request.toString("latin1", 0, request.indexOf("\r\n\r\n"));
    if (status !== 200 || isCut || !requestHead.startsWith("GET ")) return;
    this.#incomplete.delete(url);
    // HTML that a script has requested is a fragment with another base URL, or a page that it prefetches.
    const isFrame = /^accept: text\/html,application\/xhtml/im.test(requestHead);
    if (isHtmlType(fieldOf(headers, "content-type") ?? "") && !isFrame && !/\.(?:m3u8|mpd)\b/.test(url)) return;
    const target = this.#targetOf(url, /^referer: (.*)/im.exec(requestHead)?.[1]);
    if (target === undefined || !this.#isNew(response)) return;
    const { links, omissions } = await this.#reader.read(response, target, NO_PAGES);
    const room = Math.max(0, MAX_LINKS - this.#links.size);
    // The browser loads those files of a style sheet that the page uses.
    const isStyle = declaredFormat(fieldOf(headers, "content-type")) === "style";
    for (const link of links.slice(0, room)) this.#links.set(link.url, isStyle ? { ...link, origin: "unused" } : link);
    if (this.#omissions.length < MAX_KNOWN)
      this.#omissions.push(...omissions, ...omitted("page-links", links.length - room));
  }

  /** Adds a URL that the open page has asked for and did not get. */
  add(url: string): void {
    const target = this.#targetOf(url, undefined);
    if (target !== undefined && this.#links.size < MAX_LINKS) this.#links.set(target.url, target);
  }

  /** What was found since the last call. The queue ignores URLs that the browser has loaded whole. */
  take(): FoundReferences {
    const found = { links: [...this.#incomplete.values(), ...this.#links.values()], omissions: this.#omissions };
    this.#incomplete.clear();
    this.#links.clear();
    this.#omissions = [];
    return found;
  }

  #isNew({ url, payloadSha1 }: FetchedPage): boolean {
    const key = hash("sha1", `${payloadSha1.toString("base64")}${url}`, "base64");
    if (this.#known.has(key)) return false;
    if (this.#known.size >= MAX_KNOWN) this.#known.clear();
    this.#known.add(key);
    return true;
  }

  /** @param referer - as the browser sent it, perhaps for a frame */
  #targetOf(link: string, referer: string | undefined): Target | undefined {
    const open = [...this.#open];
    const page = open.find(({ target }) => target.url === referer) ?? open[0] ?? this.#last;
    const url = crawlableUrl(link);
    if (page === undefined || url === undefined) return undefined;
    return { url, depth: page.target.depth, level: 1, hops: 0, source: { ...page.source, referrer: referer } };
  }
}
