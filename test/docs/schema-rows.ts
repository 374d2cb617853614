/** Rows of a reference table from a JSON schema: one for each field, with those of nested objects below it. Pure. */
import { isDeepStrictEqual } from "node:util";

export interface DescribedSchema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  /** A description of the default. */
  readonly "x-absent"?: string;
  readonly default?: unknown;
  readonly const?: string | number | boolean;
  readonly enum?: readonly (string | number | boolean)[];
  readonly anyOf?: readonly DescribedSchema[];
  readonly properties?: Readonly<Record<string, DescribedSchema>>;
  readonly required?: readonly string[] | undefined;
  readonly items?: DescribedSchema;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxItems?: number;
}

export interface SchemaRow {
  /** Such as `crawls[].limits.pages`. */
  readonly path: string;
  readonly type: string;
  readonly isRequired: boolean;
  readonly absent: string;
  readonly description: string;
  /** For a field of only one alternative: the field that selects it. `isRequired` applies within that alternative. */
  readonly onlyWith?: string;
}

export function schemaRows(schema: DescribedSchema, prefix = ""): readonly SchemaRow[] {
  if (schema.items !== undefined) return schemaRows(schema.items, `${prefix}[]`);
  const variants = alternativeRows(schema.anyOf ?? [], prefix);
  const members = Object.entries(schema.properties ?? {}).flatMap(([name, member]) => {
    const path = pathOf(prefix, name);
    const row: SchemaRow = {
      path,
      type: typeName(member),
      isRequired:
        schema.required?.includes(name) === true && member.default === undefined && member["x-absent"] === undefined,
      absent: member["x-absent"] ?? (member.default === undefined ? "" : `\`${JSON.stringify(member.default)}\``),
      description: member.description ?? "",
    };
    return [row, ...schemaRows(member, path)];
  });
  return [...variants, ...members];
}

/** An alternative is selected by its first required field that no other one has. */
function alternativeRows(variants: readonly DescribedSchema[], prefix: string): readonly SchemaRow[] {
  const objects = variants.filter(({ properties }) => properties !== undefined);
  const selectorOf = (variant: DescribedSchema) =>
    variant.required?.find((name) => objects.every((other) => other === variant || !other.properties?.[name]));
  const selectors = objects.flatMap((variant) => selectorOf(variant) ?? []);
  if (selectors.length < 2) return variants.flatMap((variant) => schemaRows(variant, prefix));
  const absent = `one of ${selectors.map((name) => `\`${name}\``).join(", ")} is required`;
  const isInAll = (row: SchemaRow) =>
    objects.every((variant) => schemaRows(variant, prefix).some((other) => isDeepStrictEqual(other, row)));
  return variants.flatMap((variant) => {
    const onlyWith = selectorOf(variant);
    return schemaRows(variant, prefix).map((row) => {
      if (onlyWith === undefined || isInAll(row)) return row;
      return row.path === pathOf(prefix, onlyWith) ? { ...row, isRequired: false, absent } : { onlyWith, ...row };
    });
  });
}

const pathOf = (prefix: string, name: string) => (prefix === "" ? name : `${prefix}.${name}`);

export function typeName(schema: DescribedSchema): string {
  if (schema.const !== undefined) return `\`${schema.const}\``;
  if (schema.enum !== undefined) return schema.enum.map((value) => `\`${value}\``).join(", ");
  if (schema.anyOf !== undefined) return [...new Set(schema.anyOf.map(typeName))].join(", ");
  if (schema.items !== undefined) return `list of ${typeName(schema.items)}`;
  const name = [schema.type ?? "any"].flat().join(" or ");
  return `${name}${bounds(schema)}`;
}

function bounds({ minimum, maximum }: DescribedSchema): string {
  if (minimum !== undefined && maximum !== undefined) return ` ${minimum}…${maximum}`;
  if (minimum !== undefined && minimum > 0) return ` ≥ ${minimum}`;
  return maximum === undefined ? "" : ` ≤ ${maximum}`;
}
