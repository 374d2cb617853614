/**
 * Reads the operators and brackets of a typed query. `OR` joins only its neighbours, so it binds more tightly than `AND`
 * and than a space. Pure.
 */
import type { Expression } from "../../archive/services/search-services.ts";
import { parsePeriod } from "../../contract/input/date-input.ts";
import { type PartToken, type Token, tokensOf } from "../../protocol/query-tokens.ts";
import { badQuery } from "../errors.ts";
import { joined, leavesOf, negationOf, operandsOf } from "./expression.ts";

/**
 * Longer queries are probably pasted texts. They are refused, because searching for their first words only would not
 * help.
 */
export const QUERY_LIMITS = { chars: 1_000, parts: 32, depth: 8 } as const;

export const WORD_CHARACTER = /[\p{L}\p{N}]/u;

/** A word, phrase, prefix or filter. */
export interface Part extends Pick<PartToken, "negated" | "field" | "isQuoted"> {
  readonly value: string;
}

export interface TypedQuery {
  /** A page must meet all of these. */
  readonly required: readonly Expression<Part>[];
  /** Whether the query has more than the plain syntax. Pages that lack a word then never match. */
  readonly isBoolean: boolean;
  /** Whether `OR` meets `AND` or `NOT` without brackets. Search engines differ in how they read that. */
  readonly isAmbiguous: boolean;
}

/** `words`, or the field of a filter. */
export function kindOf({ field }: Pick<Part, "field">): string {
  if (field === undefined || field === "title") return "words";
  return field === "site" ? "host" : field;
}

/** The kind of a part or of alternatives of one kind; `undefined` for exclusions and for anything else. */
export function kindOfAlternatives(expression: Expression<Part>): string | undefined {
  const kinds = new Set(
    operandsOf("OR", expression).map((one) => ("operator" in one || one.negated ? "" : kindOf(one))),
  );
  const [kind] = kinds;
  return kinds.size === 1 && kind !== "" ? kind : undefined;
}

/** Whether it is a year, alternative years, or the exclusion of one. */
export function isAboutYears(expression: Expression<Part>): boolean {
  return "operator" in expression ? kindOfAlternatives(expression) === "year" : expression.field === "year";
}

export function textOf({ negated, field, value, isQuoted }: Part): string {
  return `${negated ? "-" : ""}${field === undefined ? "" : `${field}:`}${isQuoted ? `"${value}"` : value}`;
}

export function withinLimit(text: string): string {
  if (text.length > QUERY_LIMITS.chars) throw badQuery(`shorten the query: at most ${QUERY_LIMITS.chars} characters`);
  return text;
}

export const tooManyParts = (): Error => badQuery(`use fewer words: at most ${QUERY_LIMITS.parts}`);

/** @throws {SearchError} `BAD_QUERY` with what to change */
export function readQuery(text: string): TypedQuery {
  const all = withLoneOperatorsAsWords(tokensOf(withinLimit(text)));
  const hasOperators = all.some((token) => isOperator(token) || isExclusion(token));
  // Without operators, brackets are punctuation and need not be balanced.
  const tokens = hasOperators ? tidied(all) : all.filter(({ kind }) => kind === "part");
  const parser = new Parser(tokens);
  const required = operandsOf("AND", parser.query());
  const isBoolean = tokens.some(({ kind }) => kind !== "part" && kind !== "OR") || !required.every(isPlain);
  if (isBoolean) refuseUnsuitable(required);
  return { required, isBoolean, isAmbiguous: parser.isAmbiguous };
}

const isOperator = (token: Token | undefined): boolean =>
  token?.kind === "AND" || token?.kind === "OR" || token?.kind === "NOT";
const isExclusion = (token: Token): boolean => token.kind === "(" && token.negated;

function isPlain(expression: Expression<Part>): boolean {
  return !("operator" in expression) || kindOfAlternatives(expression) !== undefined;
}

export const badYears = (): Error => badQuery("write year:2014 or year:2010-2014, with the earlier year first");

/** Inclusive. Whole years only: peers parse the same text, and `2010-12` can mean a month or three years. */
export function yearsOf(text: string): { from: number; to: number } {
  const period = parsePeriod(text);
  if ("cause" in period || period.from.length > 4 || period.to.length > 4) throw badYears();
  return { from: Number(period.from), to: Number(period.to) };
}

/** As in `Portland (OR)`. */
function withLoneOperatorsAsWords(tokens: readonly Token[]): readonly Token[] {
  return tokens.map((token, at) => {
    if (!isOperator(token) || (tokens[at - 1]?.kind ?? "(") !== "(" || (tokens[at + 1]?.kind ?? ")") !== ")")
      return token;
    return { kind: "part", negated: false, field: undefined, values: [token.kind], isQuoted: true };
  });
}

/** Without punctuation, empty brackets, and an `OR` that joins nothing. */
function tidied(tokens: readonly Token[]): readonly Token[] {
  const kept: Token[] = [];
  for (const token of tokens) {
    if (token.kind === ")" && kept.at(-1)?.kind === "OR") kept.pop();
    if (token.kind === ")" && kept.at(-1)?.kind === "(") kept.pop();
    else if (isNeeded(token, kept.at(-1)?.kind ?? "(")) kept.push(token);
  }
  return kept.at(-1)?.kind === "OR" ? kept.slice(0, -1) : kept;
}

function isNeeded(token: Token, previous: Token["kind"]): boolean {
  if (token.kind === "OR") return previous !== "(" && previous !== "OR";
  if (token.kind !== "part") return true;
  return token.values.some((value) => (kindOf(token) === "words" ? WORD_CHARACTER.test(value) : value !== ""));
}

function refuseUnsuitable(required: readonly Expression<Part>[]): void {
  const parts = required.flatMap((one) => leavesOf(one));
  if (parts.length > QUERY_LIMITS.parts) throw tooManyParts();
  // A period selects captures, whereas operators combine texts.
  const { years = [], others = [] } = Object.groupBy(required, (one) => (isAboutYears(one) ? "years" : "others"));
  const isWithin = others.some((one) => leavesOf(one).some(({ field }) => field === "year"));
  if (isWithin || years.filter((one) => kindOfAlternatives(one) === "year").length > 1) {
    throw badQuery(
      "year: applies to the whole query: join years only to each other, with OR, such as year:2010-2014 OR year:2016",
    );
  }
  if (parts.every(({ negated }) => negated)) throw onlyExclusions();
}

export const onlyExclusions = (): Error =>
  badQuery("the query only excludes pages: add a word to search for, or a filter such as site:example.org");

const AS_TEXT = "or put the text in quotation marks";

class Parser {
  readonly #tokens: readonly Token[];
  #at = 0;
  isAmbiguous = false;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  query(): Expression<Part> {
    const query = this.#sequence(0);
    if (this.#next !== undefined) throw badQuery(`a closing bracket has no opening one: add (, remove ), ${AS_TEXT}`);
    return query;
  }

  get #next(): Token["kind"] | undefined {
    return this.#tokens[this.#at]?.kind;
  }

  #take(kind: Token["kind"]): boolean {
    const isNext = this.#next === kind;
    if (isNext) this.#at += 1;
    return isNext;
  }

  /** Up to a closing bracket or the end. After an operand, `NOT` excludes all that `OR` joins behind it. */
  #sequence(depth: number): Expression<Part> {
    const items = new Sequence();
    let hasOperator = false;
    let hasAlternatives = false;
    while ((this.#next ?? ")") !== ")") {
      const hasAnd = items.length > 0 && this.#take("AND");
      const hasNot = items.length > 0 && this.#take("NOT");
      const isBare = !hasAnd && this.#next !== "(";
      const operands = this.#alternatives(depth);
      const item = joined("OR", operands);
      items.add(hasNot ? negationOf(item) : item, isBare);
      hasOperator ||=
        hasAnd || hasNot || operands.some((one) => operands.length > 1 && "negated" in one && one.negated);
      hasAlternatives ||= operands.length > 1;
    }
    this.isAmbiguous ||= hasOperator && hasAlternatives;
    return items.expression;
  }

  #alternatives(depth: number): readonly Expression<Part>[] {
    const operands = [this.#operand(depth)];
    while (this.#take("OR")) operands.push(this.#operand(depth));
    return operands;
  }

  #operand(depth: number): Expression<Part> {
    let isNegated = false;
    while (this.#take("NOT")) isNegated = !isNegated;
    const token = this.#tokens[this.#at];
    if (token?.kind !== "part" && token?.kind !== "(") throw this.#missingOperand();
    this.#at += 1;
    const operand = token.kind === "part" ? partsOf(token) : this.#bracketed(depth + 1);
    return isNegated === token.negated ? operand : negationOf(operand);
  }

  #bracketed(depth: number): Expression<Part> {
    if (depth > QUERY_LIMITS.depth)
      throw badQuery(`use fewer brackets: at most ${QUERY_LIMITS.depth} within each other`);
    const inner = this.#sequence(depth);
    if (!this.#take(")")) throw badQuery(`an opening bracket is not closed: add ), remove (, ${AS_TEXT}`);
    return inner;
  }

  #missingOperand(): Error {
    const previous = this.#tokens[this.#at - 1];
    const [operator, side] = isOperator(previous) ? [previous?.kind, "after"] : [this.#next, "before"];
    return badQuery(`${operator} needs a word ${side} it: add one, or write "${operator}" to search for this word`);
  }
}

function partsOf({ field, values, isQuoted }: PartToken): Expression<Part> {
  return joined(
    "OR",
    values.map((value) => ({ negated: false, field, value, isQuoted })),
  );
}

/** Filters of one field that stand side by side are alternatives, as in `site:a.org site:b.org`. */
class Sequence {
  readonly #items: Expression<Part>[][] = [];
  readonly #filters = new Map<string, Expression<Part>[]>();

  get length(): number {
    return this.#items.length;
  }

  get expression(): Expression<Part> {
    return joined(
      "AND",
      this.#items.map((alternatives) => joined("OR", alternatives)),
    );
  }

  /** @param isBare - whether it has neither `AND` before it nor brackets around it */
  add(item: Expression<Part>, isBare: boolean): void {
    const kind = (isBare && kindOfAlternatives(item)) || "words";
    const alternatives = this.#filters.get(kind) ?? [];
    if (alternatives.push(item) === 1) this.#items.push(alternatives);
    if (kind !== "words") this.#filters.set(kind, alternatives);
  }
}
