/**
 * Resolves the words of a query to index terms, and reads their posting lists within the query's limits of memory and
 * time. All terms come from the analyser, whatever a user types.
 */

import { FullTextError } from "../index/errors.ts";
import { leavesOf } from "../syntax/expression.ts";
import { signedClauses } from "../syntax/query-clauses.ts";
import { analyse } from "../text/analyzer.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { Clause, IndexQuery } from "./index-query.ts";
import type { SeenDocuments } from "./seen-documents.ts";
import { SEEN_DOCUMENT_BYTES, type TermList, type TermLists } from "./term-lists.ts";
import {
  expansionsOf,
  type IndexWords,
  isWhole,
  keepUsed,
  type PrefixTerms,
  sequencesOf,
  type TermUse,
  typedUse,
  useKey,
  type WordSequence,
} from "./term-uses.ts";

/** What resolving needs from the index. */
export interface TermLookup {
  readonly sequencesOf: (clause: Clause) => readonly WordSequence<TermList>[];
  /** Whether a term was skipped because time ran out. */
  readonly isOver: () => boolean;
}

/** One word of the query for scoring: the index terms that count as it. */
export interface Unit {
  readonly terms: readonly TermList[];
  /** The word itself, when it is too common to search for. It counts as if every document had it. */
  readonly unread?: string;
}

export interface ResolvedClause {
  readonly field: Clause["field"];
  /** Any of these sequences matches; empty if the index does not have the word. */
  readonly forms: readonly WordSequence<TermList>[];
}

export interface ResolvedGroup {
  readonly units: readonly Unit[];
  /** Any of them matches. */
  readonly clauses: readonly ResolvedClause[];
  /** May be left out when too few pages match. */
  readonly relaxable: boolean;
  /** True if all clauses of the group were dropped. */
  readonly isUnread: boolean;
}

export interface ResolvedQuery {
  readonly groups: readonly ResolvedGroup[];
  readonly excluded: readonly ResolvedGroup[];
  /** The words and phrases of the condition. */
  readonly tested: ReadonlyMap<Clause, ResolvedGroup>;
}

interface ResolvedPart extends ResolvedClause {
  readonly units: readonly Unit[];
  readonly relaxable: boolean;
}

/** Resolves a clause; `undefined` if time ran out. A partial expansion of a prefix is enough. */
function resolveInTime(clause: Clause, lookup: TermLookup): ResolvedPart | undefined {
  const sequences = lookup.sequencesOf(clause);
  const forms = sequences.filter((words) => words.every(({ length }) => length > 0));
  if (lookup.isOver() && !(clause.kind === "prefix" && forms.length > 0)) return undefined;
  const units = unitWordsOf(clause).map((_word, at) => ({
    terms: [...new Set(sequences.flatMap((words) => words[at] ?? []))],
  }));
  return { units, field: clause.field, forms, relaxable: isRelaxable(clause) };
}

/** One for each unit, independently of languages, so that every index has the same units. */
const unitWordsOf = ({ kind, text }: Clause): readonly string[] =>
  kind === "prefix" ? [text] : analyse(text, undefined);

const isRelaxable = ({ field, exact }: Clause): boolean => !exact && field === "any";

/** A run of characters that is too long for a word has no unit. No index has it, so it matches nothing. */
function resolveGroup(clauses: readonly Clause[], lookup: TermLookup, unread: Set<Clause>): ResolvedGroup {
  const parts = clauses.map((clause) => {
    const part = unread.has(clause) ? undefined : resolveInTime(clause, lookup);
    if (part === undefined) unread.add(clause);
    return part ?? unreadPart(clause);
  });
  return {
    units: parts.flatMap(({ units }) => units),
    clauses: parts.filter(({ forms }) => forms.length > 0),
    relaxable: parts.every(({ relaxable }) => relaxable),
    isUnread: clauses.every((clause) => unread.has(clause)),
  };
}

/** A dropped clause. Its words remain units, so that every index has the same units. */
function unreadPart(clause: Clause): ResolvedPart {
  const units = unitWordsOf(clause).map((word) => ({ terms: [], unread: word }));
  return { units, field: clause.field, forms: [], relaxable: isRelaxable(clause) };
}

/** Units of a query, the same in every index with this analyser. */
export function countUnits(groups: IndexQuery["groups"]): number {
  return groups.flat().flatMap(unitWordsOf).length;
}

/**
 * Puts a query into this index's terms.
 *
 * @param unread - dropped clauses; those for which there was no time are added
 */
export function resolveQuery(query: IndexQuery, lookup: TermLookup, unread: Set<Clause>): ResolvedQuery {
  // Time may run out, and long words tend to be the rare ones. An order by real frequencies would reveal hidden pages.
  const longestFirst = [...query.groups.entries()].sort(([, a], [, b]) => shortestWord(b) - shortestWord(a));
  const groups: ResolvedGroup[] = [];
  for (const [at, clauses] of longestFirst) groups[at] = resolveGroup(clauses, lookup, unread);
  return {
    groups,
    excluded: query.excluded.map((clause) => resolveGroup([clause], lookup, unread)),
    tested: new Map(testedClauses(query).map((clause) => [clause, resolveGroup([clause], lookup, unread)])),
  };
}

/** Its length. A prefix counts as 0, because it stands for many words. */
function shortestWord(clauses: readonly Clause[]): number {
  const words = clauses.flatMap(({ kind, text }) => (kind === "prefix" ? [""] : text.split(" ")));
  return Math.min(...words.map(({ length }) => length));
}

function testedClauses({ condition }: IndexQuery): readonly Clause[] {
  return leavesOf(condition).flatMap((leaf) => ("clause" in leaf ? leaf.clause : []));
}

// Limits of memory and time

/**
 * Memory for the lists of one query; each reader runs one at a time. In an index of a million pages of 500 words, the
 * list of the commonest word takes about 20 MB, and the lists of the hundred commonest words take 400 MB.
 */
const QUERY_MEMORY_BYTES = 128 * 1024 * 1024;
/** A larger index gets more in proportion. Each word takes a byte for each document, so at last none would fit. */
const DOCUMENTS_PER_BUDGET = 10_000_000;
/** Lists take this much more in memory than in the index, where document ids are packed. */
const UNPACKED_FACTOR = 1.5;
/** Lists that are read even after the deadline: enough for a word's forms in several languages. */
const ALWAYS_READ = 8;

export function queryBudgetBytes(documents: number): number {
  return QUERY_MEMORY_BYTES * Math.max(1, documents / DOCUMENTS_PER_BUDGET);
}

export interface LoadedQuery {
  readonly resolved: ResolvedQuery;
  /** Clauses dropped because they are too common or time ran out. */
  readonly leftOut: readonly string[];
  /** Whether a prefix has more terms than it was expanded to. */
  readonly isPrefixCut: boolean;
}

interface ReadingOptions extends IndexWords {
  readonly columns: DocColumns;
  /** Documents of the index. */
  readonly documents: number;
  /** Only these count for the limit of memory, and for the words of prefixes. `undefined`: the caller may see all. */
  readonly seen: SeenDocuments | undefined;
  /** Whether the deadline has passed. A few lists are always read. */
  readonly isLate: () => boolean;
  readonly budgetBytes: number;
}

/**
 * Reads the posting lists of all words of a query, as far as they fit in its memory and time.
 *
 * @throws {FullTextError} `TOO_COMMON`
 */
export function loadQuery(query: IndexQuery, lists: TermLists, options: ReadingOptions): LoadedQuery {
  const { documents, seen, isLate, budgetBytes } = options;
  // The memory of the terms whose visible documents were counted. Those are read without hidden documents, so that these
  // do not decide what is left out.
  const counted = new Map<string, number>();
  const bytesOf = (term: string): number => {
    if (seen !== undefined && !counted.has(term)) counted.set(term, SEEN_DOCUMENT_BYTES * lists.countSeen(term, seen));
    return counted.get(term) ?? UNPACKED_FACTOR * lists.lengthOf(term);
  };
  // When time is up, only a few lists are read, regardless of their size. Ranking keeps a byte for each document and word.
  const costs: ReadingCosts = {
    bytesOf: (term) => (isLate() ? 0 : bytesOf(term)),
    bytesPerWord: documents,
    budgetBytes,
  };
  let isPrefixCut = false;
  const expand = (prefix: string): readonly string[] => {
    const { terms, counts, isCut } = lists.commonest(prefix, isLate, seen);
    for (const [term, count] of counts) counted.set(term, SEEN_DOCUMENT_BYTES * count);
    const kept = termsWithinBudget(terms, costs);
    isPrefixCut ||= kept.length < terms.length || isCut;
    return kept;
  };
  const plans = new Map(signedClauses(query).map(({ clause }) => [clause, planOf(clause, options, expand)]));
  const bytesAt = (each: ReadingCosts["bytesOf"]): number =>
    sum(Array.from(plans.values(), (plan) => memoryCostOf(plan, { ...costs, bytesOf: each }).bytes));
  // The lists of a usual query fit in memory whatever its words are, so they need not be measured. Counting the visible
  // documents takes as long as reading them, and is not needed if even all documents fit.
  const longest = UNPACKED_FACTOR * lists.longest(documents);
  const fits =
    bytesAt((term) => counted.get(term) ?? longest) <= budgetBytes ||
    (seen !== undefined &&
      bytesAt((term) => (isLate() ? 0 : (counted.get(term) ?? lists.mostBytesOf(term)))) <= budgetBytes);
  const unread = new Set(fits ? [] : tooCommon(query, plans, costs));
  const resolved = resolveQuery(query, lookupOf(plans, lists, { ...options, counted }), unread);
  return { resolved, leftOut: [...new Set(Array.from(unread, writtenAs))], isPrefixCut };
}

/** The terms that a clause needs. */
interface Plan {
  readonly sequences: readonly WordSequence<TermUse>[];
  /** Their terms are also in `sequences`. */
  readonly expansions: readonly PrefixTerms[];
}

function planOf(clause: Clause, index: IndexWords, expand: (prefix: string) => readonly string[]): Plan {
  const sequences = sequencesOf(clause, index);
  if (clause.kind === "words") return { sequences, expansions: [] };
  const expansions = expansionsOf(clause, expand);
  const expanded = expansions.flatMap(({ terms }) => terms.map(typedUse));
  return { sequences: [[[...expanded, ...sequences.flat(2)]]], expansions };
}

function lookupOf(
  plans: ReadonlyMap<Clause, Plan>,
  lists: TermLists,
  options: ReadingOptions & { readonly counted: ReadonlyMap<string, number> },
): TermLookup {
  const { seen, isLate, counted } = options;
  let read = 0;
  let isOver = false;
  const find = (use: TermUse): TermList | undefined => {
    isOver ||= read >= ALWAYS_READ && isLate();
    if (isOver) return undefined;
    const part = isWhole(use) ? undefined : { key: useKey(use), keep: keepUsed(use, options) };
    const list = lists.find(use.term, part, counted.has(use.term) ? seen : undefined);
    if (list !== undefined) read += 1;
    return list;
  };
  return {
    isOver: () => isOver,
    sequencesOf: (clause) => {
      const { sequences = [], expansions = [] } = plans.get(clause) ?? {};
      for (const { prefix, terms } of expansions) lists.readAhead(prefix, terms, isLate, seen);
      return sequences.map((words) => words.map((uses) => uses.flatMap((use) => find(use) ?? [])));
    },
  };
}

/** Share of a query's memory that a single prefix may take. A prefix stands for many words. */
const PREFIX_SHARE = 1 / 4;

interface ReadingCosts {
  /** Memory for the lists of a term. */
  readonly bytesOf: (term: string) => number;
  /** Fixed memory per query word. */
  readonly bytesPerWord: number;
  /** Memory for all lists of a query. */
  readonly budgetBytes: number;
}

/**
 * The terms of a prefix that fit in its share of the memory; the first one always does.
 *
 * @param terms - the commonest first
 */
function termsWithinBudget(terms: readonly string[], { bytesOf, budgetBytes }: ReadingCosts): readonly string[] {
  let left = budgetBytes * PREFIX_SHARE;
  const over = terms.findIndex((term, at) => {
    left -= bytesOf(term);
    return at > 0 && left < 0;
  });
  return over < 0 ? terms : terms.slice(0, over);
}

/**
 * The clauses that are dropped because their lists would need too much memory; nearly always none. The commonest words
 * are dropped first, because they are the least selective.
 *
 * @throws {FullTextError} `TOO_COMMON` when all clauses would be dropped, or one of the condition
 */
function tooCommon(query: IndexQuery, plans: ReadonlyMap<Clause, Plan>, costs: ReadingCosts): ReadonlySet<Clause> {
  const requested = query.groups.flat();
  const tested = testedClauses(query);
  const costed = Array.from(plans, ([clause, plan]) => ({ clause, ...memoryCostOf(plan, costs) })).toSorted(
    (a, b) => a.bytes - b.bytes,
  );
  const read = new Set<string>();
  const unread = new Set<Clause>();
  let left = costs.budgetBytes;
  for (const { clause, terms, fixedBytes } of costed) {
    // A repeated word is read once.
    const fresh = terms.filter((term) => !read.has(term));
    const bytes = fixedBytes + sum(fresh.map(costs.bytesOf));
    if (bytes > left) {
      unread.add(clause);
      continue;
    }
    left -= bytes;
    for (const term of fresh) read.add(term);
  }
  if (requested.length > 0 && requested.every((clause) => unread.has(clause))) {
    throw new FullTextError("TOO_COMMON", { words: requested.map(writtenAs) });
  }
  const needed = tested.filter((clause) => unread.has(clause));
  if (needed.length > 0) throw new FullTextError("TOO_COMMON", { words: needed.map(writtenAs) });
  return unread;
}

function memoryCostOf({ sequences }: Plan, { bytesOf, bytesPerWord }: ReadingCosts) {
  const terms = [...new Set(sequences.flat(2).map(({ term }) => term))];
  const fixedBytes = bytesPerWord * Math.max(0, ...sequences.map(({ length }) => length));
  return { terms, fixedBytes, bytes: fixedBytes + sum(terms.map(bytesOf)) };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

/** The clause in query syntax. */
function writtenAs({ kind, text, exact }: Clause): string {
  if (kind === "prefix") return `${text}*`;
  return exact ? `"${text}"` : text;
}
