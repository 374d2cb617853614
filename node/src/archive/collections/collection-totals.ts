/** How much each collection holds. Counting the lost files looks up each of them, so the result is cached for up to a minute. */
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { CatalogTotals } from "../catalog/calls.ts";

export interface CollectionTotals {
  readonly files: number;
  /** How many of the files are missing or damaged. */
  readonly lostFiles: number;
  readonly captures: number;
  readonly bytes: number;
  /** Years of the oldest and the newest capture; absent when none has a date. */
  readonly from: string | undefined;
  readonly to: string | undefined;
}

export type CountedTotals = CatalogTotals & Pick<CollectionTotals, "lostFiles">;

export interface TotalsService {
  /** By the name of the collection; those without a file are missing. Up to a minute old. */
  totals(): Promise<ReadonlyMap<string, CollectionTotals>>;
}

const KEPT_MS = 60_000;
/** Small archives show new files almost at once, and the reads of any archive take about 1 % of the time. */
const KEPT_PER_READ_MS = 100;
/** A read is also slow if it starts a thread or the machine is busy, which must not keep the totals of a small archive. */
const [SMALL_MS, KEPT_PER_FILE_MS] = [50, 1];
const READ_MS = 20_000;

export function createTotals(
  read: (signal: AbortSignal) => Promise<readonly CountedTotals[]>,
  monotonicMs: () => number,
): TotalsService {
  let kept: { readonly answer: ReturnType<TotalsService["totals"]>; untilMs: number } | undefined;
  const readAll = async () =>
    new Map((await read(AbortSignal.timeout(READ_MS))).map((each) => [each.collection, totalsOf(each)]));
  return {
    totals: async () => {
      if (kept !== undefined && monotonicMs() < kept.untilMs) return kept.answer;
      const answer = readAll();
      const startMs = monotonicMs();
      const fresh = { answer, untilMs: startMs + KEPT_MS };
      kept = fresh;
      answer.then(
        (totals) => {
          const files = [...totals.values()].reduce((sum, one) => sum + one.files, 0);
          const bySize = SMALL_MS + files * KEPT_PER_FILE_MS;
          fresh.untilMs = startMs + Math.min(KEPT_MS, bySize, KEPT_PER_READ_MS * (monotonicMs() - startMs));
        },
        // The next request reads again.
        () => {
          if (kept === fresh) kept = undefined;
        },
      );
      return answer;
    },
  };
}

const POLL_WAIT_MS = 1_000;

/**
 * For pollers. It reads nothing while no file changes, and returns the previous totals if a read is slow or fails.
 *
 * @returns a function that never rejects. It returns `undefined` until the first read has ended.
 */
export function polledTotals(
  service: TotalsService,
  nextChange: () => Promise<unknown>,
  monotonicMs: () => number,
): () => Promise<ReadonlyMap<string, CollectionTotals> | undefined> {
  let known: ReadonlyMap<string, CollectionTotals> | undefined;
  let hasChanged = true;
  /** Until then, the service may return totals from before the last change. */
  let staleUntilMs = 0;
  let askedMs = Number.NEGATIVE_INFINITY;
  return async () => {
    const nowMs = monotonicMs();
    if (hasChanged) {
      hasChanged = false;
      staleUntilMs = nowMs + KEPT_MS;
      void nextChange().then(() => {
        hasChanged = true;
      });
    }
    if (askedMs >= staleUntilMs) return known;
    const reading = service.totals().then((totals) => {
      [known, askedMs] = [totals, nowMs];
    });
    await untilAborted(
      reading.catch(() => undefined),
      AbortSignal.timeout(POLL_WAIT_MS),
    );
    return known;
  };
}

function totalsOf({ files, lostFiles, captures, bytes, firstTime, lastTime }: CountedTotals): CollectionTotals {
  return { files, lostFiles, captures, bytes, from: firstTime?.slice(0, 4), to: lastTime?.slice(0, 4) };
}
