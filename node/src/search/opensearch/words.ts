/** Turns the words of a query into terms, with the analyser of the embedded index, and these into queries of OpenSearch. */
import type { Clause, Condition, IndexQuery, Level } from "../query/index-query.ts";
import { levelsOf, plainGroupsAt } from "../query/relaxation.ts";
import { fold, leavesOf } from "../syntax/expression.ts";
import { analyse } from "../text/analyzer.ts";
import { WORD_FIELDS } from "./documents.ts";
import { anyFilter } from "./filters.ts";
import { all, any, type Hit, type Query, type SearchSession } from "./requests.ts";
import { readDocuments } from "./stored-documents.ts";
import {
  documentsOf,
  havingAny,
  type IndexContent,
  isAsWritten,
  prefixesOf,
  type Sequence,
  sequencesOf,
  type Term,
  type Unit,
} from "./terms.ts";

/** The prefixes of a query share this many terms for scoring. Each is a clause, of which OpenSearch allows 1,024. */
const PREFIX_TERMS = 256;
/** The terms that a prefix expands to are taken from a few samples of this many documents. */
const SAMPLED_DOCUMENTS = 30;
const SAMPLING_ROUNDS = 4;

export interface MatchingWords {
  readonly groups: readonly { readonly query: Query; readonly relaxable: boolean }[];
  readonly excluded: readonly Query[];
  /** The condition, if the query has one. */
  readonly required: readonly Query[];
}

export interface ResolvedWords extends MatchingWords {
  readonly units: readonly Unit[];
}

interface Lookup extends IndexContent {
  readonly session: SearchSession;
  /** Terms of other documents must not be revealed. */
  readonly visible: Query;
}

/** Whether documents without written forms can match a query wrongly, or be missed. */
export function needsForms({ groups, excluded, condition }: IndexQuery): boolean {
  const tested = leavesOf(condition).flatMap((leaf) => ("clause" in leaf ? leaf.clause : []));
  return [...groups.flat(), ...excluded, ...tested].some(isAsWritten);
}

export async function resolveWords(query: IndexQuery, lookup: Lookup): Promise<ResolvedWords> {
  const prefixes = query.groups.flat().flatMap((clause) => prefixesOf(clause, lookup));
  const limit = Math.floor(PREFIX_TERMS / Math.max(1, prefixes.length));
  const unitsOf = (clause: Clause) =>
    clause.kind === "prefix" ? prefixUnits(clause, lookup, limit) : wordUnits(clause, lookup);
  const units = (await Promise.all(query.groups.flat().map(async (clause) => unitsOf(clause)))).flat();
  return { ...matchingWords(query, lookup), units };
}

/** The part of {@link resolveWords} that decides what matches. */
export function matchingWords({ groups, excluded, condition }: IndexQuery, content: IndexContent): MatchingWords {
  return {
    groups: groups.map((clauses) => ({
      query: any(clauses.map((clause) => queryOf(clause, content))),
      relaxable: clauses.every(({ kind, exact, field }) => kind === "words" && !exact && field === "any"),
    })),
    excluded: excluded.map((clause) => queryOf(clause, content)),
    required: condition === undefined ? [] : [conditionQuery(condition, content)],
  };
}

function conditionQuery(condition: Condition, content: IndexContent): Query {
  return fold(
    condition,
    (leaf) => {
      const query = "clause" in leaf ? queryOf(leaf.clause, content) : anyFilter(leaf.filters);
      return leaf.negated ? all([], [query]) : query;
    },
    (operator, queries) => (operator === "AND" ? all(queries) : any(queries)),
  );
}

/** In an order by date, pages that lack words would be mixed with the others. */
export function levelsFor({ order }: IndexQuery, words: MatchingWords): readonly Level[] {
  return order === undefined ? levelsOf(words) : [0];
}

/** The documents that match at a level of relaxation. */
export function matchingAt(level: Level, { groups, excluded, required }: MatchingWords): Query {
  const queries = (relaxable: boolean) =>
    groups.filter((group) => group.relaxable === relaxable).map(({ query }) => query);
  const plain = queries(true);
  if (level === 0) return all([...queries(false), ...plain, ...required], excluded);
  const enough = { bool: { should: plain, minimum_should_match: plainGroupsAt(level, plain.length) } };
  return all([...queries(false), enough, ...required], excluded);
}

function queryOf(clause: Clause, content: IndexContent): Query {
  return havingAny(sequencesOf(clause, content), prefixesOf(clause, content), clause.field);
}

function termsAt(at: number, sequences: readonly Sequence[]): readonly Term[] {
  return sequences.flatMap(({ place, tokens }) => tokens.slice(at, at + 1).map((token) => ({ place, token })));
}

function wordUnits(clause: Clause, content: IndexContent): readonly Unit[] {
  const sequences = sequencesOf(clause, content);
  // Counted without regard to languages, so that every archive has the same units.
  return analyse(clause.text, undefined).map((_term, at) => ({
    terms: termsAt(at, sequences),
    prefixes: [],
    isSampled: false,
  }));
}

async function prefixUnits(clause: Clause, lookup: Lookup, limit: number): Promise<readonly Unit[]> {
  const prefixes = prefixesOf(clause, lookup);
  const expanded = await Promise.all(prefixes.map((prefix) => expand(prefix, lookup, limit)));
  const terms = [...expanded.flatMap((one) => one.terms), ...termsAt(0, sequencesOf(clause, lookup))];
  return [{ terms, prefixes, isSampled: expanded.some(({ isSampled }) => isSampled) }];
}

/**
 * The commonest terms with a prefix. OpenSearch cannot list the terms of a text field, so they are read from matching documents. Each
 * round asks for documents with a term that is not known yet.
 */
async function expand({ place, token: prefix }: Term, { session, visible }: Lookup, limit: number) {
  const field = WORD_FIELDS[place.of].any;
  const documents = new Map<string, number>();
  let isAll = false;
  for (let round = 0; round < SAMPLING_ROUNDS && !isAll && documents.size < limit; round += 1) {
    const { hits } = await session.search<Hit<never, { doc: [number]; text_bytes?: [number] }>>({
      query: all([visible, ...documentsOf(place), otherTerms(field, prefix, [...documents.keys()])]),
      size: SAMPLED_DOCUMENTS,
      track_total_hits: SAMPLED_DOCUMENTS + 1,
      sort: ["tie"],
      stored_fields: "_none_",
      docvalue_fields: ["doc", "text_bytes"],
      ...session.timeout,
    });
    const found = hits.hits.map(({ fields }) => ({ doc: fields.doc[0], sizeBytes: fields.text_bytes?.[0] ?? 0 }));
    for await (const document of readDocuments(session, found, visible)) {
      const terms = (document[field] ?? []).flatMap((text) => tokensWith(prefix, text));
      for (const term of new Set(terms)) documents.set(term, (documents.get(term) ?? 0) + 1);
    }
    isAll = hits.total.value <= SAMPLED_DOCUMENTS;
  }
  const commonest = [...documents].toSorted(([a, before], [b, after]) => after - before || (a < b ? -1 : 1));
  return {
    terms: commonest.slice(0, limit).map(([token]) => ({ place, token })),
    isSampled: !isAll || commonest.length > limit,
  };
}

function tokensWith(prefix: string, text: string): readonly string[] {
  const tokens: string[] = [];
  for (let start = text.indexOf(prefix); start >= 0; start = text.indexOf(prefix, start + 1)) {
    if (start > 0 && text[start - 1] !== " ") continue;
    const end = text.indexOf(" ", start);
    tokens.push(text.slice(start, end < 0 ? undefined : end));
  }
  return tokens;
}

/** Matches the terms with a prefix, except for known ones: the ranges between these, in Lucene's order of bytes. */
function otherTerms(field: string, prefix: string, known: readonly string[]): Query {
  const sorted = known.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  const ranges = [...sorted, `${prefix}\u{10ffff}`].map((lt, at) =>
    at === 0 ? { gte: prefix, lt } : { gt: sorted[at - 1], lt },
  );
  return any(ranges.map((range) => ({ range: { [field]: range } })));
}
