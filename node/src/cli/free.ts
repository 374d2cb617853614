/** `archive-node free HASH` deletes a local copy that enough peers keep; `archive-node freed` lists such copies. */
import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { FreedRow } from "../features/copies/freed-rows.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { printPeerNames } from "./peer-operands.ts";
import { tableOf } from "./table.ts";
import { fileOf } from "./withdraw.ts";

const COLUMNS: Readonly<Record<string, (row: FreedRow) => string>> = {
  HASH: (row) => row.hash,
  COLLECTION: (row) => row.collection,
  BYTES: (row) => String(row.size),
  SINCE: (row) => row.freed_at,
  HOLDERS: (row) => row.holders.join(" "),
};

export async function free({ data, hash, collection, json }: Input<"free">): Promise<number> {
  const file = fileOf(hash, collection);
  const holders = await commandOn(dataFolderOf(data), "free", file);
  const line = `${file.hash} freed from collection ${file.collection}; kept by ${holders.join(", ")}`;
  process.stdout.write(`${json ? JSON.stringify({ ...file, holders }) : line}\n`);
  if (!json) await printPeerNames(dataFolderOf(data), new Set(holders));
  return EXIT_CODES.ok;
}

export async function freed({ data, json }: Input<"freed">): Promise<number> {
  const rows = await commandOn(dataFolderOf(data), "freed", {});
  process.stdout.write(json ? `${JSON.stringify(rows)}\n` : tableOf(rows, COLUMNS));
  if (!json) await printPeerNames(dataFolderOf(data), new Set(rows.flatMap(({ holders }) => holders)));
  return EXIT_CODES.ok;
}
