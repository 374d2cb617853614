/** One whole check of a journal: against its digests, and against the catalog. Blocks its thread. */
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
  /** The total size of the lines that got no digest when they were written. */
  readonly unverifiedBytes: number;
  readonly damaged: readonly DigestRecord[];
  /** The differences from the catalog that a damaged or unverified line can explain. */
  readonly differences: readonly Difference[];
  /** The number of the other differences, for which the catalog must be at fault. */
  readonly catalogFaults: number;
  /** The catalog's offset in the journal; 0 if the catalog is of no use. */
  readonly appliedBytes: number;
  /** The catalog has applied this many bytes beyond the journal's end. */
  readonly lostBytes: number;
}

export interface InspectionInput extends CatalogFiles {
  /** The kinds of edit that are restrictions. */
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
  // Lines lost from the journal's end are not offered for review. Accepting them would replace them with spaces, whereas
  // `rebuild` keeps their restrictions.
  const damaged = mismatched.filter(({ end }) => lostBytes === 0 || end <= bytes);
  const doubtfulEnd = Math.max(unverified.end, damaged.at(-1)?.end ?? 0);
  const differences = all.filter(({ inJournal }) => doubtfulEnd > 0 && (inJournal?.end ?? 0) <= doubtfulEnd);
  const catalogFaults = all.length - differences.length;
  return { bytes, unverifiedBytes: unverified.bytes, damaged, differences, catalogFaults, appliedBytes, lostBytes };
}

/**
 * Counts the unverified bytes, and gives new digests to lines whose records are damaged.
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

/** Brings the digests of a stopped node up to date, as the catalog's writer does at a start. */
export function prepareStoppedJournal({ journal, database }: CatalogFiles): void {
  withCatalog(database, (catalog) => dropOutdatedDigests(catalog, journal));
  new Journal(journal, { keepsDigests: true }).close();
}

export const lacksValues = (catalog: DatabaseSync): boolean =>
  catalog.prepare("SELECT 1 FROM meta WHERE name = 'skipped_edits'").get() !== undefined;

/** SQLite's code for a missing table or column, among others. */
const SQLITE_ERROR = 1;

/** @returns `undefined` if the catalog is missing, damaged or of another schema. That must not prevent a backup or a rebuild. */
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
