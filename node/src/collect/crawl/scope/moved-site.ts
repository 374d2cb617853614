/**
 * Decides what the redirect of a seed means for the scope. A whole site may have moved to another host, or only one page
 * redirects there, as with short links, logins and forwarded domains. Pure.
 */
import { siteNameOf } from "./scope.ts";

export interface SiteMove {
  /** A seed. */
  readonly from: string;
  /** Where it redirects to. */
  readonly to: string;
  /** Final URL of the old site's robots.txt; `undefined` if it has none. */
  readonly robots: string | undefined;
}

/** A site's home page, possibly for one language. */
const HOME = /^\/(?:(?:index|default|home|start)(?:\.\w{2,5})?\/?|[a-z]{2}(?:[-_][a-z]{2})?\/?)?$/i;

/** The seeds that a redirect adds to the scope. */
export function seedsAfter(move: SiteMove): readonly string[] {
  const { origin, pathname } = new URL(move.from);
  return [...(namesFolder(move) ? [`${origin}${pathname}/`] : []), ...(hasMoved(move) ? [move.to] : [])];
}

/** Programs such as `index.php` take further segments, and serve the folder that they are in. */
const NO_FOLDER = /^$|\.(?:php|cgi|pl|aspx?|jsp)$/;

/** Such as `/choir`, which redirects to `/choir/`, `/music/choir/dates` or `choir.example.org`. */
function namesFolder({ from, to }: SiteMove): boolean {
  const before = new URL(from);
  const name = before.pathname.toLowerCase().split("/").at(-1) ?? "";
  const { hostname, pathname } = new URL(to);
  const isOwnHost = hostname !== before.hostname && hostname.startsWith(`${name}.`);
  return !NO_FOLDER.test(name) && (pathname.toLowerCase().includes(`/${name}/`) || isOwnHost);
}

/**
 * A site that moved redirects all of its URLs to the new host, including robots.txt. One that still serves a page has
 * not moved.
 */
export function hasMoved({ from, to, robots }: SiteMove): boolean {
  const before = new URL(from);
  const now = new URL(to);
  if (siteNameOf(before) === siteNameOf(now)) return true;
  const isHome = HOME.test(now.pathname) && now.search === "";
  const isSamePage = before.pathname === now.pathname && before.search === now.search;
  if (!isHome && !isSamePage) return false;
  if (robots === undefined) return isHome && HOME.test(before.pathname);
  return siteNameOf(new URL(robots)) === siteNameOf(now);
}
