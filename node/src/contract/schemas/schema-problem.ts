/** Explains why a value does not match a schema. Pure. */
import type { TSchema } from "typebox";
import Value from "typebox/value";
import type { FieldProblem } from "../settings/entry-kind.ts";

/** A schema as plain data. */
interface Shape {
  readonly const?: unknown;
  readonly examples?: readonly string[];
  readonly anyOf?: readonly Shape[];
  readonly items?: Shape;
  readonly properties?: Readonly<Record<string, Shape>>;
}

/** @returns the first problem; `undefined` if the value is valid */
export function schemaProblemOf(schema: TSchema, value: unknown): FieldProblem | undefined {
  if (Value.Check(schema, value)) return undefined;
  const [first] = Value.Errors(schema, value);
  const path = first?.instancePath ?? "";
  const problem = adviceFor(shapeAt(schema, path), first?.keyword) ?? first?.message;
  return { path, problem: problem ?? "does not match the schema" };
}

function shapeAt(schema: TSchema, pointer: string): Shape {
  let shape: Shape | undefined = schema as unknown as Shape;
  for (const name of pointer.split("/").slice(1)) shape = shape?.items ?? shape?.properties?.[name];
  return shape ?? {};
}

/** The values of an enum, or examples in place of a regular expression. */
function adviceFor({ anyOf = [], examples }: Shape, failedKeyword: string | undefined): string | undefined {
  if (failedKeyword === "pattern" && examples !== undefined) return `write a value such as ${examples.join(" or ")}`;
  const words = anyOf.map((one) => one.const);
  return words.length === 0 || words.includes(undefined) ? undefined : `write one of: ${words.join(", ")}`;
}
