/** Stores the records of crawls in the journal, so that replicas, backups and a rebuild have them. */
import Type from "typebox";
import Value from "typebox/value";
import type { EditService, NewEdit } from "../../../archive/edits/edits.ts";
import type { Settings } from "../../../archive/settings/settings.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import { KEPT_RUNS } from "../../../model/crawls/crawl-requests.ts";
import type { CrawlSettings } from "../crawl-service.ts";
import { CrawlReportSchema } from "../report/crawl-report.ts";
import type { CrawlProgress } from "../run/crawl-calls.ts";
import { runKeyOf } from "../run/run-definition.ts";
import type { CrawlRecord } from "./crawl-record.ts";
import { type RunSummary, RunSummarySchema } from "./run-summary.ts";

const KIND = "crawl";
/** Keys are `NAME/SLOT`. A run replaces the one that had its slot. */
const RUN_KIND = "crawl-run";
const PER_PAGE = 1_000;
/** Journal lines are limited in size, so they get a summary of the report. The database of the crawl has every URL. */
const SUMMARY = { examples: 1, traps: 10, chars: 500 } as const;

const Stored = Type.Object({
  createdMs: Type.Number(),
  round: Type.Integer(),
  isOver: Type.Boolean(),
  isPaused: Type.Boolean(),
  isStopped: Type.Boolean(),
  nextMs: Type.Optional(Type.Number()),
  progress: Type.Optional(Type.Object({ state: Type.String(), report: CrawlReportSchema })),
});

/** Released versions stored the definition of a user's crawl in its record. */
type StoredRecord = CrawlRecord & { readonly settings?: CrawlSettings };

export class CrawlStore {
  readonly #edits: Pick<EditService, "write" | "list">;
  readonly #settings: Pick<Settings, "save">;

  constructor(edits: Pick<EditService, "write" | "list">, settings: Pick<Settings, "save">) {
    this.#edits = edits;
    this.#settings = settings;
  }

  /** By crawl name, the oldest first. Values that this version cannot read are skipped. */
  async load(): Promise<Map<string, CrawlRecord>> {
    const records: (readonly [string, CrawlRecord])[] = [];
    for (let after: string | undefined; ;) {
      const page = await this.#edits.list({ kind: KIND, after, limit: PER_PAGE });
      const readable = page.filter(({ value }) => Value.Check(Stored, value));
      const migrated = readable.map(({ key, value }) => this.#migrated(key, value as StoredRecord));
      records.push(...(await Promise.all(migrated)).flat());
      if (page.length < PER_PAGE) return new Map(records.sort(([, a], [, b]) => a.createdMs - b.createdMs));
      after = page.at(-1)?.key;
    }
  }

  /**
   * Durable when it resolves.
   *
   * @param author - empty for changes that the node makes
   * @param ended - a run to add to the history
   */
  save(name: string, record: CrawlRecord, author: string, ended?: RunSummary): Promise<void> {
    const runs = (ended === undefined ? [] : [ended]).map((run) => ({
      kind: RUN_KIND,
      key: `${name}/${run.round % KEPT_RUNS}`,
      value: run,
      collection: "",
      author: "",
    }));
    return this.#edits.write(recordEdit(name, record, author), ...runs);
  }

  /** The newest first. */
  async runs(name: string): Promise<readonly RunSummary[]> {
    const runs = (await this.#runEdits(name)).flatMap(({ value }) =>
      Value.Check(RunSummarySchema, value) ? value : [],
    );
    return runs.sort((a, b) => b.round - a.round);
  }

  async remove(name: string): Promise<void> {
    const runs = await this.#runEdits(name);
    await this.#edits.write(removal(KIND, name), ...runs.map(({ key }) => removal(RUN_KIND, key)));
  }

  /** Stores a record under another name, with its history, in one step. */
  async rename(from: string, to: string, record: CrawlRecord): Promise<void> {
    const runs = (await this.#runEdits(from)).flatMap((run) => [
      removal(RUN_KIND, run.key),
      { ...run, key: `${to}${run.key.slice(from.length)}` },
    ]);
    await this.#edits.write(removal(KIND, from), recordEdit(to, record, ""), ...runs);
  }

  #runEdits(name: string): ReturnType<EditService["list"]> {
    return this.#edits.list({ kind: RUN_KIND, prefix: `${name}/`, limit: KEPT_RUNS });
  }

  /** Moves the definition into the settings model first, so that an interrupted migration is repeated. */
  async #migrated(name: string, { settings, ...stored }: StoredRecord): Promise<(readonly [string, CrawlRecord])[]> {
    if (settings === undefined) return [[name, stored]];
    if (entryProblem("crawls", settings) !== undefined) return [];
    const record = { ...stored, schedule: settings.schedule, runKey: runKeyOf(settings) };
    await this.#settings.save("crawls", settings, "");
    await this.save(name, record, "");
    return [[name, record]];
  }
}

const removal = (kind: string, key: string): NewEdit => ({ kind, key, value: null, collection: "", author: "" });

function recordEdit(name: string, record: CrawlRecord, author: string): NewEdit {
  const value = { ...record, progress: record.progress && summaryOf(record.progress) };
  return { kind: KIND, key: name, value, collection: "", author };
}

function summaryOf({ report, trouble, sites: _sites, ...progress }: CrawlProgress): CrawlProgress {
  const short = (text: string) => text.slice(0, SUMMARY.chars);
  const problems = report.problems.map((problem) => ({
    ...problem,
    examples: problem.examples.slice(0, SUMMARY.examples).map((example) => ({ ...example, url: short(example.url) })),
  }));
  const traps = report.traps
    .slice(0, SUMMARY.traps)
    .map((trap) => ({ ...trap, place: short(trap.place), example: short(trap.example) }));
  const omissions = report.omissions?.map((omission) => ({ ...omission, example: short(omission.example) }));
  const seedsWithoutPage = report.seedsWithoutPage && {
    ...report.seedsWithoutPage,
    examples: report.seedsWithoutPage.examples.map((seed) => ({ ...seed, url: short(seed.url) })),
  };
  const resourceErrors = report.resourceErrors && {
    ...report.resourceErrors,
    example: short(report.resourceErrors.example),
  };
  return {
    ...progress,
    report: {
      ...report,
      problems,
      traps,
      ...(omissions === undefined ? {} : { omissions }),
      ...(resourceErrors && { resourceErrors }),
      ...(seedsWithoutPage && { seedsWithoutPage }),
    },
    ...(trouble === undefined ? {} : { trouble: short(trouble) }),
  };
}
