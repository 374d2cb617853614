/**
 * Decides whether a page that was captured without a query is also the response to a URL with one. File servers ignore
 * the query, and the page's scripts read it, as on `search.html?q=…`. No crawl can capture every such URL. Pure.
 */
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { fieldOf } from "../../contract/header-field.ts";

/** An HTML file, or the index of a folder. The front page is excluded: content management systems route `/?…` to any page. */
const FILE_PATH = /(?:\.html?|[^/]\/)$/i;
/** Programs read their query. */
const PROGRAM = /\.(?:php\d?|aspx?|ashx|jspx?|cgi|pl|cfm|do|action)(?:\/|$)/i;
/** A number selects content, as in `page=2` or `id=7`, unless a reader has typed it. */
const NUMBERED = /(?:^|&)(?!(?:q|query|search|highlight)=)(?:[^&=]*=)?\d+(?=&|$)/i;

/** @returns the URL without its query; `undefined` if the query probably selects another page */
export function staticPageUrl(url: string): string | undefined {
  const [path = "", query] = url.split(/\?(.*)/s, 2);
  if (query === undefined || NUMBERED.test(query) || query.includes("__wb_method=")) return undefined;
  return PROGRAM.test(URL.parse(path)?.pathname ?? "") ? undefined : path;
}

/** Whether the response looks like that of a file server. */
export function isStaticPage({ url, status, headers }: Pick<RawCapture, "url" | "status" | "headers">): boolean {
  const has = (name: string): boolean => fieldOf(headers, name) !== undefined;
  const isPage = status === 200 && /^text\/html/i.test(fieldOf(headers, "content-type") ?? "");
  if (!isPage || has("set-cookie") || /php|asp/i.test(fieldOf(headers, "x-powered-by") ?? "")) return false;
  return (
    FILE_PATH.test(URL.parse(url)?.pathname ?? "") || (has("last-modified") && (has("etag") || has("accept-ranges")))
  );
}
