/**
 * Decides whether a page that was captured without a query is also the response to a URL with one. File servers ignore
 * the query, and the page's scripts read it, as on `search.html?q=…`. No crawl can capture every such URL. Pure.
 */
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { fieldOf } from "../../contract/header-field.ts";
import { epochSecondsOf, timestampOf } from "../../contract/timestamp.ts";

const HTML_FILE = /\.html?$/i;
/** The front page is excluded: content management systems route `/?…` to any page. */
const FOLDER = /[^/]\/$/;
/** What a reader has searched for. Results link to pages with such a term to highlight. */
const SEARCH_TERM = /[?&](?:q|query|search|h|highlight)=/i;
/** Programs read their query. */
const PROGRAM = /\.(?:php\d?|aspx?|ashx|jspx?|cgi|pl|cfm|do|action)(?:\/|$)/i;
/** A number selects content, as in `page=2` or `id=7`, unless a reader has typed it. */
const NUMBERED = /(?:^|&)(?!(?:q|query|search|h|highlight)=)(?:[^&=]*=)?\d+(?=&|$)/i;

/** False if the query probably selects another page. */
export function mayBeStaticPage(url: string): boolean {
  const [path = "", query = ""] = url.split(/\?(.*)/s, 2);
  return !NUMBERED.test(query) && !PROGRAM.test(URL.parse(path)?.pathname ?? "");
}

/**
 * Whether the response looks like that of a file server. Many applications have paths that end in a slash too, so a
 * folder needs a second sign.
 *
 * @param requested - the URL with the query
 */
export function isStaticPage(
  { url, status, headers }: Pick<RawCapture, "url" | "status" | "headers">,
  requested: string,
): boolean {
  const has = (name: string): boolean => fieldOf(headers, name) !== undefined;
  const isPage = status === 200 && /^text\/html/i.test(fieldOf(headers, "content-type") ?? "");
  if (!isPage || has("set-cookie") || /php|asp/i.test(fieldOf(headers, "x-powered-by") ?? "")) return false;
  const path = URL.parse(url)?.pathname ?? "";
  if (FOLDER.test(path)) return has("last-modified") || SEARCH_TERM.test(requested);
  return HTML_FILE.test(path) || (has("last-modified") && (has("etag") || has("accept-ranges")));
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
