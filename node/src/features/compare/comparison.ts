import type { TextDifference, TextGap, TextHistory } from "../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../archive/services/raw-capture-service.ts";
import type { ConsoleRoutesOptions } from "../options.ts";
import { type PageCaptures, positionOf } from "./page-captures.ts";

export interface Pair<T = ListedCapture> {
  readonly before: T;
  readonly after: T;
}

export type Comparison =
  | { readonly difference: TextDifference; readonly isCut: boolean }
  | { readonly gap: TextGap; readonly of: ListedCapture };

/**
 * Completes what the reader chose. Without `before`, it is the latest earlier capture with another text. The first capture is
 * compared with the next one.
 */
export async function chosenPair(history: TextHistory, asked: Partial<Pair<string>>): Promise<Pair> {
  const { captures } = history;
  const last = captures.length - 1;
  const [before, after] = [asked.before, asked.after].map((time) => (time ? positionOf(history, time) : undefined));
  const first = before ?? (await earlierVersion(history, after ?? last));
  const second = before === undefined && after === 0 ? Math.min(1, last) : (after ?? last);
  return { before: captures[first] as ListedCapture, after: captures[second] as ListedCapture };
}

async function earlierVersion(history: TextHistory, at: number): Promise<number> {
  for (let earlier = at - 1; earlier >= 0; earlier -= 1) {
    const amount = await history.change(at, earlier);
    if (typeof amount === "string" || amount.share > 0) return earlier;
  }
  return 0;
}

export async function compareTexts(
  { view, signal }: PageCaptures,
  pair: Pair,
  options: ConsoleRoutesOptions,
): Promise<Comparison> {
  const { texts } = options.services;
  const read = (capture: ListedCapture) => view.showing(capture).text(capture, signal);
  const [before, after] = await Promise.all([read(pair.before), read(pair.after)]);
  if (typeof before === "string") return { gap: before, of: pair.before };
  if (typeof after === "string") return { gap: after, of: pair.after };
  return { difference: await texts.difference(before, after, signal), isCut: before.isCut || after.isCut };
}
