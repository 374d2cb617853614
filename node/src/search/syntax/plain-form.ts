/**
 * Rewrites a typed query into the plain syntax of the protocol, which peers of all versions understand. What that syntax
 * cannot say becomes a condition. This archive searches for the result too, so that all count the same words. Pure.
 */
import type { Expression } from "../../archive/services/search-services.ts";
import type { SearchRequestMessage } from "../../protocol/search-messages.ts";
import { fold, joined, leavesOf } from "./expression.ts";
import {
  kindOf,
  kindOfAlternatives,
  onlyExclusions,
  type Part,
  QUERY_LIMITS,
  readQuery,
  textOf,
} from "./typed-query.ts";
import { withOnePeriod } from "./year-gaps.ts";

export type PlainForm = Pick<SearchRequestMessage, "query" | "condition">;

type Requirements = readonly Expression<Part>[];

/** A request must have a query, and this one has no part. */
const NO_PARTS = "*";

/**
 * Begins a phrase whose words must occur as written. Quotation marks alone cannot say that, because they also keep the
 * words of a query with operators from being left out. A peer that does not know the mark reads it as punctuation.
 */
export const AS_WRITTEN = "=";

/** @throws {SearchError} `BAD_QUERY` with what to change */
export function plainFormOf(typed: string): PlainForm {
  const { required: all, isBoolean } = readQuery(typed);
  // Exclusions alone are searched for as words.
  const excludes = all.some((one) => leavesOf(one).some(({ negated }) => !negated));
  const marked = (part: Part): Part => (part.isQuoted || (excludes && part.negated) ? asWritten(part) : part);
  const { required, gaps } = withOnePeriod(all.map((one) => fold<Part, Expression<Part>>(one, marked, joined)));
  const form = isBoolean ? exactFormOf(required) : { query: plainText(required) };
  if (gaps.length === 0) return form;
  if (required.every((one) => "negated" in one && one.negated)) throw onlyExclusions();
  const without = postfixOf(joined("AND", gaps));
  return { ...form, condition: form.condition === undefined ? without : [...form.condition, ...without, "AND"] };
}

function exactFormOf(required: Requirements): PlainForm {
  const exact = required.map((one) => fold<Part, Expression<Part>>(one, exactly, joined));
  const { plain, others } = divided(exact);
  const equivalent = others.length === 0 ? plain : plainEquivalent(exact);
  if (equivalent !== undefined) {
    if (equivalent.every((one) => kindOfAlternatives(one) === undefined)) throw onlyExclusions();
    return { query: plainText(equivalent) };
  }
  // Only the words of the query count for ranking and snippets, so it repeats those of the condition.
  const ranked = others.filter(needsWord).map((one) => joined("OR", leavesOf(one).filter(isWantedWord)));
  return { query: plainText([...plain, ...ranked]) || NO_PARTS, condition: postfixOf(joined("AND", others)) };
}

/** @param required - parts, and alternatives of one kind */
export function plainText(required: Requirements): string {
  const texts = required.map((one) =>
    leavesOf(one)
      .map(textOf)
      .join(["words", "year"].includes(kindOfAlternatives(one) ?? "") ? " OR " : " "),
  );
  return texts.join(" ");
}

/** An excluded word must not remove the pages that only have another word with its stem. A prefix has no stem. */
function asWritten(part: Part): Part {
  if (kindOf(part) !== "words" || (!part.isQuoted && part.value.endsWith("*"))) return part;
  return { ...part, value: `${AS_WRITTEN}${part.value}`, isQuoted: true };
}

/** In the plain syntax, a quoted word finds the same pages, and is never left out when few pages match. */
function exactly(part: Part): Part {
  if (kindOf(part) !== "words" || part.isQuoted) return part;
  // A minus before another one would not exclude.
  if (part.value.endsWith("*")) return { ...part, value: part.value.replace(/^-+/, "") };
  return { ...part, value: part.value.replace(/^=+/, ""), isQuoted: true };
}

/** The plain syntax has any number of exclusions and of lists of words, and one list of values for each filter. */
function divided(required: Requirements): { readonly plain: Requirements; readonly others: Requirements } {
  const fields = new Set<string>();
  const isPlain = (one: Expression<Part>): boolean => {
    const kind = kindOfAlternatives(one);
    if (kind === undefined) return !("operator" in one);
    return kind === "words" || fields.size < fields.add(kind).size;
  };
  const { plain = [], others = [] } = Object.groupBy(required, (one) => (isPlain(one) ? "plain" : "others"));
  return { plain, others };
}

const isWantedWord = (part: Part): boolean => !part.negated && kindOf(part) === "words";

/** Whether every page that meets the expression has one of its words. */
function needsWord(expression: Expression<Part>): boolean {
  return fold(expression, isWantedWord, (operator, needs) =>
    operator === "AND" ? needs.includes(true) : !needs.includes(false),
  );
}

function postfixOf(expression: Expression<Part>): string[] {
  return fold(
    expression,
    (part) => [textOf(part)],
    (operator, operands) => operands.flatMap((items, at) => (at === 0 ? items : [...items, operator])),
  );
}

/** `(a AND b) OR c` is `a OR c  b OR c`. `undefined` if the plain syntax cannot say it within its limits. */
function plainEquivalent(required: Requirements): Requirements | undefined {
  const parts = [...new Map(required.flatMap((one) => leavesOf(one)).map((part) => [textOf(part), part])).values()];
  const bits = new Map(parts.map((part, at) => [textOf(part), 1n << BigInt(at)]));
  const bitOf = (part: Part): bigint => bits.get(textOf(part)) ?? 0n;
  const clauses = fold<Part, NormalForm>(
    joined("AND", required),
    (part) => [bitOf(part)],
    (operator, forms) => forms.reduce(operator === "AND" ? both : either),
  );
  const lists = clauses?.map((clause) => parts.filter((part) => (clause & bitOf(part)) !== 0n));
  if (lists === undefined || lists.flat().length > QUERY_LIMITS.parts) return undefined;
  const { plain, others } = divided(lists.map((list) => joined("OR", list)));
  return others.length === 0 && Buffer.byteLength(plainText(plain)) <= QUERY_LIMITS.chars ? plain : undefined;
}

/** Conjunctive normal form: each number has a bit for each of its alternatives. `undefined`: it is too long. */
type NormalForm = readonly bigint[] | undefined;

/** The normal form can grow exponentially. */
const MAX_CLAUSES = 4 * QUERY_LIMITS.parts;

function both(a: NormalForm, b: NormalForm): NormalForm {
  return a && b && a.length + b.length <= MAX_CLAUSES ? withoutImplied([...a, ...b]) : undefined;
}

function either(a: NormalForm, b: NormalForm): NormalForm {
  if (a === undefined || b === undefined || a.length * b.length > MAX_CLAUSES) return undefined;
  return withoutImplied(a.flatMap((one) => b.map((other) => one | other)));
}

/** Beside `a`, `a OR b` says nothing. */
function withoutImplied(clauses: readonly bigint[]): readonly bigint[] {
  const distinct = [...new Set(clauses)];
  return distinct.filter((clause) => !distinct.some((other) => other !== clause && (other & clause) === other));
}
