/**
 * Decides whether a page that was captured without a query is also the response to a URL with one. File servers ignore
 * the query, and the page's scripts read it, as on `search.html?q=…`. No crawl can capture every such URL. Pure.
 */
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { epochSecondsOf, timestampOf } from "../../model/captures/timestamp.ts";

const HTML_FILE = /\.html?$/i;
/** The front page is excluded: content management systems route `/?…` to any page. */
const FOLDER = /[^/]\/$/;
/** What a reader has searched for. Results link to pages with such a term to highlight. */
const SEARCH_TERM = /[?&](?:q|query|search|h|highlight)=/i;
/** Without `h`, which is a branch in repository viewers. */
const TYPED_TERM = /[?&](?:q|query|search|highlight)=/i;
const SEARCH_FOLDER = /\/search\/$/i;
/** A revision, cgit's search for commits, or a value that is a hash or a UUID. */
const IDENTIFIED =
  /[?&;](?:(?:branch|commit|rev|revision|qt)=|(?!(?:q|query|search|highlight)=)\w{1,40}=(?=[a-f-]{0,63}\d)[\da-f-]{7,64}(?:[&;]|$))/i;
/** The time that a program may take between setting `Last-Modified` and its server's setting `Date`. */
const RESPONSE_SECONDS = 5;
/** Programs read their query. */
const PROGRAM = /\.(?:php\d?|aspx?|ashx|jspx?|cgi|pl|cfm|do|action)(?:\/|$)/i;
/** A number selects content, as in `page=2` or `id=7`, unless a reader has typed it. */
const NUMBERED = /(?:^|&)(?!(?:q|query|search|h|highlight)=)(?:[^&=]*=)?\d+(?=&|$)/i;

/** False if the query probably selects another page. */
export function mayBeStaticPage(url: string): boolean {
  const [path = "", query = ""] = url.split(/\?(.*)/s, 2);
  return !NUMBERED.test(query) && !PROGRAM.test(URL.parse(path)?.pathname ?? "");
}

type RecordedPage = Pick<RawCapture, "url" | "timestamp" | "status" | "headers">;

/**
 * Whether the response looks like that of a file server. The weaker the signs of one, the more the request must look
 * like a search. `Last-Modified` alone proves little, because wikis and repository viewers send it too.
 *
 * @param requested - the URL with the query
 */
export function isStaticPage(page: RecordedPage, requested: string): boolean {
  const { url, headers } = page;
  const has = (name: string): boolean => fieldOf(headers, name) !== undefined;
  if (!mayBeHtmlFile(page)) return false;
  const path = URL.parse(url)?.pathname ?? "";
  const hasFileHeaders = has("last-modified") && ["etag", "accept-ranges"].some(has);
  const isGenerated = looksGenerated(page);
  if (hasFileHeaders && !isGenerated) return true;
  if (IDENTIFIED.test(requested)) return false;
  // Some hosts of static sites report the time at which a file entered their cache.
  if (isGenerated) return TYPED_TERM.test(requested) && (hasFileHeaders || HTML_FILE.test(path));
  if (!FOLDER.test(path)) return HTML_FILE.test(path);
  return SEARCH_TERM.test(requested) || (has("last-modified") && SEARCH_FOLDER.test(path));
}

function mayBeHtmlFile({ status, headers }: RecordedPage): boolean {
  const field = (name: string): string => fieldOf(headers, name) ?? "";
  const isPage = status === 200 && /^text\/html/i.test(field("content-type"));
  return isPage && field("set-cookie") === "" && !/php|asp/i.test(field("x-powered-by"));
}

function looksGenerated({ headers, timestamp }: RecordedPage): boolean {
  // File servers send `Expires` together with `Cache-Control`. cgit sends it alone, also for pages from its cache.
  if (fieldOf(headers, "expires") !== undefined && fieldOf(headers, "cache-control") === undefined) return true;
  const secondsOf = (name: string): number => Date.parse(fieldOf(headers, name) ?? "") / 1000;
  return (secondsOf("date") || epochSecondsOf(timestamp)) - secondsOf("last-modified") <= RESPONSE_SECONDS;
}

export interface ListedResponse {
  readonly urlkey: string;
  readonly digest: string;
}

/** A file may be replaced between captures that are further apart. */
const SAME_FILE_SECONDS = 24 * 60 * 60;

/** The period in which other captures are expected to have the same content as the one at this time. */
export function timesOfSameFile(timestamp: string): { readonly from: string; readonly to: string } {
  const after = (seconds: number): string => timestampOf(new Date((epochSecondsOf(timestamp) + seconds) * 1000));
  return { from: after(-SAME_FILE_SECONDS), to: after(SAME_FILE_SECONDS) };
}

/**
 * Whether the archive has proof that the server reads the query.
 *
 * @param plain - the captures without a query, all of one second
 * @param others - captures of the same path with a query
 */
export function variesWithQuery(plain: readonly ListedResponse[], others: readonly ListedResponse[]): boolean {
  const [file] = plain;
  if (file === undefined) return false;
  const digests = new Set(plain.map(({ digest }) => digest));
  return others.some(
    ({ urlkey, digest }) =>
      urlkey.startsWith(`${file.urlkey}?`) && !urlkey.includes("__wb_method=") && !digests.has(digest),
  );
}
