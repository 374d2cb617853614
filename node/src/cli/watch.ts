/** `archive-node watch add|list|check|remove`: notifications about a page or a search. */
import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { OperationResult } from "../features/operations.ts";
import { badUsage } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { printable } from "./printable.ts";
import { tableOf } from "./table.ts";

const COLUMNS: Readonly<Record<string, (watch: OperationResult<"watch-show">) => string>> = {
  NAME: ({ name }) => name,
  "PAGE OR SEARCH": ({ url, query = "" }) => printable(url ?? query),
  OWNER: ({ owner }) => owner,
  "LAST SENT": ({ sentMs }) => (sentMs === undefined ? "-" : `${new Date(sentMs).toISOString().slice(0, 19)}Z`),
  STATE: ({ problems, isWaiting }) => printable(problems.join("; ")) || (isWaiting ? "waiting to send" : "watching"),
};

export async function watchAdd(input: Input<"watch add">): Promise<number> {
  const { data, name, url, query, collection, destination, pauseMinutes } = input;
  if ((url === undefined) === (query === undefined)) throw badUsage("give either --url or --query");
  if (pauseMinutes !== undefined && !/^\d{1,9}$/.test(pauseMinutes)) throw badUsage("--pause-minutes takes a number");
  const { problems } = await commandOn(dataFolderOf(data), "watch-add", {
    name,
    ...(url !== undefined && { url }),
    ...(query !== undefined && { query }),
    ...(collection.length > 0 && { collections: [...collection] }),
    ...(destination.length > 0 && { destinations: [...destination] }),
    ...(pauseMinutes !== undefined && { pauseMinutes: Number(pauseMinutes) }),
  });
  process.stdout.write(`watch ${name} added\n`);
  for (const problem of problems) process.stderr.write(`${printable(problem)}\n`);
  return EXIT_CODES.ok;
}

export async function watchList({ data, json }: Input<"watch list">): Promise<number> {
  const watches = await commandOn(dataFolderOf(data), "watch-list", {});
  process.stdout.write(json ? `${JSON.stringify(watches)}\n` : tableOf(watches, COLUMNS));
  return EXIT_CODES.ok;
}

export async function watchCheck({ data, name, json }: Input<"watch check">): Promise<number> {
  const watch = await commandOn(dataFolderOf(data), "watch-check", { name });
  process.stdout.write(json ? `${JSON.stringify(watch)}\n` : tableOf([watch], COLUMNS));
  return EXIT_CODES.ok;
}

export async function watchRemove({ data, name }: Input<"watch remove">): Promise<number> {
  await commandOn(dataFolderOf(data), "watch-remove", { name });
  process.stdout.write(`watch ${name} removed\n`);
  return EXIT_CODES.ok;
}
