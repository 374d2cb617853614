/** Reduces a document to what its schema accepts, so that one invalid peer or policy does not hold back the others. Pure. */
import type { TArray, TObject, TSchema } from "typebox";
import { Value } from "typebox/value";
import type { DocumentProblem } from "../../documents/issued-documents.ts";

export interface Validated<T> {
  readonly content: T;
  /** The first value that was omitted or replaced. */
  readonly problem: DocumentProblem | undefined;
}

export interface DocumentRules<T> {
  readonly document: string;
  readonly schema: TObject;
  /** The strictest values of the required members that are not lists. */
  readonly strictest?: Partial<T>;
}

/** Omits invalid items of lists and other invalid members, unless `strictest` has a value for them. */
export function validMembers<T extends object>(
  wanted: T,
  { document, schema, strictest }: DocumentRules<T>,
): Validated<T> {
  let first: DocumentProblem | undefined;
  const members = Object.entries(wanted).flatMap(([name, value]: [string, unknown]) => {
    const expected = schema.properties[name];
    const problem = expected && schemaProblem(document, expected, value);
    if (expected === undefined || problem === undefined) return [[name, value]];
    first ??= { ...problem, path: `/${name}${problem.path}` };
    const valid = Array.isArray(value) ? validItems(expected as List, value) : strictest?.[name as keyof T];
    return valid === undefined ? [] : [[name, valid]];
  });
  return { content: Object.fromEntries(members) as T, problem: first };
}

type List = TArray & { readonly maxItems?: number };

function validItems({ items, maxItems }: List, values: readonly unknown[]): readonly unknown[] {
  return values.filter((value) => Value.Check(items, value)).slice(0, maxItems);
}

export function schemaProblem(document: string, schema: TSchema, value: unknown): DocumentProblem | undefined {
  const [error] = Value.Check(schema, value) ? [] : Value.Errors(schema, value);
  return error && { document, path: error.instancePath, problem: error.message };
}
