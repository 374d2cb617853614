/** The results of a crawl for each seed, and its earlier runs. Pure. */
import type { CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import type { SeedResult } from "../../../collect/crawl/frontier/seed-results.ts";
import type { RunSummary } from "../../../collect/crawl/lifecycle/run-summary.ts";
import { KEPT_RUNS } from "../../../model/crawls/crawl-requests.ts";
import { stateMark } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { stackedTable } from "../../federate/copies/map-items.ts";
import { CRAWL_TEXTS, crawlPath, crawlTitle, dotted, resultsPath, runStateText } from "./pages.ts";
import { runLevel } from "./state-items.ts";

export interface SeedsPage {
  readonly crawl: CrawlStatus;
  /** Start of the run, epoch milliseconds; `undefined` if none has begun. */
  readonly begunMs: number | undefined;
  /** That run has not ended. */
  readonly isOpen: boolean;
  readonly onlyProblems: boolean;
  /** `undefined` when the volume does not have them. */
  readonly seeds: readonly SeedResult[] | undefined;
  readonly hasMore: boolean;
}

const timeOf = (ms: number, language: Language): Html => FORMATS[language].dateTime(new Date(ms).toISOString());

export function problemsOf(problems: Readonly<Partial<Record<string, number>>>, language: Language): readonly string[] {
  const t = CRAWL_TEXTS[language];
  const names: Readonly<Record<string, string>> = {
    ...t.problems,
    incomplete: t.crawl.lists.incomplete,
    "host-limit": t.results.beyondHostLimit,
    "resource-error": t.results.resourceError,
    "other-host": t.results.otherHost,
    "cut-short": t.results.cutShort,
    "queue-full": t.omissions["queue-full"],
  };
  return Object.entries(problems).map(
    ([kind, count = 0]) => `${Object.hasOwn(names, kind) ? names[kind] : kind}: ${FORMATS[language].number(count)}`,
  );
}

function problemsCell(
  { problems, incomplete }: Pick<SeedResult, "problems" | "incomplete">,
  detail: string | undefined,
  language: Language,
): Html | string {
  const t = CRAWL_TEXTS[language];
  const named = [...problemsOf(problems, language), ...(incomplete === undefined ? [] : [t.incomplete(incomplete)])];
  return named.length === 0 ? t.none : dotted([...named, ...(detail === undefined ? [] : [inEnglish(detail)])]);
}

function frame(crawl: CrawlStatus, heading: string, links: Html, content: Html, language: Language): string {
  const t = CRAWL_TEXTS[language];
  const title = crawlTitle(crawl, language);
  const main = html`<h1>${heading} <span class="url">${title}</span></h1>
<p class="crawl-actions">${links}<a href="${crawlPath(crawl.id)}">${t.crawl.overview}</a></p>${content}`;
  return pageOf({ language, title: `${heading} ${title}`, main, query: "" });
}

export function seedsPage(page: SeedsPage, language: Language): string {
  const { results: t, crawl: texts } = CRAWL_TEXTS[language];
  const { crawl, begunMs, onlyProblems, seeds, hasMore } = page;
  const runs = html`<a href="${resultsPath("runs", crawl.id)}">${t.runs}</a>`;
  if (seeds === undefined || begunMs === undefined) {
    return frame(crawl, t.seeds, runs, html`<p class="empty">${t.noSeeds}</p>`, language);
  }
  const ofRun = { run: String(begunMs) };
  const filtered = { ...ofRun, problems: "on" };
  const shown = onlyProblems ? filtered : ofRun;
  const links = html`<a href="${resultsPath("seeds", crawl.id, onlyProblems ? ofRun : filtered)}">${onlyProblems ? t.allSeeds : t.onlyProblems}</a><a href="${resultsPath("seeds.csv", crawl.id, shown)}">${t.csv}</a>${runs}`;
  const next = resultsPath("seeds", crawl.id, { ...shown, after: String(seeds.at(-1)?.id) });
  const content = html`<p>${texts.begun(timeOf(begunMs, language))}</p>${seedsTable(page, language)}
${hasMore ? html`<p><a href="${next}">${texts.nextPage}</a></p>` : undefined}`;
  return frame(crawl, t.seeds, links, content, language);
}

function seedsTable({ seeds = [], isOpen }: SeedsPage, language: Language): Html {
  const { results: t, none, form } = CRAWL_TEXTS[language];
  const { number, size } = FORMATS[language];
  if (seeds.length === 0) return html`<p class="empty">${none}</p>`;
  const unfinished = (bytes: number) => (isOpen ? t.open : bytes === 0 ? t.noTurn : t.kinds.interrupted);
  const rows = seeds.map(({ url, result, pages, bytes, detail, ...seed }) => [
    html`<span class="crawl-seed">${url}</span>`,
    result === "interrupted" ? unfinished(bytes) : t.kinds[result],
    number(pages),
    size(bytes),
    problemsCell(seed, detail, language),
  ]);
  return stackedTable(t.seeds, [form.url, t.result, t.pages, t.size, t.problems], rows);
}

export function runsPage(crawl: CrawlStatus, runs: readonly RunSummary[], language: Language): string {
  const { results: t } = CRAWL_TEXTS[language];
  const { number, size } = FORMATS[language];
  const rows = runs.map(({ begunMs, endedMs, state, pages, bytes, ...run }) => [
    html`<a href="${resultsPath("seeds", crawl.id, { run: String(begunMs) })}">${timeOf(begunMs, language)}</a>`,
    endedMs === undefined ? t.replaced : timeOf(endedMs, language),
    stateMark(
      runLevel(
        { state, pages },
        run.failed + (run.incomplete ?? 0) > (run.permanent ?? 0) || "host-limit" in run.problems,
      ),
      runStateText({ state, pages }, run.problems["host-limit"] ?? 0, language),
    ),
    number(pages),
    size(bytes),
    problemsCell(run, undefined, language),
  ]);
  const table = stackedTable(t.runs, [t.begun, t.ended, t.result, t.pages, t.size, t.problems], rows);
  const content =
    runs.length === 0 ? html`<p class="empty">${t.noRuns}</p>` : html`<p>${t.kept(KEPT_RUNS)}</p>${table}`;
  return frame(crawl, t.runs, html`<a href="${resultsPath("runs.csv", crawl.id)}">${t.csv}</a>`, content, language);
}
