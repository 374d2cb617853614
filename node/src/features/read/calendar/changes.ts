/** Measures how much the text changed with the captures that a calendar shows. */
import type {
  ChangeAmount,
  StatusChange,
  TextHistory,
  UnknownText,
} from "../../../archive/services/capture-text-service.ts";

export interface CaptureChange {
  /** Time of the capture that it is compared with. */
  readonly previous: string;
  readonly amount: ChangeAmount | UnknownText;
  readonly status: StatusChange | undefined;
}

export interface CalendarChanges {
  /** By time. The first capture has none, and a redirect has one only if it changes something. */
  readonly byTime: ReadonlyMap<string, CaptureChange>;
  readonly isPending: boolean;
  readonly isAdvancing: boolean;
}

/** Opens the history of the page, with this much time for reading texts. */
type OpenHistory = (budgetMs: number, signal: AbortSignal) => TextHistory;

const BUDGET_MS = {
  /** The page is sent after this time, and then loads the remaining amounts. */
  page: 30,
  /** Revisits without a listed original are never cached, so only the request itself can read them. */
  revisits: 400,
  background: 5_000,
} as const;
/** Pages that are measured in the background at a time. Others get their turn when their calendar is loaded again. */
const MAX_RUNNING = 2;
/** More than two captures a day for a year. */
export const MEASURED = 1_000;

export class ChangeMeter {
  readonly #running = new Set<string>();

  /** Returns what is cached or quickly read, and measures the rest for the next request. @param page - identifies it */
  async measure(page: string, open: OpenHistory, period: string, signal: AbortSignal): Promise<CalendarChanges> {
    const quick = await changesDuring(open(BUDGET_MS.page, signal), period);
    if (!quick.isPending) return quick;
    if (!quick.isAdvancing) return changesDuring(open(BUDGET_MS.revisits, signal), period);
    const key = `${period} ${page}`;
    if (this.#running.size < MAX_RUNNING && !this.#running.has(key)) {
      this.#running.add(key);
      // Its budget ends it, and what fails stays pending.
      const history = open(BUDGET_MS.background, new AbortController().signal);
      void changesDuring(history, period).finally(() => this.#running.delete(key));
    }
    return quick;
  }
}

async function changesDuring(history: TextHistory, period: string): Promise<CalendarChanges> {
  const byTime = new Map<string, CaptureChange>();
  for (const [at, { timestamp }] of history.captures.entries()) {
    const previous = history.captures[at - 1]?.timestamp;
    if (byTime.size >= MEASURED) break;
    if (previous !== undefined && timestamp.startsWith(period)) {
      byTime.set(timestamp, { previous, amount: await history.change(at), status: history.statusChange(at) });
    }
  }
  // Comparisons exist only for addresses that once had a page.
  if (history.captures.length > 0) addMoves(byTime, history, period);
  const isPending = [...byTime.values()].some(({ amount }) => amount === "pending");
  return { byTime, isPending, isAdvancing: history.isAdvancing };
}

function addMoves(byTime: Map<string, CaptureChange>, { moves }: TextHistory, period: string): void {
  for (const [timestamp, { previous, status }] of moves) {
    const amount = byTime.get(timestamp)?.amount ?? "no-text";
    // A page that is back with another text is compared with its last version.
    const isTextShown = amount === "pending" || (typeof amount === "object" && amount.share > 0);
    if (timestamp.startsWith(period) && !isTextShown) byTime.set(timestamp, { previous, amount, status });
  }
}
