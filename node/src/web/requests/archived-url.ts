/** Reads the archived URL at the end of a request's path. Pure. */
import { HttpProblem } from "../responses/problem.ts";

const ENCODED = /^https?%3A(?:%2F|\/)/i;
/** The escapes of visible ASCII characters. The others mean the same in a URL whether they are decoded or not. */
const ESCAPED_ASCII = /%(?:2[1-9A-F]|[3-6][0-9A-F]|7[0-9A-E])/gi;

/**
 * Returns the URL as sent, with its query. Repairs slashes merged by a proxy, and decodes a URL that is encoded as a whole.
 *
 * @param slashes - number before the URL
 */
export function archivedUrl(requestUrl: string, slashes: number): string {
  const rest = requestUrl.split("/").slice(slashes).join("/");
  if (rest === "") throw new HttpProblem("bad-request", "no URL at the end of the path");
  return withScheme(decodedUrl(rest).replace(/^(https?|ftp):\/+/i, "$1://"));
}

/** Some programs, such as `cdx_toolkit`, encode the whole URL once. Its scheme shows that. */
export function decodedUrl(url: string): string {
  return ENCODED.test(url) ? url.replace(ESCAPED_ASCII, decodeURIComponent) : url;
}

/** Adds `http://` if the scheme is missing. A colon followed by a digit separates host and port. */
export function withScheme(url: string): string {
  return /^[a-z][a-z0-9+.-]*:(?!\d)/i.test(url) ? url : `http://${url}`;
}
