/** Says whether a parsed query depends on the written forms of words, and makes it match by stems instead. Pure. */
import type { Clause, Condition, ConditionLeaf, ParsedQuery } from "../../archive/services/search-services.ts";
import { fold, joined, leavesOf } from "./expression.ts";

type Clauses = Pick<ParsedQuery, "groups" | "excluded" | "condition">;
type SignedClause = Extract<ConditionLeaf, { readonly clause: Clause }>;

/** Every word and phrase of a query, and whether it is negated. */
export function signedClauses({ groups, excluded, condition }: Clauses): readonly SignedClause[] {
  return [
    ...leavesOf(condition).flatMap((leaf) => ("clause" in leaf ? leaf : [])),
    ...groups.flat().map((clause) => ({ clause, negated: false })),
    ...excluded.map((clause) => ({ clause, negated: true })),
  ];
}

/** Whether the query has quoted words or prefixes, which an index of stems cannot match exactly. */
export function needsWrittenForms(query: Clauses): boolean {
  return signedClauses(query).some(({ clause }) => clause.asWritten);
}

/**
 * Whether an index of stems may miss hits of the query. That happens with an excluded quoted word, whose stem excludes too
 * many pages, and with a prefix, which may be longer than the stems of its words.
 */
export function mayLoseHitsByStems(query: Clauses): boolean {
  return signedClauses(query).some(({ clause, negated }) => clause.asWritten && (negated || clause.kind === "prefix"));
}

export function isMatchedByStems(query: Clauses): boolean {
  return signedClauses(query).some(({ clause }) => clause.byStems === true);
}

/** The query as a node without the feature `word-forms` understands it. */
export function matchedByStems<Query extends Clauses>(query: Query): Query {
  const { groups, excluded, condition } = query;
  const byStems = (clause: Clause): Clause => ({ ...clause, asWritten: false, byStems: true });
  const tested =
    condition &&
    fold(condition, (leaf): Condition => ("clause" in leaf ? { ...leaf, clause: byStems(leaf.clause) } : leaf), joined);
  return {
    ...query,
    groups: groups.map((group) => group.map(byStems)),
    excluded: excluded.map(byStems),
    ...(tested && { condition: tested }),
  };
}

/**
 * The languages in which the words of a query are stemmed. Those of other archives matter only when matching by stems,
 * because otherwise a stem counts only in pages of its language.
 *
 * @param own - those of the index
 */
export function stemLanguagesOf(
  query: Clauses & { readonly languages?: readonly string[] },
  own: readonly string[],
): readonly string[] {
  return isMatchedByStems(query) ? [...new Set([...own, ...(query.languages ?? [])])] : own;
}
