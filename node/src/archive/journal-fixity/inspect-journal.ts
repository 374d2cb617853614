/**
 * Checks a whole journal for damage: compares each line with its stored digest (hash), and the withdrawals and access
 * restrictions with those in the catalog. The check is synchronous, and blocks its thread.
 */
import { closeSync, existsSync, fstatSync, openSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import type { CatalogFiles } from "../catalog/calls.ts";
import { Journal } from "../catalog/journal.ts";
import { journalBytes } from "../catalog/journal-bytes.ts";
import { type DigestRecord, indexAfter, JournalDigests, readRange, recordsOf } from "../catalog/journal-digests.ts";
import { openForReading } from "../storage/database.ts";
import { storageErrorOf } from "../storage/errors.ts";
import { catalogDifferences, type Difference, unlistedFiles } from "./catalog-differences.ts";
import { mismatches, WHOLE_JOURNAL } from "./damaged-lines.ts";
import { dropOutdatedDigests } from "./outdated-digests.ts";

export interface Inspection {
  readonly bytes: number;
  /**
   * The total size of the lines that cannot be proven intact, because their digest (hash) is missing or was computed only some
   * time after they were written.
   */
  readonly unverifiedBytes: number;
  readonly damaged: readonly DigestRecord[];
  /**
   * The differences between journal and catalog for which the journal may be at fault, because it has lines that are damaged or
   * cannot be verified.
   */
  readonly differences: readonly Difference[];
  /** The number of differences between journal and catalog where the journal's lines are proven intact, so the catalog is wrong. */
  readonly catalogFaults: number;
  /**
   * How many bytes of the journal the catalog has applied. 0 if the catalog could not be compared with the journal, as when it
   * is missing or damaged.
   */
  readonly appliedBytes: number;
  /** How many bytes the journal has lost at its end: the catalog has applied this many more than the journal has. Usually 0. */
  readonly lostBytes: number;
}

export interface InspectionInput extends CatalogFiles {
  /** The kinds of edit to compare with the catalog: those that can limit access, such as rules and tokens. */
  readonly kinds: ReadonlySet<string>;
}

export function inspectJournal({ journal, database, kinds }: InspectionInput): Inspection {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(journal, "r"), closeSync);
  const bytes = fstatSync(file).size;
  const mismatched = [...mismatches(journal, WHOLE_JOURNAL)].filter((record) => record !== undefined);
  const unverified = surveyDigests(journal, file, bytes);
  const {
    appliedBytes = 0,
    lostBytes = 0,
    all = [],
  } = withCatalog(database, (catalog) => {
    const applied = journalBytes(catalog);
    const lost = applied - fstatSync(file).size;
    if (lost > 0) return { appliedBytes: 0, lostBytes: lost, all: [] };
    if (lacksValues(catalog)) return undefined;
    const unlisted = mismatched.length > 0 ? unlistedFiles(catalog, file) : [];
    const entries = unlisted.map((inCatalog): Difference => ({ inCatalog, inJournal: undefined }));
    return { appliedBytes: applied, lostBytes: 0, all: [...entries, ...catalogDifferences(catalog, file, kinds)] };
  }) ?? {};
  // If the journal has lost its end, the missing lines are not reported as damaged. An administrator could then accept the
  // damage, which would write spaces in their place. `archive-node rebuild` is the right remedy, because it recovers their
  // withdrawals and access restrictions from the catalog.
  const damaged = mismatched.filter(({ end }) => lostBytes === 0 || end <= bytes);
  const doubtfulEnd = Math.max(unverified.end, damaged.at(-1)?.end ?? 0);
  const differences = all.filter(({ inJournal }) => doubtfulEnd > 0 && (inJournal?.end ?? 0) <= doubtfulEnd);
  const catalogFaults = all.length - differences.length;
  return { bytes, unverifiedBytes: unverified.bytes, damaged, differences, catalogFaults, appliedBytes, lostBytes };
}

/**
 * Counts the journal's unverified bytes: those of lines whose digest (hash) is missing, or was computed only some time after
 * the line was written. Also writes new digests where the digest file is damaged. Those lines still count as unverified.
 *
 * @returns the count, and the offset after the last unverified byte
 */
function surveyDigests(journal: string, file: number, bytes: number): { readonly bytes: number; readonly end: number } {
  using digests = new JournalDigests(journal);
  let [verified, end] = [0, 0];
  let before: DigestRecord | undefined;
  for (const record of digests.overlapping({ start: 0, end: bytes })) {
    const [start, index] = [before?.end ?? 0, indexAfter(before)];
    if (record.start > start) {
      end = record.start;
      const renewed = recordsOf(readRange(file, { start, end }), { start, index, isLate: true });
      if (renewed.length <= record.index - index) digests.write(renewed);
    }
    if (record.isLate) end = record.end;
    else verified += Math.min(bytes, record.end) - record.start;
    before = record;
  }
  return { bytes: bytes - verified, end: (before?.end ?? 0) < bytes ? bytes : end };
}

/**
 * Prepares the journal of a stopped node for a check, as a start of the node would: removes the digests (hashes) of lines that
 * an earlier release has replaced, and adds digests for the last lines if they have none.
 */
export function prepareStoppedJournal({ journal, database }: CatalogFiles): void {
  withCatalog(database, (catalog) => dropOutdatedDigests(catalog, journal));
  new Journal(journal, { keepsDigests: true }).close();
}

export const lacksValues = (catalog: DatabaseSync): boolean =>
  catalog.prepare("SELECT 1 FROM meta WHERE name = 'skipped_edits'").get() !== undefined;

/** SQLite's general error code. Among other cases, a query gets it if a table or column is missing. */
const SQLITE_ERROR = 1;

/**
 * Opens the catalog, and calls `read` in one transaction.
 *
 * @returns `undefined` if the catalog is missing, is damaged or has another schema. This is not an error, because a backup or a
 *   rebuild checks the journal first, and must also work without a catalog.
 */
export function withCatalog<T>(file: string, read: (catalog: DatabaseSync) => T): T | undefined {
  if (!existsSync(file)) return undefined;
  try {
    using catalog = openForReading(file);
    catalog.exec("BEGIN");
    return read(catalog);
  } catch (error) {
    const isUnreadable = ["INDEX_DAMAGED", "DISK_FAILED"].includes(storageErrorOf(error, file)?.code ?? "");
    if (isUnreadable || error instanceof SyntaxError || (error as { errcode?: number }).errcode === SQLITE_ERROR)
      return undefined;
    throw error;
  }
}
