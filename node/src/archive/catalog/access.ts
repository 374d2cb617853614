/** Decides which captures of a collection are visible at a given time. Every read path uses this rule. Pure. */

import type { CollectionConfig } from "../../contract/config-schema.ts";
import { timestampOf } from "../../contract/timestamp.ts";
import { surt } from "../captures/surt.ts";
import { type HiddenCaptures, isHidden } from "../withdrawals/hidden-captures.ts";
import { allExcludedPrefixes } from "./exclusion.ts";

export interface AccessScope {
  readonly name: string;
  /** Captures after this are under embargo, 14 digits; absent: no embargo. */
  readonly cutoff: string | undefined;
  /** Prefixes of sort keys that are never shown. */
  readonly exclude: readonly string[];
  /** Captures that were withdrawn by URL. */
  readonly withdrawn?: readonly HiddenCaptures[];
}

export function scopeOf(collection: CollectionConfig, now: Date): AccessScope {
  const { name, embargoSeconds, exclude } = collection;
  const cutoff = embargoSeconds === 0 ? undefined : timestampOf(new Date(now.getTime() - embargoSeconds * 1000));
  return { name, cutoff, exclude: allExcludedPrefixes(exclude) };
}

/** The fields that determine a capture's visibility. */
export interface SeenCapture {
  readonly urlkey: string;
  /** 14 digits. */
  readonly timestamp: string;
  /** As recorded. Needed only with a `method`. */
  readonly url?: string;
  /** Set if the request was not a GET. */
  readonly method?: string | undefined;
}

export function isVisible(scope: AccessScope, capture: SeenCapture): boolean {
  if (scope.cutoff !== undefined && capture.timestamp > scope.cutoff) return false;
  const { exclude, withdrawn = [] } = scope;
  if (exclude.length === 0 && withdrawn.length === 0) return true;
  return keysOf(capture).every(
    (urlkey) => !exclude.some((prefix) => urlkey.startsWith(prefix)) && !isHidden(withdrawn, urlkey, capture.timestamp),
  );
}

/**
 * Records that crawlers derive from a page, such as its text (`urn:text:`) or a screenshot (`urn:view:`), are hidden
 * with the page.
 */
const NOTE = /^urn:[a-z-]+:(https?:\/\/.+)$/;

/** The keys by which a capture is hidden: its own, or that of the page to which it belongs. */
function keysOf({ urlkey, url, method }: SeenCapture): readonly string[] {
  // The request body is sorted into the query parameters of the key, so the plain URL's key is checked too.
  if (method !== undefined && url !== undefined) return [urlkey, surt(url)];
  const notedOf = NOTE.exec(urlkey)?.[1];
  return [notedOf === undefined ? urlkey : surt(notedOf)];
}
