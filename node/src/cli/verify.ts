/** `archive-node verify` reads all stored files of a running node, and lists those that are missing or damaged. */
import type { DamagedFile } from "../archive/integrity/damaged-files.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { tableOf } from "./table.ts";

const COLUMNS: Readonly<Record<string, (row: DamagedFile) => string>> = {
  HASH: (row) => row.hash,
  FAULT: (row) => row.fault,
};

export async function verify({ data, json }: Input<"verify">): Promise<number> {
  const result = await commandOn(dataFolderOf(data), "verify", {});
  const { checked, found, damaged } = result;
  const summary = `${checked} files checked, ${found} found missing or damaged\n`;
  const table = damaged.length === 0 ? "" : `not repaired yet:\n${tableOf(damaged, COLUMNS)}`;
  process.stdout.write(json ? `${JSON.stringify(result)}\n` : `${summary}${table}`);
  if (result.member === "replica") {
    process.stderr.write("archive-node: only the files of this read replica were checked, not those of other pods\n");
  }
  return damaged.length === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
}
