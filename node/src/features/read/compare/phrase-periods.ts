/** Finds the periods in which a page contained a phrase. */
import type { TextHistory, UnknownText } from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";

/** Successive captures with the same result. */
export interface PhrasePeriod {
  readonly state: "present" | "absent" | "unknown" | "pending";
  readonly first: ListedCapture;
  readonly last: ListedCapture;
  readonly captures: number;
}

/** Every capture is examined, since a phrase may come and go several times. */
export async function phrasePeriods(history: TextHistory, phrase: string): Promise<readonly PhrasePeriod[]> {
  const periods: PhrasePeriod[] = [];
  for (const [at, capture] of history.captures.entries()) {
    const state = stateOf(await history.contains(at, phrase));
    const open = periods.at(-1)?.state === state ? periods.pop() : undefined;
    periods.push({ state, first: open?.first ?? capture, last: capture, captures: (open?.captures ?? 0) + 1 });
  }
  return periods;
}

function stateOf(result: boolean | UnknownText): PhrasePeriod["state"] {
  if (typeof result === "boolean") return result ? "present" : "absent";
  return result === "pending" ? result : "unknown";
}
