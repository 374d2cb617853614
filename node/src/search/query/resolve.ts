/**
 * Resolves the words of a query to index terms, and reads their posting lists within the query's limits of memory and
 * time. All terms come from the analyser, whatever a user types.
 */

import { FullTextError } from "../index/errors.ts";
import { leavesOf } from "../syntax/expression.ts";
import { analyse, queryForms } from "../text/analyzer.ts";
import { foldWord } from "../text/tokens.ts";
import type { Clause, IndexQuery } from "./index-query.ts";
import type { SeenDocuments } from "./seen-documents.ts";
import { PREFIX_TERMS, SEEN_DOCUMENT_BYTES, type TermList, type TermLists } from "./term-lists.ts";

/** What resolving needs from the index. */
export interface TermLookup {
  readonly find: (term: string) => TermList | undefined;
  /** The commonest terms with this prefix. */
  readonly expand: (prefix: string) => readonly TermList[];
  readonly languages: readonly string[];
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
  /** Any of these sequences of terms matches; empty if the index does not have the word. */
  readonly forms: readonly (readonly TermList[])[];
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

function unitOf(terms: readonly (TermList | undefined)[]): Unit {
  const known = new Map(terms.flatMap((list) => (list === undefined ? [] : [[list.term, list] as const])));
  return { terms: [...known.values()] };
}

function resolvePrefix({ text, field }: Clause, lookup: TermLookup): ResolvedPart {
  const forms = queryForms(text, lookup.languages).filter((form) => form.length === 1);
  const exact = forms.flatMap(([term = ""]) => lookup.find(term) ?? []);
  const unit = unitOf([...lookup.expand(foldWord(text.toLowerCase())), ...exact]);
  return { units: [unit], field, forms: unit.terms.map((list) => [list]), relaxable: false };
}

function resolveWords({ text, field, exact }: Clause, lookup: TermLookup): ResolvedPart {
  const forms = queryForms(text, lookup.languages);
  const lists = forms.map((form) => form.map((term) => lookup.find(term)));
  // Counted independently of languages, so that an index with other languages has the same units.
  const units = Array.from({ length: analyse(text, undefined).length }, (_, position) =>
    unitOf(lists.map((form) => form[position])),
  );
  const present = lists.flatMap((form) => {
    const known = form.flatMap((list) => list ?? []);
    return known.length === form.length ? [known] : [];
  });
  return { units, field, forms: present, relaxable: !exact && field === "any" };
}

/** Resolves a clause; `undefined` if time ran out. A partial expansion of a prefix is enough. */
function resolveInTime(clause: Clause, lookup: TermLookup): ResolvedPart | undefined {
  const part = clause.kind === "prefix" ? resolvePrefix(clause, lookup) : resolveWords(clause, lookup);
  const isPart = clause.kind === "prefix" && part.forms.length > 0;
  return lookup.isOver() && !isPart ? undefined : part;
}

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
function unreadPart({ kind, text, field, exact }: Clause): ResolvedPart {
  const words = kind === "prefix" ? [text] : analyse(text, undefined);
  const units = words.map((word) => ({ terms: [], unread: word }));
  return { units, field, forms: [], relaxable: !exact && field === "any" };
}

/** Units of a query, the same in every index with this analyser. */
export function countUnits(groups: IndexQuery["groups"]): number {
  return groups
    .flat()
    .reduce((sum, { kind, text }) => sum + (kind === "prefix" ? 1 : analyse(text, undefined).length), 0);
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

function clausesOf(query: IndexQuery): readonly Clause[] {
  return [...testedClauses(query), ...query.groups.flat(), ...query.excluded];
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
const ALWAYS_READ = 4;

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

interface ReadingOptions {
  readonly languages: readonly string[];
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
export function loadQuery(
  query: IndexQuery,
  lists: TermLists,
  { languages, documents, seen, isLate, budgetBytes }: ReadingOptions,
): LoadedQuery {
  // Terms that are read without hidden documents, so that those do not decide what is left out.
  const seenBytes = new Map<string, number>();
  const bytesOf = (term: string): number => {
    if (seen === undefined) return UNPACKED_FACTOR * lists.lengthOf(term);
    const bytes = seenBytes.get(term) ?? SEEN_DOCUMENT_BYTES * lists.countSeen(term, seen);
    seenBytes.set(term, bytes);
    return bytes;
  };
  const costs: ReadingCosts = {
    // When time is up, only a few lists are read, regardless of their size.
    bytesOf: (term) => (isLate() ? 0 : bytesOf(term)),
    // Ranking keeps one byte for each document and word.
    bytesPerWord: documents,
    budgetBytes,
  };
  // The lists of a usual query fit in memory whatever its words are, so they need not be measured.
  const isSmall = termsOf(query, languages) * (UNPACKED_FACTOR * lists.longest(documents) + documents) <= budgetBytes;
  let isPrefixCut = false;
  const expand = (prefix: string): readonly string[] => {
    const { terms, counts, isCut } = lists.commonest(prefix, isLate, seen);
    if (!isSmall && seen !== undefined)
      for (const [term, count] of counts) seenBytes.set(term, SEEN_DOCUMENT_BYTES * count);
    const kept = isSmall ? terms : termsWithinBudget(terms, costs);
    isPrefixCut ||= kept.length < terms.length || isCut;
    return kept;
  };
  // Counting the visible documents takes as long as reading them. It is not needed if even all documents fit.
  const atMost = {
    ...costs,
    bytesOf: (term: string) => (isLate() ? 0 : (seenBytes.get(term) ?? lists.mostBytesOf(term))),
  };
  const mostBytes = () => sum(clausesOf(query).map((one) => memoryCostOf(one, { languages, expand }, atMost).bytes));
  const fits = isSmall || (seen !== undefined && mostBytes() <= budgetBytes);
  const unread = new Set(fits ? [] : tooCommon(query, { languages, expand }, costs));
  let read = 0;
  let isOver = false;
  const isTimeUp = (): boolean => {
    isOver ||= read >= ALWAYS_READ && isLate();
    return isOver;
  };
  const find = (term: string): TermList | undefined => {
    if (isTimeUp()) return undefined;
    read += 1;
    return seen !== undefined && seenBytes.has(term) ? lists.findSeen(term, seen) : lists.find(term);
  };
  const lookup: TermLookup = {
    find,
    languages,
    isOver: () => isOver,
    expand: (prefix) => (isTimeUp() ? [] : expand(prefix).flatMap((term) => find(term) ?? [])),
  };
  const resolved = resolveQuery(query, lookup, unread);
  return { resolved, leftOut: [...new Set(Array.from(unread, writtenAs))], isPrefixCut };
}

/** Upper bound for the number of terms searched. */
function termsOf(query: IndexQuery, languages: readonly string[]): number {
  const counts = clausesOf(query).map(
    ({ kind, text }) => queryForms(text, languages).flat().length + (kind === "prefix" ? PREFIX_TERMS : 0),
  );
  return counts.reduce((sum, count) => sum + count, 0);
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

interface TermsOf {
  readonly languages: readonly string[];
  readonly expand: (prefix: string) => readonly string[];
}

/**
 * The clauses that are dropped because their lists would need too much memory; nearly always none. The commonest words
 * are dropped first, because they are the least selective.
 *
 * @throws {FullTextError} `TOO_COMMON` when all clauses would be dropped, or one of the condition
 */
function tooCommon(query: IndexQuery, of: TermsOf, costs: ReadingCosts): ReadonlySet<Clause> {
  const requested = query.groups.flat();
  const tested = testedClauses(query);
  const costed = clausesOf(query)
    .map((clause) => ({ clause, ...memoryCostOf(clause, of, costs) }))
    .toSorted((a, b) => a.bytes - b.bytes);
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

function memoryCostOf({ kind, text }: Clause, { languages, expand }: TermsOf, { bytesOf, bytesPerWord }: ReadingCosts) {
  const forms = queryForms(text, languages);
  const terms = [...new Set([...forms.flat(), ...(kind === "prefix" ? expand(foldWord(text.toLowerCase())) : [])])];
  const fixedBytes = bytesPerWord * (kind === "prefix" ? 1 : Math.max(0, ...forms.map(({ length }) => length)));
  return { terms, fixedBytes, bytes: fixedBytes + sum(terms.map(bytesOf)) };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

/** The clause in query syntax. */
function writtenAs({ kind, text, exact }: Clause): string {
  if (kind === "prefix") return `${text}*`;
  return exact ? `"${text}"` : text;
}
