/** `docs/reference/configuration.md`, from the schema of the configuration file. Pure. */
import { NodeConfigSchema } from "../../node/src/contract/config/config-schema.ts";
import { code, GENERATED, page, sentence, table } from "./markdown.ts";
import { type DescribedSchema, schemaRows, typeName } from "./schema-rows.ts";

const INTRODUCTION = `
\`archive-node serve --config FILE\` reads a JSON or YAML file. It needs only the fields that differ from the defaults:

\`\`\`json
{
  "dataDir": "/srv/archive",
  "collections": [{ "name": "manuals", "access": "Public" }],
  "listen": { "web": "127.0.0.1:8080" }
}
\`\`\`

JSON may have comments and trailing commas. Words such as \`Public\` may have any letter case. [Options of the command
line](command-line.md) have precedence over the file.

Most changes are [applied while the node runs](settings.md#the-configuration-file). A malformed value stops
the node from starting. Fields that the node does not know are named in its log and on the page \`/state\`, and ignored.
If such a field resembles a restriction, such as \`embrago\` or \`excludes\`, its collection or mirror is private until the field
is corrected; at the top level, all those of the file are. A rule of \`login.roles\` with an unknown field gives no role.

For an ArchiveNode, the operator writes this file from its [spec](archivenode.md). These names of the spec also work in
the file: \`embargo\`; \`crawl\` with \`politeness\`, \`limits.duration\` and sizes such as \`10Gi\`; \`ingest\` with \`http\`,
\`wasapi\` and \`s3\`; \`backup.retention\`; \`login.clientID\`; \`storage.objectStore\`; \`endpoint.archivedSites\`; \`endpoint.replayHost\`.
Durations have a unit: \`90s\`, \`12h\`, \`30d\`, \`2 weeks\`.

Secrets, except the credentials and headers of crawls, are not in the file: it names files and folders that hold them, which the node reads again when they change.`;

export function configurationPage(): string {
  const { properties = {} } = NodeConfigSchema as DescribedSchema;
  const fields = Object.entries(properties);
  const nested = fields.filter(([, field]) => schemaRows(field).length > 0);
  const overview = fields.map(([name, field]) => [
    schemaRows(field).length > 0 ? `[${code(name)}](#${name.toLowerCase()})` : code(name),
    typeName(field),
    field["x-absent"] ?? "",
    sentence(field.description ?? ""),
  ]);
  return page(
    "# Configuration of a node",
    GENERATED,
    INTRODUCTION,
    "## Fields",
    table(HEAD, overview),
    ...nested.flatMap(([name, field]) => [`## ${name}`, sentence(field.description ?? ""), fieldTable(field)]),
  );
}

const HEAD = ["field", "type", "when absent", "meaning"];

function fieldTable(field: DescribedSchema): string {
  const rows = schemaRows(field).map(({ path, type, isRequired, absent, description, onlyWith }) => [
    code(path.replace(/^\[\]\./, "")) + (onlyWith === undefined ? "" : ` (with ${code(onlyWith)})`),
    type,
    isRequired ? "**required**" : absent,
    sentence(description),
  ]);
  // A field that is an object or a list of such objects has each row twice.
  return table(HEAD, [...new Map(rows.map((row) => [row.join(), row])).values()]);
}
