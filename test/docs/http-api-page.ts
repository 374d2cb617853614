/** The routes on the site's page of the HTTP API, from the OpenAPI document of a node. Pure. */
import { code, page, sentence, table } from "./markdown.ts";
import { type DescribedSchema, schemaRows, typeName } from "./schema-rows.ts";

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly description?: string;
  readonly schema: DescribedSchema;
}

interface Answer {
  readonly description?: string;
  readonly content?: Readonly<Record<string, { readonly schema?: DescribedSchema }>>;
}

interface Operation {
  readonly summary?: string;
  readonly description?: string;
  readonly parameters?: readonly Parameter[];
  readonly security?: readonly object[];
  readonly responses: Readonly<Record<string, Answer>>;
}

export interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

const FEDERATION = "/api/v1/federation/";
/** Pages that explain more than a schema can. */
const GUIDES: Readonly<Record<string, string>> = {
  "/api/v1/collections/{name}/warcs": "[Upload files](../curate/import.md)",
  "/api/v1/search": "[Search](../read/search.md)",
  "/api/v1/search/export": "[Rows](../read/export.md)",
  "/api/v1/collections/{name}/export": "[Rows](../read/export.md)",
  "/{collection}/cdx": "[Parameters](cdx-and-memento.md#like-pywb)",
  "/cdx/search/cdx": "[Parameters](cdx-and-memento.md#like-the-wayback-machine)",
  "/wasapi/v1/webdata": "[WASAPI](../read/export.md#wasapi)",
  "/{collection}/{stamp}/{url}": "[Archived pages](../understand/replay.md)",
  "/{collection}/timegate/{url}": "[Memento](../read/apis.md#get-a-page-at-a-point-in-time-with-memento)",
};

/** How the library writes "the rest of the path", which always is the URL of a capture. */
const shownPath = (path: string) => path.replace("{*}", "{url}");

export function httpApiPage({ paths }: OpenApiDocument): string {
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      name: `${method.toUpperCase()} ${shownPath(path)}`,
      operation,
    })),
  );
  const isForPeers = ({ name }: { readonly name: string }) => name.includes(FEDERATION);
  const forAll = operations.filter((one) => !isForPeers(one));
  return page(
    "## Routes",
    table(
      ["call", "answer"],
      forAll.map(({ name, operation }) => [`[${code(name)}](#${anchor(name)})`, sentence(operation.summary ?? "")]),
    ),
    ...forAll.flatMap(({ name, operation }) => operationSection(name, operation)),
    "## Calls of peers",
    "Archives use these among themselves: [Protocol](protocol.md).",
    table(
      ["call", "answer"],
      operations.filter(isForPeers).map(({ name, operation }) => [code(name), sentence(operation.summary ?? "")]),
    ),
  );
}

/** As GitHub makes it from a heading. */
function anchor(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\p{Pc} -]/gu, "")
    .replaceAll(" ", "-");
}

function operationSection(name: string, operation: Operation): readonly string[] {
  const { summary = "", description = "", parameters = [], security = [] } = operation;
  return [
    `## ${name}`,
    [sentence(summary), description, security.length === 0 ? "" : "Needs a token."].filter(Boolean).join(" "),
    GUIDES[name.replace(/^\S+ /, "")] ?? "",
    ...(parameters.length === 0 ? [] : [parameterTable(parameters)]),
    ...answerSections(operation.responses),
  ];
}

function parameterTable(parameters: readonly Parameter[]): string {
  const rows = parameters.map(({ name, in: place, required, description = "", schema }) => [
    code(name === "*" ? "url" : name),
    place,
    typeName(schema),
    required === true ? "**required**" : schema.default === undefined ? "" : `\`${JSON.stringify(schema.default)}\``,
    sentence(description),
  ]);
  return table(["parameter", "in", "type", "default", "meaning"], rows);
}

/** Fields of JSON responses; those shared by several statuses, such as 200 and 201, are shown once. */
function answerSections(responses: Readonly<Record<string, Answer>>): readonly string[] {
  const seen = new Map<string, string[]>();
  for (const [status, { description = "", content = {} }] of Object.entries(responses)) {
    if (/^[45]/.test(status)) continue;
    const schema = content["application/json"]?.schema;
    const fields = schema === undefined ? [] : schemaRows(schema);
    const types = Object.keys(content).filter((type) => type !== "application/json" || fields.length === 0);
    const text =
      fields.length > 0
        ? `fields of the JSON answer:\n\n${table(
            ["field", "type", "meaning"],
            fields.map(({ path, type, description: meaning }) => [code(path), type, sentence(meaning)]),
          )}`
        : `${sentence(description === "Default Response" ? "" : description)} ${types.map(code).join(", ")}`.trim();
    seen.set(text, [...(seen.get(text) ?? []), status]);
  }
  return [...seen].map(([text, statuses]) => `${statuses.join(", ")}: ${text}`);
}
