/** `archive-node export`: prints the rows of a collection or a search, as fast as they are read. */

import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { OperationInput } from "../../features/operations.ts";
import type { Shortfall } from "../../features/read/exports/json-lines.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { dateOrderOf } from "../../protocol/search-messages.ts";
import { archiveCommand, partsOf } from "../archive-command.ts";
import { printData, warn } from "../command-io.ts";
import type { Commands, Input } from "../declaration.ts";
import { oneOf } from "../option-values.ts";

const ROWS = ["captures", "texts", "links"] as const;
/** The problems for which a transfer over HTTP fails too. */
const CUT_OFF: ReadonlySet<Shortfall["code"]> = new Set(["failed", "search-cut"]);

const EXPORT = {
  description:
    "Prints the captures, texts or links of a collection or a search as JSON Lines. Fails if the export is cut off. Needs a running node.",
  options: {
    "--collection NAME...": "The collection. Default: `default`. A search takes several, and by default all.",
    "--query TEXT": "Export what this search finds.",
    "--from TIME": "With `--query`: only captures from this time on.",
    "--to TIME": "With `--query`: only captures up to this time.",
    "--sort ORDER": "With `--query`: `newest` or `oldest`. Default: no particular order.",
    "--rows KIND": "`captures`, `texts` or `links`. Default: `captures`.",
  },
  isInterruptible: true,
} as const;

export const COMMANDS: Commands = {
  export: archiveCommand({
    ...EXPORT,
    run: async (input, io) => {
      let last = "";
      for await (const part of partsOf(io, "export-read", await io.call("export-start", paramsOf(input)))) {
        await printData(io.stdout, part);
        last = part || last;
      }
      const end = last.slice(last.lastIndexOf("\n", last.length - 2) + 1);
      const { problems } = JSON.parse(end) as { readonly problems: readonly Shortfall[] };
      for (const { detail } of problems) warn(`incomplete: ${detail}`);
      return problems.some(({ code }) => CUT_OFF.has(code)) ? EXIT_CODES.damaged : EXIT_CODES.ok;
    },
  }),
};

function paramsOf({ collection, query, from, to, ...input }: Input<typeof EXPORT>): OperationInput<"export-start"> {
  const rows = oneOf("--rows", ROWS, input.rows ?? "captures");
  if (query === undefined && (collection.length > 1 || (from ?? to ?? input.sort) !== undefined))
    throw badUsage("--from, --to, --sort and several collections need --query");
  const search = { ...(query !== undefined && { q: query }), ...(from && { from }), ...(to && { to }) };
  return { rows, collections: [...collection], ...search, ...orderOf(input.sort) };
}

function orderOf(typed: string | undefined): Pick<OperationInput<"export-start">, "sort"> {
  if (typed === undefined) return {};
  const sort = dateOrderOf(typed);
  if (sort === undefined) throw badUsage("--sort is newest or oldest");
  return { sort };
}
