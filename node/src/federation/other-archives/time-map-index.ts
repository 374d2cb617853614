/** Lists the captures of a URL from Memento TimeMaps (RFC 7089, 5), including those that a TimeMap links to. */
import { earliestTimestamp, latestTimestamp } from "../../model/captures/timestamp.ts";
import { explanationIn } from "../../platform/outgoing/error-page.ts";
import { type ArchiveIndex, inParts } from "./archive-index.ts";
import type { ArchiveRequests, Asking, IndexResponse } from "./archive-requests.ts";
import { isWebUrl, timestampOfDate } from "./capture-fields.ts";
import { appended, archivedUrlIn, withSlash } from "./conventions.ts";
import { OtherArchiveError } from "./errors.ts";
import { type Link, linksIn } from "./link-format.ts";
import type { ListQuery, OtherCapture } from "./other-archive.ts";

/** pywb ends a TimeMap there without a sign. */
const PYWB_MEMENTOS = 100_000;
const MAX_PAGES = { reader: 10, background: 1_000 };

export class TimeMapIndex implements ArchiveIndex {
  readonly #base: string;
  readonly #requests: ArchiveRequests;

  constructor(base: string, requests: ArchiveRequests) {
    this.#base = withSlash(base);
    this.#requests = requests;
  }

  async *list(query: ListQuery, asking: Asking): AsyncGenerator<readonly OtherCapture[], void> {
    if (query.match === "prefix") throw new OtherArchiveError("PREFIX_UNSUPPORTED", {});
    const maxPages = asking.isForReader ? MAX_PAGES.reader : MAX_PAGES.background;
    // It grows while it is iterated, and a page that is linked again is not read again.
    const pages = new Set([appended(`${this.#base}timemap/link/`, query.url)]);
    let count = 0;
    let otherHost: string | undefined;
    const follow = (next: URL, from: string): void => {
      if (!this.#requests.isOwn(next)) otherHost ??= isSamePage(next, from) ? undefined : next.host;
      else if (pages.size <= maxPages) pages.add(next.href);
    };
    for (const page of pages) {
      count += 1;
      if (count > maxPages) {
        throw new OtherArchiveError("BAD_RESPONSE", { reason: `the TimeMap has more than ${maxPages} pages` });
      }
      const { text, url, cutAtBytes } = await this.#requests.index(page, asking, checked);
      let mementos = 0;
      yield* inParts(linksIn(text), (link) => {
        if (link.relations.includes("memento")) mementos += 1;
        const next = isPageFor(link, query) ? URL.parse(link.target, url) : null;
        if (next !== null) follow(next, url);
        return captureOf(link, query.url, url);
      });
      if (cutAtBytes !== undefined) throw new OtherArchiveError("TOO_LARGE", { maxBytes: cutAtBytes });
      if (pages.size === 1 && mementos === PYWB_MEMENTOS) {
        const reason = "the TimeMap ends after exactly 100,000 captures, which is the limit of pywb";
        throw new OtherArchiveError("INCOMPLETE", { reason });
      }
    }
    if (otherHost !== undefined) {
      const reason = `the TimeMap continues at ${otherHost.slice(0, 255)}, which is not a configured host of the archive`;
      throw new OtherArchiveError("INCOMPLETE", { reason });
    }
  }
}

/** A TimeMap may link to itself under the public name of its server. */
function isSamePage({ pathname, search }: URL, page: string): boolean {
  const own = new URL(page);
  return pathname === own.pathname && search === own.search;
}

/** Status 404 means that the URL has no captures. */
function checked(response: IndexResponse): IndexResponse {
  const { status, text } = response;
  if (status === 404) return { ...response, text: "", cutAtBytes: undefined };
  if (status !== 200) throw new OtherArchiveError("FAILED", { status, said: explanationIn(text) });
  if (text.trim() === "" || linksIn(text).next().value?.parameters.has("rel") === true) return response;
  throw new OtherArchiveError("BAD_RESPONSE", { reason: "the response is not a TimeMap" });
}

/** Aggregators also link to the same list in other formats. */
function isPageFor({ relations, parameters }: Link, { from = "0", to = "9999" }: ListQuery): boolean {
  const isPage = relations.includes("timemap") || (relations.includes("next") && !relations.includes("memento"));
  if (!isPage || relations.includes("self") || parameters.get("type")?.includes("link-format") === false) return false;
  const [first, last] = [timestampOfDate(parameters.get("from")), timestampOfDate(parameters.get("until"))];
  return (first === undefined || first <= latestTimestamp(to)) && (last ?? "9") >= earliestTimestamp(from);
}

function captureOf({ target, relations, parameters }: Link, asked: string, base: string): OtherCapture | undefined {
  const timestamp = relations.includes("memento") ? timestampOfDate(parameters.get("datetime")) : undefined;
  const location = timestamp && URL.parse(target, base)?.href;
  if (timestamp === undefined || location === undefined || !isWebUrl(location)) return undefined;
  const recorded = archivedUrlIn(location);
  const url = recorded !== undefined && isWebUrl(recorded) ? recorded : asked;
  return { url, timestamp, location, mime: "", digest: "", status: undefined };
}
