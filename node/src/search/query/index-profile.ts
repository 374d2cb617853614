/**
 * Summarises an index's words, pages, hosts, languages and years, for peer selection. Documents that the caller may not
 * see leave no trace in it.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { packSample } from "../../protocol/document-samples.ts";
import { HOST_FILTER_BYTES, hostFilterOf } from "../../protocol/host-filter.ts";
import { mostNames, type NameFilterMessage } from "../../protocol/name-filter.ts";
import { PROFILE, type ProfileMessage } from "../../protocol/profile.ts";
import { hasAnyDoc } from "../index/postings.ts";
import { readBlock } from "../index/term-blocks.ts";
import { formOfTerm } from "../index/term-names.ts";
import { yearOf } from "../index/year-unit.ts";
import { ANALYZER } from "../text/analyzer.ts";
import type { DocColumns } from "./doc-columns.ts";
import { KeptNames, type NameReader } from "./kept-names.ts";
import type { Visibility } from "./visibility.ts";
import type { VisibleSet } from "./visible-statistics.ts";

export interface ProfileResult {
  /** Changes whenever the profile may. */
  readonly epoch: string;
  /** Absent if the caller's profile is still current. */
  readonly profile: ProfileMessage | undefined;
}

/** So many documents have too many words for a filter, or for the time that a profile may take. */
const MAX_DOCUMENTS_WITH_TERMS = 500_000;
const PAGE_KEYS = "SELECT urlkey FROM json_each(?) wanted CROSS JOIN pages ON pages.id = wanted.value";
const SEGMENT_BLOCKS = "SELECT block FROM term_blocks CROSS JOIN postings USING (id) WHERE segment = ?";

/** Lasts as long as the columns, which belong to one database. */
const keptNames = new WeakMap<DocColumns, { readonly pages: KeptNames; readonly terms: KeptNames }>();

export interface ProfileSource {
  readonly columns: DocColumns;
  readonly seen: VisibleSet;
  /** The visibility for a query without time bounds. */
  readonly visibility: Pick<Visibility, "inNewestYear" | "undecided">;
  readonly database: DatabaseSync;
  /** Whether the deadline has passed. The profile then omits words. */
  readonly isLate: () => boolean;
}

export function profileOf({ columns, seen, visibility, database, isLate }: ProfileSource): ProfileMessage {
  const { count, isSeen, samples } = seen;
  const kept = keptNames.get(columns) ?? {
    pages: new KeptNames(PROFILE.pageBytes),
    terms: new KeptNames(PROFILE.termBytes),
  };
  keptNames.set(columns, kept);
  const hosts = hostFilter(columns, isSeen);
  const keys = pageFilter(database, columns, isSeen, kept.pages);
  const years = yearsOf(columns, isSeen, visibility);
  const terms =
    count > MAX_DOCUMENTS_WITH_TERMS
      ? undefined
      : kept.terms.filterOf(isSeen, columns.present, termReader(database, isLate));
  return {
    documents: count,
    sample: packSample(samples.documents),
    languages: [...samples.languages],
    ...(years === undefined ? {} : { years }),
    ...(hosts === undefined ? {} : { hosts }),
    ...(keys === undefined ? {} : { pages: keys }),
    ...(terms === undefined ? {} : { terms: { analyzer: ANALYZER, filter: terms } }),
  };
}

/** The distinct values that visible documents have in a column; `undefined` if they are more than `most`. */
function valuesOf(column: Uint32Array, isSeen: ArrayLike<number>, highest: number, most: number): number[] | undefined {
  const isFound = new Uint8Array(highest + 1);
  const values: number[] = [];
  for (let doc = 1; doc < column.length; doc += 1) {
    const value = column[doc] ?? 0;
    if (isSeen[doc] === 0 || isFound[value] === 1) continue;
    isFound[value] = 1;
    if (values.push(value) > most) return undefined;
  }
  return values;
}

function hostFilter({ host, hosts, maxDoc }: DocColumns, isSeen: ArrayLike<number>): NameFilterMessage | undefined {
  const ids = valuesOf(host.subarray(0, maxDoc + 1), isSeen, hosts.size, mostNames(HOST_FILTER_BYTES));
  return ids && hostFilterOf(ids.map((id) => hosts.value(id)).filter((name) => name !== ""));
}

function pageFilter(
  database: DatabaseSync,
  { page, maxDoc, maxPage, present }: DocColumns,
  isSeen: ArrayLike<number>,
  kept: KeptNames,
): NameFilterMessage | undefined {
  const pagesOf = (docs: ArrayLike<number>) =>
    valuesOf(page.subarray(0, maxDoc + 1), docs, maxPage, mostNames(PROFILE.pageBytes));
  if (pagesOf(isSeen) === undefined) return undefined;
  return kept.filterOf(isSeen, present, (names, isWanted) => {
    const ids = JSON.stringify(pagesOf(isWanted));
    for (const row of prepared(database, PAGE_KEYS).iterate(ids)) names.add(String(row["urlkey"]));
    return true;
  });
}

/**
 * All years between the first and last capture of any visible document; `undefined` if too many documents also have
 * hidden captures.
 */
function yearsOf(
  columns: DocColumns,
  isSeen: ArrayLike<number>,
  visibility: ProfileSource["visibility"],
): number[] | undefined {
  const { kind, kinds, maxDoc } = columns;
  const years = new Set<number>();
  // The documents of a kind have the same years. Once one has shown them all, the others add nothing.
  const isComplete = new Uint8Array(kinds.length);
  for (let doc = 1; doc <= maxDoc; doc += 1) {
    const id = kind[doc] ?? 0;
    if (isSeen[doc] === 0 || isComplete[id] === 1) continue;
    const until = yearOf(visibility.inNewestYear(doc));
    for (let year = yearOf(columns.firstOf(doc)); year <= until; year += 1) years.add(year);
    if (until === yearOf(columns.lastOf(doc))) isComplete[id] = 1;
  }
  return visibility.undecided > 0 ? undefined : [...years].sort((a, b) => a - b).slice(0, PROFILE.years);
}

/** Reads forms and stems. Terms that occur only in other documents are left out. */
function termReader(database: DatabaseSync, isLate: () => boolean): NameReader {
  return (names, isWanted) => {
    for (const block of blocksWith(database, isWanted)) {
      if (isLate()) return false;
      for (const { term, docs } of readBlock(block)) if (hasAnyDoc(docs, isWanted)) names.add(formOfTerm(term));
    }
    return true;
  };
}

/** The blocks of terms of the segments that have one of these documents. */
function* blocksWith(database: DatabaseSync, isSeen: ArrayLike<number>): Generator<Uint8Array> {
  for (const { id, first, last } of prepared(database, "SELECT id, first, last FROM segments").all()) {
    if (!isAnySeen(isSeen, Number(first), Number(last))) continue;
    for (const row of prepared(database, SEGMENT_BLOCKS).iterate(Number(id))) yield row["block"] as Uint8Array;
  }
}

function isAnySeen(isSeen: ArrayLike<number>, first: number, last: number): boolean {
  for (let doc = Math.min(last, isSeen.length - 1); doc >= first; doc -= 1) if (isSeen[doc] !== 0) return true;
  return false;
}
