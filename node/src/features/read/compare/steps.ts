/** Finds the capture that a link of a toolbar leads to. */
import type { TextHistory } from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import type { Step } from "../../../web/ui/paths.ts";

export type StepResult =
  | { readonly kind: "found"; readonly capture: ListedCapture }
  /** The text is the same up to `capture`. That of the next one could not be read, or not in time. */
  | { readonly kind: "unknown" | "pending"; readonly capture: ListedCapture; readonly next: ListedCapture }
  | { readonly kind: "none" };

export async function stepFrom(history: TextHistory, timestamp: string, step: Step): Promise<StepResult> {
  const { captures } = history;
  if (step === "change") {
    const at = captures.findLastIndex((capture) => capture.timestamp <= timestamp);
    return nextChange(history, Math.max(0, at));
  }
  const capture =
    step === "next"
      ? captures.find((other) => other.timestamp > timestamp)
      : captures.findLast((other) => other.timestamp < timestamp);
  return capture === undefined ? { kind: "none" } : { kind: "found", capture };
}

async function nextChange(history: TextHistory, from: number): Promise<StepResult> {
  for (let at = from + 1; at < history.captures.length; at += 1) {
    const [capture, next] = history.captures.slice(at - 1, at + 1) as [ListedCapture, ListedCapture];
    if (history.statusChange(at) !== undefined) return { kind: "found", capture: next };
    const amount = await history.change(at);
    // Of an image, other bytes are the change.
    const isChanged = typeof amount === "string" ? amount === "no-text" : amount.share > 0;
    if (isChanged) return { kind: "found", capture: next };
    if (typeof amount === "string") return { kind: amount === "pending" ? amount : "unknown", capture, next };
  }
  return { kind: "none" };
}
