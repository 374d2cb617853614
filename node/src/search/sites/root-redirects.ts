/**
 * Follows the recorded redirects from the root of a site to its home page. It looks up single addresses, and uses only
 * captures that readers may see.
 */

import { surt } from "../../archive/captures/surt.ts";
import { type AccessScope, isVisible } from "../../archive/catalog/access.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { HostCapture } from "./host-tally.ts";
import { isLoginKey, SiteTally, type TalliedCapture, type TalliedPage } from "./site-tally.ts";

export interface RedirectSource {
  readonly scope: AccessScope;
  /** Later captures may show something other than the site. */
  readonly until: number;
  readonly isInSite: (url: string) => boolean;
  /** Those of one key, oldest first. */
  readonly capturesAt: (urlkey: string) => AsyncIterable<HostCapture> | Iterable<HostCapture>;
  /** Where a page sends the browser at once. Empty if it does not. */
  readonly refreshOf: (page: TalliedCapture) => Promise<string>;
}

export interface FollowedRoot {
  /** The last page on the way, unless that is a login. */
  home: TalliedPage | undefined;
  /** The keys that were looked up. A new redirect at one of them can change the home page. */
  readonly keys: string[];
  /** The files with the redirects at those keys. */
  readonly files: Set<number>;
  /** The time of the first of these redirects that is under embargo. */
  embargoed: number | undefined;
  /** The time of the last one that is visible. */
  last?: number;
}

interface Redirect extends Pick<HostCapture, "time" | "digest"> {
  readonly target: string;
}

const MAX_KEYS = 10;

/** @param start - the key of the site's root, then those that stand for it if it has no captures */
export async function followRoot(start: readonly string[], source: RedirectSource): Promise<FollowedRoot> {
  const followed: FollowedRoot = { home: undefined, keys: [], files: new Set(), embargoed: undefined };
  let [key, ...others] = start;
  while (key !== undefined && !followed.keys.includes(key) && followed.keys.length < MAX_KEYS && !isLoginKey(key)) {
    followed.keys.push(key);
    const { page, redirect } = await latestAt(key, source, followed);
    followed.home = page ?? followed.home;
    const target = redirect ?? (page && URL.parse(await source.refreshOf(page.latest), page.latest.url)?.href);
    if (target === undefined) key = others.shift();
    else [key, others] = [source.isInSite(target) ? surt(target) : undefined, []];
  }
  return followed;
}

/** @returns the page at this key, and the target of a redirect that is newer than all captures of that page */
async function latestAt(key: string, { scope, until, capturesAt }: RedirectSource, followed: FollowedRoot) {
  const tally = new SiteTally(scope);
  let last: Redirect | undefined;
  for await (const capture of capturesAt(key)) {
    const { kind, time, digest } = capture;
    if (time > until) break;
    // A revisit without headers has only the digest to show that it repeats a redirect.
    const isRepeat = kind === "revisit" && digest !== "-" && digest === last?.digest;
    if (kind !== null && !isRepeat) tally.add({ ...capture, kind });
    last = visibleRedirect(capture, scope, followed) ?? last;
  }
  tally.finish();
  return { page: tally.mainPages[0], redirect: last && last.time > (tally.shown.last ?? 0) ? last.target : undefined };
}

/** Also notes in `followed` what could change the result later. */
function visibleRedirect(capture: HostCapture, scope: AccessScope, followed: FollowedRoot): Redirect | undefined {
  const { urlkey, url, time, digest, redirect, file } = capture;
  const target = redirect ? URL.parse(redirect, url)?.href : undefined;
  // A redirect to HTTPS, to `www.` or to a trailing slash stays at its key.
  if (target === undefined || surt(target) === urlkey) return undefined;
  followed.files.add(file);
  const timestamp = timestampText(time);
  if (isVisible(scope, { urlkey, timestamp })) {
    followed.last = Math.max(followed.last ?? time, time);
    return { target, time, digest };
  }
  if (scope.cutoff !== undefined && timestamp > scope.cutoff)
    followed.embargoed = Math.min(followed.embargoed ?? time, time);
  return undefined;
}
