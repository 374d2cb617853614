/** Records the result of each URL in the database of a crawl, and takes it back. The caller provides the transaction. */
import type { DatabaseSync } from "node:sqlite";
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { prepared } from "../../../archive/storage/database.ts";
import { BROWSER_PROBLEMS, FAILURES } from "../../../model/crawls/crawl-requests.ts";
import type { ProblemKind } from "../report/crawl-report.ts";
import { isSuspect } from "../report/page-fingerprint.ts";
import type { OpenFile } from "../warc/warc-writer.ts";
import type { Findings } from "./findings.ts";
import { LearntSessions } from "./learnt-sessions.ts";
import { NestedCopies } from "./nested-copies.ts";
import { IS_URL_CUT_SHORT } from "./page-omissions.ts";
import type { Problem } from "./problem-facts.ts";
import { cookiesDigest, type QueuedLinks } from "./queued-links.ts";
import type { KnownPayload, Loaded, Original, QueuedTarget, Settled, Target } from "./targets.ts";
import { IS_PAGE } from "./url-totals.ts";

export const MAX_DETAIL_CHARS = 300;
const LOOP: Problem = { kind: "redirect-loop" };

const isOneOf = (kinds: readonly ProblemKind[]): string => `problem IN ('${kinds.join("', '")}')`;
const FAILED = `${isOneOf(FAILURES)} OR (problem IS NULL AND (state = 'failed' OR status >= 400))`;
/** SQL conditions. A site is ordered again after a person has acted, perhaps by changing the settings. */
const RETRIED = {
  failures: `(${FAILED})`,
  browser: `level = 0 AND ${isOneOf(BROWSER_PROBLEMS)}`,
  "cut-short": `(${IS_URL_CUT_SHORT} OR ${isOneOf(["host-limit"])})`,
  plain: `${IS_PAGE} AND browser IS NULL AND (state = 'fetched' OR ${isOneOf(BROWSER_PROBLEMS)})`,
  site: `(${FAILED} OR ${isOneOf(["login", "robots", "host-limit"])})`,
};

/** The values with which a problem is stored in `urls`. */
export function problemColumns({
  kind,
  detail,
  facts = {},
}: Problem): Record<"kind" | "detail" | "facts", string | null> {
  if (detail === undefined) return { kind, detail: null, facts: null };
  return { kind, detail: detail.slice(0, MAX_DETAIL_CHARS), facts: JSON.stringify(facts) };
}

export class FetchResults {
  readonly #database: DatabaseSync;
  readonly #findings: Findings;
  readonly #links: QueuedLinks;
  readonly #copies: NestedCopies;
  readonly #sessions: LearntSessions;

  constructor(database: DatabaseSync, findings: Findings, links: QueuedLinks) {
    this.#database = database;
    this.#findings = findings;
    this.#links = links;
    this.#copies = new NestedCopies(database, findings);
    this.#sessions = new LearntSessions(database, findings);
  }

  /** What happens to a URL if the results so far show that it belongs to a trap. A skipped one is reported. */
  sortOut(target: QueuedTarget): "skipped" | "postponed" | undefined {
    if (target.isListed === true) return undefined;
    const isEndless = target.level === 0 && this.#findings.isEndless(target.url, target.chain);
    if (isEndless || this.#copies.isNeedless(target) || this.#sessions.isNeedless(target)) return "skipped";
    return this.#findings.groups.sortOut(target);
  }

  settle(result: Settled): void {
    // A linked page leads into no trap, and is no duplicate if it is fetched again within the scope.
    const settled =
      result.target.origin === "linked" ? { ...result, fingerprint: undefined, identity: undefined } : result;
    const { target } = settled;
    this.#recordResponse(settled);
    const isRepeated = this.#isRepeated(settled);
    this.#count(settled, isRepeated && isSuspect(target.url));
    this.#remember(settled);
    this.#sessions.record(settled);
    const isLoop = this.#copies.record(settled, (isCopy) => {
      const hinted = this.#findings.groups.record(settled, isCopy);
      this.#links.addLinks(hinted, isRepeated ? target.chain + 1 : 0);
      return hinted.redirect !== undefined && this.#links.follow(target, hinted.redirect) === "loop";
    });
    const problem = isLoop ? LOOP : settled.problem;
    if (problem !== undefined) this.recordProblem(target.id, problem);
  }

  takeBack(row: Readonly<Record<string, unknown>>, isRetried: boolean): void {
    const { level, origin, sent, problem } = row;
    const id = Number(row["id"]);
    const pages = level === 0 && origin !== "sitemap" && sent === null ? 1 : 0;
    prepared(
      this.#database,
      "UPDATE run SET pages = max(0, pages - :captured), visited = max(0, visited - :pages)",
    ).run({
      pages,
      captured: problem === null ? pages : 0,
    });
    prepared(this.#database, "UPDATE hosts SET pages = pages - :pages WHERE host = :host").run({
      pages,
      host: String(row["host"]),
    });
    prepared(this.#database, "DELETE FROM entries WHERE key = ?").run(String(row["key"]));
    if (problem !== null) this.#findings.countProblems(problem as Problem["kind"], -1);
    prepared(
      this.#database,
      `UPDATE urls SET state = :state, attempts = attempts + 1, file = NULL, problem = NULL, detail = NULL, status = NULL,
       bytes = NULL, date = NULL WHERE id = :id`,
    ).run({ id, state: isRetried ? "waiting" : "failed" });
    if (!isRetried) this.recordProblem(id, { kind: "not-stored" });
  }

  /**
   * Returns URLs to the queue, with all their attempts. `plain`: the pages that were fetched without a browser.
   * Those that were cut short get a larger budget. No group of junk skips a page whose result is taken back.
   */
  retry(which: keyof typeof RETRIED, site?: string): void {
    if (which === "cut-short") this.#findings.omissions.raiseBudgets(site);
    if (which === "cut-short" && site === undefined) this.#findings.groups.release();
    const where = `${site === undefined ? "" : "site = ? AND "}${RETRIED[which]}`;
    const values = site === undefined ? [] : [site];
    const groups = `SELECT host, problem, count(*) AS urls, total(${IS_PAGE} AND status IS NOT NULL) AS pages
                    FROM urls WHERE ${where} GROUP BY host, problem`;
    const uncount = prepared(this.#database, "UPDATE hosts SET pages = max(0, pages - :pages) WHERE host = :host");
    for (const { host, problem, urls, pages } of prepared(this.#database, groups).all(...values)) {
      if (problem !== null) this.#findings.countProblems(problem as Problem["kind"], -Number(urls));
      else prepared(this.#database, "UPDATE run SET pages = max(0, pages - ?)").run(Number(pages));
      uncount.run({ host: String(host), pages: Number(pages) });
    }
    prepared(
      this.#database,
      `UPDATE urls SET state = 'waiting', attempts = 0, repeats = 0, sent = NULL, file = NULL, problem = NULL,
       listed = iif(level = 0 AND origin IS NULL AND status IS NOT NULL, 1, listed),
       detail = NULL, status = NULL, bytes = NULL, date = NULL${which === "browser" ? ", browser = 1" : ""} WHERE ${where}`,
    ).run(...values);
  }

  recordProblem(id: number, problem: Problem): void {
    prepared(this.#database, "UPDATE urls SET problem = :kind, detail = :detail, facts = :facts WHERE id = :id").run({
      ...problemColumns(problem),
      id,
    });
    this.#findings.countProblems(problem.kind, 1);
  }

  #recordResponse({ target, result, redirect, status, bytes, payload, recordedIn }: Settled): void {
    prepared(
      this.#database,
      "UPDATE urls SET state = :result, sent = :sent, status = :status, bytes = :bytes, date = :date, file = :file WHERE id = :id",
    ).run({
      id: target.id,
      file: recordedIn ?? null,
      result,
      sent: redirect === undefined ? null : cookiesDigest(redirect.sentCookies),
      status: status ?? null,
      bytes: status === undefined ? null : bytes,
      date: payload?.date ?? null,
    });
  }

  #remember({ target, result, seeds = [], payload, loaded, repeatingLink, file, originals = [] }: Settled): void {
    for (const seed of seeds) {
      const add = "INSERT OR IGNORE INTO seeds (url, site) VALUES (:seed, :site)";
      prepared(this.#database, add).run({ seed, site: target.site ?? null });
    }
    if (payload !== undefined) this.#keepPayload(target.url, payload);
    for (const original of originals) this.#keepOriginal(original);
    for (const one of loaded) {
      this.#keepPayload(one.url, one.payload);
      if (one.isComplete) this.#recordFetched(one, target, file);
    }
    if (target.origin === "entry" && result === "fetched") {
      prepared(this.#database, "INSERT OR IGNORE INTO entries VALUES (?)").run(withoutSession(target.url));
    }
    if (repeatingLink !== undefined) {
      this.#findings.recordTrap("repeating-path", new URL(repeatingLink).host, repeatingLink, 1);
    }
  }

  #recordFetched({ url, status, payload }: Loaded, page: Target, file: OpenFile | undefined): void {
    const { depth, level, site, seed } = page;
    prepared(
      this.#database,
      `INSERT INTO urls (key, host, depth, level, state, status, date, file, site, seed)
       VALUES (:key, :host, :depth, :level, 'fetched', :status, :date, :file, :site, :seed)
       ON CONFLICT DO UPDATE SET state = 'fetched', status = excluded.status, date = excluded.date, file = excluded.file
       WHERE state = 'waiting' AND level > 0`,
    ).run({
      key: withoutSession(url),
      host: new URL(url).host,
      depth,
      level: level + 1,
      status: status ?? null,
      date: payload.date,
      file: file?.name ?? null,
      site: site ?? null,
      seed: seed ?? null,
    });
  }

  #isRepeated({ target, fingerprint }: Settled): boolean {
    return fingerprint !== undefined && this.#findings.isRepeated(target.url, fingerprint, target.chain);
  }

  /** @param isDuplicate - it does not count towards the limit */
  #count({ target, result, redirect, problem, bytes, file }: Settled, isDuplicate: boolean): void {
    // A page that the browser could not render was still fetched.
    const isFetched = result === "fetched" || problem?.kind === "not-shown";
    const isPage = target.level === 0 && target.origin !== "sitemap" && isFetched && redirect === undefined;
    prepared(
      this.#database,
      `UPDATE run SET pages = pages + :pages, visited = visited + :visited, repeated = repeated + :repeated,
       bytes = bytes + :bytes, file = :file, file_bytes = :fileBytes`,
    ).run({
      pages: isPage && problem === undefined ? 1 : 0,
      visited: isPage && !isDuplicate ? 1 : 0,
      repeated: isPage && isDuplicate ? 1 : 0,
      bytes,
      file: file?.name ?? null,
      fileBytes: file?.size ?? null,
    });
    prepared(
      this.#database,
      `INSERT INTO hosts VALUES (:host, :pages, :bytes)
       ON CONFLICT (host) DO UPDATE SET pages = pages + excluded.pages, bytes = bytes + excluded.bytes`,
    ).run({ host: new URL(target.url).host, pages: isPage ? 1 : 0, bytes });
  }

  #keepPayload(url: string, { digest, date }: KnownPayload): void {
    const payload = { url, digest, date };
    prepared(this.#database, "INSERT OR REPLACE INTO payloads VALUES (:url, :digest, :date)").run(payload);
  }

  #keepOriginal({ digest, url, date, file }: Original): void {
    const original = { digest, url, date, file: file ?? null };
    prepared(this.#database, "INSERT OR REPLACE INTO originals VALUES (:digest, :url, :date, :file)").run(original);
  }
}
