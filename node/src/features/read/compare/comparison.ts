/** Chooses two captures of a page, and compares them. */
import type {
  StatusChange,
  TextDifference,
  TextGap,
  TextHistory,
} from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { isRedirect } from "../../../model/captures/is-redirect.ts";
import { ReplayError } from "../../../replay/errors.ts";
import { targetOf } from "../../../replay/texts/link-targets.ts";
import { statusChangeOf } from "../../../replay/texts/versions.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { type PageCaptures, positionOf } from "./page-captures.ts";

export interface Pair<T = ListedCapture> {
  readonly before: T;
  readonly after: T;
}

export type Comparison =
  | { readonly difference: TextDifference }
  | { readonly gap: TextGap; readonly of: ListedCapture }
  /** One of the two is a redirect. Its target is absent if it cannot be read. */
  | { readonly redirects: Pair<string | undefined> };

/**
 * Completes what the reader chose. Without `before`, it is the latest earlier capture that differs. The first capture is
 * compared with the next one. A redirect is compared if the reader names it, or if the page has moved since.
 */
export async function chosenPair(found: PageCaptures, asked: Partial<Pair<string>>): Promise<Pair> {
  const { history, redirects } = found;
  const { captures } = history;
  const last = captures.length - 1;
  const named = (time: string | undefined) => redirects.find(({ timestamp }) => timestamp === time);
  const pageAt = (time: string) => captures[positionOf(history, time)] as ListedCapture;
  const moved = asked.after === undefined ? await latestMove(found) : named(asked.after);
  const from = asked.before === undefined ? undefined : (named(asked.before) ?? pageAt(asked.before));
  if (moved !== undefined) {
    const earlier = captures.findLast(({ timestamp }) => timestamp < moved.timestamp) ?? captures[0];
    return { before: from ?? (earlier as ListedCapture), after: moved };
  }
  const at = asked.after === undefined ? last : positionOf(history, asked.after);
  const second = from === undefined && asked.after !== undefined && at === 0 ? Math.min(1, last) : at;
  const before = from ?? (captures[await earlierVersion(history, at)] as ListedCapture);
  return { before, after: captures[second] as ListedCapture };
}

async function earlierVersion(history: TextHistory, at: number): Promise<number> {
  for (let earlier = at - 1; earlier >= 0; earlier -= 1) {
    if (history.statusChange(at, earlier) !== undefined) return earlier;
    const amount = await history.change(at, earlier);
    if (typeof amount === "string" || amount.share > 0) return earlier;
  }
  return 0;
}

async function latestMove(found: PageCaptures): Promise<ListedCapture | undefined> {
  const latest = found.redirects.at(-1);
  if (latest === undefined || latest.timestamp < (found.history.captures.at(-1)?.timestamp ?? "")) return undefined;
  const target = await redirectOf(found, latest);
  const keyOf = (url: string) => targetOf(url, latest.url)?.key;
  return target !== undefined && keyOf(target) !== keyOf(latest.url) ? latest : undefined;
}

async function redirectOf({ view, signal }: PageCaptures, capture: ListedCapture): Promise<string | undefined> {
  if (!isRedirect(capture)) return undefined;
  const { timestamp, url } = capture;
  await using raw = await view
    .showing(capture)
    .nearest(timestamp, url, signal, "record")
    .catch((error: unknown) => {
      if (error instanceof ReplayError) return undefined;
      throw error;
    });
  const location = raw?.timestamp === timestamp ? fieldOf(raw.headers, "location") : undefined;
  return location === undefined ? undefined : URL.parse(location, url)?.href;
}

export function statusChangeIn({ history }: PageCaptures, { before, after }: Pair): StatusChange | undefined {
  if (isRedirect(before) || isRedirect(after)) return statusChangeOf(before.status ?? 200, after.status ?? 200);
  return history.statusChange(history.captures.indexOf(after), history.captures.indexOf(before));
}

export async function compareTexts(
  found: PageCaptures,
  pair: Pair,
  options: ConsoleRoutesOptions,
): Promise<Comparison> {
  if (isRedirect(pair.before) || isRedirect(pair.after)) {
    return { redirects: { before: await redirectOf(found, pair.before), after: await redirectOf(found, pair.after) } };
  }
  const { view, signal } = found;
  const read = (capture: ListedCapture) => view.showing(capture).text(capture, signal);
  const [before, after] = await Promise.all([read(pair.before), read(pair.after)]);
  if (typeof before === "string") return { gap: before, of: pair.before };
  if (typeof after === "string") return { gap: after, of: pair.after };
  return { difference: await options.services.texts.difference(before, after, signal) };
}
