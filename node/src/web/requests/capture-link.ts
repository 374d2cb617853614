/** Reads which page a link into a web archive means: this one under any of its names, the Wayback Machine or another. Pure. */
import { siteOfLabel } from "../../model/replay/site-host.ts";
import { archivedUrl } from "./archived-url.ts";

export interface LinkedPage {
  /** Without a fragment. A list of addresses ends with `*`. */
  readonly url: string;
  /** 1 to 14 digits; absent: the link names no time. */
  readonly timestamp: string | undefined;
}

const SCHEME = "https?(?::/|%3A(?:/|%2F))";
const HOST_NAME = String.raw`(?:[a-z0-9-]+\.)+[a-z][a-z0-9-]+(?::\d+)?(?:[/?]|$)`;
/** Below any host: a time of at least a year or a calendar, and a whole URL. */
const DATED = new RegExp(String.raw`^[^?]*?/(?:(\d{4,14})(?:[a-z]{2,3}_|\*)?|\*)/(${SCHEME}.*)$`, "is");
/** Below the host of a known archive, the time and the scheme may be missing. */
const LOOSE = new RegExp(
  String.raw`^/[^?]+?/(?:(\d{1,14})?(?:[a-z]{2,3}_|\*)?/)?((?:${SCHEME}|${HOST_NAME}).*)$`,
  "is",
);
/** The archive may share its host with ordinary pages, whose file names look like hosts. */
const OWN = new RegExp(String.raw`^[^?]*/(?:${SCHEME}|(?:\d{14}(?:[a-z]{2,3}_)?|\d*\*)/)`, "i");
const WAYBACK_MACHINE = /^(?:(?:web|wayback|www)\.)?archive\.org\/web\//;
/** The archive's pages about a capture, which name it in the query. */
const TOOL = /\/(?:_cite|_about|_watch|_compare(?:\/\w+)?)$/;

/**
 * @param ownHosts - the host names of this archive
 * @returns `undefined` for an ordinary address
 */
export function linkedPage(link: string, ownHosts: readonly (string | undefined)[]): LinkedPage | undefined {
  const url = URL.parse(/^https?:/i.test(link) ? link : `http://${link}`);
  if (url === null) return undefined;
  const { hostname, pathname, search, searchParams } = url;
  const site = siteOfLabel(hostname.split(".", 1)[0] ?? "");
  if (site !== undefined) return { url: site.origin + pathname + search, timestamp: site.timestamp };
  const named = TOOL.test(pathname) && searchParams.get("url");
  if (named) return { url: named, timestamp: /^\d{1,14}$/.exec(searchParams.get("time") ?? "")?.[0] };
  const path = pathname + search;
  const isKnown = (ownHosts.includes(hostname) && OWN.test(path)) || WAYBACK_MACHINE.test(hostname + pathname);
  const [, timestamp, inner] = DATED.exec(path) ?? (isKnown ? LOOSE.exec(path) : null) ?? [];
  return inner === undefined ? undefined : { url: archivedUrl(inner, 0), timestamp };
}
