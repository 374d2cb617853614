/** What follows from the address of an archive: its pace, and where it replays captures. Pure. */
import type { ArchiveAddress, OtherCapture } from "./other-archive.ts";

const DEFAULT_PER_MINUTE = 300;
/** Limits of the index, per client address. Arquivo.pt blocks for good those who exceed its limit. */
const PUBLISHED_PER_MINUTE: ReadonlyMap<string, number> = new Map([
  ["web.archive.org", 30],
  ["arquivo.pt", 250],
]);
/** The timestamp and the modifier in the address of a capture, as all descendants of the Wayback Machine write them. */
const STAMP = /\/(\d{14})(?:[a-z]{2,3}_)?\/(?=.)/;

export function indexRequestsPerMinute({ url, requestsPerMinute }: ArchiveAddress): number {
  return requestsPerMinute ?? PUBLISHED_PER_MINUTE.get(new URL(url).hostname) ?? DEFAULT_PER_MINUTE;
}

/** Whether a look-up for each resource of a page would exceed the pace. Its replay then finds the nearest capture. */
export function hasScarceIndex(address: ArchiveAddress): boolean {
  return indexRequestsPerMinute(address) < DEFAULT_PER_MINUTE && replayBaseOf(address) !== undefined;
}

export function withSlash(url: string): string {
  return url.endsWith("/") ? url : `${url}/`;
}

/** The URL is normalised first, so that `..` in it cannot reach other paths of the archive's host. */
export function appended(base: string, url: string): string {
  const parsed = URL.parse(url) ?? URL.parse(`http://${url}`);
  return base + (parsed?.href ?? encodeURIComponent(url)).replace(/^[^?]*/, withoutEscapedParents);
}

/** Some proxies decode slashes before they resolve a path. */
function withoutEscapedParents(path: string): string {
  return /(?:\.|%2e){2}/i.test(path) ? path.replace(/%(2f|5c)/gi, "%25$1") : path;
}

function replayBaseOf({ protocol, url, replayUrl }: ArchiveAddress): string | undefined {
  if (replayUrl !== undefined) return withSlash(replayUrl);
  if (protocol === "memento") return withSlash(url);
  const { origin, pathname } = new URL(url);
  const path = pathname.replace(/\/$/, "");
  if (path.endsWith("/cdx/search/cdx")) return `${origin}${path.replace(/cdx\/search\/cdx$/, "web/")}`;
  return /[/-]cdx$/.test(path) ? `${origin}${path.slice(0, -"/cdx".length)}/` : undefined;
}

/** The address of a capture without rewriting. @returns `undefined` if only the index of the archive is known */
export function unchangedCaptureUrl(
  address: ArchiveAddress,
  { url, timestamp, location }: Pick<OtherCapture, "url" | "timestamp" | "location">,
): string | undefined {
  if (location !== undefined && address.replayUrl === undefined) return unchanged(location);
  const base = replayBaseOf(address);
  return base && appended(`${base}${timestamp}id_/`, url);
}

/** Replaces the modifier in the address of a capture. */
export function unchanged(location: string): string {
  return location.replace(STAMP, "/$1id_/");
}

/** The archived URL in the address of a capture; `undefined` if it has another form. */
export function archivedUrlIn(location: string): string | undefined {
  const stamp = STAMP.exec(location);
  const url = stamp === null ? "" : location.slice(stamp.index + stamp[0].length);
  return /^https?:\/\//i.test(url) ? url : undefined;
}
