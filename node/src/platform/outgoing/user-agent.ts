/** The `User-Agent` of outgoing requests. Web application firewalls refuse requests that have none. Pure. */

export const USER_AGENT = "ArchiveStream/1.0 (web archive)";

/** Keeps a value that the caller has set, because a signature may cover it. */
export function withUserAgent(headers: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const hasOwn = Object.keys(headers).some((name) => name.toLowerCase() === "user-agent");
  return hasOwn ? headers : { ...headers, "user-agent": USER_AGENT };
}
