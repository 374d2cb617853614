/** Decides what one capture of a page changed, compared with those before it. */
import type { TextGap, TextHistory } from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { digestKey, parseDigest } from "../../../archive/warc/digest.ts";

/** Unreadable captures that are passed over to find an earlier text. */
const MAX_SKIPPED = 10;

export type TextStep =
  | { readonly kind: "first"; readonly after: ListedCapture; readonly before?: undefined }
  /** `bytes`: it has no text. `uncompared`: it has other bytes, and its text cannot be read, or not to its end. */
  | { readonly kind: "text" | "bytes" | "uncompared"; readonly after: ListedCapture; readonly before: ListedCapture };

/** `unknown`: its text cannot be read at the moment. */
export type Step = TextStep | "same" | "unknown" | "pending";

export async function stepAt(history: TextHistory, at: number, hasOlder: boolean): Promise<Step> {
  const [before, after] = [history.captures[at - 1], history.captures[at]];
  if (after === undefined) return "same";
  if (before === undefined) return hasOlder ? "same" : { kind: "first", after };
  const step = await stepSince(history, at, at - 1);
  if (!isGap(step)) return step;
  const own = await history.gap(at);
  if (own === "pending") return own;
  for (let since = at - 2; own === undefined && since >= Math.max(0, at - MAX_SKIPPED); since -= 1) {
    const earlier = await stepSince(history, at, since);
    if (!isGap(earlier)) return earlier;
  }
  return withoutText(step.gap, before, after);
}

const isGap = (step: Step | { readonly gap: TextGap }): step is { readonly gap: TextGap } =>
  typeof step !== "string" && "gap" in step;

async function stepSince(history: TextHistory, at: number, since: number): Promise<Step | { readonly gap: TextGap }> {
  const change = await history.change(at, since);
  const [before, after] = [history.captures[since], history.captures[at]];
  if (typeof change === "string") return change === "pending" ? change : { gap: change };
  return change.share > 0 && before !== undefined && after !== undefined ? { kind: "text", before, after } : "same";
}

function withoutText(gap: TextGap, before: ListedCapture, after: ListedCapture): Step {
  if (gap === "unavailable") return "unknown";
  const [old, now] = [parseDigest(before.digest), parseDigest(after.digest)];
  if (gap !== "no-text" || old === undefined || old.algorithm !== now?.algorithm)
    return { kind: "uncompared", before, after };
  return digestKey(before.digest) === digestKey(after.digest) ? "same" : { kind: "bytes", before, after };
}
