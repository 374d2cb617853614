/** `archive-node export`: prints the rows of a collection or a search, as fast as they are read. */
import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { Shortfall } from "../features/exports/json-lines.ts";
import { badUsage } from "../platform/config/errors.ts";
import { dateOrderOf } from "../protocol/search-messages.ts";
import type { CommandParams } from "../start/control/commands.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";

const ROWS = ["captures", "texts", "links"] as const;
/** The problems for which a transfer over HTTP fails too. */
const CUT_OFF: ReadonlySet<Shortfall["code"]> = new Set(["failed", "search-cut"]);

export async function exportRows(input: Input<"export">, io: CommandIo): Promise<number> {
  const dataDir = dataFolderOf(input.data);
  const id = await commandOn(dataDir, "export-start", paramsOf(input));
  let last = "";
  for (;;) {
    io.signal.throwIfAborted();
    const part = await commandOn(dataDir, "export-read", { id });
    if (part === null) break;
    await print(io.stdout, part);
    last = part || last;
  }
  const end = last.slice(last.lastIndexOf("\n", last.length - 2) + 1);
  const { problems } = JSON.parse(end) as { readonly problems: readonly Shortfall[] };
  for (const { detail } of problems) await print(io.stderr, `incomplete: ${detail}\n`);
  return problems.some(({ code }) => CUT_OFF.has(code)) ? EXIT_CODES.damaged : EXIT_CODES.ok;
}

function paramsOf({ collection, query, from, to, ...input }: Input<"export">): CommandParams<"export-start"> {
  const rows = ROWS.find((one) => one === (input.rows ?? "captures"));
  if (rows === undefined) throw badUsage(`--rows is one of ${ROWS.join(", ")}`);
  if (query === undefined && (collection.length > 1 || (from ?? to ?? input.sort) !== undefined))
    throw badUsage("--from, --to, --sort and several collections need --query");
  const search = { ...(query !== undefined && { q: query }), ...(from && { from }), ...(to && { to }) };
  return { rows, collections: [...collection], ...search, ...orderOf(input.sort) };
}

function orderOf(typed: string | undefined): Pick<CommandParams<"export-start">, "sort"> {
  if (typed === undefined) return {};
  const sort = dateOrderOf(typed);
  if (sort === undefined) throw badUsage("--sort is newest or oldest");
  return { sort };
}
