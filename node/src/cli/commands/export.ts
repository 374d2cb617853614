/** `archive-node export`: writes the rows of a collection or a search, as fast as they are read. */

import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { OperationInput } from "../../features/operations.ts";
import type { EndRow, Shortfall } from "../../features/read/exports/json-lines.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { dateOrderOf } from "../../protocol/search-messages.ts";
import { type ArchiveIo, archiveCommand, partsOf } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands, Input } from "../declaration.ts";
import { oneOf } from "../option-values.ts";

const ROWS = ["captures", "texts", "links"] as const;
/** The problems for which the command fails. */
const CUT_OFF: ReadonlySet<Shortfall["code"]> = new Set(["failed", "search-cut", "withdrawn"]);

const EXPORT = {
  description:
    "Prints the captures, texts or links of a collection or a search as JSON Lines. The export of a collection resumes after a restart of the node or a withdrawal. Fails if the export is cut off. Needs a running node.",
  options: {
    "--collection NAME...": "The collection. Default: `default`. A search takes several, and by default all.",
    "--query TEXT": "Export what this search finds.",
    "--site ADDRESS":
      "Without `--query`: only this site, such as `example.org` or `example.org/club/`. `*.example.org` is a host with all its subdomains.",
    "--prefix URL": "Without `--query`: only URLs that begin like this.",
    "--from TIME": "Only captures from this time on.",
    "--to TIME": "Only captures up to this time.",
    "--after CURSOR": "Without `--query`: continue after the row with this `cursor`.",
    "--sort ORDER": "With `--query`: `newest` or `oldest`. Default: no particular order.",
    "--local": "With `--query`: do not ask peers whether they have hits.",
    "--rows KIND": "`captures`, `texts` or `links`. Default: `captures`.",
    "--output FILE": "Write this file, compressed if its name ends in `.gz`. Default: standard output.",
  },
  isInterruptible: true,
} as const;

type Given = Input<typeof EXPORT>;

export const COMMANDS: Commands = {
  export: archiveCommand({
    ...EXPORT,
    run: async (input, io) => {
      const { query } = input;
      for (const name of ["site", "prefix", "from", "to", "after"] as const)
        if (input[name]?.trim() === "") throw badUsage(`--${name} is empty; give a value, or leave the option out`);
      const { rows, problems, omittedArchives } = await (query === undefined
        ? exportCollection(input, io)
        : exportSearch(query, input, io));
      for (const { detail } of problems) warn(`incomplete: ${detail}`);
      if (rows === 0) warn("the export has no rows");
      if (omittedArchives) warn(`without the hits of: ${omittedArchives.map(({ name }) => name).join(", ")}`);
      return problems.some(({ code }) => CUT_OFF.has(code)) ? EXIT_CODES.damaged : EXIT_CODES.ok;
    },
  }),
};

async function exportCollection(input: Given, io: ArchiveIo): Promise<EndRow> {
  const { collection, site, prefix, after, output } = input;
  if (collection.length > 1 || input.sort !== undefined) throw badUsage("--sort and several collections need --query");
  const rows = rowsOf(input);
  const selection = { ...(site && { site }), ...(prefix && { prefix }), ...periodOf(input), ...(after && { after }) };
  const range = { collection: collection[0] ?? "default", rows, ...selection };
  const id = await io.call("export-range", range);
  const { CollectionExport } = await import("../export/collection-export.ts");
  const { sendExport } = await import("../export/export-output.ts");
  const source = new CollectionExport(io, range);
  await sendExport(io, output, source.lines(id), source);
  return source.end;
}

async function exportSearch(q: string, input: Given, io: ArchiveIo): Promise<EndRow> {
  if ((input.site ?? input.prefix ?? input.after) !== undefined)
    throw badUsage("--site, --prefix and --after are for a collection; in --query, write site:HOST");
  const named = input.collection.length > 0 && { collections: [...input.collection] };
  const search = { q, ...named, ...periodOf(input), ...orderOf(input.sort) };
  const id = await io.call("export-start", { rows: rowsOf(input), ...search, ...(input.local && { scope: "local" }) });
  let last = "";
  const parts = async function* () {
    for await (const part of partsOf(io, "export-read", id)) {
      last = part || last;
      yield part;
    }
  };
  const { sendExport } = await import("../export/export-output.ts");
  await sendExport(io, input.output, parts());
  return JSON.parse(last.slice(last.lastIndexOf("\n", last.length - 2) + 1)) as EndRow;
}

const rowsOf = ({ rows = "captures" }: Given) => oneOf("--rows", ROWS, rows);
const periodOf = ({ from, to }: Given) => ({ ...(from && { from }), ...(to && { to }) });

function orderOf(typed: string | undefined): Pick<OperationInput<"export-start">, "sort"> {
  if (typed === undefined) return {};
  const sort = dateOrderOf(typed);
  if (sort === undefined) throw badUsage("--sort is newest or oldest");
  return { sort };
}
