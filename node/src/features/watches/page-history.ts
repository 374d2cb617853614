/** Lists the newest visible captures of a page. */
import { joinCaptures } from "../../replay/cdx/joined-captures.ts";
import { withSibling } from "../../replay/texts/versions.ts";
import type { HeldCapture, WatchParts } from "./parts.ts";

/** A year and a half of daily captures. */
const MAX_CAPTURES = 500;
/** A page that is gone has changed. Redirects, refusals and server errors say nothing about its text. */
const STATUSES: ReadonlySet<number> = new Set([200, 203, 404, 410]);

export interface History {
  /** Newest first, one for each second. */
  readonly captures: readonly HeldCapture[];
  readonly hasOlder: boolean;
}

/** @param page.until - inclusive, 14 digits */
export async function historyOf(
  { index, scopeOf }: Pick<WatchParts, "index" | "scopeOf">,
  page: { readonly urlkey: string; readonly collections: readonly string[]; readonly until?: string },
  signal: AbortSignal,
): Promise<History> {
  const scopes = page.collections.flatMap((name) => scopeOf(name) ?? []);
  const range = { keyFrom: page.urlkey, keyTo: undefined, timeFrom: undefined, timeTo: page.until, descending: true };
  const captures: HeldCapture[] = [];
  for await (const batch of joinCaptures(index, scopes).scan("", range, signal)) {
    for (const { collection = "", ...capture } of batch) {
      if (isVersion(capture)) add(captures, { ...capture, collection });
      if (captures.length > MAX_CAPTURES) return { captures: captures.slice(0, -1), hasOlder: true };
    }
  }
  return { captures, hasOlder: false };
}

function add(captures: HeldCapture[], capture: HeldCapture): void {
  const known = captures.at(-1)?.timestamp === capture.timestamp ? captures.pop() : undefined;
  captures.push(known === undefined ? capture : withSibling(known, capture));
}

function isVersion({ status = 200, type }: Omit<HeldCapture, "collection">): boolean {
  return STATUSES.has(status) && type !== "metadata";
}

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
