/**
 * Finds which documents match a query, and how strictly. Each clause (a word or phrase) gives lists of documents. The
 * lists of each group of clauses become a set of bits, and the matches of all levels are combinations of these sets.
 */

import { MIN_MATCHES } from "../../model/search/search-results.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { DocFilter } from "./doc-filter.ts";
import { addDocs, type DocSet, docsOf, intersect, overlapWith, removeDocs, setBytes } from "./doc-sets.ts";
import type { Level } from "./index-query.ts";
import { levelsOf } from "./relaxation.ts";
import type { ResolvedClause, ResolvedGroup, ResolvedQuery } from "./resolve.ts";
import { asNumbers, withScratchBytes } from "./scratch-bytes.ts";
import { type SequenceSource, sequenceMatches } from "./sequences.ts";
import type { TermList, TermLists } from "./term-lists.ts";
import type { Visibility } from "./visibility.ts";

/** Matches tested between deadline checks. The first batch is always tested. */
const DOCS_PER_BATCH = 4_096;

/** Lists per word that are counted even after the deadline: enough for its forms in several languages. */
const ALWAYS_COUNTED = 8;

/** Matches of one level. */
export interface Matches {
  readonly level: Level;
  /** Visible ones, newest first. */
  readonly docs: Uint32Array;
  /** A visible capture in the newest visible year of each; `undefined`: all captures are visible. */
  readonly newest: Float64Array | undefined;
}

interface MatchingParts {
  readonly lists: TermLists;
  readonly columns: DocColumns;
  readonly filters: readonly DocFilter[];
  readonly visibility: Visibility;
  /** Whether the deadline has passed. The matches found so far are then returned. */
  readonly isLate: () => boolean;
}

interface GroupDocs {
  readonly group: ResolvedGroup;
  readonly docs: readonly Uint32Array[];
}

/**
 * Finds the documents of each group. After the deadline, all remaining groups but the first are dropped. Exclusions are
 * read first, so that no excluded page is shown.
 */
function groupDocs({ groups, excluded }: ResolvedQuery, source: SequenceSource) {
  const { isLate } = source;
  const listsOf = (group: ResolvedGroup) => groupMatches(group, source);
  const unwanted = excluded.flatMap((group, at) => (at > 0 && isLate() ? [] : listsOf(group)));
  const wanted: GroupDocs[] = [];
  for (const group of groups) {
    if (wanted.length > 0 && isLate()) break;
    wanted.push({ group, docs: listsOf(group) });
  }
  return { wanted, unwanted };
}

/** Tries the levels, strictest first, until enough pages match. The last one tried is used. */
export function matchLevels(resolved: ResolvedQuery, parts: MatchingParts): readonly Matches[] {
  return withScratchBytes(setBytes(parts.columns.maxDoc), (lend) =>
    tryLevels(resolved, parts, () => asNumbers(lend())),
  );
}

/**
 * The matches of each level, before filters and access rules.
 *
 * @param lend - gives an empty set
 */
function combine(
  { wanted, unwanted }: ReturnType<typeof groupDocs>,
  { columns, isLate }: MatchingParts,
  lend: () => DocSet,
): (level: Level) => Uint32Array {
  // The documents that have all phrases, prefixes and fields, and nothing that is excluded.
  const allowed = lend();
  allowed.set(columns.present.subarray(0, allowed.length));
  for (const docs of unwanted) removeDocs(allowed, docs);
  const plain = { all: lend().fill(-1), allButOne: lend().fill(-1), any: lend() };
  const ofGroup = lend();
  for (const { group, docs } of wanted) {
    ofGroup.fill(0);
    for (const [at, list] of docs.entries()) if (at < ALWAYS_COUNTED || !isLate()) addDocs(ofGroup, list);
    if (group.relaxable) overlapWith(plain, ofGroup);
    else intersect(allowed, ofGroup);
  }
  const byLevel = [plain.all, plain.allButOne, plain.any] as const;
  return (level) => docsOf(intersect(byLevel[level], allowed));
}

function tryLevels(resolved: ResolvedQuery, parts: MatchingParts, lend: () => DocSet): readonly Matches[] {
  const groups = groupDocs(resolved, parts);
  const docsAt = combine(groups, parts, lend);
  const tried: Matches[] = [];
  for (const level of levelsOf({ groups: groups.wanted.map(({ group }) => group) })) {
    const found = { level, ...visibleMatches(docsAt(level), parts) };
    // All matches of a stricter level are also those of a looser one, unless time was up. Then the stricter one is
    // used.
    if (found.docs.length < (tried.at(-1)?.docs.length ?? 0)) break;
    tried.push(found);
    if (hasEnoughPages(found.docs, parts.columns)) break;
  }
  return tried;
}

function hasEnoughPages(docs: Uint32Array, { hitPages }: DocColumns): boolean {
  const pages = new Set<number | undefined>();
  return docs.some((doc) => pages.add(hitPages.ids[doc]).size >= MIN_MATCHES);
}

/** @param docs - highest id first; those that are kept move to the start */
function visibleMatches(
  docs: Uint32Array,
  { filters, visibility, isLate }: MatchingParts,
): Pick<Matches, "docs" | "newest"> {
  const newest = visibility.isEveryCapture ? undefined : new Float64Array(docs.length);
  let count = 0;
  for (let from = 0; from < docs.length && (from === 0 || !isLate()); from += DOCS_PER_BATCH) {
    const matching = docs.subarray(from, from + DOCS_PER_BATCH);
    count =
      newest === undefined
        ? keepPassing(matching, filters, { docs, count })
        : keepVisible(matching, { filters, visibility }, { docs, newest, count });
  }
  return { docs: docs.subarray(0, count), newest: newest?.subarray(0, count) };
}

/**
 * Appends the documents that pass the filters, when all captures are visible.
 *
 * @returns the new number of matches
 */
function keepPassing(
  matching: Uint32Array,
  filters: readonly DocFilter[],
  { docs, count: before }: { readonly docs: Uint32Array; readonly count: number },
): number {
  if (filters.length === 0) return before + matching.length;
  let count = before;
  for (let at = 0; at < matching.length; at += 1) {
    const doc = matching[at] ?? 0;
    if (!passesAll(filters, doc)) continue;
    docs[count] = doc;
    count += 1;
  }
  return count;
}

/**
 * Appends the documents that pass the filters and are visible.
 *
 * @returns the new number of matches
 */
function keepVisible(
  matching: Uint32Array,
  { filters, visibility }: Pick<MatchingParts, "filters" | "visibility">,
  found: { readonly docs: Uint32Array; readonly newest: Float64Array; readonly count: number },
): number {
  const { docs, newest } = found;
  let count = found.count;
  for (let at = 0; at < matching.length; at += 1) {
    const doc = matching[at] ?? 0;
    if (!passesAll(filters, doc)) continue;
    const timestamp = visibility.inNewestYear(doc);
    if (timestamp === 0) continue;
    docs[count] = doc;
    newest[count] = timestamp;
    count += 1;
  }
  return count;
}

/** A plain loop, because it runs for every match. */
function passesAll(filters: readonly DocFilter[], doc: number): boolean {
  for (const passes of filters) if (!passes(doc)) return false;
  return true;
}

// Clauses

/** The documents that match any clause of a group, as lists; a document may be in several. */
export function groupMatches(group: ResolvedGroup, source: SequenceSource): readonly Uint32Array[] {
  return group.clauses.flatMap((clause) => clauseMatches(clause, source));
}

/** The documents that match a word or phrase, as lists with ascending ids; a document may be in several. */
function clauseMatches({ field, forms }: ResolvedClause, source: SequenceSource): readonly Uint32Array[] {
  const isInTitle = field === "title";
  const words = forms.filter(({ length }) => length === 1).flat(2);
  const sequences = forms.filter(({ length }) => length > 1);
  // A prefix has thousands of lists, which would be slow to advance together.
  const inTitle = (list: TermList, at: number): readonly Uint32Array[] =>
    at < ALWAYS_COUNTED || !source.isLate() ? [sequenceMatches([[[list]]], true, source)] : [];
  const single = isInTitle ? words.flatMap(inTitle) : words.map(({ docs }) => docs);
  return sequences.length === 0 ? single : [sequenceMatches(sequences, isInTitle, source), ...single];
}
