/**
 * `archive-node withdraw HASH` removes a stored file from a collection; `withdraw-page ADDRESS` hides the captures of a
 * URL.
 */

import { EXIT_CODES } from "../../contract/exit-codes.ts";
import { isSha256Hex } from "../../contract/sha256-hex.ts";
import { StartError } from "../../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import { parseCommandArgs } from "./options.ts";

const COLLECTION = /^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;
const DEFAULT_COLLECTION = "default";

export async function withdraw(args: readonly string[]): Promise<number> {
  const { values, operands } = parseCommandArgs(args, { values: ["data", "collection"], operands: ["HASH"] });
  const { hash, collection } = fileOf(operands[0], values.collection);
  const { isTextOut } = await commandOn(dataFolderOf(values.data), "withdraw", { collection, hash });
  process.stdout.write(`${hash} withdrawn from collection ${collection}\n`);
  if (isTextOut) return EXIT_CODES.ok;
  process.stderr.write(
    "archive-node: searches may find its text until the indexer has removed it: repeat the command to wait for " +
      "that\n",
  );
  return EXIT_CODES.damaged;
}

export async function withdrawPage(args: readonly string[]): Promise<number> {
  const { values, flags, operands } = parseCommandArgs(args, {
    values: ["data", "collection", "from", "to", "reason"],
    flags: ["silent"],
    operands: ["ADDRESS"],
  });
  const { reason } = values;
  if (reason === undefined) throw new StartError("BAD_USAGE", { reason: "--reason TEXT is missing" });
  const collection = collectionOf(values.collection);
  const [address = ""] = operands;
  await commandOn(dataFolderOf(values.data), "withdraw-page", {
    collection,
    address,
    reason,
    tellReaders: !flags.silent,
    ...timeOf("from", values.from),
    ...timeOf("to", values.to),
  });
  process.stdout.write(`${address} withdrawn from collection ${collection}\n`);
  return EXIT_CODES.ok;
}

function timeOf<const N extends "from" | "to">(name: N, time: string | undefined): { readonly [K in N]?: string } {
  if (time === undefined) return {};
  const digits = time.replaceAll("-", "");
  if (/^\d{4,14}$/.test(digits)) return { [name]: digits } as { readonly [K in N]: string };
  throw new StartError("BAD_USAGE", { reason: `--${name}: expected a year, a month or a day, such as 2014-05-31` });
}

/** Validates the arguments that identify a stored file. @throws {StartError} `BAD_USAGE` */
export function fileOf(hash = "", collection?: string): { readonly collection: string; readonly hash: string } {
  if (!isSha256Hex(hash)) {
    const reason = `"${hash}" is not a file hash: expected 64 characters of 0-9 and a-f, as shown by uploads and file lists`;
    throw new StartError("BAD_USAGE", { reason });
  }
  return { collection: collectionOf(collection), hash };
}

function collectionOf(name = DEFAULT_COLLECTION): string {
  if (COLLECTION.test(name) && name.length <= 63) return name;
  throw new StartError("BAD_USAGE", { reason: `--collection: "${name}" is not a valid collection name` });
}
