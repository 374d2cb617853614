/**
 * Which configured steps have worked in a run. A step need not fit every page, so it is reported only until it has
 * worked on one. The caller provides the transaction.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import type { StepResult } from "../../browser/page-steps.ts";
import type { ReportedOmission } from "../report/crawl-report.ts";
import type { Omission } from "../report/omissions.ts";
import { withoutSessions } from "../report/reported-urls.ts";
import type { PageOmissions } from "./page-omissions.ts";

const TABLES = ["matched_steps", "unmatched_steps", "step_prefixes"];
/** Not a migration, for the reason given in `page-omissions.ts`. */
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS matched_steps (step TEXT PRIMARY KEY, run INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS unmatched_steps (
    page INTEGER NOT NULL, step TEXT NOT NULL, name TEXT NOT NULL, run INTEGER NOT NULL, PRIMARY KEY (page, step)
  );
  CREATE TABLE IF NOT EXISTS step_prefixes (prefix TEXT PRIMARY KEY, used INTEGER NOT NULL, run INTEGER NOT NULL);
  ${TABLES.map((table) => `DELETE FROM ${table} WHERE run IS NOT (SELECT begun_ms FROM run)`).join(";")}`;

const REASONS = { missing: "no such element", timeout: "timed out", failed: "invalid selector or element" };
const MAX_CHARS = { name: 150, detail: 500 };

export class StepMatches {
  readonly #database: DatabaseSync;
  readonly #omissions: PageOmissions;

  constructor(database: DatabaseSync, omissions: PageOmissions) {
    this.#database = database;
    this.#omissions = omissions;
    database.exec(SCHEMA);
  }

  clear(): void {
    for (const table of TABLES) this.#database.exec(`DELETE FROM ${table}`);
  }

  /** Sets the prefixes of which the run should open a page. */
  expect(prefixes: readonly string[]): void {
    this.#sql("DELETE FROM step_prefixes WHERE NOT used").run();
    for (const prefix of prefixes)
      this.#sql("INSERT OR IGNORE INTO step_prefixes SELECT ?, 0, begun_ms FROM run").run(prefix);
  }

  /** @returns what the page lacks */
  record(page: number, results: readonly StepResult[] | undefined): readonly Omission[] {
    if (results === undefined) return [];
    this.#sql("DELETE FROM unmatched_steps WHERE page = ?").run(page);
    for (const { id, prefix, name, outcome } of results) {
      this.#sql("UPDATE step_prefixes SET used = 1 WHERE prefix = ?").run(prefix);
      if (this.#sql("SELECT 1 FROM matched_steps WHERE step = ?").get(id) !== undefined) continue;
      const keep = this.#sql("INSERT OR IGNORE INTO unmatched_steps SELECT :page, :id, :name, begun_ms FROM run");
      if (outcome === "done") this.#recordMatch(id);
      else keep.run({ page, id, name: `${name.slice(0, MAX_CHARS.name)} (${REASONS[outcome]})` });
    }
    const omission = this.#omissionOf(page);
    return omission === undefined ? [] : [omission];
  }

  unusedPrefixes(): ReportedOmission | undefined {
    const rows = this.#sql("SELECT prefix FROM step_prefixes WHERE NOT used ORDER BY rowid").all();
    const example = withoutSessions(String(rows[0]?.["prefix"] ?? ""));
    return rows.length === 0 ? undefined : { kind: "step-prefix", documents: rows.length, links: 0, example };
  }

  #recordMatch(step: string): void {
    this.#sql("INSERT INTO matched_steps SELECT ?, begun_ms FROM run").run(step);
    for (const row of this.#sql("DELETE FROM unmatched_steps WHERE step = ? RETURNING page, name").all(step)) {
      const page = Number(row["page"]);
      this.#omissions.narrow(page, "step", String(row["name"]), this.#omissionOf(page));
    }
  }

  #omissionOf(page: number): Omission | undefined {
    const rows = this.#sql("SELECT name FROM unmatched_steps WHERE page = ? ORDER BY rowid").all(page);
    const names = rows.map(({ name }) => String(name));
    if (names.length === 0) return undefined;
    return { kind: "step", links: 0, names, detail: names.join(", ").slice(0, MAX_CHARS.detail) };
  }

  #sql(text: string) {
    return prepared(this.#database, text);
  }
}
