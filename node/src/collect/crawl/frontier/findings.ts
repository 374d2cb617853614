/** Records a crawl's findings in its database: page problems and crawler traps. */

import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import { type CrawlReport, MAX_EXAMPLES, MAX_TRAPS, type ProblemKind, type TrapKind } from "../report/crawl-report.ts";
import { LONGEST_SERIES, longestSeries, shapeOf } from "../report/page-fingerprint.ts";
import { withoutSessions } from "../report/reported-urls.ts";
import { MarkedGroups } from "./marked-groups.ts";
import { PageOmissions } from "./page-omissions.ts";
import { StepMatches } from "./step-matches.ts";
import { unrecordedIn } from "./unrecorded-urls.ts";

export const FINDINGS_SCHEMA = `
  CREATE TABLE problems (kind TEXT PRIMARY KEY, count INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TABLE traps (
    kind TEXT NOT NULL, place TEXT NOT NULL, example TEXT NOT NULL, skipped INTEGER NOT NULL, PRIMARY KEY (kind, place)
  ) WITHOUT ROWID;
  CREATE TABLE likenesses (likeness TEXT PRIMARY KEY) WITHOUT ROWID;
  CREATE TABLE series (place TEXT PRIMARY KEY, length INTEGER NOT NULL) WITHOUT ROWID`;

export class Findings {
  readonly omissions: PageOmissions;
  readonly steps: StepMatches;
  readonly groups: MarkedGroups;
  readonly #database: DatabaseSync;

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.omissions = new PageOmissions(database);
    this.steps = new StepMatches(database, this.omissions);
    this.groups = new MarkedGroups(database, this);
  }

  clear(): void {
    this.#database.exec("DELETE FROM problems; DELETE FROM traps; DELETE FROM likenesses; DELETE FROM series");
    this.omissions.clear();
    this.steps.clear();
    this.groups.clear();
  }

  countProblems(kind: ProblemKind, count: number): void {
    prepared(
      this.#database,
      "INSERT INTO problems VALUES (:kind, :count) ON CONFLICT (kind) DO UPDATE SET count = count + excluded.count",
    ).run({ kind, count });
  }

  /**
   * @param place - the report has one entry per place
   * @param skipped - links that are not followed because of the trap
   */
  recordTrap(kind: TrapKind, place: string, example: string, skipped: number): void {
    prepared(
      this.#database,
      `INSERT INTO traps VALUES (:kind, :place, :example, :skipped)
       ON CONFLICT (kind, place) DO UPDATE SET skipped = skipped + excluded.skipped`,
    ).run({ kind, place, example, skipped });
  }

  /** One of the links that a trap has left out is followed after all. */
  takeBackSkipped(kind: TrapKind, place: string): void {
    const where = "WHERE kind = :kind AND place = :place";
    prepared(this.#database, `UPDATE traps SET skipped = skipped - 1 ${where}`).run({ kind, place });
    prepared(this.#database, `DELETE FROM traps ${where} AND skipped <= 0`).run({ kind, place });
  }

  /**
   * Whether an earlier page had the same content.
   *
   * @param chain - number of consecutive such pages, each linked from the previous one, that led to this page
   */
  isRepeated(url: string, fingerprint: string, chain: number): boolean {
    const { changes } = prepared(this.#database, "INSERT OR IGNORE INTO likenesses VALUES (?)").run(fingerprint);
    const isRepeated = changes === 0;
    if (chain === 0) return isRepeated;
    for (const place of [shapeOf(url), new URL(url).host]) {
      prepared(
        this.#database,
        `INSERT INTO series VALUES (:place, :repeated)
         ON CONFLICT (place) DO UPDATE SET length = iif(:repeated = 0, 0, length + 1)`,
      ).run({ place, repeated: isRepeated ? 1 : 0 });
    }
    return isRepeated;
  }

  /**
   * Whether a link continues an endless series; if so, it is recorded. @param chain - as above, up to the page with the
   * link
   */
  isEndless(url: string, chain: number): boolean {
    if (chain === 0) return false;
    const { host } = new URL(url);
    const shape = shapeOf(url);
    const isSeries = this.#lengthOf(shape) >= longestSeries(url);
    if (!isSeries && this.#lengthOf(host) < LONGEST_SERIES) return false;
    this.recordTrap("endless-series", isSeries ? shape : host, url, 1);
    return true;
  }

  #lengthOf(place: string): number {
    const row = prepared(this.#database, "SELECT length FROM series WHERE place = ?").get(place);
    return Number(row?.["length"] ?? 0);
  }

  report(counts: Pick<CrawlReport, "captured" | "failed" | "excluded">, isOver: boolean): CrawlReport {
    const kinds = prepared(
      this.#database,
      "SELECT kind, count FROM problems WHERE count > 0 ORDER BY count DESC, kind",
    ).all();
    const traps = prepared(
      this.#database,
      `SELECT traps.*, junk FROM traps LEFT JOIN url_groups ON form = place AND met > 0 AND NOT is_released
       ORDER BY skipped DESC, kind, place LIMIT ?`,
    ).all(MAX_TRAPS);
    const unrecorded = unrecordedIn(this.#database);
    const left = this.omissions.report();
    const unused = isOver && this.steps.unusedPrefixes();
    return {
      ...counts,
      ...left,
      ...(unused && { omissions: [...(left.omissions ?? []), unused] }),
      problems: kinds.map((row) => {
        const kind = row["kind"] as ProblemKind;
        return { kind, count: Number(row["count"]), examples: this.#examples(kind, unrecorded) };
      }),
      traps: traps.map((row) => ({
        kind: row["kind"] as TrapKind,
        place: unrecorded(String(row["place"])),
        example: unrecorded(String(row["example"])),
        skipped: Number(row["skipped"]),
        ...(row["junk"] !== null && { fetched: Number(row["junk"]) }),
      })),
    };
  }

  #examples(kind: ProblemKind, unrecorded: (text: string) => string): CrawlReport["problems"][number]["examples"] {
    const rows = prepared(
      this.#database,
      "SELECT coalesce(url, key) AS url, status, detail FROM urls WHERE problem = :kind ORDER BY id LIMIT :limit",
    ).all({ kind, limit: MAX_EXAMPLES });
    return rows.map(({ url, status, detail }) => ({
      url: (status === null ? unrecorded : withoutSessions)(String(url)),
      ...(detail === null ? {} : { detail: unrecorded(String(detail)) }),
    }));
  }
}
