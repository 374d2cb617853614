/**
 * Names the cookie that keeps a login, and decides over which connections it may travel. Pure.
 *
 * Cookies do not distinguish ports, so the port is part of the name: two archives on one machine would otherwise log each other's readers
 * out. Browsers accept `__Host-` cookies by HTTPS only; some make an exception for `localhost`, and some do not.
 */
import type { IncomingHttpHeaders } from "node:http";
import { protocolOf } from "../links.ts";
import { isLocalHost } from "../requests/site-request.ts";

export interface Connection {
  readonly protocol: string;
  readonly headers: IncomingHttpHeaders;
  readonly publicUrl?: string | undefined;
  readonly pathPrefix?: string;
  /** Archived scripts run in the archive's registered domain, where they can set any cookie without the prefix `__Host-`. */
  readonly hasReplayHost?: boolean;
}

/**
 * `session`: who is logged in. `login`: state of an OpenID login until the provider redirects back. `site`: read access on the host of an
 * archived site. `logout`: the ID token for the logout at an OpenID provider.
 */
type Purpose = "session" | "login" | "site" | "logout";

/**
 * Whether the connection between the browser and this archive is safe from eavesdropping. A proxy may have terminated
 * TLS. The `Host` header is not used, because many proxies replace it with their own address for the archive.
 */
export function isConfidential(connection: Connection): boolean {
  // Browsers send `Sec-Fetch-Site` only over HTTPS and to localhost.
  return protocolOf(connection) === "https" || connection.headers["sec-fetch-site"] !== undefined;
}

/** Whether one of this archive's own pages sent the request, and not another website. */
export function isFromOwnPage({ headers, publicUrl }: Connection): boolean {
  const site = headers["sec-fetch-site"];
  if (site !== undefined) return site === "same-origin";
  const { origin, host } = headers;
  return origin !== undefined && (origin === URL.parse(publicUrl ?? "")?.origin || URL.parse(origin)?.host === host);
}

export function sealedCookie(connection: Connection, purpose: Purpose, value: string, lifeSeconds: number): string {
  return cookieText(connection, { purpose, isSecure: isSecureCookie(connection) }, value, lifeSeconds);
}

/** Cookies that delete both the secure and the plain variant. */
export function deletionCookies(connection: Connection, purpose: Purpose): string[] {
  return [true, false].map((isSecure) => cookieText(connection, { purpose, isSecure }, "", 0));
}

/**
 * Returns all candidate cookies. There may be several: any subdomain of `localhost` can set one with the same name for
 * all of them, and a proxy may report the protocol for some requests only.
 */
export function sealedCookiesOf(connection: Connection, purpose: Purpose): readonly string[] {
  const pairs = connection.headers.cookie?.split(/; */);
  if (pairs === undefined) return [];
  return (mayBePlanted(connection) ? [true] : [true, false]).flatMap((isSecure) => {
    const start = `${nameOf(connection, { purpose, isSecure })}=`;
    return pairs.filter((pair) => pair.startsWith(start)).map((pair) => pair.slice(start.length));
  });
}

/** Whether a cookie with the plain name may come from the replay host. The archive sets one only at `localhost`. */
function mayBePlanted(connection: Connection): boolean {
  const { host, "x-forwarded-for": forwarded } = connection.headers;
  const isDirect = isLocalHost(host) && forwarded === undefined && protocolOf(connection) !== "https";
  return connection.hasReplayHost === true && !isDirect;
}

interface Kind {
  readonly purpose: Purpose;
  readonly isSecure: boolean;
}

function cookieText(connection: Connection, kind: Kind, value: string, lifeSeconds: number): string {
  // Archived sites frame each other, and browsers treat each subdomain of `localhost` as a separate site.
  const scope = kind.purpose === "site" ? "SameSite=None; Partitioned" : "SameSite=Lax";
  const attributes = `Path=${pathOf(connection, kind.purpose)}; HttpOnly; ${scope}; Max-Age=${lifeSeconds}${kind.isSecure ? "; Secure" : ""}`;
  return `${nameOf(connection, kind)}=${value}; ${attributes}`;
}

/**
 * Other applications on the same host get no cookie of the archive, unless it needs `__Host-`. An ID token is large, so
 * only the logout gets it.
 */
function pathOf({ pathPrefix = "", hasReplayHost }: Connection, purpose: Purpose): string {
  if (purpose === "logout") return `${pathPrefix}/logout`;
  return hasReplayHost === true ? "/" : pathPrefix || "/";
}

/**
 * Form submissions carry `Origin`, even where a proxy hides the protocol and the host. Without it, the browser is assumed
 * to be at the public address.
 */
function isSecureCookie(connection: Connection): boolean {
  const { host, origin = connection.publicUrl } = connection.headers;
  return protocolOf(connection) === "https" || origin?.startsWith("https:") === true || !isLocalHost(host);
}

function nameOf(connection: Connection, { purpose, isSecure }: Kind): string {
  const port = /:(\d+)$/.exec(connection.headers.host ?? "")?.[1];
  // `__Host-` requires the path `/`.
  const prefix = pathOf(connection, purpose) === "/" ? "__Host-" : "__Secure-";
  // The name takes over from the path in telling archives on one host apart.
  const place = connection.hasReplayHost === true ? (connection.pathPrefix ?? "").replaceAll("/", "-") : "";
  return `${isSecure ? prefix : ""}archive-${purpose}${place}${port === undefined ? "" : `-${port}`}`;
}
