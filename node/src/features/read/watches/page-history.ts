/** Lists the newest visible captures of a page. */

import { withoutNotes } from "../../../archive/catalog/notes.ts";
import { isRedirect } from "../../../model/captures/is-redirect.ts";
import { epochSecondsOf } from "../../../model/captures/timestamp.ts";
import { joinCaptures } from "../../../replay/cdx-queries/joined-captures.ts";
import { isMove } from "../../../replay/texts/redirects.ts";
import { withSibling } from "../../../replay/texts/versions.ts";
import type { HeldCapture, WatchParts } from "./parts.ts";

/** A year and a half of daily captures. */
const MAX_CAPTURES = 500;
/** The text of a page that is gone has changed. Redirects, refusals and server errors say nothing about it. */
const PAGE_STATUSES: ReadonlySet<number> = new Set([200, 203, 404, 410]);
/** They answer a request for a part, or for what is new. */
const PARTIAL: ReadonlySet<number> = new Set([206, 304]);
/** Longer than the retries of a crawl, and shorter than the interval of a daily one. */
const LASTING_ERROR_SECONDS = 12 * 3_600;

type Capture = Omit<HeldCapture, "collection">;

export interface History {
  /** Newest first, one for each second. */
  readonly captures: readonly HeldCapture[];
  readonly hasOlder: boolean;
}

interface HistoryQuery {
  readonly urlkey: string;
  readonly collections: readonly string[];
  /** Inclusive, 14 digits. */
  readonly until?: string;
  /** Also redirects to other pages, refusals and server errors. */
  readonly isAnyStatus?: boolean;
}

export async function historyOf(
  { index, scopeOf }: Pick<WatchParts, "index" | "scopeOf">,
  page: HistoryQuery,
  signal: AbortSignal,
): Promise<History> {
  const scopes = page.collections.flatMap((name) => scopeOf(name) ?? []);
  const range = { keyFrom: page.urlkey, keyTo: undefined, timeFrom: undefined, timeTo: page.until, descending: true };
  const captures: HeldCapture[] = [];
  const counts = (capture: Capture): boolean =>
    isPage(capture) || (page.isAnyStatus === true && isEvent(capture, captures.at(-1)));
  for await (const batch of joinCaptures(withoutNotes(index), scopes).scan("", range, signal)) {
    for (const { collection = "", ...capture } of batch) {
      if (counts(capture)) add(captures, { ...capture, collection });
      if (captures.length > MAX_CAPTURES) return { captures: captures.slice(0, -1), hasOlder: true };
    }
  }
  return { captures, hasOlder: false };
}

function add(captures: HeldCapture[], capture: HeldCapture): void {
  const known = captures.at(-1)?.timestamp === capture.timestamp ? captures.pop() : undefined;
  if (known === undefined || !isPage(known)) captures.push(capture);
  else captures.push(isPage(capture) ? withSibling(known, capture) : known);
}

export const isPage = ({ status = 200 }: Pick<Capture, "status">): boolean => PAGE_STATUSES.has(status);

/** Whether a response other than the page says something about it. */
function isEvent(capture: Capture, next: Capture | undefined): boolean {
  const { status = 200 } = capture;
  if (!isRedirect(capture)) return status >= 200 && !PARTIAL.has(status);
  return isMove(capture, next !== undefined && isPage(next) ? next : undefined);
}

/**
 * Leaves out server errors until they have lasted. Later captures do not matter, so an entry of a feed never appears
 * behind newer ones.
 */
export function withoutPassingErrors({ captures, hasOlder }: History): History {
  const kept: HeldCapture[] = [];
  let failingSince: number | undefined;
  for (const capture of captures.toReversed()) {
    const seconds = epochSecondsOf(capture.timestamp);
    failingSince = isServerError(capture) ? (failingSince ?? seconds) : undefined;
    if (failingSince === undefined || seconds - failingSince >= LASTING_ERROR_SECONDS) kept.push(capture);
  }
  return { captures: kept.reverse(), hasOlder };
}

/** Timeouts and rate limits pass in the same way. */
const isServerError = ({ status = 200 }: Capture): boolean => status >= 500 || status === 408 || status === 429;

/** Groups neighbours with the same bytes. Each group is newest first, like the captures. */
export function versionsOf(captures: readonly HeldCapture[]): readonly (readonly HeldCapture[])[] {
  const versions: HeldCapture[][] = [];
  for (const capture of captures) {
    const last = versions.at(-1);
    if (last !== undefined && capture.digest.length > 1 && last[0]?.digest === capture.digest) last.push(capture);
    else versions.push([capture]);
  }
  return versions;
}
