/** What is remembered of a run after the next one has begun. */
import Type, { type Static } from "typebox";
import { type CrawlProgress, type CrawlState, hasEnded } from "../run/crawl-calls.ts";

export const RunSummarySchema = Type.Object({
  /** Counts the runs of the crawl. */
  round: Type.Integer(),
  state: Type.Unsafe<CrawlState>(Type.String()),
  /** Epoch milliseconds. */
  begunMs: Type.Number(),
  endedMs: Type.Optional(Type.Number()),
  pages: Type.Number(),
  bytes: Type.Number(),
  failed: Type.Number(),
  /** Those of `failed` that a new try cannot mend. */
  permanent: Type.Optional(Type.Number()),
  excluded: Type.Number(),
  /** URLs that yielded no page, by kind of problem. */
  problems: Type.Record(Type.String(), Type.Number()),
  /** URLs of which something was left out. */
  incomplete: Type.Optional(Type.Number()),
});
export type RunSummary = Static<typeof RunSummarySchema>;

/** A run that is replaced before its end counts as stopped. */
export function runSummaryOf(round: number, progress: CrawlProgress): RunSummary {
  const { state, begunMs, endedMs, pages, bytes, failed, excluded, report } = progress;
  return {
    round,
    state: hasEnded(state) || state === "elsewhere" ? state : "stopped",
    begunMs,
    ...(endedMs === undefined ? {} : { endedMs }),
    pages,
    bytes,
    failed,
    ...(report.resourceErrors && { permanent: report.resourceErrors.permanent }),
    excluded,
    problems: Object.fromEntries(report.problems.map(({ kind, count }) => [kind, count])),
    ...(report.incomplete === undefined ? {} : { incomplete: report.incomplete }),
  };
}
