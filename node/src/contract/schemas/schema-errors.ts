/** The errors of a value from outside, which may have millions of items. Pure. */
import Type, { type TSchema } from "typebox";
import Value from "typebox/value";

type SchemaErrors = ReturnType<typeof Value.Errors>;

/** A shorter list costs too little to be treated apart. */
const LONG_LIST = 1_000;

/** Like `Value.Errors`, which takes seconds for a million items, but a list that is far too long is the only error. */
export function schemaErrors(schema: TSchema, value: unknown): SchemaErrors {
  const [tooLong] = overlongLists(schema, value, "");
  return tooLong === undefined ? Value.Errors(schema, value) : [tooLong];
}

function* overlongLists(schema: TSchema, value: unknown, instancePath: string): Generator<SchemaErrors[number], void> {
  if (typeof value !== "object" || value === null) return;
  if (Type.IsObject(schema)) {
    for (const [name, member] of Object.entries(schema.properties))
      yield* overlongLists(member, Reflect.get(value, name), `${instancePath}/${name}`);
  }
  if (!Type.IsArray(schema) || !Array.isArray(value)) return;
  const { maxItems: limit = Number.POSITIVE_INFINITY } = schema as { readonly maxItems?: number };
  if (value.length > Math.max(limit, LONG_LIST)) {
    const message = `must not have more than ${limit} items`;
    yield { keyword: "maxItems", schemaPath: "#", instancePath, params: { limit }, message };
  }
  for (const [at, item] of value.entries()) yield* overlongLists(schema.items, item, `${instancePath}/${at}`);
}
