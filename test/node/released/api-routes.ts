/** Reduces an OpenAPI document to what clients rely on, and finds the changes that would break them. Pure. */

/**
 * By path, such as `hits[].url`: words that describe the field. These are its types, `optional`, `=VALUE` for each
 * possible value, and in requests `LIMIT:VALUE`.
 */
type Fields = Readonly<Record<string, string>>;

export interface Route {
  readonly route: string;
  readonly statuses: readonly string[];
  /** By `path`, `query`, `header` or the media type of the body. */
  readonly input: Readonly<Record<string, Fields>>;
  /** By status and media type. */
  readonly output: Readonly<Record<string, Fields>>;
}

const LOWER_LIMITS = ["minimum", "minLength", "minItems"] as const;
const UPPER_LIMITS = ["maximum", "maxLength", "maxItems"] as const;

interface Schema extends Partial<Record<(typeof LOWER_LIMITS | typeof UPPER_LIMITS)[number], number>> {
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly pattern?: string;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
}

type Content = Readonly<Record<string, { readonly schema?: Schema }>>;

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly schema: Schema;
}

interface Operation {
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly required?: boolean; readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
}

export interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

/** The same in every route, so a record has it once, as if it were a route. */
const PROBLEM = "application/problem+json";

export function routesOf({ paths }: OpenApiDocument): readonly Route[] {
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ route: `${method.toUpperCase()} ${path}`, operation })),
  );
  const problems = operations.flatMap(({ operation }) => operation.responses["4XX"]?.content?.[PROBLEM]?.schema ?? []);
  return [
    { route: "problems", statuses: [], input: {}, output: { [PROBLEM]: fieldsOf(problems, "", false, false) } },
    ...operations.map(({ route, operation }) => ({
      route,
      statuses: Object.keys(operation.responses),
      input: inputOf(operation),
      output: outputOf(operation),
    })),
  ];
}

function inputOf({ parameters = [], requestBody }: Operation): Route["input"] {
  const input: Record<string, Fields> = {};
  for (const { name, in: place, required, schema } of parameters) {
    const isOptional = required !== true || schema.default !== undefined;
    input[place] = { ...input[place], ...fieldsOf([schema], name, isOptional, true) };
  }
  for (const [type, { schema = {} }] of Object.entries(requestBody?.content ?? {}))
    input[type] = fieldsOf([schema], "", requestBody?.required !== true, true);
  return input;
}

function outputOf({ responses }: Operation): Route["output"] {
  const output: Record<string, Fields> = {};
  for (const [status, { content = {} }] of Object.entries(responses)) {
    for (const [type, { schema = {} }] of Object.entries(content))
      if (type !== PROBLEM) output[`${status} ${type}`] = fieldsOf([schema], "", false, false);
  }
  return output;
}

function alternativesOf(schema: Schema): readonly Schema[] {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(alternativesOf) ?? [schema];
}

/** The alternatives of a union are merged. */
function fieldsOf(schemas: readonly Schema[], path: string, isOptional: boolean, isInput: boolean): Fields {
  const alternatives = schemas.flatMap(alternativesOf);
  if (alternatives.length === 0) return {};
  const words = [...typesAndValues(alternatives), ...(isOptional ? ["optional"] : [])];
  const fields = { [path]: [...words, ...(isInput ? limitsOf(alternatives) : [])].join(" ") };
  const objects = alternatives.filter(({ properties }) => properties !== undefined);
  const below = (name: string): string => (path === "" ? name : `${path}.${name}`);
  for (const name of new Set(objects.flatMap(({ properties = {} }) => Object.keys(properties)))) {
    const members = objects.flatMap(({ properties }) => properties?.[name] ?? []);
    const hasDefault = isInput && members.every((member) => member.default !== undefined);
    const isRequired = !hasDefault && objects.every(({ required }) => required?.includes(name));
    Object.assign(fields, fieldsOf(members, below(name), !isRequired, isInput));
  }
  const items = alternatives.flatMap((one) => one.items ?? []);
  const values = alternatives.flatMap(({ additionalProperties: more }) => (typeof more === "object" ? more : []));
  return { ...fields, ...fieldsOf(items, `${path}[]`, false, isInput), ...fieldsOf(values, below("*"), true, isInput) };
}

const wordOf = (value: unknown): string => String(value).replaceAll(" ", "%20");

function typesAndValues(alternatives: readonly Schema[]): ReadonlySet<string> {
  const valuesOf = (one: Schema) => one.enum ?? (one.const === undefined ? undefined : [one.const]);
  const types = alternatives.flatMap(
    (one) => one.type ?? valuesOf(one)?.map((value) => (value === null ? "null" : typeof value)) ?? "any",
  );
  const isListed = alternatives.every((one) => one.type === "null" || valuesOf(one) !== undefined);
  const values = isListed ? alternatives.flatMap((one) => valuesOf(one) ?? []) : [];
  return new Set([...types, ...values.map((value) => `=${wordOf(value)}`)]);
}

function limitsOf(alternatives: readonly Schema[]): readonly string[] {
  const [only, other] = alternatives.filter(({ type }) => type !== "null");
  if (only === undefined || other !== undefined) return [];
  const names = [...LOWER_LIMITS, ...UPPER_LIMITS, "pattern"] as const;
  return names.flatMap((name) => (only[name] === undefined ? [] : `${name}:${wordOf(only[name])}`));
}

/** One line for each change that could break a client of the recorded routes. */
export function breakingChanges(recorded: readonly Route[], present: readonly Route[]): readonly string[] {
  return recorded.flatMap((before) => {
    const now = present.find(({ route }) => route === before.route);
    if (now === undefined) return [`${before.route}: is missing`];
    return [
      ...before.statuses.filter((status) => !now.statuses.includes(status)).map((status) => `${status}: is missing`),
      ...changedFields(before.input, now.input, inputChanges),
      ...newRequirements(before.input, now.input),
      ...changedFields(before.output, now.output, outputChanges),
    ].map((change) => `${before.route} ${change}`);
  });
}

type Words = readonly string[];

const nameOf = (part: string, path: string): string => `${part} ${path}`.trimEnd();

function changedFields(
  before: Route["input"],
  now: Route["input"],
  changesOf: (before: Words, now: Words) => readonly string[],
): readonly string[] {
  return Object.entries(before).flatMap(([part, fields]) =>
    Object.entries(fields).flatMap(([path, words]) => {
      const present = now[part]?.[path];
      const changes = present === undefined ? ["is missing"] : changesOf(words.split(" "), present.split(" "));
      return changes.map((change) => `${nameOf(part, path)}: ${change}`);
    }),
  );
}

/** A member of a new optional object may be required, and so may one of a body with another media type. */
function newRequirements(before: Route["input"], now: Route["input"]): readonly string[] {
  const hadBody = Object.keys(before).some((part) => part.includes("/"));
  const parts = Object.entries(now).filter(([part]) => part in before || !(hadBody && part.includes("/")));
  return parts.flatMap(([part, fields]) => {
    const isNew = (path: string): boolean => before[part]?.[path] === undefined;
    return Object.entries(fields).flatMap(([path, words]) => {
      const parent = path.replace(/\[]$|\.?[^.]*$/, "");
      const isInNew = path !== "" && parent in fields && isNew(parent);
      const isRequired = !words.split(" ").includes("optional") && !path.endsWith("[]");
      return isNew(path) && isRequired && !isInNew ? `${nameOf(part, path)}: is new and required` : [];
    });
  });
}

const typesIn = (words: Words): Words => words.filter((word) => /^[a-z]+$/.test(word) && word !== "optional");
const valuesIn = (words: Words): Words => words.filter((word) => word.startsWith("="));

function typesOutside(words: Words, allowed: Words): Words {
  const isAllowed = (type: string): boolean =>
    allowed.includes("any") || allowed.includes(type) || (type === "integer" && allowed.includes("number"));
  return typesIn(words).filter((type) => !isAllowed(type));
}

function lostValues(before: Words, now: Words): readonly string[] {
  const lost = valuesIn(now).length === 0 ? [] : valuesIn(before).filter((value) => !now.includes(value));
  return lost.map((value) => `lacks the value ${value.slice(1)}`);
}

function inputChanges(before: Words, now: Words): readonly string[] {
  const isTighter = (word: string): boolean => {
    const [, name, value] = /^([a-zA-Z]+):(.*)$/.exec(word) ?? [];
    if (name === undefined || before.includes(word)) return false;
    const old = Number(before.find((one) => one.startsWith(`${name}:`))?.slice(name.length + 1));
    return !(name.startsWith("min") ? Number(value) <= old : Number(value) >= old);
  };
  return [
    ...(before.includes("optional") && !now.includes("optional") ? ["is now required"] : []),
    ...typesOutside(before, now).map((type) => `no longer takes ${type}`),
    ...(valuesIn(before).length === 0 && valuesIn(now).length > 0 ? ["now takes only listed values"] : []),
    ...lostValues(before, now),
    ...now.filter(isTighter).map((limit) => `now has ${limit}`),
  ];
}

function outputChanges(before: Words, now: Words): readonly string[] {
  return [
    ...(now.includes("optional") && !before.includes("optional") ? ["is now optional"] : []),
    ...typesOutside(now, before).map((type) => `can now be ${type}`),
    ...lostValues(before, now),
  ];
}
