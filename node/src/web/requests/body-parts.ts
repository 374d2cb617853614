/**
 * Counts the parts of a large body before it is parsed. A parsed value or field takes many times its length in memory, so
 * a limit of bytes alone does not protect the heap.
 */
import { HttpProblem } from "../responses/problem.ts";

const MAX_JSON_VALUES = 1_500_000;
/** A list and an object each count once more, and a member twice. */
const COSTS: Readonly<Record<string, number>> = { ",": 1, "[": 1, "{": 1, ":": 2 };
/** Up to this length, texts are not counted: a change of 10,000 sites may be full of short exclusions. */
const FREE_TEXTS_CHARS = 16 * 1024 ** 2;
/** Enough for a form that selects all sites of a collection. */
const MAX_FORM_FIELDS = 100_000;

const tooMany = (parts: string) =>
  new HttpProblem("payload-too-large", `the body has too many ${parts}: send it in parts`);

/** @param text - need not be valid JSON @throws {HttpProblem} `payload-too-large` */
export function checkJsonValues(text: string): void {
  if (text.length <= MAX_JSON_VALUES) return;
  const textCost = Number(text.length > FREE_TEXTS_CHARS);
  const costAt = (at: number) => (text.startsWith('",', at - 1) ? textCost : (COSTS[text.charAt(at)] ?? 0));
  let values = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at += 1) {
    const char = text.charAt(at);
    if (char === '"') isInString = !isInString;
    else if (isInString) at += Number(char === "\\");
    else values += costAt(at);
    if (values > MAX_JSON_VALUES) throw tooMany("values");
  }
}

/** @throws {HttpProblem} `payload-too-large` */
export function checkFormFields(body: string | Buffer, separator: string): void {
  let fields = 0;
  for (let at = body.indexOf(separator); at !== -1; at = body.indexOf(separator, at + separator.length))
    if (++fields > MAX_FORM_FIELDS) throw tooMany("fields");
}
