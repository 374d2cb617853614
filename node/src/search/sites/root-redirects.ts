/**
 * Follows the recorded redirects from the root of a site to its home page. It looks up single addresses, and uses only
 * captures that readers may see.
 */

import { surt } from "../../archive/captures/surt.ts";
import { type CountedPage, countedAmong, isLoginKey, type KeptCapture, pageOf } from "./page-tally.ts";

export interface RedirectSource {
  readonly isInSite: (url: string) => boolean;
  /** The visible captures of one key that show the site, oldest first. */
  readonly capturesAt: (urlkey: string) => readonly KeptCapture[];
  /** Where a page sends the browser at once. Empty if it does not. */
  readonly refreshOf: (page: KeptCapture) => Promise<string>;
}

const MAX_KEYS = 10;

/**
 * @param start - the key of the site's root, then those that stand for it if it has no captures
 * @returns the last page on the way, unless that is a login
 */
export async function followRoot(start: readonly string[], source: RedirectSource): Promise<CountedPage | undefined> {
  const passed = new Set<string>();
  let home: CountedPage | undefined;
  let [key, ...others] = start;
  while (key !== undefined && !passed.has(key) && passed.size < MAX_KEYS && !isLoginKey(key)) {
    passed.add(key);
    const { page, redirect } = latestAmong(source.capturesAt(key));
    home = page ?? home;
    const target = redirect ?? (page && URL.parse(await source.refreshOf(page.latest), page.latest.url)?.href);
    if (target === undefined) key = others.shift();
    else [key, others] = [source.isInSite(target) ? surt(target) : undefined, []];
  }
  return home;
}

/** @returns the HTML page at a key, and the target of a redirect that is newer than all captures of that page */
function latestAmong(captures: readonly KeptCapture[]) {
  const others: KeptCapture[] = [];
  let last: (KeptCapture & { readonly target: string }) | undefined;
  for (const capture of captures) {
    const { kind, digest } = capture;
    // A revisit without headers has only the digest to show that it repeats a redirect.
    if (kind !== "revisit" || digest === "-" || digest !== last?.digest) others.push(capture);
    const target = targetOf(capture);
    if (target !== undefined) last = { ...capture, target };
  }
  const counted = countedAmong(others);
  const page = pageOf(counted);
  return {
    page: page?.latest.kind === "html" ? page : undefined,
    redirect: last && last.time > (counted.at(-1)?.time ?? 0) ? last.target : undefined,
  };
}

/** A redirect to HTTPS, to `www.` or to a trailing slash stays at its key, and so has none. */
function targetOf({ urlkey, url, redirect }: KeptCapture): string | undefined {
  const target = redirect ? URL.parse(redirect, url)?.href : undefined;
  return target !== undefined && surt(target) !== urlkey ? target : undefined;
}
