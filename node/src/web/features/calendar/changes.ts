/** Measures how much the text changed with the captures that a calendar shows. */
import type { ChangeAmount, TextHistory, UnknownText } from "../../../archive/services/capture-text-service.ts";

export interface CaptureChange {
  /** Time of the capture that it is compared with. */
  readonly previous: string;
  readonly amount: ChangeAmount | UnknownText;
}

export interface CalendarChanges {
  /** By time. The first capture and redirects have none. */
  readonly byTime: ReadonlyMap<string, CaptureChange>;
  readonly isAdvancing: boolean;
}

/** The page is sent after this time, and then loads the remaining amounts. */
export const MEASURING_MS = 400;
/** More than two captures a day for a year. */
export const MEASURED = 1_000;

export async function changesDuring(history: TextHistory, period: string): Promise<CalendarChanges> {
  const byTime = new Map<string, CaptureChange>();
  for (const [at, { timestamp }] of history.captures.entries()) {
    const previous = history.captures[at - 1]?.timestamp;
    if (byTime.size >= MEASURED) break;
    if (previous !== undefined && timestamp.startsWith(period)) {
      byTime.set(timestamp, { previous, amount: await history.change(at) });
    }
  }
  return { byTime, isAdvancing: history.isAdvancing };
}
