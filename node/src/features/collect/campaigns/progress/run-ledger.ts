/**
 * The outcomes and files that members have reported of one run, indexed by site and by file. Of an outcome it keeps only
 * the id, which says where it is in the logs.
 */
import { PROBLEM_KINDS } from "../../../../collect/crawl/report/crawl-report.ts";
import type { LogEntry, SiteEntry } from "../../../../protocol/campaign-reports.ts";
import type { SiteIndex } from "../definitions/site-index.ts";
import type { EntryList } from "../reports/batch-log.ts";
import { NumberList } from "../reports/number-list.ts";
import { SiteNumbers } from "../reports/site-numbers.ts";
import type { SiteOutcome } from "./facts.ts";
import { Pace } from "./pace.ts";
import { type ReportedFile, RunFiles } from "./run-files.ts";

type OutcomeName = Pick<SiteOutcome, "site" | "crawler" | "endedMs">;

/** Consecutive entries of one log, which have consecutive ids. */
interface Block {
  readonly member: string;
  readonly log: EntryList;
  readonly firstIndex: number;
}

interface ReadLog {
  readonly log: EntryList;
  length: number;
  /** Of its last block. */
  firstId: number;
}

const BLOCK_ENTRIES = 256;
/** After more changes than this, reading all sites costs little more, and takes no memory. */
const LISTED_CHANGES = { least: 1_000, shareOfSites: 1 / 16 };

const rejectionKey = (member: string, { site, crawler, endedMs }: OutcomeName): string =>
  `${member} ${site} ${crawler} ${endedMs}`;

export class RunLedger {
  readonly run: number;
  readonly pace = new Pace();
  /** By member. */
  readonly #logs = new Map<string, ReadLog>();
  readonly #blocks: Block[] = [];
  readonly #sites: SiteNumbers;
  /** By the number of the site: the id of its last outcome, plus 1. */
  readonly #last = new NumberList();
  /** By the number of the site: the ids of the last outcomes of its other crawlers. */
  readonly #earlier = new Map<number, readonly number[]>();
  readonly #files = new RunFiles();
  readonly #rejections = new Set<string>();
  /** `undefined`: any site may have changed. */
  #changed: Set<string> | undefined;
  #siteCount = 0;
  #revision = 0;

  constructor(run: number, sites: () => SiteIndex) {
    this.run = run;
    this.#sites = new SiteNumbers(sites);
  }

  /** Increases with every change. */
  get revision(): number {
    return this.#revision;
  }

  /** Whether the logs that it has read have only grown. */
  canRead(logs: ReadonlyMap<string, EntryList>): boolean {
    return [...this.#logs].every(([member, { log }]) => logs.get(member) === log);
  }

  /** Reads each entry once. @param logs - by member */
  read(logs: ReadonlyMap<string, EntryList>): void {
    for (const [member, log] of logs) {
      if (log.length === 0) continue;
      const read = this.#logs.get(member) ?? { log, length: 0, firstId: 0 };
      this.#logs.set(member, read);
      for (; read.length < log.length; read.length += 1) {
        const offset = read.length % BLOCK_ENTRIES;
        if (offset === 0)
          read.firstId = (this.#blocks.push({ member, log, firstIndex: read.length }) - 1) * BLOCK_ENTRIES;
        this.#enter(member, log.at(read.length) as LogEntry, read.firstId + offset);
      }
    }
  }

  isRejectedBy(member: string, outcome: OutcomeName): boolean {
    return this.#rejections.size > 0 && this.#rejections.has(rejectionKey(member, outcome));
  }

  get siteCount(): number {
    return this.#siteCount;
  }

  *sites(): Iterable<string> {
    for (let number = 0; number < this.#last.length; number += 1)
      if (this.#last.get(number) > 0) yield this.#sites.nameAt(number);
  }

  /** Of the outcomes of all sites. */
  *outcomeIds(isWanted: (id: number) => boolean): Iterable<number> {
    for (let number = 0; number < this.#last.length; number += 1) {
      for (const id of this.#idsAt(number)) if (isWanted(id)) yield id;
    }
  }

  /** The last one of each crawler. */
  outcomesOf(site: string): readonly SiteOutcome[] {
    const number = this.#sites.find(site);
    return number === undefined ? [] : this.#idsAt(number).map((id) => this.outcomeAt(id));
  }

  /** Also one that a later one has replaced. */
  outcomeAt(id: number): SiteOutcome {
    const { member: crawler, log, firstIndex } = this.#blockOf(id);
    const entry = log.at(firstIndex + (id % BLOCK_ENTRIES)) as SiteEntry;
    const { site, version, result, pages, bytes, failed, detail, files, ended: endedMs } = entry;
    const problems = knownProblems(entry.problems);
    return { id, site, crawler, version, result, pages, bytes, failed, problems, detail, files, endedMs };
  }

  crawlerAt(id: number): string {
    return this.#blockOf(id).member;
  }

  holdersOf(hash: string): ReadonlySet<string> {
    return this.#files.holdersOf(hash);
  }

  /** Those of one crawler are in the order of its reports. */
  files(): readonly ReportedFile[] {
    return this.#files.reported;
  }

  /** The sites whose outcomes or holders have changed since the last call; `undefined` if they are too many to list. */
  takeChanged(): ReadonlySet<string> | undefined {
    const changed = this.#changed;
    this.#changed = new Set();
    const ids = this.#files.takeChanged(changed === undefined ? 0 : this.#mostChanges);
    if (changed === undefined || ids === undefined) return undefined;
    for (const id of ids) changed.add(this.outcomeAt(id).site);
    return changed;
  }

  get #mostChanges(): number {
    return LISTED_CHANGES.least + this.#siteCount * LISTED_CHANGES.shareOfSites;
  }

  /** A copy or a rejection may be reported before the outcome arrives. */
  #enter(member: string, entry: LogEntry, id: number): void {
    if (entry.kind === "site") this.#add(member, entry, id);
    else if (entry.kind === "rejected") {
      this.#rejections.add(rejectionKey(member, { ...entry, endedMs: entry.ended }));
      this.#change(entry.site);
    } else {
      for (const hash of entry.hashes) if (this.#files.hold(member, hash, entry.kind === "held")) this.#revision += 1;
    }
  }

  #add(crawler: string, { site, files, ended }: SiteEntry, id: number): void {
    const number = this.#sites.add(site);
    const before = this.#idsAt(number);
    const others = before.filter((one) => this.crawlerAt(one) !== crawler);
    if (before.length === 0) this.#siteCount += 1;
    if (others.length > 0) this.#earlier.set(number, others);
    this.#last.set(number, id + 1);
    for (const file of files) this.#files.add(crawler, file, id);
    this.pace.add(ended);
    this.#change(site);
  }

  #change(site: string): void {
    if (this.#changed !== undefined && this.#changed.add(site).size > this.#mostChanges) this.#changed = undefined;
    this.#revision += 1;
  }

  #idsAt(number: number): readonly number[] {
    const last = this.#last.get(number);
    return last === 0 ? [] : (this.#earlier.get(number)?.concat(last - 1) ?? [last - 1]);
  }

  #blockOf(id: number): Block {
    return this.#blocks[Math.floor(id / BLOCK_ENTRIES)] as Block;
  }
}

const isKnownProblem = (kind: string): boolean =>
  PROBLEM_KINDS.has(kind) || kind === "incomplete" || kind === "cut-short" || kind === "queue-full";

/** Otherwise a member could add any number of kinds to the totals. */
function knownProblems(problems: SiteEntry["problems"]): SiteEntry["problems"] {
  if (Object.keys(problems).every(isKnownProblem)) return problems;
  return Object.fromEntries(Object.entries(problems).filter(([kind]) => isKnownProblem(kind)));
}
