/** Decides which captures of a collection are visible at a given time. Every read path uses this rule. Pure. */

import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { timestampOf, timestampText } from "../../model/captures/timestamp.ts";
import type { PageCapture } from "../captures/attached-records.ts";
import { NAMED_PAGE, wrappedPage } from "../captures/record-address.ts";
import { surt } from "../captures/surt.ts";
import { withoutTracking } from "../captures/tracking-parameters.ts";
import { ALL_TIMES, type HiddenCaptures, type Hiding } from "../withdrawals/hidden-captures.ts";
import { keysBeginning } from "./key-ranges.ts";
import { type Decision, ruleSetOf } from "./rule-set.ts";

export interface AccessScope {
  readonly name: string;
  /** Captures after this are under embargo, 14 digits; absent: no embargo. */
  readonly cutoff: string | undefined;
  /** The collection's rules and withdrawn pages; absent: it has none. */
  readonly hidings?: readonly Hiding[];
  /** Of an index-only mirror: the node id of its owner. */
  readonly indexOf?: string;
  /** Of the URL in whose place captures are shown. `isVisible` treats them as further keys of each capture. */
  readonly requestedKeys?: readonly string[];
}

export function scopeOf(collection: CollectionConfig, now: Date, withdrawn?: Hiding): AccessScope {
  const { name, embargoSeconds, mirror } = collection;
  const rules = ruleSetOf(collection, now);
  const hasCutoff = embargoSeconds > 0 && !rules.hasEmbargo;
  const cutoff = hasCutoff ? timestampOf(new Date(now.getTime() - embargoSeconds * 1000)) : undefined;
  return {
    name,
    cutoff,
    hidings: [...(rules.isEmpty ? [] : [rules]), ...(withdrawn === undefined ? [] : [withdrawn])],
    ...(mirror?.isIndexOnly === true && { indexOf: mirror.owner }),
  };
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
  /** Of an attached record (`attachments.ts`): the pages with which it is hidden. `unknown`: it is hidden with any. */
  readonly pages?: readonly PageCapture[] | "unknown";
}

export function isVisible(scope: AccessScope, capture: SeenCapture): boolean {
  if (scope.cutoff !== undefined && capture.timestamp > scope.cutoff) return false;
  const { hidings = [], requestedKeys = [] } = scope;
  if (hidings.length === 0) return true;
  const { pages = [] } = capture;
  const isHidden = (urlkey: string, timestamp: string) => hidings.some((hiding) => hiding.hides(urlkey, timestamp));
  if (pages === "unknown" || pages.some((page) => isHidden(page.urlkey, page.timestamp))) return false;
  return ![...keysOf(capture), ...requestedKeys].some((urlkey) => isHidden(urlkey, capture.timestamp));
}

/**
 * Whether the present rules show an original whenever they show its revisit, now and as both grow older. An excluded or
 * withdrawn original serves only revisits of its own URL, because another URL may be opened without it.
 */
export function isShownWhenever(
  collection: CollectionConfig,
  { original, revisit }: Readonly<Record<"original" | "revisit", SeenCapture>>,
  now: Date,
  withdrawn: Hiding | undefined,
): boolean {
  const isSameUrl = original.urlkey === revisit.urlkey;
  const isWithdrawn = ({ urlkey, timestamp }: SeenCapture): boolean => withdrawn?.hides(urlkey, timestamp) === true;
  if (isWithdrawn(original) && !(isSameUrl && isWithdrawn(revisit))) return false;
  if (collection.embargoSeconds > 0 && original.timestamp > revisit.timestamp) return false;
  return ruleSetOf(collection, now)
    .outcomesOverTime([original, revisit])
    .every(
      ([ofOriginal, ofRevisit]) =>
        ofOriginal === "shown" || (ofRevisit !== "shown" && (isSameUrl || ofOriginal === "embargo")),
    );
}

/** The keys by which a requested URL is hidden. Appending a request body or tracking parameters evades no rule. */
export function requestedKeysOf(url: string | undefined): readonly string[] {
  if (url === undefined) return [];
  const withoutBody = url.replace(/[?&]__wb_method=.*/s, "");
  return [...new Set([url, withoutBody, withoutTracking(withoutBody)])].map((one) => surt(one));
}

/** `isVisible` for many captures of one key, none of which has a `method` or `pages`. @param times - 14 digits as numbers */
export function visibleTimes(scope: AccessScope, urlkey: string, times: Float64Array): Float64Array {
  const { cutoff, hidings = [] } = scope;
  const isAffected = keysOf({ urlkey }).some((key) => hidings.some((hiding) => hiding.hides(key, undefined)));
  if (isAffected) return times.filter((time) => isVisible(scope, { urlkey, timestamp: timestampText(time) }));
  const latest = Number(cutoff);
  return cutoff === undefined ? times : times.filter((time) => time <= latest);
}

/** What `isVisible` rejects, as data. */
export function hiddenRangesOf({ cutoff, hidings = [] }: AccessScope): readonly HiddenCaptures[] {
  const ranges = hidings.flatMap((hiding) => hiding.ranges());
  if (cutoff === undefined) return ranges;
  return [{ ...keysBeginning(""), ...ALL_TIMES, timeFrom: timestampText(Number(cutoff) + 1) }, ...ranges];
}

export type Explanation = Decision | { readonly outcome: "withdrawn"; readonly rule?: undefined };

/** The result of `isVisible`, with its reason. */
export function explainVisibility(
  collection: CollectionConfig,
  capture: SeenCapture,
  now: Date,
  withdrawn: Hiding | undefined,
): Explanation {
  const [urlkey = ""] = keysOf(capture);
  if (withdrawn?.hides(urlkey, capture.timestamp) === true) return { outcome: "withdrawn" };
  const decision = ruleSetOf(collection, now).decide(urlkey, capture.timestamp);
  const isEmbargoed = decision.outcome === "shown" && !isVisible(scopeOf(collection, now), capture);
  return isEmbargoed ? { outcome: "embargo" } : decision;
}

/** The keys by which a capture is hidden: its own, or that of the page whose address it wraps. */
export function keysOf({ urlkey, url, method }: Omit<SeenCapture, "timestamp">): readonly string[] {
  // The request body is sorted into the query parameters of the key, so the plain URL's key is checked too.
  if (method !== undefined && url !== undefined) return [urlkey, surt(url)];
  const page = wrappedPage(urlkey);
  if (page === undefined) return [urlkey];
  // Rules have always applied to the own key of the other records, and one that allows the page must not widen.
  return NAMED_PAGE.exec(urlkey)?.[1] === undefined ? [surt(page), urlkey] : [surt(page)];
}
