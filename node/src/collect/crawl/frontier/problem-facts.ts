/**
 * Stores what programs need to know about the problem of a URL, next to the text `detail`, which is for people. Earlier releases
 * stored only the text. This is the only place that reads facts out of it.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import type { ProblemKind } from "../report/crawl-report.ts";

/** Only codes, because they go into the journal, which cannot be erased. */
export interface ProblemFacts {
  /** The HTTP status of a response that was not stored, such as that of a robots.txt that kept the URL from being requested. */
  readonly status?: number;
  /** Why no response came: a `SiteCause`, or `address-filtered`. */
  readonly connection?: string;
  /** The page was taken down, so it was not requested. */
  readonly isSkipped?: true;
}

export interface Problem {
  readonly kind: ProblemKind;
  /** Such as the reason of a failure. */
  readonly detail?: string | undefined;
  /** Stored only together with a `detail`. */
  readonly facts?: ProblemFacts;
}

/** The texts of earlier releases. They do not follow the present wording. */
const RELEASED = {
  status: / responded with status (\d{3});/,
  connection: /^([a-z-]{1,40}): /,
  skipped: "the page was taken down, so crawls skip it",
} as const;

/**
 * The column is added on demand and not by a migration, so that an earlier release can still open the database. The trigger
 * drops the facts when a URL returns to the queue, also if such a release does that.
 */
const SCHEMA = `
  ALTER TABLE urls ADD COLUMN facts TEXT;
  CREATE TRIGGER outdated_facts AFTER UPDATE OF detail ON urls WHEN new.detail IS NULL AND new.facts NOT NULL
  BEGIN UPDATE urls SET facts = NULL WHERE id = new.id; END`;

/** The caller provides the transaction. */
export function openProblemFacts(database: DatabaseSync): void {
  if (factsColumn(database) === "NULL") database.exec(SCHEMA);
}

/** SQL: the stored facts of a URL. The database of a crawl that an earlier release has ended lacks the column. */
export function factsColumn(database: DatabaseSync, table = "urls"): string {
  const column = prepared(database, "SELECT 1 FROM pragma_table_info('urls') WHERE name = 'facts'").get();
  return column === undefined ? "NULL" : `${table}.facts`;
}

/** SQL: the URL was skipped because it was taken down. */
export function isSkippedIn(database: DatabaseSync, table = "urls"): string {
  const facts = factsColumn(database, table);
  return `iif(${facts} IS NULL, ${table}.detail IS '${RELEASED.skipped}', ${facts} ->> 'isSkipped' IS 1)`;
}

/** @param row - has the columns `problem`, `detail` and `facts` of a URL */
export function factsOf({ problem, detail, facts }: Readonly<Record<string, unknown>>): ProblemFacts {
  if (typeof facts === "string") return JSON.parse(facts) as ProblemFacts;
  if (typeof detail !== "string") return {};
  const status = RELEASED.status.exec(detail)?.[1];
  const connection = problem === "unreachable" ? RELEASED.connection.exec(detail)?.[1] : undefined;
  return {
    ...(status !== undefined && { status: Number(status) }),
    ...(connection !== undefined && { connection }),
    ...(detail === RELEASED.skipped && { isSkipped: true }),
  };
}
