/** `archive-node verify` reads all stored files of a running node, and lists those that are missing or damaged. */
import type { DamagedFile } from "../../archive/integrity/damaged-files.ts";
import { EXIT_CODES } from "../../contract/exit-codes.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import { parseCommandArgs } from "./options.ts";
import { tableOf } from "./table.ts";

const COLUMNS: Readonly<Record<string, (row: DamagedFile) => string>> = {
  HASH: (row) => row.hash,
  FAULT: (row) => row.fault,
};

export async function verify(args: readonly string[]): Promise<number> {
  const { values, flags } = parseCommandArgs(args, { values: ["data"], flags: ["json"] });
  const result = await commandOn(dataFolderOf(values.data), "verify", {});
  const { checked, found, damaged } = result;
  const summary = `${checked} files checked, ${found} found missing or damaged\n`;
  const table = damaged.length === 0 ? "" : `not repaired yet:\n${tableOf(damaged, COLUMNS)}`;
  process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : `${summary}${table}`);
  return damaged.length === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
}
