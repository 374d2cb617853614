/** Reads the logs of one run into its ledger, each entry once. */

import { PROBLEM_KINDS } from "../../../collect/crawl/report/crawl-report.ts";
import type { LogEntry, SiteEntry } from "../../../protocol/campaign-reports.ts";
import { RunLedger } from "./run-ledger.ts";

export class RunReader {
  #ledger: RunLedger;
  /** By member. */
  readonly #read = new Map<string, { readonly log: readonly LogEntry[]; readonly length: number }>();

  constructor(run: number) {
    this.#ledger = new RunLedger(run);
  }

  /** Another object after a log was replaced. */
  get ledger(): RunLedger {
    return this.#ledger;
  }

  read(logs: ReadonlyMap<string, readonly LogEntry[]>): void {
    if ([...this.#read].some(([member, { log }]) => logs.get(member) !== log)) {
      this.#ledger = new RunLedger(this.#ledger.run);
      this.#read.clear();
    }
    for (const [member, log] of logs) {
      for (const entry of log.slice(this.#read.get(member)?.length)) this.#enter(member, entry);
      if (log.length > 0) this.#read.set(member, { log, length: log.length });
    }
  }

  #enter(crawler: string, entry: LogEntry): void {
    if (entry.kind === "site") {
      const { site, version, result, pages, bytes, failed, detail, files, ended: endedMs } = entry;
      const problems = knownProblems(entry.problems);
      this.#ledger.add({ site, crawler, version, result, pages, bytes, failed, problems, detail, files, endedMs });
    } else if (entry.kind === "rejected") {
      this.#ledger.reject(crawler, { site: entry.site, crawler: entry.crawler, endedMs: entry.ended });
    } else {
      for (const hash of entry.hashes) this.#ledger.hold(crawler, hash, entry.kind === "held");
    }
  }
}

/** Otherwise a member could add any number of kinds to the totals. */
function knownProblems(problems: SiteEntry["problems"]): SiteEntry["problems"] {
  const known = Object.entries(problems).filter(
    ([kind]) => PROBLEM_KINDS.has(kind) || ["incomplete", "cut-short"].includes(kind),
  );
  return known.length === Object.keys(problems).length ? problems : Object.fromEntries(known);
}
