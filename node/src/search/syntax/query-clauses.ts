/**
 * Says whether a parsed query needs words exactly as they are written ("ferns"), and not just their stems ("fern"). Also
 * converts a query so that it matches by stems alone, as in archives of earlier releases. Pure.
 */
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
 * Whether an index that stores only word stems may miss hits of the query. That happens in two cases. An excluded quoted word
 * such as `-"ferns"` also excludes the pages with "fern". And a prefix such as `runni*` is longer than the stored stem "run".
 */
export function mayLoseHitsByStems(query: Clauses): boolean {
  return signedClauses(query).some(({ clause, negated }) => clause.asWritten && (negated || clause.kind === "prefix"));
}

export function isMatchedByStems(query: Clauses): boolean {
  return signedClauses(query).some(({ clause }) => clause.byStems === true);
}

/**
 * Converts a query so that all its words match by their stems, even quoted ones. That is how a peer of an earlier release,
 * which lacks the protocol feature `word-forms`, understands the query.
 */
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
 * The languages in which the words of a query are stemmed. Usually these are the languages of this index, because a stem
 * counts only in pages of its language. In a query with `byStems`, every stem counts in every page, so the languages of other
 * archives, in `query.languages`, are added.
 *
 * @param own - the languages of the pages in this archive's index
 */
export function stemLanguagesOf(
  query: Clauses & { readonly languages?: readonly string[] },
  own: readonly string[],
): readonly string[] {
  return isMatchedByStems(query) ? [...new Set([...own, ...(query.languages ?? [])])] : own;
}
