/** Dates in the parameters of requests, in the spellings of `contract/input/date-input.ts`. */
import Type from "typebox";
import {
  DATE_EXAMPLES,
  dateProblemText,
  MAX_DATE_CHARS,
  type Period,
  parseDate,
} from "../../contract/input/date-input.ts";
import { HttpProblem } from "../responses/problem.ts";

export const typedDate = (description: string) =>
  Type.String({ maxLength: MAX_DATE_CHARS, description: `${description}: ${DATE_EXAMPLES}` });

/** Programs send any prefix of a timestamp, such as `20141` for October to December. */
const ODD_PREFIX = /^\d{4}(?:[01]|(?:0[1-9]|1[0-2])(?:[0-3]|\d\d[0-2]|(?:\d\d){2,3}[0-5]))$/;

/**
 * The period that a parameter of a read names; `undefined` if it is absent or empty.
 *
 * @throws {HttpProblem} `bad-query`, with the parameter and the cause
 */
export function periodIn(parameter: string, typed = ""): Period | undefined {
  if (typed.trim() === "") return undefined;
  if (ODD_PREFIX.test(typed)) return { from: typed, to: typed };
  const date = parseDate(typed);
  if ("cause" in date) throw new HttpProblem("bad-query", `${parameter}: ${dateProblemText(date)}`);
  return date;
}
