/** Rows of a reference table from a JSON schema: one for each member, with those of nested objects below it. Pure. */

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
}

export function schemaRows(schema: DescribedSchema, prefix = ""): readonly SchemaRow[] {
  if (schema.items !== undefined) return schemaRows(schema.items, `${prefix}[]`);
  const variants = (schema.anyOf ?? []).flatMap((variant) => schemaRows(variant, prefix));
  const members = Object.entries(schema.properties ?? {}).flatMap(([name, member]) => {
    const path = prefix === "" ? name : `${prefix}.${name}`;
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
