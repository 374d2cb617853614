/** Finds input that an operation would ignore: a misspelt restriction, or an option that only a later release has. Pure. */
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { OperationError } from "./errors.ts";

interface Container {
  readonly properties?: Readonly<Record<string, TSchema>>;
  readonly additionalProperties?: unknown;
  readonly items?: TSchema;
  readonly anyOf?: readonly TSchema[];
}

const MAX_NAME_CHARS = 100;
const DRY_RUN_FIELD = /^\/(dry[-_]?run|preview)$/i;

/** @throws {OperationError} `BAD_PARAMETERS` */
export function refuseUnknown(given: unknown, schema: TSchema): void {
  // `fetch` sends JSON as plain text unless it is given the type.
  if ((typeof given === "string" && !/^\s*(\{\s*\}\s*)?$/.test(given)) || Array.isArray(given))
    throw new OperationError("BAD_PARAMETERS", { field: "/", problem: "must be an object, sent as application/json" });
  const field = unknownField(schema, given);
  if (field === undefined) return;
  const advice = DRY_RUN_FIELD.test(field)
    ? ", so nothing was changed; for a dry run, call the operation NAME.preview"
    : "";
  throw new OperationError("BAD_PARAMETERS", { field, problem: `is unknown${advice}` });
}

/** @returns the JSON pointer of the first member that the schema does not declare, at any depth */
export function unknownField(schema: TSchema, value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const { properties, additionalProperties, items, anyOf } = schema as Container;
  if (anyOf !== undefined) {
    const found = anyOf.filter((one) => Value.Check(one, value)).map((one) => unknownField(one, value));
    return found.includes(undefined) ? undefined : found[0];
  }
  if (Array.isArray(value)) return items && firstIn(value.entries(), (item) => unknownField(items, item));
  if (properties === undefined || additionalProperties === true) return undefined;
  return firstIn(Object.entries(value), (member, name) =>
    Object.hasOwn(properties, name) ? unknownField(properties[name] as TSchema, member) : "",
  );
}

function firstIn<Key extends string | number>(
  members: Iterable<readonly [Key, unknown]>,
  find: (member: unknown, key: Key) => string | undefined,
): string | undefined {
  for (const [key, member] of members) {
    const path = find(member, key);
    if (path !== undefined) return `/${String(key).slice(0, MAX_NAME_CHARS)}${path}`;
  }
  return undefined;
}
