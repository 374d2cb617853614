/** The results of a crawl's seeds and of its runs as CSV. */
import type { SeedResult } from "../../../collect/crawl/frontier/seed-results.ts";
import type { RunSummary } from "../../../collect/crawl/lifecycle/run-summary.ts";
import { csvLine } from "../../../web/responses/csv.ts";

const BATCH_SIZE = 2_000;

const problemsCell = ({ problems, incomplete }: Pick<SeedResult, "problems" | "incomplete">): string =>
  Object.entries({ ...problems, ...(incomplete !== undefined && { incomplete }) })
    .map(([kind, count]) => `${kind}: ${count}`)
    .join("; ");

const timeCell = (ms: number | undefined): string => (ms === undefined ? "" : new Date(ms).toISOString());

/** @param isOpen - the run has not ended */
export async function* seedsCsv(
  list: (page: { after: number | undefined; limit: number }) => Promise<readonly SeedResult[] | undefined>,
  isOpen: boolean,
  start: string,
): AsyncGenerator<string, void> {
  yield start + csvLine(["seed", "result", "pages", "urls", "bytes", "problems", "detail"]);
  const lineOf = ({ url, result, pages, urls, bytes, detail = "", ...seed }: SeedResult) => {
    const shown = isOpen && result === "interrupted" ? "open" : result;
    return csvLine([url, shown, ...[pages, urls, bytes].map(String), problemsCell(seed), detail]);
  };
  let seeds: readonly SeedResult[] = [];
  do {
    seeds = (await list({ after: seeds.at(-1)?.id, limit: BATCH_SIZE })) ?? [];
    yield seeds.map(lineOf).join("");
  } while (seeds.length === BATCH_SIZE);
}

export function runsCsv(runs: readonly RunSummary[], start: string): string {
  const lines = runs.map(({ round, begunMs, endedMs, state, pages, bytes, failed, excluded, ...run }) => [
    String(round),
    timeCell(begunMs),
    timeCell(endedMs),
    state,
    ...[pages, bytes, failed, excluded].map(String),
    problemsCell(run),
  ]);
  const header = ["run", "begun", "ended", "result", "pages", "bytes", "failed", "excluded", "problems"];
  return start + [header, ...lines].map((cells) => csvLine(cells)).join("");
}
