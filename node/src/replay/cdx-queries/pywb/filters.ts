/**
 * The parameter `filter=` of pywb's CDX server. `field:text`: the field contains the text; `=field:text`: it equals the
 * text; `~field:regex`: it begins with a match. `!` before any of these negates it. Without a colon, the whole index
 * line is compared.
 *
 * Regular expressions are untrusted, so they run on RE2, whose time grows only linearly with the text. RE2 has no
 * look-around and no back references.
 */
import type { RE2JS } from "re2js";
import { compilePattern } from "../../../platform/config/url-patterns.ts";
import { badQuery } from "../errors.ts";
import { fieldName, fieldValue, indexLine, type PywbRow } from "./row.ts";

/** A query has at most this many filters, because every row is tested by each. */
const MAX_FILTERS = 32;
/** Longest filter. The time that an expression takes for each character grows with its own length. */
const MAX_FILTER_CHARS = 512;

export interface RowFilters {
  keeps(row: PywbRow): boolean;
  /** Characters that expressions have been run over so far. This measures how long the thread was busy. */
  readonly worked: number;
}

interface Test {
  readonly field: string;
  readonly invert: boolean;
  readonly matches: (value: string) => boolean;
}

/**
 * @param lineOf - what filters without a field are matched against
 * @throws {CdxError} `BAD_QUERY`
 */
export function createFilters(texts: readonly string[], lineOf: (row: PywbRow) => string = indexLine): RowFilters {
  if (texts.length > MAX_FILTERS) throw badQuery("filter", `at most ${MAX_FILTERS} of them`);
  const progress = { characters: 0 };
  const tests = texts.map((text) => parse(text, progress));
  return {
    keeps: (row) =>
      tests.every(({ field, matches, invert }) => {
        const value = field === "" ? lineOf(row) : (fieldValue(row, field) ?? "");
        return matches(value) !== invert;
      }),
    get worked() {
      return progress.characters;
    },
  };
}

function parse(text: string, progress: { characters: number }): Test {
  if (text.length > MAX_FILTER_CHARS) throw badQuery("filter", `at most ${MAX_FILTER_CHARS} characters`);
  const invert = text.startsWith("!");
  const rest = invert ? text.slice(1) : text;
  const kind = rest.startsWith("=") ? "exact" : rest.startsWith("~") ? "regex" : "contains";
  const body = kind === "contains" ? rest : rest.slice(1);
  const colon = body.indexOf(":");
  const field = colon === -1 ? "" : fieldName(body.slice(0, colon));
  return { field, invert, matches: matcher(kind, body.slice(colon + 1), progress) };
}

function matcher(
  kind: "exact" | "regex" | "contains",
  wanted: string,
  progress: { characters: number },
): (value: string) => boolean {
  if (kind === "exact") return (value) => value === wanted;
  if (kind === "contains") return (value) => value.includes(wanted);
  const expression = compile(wanted);
  return (value) => {
    progress.characters += value.length;
    return expression.matcher(value).lookingAt();
  };
}

function compile(text: string): RE2JS {
  try {
    return compilePattern(text);
  } catch (cause) {
    throw badQuery("filter", "not an expression of RE2 syntax (it has no look-around or back references)", { cause });
  }
}
